package evidence

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// fitsDegrees reports whether a box can hold longitudes and latitudes. Maps of the Pacific count
// longitudes up to 360.
func fitsDegrees(b sim.Box) bool {
	const rounding = 1e-3
	return b.Min.X >= -180-rounding && b.Max.X <= 360+rounding && b.Max.X-b.Min.X <= 360+rounding &&
		b.Min.Y >= -90-rounding && b.Max.Y <= 90+rounding
}

// AreDegrees tests the default that the features of a file without a system are in metres. The box
// holds all positions. decimals is the most that a coordinate has, counted up to 3.
//
// Metres need no more than two decimals. With fewer, only a map that would be smaller than a table,
// and yet far from its origin, is plainly in degrees.
func AreDegrees(b sim.Box, decimals int) bool {
	size := max(b.Max.X-b.Min.X, b.Max.Y-b.Min.Y)
	isTiny := size > 0 && size < 2 && gap(sim.Box{}, b) > 5*size
	return fitsDegrees(b) && (decimals > 2 || (decimals > 0 && isTiny))
}

// AreCellsDegrees is AreDegrees for a grid. The box holds the centres of its cells. A model in
// metres has cells of at least 10 cm, and with cells below 1 m it lies at its origin.
func AreCellsDegrees(b sim.Box, side float64) bool {
	isWorld := math.Abs(b.Max.X-b.Min.X+side-360) <= side && b.Min.Y < 0 && side <= 2.5
	return fitsDegrees(b) && (side < 0.1 || isWorld || (side < 1 && gap(sim.Box{}, b) > 2*side))
}

// IsCoast tests the default that cells without data are the sea, by the heights of the cells beside
// them, in metres. Even a steep coast comes down to the water at its beaches and river mouths.
func IsCoast(shore []float64) bool {
	const beach = 15
	low := 0
	for _, z := range shore {
		if math.Abs(z) <= beach {
			low++
		}
	}
	return 10*low >= len(shore)
}

// reach is how far from a map a position may be and still speak for the map's coordinates, in
// metres. Different systems mostly put one place hundreds of kilometres apart.
const reach = 50e3

// NearestMaps tests in whose coordinates some positions are. Each box holds a map in one system.
// It returns the index of the map that a position comes nearest to, and then of those that are
// about as near. It returns none if all maps are out of reach.
func NearestMaps(positions []sim.Vec, maps []sim.Box) (nearest []int) {
	gaps := make([]float64, len(maps))
	best, least := -1, reach
	for i, b := range maps {
		gaps[i] = math.Inf(1)
		for _, p := range positions {
			gaps[i] = min(gaps[i], gap(sim.Box{Min: p, Max: p}, b))
		}
		if gaps[i] < least {
			best, least = i, gaps[i]
		}
	}
	if best < 0 {
		return nil
	}
	nearest = []int{best}
	for i := range maps {
		if i != best && gaps[i] <= 2*least {
			nearest = append(nearest, i)
		}
	}
	return nearest
}

// AreApart reports whether two maps are so far apart that a position within reach of one is plainly
// not meant for the other.
func AreApart(a, b sim.Box) bool { return gap(a, b) > 3*reach }

// gap returns the distance between two boxes, as seen from above.
func gap(a, b sim.Box) float64 {
	return fp.Norm(max(a.Min.X-b.Max.X, b.Min.X-a.Max.X, 0), max(a.Min.Y-b.Max.Y, b.Min.Y-a.Max.Y, 0))
}
