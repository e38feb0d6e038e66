package sweep

import (
	"math"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/record/report"
)

const (
	// mostDecimals is the number of decimals beyond which a column has exponents.
	mostDecimals = 8
	// mostDigits is the number of decimals beyond which a number with an exponent gains nothing.
	mostDigits = 15
)

// numberFormat is how all numbers of a column are written, so that the eye can compare them.
type numberFormat struct {
	decimals    int
	hasExponent bool
}

// formatOf returns the format for the estimates of a column.
func formatOf(column []Estimate) numberFormat {
	var fixed, scientific []precision
	largest := 0.0
	for _, e := range column {
		if !finite(float64(e.Mean)) {
			continue
		}
		size := math.Abs(float64(e.Mean))
		if e.hasInterval() {
			size = float64(max(-e.Interval[0], e.Interval[1]))
		}
		largest = max(largest, size)
		p, shift := precisionOf(e), magnitude(size)
		fixed = append(fixed, p)
		scientific = append(scientific, precision{p.needed + shift, p.wanted + shift, p.isExact})
	}
	isTiny := largest > 0 && largest < 1e-4
	if isTiny || largest >= 1e15 || sharedDecimals(fixed) > mostDecimals {
		return numberFormat{decimals: min(max(sharedDecimals(scientific), 1), mostDigits), hasExponent: true}
	}
	return numberFormat{decimals: sharedDecimals(fixed)}
}

// precision has the decimals that an estimate cannot do without, and those that it would have alone.
type precision struct {
	needed, wanted int
	// isExact is set if the estimate has no interval. It then wants nothing.
	isExact bool
}

// precisionOf wants two digits of an interval's reach, and needs three units of the last digit.
func precisionOf(e Estimate) precision {
	size := math.Abs(float64(e.Mean))
	if !e.hasInterval() {
		return precision{needed: exactDecimals(size), isExact: true}
	}
	reach := float64(e.Interval[1]-e.Interval[0]) / 2
	p := precision{needed: -magnitude(reach / 3), wanted: 1 - magnitude(reach)}
	if size > 0 && -magnitude(size) == p.wanted+1 {
		p.needed = p.wanted + 1 // A long tail would otherwise round the mean to 0.
	}
	return p
}

// sharedDecimals returns what all estimates need, or more if all intervals want more.
func sharedDecimals(all []precision) int {
	needed, wanted := 0, math.MaxInt
	for _, p := range all {
		needed = max(needed, p.needed)
		if !p.isExact {
			wanted = min(wanted, p.wanted)
		}
	}
	if wanted == math.MaxInt {
		return needed
	}
	return max(needed, wanted)
}

// magnitude returns the power of ten of a number's first digit, and 0 for 0.
func magnitude(size float64) int {
	if size == 0 {
		return 0
	}
	return int(math.Floor(fp.Log10(size)))
}

// exactDecimals returns the place of the last digit in report.Rounded, which is negative before the
// point of a number with an exponent.
func exactDecimals(size float64) int {
	digits, exponent, _ := strings.Cut(report.Rounded(size), "e")
	_, fraction, _ := strings.Cut(digits, ".")
	power, _ := strconv.Atoi(exponent) // 0 without an exponent
	return len(fraction) - power
}

// hasInterval reports whether the interval is finite, and wider than rounding would make it.
func (e Estimate) hasInterval() bool {
	_, low, _ := e.texts()
	return low != "" && finite(float64(e.Interval[1]-e.Interval[0]))
}

func (f numberFormat) text(x Number) string {
	if f.hasExponent {
		return strconv.FormatFloat(float64(x)+0, 'e', f.decimals, 64) // -0 + 0 is 0
	}
	text := strconv.FormatFloat(float64(x), 'f', f.decimals, 64)
	if isZero(text) {
		text = strings.TrimPrefix(text, "-")
	}
	return numeral.Group(text)
}

func isZero(text string) bool { return strings.Trim(text, "-0.") == "" }

// interval returns a text like "[2.91, 2.95]", or "" if there is no interval.
func (f numberFormat) interval(e Estimate) string {
	if !e.hasInterval() {
		return ""
	}
	return "[" + f.text(e.Interval[0]) + ", " + f.text(e.Interval[1]) + "]"
}

// signed is text with a sign. It keeps the sign of a number that rounds to 0, since a verdict may
// rest on that sign.
func (f numberFormat) signed(x Number) string {
	switch {
	case x > 0:
		return "+" + f.text(x)
	case x < 0:
		return "-" + f.text(-x)
	}
	return f.text(0)
}

// difference returns a text like "+2.3 [-1.5, +6.0]", or "" if there is no estimate.
func (f numberFormat) difference(e Estimate) string {
	switch {
	case !finite(float64(e.Mean)):
		return ""
	case !e.hasInterval():
		return f.signed(e.Mean)
	}
	return f.signed(e.Mean) + " [" + f.signed(e.Interval[0]) + ", " + f.signed(e.Interval[1]) + "]"
}

// jointly returns the difference with its joint interval.
func (d *Difference) jointly() Estimate { return Estimate{Mean: d.Mean, Interval: d.Joint} }
