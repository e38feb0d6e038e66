package sweep

import (
	"strings"

	"github.com/simnode/simnode/internal/record/report"
)

// plainVerdict returns the result of d.verdict in words for the reader.
func (d *Difference) plainVerdict() string {
	verdict := d.verdict()
	switch {
	case !finite(float64(d.Mean)):
		return "no comparison"
	case d.Unseen:
		return "no run differs"
	case verdict == "unclear" && !finite(float64(d.Joint[0])):
		return "no verdict"
	case verdict == "same":
		verdict = "no difference"
	case verdict == "unclear":
		verdict = "no clear difference"
	case d.Margin.isWithin():
		verdict = "perhaps " + verdict
	}
	if d.Margin.isWithin() {
		verdict += " " + marginSign
	}
	return verdict
}

// meanText is the mean as in String, but with three digits if there is no interval.
func (e Estimate) meanText() string {
	if mean, low, _ := e.texts(); low != "" {
		return mean
	}
	return report.Rounded(float64(e.Mean))
}

// intervalText is the interval as in String, or "".
func (e Estimate) intervalText() string {
	if _, low, high := e.texts(); low != "" {
		return "[" + low + ", " + high + "]"
	}
	return ""
}

// quantity prints an estimate with a suffix before its interval, as in "9.5 h [9.0, 10.0]".
func quantity(e Estimate, suffix string) string {
	if !finite(float64(e.Mean)) {
		return "no estimate"
	}
	return strings.TrimSpace(e.meanText() + suffix + " " + e.intervalText())
}
