package tracks

import (
	"math"
	"strconv"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// Drift returns the velocity on the map of an entity at the given position at time t, and the
// number of seconds for which the velocity holds. Like Meets, Drift is used for the frames of both
// a run and its recording.
func Drift(space *spatial.Space, m sim.Motion, at sim.Vec, t sim.Time) (dx, dy, lasts float32) {
	// A motion that stops exactly at t still gives a heading, since a time-stepped model is about
	// to publish the next one.
	earth := space.Spec().Kind == sim.Earth
	left := m.Stop.Sub(t)
	if !m.Moving() || m.Stop < t || (m.Stop == t && earth) {
		return 0, 0, 0
	}
	dx, dy = float32(m.Vel.X), float32(m.Vel.Y)
	if earth {
		step := min(sim.Second, left)
		next := space.Position(m, t.Add(step))
		dx = float32(math.Remainder(next.X-at.X, 360) / step.Seconds())
		dy = float32((next.Y - at.Y) / step.Seconds())
	}
	return dx, dy, float32(left.Seconds())
}

// Meets reports whether x compares with the number of a filter in one of the allowed ways.
func Meets(x, number float64, less, equal, greater bool) bool {
	if x == number || isShownAs(x, number) {
		return equal
	}
	return (less && x < number) || (greater && x > number)
}

// isShownAs reports whether x, if it is not whole, looks like number on the page: x is number as a
// float32, or rounds to number at six digits.
func isShownAs(x, number float64) bool {
	if x == math.Trunc(x) || !(math.Abs(x-number) < math.Abs(x)/1e5) {
		return false
	}
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 6, 64), 64)
	return x == float64(float32(number)) || (rounded == number && math.Abs(x) < 1e6)
}
