package sensing

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// lineOfSight says what can come between two antennas. The zero value lets nothing do so.
type lineOfSight struct {
	horizon bool
	// slant is World.Slant.
	slant bool
	// terrain may be nil.
	terrain platform.Terrain
}

// horizonBetween returns the longest distance at which two altitudes are above each other's radar
// horizon. Air bends the rays as if the earth had 4/3 of its radius.
func horizonBetween(a, b float64) float64 {
	const diameter = 2 * 4.0 / 3 * spatial.EarthRadius
	return math.Sqrt(diameter*max(a, 0)) + math.Sqrt(diameter*max(b, 0))
}

// horizonOf is horizonBetween for the scenario. Slant ranges also suit satellites: the earth is a
// sphere, and only the lowest 20 km of air bend the rays.
func (l lineOfSight) horizonOf(a, b float64) float64 {
	if !l.slant {
		return horizonBetween(a, b)
	}
	const radius, air = spatial.EarthRadius, 20e3
	straight := func(z float64) float64 {
		z = max(z, 0)
		return fp.Unfused(radius * fp.Atan2(math.Sqrt(z*(2*radius+z)), radius))
	}
	bent := fp.Unfused((1 - math.Sqrt(0.75)) * horizonBetween(min(a, air), min(b, air)))
	return straight(a) + straight(b) + bent
}

// groundReach returns the greatest Space.Distance between two positions that are within reach of
// each other.
func (l lineOfSight) groundReach(reach float64) float64 {
	if !l.slant {
		return reach
	}
	const deepest = 12e3 // a chord is shortest at the bottom of the sea
	if half := reach / 2 / (spatial.EarthRadius - deepest); half < 1 {
		return 2 * spatial.EarthRadius * fp.Asin(half)
	}
	return 4 * spatial.EarthRadius
}

// raised returns the position of an antenna at a height above a platform. One whose altitude is
// below the terrain stands on it.
func (l lineOfSight) raised(at sim.Vec, height float64) sim.Vec {
	if l.terrain != nil {
		at.Z = max(at.Z, l.terrain.Height(at))
	}
	at.Z += height
	return at
}

// checkHeights asks for the key ranges if a range on the earth is less than the height between the
// part and a platform that it chooses.
func checkHeights(slot *platform.Slot, whom platform.Selection, reach float64) {
	slot.Meets(whom, func(other platform.Template, _, most float64) {
		if w := slot.World(); most > reach && w.Space().Spec().Kind == sim.Earth && !w.StatesRanges() {
			slot.Setting("range").Warn(warning.Refused,
				`add "ranges: slant" to the scenario if the height counts, or else "ranges: ground"`,
				"the height between %s and %s can be %.7g m, which is more than the range of %.7g m",
				slot, w.TemplateName(other), most, reach)
		}
	})
}

// clear reports whether two antennas see each other. distance is the Space.Distance between them.
func (l lineOfSight) clear(from, to sim.Vec, distance float64) bool {
	return (!l.horizon || distance <= l.horizonOf(from.Z, to.Z)) && (l.terrain == nil || l.terrain.Clear(from, to))
}
