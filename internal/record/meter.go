package record

import (
	"math"
	"slices"

	"github.com/simnode/simnode/sim"
)

// meter computes the statistics of one series. In observe, bin is the bin of the observation's
// time, and counts is false within the warm-up, which reaches only the bins and a gauge's level.
type meter interface {
	observe(o *sim.Observation, bin int, counts bool)
	stats(end sim.Time) sim.Stats
	// save appends the meter's state to b.
	save(b []byte) []byte
	// load reads a saved state into a new meter. now is the time that the run had reached.
	load(r *reader, now sim.Time)
}

func newMeter(info *sim.SeriesInfo, g grid, warmUp sim.Time) meter {
	warmUp = max(warmUp, info.From)
	if len(info.Labels) > 0 || isKeyed(info) {
		return newLabeled(info, g, warmUp)
	}
	switch info.Kind {
	case sim.CounterSeries:
		return &counter{bins: make([]float64, g.n)}
	case sim.GaugeSeries:
		return &gauge{level: info.Start, min: info.Start, max: info.Start, warmUp: warmUp,
			asked: info.At, cursor: g.cursor(), bins: make([]float64, g.n)}
	case sim.SampleSeries:
		return &sample{counts: make([]int64, g.n)}
	}
	return &counter{bins: make([]float64, g.n), rows: true}
}

// counter sums the observed values or, for a table, counts the rows.
type counter struct {
	rows  bool
	count int64
	total sum
	bins  []float64
}

func (c *counter) observe(o *sim.Observation, bin int, counts bool) {
	if !c.rows {
		c.add(o.Value, bin, counts)
		return
	}
	if counts {
		c.count++
	}
	c.bins[bin]++
}

func (c *counter) add(v float64, bin int, counts bool) {
	if counts {
		c.count++
		c.total.add(v)
	}
	c.bins[bin] += v
}

func (c *counter) stats(sim.Time) sim.Stats {
	total := c.total.value()
	return sim.Stats{Count: c.count, Sum: total, Last: total, Bins: c.bins}
}

// sample computes the distribution of the observed values.
type sample struct {
	quantiles quantiles
	last      float64
	// counts holds the number of values in each bin.
	counts []int64
	sums   sampleSums
	// rounded replaces sums, unless it is nil.
	rounded *roundedSums
}

func (s *sample) observe(o *sim.Observation, bin int, counts bool) { s.add(o.Value, bin, counts) }

func (s *sample) add(v float64, bin int, counts bool) {
	s.counts[bin]++
	if counts {
		s.quantiles.add(v)
		s.last = v
	}
	if s.rounded != nil {
		s.rounded.bins[bin] += v
		if counts {
			s.rounded.add(v)
		}
		return
	}
	if bin > s.sums.openBin {
		s.sums.reach(bin, s.counts)
	}
	if counts != s.sums.recentCounts {
		s.sums.setCounting(counts)
	}
	s.sums.open.recent.add(v)
}

func (s *sample) stats(sim.Time) sim.Stats {
	st := sim.Stats{Count: s.quantiles.n, Min: s.quantiles.min, Max: s.quantiles.max, Last: s.last,
		Quantiles: s.quantiles.values(), BinCounts: s.counts}
	if s.rounded != nil {
		st.Sum, st.Mean, st.Variance = s.rounded.statistics(st.Count)
		st.Bins = s.rounded.means(s.counts)
		return completeSample(st)
	}
	st.Sum, st.Mean, st.Variance = s.sums.all().statistics(st.Count)
	st.Bins = s.sums.means(s.counts)
	return completeSample(st)
}

// completeSample adds the standard deviation, and puts NaN in place of the statistics for which a
// sample has too few values.
func completeSample(st sim.Stats) sim.Stats {
	st.SD = math.NaN()
	if st.Count > 1 {
		st.SD = math.Sqrt(st.Variance)
	}
	if st.Count > 0 {
		return st
	}
	for _, x := range []*float64{&st.Mean, &st.Variance, &st.Min, &st.Max, &st.Last} {
		*x = math.NaN()
	}
	for i := range st.Quantiles {
		st.Quantiles[i] = math.NaN()
	}
	return st
}

// gauge tracks a level over time. Durations are computed in whole ticks before conversion to float.
type gauge struct {
	count int64
	level float64
	// min and max cover the levels before since that have lasted some time. The levels between
	// simultaneous events depend on the order of those events, and say nothing about the model.
	min, max float64
	// everyLevel is set in a recording that an earlier release started. Its min and max include
	// those levels too, and go on doing so, to end as that release would.
	everyLevel bool
	// since is the time up to which the level has been integrated.
	since sim.Time
	// warmUp is the time from which min, max, integral and moments count.
	warmUp sim.Time
	// integral is the integral of the level over ticks. It is exact for whole-number levels while
	// it stays below 2^53.
	integral sum
	moments  moments
	// asked are the remaining times at which to sample the level.
	asked  []sim.Time
	at     []float64
	cursor cursor
	bins   []float64
}

func (g *gauge) observe(o *sim.Observation, _ int, counts bool) {
	g.change(o.Time, o.Op, o.Value, counts)
}

func (g *gauge) change(t sim.Time, op sim.Op, value float64, counts bool) {
	g.advance(t)
	if counts {
		g.count++
	}
	g.level = changed(g.level, op, value)
	if g.everyLevel {
		g.min, g.max = g.extremes()
	}
}

// changed returns a gauge's level after an observation.
func changed(level float64, op sim.Op, value float64) float64 {
	if op == sim.OpAdd {
		return level + value
	}
	return value
}

// addSum is observe for the sum of several changes at one time.
func (g *gauge) addSum(t sim.Time, sum float64, changes int64, counts bool) {
	g.advance(t)
	if counts {
		g.count += changes
	}
	g.level += sum
}

// extremes returns min and max with the present level.
func (g *gauge) extremes() (least, most float64) {
	if g.since <= g.warmUp && !g.everyLevel {
		return g.level, g.level
	}
	return min(g.min, g.level), max(g.max, g.level)
}

// advance integrates the level up to t. A sample at exactly t gets the level before the events at
// t.
func (g *gauge) advance(t sim.Time) {
	for len(g.asked) > 0 && g.asked[0] <= t {
		g.at = append(g.at, g.level)
		g.asked = g.asked[1:]
	}
	if t <= g.since {
		return
	}
	if !g.isWithinExtremes() {
		g.min, g.max = g.extremes()
	}
	if t > g.warmUp {
		span := float64(t.Sub(max(g.since, g.warmUp)))
		g.integral.add(float64(g.level * span))
		g.moments.add(g.level, span)
	}
	bin := g.cursor.at(g.since)
	if t > g.cursor.stop {
		bin = g.fillBinsBefore(t)
	}
	g.bins[bin] += float64(g.level * float64(t.Sub(g.since)))
	g.since = t
}

// fillBinsBefore integrates the level over the bins that end before t, and returns the next bin.
func (g *gauge) fillBinsBefore(t sim.Time) int {
	bin, since := g.cursor.bin, int64(g.since)
	level, bins := g.level, g.bins
	for stop := g.cursor.grid.edgeAt(bin + 1); stop.Tick < int64(t) && bin < len(bins)-1; bin++ {
		bins[bin] += float64(level * float64(stop.Tick-since))
		since = stop.Tick
		stop = stop.Next()
	}
	g.since = sim.Time(since)
	return g.cursor.at(g.since)
}

func (g *gauge) stats(end sim.Time) sim.Stats {
	g.advance(end)
	st := sim.Stats{Count: g.count, Sum: g.integral.value() / float64(sim.Second), Mean: g.level,
		Last: g.level, At: g.at, Bins: slices.Clone(g.bins)}
	st.Min, st.Max = g.extremes()
	for range g.asked {
		st.At = append(st.At, math.NaN())
	}
	if g.moments.weight > 0 {
		st.Mean = g.integral.value() / g.moments.weight
		st.Variance = g.moments.squares / g.moments.weight
		st.SD = math.Sqrt(st.Variance)
	}
	start, last := g.cursor.grid.edgeAt(0), len(st.Bins)-1
	for i := 0; i <= last && start.Tick < int64(end); i++ {
		next, stop := start.Next(), int64(end)
		if i < last {
			stop = min(stop, next.Tick)
		}
		st.Bins[i] /= float64(stop - start.Tick)
		start = next
	}
	return st
}

// isWithinExtremes is a quick test that the level is no new extreme, not even by the sign of a zero.
func (g *gauge) isWithinExtremes() bool {
	return g.since > g.warmUp && g.min <= g.level && g.level <= g.max &&
		g.max > 0 && !math.Signbit(g.level)
}
