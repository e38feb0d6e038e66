package report

import (
	"math"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/numeral"
)

// Number formats a float for display, with six significant digits and thousands separators.
func Number(v float64) string { return significant(v, 6) }

// Rounded is like Number with three significant digits. It keeps up to six where three would make a
// round number of one that is not, so that 99.97 does not read as 100.
func Rounded(v float64) string {
	digits := 3
	for digits < 6 && roundTo(v, digits) == roundTo(v, 1) {
		digits++
	}
	return significant(v, digits)
}

func roundTo(v float64, digits int) float64 {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(v, 'g', digits, 64), 64)
	return rounded
}

// significant formats v with so many digits, or with all digits before the point.
func significant(v float64, digits int) string {
	v += 0 // -0 is printed as 0
	switch a := math.Abs(v); {
	case math.IsNaN(v):
		return "–"
	case v == math.Trunc(v) && a < 1e15:
		return numeral.Group(strconv.FormatFloat(v, 'f', 0, 64))
	case a >= 1e15 || a < 1e-4 || math.IsInf(v, 0):
		return strconv.FormatFloat(v, 'g', digits, 64)
	default:
		decimals := max(0, digits-1-int(math.Floor(fp.Log10(a))))
		s := strconv.FormatFloat(v, 'f', decimals, 64)
		if strings.Contains(s, ".") {
			s = strings.TrimRight(strings.TrimRight(s, "0"), ".")
		}
		return numeral.Group(s)
	}
}
