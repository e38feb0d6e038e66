package platforms

import (
	"math"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// lineOfSight says what can come between two antennas. The zero value lets nothing do so.
type lineOfSight struct {
	horizon bool
	// terrain may be nil.
	terrain platform.Terrain
}

// horizonBetween returns the longest distance at which two altitudes are above each other's radar
// horizon. Air bends the rays as if the earth had 4/3 of its radius.
func horizonBetween(a, b float64) float64 {
	const diameter = 2 * 4.0 / 3 * spatial.EarthRadius
	return math.Sqrt(diameter*max(a, 0)) + math.Sqrt(diameter*max(b, 0))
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

// warnOfHeights warns if a range on the earth is less than the height between the part and a
// platform that it chooses.
func warnOfHeights(slot *platform.Slot, whom platform.Selection, reach float64, help string) {
	slot.Meets(whom, func(other platform.Template, _, most float64) {
		if w := slot.World(); most > reach && w.Space().Spec().Kind == sim.Earth {
			slot.Setting("range").Warnf(help, "the height between %s and %s can be %.7g m, which is more than the range of %.7g m, "+
				"but on the earth a range counts only the distance over the ground", slot, w.TemplateName(other), most, reach)
		}
	})
}

// clear reports whether two antennas at a distance see each other.
func (l lineOfSight) clear(from, to sim.Vec, distance float64) bool {
	return (!l.horizon || distance <= horizonBetween(from.Z, to.Z)) && (l.terrain == nil || l.terrain.Clear(from, to))
}
