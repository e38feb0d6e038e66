package crowd

import (
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// path is the route of a group's centre: from its start to the first waypoint, then around all
// waypoints in an endless loop.
type path struct {
	// points holds the start, the waypoints and the first waypoint again.
	points []sim.Vec
	// along holds the distance travelled to each point, in metres.
	along []float64
}

func (p *Params) checkRoute() error {
	if n := len(p.RouteX); n == 0 || n > maxWaypoints {
		return sim.BadParam("params.route_x", "%d waypoints: specify 1 to %d", n, maxWaypoints)
	}
	if len(p.RouteY) != len(p.RouteX) {
		return sim.BadParam("params.route_y", "%d values, but params.route_x has %d: specify one per waypoint",
			len(p.RouteY), len(p.RouteX))
	}
	for axis, list := range [][]float64{p.RouteX, p.RouteY} {
		if i := slices.IndexFunc(list, func(v float64) bool { return !(v >= 0 && v <= 1) }); i >= 0 {
			return sim.BadParam(fmt.Sprintf("params.route_%c[%d]", "xy"[axis], i), "%g is outside the area: use a fraction from 0 to 1", list[i])
		}
	}
	return nil
}

// pathOf returns the path of group g, counted from 0. Groups start in a column in the middle of the
// area, and each passes the waypoints on a side of its own.
func (p *Params) pathOf(g int) path {
	rank := float64(2*g+1-p.Groups) / 2
	start := sim.Vec{X: p.Width / 2, Y: fp.Unfused(p.Height/2) + fp.Unfused(rank*p.Spacing)}
	side := headingOf(2 * math.Pi * rank / float64(p.Groups))
	way := path{[]sim.Vec{start}, []float64{0}}
	for i := range len(p.RouteX) + 1 {
		k, last := i%len(p.RouteX), way.points[i]
		next := side.from(sim.Vec{X: fp.Unfused(p.RouteX[k] * p.Width), Y: fp.Unfused(p.RouteY[k] * p.Height)}, p.Spacing)
		way.points = append(way.points, next)
		way.along = append(way.along, way.along[i]+fp.Norm(next.X-last.X, next.Y-last.Y))
	}
	return way
}

// at returns the point that is reached after a distance.
func (p path) at(distance float64) sim.Vec {
	if entry, end := p.along[1], p.along[len(p.along)-1]; distance > end && end > entry {
		distance = entry + math.Mod(distance-entry, end-entry)
	}
	for i, end := range p.along[1:] {
		if distance < end {
			a := p.points[i]
			b := p.points[i+1]
			part := (distance - p.along[i]) / (end - p.along[i])
			return sim.Vec{X: a.X + fp.Unfused(part*(b.X-a.X)), Y: a.Y + fp.Unfused(part*(b.Y-a.Y))}
		}
	}
	return p.points[1]
}
