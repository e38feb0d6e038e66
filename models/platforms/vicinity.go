package platforms

import (
	"math"
	"sort"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// vicinity bounds the coordinates of the positions within some distance of a point. It rules others
// out for much less than their distances cost. It takes positions as Space.Position gives them.
type vicinity struct{ x, y interval }

// interval is a range of one coordinate. With NaN, it excludes nothing.
type interval struct{ low, high float64 }

func wholeAxis() interval { return interval{math.Inf(-1), math.Inf(1)} }

func (i interval) excludes(x float64) bool { return x < i.low || x > i.high }

// onCircle returns the interval, or the whole axis if it reaches the seam of a periodic one.
func (i interval) onCircle(low, high float64) interval {
	if i.low > low && i.high < high {
		return i
	}
	return wholeAxis()
}

func (g *geometry) vicinity(centre sim.Vec, radius float64) vicinity {
	around := func(x, half float64) interval { return interval{x - half, x + half} }
	centre = g.space.Wrap(centre)
	radius = fp.Unfused(1.001*radius) + 1e-3 // allows for rounding
	if g.earth {
		degrees := radius / (spatial.EarthRadius * radiansPerDegree)
		v := vicinity{wholeAxis(), around(centre.Y, degrees)}
		// A degree of longitude is shortest at the latitude that is nearest to a pole.
		if highest := math.Abs(centre.Y) + degrees; highest < 90 {
			v.x = around(centre.X, degrees/fp.Cos(highest*radiansPerDegree)).onCircle(-180, 180)
		}
		return v
	}
	v := vicinity{around(centre.X, radius), around(centre.Y, radius)}
	if spec := g.space.Spec(); spec.Kind == sim.Torus {
		v.x = v.x.onCircle(spec.Bounds.Min.X, spec.Bounds.Max.X)
		v.y = v.y.onCircle(spec.Bounds.Min.Y, spec.Bounds.Max.Y)
	}
	return v
}

// among returns the range of the indices that it does not exclude, of n ascending coordinates.
func (i interval) among(n int, coordinate func(int) float64) (first, end int) {
	first = sort.Search(n, func(j int) bool { return !(coordinate(j) < i.low) })
	end = sort.Search(n, func(j int) bool { return coordinate(j) > i.high })
	return first, end
}
