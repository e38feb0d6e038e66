package schema

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/usage"
)

// Refusal says why a program cannot continue a stored run. Its text gives the remedy for each
// reason. The stored data is intact, and another program may be able to read it.
type Refusal struct{ reasons []string }

func newRefusal(reasons ...string) error { return usage.Wrap(&Refusal{reasons}) }

func (r *Refusal) Error() string { return abridge(r.reasons, "; ") }

func abridge(phrases []string, separator string) string {
	const most = 5
	return strings.Join(wording.Abridge(phrases, most), separator)
}

// Compare returns a phrase for each way in which a program's declarations differ from the stored
// ones. The error is a *Refusal if the program cannot continue the run.
func Compare(stored, now *Description) (changes []string, err error) {
	m, err := Match(stored, now)
	if err != nil {
		return nil, err
	}
	return m.changes, nil
}

func newMapping(stored, now *Description) *Mapping {
	m := &Mapping{stored: stored, now: now, edits: now.program.Edits.Since(stored.Marks)}
	// The numbers come first, since any value may refer to a kind, an event, a series or an entity.
	m.kinds = matchRenamed(m, stored.Kinds, now.Kinds, kind.name)
	m.events = matchRenamed(m, stored.Events, now.Events, event.name)
	if !now.omitsSeries {
		m.series = matchRenamed(m, stored.Series, now.Series, series.name)
	}
	m.lastKept = m.keptEntities()
	m.storedFirstTile = stored.firstTile()
	return m
}

// Match pairs the stored declarations with those of a program, which must come from Of or
// OfEntities. The error is a *Refusal.
func Match(stored, now *Description) (*Mapping, error) {
	m := newMapping(stored, now)
	mustKeep(m, "the space", stored.Space, now.Space)
	mustKeep(m, "the length of a step", stored.Step, now.Step)
	mustKeep(m, "the activation", stored.Activation, now.Activation)
	if !m.dropsLookahead() && mustKeep(m, "the lookahead", stored.Lookahead, now.Lookahead) {
		mustKeep(m, "the visibility delay", stored.Visibility, now.Visibility)
	}
	m.matchLayers()
	m.matchKinds()
	m.matchEvents()
	m.matchPublics()
	m.matchSeries()
	m.changes = onceForSwarms(m.changes)
	m.reasons = onceForSwarms(m.reasons)
	m.reordered = onceForSwarms(m.reordered)
	if len(m.reasons) > 0 {
		return nil, newRefusal(m.reasons...)
	}
	if len(m.reordered) > 0 { // These changes are harmless, so they come last and are brief.
		m.change("the order has changed for %s", abridge(m.reordered, ", "))
	}
	return m, nil
}

// dropsLookahead reports whether a run with queues, which cannot be repeated, goes on with today's
// default lookahead of 0. The events that are under way keep their times and priorities.
func (m *Mapping) dropsLookahead() bool {
	return m.stored.Lookahead > m.now.Lookahead && m.now.mayDropLookahead
}

func (m *Mapping) change(format string, args ...any) {
	m.changes = append(m.changes, fmt.Sprintf(format, args...))
}

func (m *Mapping) refuse(format string, args ...any) {
	m.reasons = append(m.reasons, fmt.Sprintf(format, args...))
}

// mustKeep refuses any change of a value, and reports whether there is none.
func mustKeep[T comparable](m *Mapping, what string, was, now T) bool {
	if was != now {
		m.refuse("%s was %v and is now %v: change it back", what, was, now)
	}
	return was == now
}

func (m *Mapping) noteOrder(numbers numbering, of string) {
	isMissing := func(number int) bool { return number == missing }
	if !slices.IsSorted(slices.DeleteFunc(slices.Clone(numbers), isMissing)) {
		m.reordered = append(m.reordered, "the "+of)
	}
}

func (m *Mapping) matchKinds() {
	m.states = make([]conversion, len(m.kinds))
	for i, was := range m.stored.Kinds {
		if m.kinds[i] == missing && !was.Tiles {
			m.dropKind(i)
			continue
		}
		if m.kinds[i] == missing || m.now.Kinds[m.kinds[i]].Tiles != was.Tiles {
			m.refuseFixed("kind " + was.Name)
			continue
		}
		now := m.now.Kinds[m.kinds[i]]
		at := place{owner: "kind " + now.Name, whole: theState, goType: m.now.program.States[m.kinds[i]]}
		at.swarm = m.now.swarmOfKind(m.kinds[i])
		m.states[i] = m.conversionOf(at, was.State, now.State)
		m.checkEntities(was, now)
	}
	for _, i := range m.kinds.added(len(m.now.Kinds)) {
		switch k := m.now.Kinds[i]; {
		case k.Entities.Count > 0:
			m.change("kind %s is new, and its entities start at the checkpoint", k.Name)
		case !k.Tiles:
			m.change("kind %s is new", k.Name)
		}
	}
	m.noteOrder(m.kinds, "kinds")
	mayBeKind := func(t dataType) bool { return t.Form == formUint && t.Size == 2 && t.Role == "" }
	if !m.kinds.isIdentity() && slices.ContainsFunc(m.stored.Types, mayBeKind) {
		m.change("a Kind.Number that the model has stored in a uint16 keeps its earlier value")
	}
}

// checkEntities makes sure that the IDs which setup gives to its handlers name the stored entities.
func (m *Mapping) checkEntities(was, now kind) {
	switch {
	case was.Entities.Count != now.Entities.Count:
		m.refuse("setup added %d entities of kind %s and now adds %d: add as many as before, and spawn "+
			"or remove others in a handler", was.Entities.Count, was.Name, now.Entities.Count)
	case was.Entities != now.Entities:
		m.refuse("the entities of kind %s have other IDs (the first was %d and is now %d): add entities "+
			"in the earlier order, and those of new kinds last",
			was.Name, was.Entities.First, now.Entities.First)
	}
}

func (m *Mapping) matchEvents() {
	m.payloads = make([]conversion, len(m.events))
	for i, was := range m.stored.Events {
		if m.events[i] == missing {
			m.dropEvent(was)
			continue
		}
		now := m.now.Events[m.events[i]]
		name := "event " + now.Name
		isComparable := m.dropsLookahead() || mustKeep(m, "the priority of "+name, was.Class, now.Class)
		if isComparable && was.Offset != now.Offset {
			m.refuse("phase %s came %v after the start of a step and now comes after %v: keep the order "+
				"of the phases, and declare new ones last", was.Name, was.Offset, now.Offset)
		}
		at := place{owner: name, whole: "the payload", goType: m.now.program.Payloads[m.events[i]]}
		at.swarm = m.now.swarmOfEvent(now.Name)
		m.payloads[i] = m.conversionOf(at, was.Payload, now.Payload)
	}
	m.newInitial = map[uint16]bool{}
	for _, i := range m.events.added(len(m.now.Events)) {
		e := m.now.Events[i]
		if !e.Initial {
			m.change("event %s is new", e.Name)
			continue
		}
		m.newInitial[uint16(i)] = true
		m.change("event %s is new, and comes at the checkpoint where setup schedules it earlier", e.Name)
	}
	m.noteOrder(m.events, "events")
}

func (m *Mapping) matchPublics() {
	stored, now := m.stored.Publics, m.now.Publics
	m.publics = matchRenamed(m, stored, now, public.name)
	// The name is that of a Go type, so one that disappears while one appears has been renamed.
	var lost []int
	for i, was := range stored {
		if m.publics[i] == missing && !m.isDropped(was.name()) {
			lost = append(lost, i)
		}
	}
	if added := m.publics.added(len(now)); len(lost) == 1 && len(added) == 1 {
		m.publics[lost[0]] = added[0]
		m.change("publication %s is taken to be the earlier %s", now[added[0]].Name, stored[lost[0]].Name)
	}
	m.attributes = make([]conversion, len(stored))
	for i, was := range stored {
		number := m.publics[i]
		if number == missing {
			m.mustBeDropped(was.name(), "")
			continue
		}
		at := place{owner: now[number].name().String(), whole: "the value"}
		at.goType = m.now.program.Publics[number]
		m.attributes[i] = m.conversionOf(at, was.Type, now[number].Type)
	}
	for _, i := range m.publics.added(len(now)) {
		m.change("publication %s is new", now[i].Name)
	}
	m.noteOrder(m.publics, "publications")
}
