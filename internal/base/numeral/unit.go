package numeral

import "math"

// LongerUnit returns the unit in which x is easiest to read, and its size in the given unit. That
// is minutes, hours or days for a large number of seconds, and otherwise the given unit.
func LongerUnit(x float64, unit string) (name string, size float64) {
	longerUnits := []struct {
		name    string
		seconds float64
	}{{"d", 86400}, {"h", 3600}, {"min", 60}}
	for _, longer := range longerUnits {
		if unit == "s" && math.Abs(x) >= 2*longer.seconds {
			return longer.name, longer.seconds
		}
	}
	return unit, 1
}
