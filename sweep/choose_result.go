package sweep

import (
	"context"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/sweep/internal/selection"
)

const choiceFile = "choice.csv"

// Choice is what a sweep with the key choose has decided.
type Choice struct {
	// Output is the one whose mean was to be lowest, or highest if Maximize is set.
	Output   string `json:"output"`
	Maximize bool   `json:"maximize,omitempty"`
	// Within is the difference that does not matter, as the scenario has it.
	Within string        `json:"within"`
	Limits []ChoiceLimit `json:"limits,omitempty"`
	// Point is the alternative that was chosen. It is nil if none keeps the limits, or some are
	// undecided.
	Point *int `json:"point"`
	// Params is as in Point, for the alternative that was chosen.
	Params map[string]any `json:"params,omitempty"`
	// Undecided counts the alternatives that may still be chosen.
	Undecided int `json:"undecided"`
	Rounds    int `json:"rounds"`
	// Alternatives are in the order of Summary.Points.
	Alternatives []Alternative `json:"alternatives"`
}

// ChoiceLimit is a limit on the mean of an output, as the scenario has it. Either AtMost or AtLeast
// is set.
type ChoiceLimit struct {
	Output  string `json:"output"`
	AtMost  string `json:"at_most,omitempty"`
	AtLeast string `json:"at_least,omitempty"`
	Within  string `json:"within"`
}

// Alternative says what has become of a point in a Choice.
type Alternative struct {
	Point int `json:"point"`
	// Status is "chosen", "beaten", "breaks_limit", "no_value" or "undecided".
	Status string `json:"status"`
	// Runs counts its replications, with those that have failed and any gaps that a stop has left.
	Runs int `json:"runs"`
	// BeatenBy is the point that it has lost to, or nil.
	BeatenBy *int `json:"beaten_by,omitempty"`
	// Limit is the output whose limit it breaks, or empty.
	Limit string `json:"limit,omitempty"`
}

func (a Alternative) is(status selection.Status) bool { return a.Status == string(status) }

// count returns how many alternatives have a status.
func (c *Choice) count(status selection.Status) (n int) {
	for _, a := range c.Alternatives {
		if a.is(status) {
			n++
		}
	}
	return n
}

// choiceWriter is the analysis of a choice.
type choiceWriter struct {
	*writer
	result *Choice
	table  *record.Table
}

func (w *writer) newChoiceWriter(dir string) (_ *choiceWriter, err error) {
	c := &choiceWriter{writer: w, result: w.newChoice()}
	c.table, err = w.newTable(dir, choiceFile, columnsLike("", "status"), columnsLike(0, "runs", "beaten_by"), columnsLike("", "limit"))
	return c, err
}

// newChoice returns the choice as of its last complete round, without Params.
func (w *writer) newChoice() *Choice {
	asked := w.Sweep.Choose
	c := &Choice{Output: asked.Output, Maximize: asked.Maximize, Within: asked.Within.Text}
	c.Rounds = w.choice.rounds
	for _, l := range asked.Limits {
		limit := ChoiceLimit{Output: l.Output, Within: l.Within.Text}
		if l.AtLeast {
			limit.AtLeast = l.Bound.Text
		} else {
			limit.AtMost = l.Bound.Text
		}
		c.Limits = append(c.Limits, limit)
	}
	c.Alternatives = make([]Alternative, len(w.summary.Points))
	for i, p := range w.summary.Points {
		c.Alternatives[i] = w.alternative(p.Point)
		if c.Alternatives[i].is(selection.Chosen) {
			c.Point = new(p.Point)
		}
	}
	withoutRuns := len(w.counts) - len(c.Alternatives)
	c.Undecided = c.count(selection.Undecided) + withoutRuns
	return c
}

func (w *writer) alternative(point int) Alternative {
	verdict := w.choice.verdict(point)
	a := Alternative{Point: point, Status: string(verdict.Status), Runs: int(w.counts[point])}
	switch verdict.Status {
	case selection.Beaten:
		a.BeatenBy = new(verdict.By)
	case selection.BreaksLimit:
		a.Limit = w.Sweep.Choose.Limits[verdict.By].Output
	}
	return a
}

func (*choiceWriter) addRow(Row) {}

func (w *choiceWriter) addPoint(_ context.Context, p *Point) error {
	index, _ := w.summary.indexOf(p.Point)
	a := w.result.Alternatives[index]
	if a.is(selection.Chosen) {
		w.result.Params = p.Params
	}
	var beatenBy any
	if a.BeatenBy != nil {
		beatenBy = *a.BeatenBy
	}
	return w.table.Write(append(w.key(*p), a.Status, a.Runs, beatenBy, a.Limit))
}

func (w *choiceWriter) finish(context.Context, string) error {
	c := w.result
	w.summary.Choice = c
	if c.Undecided > 0 && !w.summary.Partial {
		w.summary.AddWarnings(warning.Markf(warning.Imprecise, "sweep.choose",
			"nothing was chosen within %d runs of each alternative; raise sweep.most (or replications) "+
				"to continue, or widen within", w.Sweep.Most))
	}
	if n := c.count(selection.NoValue); n > 0 {
		w.summary.AddWarnings(warning.Markf(warning.NotFinite, "sweep.choose",
			"the choice leaves out %s without a finite mean of %s; %s lists them",
			wording.Counted(n, "alternative"), strings.Join(slices.Compact(w.Sweep.Choose.Outputs()), " or "), choiceFile))
	}
	return nil
}
