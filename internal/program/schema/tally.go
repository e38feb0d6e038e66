package schema

import (
	"encoding/binary"
	"maps"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim"
)

const (
	// mostStates is about the number of a kind's entities from setup whose states are hashed.
	mostStates = 50_000
	// mostHashes limits Hashes to 8 kB.
	mostHashes = 1024
	hashSize   = 8
)

// Tally hashes a run by name: each field, each event of each kind, each series and each column has
// a hash of its own. Two programs with different declarations can then compare what both have.
//
// The hashes are sums, and leave out what a harmless edit shifts: the order of simultaneous events,
// sequence numbers, the numbers of declarations, and the IDs of spawned entities.
type Tally struct {
	// These lists are indexed by the program's numbers. What is not hashed has no sum.
	kinds  []kindTally
	series []seriesTally

	sums []*sum
	ids  stableIDs
	// spawned is the hash of the IDs of spawned entities. It only explains differences.
	spawned sum
	mapping *Mapping

	// read has the sums of the fields that each function reads.
	read map[*inPlace][]*sum
	// rewritten holds the kinds whose conversions would change stored fields of the tallied states.
	rewritten map[string]bool
}

// sum is the hash of one named thing.
type sum struct {
	// name is the stored name, and shown that of the running program. The wording of stored names
	// must never change.
	name, shown string
	value       uint64
	// isOfAgent is set for a part of the state of a swarm's agents.
	isOfAgent bool
}

func keyOf(name string) uint32 { return uint32(hashText(name)) }

func (s *sum) key() uint32  { return keyOf(s.name) }
func (s *sum) hash() uint32 { return uint32(s.value ^ s.value>>32) }

func entitiesName(k kind) string       { return "the entities of kind " + k.Name }
func eventName(e event, k kind) string { return "event " + e.Name + " of kind " + k.Name }

type kindTally struct {
	entities *sum
	fields   []leafTally
	events   []eventTally
	// first is the first ID from setup, and stride the distance of those whose states are hashed.
	first, stride uint64
	// noteRewrite may be nil.
	noteRewrite func(state unsafe.Pointer)
}

type eventTally struct {
	times   *sum
	payload []leafTally
}

type seriesTally struct {
	values *sum
	// labels is the number of labels that are hashed, or 0 for a series without a list of them.
	labels  int
	columns []leafTally
	isTable bool
}

type leafTally struct {
	leaf
	sum *sum
}

// NewTally returns an empty tally of the program that d describes. d must come from Of.
func NewTally(d *Description) *Tally {
	m := &Mapping{stored: d, now: d}
	m.kinds = identity(len(d.Kinds))
	m.events = identity(len(d.Events))
	m.series = identity(len(d.Series))
	for _, k := range d.Kinds {
		m.states = append(m.states, conversion{from: k.State, to: k.State})
	}
	for _, e := range d.Events {
		m.payloads = append(m.payloads, conversion{from: e.Payload, to: e.Payload})
	}
	return m.NewTally()
}

func identity(count int) numbering {
	numbers := make(numbering, count)
	for i := range numbers {
		numbers[i] = i
	}
	return numbers
}

// NewTally returns an empty tally of the running program that has only what the stored program had
// too, under the stored names.
func (m *Mapping) NewTally() *Tally {
	t := &Tally{
		kinds:   make([]kindTally, len(m.now.Kinds)),
		series:  make([]seriesTally, len(m.now.Series)),
		ids:     stableIDs(m.stored.firstTile()),
		spawned: sum{name: "the IDs of spawned entities"},
		mapping: m,

		read:      map[*inPlace][]*sum{},
		rewritten: map[string]bool{},
	}
	for was, now := range m.kinds {
		if now != missing && !m.stored.Kinds[was].Tiles {
			t.addKind(was, now)
		}
	}
	for was, now := range m.series {
		if now != missing {
			t.series[now] = t.seriesOf(m.stored.Series[was], m.now.Series[now])
		}
	}
	return t
}

func (t *Tally) newSum(name, shown string) *sum {
	s := &sum{name: name, shown: shown}
	t.sums = append(t.sums, s)
	return s
}

func (t *Tally) addKind(storedNumber, number int) {
	m := t.mapping
	was, now := m.stored.Kinds[storedNumber], m.now.Kinds[number]
	k := &t.kinds[number]
	k.first = now.Entities.First
	k.stride = 1 + now.Entities.Count/mostStates
	k.entities = t.newSum(entitiesName(was), entitiesName(now))
	k.fields = t.leavesOf(m.states[storedNumber],
		place{owner: "kind " + was.Name, whole: "the state"},
		place{owner: "kind " + now.Name, whole: "the state", swarm: m.now.swarmOfKind(number)})
	k.noteRewrite = t.rewriteNoter(m.states[storedNumber], number)
	k.events = make([]eventTally, len(m.now.Events))
	for i, event := range m.events {
		if event == missing {
			continue
		}
		name := eventName(m.stored.Events[i], was)
		shown := eventName(m.now.Events[event], now)
		e := &k.events[event]
		e.times = t.newSum(name, shown)
		if m.stored.hasValueInBody(i) && m.now.hasValueInBody(event) {
			e.payload = t.leavesOf(m.payloads[i],
				place{owner: name, whole: "the payload"}, place{owner: shown, whole: "the payload"})
		}
	}
}

// hasValueInBody reports whether the Body of an event is the memory of its payload.
func (d *Description) hasValueInBody(event int) bool {
	e := d.Events[event]
	isOfEngine := e.Class == "claim" || e.Class == "answer" || e.Class == "phase"
	return !isOfEngine && d.Types.isPlain(e.Payload, sim.InlinePayload)
}

// leavesOf returns the leaves of the program's value that take over a stored leaf.
func (t *Tally) leavesOf(c conversion, was, now place) (tallies []leafTally) {
	for source, l := range t.mapping.leafPairs(c, was, now) {
		if l, ok := l.limitedTo(source); ok {
			s := t.newSum(source.at.String(), l.at.String())
			_, s.isOfAgent = l.at.ofAgent()
			tallies = append(tallies, leafTally{l, s})
		}
	}
	return append(tallies, t.readLeaves(c, was, now)...)
}

func (t *Tally) seriesOf(was, now series) seriesTally {
	s := seriesTally{values: t.newSum(was.title(), now.title()), labels: was.Labels}
	s.isTable = now.Columns != nil
	renamed := func(c column) string {
		name := declared.Name{Sort: "column", Name: c.Name, Owner: now.title()}
		return t.mapping.edits.Renamed(name).Name
	}
	offset := uintptr(0)
	for _, c := range now.Columns {
		i := slices.IndexFunc(was.Columns, func(stored column) bool { return renamed(stored) == c.Name })
		if i >= 0 {
			stored := was.Columns[i]
			leaves := t.leavesOf(conversion{from: stored.Type, to: c.Type},
				place{owner: "column " + stored.Name + " of " + was.title(), whole: "the values"},
				place{owner: "column " + c.Name + " of " + now.title(), whole: "the values"})
			for _, l := range leaves {
				l.shift(offset)
				s.columns = append(s.columns, l)
			}
		}
		offset += t.mapping.now.Types[c.Type].memorySize()
	}
	return s
}

// shift moves the leaf's whole value to an offset in a row.
func (l *leaf) shift(offset uintptr) {
	if len(l.lists) > 0 {
		l.lists[0].offset += offset
	} else {
		l.offset += offset
	}
}

func (t *Tally) addLeaves(leaves []leafTally, value unsafe.Pointer, seed uint64) {
	for i := range leaves {
		l := &leaves[i]
		l.sum.value += l.hash(value, 0, seed, t.ids)
	}
}

// AddEvent counts an event that an entity handles.
func (t *Tally) AddEvent(kind uint16, id sim.EntityID, m *sim.Message) {
	events := t.kinds[kind].events
	if int(m.Event()) >= len(events) || events[m.Event()].times == nil {
		return
	}
	e := &events[m.Event()]
	seed := mix(uint64(m.Time), t.ids.of(id))
	e.times.value += seed
	t.addLeaves(e.payload, unsafe.Pointer(&m.Body), seed)
	t.noteID(id)
}

func (t *Tally) noteID(id sim.EntityID) {
	if !t.ids.has(id) {
		t.spawned.value += mix(0, uint64(id))
	}
}

// AddState counts an entity that exists at the end.
func (t *Tally) AddState(kind uint16, id sim.EntityID, state unsafe.Pointer) {
	k := &t.kinds[kind]
	if k.entities == nil {
		return
	}
	seed := mix(0, t.ids.of(id))
	k.entities.value += seed
	t.noteID(id)
	if !t.ids.has(id) || (uint64(id)-k.first)%k.stride == 0 {
		t.addLeaves(k.fields, state, seed)
		if k.noteRewrite != nil {
			k.noteRewrite(state)
		}
	}
}

// AddObservation counts a recorded value or row.
func (t *Tally) AddObservation(o *sim.Observation) {
	if int(o.Series) >= len(t.series) || t.series[o.Series].values == nil {
		return
	}
	s := &t.series[o.Series]
	seed := mix(uint64(o.Time), canonicalFloat(o.Value))
	switch {
	case s.isTable:
		t.addLeaves(s.columns, unsafe.Pointer(unsafe.SliceData(o.Row)), seed)
	case s.labels > 0 && int(binary.LittleEndian.Uint32(o.Row)) >= s.labels:
		return
	case len(o.Row) > 0:
		seed = sim.DigestBytes(seed, o.Row)
	}
	s.values.value += seed
}

// Hashes is the stored form of a Tally. It has a key and a hash of 32 bits each for every name
// whose hash is not zero, in the order of the keys. If it is full, the higher keys are left out.
type Hashes []byte

// Hashes returns the stored form, which is never empty.
func (t *Tally) Hashes() Hashes {
	byKey := map[uint32]uint32{0: 0}
	for _, s := range append(slices.Clip(t.sums), &t.spawned) {
		if s.value != 0 {
			byKey[s.key()] += s.hash()
		}
	}
	var h Hashes
	for _, key := range slices.Sorted(maps.Keys(byKey))[:min(len(byKey), mostHashes)] {
		h = binary.LittleEndian.AppendUint32(h, key)
		h = binary.LittleEndian.AppendUint32(h, byKey[key])
	}
	return h
}

// find returns the hash of a key. It reports false if that was left out.
func (h Hashes) find(key uint32) (hash uint32, known bool) {
	for rest := h; len(rest) >= hashSize; rest = rest[hashSize:] {
		switch at := binary.LittleEndian.Uint32(rest); {
		case at == key:
			return binary.LittleEndian.Uint32(rest[4:]), true
		case at > key:
			return 0, true
		}
	}
	return 0, len(h) < mostHashes*hashSize
}

// Differences names what has another hash in the stored program's run, and reports whether the
// state of a swarm's agents is among that.
func (t *Tally) Differences(stored Hashes) (names []string, inSwarm bool) {
	own := map[uint32]uint32{}
	for _, s := range t.sums {
		own[s.key()] += s.hash()
	}
	for _, s := range t.sums {
		if hash, known := stored.find(s.key()); known && hash != own[s.key()] {
			names = append(names, s.shown)
			inSwarm = inSwarm || s.isOfAgent
		}
	}
	return onceForSwarms(names), inSwarm
}

// Excuse says why even a harmless edit of these declarations may give other values, or returns "".
// stored is nil if the stored program has kept no hashes.
func (t *Tally) Excuse(stored Hashes) string {
	m := t.mapping
	switch dropped := m.droppedIn(stored); {
	case dropped != "":
		return "the dropped " + dropped + " has acted there"
	case m.roundsDifferently():
		return "a wider floating-point type rounds differently"
	case t.HasOtherSpawns(stored) && !m.HasSameEvents():
		return "with other events or kinds, spawned entities get other IDs and random numbers"
	}
	return ""
}

// droppedIn names a kind or an event that the author has dropped, and that occurs in the stored
// hashes. It returns "" if there is none.
func (m *Mapping) droppedIn(stored Hashes) string {
	occurs := func(name string) bool {
		hash, known := stored.find(keyOf(name))
		return hash != 0 || !known || stored == nil
	}
	for i, k := range m.stored.Kinds {
		if m.kinds[i] == missing && occurs(entitiesName(k)) {
			return k.name().String()
		}
		for j, e := range m.stored.Events {
			isDropped := m.kinds[i] == missing || (m.events[j] == missing && m.isDropped(e.name()))
			if isDropped && occurs(eventName(e, k)) {
				return e.name().String()
			}
		}
	}
	return ""
}

// HasOtherSpawns reports whether the spawned entities may have other IDs than in the stored start.
func (t *Tally) HasOtherSpawns(stored Hashes) bool {
	hash, known := stored.find(t.spawned.key())
	return t.spawned.value != 0 && (!known || hash != t.spawned.hash())
}

// HasSameEvents reports whether both programs have the same kinds and events, in any order.
func (m *Mapping) HasSameEvents() bool {
	same := func(n numbering, count int) bool { return len(n) == count && !slices.Contains(n, missing) }
	return same(m.kinds, len(m.now.Kinds)) && same(m.events, len(m.now.Events))
}

// HasNewLabels reports whether the stored series of this name has more labels now.
func (m *Mapping) HasNewLabels(name string) bool {
	i := slices.IndexFunc(m.stored.Series, func(s series) bool { return s.Name == name })
	return i >= 0 && m.series[i] != missing && m.now.Series[m.series[i]].Labels > m.stored.Series[i].Labels
}
