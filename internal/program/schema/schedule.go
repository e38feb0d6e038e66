package schema

import (
	"bytes"
	"cmp"
	"compress/flate"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/sim"
)

// Schedule describes the events that a setup or the handlers of OnStart have scheduled. It is not
// part of a Description, since it also depends on the parameters and the seed.
type Schedule struct {
	Timetables []timetable `json:"timetables,omitempty"`
}

// subject says whose events a timetable holds.
type subject struct {
	Event uint16 `json:"event"`
	// Kind is that of the entities that have scheduled the events.
	Kind uint16 `json:"kind"`
	// Spawned is set if those entities are not from setup.
	Spawned bool `json:"spawned,omitempty"`
}

type timetable struct {
	subject
	declared.Outline
	// List is the compressed declared.Timetable.List, or empty.
	List []byte `json:"list,omitempty"`
}

// maxLists limits the bytes of all lists of a Schedule, since every region of a checkpoint has them.
const maxLists = 4 << 10

// OutlineOf returns the Schedule of a setup, without lists.
func OutlineOf(all declared.Timetables) *Schedule {
	s := new(Schedule)
	for event, byKind := range all {
		for kind, t := range byKind {
			if t != nil {
				of := subject{Event: uint16(event), Kind: uint16(kind)}
				s.Timetables = append(s.Timetables, timetable{subject: of, Outline: t.Outline})
			}
		}
	}
	return s
}

// ScheduleOf returns the Schedule of a setup, with those lists that are short.
func ScheduleOf(all declared.Timetables) *Schedule {
	s := OutlineOf(all)
	for i := range s.Timetables {
		t := &s.Timetables[i]
		t.List = pack(all[t.Event][t.Kind].List())
	}
	return s
}

// These are the first bytes of a list.
const (
	plainList byte = iota
	compressedList
)

// pack returns nil for a list that remains too long.
func pack(list []byte) []byte {
	const short = 256 // not worth the megabyte that a compressor takes
	switch {
	case list == nil:
		return nil
	case len(list) < short:
		return append([]byte{plainList}, list...)
	}
	packed := bytes.NewBuffer([]byte{compressedList})
	w, _ := flate.NewWriter(packed, flate.DefaultCompression) // fails only for a wrong level
	_, _ = w.Write(list)                                      // a buffer takes everything
	if w.Close() != nil || packed.Len() > maxLists {
		return nil
	}
	return packed.Bytes()
}

// unpack reverses pack. Its callers find any damage when they read the result.
func unpack(packed []byte) []byte {
	if len(packed) == 0 {
		return nil
	}
	list := packed[1:]
	if packed[0] == compressedList {
		list, _ = io.ReadAll(io.LimitReader(flate.NewReader(bytes.NewReader(list)), 2*declared.MaxList))
	}
	return list
}

// events returns nil unless the timetable has a list.
func (t *timetable) events() []declared.Planned {
	return t.ReadList(unpack(t.List))
}

// Packed returns the stored form for a sample. It is nil if s is nil, or has too many timetables.
func (s *Schedule) Packed() []byte {
	if s == nil {
		return nil
	}
	return pack(s.Encode(sim.Never))
}

// UnpackSchedule returns nil unless it can read what Packed returned.
func UnpackSchedule(packed []byte) *Schedule {
	s, _ := DecodeSchedule(unpack(packed))
	return s
}

// Encode returns the stored form for a checkpoint. That has the shortest lists of those with an
// event still to come.
func (s *Schedule) Encode(at sim.Time) []byte {
	kept := Schedule{slices.Clone(s.Timetables)}
	slices.SortStableFunc(kept.Timetables, func(a, b timetable) int { return len(a.List) - len(b.List) })
	size := 0
	for i := range kept.Timetables {
		t := &kept.Timetables[i]
		if sim.Time(t.Last) < at || size+len(t.List) > maxLists {
			t.List = nil
		}
		size += len(t.List)
	}
	data, _ := json.Marshal(kept) // cannot fail for integers and bytes
	return data
}

// DecodeSchedule reads what Encode returned.
func DecodeSchedule(data []byte) (*Schedule, error) {
	s := new(Schedule)
	if err := json.Unmarshal(data, s); err != nil {
		return nil, unreadable(err)
	}
	return s, nil
}

// HasOutlineOf reports whether two schedules with the same declarations have the same events. Both
// must come from OutlineOf.
func (s *Schedule) HasOutlineOf(other *Schedule) bool {
	return slices.EqualFunc(s.Timetables, other.Timetables, func(a, b timetable) bool {
		return a.subject == b.subject && a.Outline == b.Outline
	})
}

// Unchanged returns the Mapping of a program's events and kinds to themselves, for its schedules.
func Unchanged(d *Description) *Mapping {
	m := &Mapping{stored: d, now: d}
	for i := range d.Kinds {
		m.kinds = append(m.kinds, i)
	}
	for i, e := range d.Events {
		m.events = append(m.events, i)
		m.payloads = append(m.payloads, conversion{from: e.Payload, to: e.Payload})
	}
	return m
}

// isUnchanged reports whether m comes from Unchanged, and so can convert nothing.
func (m *Mapping) isUnchanged() bool { return m.stored == m.now }

// difference is a pair of timetables that may differ. Either may be empty.
type difference struct {
	// subject has the numbers of the running program.
	subject
	was, now timetable
	// keepsLayout is set if the bytes of the payloads can be compared.
	keepsLayout bool
}

// differences pairs the timetables of two schedules. It leaves out new kinds, whose entities start
// at the checkpoint, and declarations that the running program lacks.
func (m *Mapping) differences(stored, now *Schedule) []difference {
	pairs := map[subject]*difference{}
	for _, t := range stored.Timetables {
		if int(t.Event) >= len(m.events) || int(t.Kind) >= len(m.kinds) {
			continue
		}
		if m.events[t.Event] != missing && m.kinds[t.Kind] != missing {
			of := subject{uint16(m.events[t.Event]), uint16(m.kinds[t.Kind]), t.Spawned}
			pairs[of] = &difference{subject: of, was: t, keepsLayout: m.keepsLayout(t.Event)}
		}
	}
	for _, t := range now.Timetables {
		if pairs[t.subject] == nil && slices.Contains(m.kinds, int(t.Kind)) {
			pairs[t.subject] = &difference{subject: t.subject}
		}
		if pair := pairs[t.subject]; pair != nil {
			pair.now = t
		}
	}
	var list []difference
	for _, d := range pairs {
		if !d.isLike(d.now.Outline) || (!d.keepsLayout && len(d.was.List) > 0) {
			list = append(list, *d)
		}
	}
	slices.SortFunc(list, func(a, b difference) int { return a.compare(b.subject) })
	return list
}

func (s subject) compare(other subject) int {
	return cmp.Or(cmp.Compare(s.Event, other.Event), cmp.Compare(s.Kind, other.Kind),
		cmp.Compare(s.who(), other.who()))
}

func (s subject) who() string {
	if s.Spawned {
		return "spawned entities of kind"
	}
	return "kind"
}

func (m *Mapping) keepsLayout(storedEvent uint16) bool {
	c := m.payloads[storedEvent]
	return c.convert == nil && m.stored.Types[c.from].Size == m.now.Types[c.to].Size
}

// isLike reports whether an outline has the stored events, as far as that can be told.
func (d *difference) isLike(o declared.Outline) bool {
	return o.Count == d.was.Count && o.Times == d.was.Times &&
		(o.Payloads == d.was.Payloads || !d.keepsLayout)
}

func (m *Mapping) isNewEvent(event uint16) bool { return !slices.Contains(m.events, int(event)) }

// name names the events of a subject.
func (m *Mapping) name(s subject) string {
	return fmt.Sprintf("event %s of %s %s", m.now.Events[s.Event].Name, s.who(), m.now.Kinds[s.Kind].Name)
}

// describeChange says what has become of some events.
func describeChange(was, now declared.Outline) string {
	switch {
	case was.Count == 0:
		return "added: " + describeTimes(now)
	case now.Count == 0:
		return "dropped: " + describeTimes(was)
	case was.Times == now.Times:
		return "other payloads: " + describeTimes(now)
	case was.Count == now.Count && was.Receivers != now.Receivers:
		return fmt.Sprintf("other receivers: was %s, now %s", describeTimes(was), describeTimes(now))
	case was.Count == now.Count:
		return fmt.Sprintf("moved: was %s, now %s", describeTimes(was), describeTimes(now))
	}
	return fmt.Sprintf("another number: was %s, now %s", describeTimes(was), describeTimes(now))
}

func describeTimes(o declared.Outline) string {
	first, last := describeTime(o.First), describeTime(o.Last)
	if o.First == o.Last {
		return fmt.Sprintf("%d at %v", o.Count, first)
	}
	return fmt.Sprintf("%d from %v to %v", o.Count, first, last)
}

func describeTime(t int64) any {
	if sim.Time(t) == sim.Never {
		return "sim.Never"
	}
	return wording.SpokenTime(sim.Time(t))
}

// SetupEdits says how setup schedules the stored types of event differently.
type SetupEdits struct {
	Phrases []string
	// From is a time before which none of these events has changed.
	From sim.Time
	// Renumbers is set if entities may have other numbers of events, from which the IDs of the
	// entities that they spawn follow.
	Renumbers bool
}

// SetupEdits compares the schedules of two setups.
func (m *Mapping) SetupEdits(stored, now *Schedule) SetupEdits {
	edits := SetupEdits{From: sim.Never}
	for _, d := range m.differences(stored, now) {
		if m.isNewEvent(d.Event) {
			continue
		}
		for _, o := range []declared.Outline{d.was.Outline, d.now.Outline} {
			if o.Count > 0 {
				edits.From = min(edits.From, sim.Time(o.First))
			}
		}
		edits.Renumbers = edits.Renumbers || d.was.Receivers != d.now.Receivers
		change := describeChange(d.was.Outline, d.now.Outline)
		edits.Phrases = append(edits.Phrases, fmt.Sprintf("setup has changed %s (%s)", m.name(d.subject), change))
	}
	return edits
}

// StartEdits returns a phrase for each way in which the handlers of OnStart schedule or send other
// events. stored is nil if it is unknown. spawnsAlike is false if other entities may be spawned
// for another reason. A new type of event is an edit in any case.
func (m *Mapping) StartEdits(stored, now *Schedule, spawnsAlike bool) (edits []string) {
	spawnsAlike = spawnsAlike && (m.isUnchanged() || !m.HasNewEntities())
	for _, d := range m.differences(cmp.Or(stored, new(Schedule)), now) {
		isComparable := stored != nil && (!d.Spawned || spawnsAlike)
		if isComparable || m.isNewEvent(d.Event) {
			change := describeChange(d.was.Outline, d.now.Outline)
			edits = append(edits, fmt.Sprintf("%s (%s)", m.name(d.subject), change))
		}
	}
	return edits
}

// Starts collects the events that the handlers of OnStart schedule or send in one region.
type Starts struct{ byOrigin, bySpawned outlines }

// outlines is indexed by kind, and then by type of event.
type outlines [][]declared.Outline

// Add notes an event from an entity of the given kind.
func (s *Starts) Add(kind uint16, spawned bool, e sim.InitialEvent) {
	all := &s.byOrigin
	if spawned {
		all = &s.bySpawned
	}
	for len(*all) <= int(kind) {
		*all = append(*all, nil)
	}
	byEvent := &(*all)[kind]
	for len(*byEvent) <= int(e.Event) {
		*byEvent = append(*byEvent, declared.Outline{})
	}
	(*byEvent)[e.Event].Add(new(planned(e)))
}

// Schedule returns the events so far.
func (s *Starts) Schedule() *Schedule {
	schedule := new(Schedule)
	for i, all := range []outlines{s.byOrigin, s.bySpawned} {
		for kind, byEvent := range all {
			for event, o := range byEvent {
				if o.Count > 0 {
					of := subject{uint16(event), uint16(kind), i == 1}
					schedule.Timetables = append(schedule.Timetables, timetable{subject: of, Outline: o})
				}
			}
		}
	}
	return schedule
}

func planned(e sim.InitialEvent) declared.Planned {
	return declared.Planned{uint64(e.Entity), uint64(e.At), e.Body.A, e.Body.B, e.Body.C, e.Body.D}
}

func outlineOf(events []sim.InitialEvent) (o declared.Outline) {
	for _, e := range events {
		o.Add(new(planned(e)))
	}
	return o
}
