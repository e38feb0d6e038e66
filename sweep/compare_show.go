package sweep

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/record/report"
)

// title names the baseline.
func (c *Comparison) title() string {
	return "Differences from " + longLabel(c.Label)
}

// method says how to read the differences.
func (c *Comparison) method() string {
	text := "Runs are independent; sweep.common: true would pair them."
	if c.Paired {
		text = "Runs are paired by their seeds."
	}
	if c.Comparisons > 1 {
		text += fmt.Sprintf(" The %d joint intervals of an output hold simultaneously and determine the verdicts.",
			c.Comparisons)
	}
	return text
}

func (s *display) level() string { return fmt.Sprintf("%.6g %%", 100*s.Confidence) }

func (s *display) differenceColumns() []string {
	return []string{"n", "Difference [" + s.level() + " interval]", "Joint interval", "Verdict"}
}

// differenceCells returns the cells under differenceColumns for the difference at a point.
func (s *display) differenceCells(point int, d *Difference) []string {
	joint := "-"
	if d.Joint[1] > d.Joint[0] {
		_, low, high := stats.Format(float64(d.Mean), float64(d.Joint[0]), float64(d.Joint[1]))
		joint = "[" + low + ", " + high + "]"
	}
	if d.NonzeroShareHigh > 0 {
		joint = boundText(d.NonzeroShareHigh)
	}
	verdict := d.verdict()
	if d.Unseen {
		verdict += ", " + noRunDiffers
	}
	verdict += s.caveat(point, s.Comparison.Baseline) + d.Margin.markWithAdvice()
	return []string{strconv.Itoa(d.N), d.String(), joint, verdict}
}

// differences lists the differences from the baseline, for some outputs at some points.
func (s *display) differences(outputs []string, points []Point) finding {
	f := finding{
		Title: s.Comparison.title(), Text: s.Comparison.method(),
		Columns: append([]string{"Output", "Point"}, s.differenceColumns()...),
	}
	for _, name := range outputs {
		title := s.title(name)
		if s.ShownUnits[name].Unit != "" {
			title += " (" + strings.TrimSpace(s.differenceSuffix(name)) + ")"
		}
		for _, p := range points {
			if o := p.Outputs[name]; o != nil && o.Difference != nil {
				cells := s.differenceCells(p.Point, o.Difference)
				f.Rows = append(f.Rows, append([]string{title, p.Label()}, cells...))
			}
		}
	}
	return f
}

// candidates lists the points that may be the best in some outputs.
func (s *display) candidates(outputs []string) finding {
	f := finding{
		Title:   "Points that may be the best",
		Text:    "Each set contains the point with the true lowest or highest mean, at " + s.level() + " confidence.",
		Columns: []string{"Output", "May be lowest", "May be highest"},
	}
	for _, name := range outputs {
		if b := s.Comparison.Best[name]; b != nil {
			lowest := s.setText(b.Lowest) + s.caveat(b.Lowest.Points...)
			highest := s.setText(b.Highest) + s.caveat(b.Highest.Points...)
			f.Rows = append(f.Rows, []string{s.title(name), lowest, highest})
		}
	}
	return f
}

// setText names a few points, and counts the others.
func (s *display) setText(c Candidates) string {
	const maxLabels = 3
	switch {
	case c.Count == 0:
		return "-"
	case c.Count == len(s.Points) && c.Count > 1:
		return "any point"
	}
	var labels []string
	for _, point := range c.Points[:min(len(c.Points), maxLabels)] {
		labels = append(labels, s.labelOf(point))
	}
	if more := c.Count - len(labels); more > 0 {
		labels = append(labels, fmt.Sprintf("%d more in %s", more, compareFile))
	}
	return strings.Join(labels, " or ")
}

// comparison shows the differences of the section's output.
func (s *section) comparison() finding {
	rows := spread(s.Rows, pageBoxes)
	f := finding{
		Title: s.Comparison.title(), Text: s.Comparison.method(),
		Columns: append([]string{"Alternative"}, s.differenceColumns()...),
	}
	if suffix := s.differenceSuffix(s.Name); suffix != "" {
		f.Text += " Differences are in" + suffix + "."
	}
	if len(rows) < len(s.Points) {
		f.Text += " " + s.share(len(rows)) + " All are in " + compareFile + "."
	}
	x := s.axisOf(rows)
	marks := map[string][]report.Mark{}
	for i, r := range rows {
		d := s.at(r.Index).Difference
		if d == nil {
			marks["baseline"] = []report.Mark{{X: float64(i)}}
			continue
		}
		cells := s.differenceCells(s.Points[r.Index].Point, d)
		f.Rows = append(f.Rows, append([]string{r.Where}, cells...))
		joint := Estimate{Mean: d.Mean, Interval: d.Joint}
		verdict := d.verdict()
		if d.Margin.isWithin() {
			verdict = "unclear"
		}
		marks[verdict] = append(marks[verdict], joint.mark(float64(i)))
	}
	chart := report.Chart{
		Title: "Difference from the baseline", Caption: "With joint " + s.Level + " intervals.",
		X: x, Y: report.Axis{Label: s.withUnit(s.Name)}, Shape: report.Dots,
		Curves: []report.Curve{
			{Name: "baseline", Marks: marks["baseline"]},
			{Name: "differs", Marks: append(marks["lower"], marks["higher"]...)},
			{Name: "may be equal", Marks: append(marks["unclear"], marks["same"]...)},
		},
	}
	f.Figures = func() []report.Figure { return []report.Figure{chart.Figure()} }
	return f
}
