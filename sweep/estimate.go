package sweep

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/results/titles"
)

// This file estimates the mean of one output at one point, in constant memory.

const (
	// maxWidening is the share by which skewness may lengthen one side of an interval. A few values
	// often look skewed by chance, and more would hide clear differences for little gain in coverage.
	maxWidening = 0.6
	// roundingShare is the share of their size by which values may differ through rounding alone.
	roundingShare = 1e-12
)

// outputStats sums up one output.
type outputStats struct {
	paired bool
	// numeric is set if some value is not a boolean.
	numeric bool
	// whole is the first value of 1 or 100, which is a yes as a share or in percent. It is 0 before.
	whole float64
	// hasOtherValues is set if some finite value is neither 0 nor whole.
	hasOtherValues bool
	// nullBoolean is set if some run has named the output among its NullBooleans.
	nullBoolean bool
	// runs covers the finite value of every run.
	runs    stats.Moments
	variety variety
	// units covers the independent observations: the runs, or the means of complete antithetic
	// pairs.
	units stats.Moments
	// cubes is the sum of the cubed deviations of the units from their mean.
	cubes float64
	// infinite counts the values that are left out because they are infinite.
	infinite int
	// previous is the last replication that had a finite value.
	previous int
	// last is the value of previous.
	last float64
}

func (m *outputStats) add(replication int, value any) {
	x := number(value)
	if math.IsNaN(x) {
		return
	}
	if _, is := value.(float64); is {
		m.numeric = true
	}
	if math.IsInf(x, 0) {
		m.infinite++
		return
	}
	m.runs.Add(x)
	m.variety.add(x, roundingShare*math.Abs(x))
	if m.whole == 0 && (x == 1 || x == 100) {
		m.whole = x
	}
	m.hasOtherValues = m.hasOtherValues || (x != 0 && x != m.whole)
	if !m.paired {
		m.addUnit(x)
	} else if replication%2 == 1 && m.previous == replication-1 {
		m.addUnit(fp.Unfused((m.last + x) / 2))
	}
	m.previous, m.last = replication, x
}

// addUnit updates cubes by Terriberry's extension of Welford's method.
func (m *outputStats) addUnit(x float64) {
	if n := float64(m.units.N); n > 1 {
		step := (x - m.units.Mean) / (n + 1)
		squares := m.units.Variance() * (n - 1)
		m.cubes += fp.Unfused(step*step*step*(n+1)*n*(n-1)) - fp.Unfused(3*step*squares)
	}
	m.units.Add(x)
}

// skewness returns that of the units' mean, or 0 if it is unknown.
func (m *outputStats) skewness() float64 {
	n := float64(m.units.N)
	variance := m.units.Variance()
	skewness := m.cubes / (variance * math.Sqrt(variance)) * math.Sqrt(n) / ((n - 1) * (n - 2))
	if !finite(skewness) {
		return 0
	}
	return skewness
}

func (m *outputStats) proportion() bool { return !m.numeric && m.runs.N > 0 }

// isYesOrNo reports whether the runs have had values, and none but 0 and whole.
func (m *outputStats) isYesOrNo(whole float64) bool {
	return !m.hasOtherValues && m.runs.N > 0 && (m.whole == 0 || m.whole == whole)
}

// roundingError returns by how much two values may differ through rounding alone.
func (m *outputStats) roundingError() float64 {
	return roundingShare * max(math.Abs(m.units.Min), math.Abs(m.units.Max))
}

// isUniform reports whether there are several observations, and all are equal but for rounding.
func (m *outputStats) isUniform() bool {
	return m.units.N > 1 && m.units.Max-m.units.Min <= m.roundingError()
}

// constant reports whether the output is a number whose observations are all equal. The interval of
// such an output says nothing about rarer values.
func (m *outputStats) constant() bool { return m.numeric && m.isUniform() }

// estimateIn is estimate, but also ends the interval of a share at the whole. It asks for the
// output's unit only if that matters, since looking it up is slow.
func (m *outputStats) estimateIn(unit func() string, confidence float64) Estimate {
	e := m.estimate(confidence)
	passes := func(whole float64) bool {
		return m.runs.Min >= 0 && m.runs.Max <= whole && float64(e.Interval[1]) > whole
	}
	if !passes(1) && !passes(100) {
		return e
	}
	switch in := unit(); {
	case passes(1) && (in == "" || in == "1"):
		e.Interval[1] = 1
	case passes(100) && in == titles.Percent:
		e.Interval[1] = 100
	}
	return e
}

// estimate returns the mean with an interval that ends at 0 unless a run is negative.
func (m *outputStats) estimate(confidence float64) Estimate {
	e := m.uncutEstimate(confidence)
	e.Interval[0] = Number(stats.CutAtZero(float64(e.Interval[0]), m.runs.Min))
	return e
}

// uncutEstimate has an interval that may reach beyond the possible values, and whose width measures
// the precision.
func (m *outputStats) uncutEstimate(confidence float64) Estimate {
	d := stats.Paired(m.units)
	if m.proportion() { // without the rounding errors of a running mean
		runs := 2 * float64(m.units.N)
		d.Mean = math.Round(runs*d.Mean) / runs
	}
	var low, high float64
	if m.proportion() || (m.isYesOrNo(m.whole) && d.StdErr > 0) {
		low, high = m.wilsonInterval(d, confidence)
	} else {
		low, high = tail{m.skewness(), m.variety.differing()}.interval(d, confidence)
	}
	return Estimate{m.runs.N, Number(d.Mean), Number(d.StdErr), [2]Number{Number(low), Number(high)}}
}

func (m *outputStats) wilsonInterval(d stats.Difference, confidence float64) (low, high float64) {
	whole := max(m.whole, 1)
	share := d.Mean / whole
	n := float64(m.units.N)
	if stderr := d.StdErr / whole; m.paired && stderr > 0 {
		// The independent runs that the pairs are worth.
		n = share * (1 - share) / (stderr * stderr)
	}
	low, high = stats.Wilson(share, n, confidence)
	return fp.Unfused(whole * low), fp.Unfused(whole * high)
}

// tail describes the longer tail of an estimate.
type tail struct {
	// skewness is that of the estimate.
	skewness float64
	// differing counts the values that differ from the commonest one.
	differing int
}

// interval is Student's interval, widened on the side of the tail. If two values in three are
// equal, only the others show how long the tail is, so they give that side its degrees of freedom.
func (t tail) interval(d stats.Difference, confidence float64) (low, high float64) {
	low, high = skewedInterval(d, t.skewness, confidence)
	if t.differing == 0 || float64(3*t.differing) > d.Freedom {
		return low, high
	}
	d.Freedom = float64(t.differing)
	tailLow, tailHigh := skewedInterval(d, t.skewness, confidence)
	if t.skewness < 0 {
		return tailLow, high
	}
	return low, tailHigh
}

// skewedInterval is stats.Difference.SkewedInterval, within maxWidening.
func skewedInterval(d stats.Difference, skewness, confidence float64) (low, high float64) {
	low, high = d.SkewedInterval(confidence, skewness)
	reach := fp.Unfused((1 + maxWidening) * min(d.Mean-low, high-d.Mean)) // one side is Student's
	return max(low, d.Mean-reach), min(high, d.Mean+reach)
}

// studentEstimate returns a mean with Student's plain interval.
func studentEstimate(m stats.Moments, confidence float64) Estimate {
	d := stats.Paired(m)
	low, high := d.Interval(confidence)
	return Estimate{m.N, Number(d.Mean), Number(d.StdErr), [2]Number{Number(low), Number(high)}}
}

// variety counts the runs that differ from the commonest value, until they are fewestDiffering.
type variety struct {
	runs int
	// commonest is the highest count in values.
	commonest int
	// values is nil once isAmple is set.
	values  []valueCount
	isAmple bool
}

type valueCount struct {
	value float64
	count int
}

// add takes values for equal that differ by no more than noise.
func (v *variety) add(x, noise float64) {
	v.runs++
	if v.isAmple {
		return
	}
	i := 0
	for i < len(v.values) && math.Abs(x-v.values[i].value) > noise {
		i++
	}
	if i == len(v.values) {
		v.values = append(v.values, valueCount{value: x})
	}
	v.values[i].count++
	v.commonest = max(v.commonest, v.values[i].count)
	if v.runs-v.commonest >= fewestDiffering {
		v.values = nil
		v.isAmple = true
	}
}

// differing returns how many runs differ from the commonest value. That is all of them if no value
// has occurred twice, and it is taken to be all of them once they are ample.
func (v *variety) differing() int {
	if v.isAmple || v.commonest == 1 {
		return v.runs
	}
	return v.runs - v.commonest
}
