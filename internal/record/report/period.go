package report

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/results/spans"
	"github.com/simnode/simnode/sim"
)

const (
	// fewestBins is the least number of bins that a plot keeps when it is narrowed to its changes.
	fewestBins = 12
	// fewestOfIteration is the least number of bins with which an iteration gets a plot of its own.
	fewestOfIteration = 4
)

// wholeRun returns the period that all bins of the series cover.
func (v *view) wholeRun() period {
	d := period{warmUp: v.WarmUp, end: cmp.Or(v.SeriesEnd, v.End), clock: v.Clock, stretched: v.shaded}
	if len(v.Iterations) > 0 {
		d.iterations = v.Iterations[0]
	}
	return d
}

// excerpt is the part of some series that their plot shows.
type excerpt struct {
	series []Series
	period period
	// iteration names the iteration, unless it is the one that counts.
	iteration string
	// narrowed is set if the plots leave out the times in which nothing changes.
	narrowed bool
}

// excerptOf returns the iteration that some series describe, or else the run, without a long
// beginning or end in which nothing happens.
func (v *view) excerptOf(series ...Series) excerpt {
	e := excerpt{series: series, period: v.wholeRun()}
	isUneven := func(s Series) bool { return len(s.Stats.Bins) != e.bins() }
	if e.period.end <= 0 || slices.ContainsFunc(series, isUneven) {
		return e
	}
	if run := spans.Run(v.Iterations); len(run) > 0 {
		name, from, until := run.Plotted(series[0].Name)
		one, ok := e.ofIteration(from, until)
		if !ok {
			e.iteration = run.All()
			return e
		}
		e = one
		e.iteration = spans.Unless(name, run.Last())
	}
	// A plot is narrowed if its quiet beginning and end make up a third of it or more.
	if from, to := e.eventful(); 3*(to-from) <= 2*e.bins() {
		e = e.cut(from, to)
		e.narrowed = true
	}
	return e
}

func (e excerpt) bins() int { return len(e.series[0].Stats.Bins) }

// edge returns the time from the left edge of the plot to the start of a bin.
func (e excerpt) edge(bin int) sim.Time {
	n := sim.Time(e.bins())
	return e.period.end/n*sim.Time(bin) + e.period.end%n*sim.Time(bin)/n
}

// cut returns the bins [from, to).
func (e excerpt) cut(from, to int) excerpt {
	start, stop := e.edge(from), e.edge(to)
	e.period.from += start
	e.period.start += start
	e.period.end = stop - start
	e.period.warmUp = max(e.period.warmUp-start, 0)
	e.series = slices.Clone(e.series)
	for i := range e.series {
		stats := &e.series[i].Stats
		if len(stats.BinCounts) == len(stats.Bins) {
			stats.BinCounts = stats.BinCounts[from:to]
		}
		stats.Bins = slices.Clone(stats.Bins[from:to])
	}
	return e
}

// ofIteration returns the bins of an iteration, and whether they are enough for a plot. Their times
// count from its start.
func (e excerpt) ofIteration(start, stop sim.Time) (excerpt, bool) {
	from, to := 0, e.bins()
	for from < to && e.edge(from+1) <= start {
		from++
	}
	for to > from && e.edge(to) > stop {
		to--
	}
	if to-from < fewestOfIteration {
		return e, false
	}
	e = e.cut(from, to)
	e.period.from -= start
	e.period.iterations = sim.Iterations{}
	e.period.isIteration = true
	if e.period.warmUp+e.period.from <= 0 {
		e.period.warmUp = 0
	}
	if e.period.from < 0 { // the first bin holds the end of the previous iteration
		for _, s := range e.series {
			s.Stats.Bins[0] = math.NaN()
		}
	}
	return e, slices.ContainsFunc(e.series, func(s Series) bool { return drawable(s.Stats.Bins) })
}

// eventful returns the bins from the first change of any series to the last, with a margin.
func (e excerpt) eventful() (from, to int) {
	from = e.bins()
	for _, s := range e.series {
		if first, last := changesOf(s); first <= last {
			from, to = min(from, first-1), max(to, last+1)
		}
	}
	if from >= to {
		return 0, e.bins()
	}
	margin := max((to-from)/10, (fewestBins-(to-from)+1)/2)
	from, to = from-margin, to+margin
	if from < (to-from)/4 {
		from = 0
	}
	return from, min(max(to, fewestBins), e.bins())
}

// changesOf returns the first and the last bin that differ from the bin before. If there is none,
// first is greater than last. The start or end of a gap in the values is a change only in a sample.
// A count that goes on at a steady rate is a change too.
func changesOf(s Series) (first, last int) {
	bins := s.Stats.Bins
	first = len(bins)
	for i := 1; i < len(bins); i++ {
		differs := bins[i] != bins[i-1] && (fits(bins[i-1]) || s.Kind == sim.SampleSeries)
		if fits(bins[i]) && (differs || (s.counts() && bins[i] != 0)) {
			first, last = min(first, i), i
		}
	}
	if s.counts() && last > 0 && magnitude(bins[0]) > 0 { // a running total needs it
		first = 1
	}
	if s.Kind == sim.SampleSeries && last > 0 && fits(bins[0]) && !fits(bins[first-1]) {
		first = 1
	}
	return first, last
}

// describe adds to a figure what its plot leaves out.
func (e excerpt) describe(f Figure) Figure {
	f.Title = spans.Label(f.Title, e.iteration)
	if e.narrowed {
		const note = "Nothing changes outside the time shown."
		f.Caption = strings.TrimSpace(asSentence(f.Caption) + " " + note)
	}
	return f
}

// asSentence ends a text with a full stop, unless it is empty or has one.
func asSentence(text string) string {
	if text == "" || text[len(text)-1] == '.' {
		return text
	}
	return text + "."
}
