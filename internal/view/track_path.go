package view

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

const (
	// maxWaypoints limits the points of a track.
	maxWaypoints = 2000
	// arcStep is the length in metres of the straight lines that stand for a great circle.
	arcStep = 50_000
)

// waypoint is a point of a path. Periodic coordinates go on beyond their bounds, so that a path
// keeps its way round when it is thinned.
type waypoint struct {
	at    position
	place Point
}

// path is where an entity has been.
type path struct {
	space  *spatial.Space
	points []waypoint
	// motion leads on from the last point.
	motion  sim.Motion
	thinned bool
}

// turn changes the motion.
func (p *path) turn(at position, m sim.Motion) {
	if len(p.points) > 0 && m == p.motion {
		return
	}
	p.extend(at.time)
	p.motion = m
	p.add(at, p.space.Position(m, at.time), Point{})
}

// extend follows the motion up to a time.
func (p *path) extend(to sim.Time) {
	if len(p.points) == 0 {
		return
	}
	m := p.motion
	for _, end := range []sim.Time{min(m.Start, to), min(m.Stop, to), to} {
		from := p.points[len(p.points)-1].at.time
		if end <= from {
			continue
		}
		steps, moved := sim.Time(1), Point{}
		switch s := end.Sub(from).Seconds(); {
		case from < m.Start || from >= m.Stop:
		case p.space.Spec().Kind == sim.Earth:
			steps += sim.Time(min(math.Abs(m.Vel.Y)*s/arcStep, maxWaypoints))
		default:
			moved = Point{m.Vel.X * s, m.Vel.Y * s}
		}
		for left := steps - 1; left >= 0; left-- {
			t := end - (end-from)/steps*left
			p.add(position{time: t}, p.space.Position(m, t), moved)
		}
	}
}

// add appends a point, in the period that is nearest to the last point plus moved.
func (p *path) add(at position, v sim.Vec, moved Point) {
	place := Point{v.X, v.Y, v.Z}
	if n := len(p.points); n > 0 {
		last := p.points[n-1]
		for i, period := range periods(p.space.Spec()) {
			if period > 0 {
				place[i] += fp.Unfused(period * math.Round((last.place[i]+moved[i]-place[i])/period))
			}
		}
		if last.at.time == at.time && last.place == place {
			return
		}
	}
	if p.points = append(p.points, waypoint{at, place}); len(p.points) > maxWaypoints {
		p.thin()
	}
}

// periods returns those of x and y, or 0 for an axis that has none.
func periods(s sim.Space) (xy [2]float64) {
	if s.Kind == sim.Earth {
		return [2]float64{360, 0}
	}
	for i, box := 0, boxOf(s.Bounds); i < len(xy); i++ {
		if s.Periodic[i] {
			xy[i] = box[i+2] - box[i]
		}
	}
	return xy
}

// thin drops at least a quarter of the points: those that their neighbours predict best. Each axis
// counts by its own extent, since a climb is tiny beside the length of a flight.
func (p *path) thin() {
	least, most := p.points[0].place, p.points[0].place
	for _, w := range p.points {
		for axis, x := range w.place {
			least[axis], most[axis] = min(least[axis], x), max(most[axis], x)
		}
	}
	last := len(p.points) - 1
	loss := make([]float64, last)
	for i := 1; i < last; i++ {
		for axis, x := range between(p.points[i-1], p.points[i+1], p.points[i].at.time) {
			if extent := most[axis] - least[axis]; extent > 0 {
				loss[i] += math.Abs(x-p.points[i].place[axis]) / extent
			}
		}
	}
	median, kept := slices.Sorted(slices.Values(loss))[last/2], p.points[:1]
	for i := 1; i <= last; i++ {
		if i < last && !(loss[i] > median) {
			i++ // its neighbour has to stay
		}
		kept = append(kept, p.points[i])
	}
	p.points, p.thinned = kept, true
}

func between(a, b waypoint, t sim.Time) (place Point) {
	share := float64(t-a.at.time) / float64(max(1, b.at.time-a.at.time))
	for i, x := range a.place {
		place[i] = x + fp.Unfused(share*(b.place[i]-x))
	}
	return place
}

// upTo returns a copy that ends at a position.
func (p path) upTo(to position) path {
	p.points = slices.Clone(p.points)
	n := slices.IndexFunc(p.points, func(w waypoint) bool { return to.before(w.at) })
	switch {
	case n < 0:
		p.extend(to.time)
	case n > 0 && p.points[n-1].at.time < to.time:
		p.points = append(p.points[:n], waypoint{to, between(p.points[n-1], p.points[n], to.time)})
	default:
		p.points = p.points[:n]
	}
	return p
}
