package sweep

import (
	"fmt"
	"strings"

	"github.com/simnode/simnode/internal/titles"
	"github.com/simnode/simnode/record/report"
)

// verdictPoints is the number of points in the table of verdicts.
const verdictPoints = 20

// verdicts is a table with a row for each point and a column for each answer.
type verdicts struct {
	Title, Text string
	Answers     []string
	Rows        []verdictRow
}

type verdictRow struct {
	Where string
	// Cells have the interval of the difference as their Text.
	Cells []cardLine
	// Mark qualifies all verdicts of the row.
	Mark string
}

// Verdicts compares the answers on the cards with the baseline, at the first points. It may return
// nil.
func (p *page) Verdicts() *verdicts {
	answers := p.Ranking.others(p.answerNames)
	if p.Comparison == nil || len(answers) == 0 {
		return nil
	}
	v := &verdicts{
		Title: "Compared with " + p.baselineName(p.Varied),
		Text: "The brackets hold " + p.Level + " intervals of each point's value minus the baseline's, " +
			"which allow for the number of points. " +
			"Where no difference is clear, more replications may show one.",
	}
	for _, name := range answers {
		v.Answers = append(v.Answers, p.title(name))
	}
	for i, point := range p.Points {
		if p.isBaseline(point) {
			continue
		}
		if len(v.Rows) == verdictPoints {
			v.Text += fmt.Sprintf(" These are the first %d points; all are in %s.", verdictPoints, compareFile)
			break
		}
		row := verdictRow{Where: p.where(i)}
		if runs := p.warnedRuns(point.Point, p.Comparison.Baseline); runs != "" {
			row.Mark = "These verdicts come with warnings in " + runs + "."
		}
		for _, name := range answers {
			row.Cells = append(row.Cells, p.verdictCell(name, point.Outputs[name]))
		}
		v.Rows = append(v.Rows, row)
	}
	if v.Rows == nil {
		return nil
	}
	return v
}

func (p *page) isBaseline(point Point) bool { return point.Point == p.Comparison.Baseline }

func (p *page) verdictCell(name string, o *Output) cardLine {
	var cell cardLine
	cell.Verdict, cell.IsUnclear = p.verdictOf(name, o)
	if d := o.Difference; d != nil {
		if interval := d.signedInterval(); interval != "" {
			cell.Text = interval + p.differenceSuffix(name)
		}
		cell.Mark = d.Margin.markWithAdvice()
	}
	return cell
}

// plainVerdict returns the result of d.verdict in words for the reader, and whether the difference
// is clear. d is nil at the baseline.
func (d *Difference) plainVerdict() (verdict string, isClear bool) {
	switch {
	case d == nil:
		return "baseline", false
	case !finite(float64(d.Mean)):
		return "no comparison", false
	case d.Unseen:
		return "no verdict, " + noRunDiffers, false
	case !finite(float64(d.Joint[0])) && !d.isConstant():
		return "no verdict from a single run", false
	case d.verdict() == "same":
		return "no difference", false
	case d.verdict() == "unclear":
		return "no clear difference", false
	}
	return d.verdict(), true
}

// verdictOf adds the size of a clear difference to the plain verdict on an output.
func (p *page) verdictOf(name string, o *Output) (verdict string, isUnclear bool) {
	d := o.Difference
	verdict, isClear := d.plainVerdict()
	if !isClear {
		return verdict, d != nil
	}
	size := Estimate{Mean: d.Mean, Interval: d.Joint}.meanText()
	return verdict + " by " + strings.TrimPrefix(size, "-") + p.differenceSuffix(name), false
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
