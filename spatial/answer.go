package spatial

import (
	"math"

	"github.com/simnode/simnode/sim"
)

// answer is room for what queries return.
type answer struct {
	seen []sim.Seen
	// motions are what has been pointed to since Release.
	motions []sim.Motion
	// batch is there on the earth, if the processor gains by it.
	batch *batch
}

// Release lets the scene use the motions of its answers again.
func (sc *Scene) Release() { sc.answer.motions = sc.answer.motions[:0] }

func (r *record) is(kinds sim.KindSet) bool { return kinds>>(r.kind&63)&1 != 0 }

// decide returns those of some entities that a query finds within a radius, with the bits of Space.Position and
// Space.Distance.
func (sc *Scene) decide(q *Query, radius float64, handles []Handle) []sim.Seen {
	a, n := &sc.answer, len(handles)
	if n > len(a.seen) {
		a.seen = make([]sim.Seen, n+n/4)
	}
	if n > cap(a.motions)-len(a.motions) { // earlier answers keep theirs
		a.motions = make([]sim.Motion, 0, max(n+n/4, min(2*cap(a.motions), 1<<14)))
	}
	var centre sim.Vec
	if q.FromSelf {
		centre = sc.Position(q.Self, q.Now)
	} else {
		centre = sc.space.Wrap(q.Center)
	}
	motions := a.motions[len(a.motions):][:n]
	a.motions = a.motions[:len(a.motions)+n]
	n = 0
	for len(handles) > 0 {
		var done, found int
		if a.batch != nil {
			done, found = sc.decideEarth(q, centre, radius, handles, a.seen[n:], motions)
		} else if !sc.chart.deep {
			done, found = sc.decidePlain(q, centre, radius, handles, a.seen[n:], motions)
		}
		if done == 0 {
			done, found = 1, sc.decideOne(q, centre, radius, handles[0], &a.seen[n], &motions[0])
		}
		handles, motions, n = handles[done:], motions[done:], n+found
	}
	return a.seen[:n]
}

// decideOne is decide for one entity in any space. It returns 1 if it is found.
func (sc *Scene) decideOne(q *Query, centre sim.Vec, radius float64, h Handle, s *sim.Seen, m *sim.Motion) (found int) {
	r := sc.at(h)
	if !r.is(q.Kinds) {
		return 0
	}
	s.Motion, s.Position = m, sc.Position(h, q.Now)
	if s.Distance = sc.space.apart(centre, s.Position); !(s.Distance <= radius) {
		return 0
	}
	sc.read(h, r, s, m)
	return 1
}

// decidePlain is decide on two axes without a call, up to the first entity that has a third coordinate or has crossed a seam. It
// returns how many it has looked at, and found.
func (sc *Scene) decidePlain(q *Query, centre sim.Vec, radius float64, handles []Handle, seen []sim.Seen, motions []sim.Motion) (done, found int) {
	within := &sc.space.within
	halfX, halfY := sc.chart.period[0]/2, sc.chart.period[1]/2
	seen, motions = seen[:len(handles)], motions[:len(handles)]
	for i, h := range handles {
		r := sc.at(h)
		x, y := r.x, r.y
		if t := min(q.Now, r.stop); t > r.start {
			dt := t.Sub(r.start).Seconds()
			x, y = x+r.vx*dt, y+r.vy*dt
		}
		if r.has&^hasPublic != 0 || !(x >= within.Min.X && x < within.Max.X && y >= within.Min.Y && y < within.Max.Y) {
			return i, found
		}
		dx, dy := math.Abs(centre.X-x), math.Abs(centre.Y-y)
		if dx > halfX {
			dx = sc.chart.period[0] - dx
		}
		if dy > halfY {
			dy = sc.chart.period[1] - dy
		}
		d := norm2(dx, dy)
		if !(d <= radius) || !r.is(q.Kinds) {
			continue
		}
		s, m := &seen[found], &motions[found]
		found++
		m.Start, m.Stop, m.From, m.Vel = r.start, r.stop, sim.Vec{X: r.x, Y: r.y}, sim.Vec{X: r.vx, Y: r.vy}
		s.ID, s.Distance, s.Position, s.Kind, s.Public = r.id, d, sim.Vec{X: x, Y: y}, r.kind, sim.Body{}
		if r.has != 0 {
			s.Public = *sc.publics.at(h)
		}
		s.Motion = m
	}
	return len(handles), found
}
