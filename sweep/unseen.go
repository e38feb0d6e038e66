package sweep

import (
	"math"
	"slices"
	"strconv"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/internal/results/titles"
)

// An output is unseen at a point if it is the same in every run, although the runs draw random
// numbers. Such runs bound how often the output has another value, but not how far off that is, so
// its mean has no interval. Advice is printed only for the answers (see findAnswers), since most
// other constants follow from the model's structure. There is no warning, since a loss of 0 or an
// availability of 1 is often what the user has hoped for.

// noRunDiffers explains the verdict on a difference that is unseen.
const noRunDiffers = "since no run differs"

// findAnswers returns the outputs that the user has named or that have a rank. If there are none,
// it returns the single values and means, provided that the report opens with all of them.
func (w *writer) findAnswers() []string {
	outputs := w.summary.Outputs
	ranked := titles.Answers(w.Sweep.titleSet(w.own, nil).Apply(outputs))
	if answers := slices.Concat(w.Sweep.wanted, w.own, ranked); len(answers) > 0 {
		return answers
	}
	if plain := slices.DeleteFunc(slices.Clone(outputs), isDetail); len(plain) <= openingAnswers {
		return plain
	}
	return nil
}

func noInterval() [2]Number { return [2]Number{Number(math.NaN()), Number(math.NaN())} }

// boundIfUnseen replaces the interval of an unseen answer with the bound that a boolean would have.
func (w *writer) boundIfUnseen(name string, o *Output, t *tally) {
	m := t.statsOf(name)
	if slices.Contains(t.fixed, name) && o.Min == o.Max {
		o.Interval = [2]Number{o.Mean, o.Mean}
		return
	}
	if m == nil || !m.constant() || t.certain {
		return
	}
	o.Interval = noInterval()
	// The means of antithetic pairs can agree although the runs differ.
	if m.runs.Max-m.runs.Min <= m.roundingError() {
		o.NonzeroShareHigh = w.Sweep.boundAfter(m.units.N)
	}
}

// boundAfter returns the upper confidence limit of the share of observations that differ from n
// equal ones. It is 0 for a splitting, whose replications are many trials each and bound no share.
func (s *Sweep) boundAfter(n int) Number {
	if s.Split != nil {
		return 0
	}
	_, high := stats.Wilson(0, float64(n), s.Confidence)
	return Number(high)
}

// isUnseen reports whether the output is unseen and has a bound. o may be nil.
func (o *Output) isUnseen() bool { return o != nil && o.NonzeroShareHigh > 0 }

// boundCell returns the cell of the column nonzero_share_high, which is empty without a bound.
func boundCell(bound Number) any {
	if bound == 0 {
		return nil
	}
	return float64(bound)
}

// boundText stands in for the interval of a constant.
func boundText(bound Number) string {
	return "up to " + report.Rounded(100*float64(bound)) + " % of runs may differ"
}

func (o *Output) boundText() string { return boundText(o.NonzeroShareHigh) }

// boundSuffix returns what follows the mean of an unseen answer, or "".
func (o *Output) boundSuffix() string {
	if !o.isUnseen() {
		return ""
	}
	return " (" + o.boundText() + ")"
}

// unseenFindings explains the bounds of some outputs, if they have any.
func (s *display) unseenFindings(outputs []string) []finding {
	f := finding{
		Title: "Answers that are the same in every run",
		Text: "Such runs only bound the share of runs with another value, at " + s.level() +
			" confidence. To measure a rare event, add replications or, if a series approaches the event " +
			"in steps, use splitting (sweep.split).",
		Columns: []string{"Output", "For example at", "n", "Bound"},
	}
	for _, name := range outputs {
		if p := s.unseenAt(name); p != nil && slices.Contains(s.advised, name) {
			o := p.Outputs[name]
			f.Rows = append(f.Rows, []string{s.title(name), p.Label(), strconv.Itoa(o.N), o.boundText()})
		}
	}
	if len(f.Rows) == 0 {
		return nil
	}
	return []finding{f}
}

// unseenAt returns a point at which an answer is unseen, or nil. It looks at the first points and
// at those with the lowest and the highest mean, since a brief summary has the outputs of those.
func (s *Summary) unseenAt(name string) *Point {
	if len(s.Points) == 0 {
		return nil
	}
	for i := range min(len(s.Points), maxLines) {
		if s.Points[i].Outputs[name].isUnseen() {
			return &s.Points[i]
		}
	}
	lowest, highest := s.extremes(name)
	for _, i := range []int{lowest, highest} {
		if s.Points[i].Outputs[name].isUnseen() {
			return &s.Points[i]
		}
	}
	return nil
}
