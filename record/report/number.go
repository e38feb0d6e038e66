package report

import (
	"math"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/numeral"
)

// Number formats a float for display, with six significant digits and thousands separators.
func Number(v float64) string {
	v += 0 // -0 is printed as 0
	switch a := math.Abs(v); {
	case math.IsNaN(v):
		return "–"
	case v == math.Trunc(v) && a < 1e15:
		return numeral.Group(strconv.FormatFloat(v, 'f', 0, 64))
	case a >= 1e15 || a < 1e-4 || math.IsInf(v, 0):
		return strconv.FormatFloat(v, 'g', 6, 64)
	default:
		digits := max(0, 5-int(math.Floor(fp.Log10(a))))
		s := strconv.FormatFloat(v, 'f', digits, 64)
		if strings.Contains(s, ".") {
			s = strings.TrimRight(strings.TrimRight(s, "0"), ".")
		}
		return numeral.Group(s)
	}
}
