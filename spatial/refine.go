package spatial

import (
	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/exactsum"
	"github.com/simnode/simnode/sim"
)

// resultBuffers holds the buffers for query results.
type resultBuffers struct {
	// seen holds the results since the last Release.
	seen []sim.Seen
	// terms is memory for Gather.
	terms []exactsum.Term
	// motions holds the motions that results have pointed to since the last Release.
	motions []sim.Motion
	// batch is set only on the earth, and only if the processor has fast trigonometry.
	batch *batch
}

// Release lets the scene reuse the memory of earlier results and their motions.
func (sc *Scene) Release() {
	sc.results.seen = sc.results.seen[:0]
	sc.results.motions = sc.results.motions[:0]
}

func (r *record) is(kinds sim.KindSet) bool { return kinds>>(r.kind&63)&1 != 0 }

// refine is the narrow phase. It returns the entities among handles that match q and lie within
// radius. Positions and distances are bit-identical to those of Space.Position and Space.Distance.
func (sc *Scene) refine(q *Query, radius float64, handles []Handle) []sim.Seen {
	a, n := &sc.results, len(handles)
	if n > cap(a.motions)-len(a.motions) { // earlier results keep the old arrays
		a.motions = make([]sim.Motion, 0, max(n+n/4, min(2*cap(a.motions), 1<<14)))
		a.seen = make([]sim.Seen, 0, cap(a.motions)) // it never holds more than motions
	}
	seen := a.seen[len(a.seen):][:n]
	centre := sc.exactCentre(q)
	motions := a.motions[len(a.motions):][:n]
	a.motions = a.motions[:len(a.motions)+n]
	n = 0
	for len(handles) > 0 {
		var done, found int
		if a.batch != nil {
			done, found = sc.refineEarth(q, centre, radius, handles, seen[n:], motions)
		} else if !sc.chart.hasZ {
			done, found = sc.refinePlanar(q, centre, radius, handles, seen[n:], motions)
		}
		if done == 0 {
			done, found = 1, sc.refineOne(q, centre, radius, handles[0], &seen[n], &motions[0])
		}
		handles = handles[done:]
		motions = motions[done:]
		n += found
	}
	a.seen = a.seen[:len(a.seen)+n]
	return seen[:n:n]
}

// exactCentre returns the canonical position that a query measures from.
func (sc *Scene) exactCentre(q *Query) sim.Vec {
	if q.FromSelf {
		return sc.Position(q.Self, q.Now)
	}
	return sc.space.Wrap(q.Center)
}

// refineOne is refine for one entity in any space. It returns 1 if the entity matches, else 0.
func (sc *Scene) refineOne(q *Query, centre sim.Vec, radius float64, h Handle, s *sim.Seen, m *sim.Motion) (found int) {
	r := sc.at(h)
	if !r.is(q.Kinds) {
		sc.tuning.found(1)
		return 0
	}
	s.Motion, s.Position = m, sc.Position(h, q.Now)
	if s.Distance = sc.space.apart(centre, s.Position); !(s.Distance <= radius) {
		return 0
	}
	sc.read(h, r, s, m)
	return 1
}

// refinePlanar is refine in two dimensions. It stops at the first entity that has a third
// coordinate or a non-canonical start, and returns the numbers of entities examined and found. Its
// loops are short, so that the processor works on several entities at once.
func (sc *Scene) refinePlanar(q *Query, centre sim.Vec, radius float64, handles []Handle, seen []sim.Seen, motions []sim.Motion) (done, found int) {
	seen, motions = seen[:len(handles)], motions[:len(handles)]
	now := q.Now
	kinds := q.Kinds
	n := 0
	for ; done < len(handles); done++ {
		r := sc.at(handles[done])
		if !r.is(kinds) {
			sc.tuning.found(1)
			continue
		}
		s, m := &seen[n], &motions[n]
		s.Public = (sim.Body{})
		if r.has != 0 {
			if r.has != hasPublic {
				break
			}
			s.Public = *sc.publics.at(handles[done])
		}
		n++
		s.ID = r.id
		s.Kind = r.kind
		s.Motion = m
		m.Start, m.Stop = r.start, r.stop
		m.From, m.Vel = sim.Vec{X: r.x, Y: r.y}, sim.Vec{X: r.vx, Y: r.vy}
	}
	seen = seen[:n]
	for i := range seen {
		s := &seen[i]
		m := s.Motion
		x, y := m.From.X, m.From.Y
		if t := min(now, m.Stop); t > m.Start {
			dt := t.Sub(m.Start).Seconds()
			x, y = x+fp.Unfused(m.Vel.X*dt), y+fp.Unfused(m.Vel.Y*dt)
		}
		s.Position = sim.Vec{X: x, Y: y}
	}
	// An entity whose planar distance is less than that of every seam has crossed none.
	b := &sc.space.within
	clearOfSeams := func(d float64) bool {
		room := fp.Unfused(d*(1+float64Error)) + minLength
		return centre.X-b.Min.X > room && b.Max.X-centre.X > room && centre.Y-b.Min.Y > room && b.Max.Y-centre.Y > room
	}
	plain, all := clearOfSeams(radius), true
	for i := 0; plain && i < n; i++ {
		s := &seen[i]
		if s.Distance = fp.Norm(centre.X-s.Position.X, centre.Y-s.Position.Y); !(s.Distance <= radius) {
			plain, all = clearOfSeams(s.Distance), false
		}
	}
	if !plain {
		sc.space.measure(centre, seen)
	} else if all {
		return done, n
	}
	return done, keepWithin(seen, radius)
}

// measure wraps the positions of entities, and sets their distances from a canonical centre.
func (s *Space) measure(centre sim.Vec, seen []sim.Seen) {
	flatTorus := s.spec.Kind == sim.Torus && s.spec.Dims == 2
	for i := range seen {
		if e := &seen[i]; flatTorus && s.canonical(e.Position) {
			e.Distance = fp.Norm(s.axes[0].apart(centre.X, e.Position.X), s.axes[1].apart(centre.Y, e.Position.Y))
		} else {
			e.Position = s.Wrap(e.Position)
			e.Distance = s.apart(centre, e.Position)
		}
	}
}

// keepWithin moves the entities within radius to the front of seen and returns their number.
func keepWithin(seen []sim.Seen, radius float64) (n int) {
	for i := range seen {
		if seen[i].Distance <= radius {
			if n != i {
				seen[n] = seen[i]
			}
			n++
		}
	}
	return n
}
