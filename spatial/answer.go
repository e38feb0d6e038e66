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
	sights  []sight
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
	used := len(a.motions)
	seen, motions := a.seen[:n], a.motions[used:used+n]
	a.motions = a.motions[:used+n]
	if sc.chart.earth {
		return sc.decideEarth(q, centre, radius, handles, seen, motions)
	}
	return sc.decideFlat(q, centre, radius, handles, seen, motions)
}

func (sc *Scene) decideFlat(q *Query, centre sim.Vec, radius float64, handles []Handle, seen []sim.Seen, motions []sim.Motion) []sim.Seen {
	n := 0
	for len(handles) > 0 {
		if !sc.chart.deep {
			done, found := sc.decidePlain(q, centre, radius, handles, seen[n:], motions[n:])
			if handles, n = handles[done:], n+found; len(handles) == 0 {
				break
			}
		}
		h, s := handles[0], &seen[n]
		handles = handles[1:]
		s.Motion, s.Position = &motions[n], sc.Position(h, q.Now)
		s.Distance = sc.space.apart(centre, s.Position)
		if r := sc.at(h); s.Distance <= radius && r.is(q.Kinds) {
			sc.read(h, r, s, s.Motion)
			n++
		}
	}
	return seen[:n]
}

// decidePlain is decideFlat without a call, up to the first entity that has a third coordinate or has crossed a seam. It
// returns how many it has looked at, and found.
func (sc *Scene) decidePlain(q *Query, centre sim.Vec, radius float64, handles []Handle, seen []sim.Seen, motions []sim.Motion) (done, found int) {
	within := &sc.space.within
	halfX, halfY := sc.chart.period[0]/2, sc.chart.period[1]/2
	motions = motions[:len(seen)]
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

type sight struct{}

func (sc *Scene) decideEarth(q *Query, centre sim.Vec, radius float64, handles []Handle, seen []sim.Seen, motions []sim.Motion) []sim.Seen {
	n, cos := 0, cosLatitude(centre.Y)
	for _, h := range handles {
		r, s := sc.at(h), &seen[n]
		if !r.is(q.Kinds) {
			continue
		}
		s.Motion, s.Position = &motions[n], sc.Position(h, q.Now)
		if s.Distance = earthDistance(centre, cos, s.Position, cosLatitude(s.Position.Y)); s.Distance <= radius {
			sc.read(h, r, s, s.Motion)
			n++
		}
	}
	return seen[:n]
}
