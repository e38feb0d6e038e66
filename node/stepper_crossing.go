package node

import (
	"iter"
	"slices"

	"github.com/simnode/simnode/sim"
)

// Crossing is sim.Computed.Crossing for the entity in a slot.
type Crossing func(r *region, slot uint32, t sim.Time, level float64) (at sim.Time, reaches bool)

// Crossing reports whether the attribute changes between the events of a kind's entities, and
// returns the search for its crossings, or nil if it has none. The kind must have the attribute.
func (c *Condition) Crossing(p *sim.Program, kind uint16) (search Crossing, drifts bool) {
	if p.Declared().Agents[kind] != nil {
		return nil, false
	}
	_, a := c.Gauge(p, kind)
	axis := slices.Index(coordinates(p.Space), a.Name)
	switch isBuiltIn := a.Read == nil; {
	case isBuiltIn && axis >= 0:
		return coordinateCrossing(axis), true
	case isBuiltIn && a.Name == "speed":
		return speedCrossing, true
	}
	drift := p.Kinds[kind].Drift(a.Name)
	if drift.Crossing == nil {
		return nil, drift.Drifts
	}
	return func(r *region, slot uint32, t sim.Time, level float64) (sim.Time, bool) {
		e := r.ents.at(slot)
		return drift.Crossing(e.id, r.kinds[e.kind].store.At(e.state), t, level)
	}, true
}

func coordinateCrossing(axis int) Crossing {
	return func(r *region, slot uint32, t sim.Time, level float64) (sim.Time, bool) {
		if !r.view.published(slot) {
			return sim.Never, false
		}
		return r.world.space.NextLevel(r.view.latest(slot), axis, level, t)
	}
}

// speedCrossing is the Crossing of speedOf, which falls to 0 when a motion stops.
func speedCrossing(r *region, slot uint32, t sim.Time, _ float64) (sim.Time, bool) {
	if !r.view.published(slot) || t >= r.view.latest(slot).Stop {
		return sim.Never, false
	}
	return r.view.latest(slot).Stop, false
}

// Subject is an entity of a Stepper. It is valid until the stepper handles another event.
type Subject struct {
	ID   sim.EntityID
	Kind uint16

	r    *region
	slot uint32
}

func subjectAt(r *region, slot uint32) Subject {
	e := r.ents.at(slot)
	return Subject{e.id, e.kind, r, slot}
}

// Subject returns the event's entity.
func (e *Handled) Subject() Subject { return subjectAt(e.r, e.r.slot) }

// Subject returns an entity, and false if it does not exist.
func (s *Stepper) Subject(id sim.EntityID) (Subject, bool) {
	r, slot := s.c.w.locate(id)
	if r == nil {
		return Subject{}, false
	}
	return subjectAt(r, slot), true
}

// Subjects yields all entities that exist, in no particular order.
func (s *Stepper) Subjects() iter.Seq[Subject] {
	return func(yield func(Subject) bool) {
		for slot := range s.r.ents.used {
			if e := subjectAt(s.r, slot); e.ID != 0 && !yield(e) {
				return
			}
		}
	}
}

// Read returns the value of an attribute at a time since which the state has not changed.
func (e Subject) Read(g Gauge, t sim.Time) float64 { return g(e.r, e.slot, t) }

// NextCrossing runs a search from a time since which the state has not changed.
func (e Subject) NextCrossing(search Crossing, t sim.Time, level float64) (at sim.Time, reaches bool) {
	return search(e.r, e.slot, t, level)
}

// Brief identifies the entity at a time.
func (e Subject) Brief(t sim.Time) Brief { return inspector{e.r}.brief(e.slot, t) }
