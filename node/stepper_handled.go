package node

import "github.com/simnode/simnode/sim"

// Stamp says where an event comes from. An entity numbers its events, spawns and publications in
// one sequence, so the cause of an event is the one in which its sender's count reached Serial.
// A start has only a Sender, the entity itself. An input has only a Serial, and a phase neither.
type Stamp struct {
	Sender sim.EntityID
	Serial uint64
}

// StampOf returns the stamp of an event.
func StampOf(m *sim.Message) Stamp { return Stamp{m.Sender(), m.Seq >> 16} }

// Serial returns the last number that the event's entity has given out.
func (e *Handled) Serial() uint64 { return e.r.self.seq }

// Removed reports whether the handler has removed its entity.
func (e *Handled) Removed() bool { return e.r.self.flags&flagRemoving != 0 }

// Label returns the label of the event's entity.
func (e *Handled) Label() string { return inspector{e.r}.label(e.r.self) }

// State returns the state of the event's entity, like Inspection.State.
func (e *Handled) State() []sim.Field {
	kind, state := e.r.world.prog.Kinds[e.Kind], e.r.kinds[e.Kind].store.At(e.r.self.state)
	if details := kind.Details(e.Entity, state, e.Message.Time); details != nil {
		return sim.DetailFields(details)
	}
	return kind.Fields(state)
}

// Motion returns how the event's entity moves. One that has not published stands where it is drawn.
func (e *Handled) Motion() sim.Motion {
	if v := e.r.view; v != nil && v.published(e.r.slot) {
		return v.latest(e.r.slot)
	}
	return sim.At(inspector{e.r}.drawnAt(e.r.slot, e.Message.Time))
}
