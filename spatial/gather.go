package spatial

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/exactsum"
	"github.com/simnode/simnode/sim"
)

// tagShift is the number of bits of an entity's kind that Query.Kinds selects by.
const tagShift = 6

// Gather returns a term for each entity that Near would return, in an order that depends on the
// index. A term has attributes only if the bits of its kind above the lowest six equal tag. The
// sign of a zero in its offset is not defined.
func (sc *Scene) Gather(q *Query, tag uint16) []exactsum.Term {
	sc.findCandidates(q, q.Radius, nil)
	a, rest := &sc.results, sc.candidates.handles
	if len(rest) == 0 {
		return nil
	}
	if sc.Large() {
		sc.Expect(rest...)
	}
	if len(rest) > cap(a.terms) {
		a.terms = make([]exactsum.Term, 0, len(rest)+len(rest)/4)
	}
	terms := a.terms
	centre := sc.exactCentre(q)
	axes := &sc.space.axes
	if !sc.chart.hasZ {
		terms, rest = sc.placePlanar(q, tag, rest, terms)
		terms = sc.space.measureTerms(centre, q.Radius, terms)
		sc.tuning.found(len(terms))
	}
	if len(rest) == 0 {
		return terms
	}
	seen := sc.refine(q, q.Radius, rest)
	sc.tuning.found(len(seen))
	for i := range seen {
		s := &seen[i]
		if s.Kind>>tagShift != tag {
			s.Public = sim.Body{}
		}
		terms = append(terms, exactsum.Term{Distance: s.Distance, Public: s.Public, Offset: sim.Vec{
			X: shortWay(s.Position.X-centre.X, axes[0].lap()),
			Y: shortWay(s.Position.Y-centre.Y, axes[1].lap()),
			Z: shortWay(s.Position.Z-centre.Z, axes[2].lap()),
		}})
	}
	return terms
}

// placePlanar makes terms that hold positions instead of offsets, in two dimensions. Entities that
// have a third coordinate or need wrapping are returned in rest, so that the loop makes no calls.
func (sc *Scene) placePlanar(q *Query, tag uint16, handles []Handle, terms []exactsum.Term) (placed []exactsum.Term, rest []Handle) {
	terms = terms[:len(handles)]
	n, left := 0, 0
	for _, h := range handles {
		r := sc.at(h)
		if !r.is(q.Kinds) {
			sc.tuning.found(1)
			continue
		}
		x := r.x
		y := r.y
		has := r.has
		if math.Float64bits(r.vx)|math.Float64bits(r.vy) != 0 {
			dt := elapsed(r.start, r.stop, q.Now)
			if x, y = x+fp.Unfused(r.vx*dt), y+fp.Unfused(r.vy*dt); !sc.space.canonical(sim.Vec{X: x, Y: y}) {
				has = needsWrap
			}
		}
		t := &terms[n]
		t.Offset.X, t.Offset.Y = x, y
		switch {
		case has == hasPublic && r.kind>>tagShift == tag:
			t.Public = *sc.publics.at(h)
		case has&^hasPublic == 0:
			t.Public = sim.Body{}
		default:
			handles[left] = h
			left++
			continue
		}
		n++
	}
	return terms[:n], handles[:left]
}

// measureTerms completes the terms of placePlanar, and returns those within radius.
func (s *Space) measureTerms(centre sim.Vec, radius float64, terms []exactsum.Term) []exactsum.Term {
	lapX := s.axes[0].lap()
	lapY := s.axes[1].lap()
	z := -centre.Z
	plain := min(radius, lapX/4, lapY/4) // within this distance, wrapping around cannot be shorter
	for i := len(terms) - 1; i >= 0; i-- {
		t := &terms[i]
		x, y := t.Offset.X-centre.X, t.Offset.Y-centre.Y
		d := fp.Norm(x, y)
		if !(d <= plain) {
			x, y = shortWay(x, lapX), shortWay(y, lapY)
			if d = fp.Norm(x, y); !(d <= radius) {
				*t, terms = terms[len(terms)-1], terms[:len(terms)-1]
				continue
			}
		}
		t.Offset, t.Distance = sim.Vec{X: x, Y: y, Z: z}, d
	}
	return terms
}

// lap returns the length after which the axis wraps around, or infinity.
func (a *axis) lap() float64 {
	if a.periodic {
		return a.period
	}
	return math.Inf(1)
}

// shortWay is one axis of sim.Context.Offset, for the difference of two canonical coordinates.
func shortWay(d, lap float64) float64 {
	if d+d > lap {
		return d - lap
	} else if d+d < -lap {
		return d + lap
	}
	return d
}
