package sweep

import (
	"math"
	"slices"
	"strconv"

	"github.com/simnode/simnode/internal/titles"
	"github.com/simnode/simnode/record/report"
	"github.com/simnode/simnode/stats"
)

// An output is unseen at a point if it is 0 in every run, although the runs draw random numbers.
// Such runs bound how often the output is not 0, but not how large it is then, so its mean has no
// interval. Advice is printed only for the answers (see findAnswers), since most other zeros follow
// from the model's structure. There is no warning, since 0 is often what the user has hoped for.

// bothZero explains the verdict between two points at which an answer is unseen.
const bothZero = "since both are 0 in every run"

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

// alwaysZero reports whether a numeric output is 0 in every run. It is false for a boolean, whose
// Wilson interval has a width even then.
func (m *outputStats) alwaysZero() bool { return m.constant() && m.runs.Min == 0 && m.runs.Max == 0 }

func noInterval() [2]Number { return [2]Number{Number(math.NaN()), Number(math.NaN())} }

// boundIfUnseen replaces the interval of an unseen answer with the bound that a boolean would have.
func (w *writer) boundIfUnseen(name string, o *Output, t *tally) {
	m := t.outputs[name]
	if m == nil || !m.alwaysZero() || t.certain {
		return
	}
	o.Interval = noInterval()
	// A replication of a splitting is many trials, so the share of replications bounds nothing.
	if w.Sweep.Split == nil {
		_, high := stats.Wilson(0, float64(m.units.N), w.Sweep.Confidence)
		o.NonzeroShareHigh = Number(high)
	}
}

// bothUnseen reports whether an output is 0 in all runs of two points, and unseen at one at least.
func bothUnseen(a, b *observed) bool {
	bothCertain := a.certain && b.certain
	return a.alwaysZero() && b.alwaysZero() && !bothCertain
}

// isUnseen reports whether the output is unseen and has a bound. o may be nil.
func (o *Output) isUnseen() bool { return o != nil && o.NonzeroShareHigh > 0 }

// boundCell returns the cell of points.csv, which is empty unless the answer is unseen.
func (o *Output) boundCell() any {
	if !o.isUnseen() {
		return nil
	}
	return float64(o.NonzeroShareHigh)
}

// boundText stands in for the interval of an unseen answer.
func (o *Output) boundText() string {
	return "up to " + report.Rounded(100*float64(o.NonzeroShareHigh)) + " % of runs may differ"
}

// boundSuffix returns what follows the mean of an unseen answer, or "".
func (o *Output) boundSuffix() string {
	if !o.isUnseen() {
		return ""
	}
	return " (" + o.boundText() + ")"
}

// unseenFindings explains the bounds of some outputs, if they have any.
func (s *Summary) unseenFindings(outputs []string) []finding {
	f := finding{
		Title: "Answers that are 0 in every run",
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
// at the one with the lowest mean, since a brief summary has the outputs of those.
func (s *Summary) unseenAt(name string) *Point {
	if len(s.Points) == 0 {
		return nil
	}
	for i := range min(len(s.Points), maxLines) {
		if s.Points[i].Outputs[name].isUnseen() {
			return &s.Points[i]
		}
	}
	if lowest, _ := s.extremes(name); s.Points[lowest].Outputs[name].isUnseen() {
		return &s.Points[lowest]
	}
	return nil
}
