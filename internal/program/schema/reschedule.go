package schema

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/sim"
)

// Rescheduling says how a restore brings the pending events into line with an edited setup.
type Rescheduling struct {
	// Entities holds the entities whose events change. It is looked up, never iterated.
	Entities map[sim.EntityID]*Agenda
	// Warnings names the changes that do not take effect.
	Warnings []string

	mapping *Mapping
	at      sim.Time
	changed []difference
	// added counts the events that setup has added and that take effect.
	added map[sim.InitialEvent]int
}

// Agenda is what becomes of the events that setup has scheduled for one entity.
type Agenda struct {
	// Dropped holds the pending events that setup no longer schedules.
	Dropped []sim.InitialEvent
	// Coming holds setup's events from the checkpoint on, in setup's order.
	Coming []Coming
}

// AnyTime is the time of a dropped event of which only the receiver and the type are known. Its
// entity has dropped all events of that type.
const AnyTime sim.Time = -1

// Coming is an event of the edited setup. A new one may lie before the checkpoint, or at sim.Never.
type Coming struct {
	sim.InitialEvent
	// IsNew is set unless the checkpoint should hold the event already.
	IsNew bool
}

// Reschedule compares the schedule of the checkpoint at a time with that of the running program.
// If IsNeeded, Plan must follow. stored is nil if the checkpoint has none. A model that has had
// corrections then gets only its new types of event, since one of them may explain any other change.
func (m *Mapping) Reschedule(stored, now *Schedule, at sim.Time, isCorrected bool) *Rescheduling {
	r := &Rescheduling{Entities: map[sim.EntityID]*Agenda{}, mapping: m, at: at}
	if stored != nil {
		r.changed = m.differences(stored, now)
		return r
	}
	// The description only tells whether setup has scheduled any event of a type.
	for _, d := range m.differences(new(Schedule), now) {
		if m.isNewEvent(d.Event) || (!m.wasInitial(d.Event) && !isCorrected) {
			r.changed = append(r.changed, d)
		}
	}
	for i, e := range m.now.Events {
		if !e.Initial && m.wasInitial(uint16(i)) && !isCorrected {
			r.Warnings = append(r.Warnings, Ineffective("event "+e.Name, "dropped", NotStored))
		}
	}
	return r
}

func (m *Mapping) wasInitial(event uint16) bool {
	stored := slices.Index(m.events, int(event))
	return stored >= 0 && m.stored.Events[stored].Initial
}

// NotStored is the reason for Ineffective if a checkpoint has no schedule.
const NotStored = "the checkpoint is from a release that did not store setup's events"

// Ineffective returns the warning about an edit of setup's events that a restore cannot apply.
func Ineffective(events, change, reason string) string {
	return warning.Markf(warning.EditedModel, events,
		"setup's change of %s (%s) does not take effect, because %s: for the results "+
			"of the edited model, start the run over", events, change, reason)
}

// IsNeeded reports whether the events of any stored entity may change.
func (r *Rescheduling) IsNeeded() bool { return len(r.changed) > 0 }

// Plan fills in Entities and Warnings. initial holds setup's events, at least those of new entities
// and, if IsNeeded, all. kinds is sim.Program.EntityKind.
func (r *Rescheduling) Plan(initial []sim.InitialEvent, kinds []uint16) {
	lists := map[subject][]sim.InitialEvent{}
	for _, d := range r.changed {
		lists[d.subject] = nil
	}
	for _, e := range initial {
		of := subject{Event: e.Event, Kind: kinds[e.Entity-1]}
		if list, has := lists[of]; has && !r.isNewEntity(e.Entity) {
			lists[of] = append(list, e)
		}
	}
	r.added = map[sim.InitialEvent]int{}
	for _, d := range r.changed {
		r.planTimetable(&d, lists[d.subject])
	}
	for _, e := range initial {
		isNew := r.added[e] > 0 || r.isNewEntity(e.Entity)
		if r.added[e] > 0 {
			r.added[e]--
		}
		if isNew || (r.Entities[e.Entity] != nil && r.isPending(e)) {
			agenda := r.agendaOf(e.Entity)
			agenda.Coming = append(agenda.Coming, Coming{e, isNew})
		}
	}
	r.added = nil
}

func (r *Rescheduling) isNewEntity(id sim.EntityID) bool {
	return !r.mapping.isUnchanged() && r.mapping.IsNewEntity(id)
}

func (r *Rescheduling) isPending(e sim.InitialEvent) bool { return e.At >= r.at && e.At != sim.Never }

func (r *Rescheduling) agendaOf(id sim.EntityID) *Agenda {
	if r.Entities[id] == nil {
		r.Entities[id] = new(Agenda)
	}
	return r.Entities[id]
}

func (r *Rescheduling) add(e sim.InitialEvent) {
	r.agendaOf(e.Entity)
	r.added[e]++
}

func (r *Rescheduling) drop(e sim.InitialEvent) {
	agenda := r.agendaOf(e.Entity)
	agenda.Dropped = append(agenda.Dropped, e)
}

func (r *Rescheduling) warn(of subject, was, now declared.Outline, reason string) {
	r.Warnings = append(r.Warnings, Ineffective(r.mapping.name(of), describeChange(was, now), reason))
}

func (r *Rescheduling) planTimetable(d *difference, now []sim.InitialEvent) {
	if r.mapping.isNewEvent(d.Event) {
		for _, e := range now {
			r.add(e)
		}
		return
	}
	was, isKnown := r.storedEvents(d, now)
	before, after := d.was.Outline, outlineOf(now)
	checkpoint := fmt.Sprintf("the checkpoint at %v", wording.SpokenTime(r.at))
	switch {
	case isKnown:
		was, now = r.applyDifference(without(was, now), without(now, was))
		if len(was)+len(now) > 0 {
			r.warn(d.subject, outlineOf(was), outlineOf(now), "it reaches back before "+checkpoint)
		}
	case sim.Time(before.Last) < r.at:
		r.warn(d.subject, before, after, "it reaches back before "+checkpoint)
	case before.Receivers == after.Receivers && r.areAllPending(before) && r.areAllPending(after):
		for _, e := range now {
			r.drop(sim.InitialEvent{At: AnyTime, Entity: e.Entity, Event: e.Event})
			r.add(e)
		}
	default:
		r.warn(d.subject, before, after, "these events are too many and too irregular for "+
			checkpoint+" to list them")
	}
}

func (r *Rescheduling) areAllPending(o declared.Outline) bool {
	return sim.Time(o.First) >= r.at && sim.Time(o.Last) != sim.Never
}

// storedEvents returns the events of the stored setup, as the running program would have them.
func (r *Rescheduling) storedEvents(d *difference, now []sim.InitialEvent) (_ []sim.InitialEvent, isKnown bool) {
	if listed := d.was.events(); listed != nil {
		return r.mapping.convertListed(d.was.Event, listed)
	}
	// Without a list, the outline can still confirm that the edit has only added events.
	first := now[:min(uint64(len(now)), d.was.Count)]
	if d.isLike(outlineOf(first)) {
		return first, true
	}
	past := slices.DeleteFunc(slices.Clone(now), func(e sim.InitialEvent) bool { return e.At >= r.at })
	return past, d.isLike(outlineOf(past))
}

func (m *Mapping) convertListed(event uint16, listed []declared.Planned) (events []sim.InitialEvent, ok bool) {
	for _, e := range listed {
		message := sim.Message{Seq: uint64(event), Dst: e[0], Body: sim.Body{A: e[2], B: e[3], C: e[4], D: e[5]}}
		if !m.isUnchanged() {
			if _, err := m.Event(&message, nil); err != nil {
				return nil, false
			}
		}
		events = append(events, sim.InitialEvent{
			At: sim.Time(e[1]), Entity: sim.EntityID(message.Dst), Event: message.Event(), Body: message.Body,
		})
	}
	return events, true
}

// without returns the events that remain if each of the others takes one like it away.
func without(events, others []sim.InitialEvent) (rest []sim.InitialEvent) {
	counts := make(map[sim.InitialEvent]int, len(others))
	for _, e := range others {
		counts[e]++
	}
	for _, e := range events {
		if counts[e] > 0 {
			counts[e]--
		} else {
			rest = append(rest, e)
		}
	}
	return rest
}

// applyDifference drops and adds what is still to come, and returns the rest. An entity keeps all
// its events if one has moved across the checkpoint, which would otherwise come twice or never.
func (r *Rescheduling) applyDifference(dropped, added []sim.InitialEvent) (notDropped, notAdded []sim.InitialEvent) {
	// These hold the growth of each entity's numbers of events before and after the checkpoint.
	past, future := map[sim.EntityID]int{}, map[sim.EntityID]int{}
	count := func(events []sim.InitialEvent, growth int) {
		for _, e := range events {
			if e.At < r.at {
				past[e.Entity] += growth
			} else if r.isPending(e) {
				future[e.Entity] += growth
			}
		}
	}
	count(dropped, -1)
	count(added, 1)
	isStuck := func(e sim.InitialEvent) bool { return e.At < r.at || past[e.Entity]*future[e.Entity] < 0 }
	for _, e := range dropped {
		if isStuck(e) {
			notDropped = append(notDropped, e)
		} else if r.isPending(e) {
			r.drop(e)
		}
	}
	for _, e := range added {
		if isStuck(e) {
			notAdded = append(notAdded, e)
		} else {
			r.add(e)
		}
	}
	return notDropped, notAdded
}

// maxExpected limits the work that Expected causes for each timetable of an unedited model.
const maxExpected = 100_000

// Expected returns the events that a checkpoint without a schedule must hold, unless their
// receivers were removed or setup was edited. They have no payloads, and some may be left out.
func (r *Rescheduling) Expected(now *Schedule) (events []sim.InitialEvent) {
	for _, t := range now.Timetables {
		if t.Count > maxExpected || !r.mapping.wasInitial(t.Event) {
			continue
		}
		for _, listed := range t.events() {
			e := sim.InitialEvent{At: sim.Time(listed[1]), Entity: sim.EntityID(listed[0]), Event: t.Event}
			if r.isPending(e) && !r.isNewEntity(e.Entity) {
				events = append(events, e)
			}
		}
	}
	return events
}
