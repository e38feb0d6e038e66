package stats

import (
	"math"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
)

// Format prints a mean and the ends of its interval with as many digits as the width of the
// interval justifies.
func Format(mean, low, high float64) (meanText, lowText, highText string) {
	verb, digits := byte('g'), 8.0
	const rounding = 1e-12 // a narrower interval comes from the rounding of equal values
	largest := max(math.Abs(low), math.Abs(high))
	if (high-low)/rounding > largest && !math.IsInf(high-low, 0) {
		size := math.Floor(fp.Log10(largest))
		decimals := 1 - math.Floor(fp.Log10((high-low)/2))
		verb, digits = 'f', max(decimals, 0)
		if size < -4 || size > 9 {
			verb, digits = 'e', max(size+decimals, 1)
		}
	}
	text := func(x float64) string {
		s := strconv.FormatFloat(x, verb, int(min(digits, 15)), 64)
		if rounded, _ := strconv.ParseFloat(s, 64); rounded == 0 {
			return strings.TrimPrefix(s, "-")
		}
		return s
	}
	return text(mean), text(low), text(high)
}
