package sweep

import (
	"strings"

	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/internal/results/titles"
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

// differenceSuffix returns what follows a difference in an output.
func (s *Summary) differenceSuffix(name string) string {
	if s.unit(name) == titles.Percent {
		return " percentage points"
	}
	return s.unitSuffix(name)
}

// signedText returns the difference with its joint interval, as in "+2.3 [-1.5, +6.0]".
func (d *Difference) signedText() string {
	if !finite(float64(d.Mean)) {
		return ""
	}
	text := Estimate{Mean: d.Mean, Interval: d.Joint}.meanText()
	if d.Mean != 0 && strings.Trim(text, "0.") == "" { // A long tail makes the digits too coarse.
		text = report.Rounded(float64(d.Mean))
	}
	if d.Mean > 0 {
		text = "+" + text
	}
	return strings.TrimSpace(text + " " + d.signedInterval())
}

// signedInterval returns the joint interval, as in "[-1.5, +6.0]", or "" if there is none.
func (d *Difference) signedInterval() string {
	_, low, high := Estimate{Mean: d.Mean, Interval: d.Joint}.texts()
	if low == "" {
		return ""
	}
	if d.Joint[0] > 0 {
		low = "+" + low
	}
	if d.Joint[1] > 0 {
		high = "+" + high
	}
	return "[" + low + ", " + high + "]"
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
