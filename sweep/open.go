package sweep

import (
	"context"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/usage"
)

// Replication returns what replicate.Run needs to repeat one run of the sweep.
func (s *Sweep) Replication(point, replication int) (replicate.Setup, replicate.Options, error) {
	v, err := s.Template.At(point)
	if err != nil {
		return nil, replicate.Options{}, err
	}
	return v.Program, s.runOptions(point, replication), nil
}

func (s *Sweep) runOptions(point, replication int) replicate.Options {
	o := replicate.Options{From: s.fork, Split: s.Split, Early: s.lastObserved}
	o.Seed, o.Antithetic = s.Seed(point, replication)
	return o
}

// opener is the analysis that finds the runs which the report offers for the live view.
type opener struct {
	// Flags are those that the command needs besides --only and --view.
	Flags string
	// extremes has, by output, the first runs with the lowest and the highest value.
	extremes map[string]*[2]notableRun
}

type notableRun struct {
	Point, Replication int
	Value              float64
}

// Which is the value of --only.
func (r notableRun) Which() string { return fmt.Sprintf("%d:%d", r.Point, r.Replication) }

// addOpener gives the summary an opener, unless a replication is not a single run.
func (w *writer) addOpener() {
	if w.Sweep.Split != nil {
		return
	}
	o := &opener{extremes: map[string]*[2]notableRun{}}
	for _, name := range w.summary.firstShown(pageOutputs) {
		o.extremes[name] = nil
	}
	if from := w.Sweep.Spec.From; from != "" {
		o.Flags = " --from " + usage.Quote(from)
	}
	w.summary.opener, w.analyses = o, append(w.analyses, o)
}

func (o *opener) addRow(r Row) {
	for name, known := range o.extremes {
		switch run := (notableRun{r.Point, r.Replication, number(r.Outputs[name])}); {
		case !finite(run.Value):
		case known == nil:
			o.extremes[name] = &[2]notableRun{run, run}
		case run.Value < known[0].Value:
			known[0] = run
		case run.Value > known[1].Value:
			known[1] = run
		}
	}
}

func (*opener) addPoint(context.Context, *Point) error { return nil }
func (*opener) finish(context.Context, string) error   { return nil }

// Opener is nil if no run can be viewed.
func (p *page) Opener() *opener { return p.opener }

// alternative is an entry of the menu in which the reader chooses a run to view.
type alternative struct {
	Point int
	Name  string
}

// Alternatives returns the points that the page's tables and links mention. It needs an opener.
func (p *page) Alternatives() (list []alternative) {
	var numbers []int
	for _, index := range p.sample {
		numbers = append(numbers, p.Points[index].Point)
	}
	for _, row := range p.Decision.Rows {
		numbers = append(numbers, row.Point)
	}
	for _, runs := range p.opener.extremes {
		if runs != nil {
			numbers = append(numbers, runs[0].Point, runs[1].Point)
		}
	}
	slices.Sort(numbers)
	for _, number := range slices.Compact(numbers) {
		list = append(list, alternative{number, longLabel(p.WhereIs(number))})
	}
	return list
}

// Extremes returns the runs with the lowest and the highest value of the output, if they differ.
func (s *section) Extremes() []notableRun {
	if s.opener != nil {
		if runs := s.opener.extremes[s.Name]; runs != nil && runs[0] != runs[1] {
			return runs[:]
		}
	}
	return nil
}
