package spatial

import (
	"math"

	"github.com/simnode/simnode/sim"
)

// Scene holds what entities show of themselves (motion, kind and attributes) and tells who sees whom. It has one owner at a
// time and is not safe for concurrent use. DESIGN.md says how it works.
//
// A query for a time before that of an earlier call is answered too, by looking at every entity.
type Scene struct {
	records
	space *Space
	chart chart
	now   sim.Time // the latest of all calls

	// A visible entity is in one of these three. Those that are waiting get their place at the next query: what nobody asks
	// for costs nothing.
	cells   cells
	boxes   boxes
	waiting []Handle

	tuning     tuning
	sieve      sieve
	candidates candidates
	answer     answer
	expected   expected
}

// Handle stands for an entity of a Scene until it is removed. 0 is no entity.
type Handle uint32

// NewScene returns an empty scene.
func NewScene(s *Space) *Scene {
	sc := &Scene{space: s, chart: newChart(s), tuning: tuning{waste: math.Inf(1)}}
	for i, period := range sc.chart.period {
		sc.sieve.period[i] = float32(period)
	}
	if sc.chart.earth && hasFastTrig() {
		sc.answer.batch = new(batch)
	}
	return sc
}

// Len returns the number of entities, visible or not.
func (sc *Scene) Len() int { return sc.count }

// All yields the visible entities in no order.
func (sc *Scene) All(yield func(sim.EntityID, Handle) bool) {
	for _, h := range sc.table {
		if sc.Visible(h) && !yield(sc.at(h).id, h) {
			return
		}
	}
}

// Find returns the handle of an entity, 0 if it is not there.
func (sc *Scene) Find(id sim.EntityID) Handle { return sc.find(id) }

// Enter returns the handle of an entity. One that is not there is added, and not visible until it is shown.
func (sc *Scene) Enter(id sim.EntityID) Handle {
	if h := sc.find(id); h != 0 {
		return h
	}
	return sc.add(id)
}

// Show makes an entity visible with a motion, a kind and attributes, unless the motion is not finite.
func (sc *Scene) Show(h Handle, m *sim.Motion, kind uint16, public *sim.Body, now sim.Time) {
	sc.now = max(sc.now, now)
	sc.tuning.regret -= boxCost
	r := sc.at(h)
	sc.set(h, r, m, kind, public)
	switch {
	case !sc.space.finiteMotion(m):
		sc.lift(r)
	case r.spot.holder() == inCells && sc.stayInCell(h, r):
	case r.spot.holder() == inBoxes && sc.stayInBox(r.spot.place()):
	case r.spot.holder() != inWaiting:
		sc.lift(r)
		sc.await(h, r)
	}
}

// Hide lets no query find an entity until it is shown again. Its motion stays.
func (sc *Scene) Hide(h Handle) { sc.lift(sc.at(h)) }

// Remove takes an entity out, if h is one.
func (sc *Scene) Remove(h Handle) {
	if h != 0 {
		sc.Hide(h)
		sc.remove(h)
	}
}

// Visible reports whether h is an entity that queries can find.
func (sc *Scene) Visible(h Handle) bool { return h != 0 && sc.at(h).spot != nowhere }

// Shown returns what an entity was shown with last.
func (sc *Scene) Shown(h Handle) (m sim.Motion, kind uint16, public sim.Body) {
	var s sim.Seen
	sc.read(h, sc.at(h), &s, &m)
	return m, s.Kind, s.Public
}

// Position returns where an entity is at time t: what Space.Position says of its motion.
func (sc *Scene) Position(h Handle, t sim.Time) sim.Vec {
	r := sc.at(h)
	dt := elapsed(r.start, r.stop, t)
	p, vel := sim.Vec{X: r.x, Y: r.y}, sim.Vec{X: r.vx, Y: r.vy}
	if r.has&hasHeight != 0 {
		height := sc.heights.at(h)
		p.Z, vel.Z = height.z, height.vz
	}
	if r.has&hasTurns != 0 {
		p = sc.space.Wrap(p)
	}
	if sc.chart.earth {
		return earthPosition(p, vel.Z, vel.Y/EarthRadius, dt, sc.direction(h, r, dt))
	}
	return sc.space.flatPosition(p, vel, dt)
}

// await lets the next query find a place for an entity.
func (sc *Scene) await(h Handle, r *record) {
	r.spot = inWaiting | spot(len(sc.waiting))
	sc.waiting = append(sc.waiting, h)
}

// lift takes an entity from where queries find it.
func (sc *Scene) lift(r *record) {
	place := r.spot.place()
	switch r.spot.holder() {
	case inCells:
		sc.cells.vacate(place)
	case inBoxes:
		sc.boxes.remove(place)
	case inWaiting:
		last := len(sc.waiting) - 1
		moved := sc.waiting[last]
		sc.waiting[place] = moved
		sc.at(moved).spot = r.spot
		sc.waiting = sc.waiting[:last]
	}
	r.spot = nowhere
}
