package sensing

import (
	"math"
	"sort"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// vicinity is a bounding box around the positions within some distance of a point. Testing the box
// is much cheaper than computing a distance. Positions must be wrapped as by Space.Position.
type vicinity struct{ x, y interval }

// interval is a range of one coordinate. A bound that is NaN excludes nothing.
type interval struct{ low, high float64 }

func wholeAxis() interval { return interval{math.Inf(-1), math.Inf(1)} }

func (i interval) excludes(x float64) bool { return x < i.low || x > i.high }

// onCircle adapts the interval to an axis that wraps around from high to low. It returns the whole
// axis if the interval reaches the seam.
func (i interval) onCircle(low, high float64) interval {
	if i.low > low && i.high < high {
		return i
	}
	return wholeAxis()
}

func vicinityOf(g *kinematics.Geometry, centre sim.Vec, radius float64) vicinity {
	around := func(x, half float64) interval { return interval{x - half, x + half} }
	centre = g.Space.Wrap(centre)
	radius = fp.Unfused(1.001*radius) + 1e-3 // allows for rounding
	if g.Earth {
		degrees := radius / (spatial.EarthRadius * kinematics.RadiansPerDegree)
		v := vicinity{wholeAxis(), around(centre.Y, degrees)}
		// A degree of longitude is shortest at the latitude that is nearest to a pole.
		if highest := math.Abs(centre.Y) + degrees; highest < 90 {
			v.x = around(centre.X, degrees/fp.Cos(highest*kinematics.RadiansPerDegree)).onCircle(-180, 180)
		}
		return v
	}
	v := vicinity{around(centre.X, radius), around(centre.Y, radius)}
	if spec := g.Space.Spec(); spec.Kind == sim.Torus {
		v.x = v.x.onCircle(spec.Bounds.Min.X, spec.Bounds.Max.X)
		v.y = v.y.onCircle(spec.Bounds.Min.Y, spec.Bounds.Max.Y)
	}
	return v
}

// among returns the range of indices whose coordinates lie in the interval. The n coordinates must
// be in ascending order.
func (i interval) among(n int, coordinate func(int) float64) (first, end int) {
	first = sort.Search(n, func(j int) bool { return !(coordinate(j) < i.low) })
	end = sort.Search(n, func(j int) bool { return coordinate(j) > i.high })
	return first, end
}
