package node

import (
	"cmp"
	"maps"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/sim"
)

// A restore holds back the events that an entity has scheduled for itself, if an edited setup has
// changed some of them. Once it has them all, it exchanges those of setup. The new events take over
// the sequence numbers of the old, so that they keep their place among simultaneous events.

// rescheduled is a live entity whose events from setup change, or are checked.
type rescheduled struct {
	schema.Agenda
	// expected is the entity's share of schema.Rescheduling.Expected.
	expected []sim.InitialEvent
	// spare holds the sequence numbers that were reserved for further events.
	spare []uint64
	held  []heldEvent
}

type heldEvent struct {
	sim.Message
	blob      []byte
	cancelled bool
	// isFromSetup is set once the event has been recognised.
	isFromSetup bool
}

// beginRescheduling is called for each live entity, and may advance its sequence number.
func (x *restorer) beginRescheduling(s *saved) {
	if x.added.agendas == nil && x.added.expected == nil {
		return
	}
	agenda, expected := x.added.agendas[s.id], x.added.expected[s.id]
	if agenda == nil && expected == nil {
		return
	}
	e := &rescheduled{Agenda: *cmp.Or(agenda, new(schema.Agenda)), expected: expected}
	growth := -len(e.Dropped)
	for _, c := range e.Coming {
		if c.IsNew {
			growth++
		}
	}
	for range growth {
		s.seq++
		e.spare = append(e.spare, s.seq)
	}
	if x.added.rescheduled == nil {
		x.added.rescheduled = map[sim.EntityID]*rescheduled{}
	}
	x.added.rescheduled[s.id] = e
}

// holdsBack reports whether it has taken an event, which finishRescheduling then passes on.
func (x *restorer) holdsBack(m *sim.Message, blob []byte, cancelled bool) bool {
	e := x.added.rescheduled[sim.EntityID(m.Dst)]
	if e == nil || m.Priority() > sim.Statistics || m.Source() != sim.EntityID(m.Dst) {
		return false
	}
	e.held = append(e.held, heldEvent{Message: *m, blob: slices.Clone(blob), cancelled: cancelled})
	return true
}

// finishRescheduling follows all entities and events.
func (x *restorer) finishRescheduling(d *reader) {
	all := x.added.rescheduled
	x.added.rescheduled = nil
	for _, id := range slices.Sorted(maps.Keys(all)) {
		e := all[id]
		slices.SortFunc(e.held, func(a, b heldEvent) int { return cmp.Compare(a.Seq, b.Seq) })
		x.checkExpected(e)
		x.exchange(e)
		for i := range e.held {
			h := &e.held[i]
			x.event(d, &h.Message, h.blob, h.cancelled)
		}
		delete(all, id)
	}
	x.w.past.warnings.note(x.added.warnings)
	for t := range x.added.troubles { // note sorts them
		x.w.past.warnings.note([]string{t.text(x.w.prog)})
	}
}

// trouble is a reason why the edit of a type of event does not take effect for some entity. It
// names no entity, so that its warning is the same whichever member has read that entity.
type trouble struct {
	event          uint16
	change, reason string
}

func (t trouble) text(p *sim.Program) string {
	return schema.Ineffective("event "+p.EventName(t.event), t.change, t.reason)
}

func (x *restorer) noteTrouble(t trouble) {
	if x.added.troubles == nil {
		x.added.troubles = map[trouble]bool{}
	}
	x.added.troubles[t] = true
}

func (x *restorer) checkExpected(e *rescheduled) {
	if len(e.expected) == 0 {
		return
	}
	counts := map[sim.InitialEvent]int{}
	for _, h := range e.held {
		counts[sim.InitialEvent{At: h.Time, Entity: h.Source(), Event: h.Event()}]++
	}
	for _, event := range e.expected {
		if counts[event]--; counts[event] < 0 {
			x.noteTrouble(trouble{event.Event, "moved or added", schema.NotStored})
		}
	}
}

// exchange replaces setup's events among those held, unless a dropped one is not among them.
func (x *restorer) exchange(e *rescheduled) {
	numbers, coming, ok := e.recognise()
	if !ok {
		const reason = "some entities have cancelled the earlier event or have others like it, and " +
			"so keep all their events"
		for _, event := range e.Dropped {
			x.noteTrouble(trouble{event.Event, "moved, dropped or with another payload", reason})
		}
		for _, c := range e.Coming {
			if c.IsNew {
				x.noteTrouble(trouble{c.Event, "moved, added or with another payload", reason})
			}
		}
		return
	}
	e.held = slices.DeleteFunc(e.held, func(h heldEvent) bool { return h.isFromSetup })
	numbers = x.makeRoomForTies(e.held, coming, numbers)
	for i, c := range coming {
		if c.At != sim.Never {
			e.held = append(e.held, heldEvent{Message: sim.Message{
				Time: max(c.At, x.at),
				Key:  x.keyOf(c),
				Seq:  numbers[i]<<16 | uint64(c.Event),
				Dst:  uint64(c.Entity),
				Body: c.Body,
			}})
		}
	}
}

func (x *restorer) keyOf(e sim.InitialEvent) uint64 {
	return sim.MakeKey(x.w.prog.Events[e.Event].Priority, e.Entity)
}

// recognise marks setup's events among those held. It returns the events that replace them, and at
// least as many ascending sequence numbers.
func (e *rescheduled) recognise() (numbers []uint64, coming []sim.InitialEvent, ok bool) {
	alike := map[sim.InitialEvent][]*heldEvent{}
	for i := range e.held {
		if h := &e.held[i]; !h.cancelled {
			exact := sim.InitialEvent{At: h.Time, Entity: h.Source(), Event: h.Event(), Body: h.Body}
			vague := sim.InitialEvent{At: schema.AnyTime, Entity: h.Source(), Event: h.Event()}
			alike[exact] = append(alike[exact], h)
			alike[vague] = append(alike[vague], h)
		}
	}
	// Setup comes first, so of several equal events its own has the lowest number.
	take := func(event sim.InitialEvent) bool {
		list := alike[event]
		if len(list) == 0 {
			return false
		}
		list[0].isFromSetup = true
		numbers = append(numbers, list[0].Seq>>16)
		alike[event] = list[1:]
		return true
	}
	for _, event := range e.Dropped {
		if !take(event) {
			return nil, nil, false
		}
	}
	for _, event := range e.Dropped {
		if event.At == schema.AnyTime && len(alike[event]) > 0 {
			return nil, nil, false
		}
	}
	for _, c := range e.Coming {
		if c.IsNew || take(c.InitialEvent) {
			coming = append(coming, c.InitialEvent)
		}
	}
	slices.Sort(numbers)
	return append(numbers, e.spare...), coming, true
}

// makeRoomForTies lets setup's events precede the other pending events of the same time and
// priority, as they do in a run from the start. It may reorder coming, and returns their numbers.
func (x *restorer) makeRoomForTies(others []heldEvent, coming []sim.InitialEvent, numbers []uint64) []uint64 {
	type instant struct {
		time sim.Time
		key  uint64
	}
	lowest := map[instant]uint64{}
	for _, h := range slices.Backward(others) {
		if !h.cancelled && h.Event() != sim.StartEvent {
			lowest[instant{h.Time, h.Key}] = h.Seq >> 16
		}
	}
	limit := func(e sim.InitialEvent) uint64 {
		if seq, isTied := lowest[instant{e.At, x.keyOf(e)}]; isTied {
			return seq
		}
		return 1<<64 - 1
	}
	tooLate := func() (events []uint16) {
		for i, e := range coming {
			if numbers[i] > limit(e) {
				events = append(events, e.Event)
			}
		}
		return events
	}
	if tooLate() == nil {
		return numbers
	}
	slices.SortStableFunc(coming, func(a, b sim.InitialEvent) int { return cmp.Compare(limit(a), limit(b)) })
	if others[0].Seq>>16 > 0 && numbers[0] > 0 { // an entity counts its events from 1
		numbers = slices.Insert(numbers, 0, 0)
	}
	for _, event := range tooLate() {
		x.added.warnings = appendOnce(x.added.warnings, warning.Markf(warning.EditedModel, "",
			"since setup was edited, its event %s "+
				"comes after a pending event of the same entity, time and priority, and not before it: if "+
				"that matters, start the run over", x.w.prog.EventName(event)))
	}
	return numbers
}

func appendOnce(list []string, text string) []string {
	if slices.Contains(list, text) {
		return list
	}
	return append(list, text)
}
