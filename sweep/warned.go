package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
)

// This file shows the warnings of runs beside the points and verdicts that they put in doubt.

// maxWarnedPoints is the number of points whose warnings the long text lists.
const maxWarnedPoints = 20

// RunWarning is a warning that runs of a point have given. Warnings with the same code and subject
// count as one.
type RunWarning struct {
	// Text is in the wording of the first of those runs.
	Text string `json:"text"`
	Runs int    `json:"runs"`
	// Code, Subject and CanBias are as in summary.Warning.
	Code    string `json:"code"`
	Subject string `json:"subject,omitempty"`
	CanBias bool   `json:"can_bias"`
}

// read returns the warning with its text apart from its mark.
func (w RunWarning) read() warning.Warning { return warning.Read(w.Text) }

// indexOf returns the index in Points of the point with a number, if the point has runs.
func (s *Summary) indexOf(number int) (index int, found bool) {
	return slices.BinarySearchFunc(s.Points, number, func(p Point, number int) int {
		return cmp.Compare(p.Point, number)
	})
}

// point returns the point with a number, or nil if it has no runs.
func (s *Summary) point(number int) *Point {
	i, found := s.indexOf(number)
	if !found {
		return nil
	}
	return &s.Points[i]
}

// caveat returns what to append to a statement about some points. It is empty unless their runs
// have given a warning that can bias a result.
func (s *Summary) caveat(points ...int) string {
	if runs := s.warnedRuns(points...); runs != "" {
		return ", but with warnings in " + runs
	}
	return ""
}

// warnedRuns says how many runs of the points have warned, or returns "".
func (s *Summary) warnedRuns(points ...int) string {
	const maxNamed = 3
	var parts []string
	for _, number := range points {
		if p := s.point(number); p != nil && p.Warned > 0 {
			parts = append(parts, fmt.Sprintf("%d of %d runs with %s", p.Warned, p.N, s.labelOf(number)))
		}
	}
	text := strings.Join(parts[:min(len(parts), maxNamed)], " and ")
	if len(parts) > maxNamed {
		text += " and at other points"
	}
	return text
}

// warnedPoints says which points have runs that warned, and of what. With a single point, the
// summary's own warnings say as much.
func (s *Summary) warnedPoints() []finding {
	f := finding{
		Title:   "Points with warnings",
		Text:    "Their results, and any comparison with them, may be misleading.",
		Columns: []string{"Point", "Runs", "Warning"},
	}
	count := 0
	for _, p := range s.Points {
		if p.Warned == 0 {
			continue
		}
		if count++; count > maxWarnedPoints {
			continue
		}
		for _, w := range p.Warnings {
			if !w.CanBias {
				continue
			}
			runs := fmt.Sprintf("%d of %d", w.Runs, p.N)
			f.Rows = append(f.Rows, []string{s.labelOf(p.Point), runs, w.Text})
		}
	}
	if count == 0 || len(s.Points) == 1 {
		return nil
	}
	if count > maxWarnedPoints {
		f.Text += fmt.Sprintf(" These are the first %d of %d; see the column warned of %s.",
			maxWarnedPoints, count, pointsFile)
	}
	return []finding{f}
}

// hasBiasWarning reports whether a run has given a warning that can bias a result and is not
// accepted. The verdicts about its point are then marked as doubtful.
func (s *Sweep) hasBiasWarning(r Row) bool {
	return warning.AnyMarks(r.Warnings, s.Template.AcceptWarnings)
}

// keptWarnings returns the warnings that a row stores. aboutInput are those of the run's setup.
func (s *Sweep) keptWarnings(ofRun, aboutInput []string) (kept []string) {
	aboutInput = slices.DeleteFunc(aboutInput, func(line string) bool {
		return !warning.Read(line).CanBias && slices.Contains(s.Template.Warnings, line)
	})
	// Each code stays, because which are accepted may change after the row is stored.
	var codes []string
	for _, line := range slices.Concat(ofRun, aboutInput) {
		w := warning.Read(line)
		if len(kept) < maxRowWarnings || !slices.Contains(codes, w.Code) {
			w.Text = clip(w.Text)
			kept = append(kept, w.String())
			codes = append(codes, w.Code)
		}
	}
	return kept
}

// Accepted is for the template of the page.
func (p *page) Accepted() string { return warning.DescribeAccepted(p.WarningDetails) }
