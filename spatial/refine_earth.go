package spatial

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// On the earth, Space.Position and Space.Distance call seven trigonometric functions per entity.
// This file performs each step for a whole batch of entities, with the same operations in the same
// order.

const (
	batchSize = 32
	// smallSine is the largest sine for which fp.Asin computes the arc tangent of sine over cosine.
	smallSine = 0.7
)

// batch holds the arguments and results of a step: up to three per entity, and one for the centre.
type batch struct {
	a, b, c [4 * batchSize]float64
	// moved says which entities have left the longitude and latitude where they started.
	moved [batchSize]bool
}

// pad rounds n up to a whole number of vectors and fills the padding with harmless arguments.
func (b *batch) pad(n int) int {
	*(*[float64Lanes]float64)(b.a[n:]) = [float64Lanes]float64{1, 1, 1, 1}
	*(*[float64Lanes]float64)(b.b[n:]) = [float64Lanes]float64{1, 1, 1, 1}
	return (n + float64Lanes - 1) / float64Lanes * float64Lanes
}

// sincos sets b.b and b.c to the sines and cosines of the first n values of b.a.
func (b *batch) sincos(n int) { sincosAll(b.a[:b.pad(n)], b.b[:], b.c[:]) }

// atan2 sets b.c[i] to atan2(b.a[i], b.b[i]) for the first n values.
func (b *batch) atan2(n int) { atan2All(b.a[:b.pad(n)], b.b[:], b.c[:]) }

// refineEarth is refine for one batch from the start of handles. It returns the numbers of entities
// examined and found.
func (sc *Scene) refineEarth(q *Query, centre sim.Vec, radius float64, handles []Handle, seen []sim.Seen, motions []sim.Motion) (done, found int) {
	b := sc.results.batch
	var circles [batchSize]*greatCircle
	n := 0
	for ; done < len(handles) && n < batchSize; done++ {
		h := handles[done]
		r := sc.at(h)
		if !r.is(q.Kinds) {
			sc.tuning.found(1)
			continue
		}
		s, m := &seen[n], &motions[n]
		sc.read(h, r, s, m)
		s.Motion, s.Position = m, m.From
		if r.has&needsWrap != 0 {
			s.Position = sc.space.Wrap(m.From)
		}
		dt, omega := elapsed(r.start, r.stop, q.Now), r.vy/EarthRadius
		if dt != 0 {
			s.Position.Z += fp.Unfused(m.Vel.Z * dt)
		}
		circles[n] = sc.circles.at(h)
		b.a[n] = omega * dt
		b.moved[n] = dt != 0 && omega != 0
		n++
	}
	b.positions(circles[:n], seen[:n])
	b.distances(centre, seen[:n])
	return done, keepWithin(seen[:n], radius)
}

// Positions sets out[i] to the Position of handles[i], which on the earth takes less time this way.
func (sc *Scene) Positions(handles []Handle, t sim.Time, out []sim.Vec) {
	b := sc.results.batch
	if b == nil {
		for i, h := range handles {
			out[i] = sc.Position(h, t)
		}
		return
	}
	var circles [batchSize]*greatCircle
	var seen [batchSize]sim.Seen
	for first := 0; first < len(handles); first += batchSize {
		n := min(batchSize, len(handles)-first)
		sc.Expect(handles[first+n : min(first+2*batchSize, len(handles))]...)
		for i, h := range handles[first : first+n] {
			r := sc.at(h)
			p := sim.Vec{X: r.x, Y: r.y}
			dt := elapsed(r.start, r.stop, t)
			omega := r.vy / EarthRadius
			climb := 0.0
			if r.has&hasHeight != 0 {
				height := sc.heights.at(h)
				p.Z, climb = height.z, height.vz
			}
			if r.has&needsWrap != 0 {
				p = sc.space.Wrap(p)
			}
			if dt != 0 {
				p.Z += fp.Unfused(climb * dt)
			}
			seen[i].Position = p
			circles[i] = sc.circles.at(h)
			b.a[i] = omega * dt
			b.moved[i] = dt != 0 && omega != 0
		}
		b.positions(circles[:n], seen[:n])
		for i := range n {
			out[first+i] = seen[i].Position
		}
	}
}

// positions moves entities along their great circles by the angles in a, as vec3.along and lonLat
// do.
func (b *batch) positions(circles []*greatCircle, seen []sim.Seen) {
	n := len(circles)
	b.sincos(n)
	for i, c := range circles {
		p := c.p0.times(b.c[i]).plus(c.d0.times(b.b[i]))
		b.a[i], b.b[i] = p.y, p.x
		b.a[n+i], b.b[n+i] = p.z, fp.Norm(p.x, p.y)
	}
	b.atan2(2 * n)
	for i := range seen {
		if b.moved[i] {
			p := &seen[i].Position
			if p.X, p.Y = b.c[i]*radian, b.c[n+i]*radian; p.X*p.X >= 180*180 || p.Y*p.Y >= 90*90 {
				p.X, p.Y = wrapEarth(p.X, p.Y)
			}
		}
	}
}

// distances sets each entity's distance from centre, as earthDistance computes it.
func (b *batch) distances(centre sim.Vec, seen []sim.Seen) {
	n := len(seen)
	for i := range seen {
		p := &seen[i].Position
		b.a[i] = (centre.Y - p.Y) * (degree / 2)
		b.a[n+i] = longitudesApart(centre.X, p.X) * (degree / 2)
		b.a[2*n+i] = fromPole(p.Y)
	}
	b.a[3*n] = fromPole(centre.Y)
	b.sincos(3*n + 1)
	cos := b.b[3*n]
	for i := range seen {
		h, v := b.b[i], b.b[n+i]
		sine := math.Sqrt(fp.Unfused(h*h) + fp.Unfused(cos*b.b[2*n+i]*(v*v)))
		b.a[i], b.b[i] = sine, math.Sqrt(1-fp.Unfused(sine*sine))
	}
	b.atan2(n)
	for i := range seen {
		s := &seen[i]
		s.Distance = 2 * EarthRadius * b.c[i]
		if b.a[i] > smallSine {
			s.Distance = earthDistance(centre, cos, s.Position, cosLatitude(s.Position.Y))
		}
	}
}
