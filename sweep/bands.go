package sweep

import (
	"context"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/record"
)

const (
	bandsFile = "over_time.parquet"
	// maxBandSample is how many values of a time are kept for its quantiles.
	maxBandSample = 5000
)

// band is the distribution of a series over time at one point.
type band struct {
	series string
	// label is a string, or nil for all labels together.
	label any
	// index is that of the point in Summary.Points.
	index int
	// first is the curve of the first run, whose times the band has.
	first Curve
	at    []Output
}

// bandTally sums up the curves of one series at one point.
type bandTally struct {
	first   Curve
	stats   []outputStats
	samples [][]float32
	// increases sums up by how much a running total rises in each interval.
	increases []outputStats
}

func (t *bandTally) add(replication int, c Curve, antithetic bool) {
	n := c.intervals()
	if t.stats == nil {
		t.first, t.samples = c, make([][]float32, n)
		t.stats = slices.Repeat([]outputStats{{paired: antithetic, previous: -1}}, n)
		t.increases = slices.Clone(t.stats)
	}
	// A model may draw its end at random.
	aligned := c.End == t.first.End && c.Step == t.first.Step && c.intervals() == len(t.stats)
	before := 0.0
	for i := range t.stats {
		var x float64
		if aligned {
			x = c.value(i)
		} else {
			x = c.At(t.first.time(i))
		}
		if t.stats[i].add(replication, x); finite(x) && len(t.samples[i]) < maxBandSample {
			t.samples[i] = append(t.samples[i], float32(x))
		}
		if c.Total && finite(x) {
			t.increases[i].add(replication, x-before)
			before = x
		}
	}
}

func (t *bandTally) distributions(confidence float64) []Output {
	at := make([]Output, len(t.stats))
	var sample []float64
	for i := range at {
		sample = sample[:0]
		for _, x := range t.samples[i] {
			sample = append(sample, float64(x))
		}
		e := t.stats[i].estimateIn(func() string { return t.first.Unit }, confidence)
		at[i] = t.stats[i].distribution(sample, e)
	}
	return at
}

// distribution describes an output, with the quantiles of a sample of it, which it sorts.
func (m *outputStats) distribution(sample []float64, e Estimate) Output {
	slices.Sort(sample)
	q := func(p float64) Number { return Number(stats.Quantile(sample, p)) }
	o := Output{
		Estimate: e, Min: Number(math.NaN()), Max: Number(math.NaN()),
		Quantiles: Quantiles{q(0.05), q(0.25), q(0.5), q(0.75), q(0.95)},
	}
	if m.runs.N > 0 {
		o.Min = Number(m.runs.Min)
		o.Max = Number(m.runs.Max)
		o.Proportion = m.proportion()
	}
	return o
}

// bandWriter is the analysis of sweep.over_time. It holds the tallies of one point at a time, and
// the bands of the few points that the report shows.
type bandWriter struct {
	*writer
	table   *record.Table
	tallies []bandTally
	labels  []labelTallies
	// index is that of the current point in Summary.Points.
	index int
	// shown has the indexes of the points for the report.
	shown []int
}

func (w *writer) newBandWriter(dir string) (_ *bandWriter, err error) {
	b := &bandWriter{writer: w, tallies: make([]bandTally, len(w.Sweep.OverTime))}
	b.labels = make([]labelTallies, len(b.tallies))
	var further []record.Column
	if w.Sweep.Template.HasTimeline {
		further = append(columnsLike("", "label"), columnsLike(0.0, "increase", "increase_low", "increase_high")...)
	}
	for i := range pageCurves {
		b.shown = append(b.shown, i*(len(w.summary.Points)-1)/(pageCurves-1))
	}
	b.table, err = w.newTable(dir, bandsFile, columnsLike("", "series", "unit"),
		columnsLike(0.0, "time_s"), columnsLike(0, "n"), distributionColumns(), further)
	return b, err
}

func (b *bandWriter) addRow(r Row) {
	for i, name := range b.Sweep.OverTime {
		c, has := r.Curves[name]
		if has {
			b.tallies[i].add(r.Replication, c, b.Sweep.Antithetic)
		}
		if has && b.Sweep.Template.HasTimeline {
			b.labels[i].add(r.Replication, c, b.Sweep.Antithetic)
		}
	}
}

func (b *bandWriter) addPoint(_ context.Context, p *Point) error {
	key := b.key(*p)
	for k, series := range b.Sweep.OverTime {
		if err := b.writeBand(key, band{series: series}, &b.tallies[k]); err != nil {
			return err
		}
		for _, label := range b.labels[k].labels {
			if err := b.writeBand(key, band{series: series, label: label}, b.labels[k].tallies[label]); err != nil {
				return err
			}
		}
	}
	clear(b.tallies)
	clear(b.labels)
	b.index++
	return nil
}

// writeBand completes a band that has only its series and label, and writes its rows.
func (b *bandWriter) writeBand(key []any, of band, t *bandTally) error {
	of.index = b.index
	of.first = t.first
	of.at = t.distributions(b.Sweep.Confidence)
	for i, o := range of.at {
		cells := append(key, of.series, t.first.Unit, t.first.time(i), o.N)
		cells = append(cells, o.cells()...)
		if b.Sweep.Template.HasTimeline {
			e := t.increases[i].estimate(b.Sweep.Confidence)
			cells = append(cells, of.label)
			cells = append(cells, numberCells(e.Mean, e.Interval[0], e.Interval[1])...)
		}
		if err := b.table.Write(cells); err != nil {
			return err
		}
	}
	if len(of.at) > 0 && slices.Contains(b.shown, b.index) {
		b.summary.bands = append(b.summary.bands, of)
	}
	return nil
}

func (*bandWriter) finish(context.Context, string) error { return nil }
