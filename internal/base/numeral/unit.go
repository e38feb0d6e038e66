package numeral

import "math"

// longerUnit is a multiple of a base unit.
type longerUnit struct {
	name string
	size float64
	// from is the number of these units from which it is easier to read than the next smaller.
	from float64
}

// longerUnits returns the multiples of a unit in which people read large values, the largest first.
func longerUnits(unit string) []longerUnit {
	switch unit {
	case "s":
		return []longerUnit{{"d", 86400, 2}, {"h", 3600, 2}, {"min", 60, 2}}
	case "m":
		return []longerUnit{{"km", 1e3, 10}}
	case "m2":
		return []longerUnit{{"km2", 1e6, 1}}
	case "kg":
		return []longerUnit{{"t", 1e3, 10}}
	case "W", "J":
		return []longerUnit{{"G" + unit, 1e9, 10}, {"M" + unit, 1e6, 10}, {"k" + unit, 1e3, 10}}
	}
	return nil
}

// LongerUnit returns the unit in which x is easiest to read, and its size in the given unit. That
// is a multiple such as hours or kilometres for a large number, and otherwise the given unit.
func LongerUnit(x float64, unit string) (name string, size float64) {
	for _, longer := range longerUnits(unit) {
		if math.Abs(x) >= longer.from*longer.size {
			return longer.name, longer.size
		}
	}
	return unit, 1
}

// ExactUnit returns the largest unit in which x is at least 1 and has at most one decimal, and its
// size in the given unit. It suits a value that somebody has chosen.
func ExactUnit(x float64, unit string) (name string, size float64) {
	for _, longer := range longerUnits(unit) {
		if math.Abs(x) >= longer.size && math.Mod(x, longer.size/10) == 0 {
			return longer.name, longer.size
		}
	}
	return unit, 1
}
