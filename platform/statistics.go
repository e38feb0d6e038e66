package platform

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file computes the results of a series, for all its labels together or for one.

// statistic is a number that a series has. A counter's only statistic has no name.
type statistic struct {
	name string
	typ  script.Type
	of   func(sim.Stats) float64
}

// statistics lists what the results have of a series, and of each of its labels.
func (o *series) statistics() []statistic {
	sum := func(s sim.Stats) float64 { return s.Sum }
	if o.function == "count" {
		return []statistic{{"", o.typ, sum}}
	}
	list := []statistic{
		o.needing(1, "mean", func(s sim.Stats) float64 { return s.Mean }),
		o.needing(1, "min", func(s sim.Stats) float64 { return s.Min }),
		o.needing(1, "max", func(s sim.Stats) float64 { return s.Max }),
	}
	if o.function == "gauge" {
		return append(list, statistic{"last", o.typ, func(s sim.Stats) float64 { return s.Last }})
	}
	return append(list, statistic{"count", plainType(),
		func(s sim.Stats) float64 { return float64(s.Count) }}, statistic{"sum", o.typ, sum})
}

// needing returns a statistic that is NaN for a sample of fewer than n values.
func (o *series) needing(n int64, name string, of func(sim.Stats) float64) statistic {
	return statistic{name, o.typ, func(s sim.Stats) float64 {
		if o.function == "observe" && s.Count < n {
			return math.NaN()
		}
		return of(s)
	}}
}

func (o *series) index(f *sim.Final) int {
	return slices.IndexFunc(f.Program.Series, func(s *sim.SeriesInfo) bool { return s.Name == o.name })
}

// values returns the results for the statistics of the series or of one label.
func (o *series) values(st sim.Stats) any {
	values := map[string]any{}
	for _, s := range o.statistics() {
		if s.name == "" {
			return orNull(s.of(st))
		}
		values[s.name] = orNull(s.of(st))
	}
	return values
}

// results returns all results of the series.
func (w *World) results(o *series, f *sim.Final) any {
	st := f.Measured.Stats(o.index(f))
	if !o.labeled() {
		return o.values(st)
	}
	all := map[string]any{"total": orNull(st.Sum)}
	labels := map[string]any{}
	if o.function != "count" {
		all = o.values(st).(map[string]any)
	}
	for _, each := range st.ByLabel {
		isTotal := len(st.ByLabel) == 1 && each.Key == othersKey && o.labelling.leavesOut()
		if !isTotal {
			labels[w.labelText(o, each.Key)] = o.values(each)
		}
	}
	all[resultpath.ByLabel] = labels
	return all
}
