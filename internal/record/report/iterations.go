package report

import (
	"math"
	"slices"
	"strconv"

	"github.com/simnode/simnode/internal/results/spans"
	"github.com/simnode/simnode/sim"
)

// Counted names the iteration that the page describes. It is empty for a run without iterations.
func (v *view) Counted() string { return spans.Run(v.Iterations).Last() }

// ownWarmUp returns the end of the warm-up, or 0 if that is just the iterations before the last.
func (v *view) ownWarmUp() sim.Time {
	if spans.Run(v.Iterations).StartsLast(v.WarmUp) {
		return 0
	}
	return v.WarmUp
}

// isByIteration reports whether the labels of a series are the numbers of the iterations.
func (v *view) isByIteration(s Series) bool {
	for i, label := range s.Labels {
		if label.Name != strconv.Itoa(i+1) {
			return false
		}
	}
	return len(s.Labels) > 0 && spans.Run(v.Iterations).Throughout(s.Name)
}

// addConvergence plots how the run changed over its iterations: the series by iteration, with
// samples before counters, and then the whole course of those that cover all iterations.
func (v *view) addConvergence(remaining *budget) {
	run := spans.Run(v.Iterations)
	add := func(f Figure) {
		if len(v.Convergence) < maxPlots && remaining.spend(len(f.SVG), f.Title, f.Caption) {
			v.Convergence = append(v.Convergence, f)
		}
	}
	busy := v.busyIterations()
	for _, kind := range []sim.SeriesKind{sim.SampleSeries, sim.CounterSeries} {
		for _, s := range v.Series {
			if s.Kind == kind && s.Stats.Count > 0 && v.isByIteration(s) {
				add(v.chartByIteration(s, busy).Figure())
			}
		}
	}
	if len(busy) > 0 && 2*len(busy) < run[0].Count {
		return // the whole course would be mostly empty
	}
	for _, s := range v.Series {
		coversAll := len(run) > 0 && run.Series(s.Name) == run.All() && !v.isByIteration(s)
		if !coversAll || *remaining < 0 || detailOf(s) == unchanging {
			continue
		}
		if v.excerptOf(s).period.isIteration { // otherwise its plot over time shows the whole run
			svg, err := plotSeries(s, v.wholeRun())
			add(newFigure(clip(s.Name), "", svg, err))
		}
	}
}

// busyIterations returns the indexes of the iterations in which something was observed. A run that
// has converged early leaves the others empty.
func (v *view) busyIterations() (busy []int) {
	for _, s := range v.Series {
		if !v.isByIteration(s) {
			continue
		}
		for i, label := range s.Labels {
			if label.Stats.Count > 0 {
				busy = append(busy, i)
			}
		}
	}
	slices.Sort(busy)
	return slices.Compact(busy)
}

// chartByIteration draws the mean or the total of each of some iterations.
func (v *view) chartByIteration(s Series, iterations []int) Chart {
	c := Chart{Title: s.Name, Caption: s.Doc, X: Axis{Label: "iteration"}, Shape: Bars}
	c.Curves = make([]Curve, 1)
	m := measure{unit: namedUnit(s.Unit), factor: 1}
	if !s.counts() {
		m = measureOf(v.wholeRun(), s)
	}
	c.Y.Label = m.title(s.Name)
	for _, i := range iterations {
		if i >= len(s.Labels) {
			break
		}
		stats := s.Labels[i].Stats
		mark := Mark{X: float64(len(c.X.Names)), Y: m.factor * stats.Sum, High: math.NaN(), Width: 0.8}
		if !s.counts() {
			mark.Y /= float64(stats.Count)
		}
		c.X.Names = append(c.X.Names, s.Labels[i].Name)
		c.Curves[0].Marks = append(c.Curves[0].Marks, mark)
	}
	return c
}
