package sweep

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/stats"
)

// tally sums up the rows of a point, which must come in order.
type tally struct {
	sweep *Sweep
	// n counts the replications that have succeeded.
	n int
	// warned counts those of n that have a warning which can bias a result, or that do not repeat.
	warned  int
	failed  int
	outputs map[string]*outputStats
	// own is Row.Own.
	own []string
	// onlyOwn is set if any row has Row.OnlyOwn.
	onlyOwn bool
	// certain is set if the runs draw no random numbers.
	certain bool
	// units is Row.Units.
	units map[string]string
	// networks names the networks that have flows in any row.
	networks []string
}

func (s *Sweep) newTally() *tally { return &tally{sweep: s, outputs: map[string]*outputStats{}} }

func (t *tally) add(r Row) {
	if r.Error != "" {
		t.failed++
		return
	}
	t.n++
	if r.Units != nil {
		t.units = r.Units
	}
	if r.Own != nil {
		t.own = r.Own
	}
	t.onlyOwn = t.onlyOwn || r.OnlyOwn
	t.certain = t.certain || r.isCertain()
	if t.sweep.hasBiasWarning(r) {
		t.warned++
	}
	for _, f := range r.Flows {
		if !slices.Contains(t.networks, f.Network) {
			t.networks = append(t.networks, f.Network)
		}
	}
	for name := range r.Outputs {
		if !t.sweep.shows(name) {
			continue
		}
		m := t.outputs[name]
		if m == nil {
			m = &outputStats{paired: t.sweep.Antithetic, previous: -1}
			t.outputs[name] = m
		}
		m.add(r.Replication, r.output(name))
		m.nullBoolean = m.nullBoolean || slices.Contains(r.NullBooleans, name)
	}
}

// outputStats sums up one output.
type outputStats struct {
	paired bool
	// numeric is set if some value is not a boolean.
	numeric bool
	// nullBoolean is set if some run has named the output among its NullBooleans.
	nullBoolean bool
	// runs covers the finite value of every run.
	runs stats.Moments
	// units covers the independent observations: the runs, or the means of complete antithetic
	// pairs.
	units stats.Moments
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
	if !m.paired {
		m.units.Add(x)
	} else if replication%2 == 1 && m.previous == replication-1 {
		m.units.Add(fp.Unfused((m.last + x) / 2))
	}
	m.previous, m.last = replication, x
}

// outputType is the type of an output, as far as runs have shown it. If runs disagree, the highest
// value wins.
type outputType int

const (
	// unknownOutput has had no value. It is written as a number, since NaN is the usual cause.
	unknownOutput outputType = iota
	booleanOutput
	numericOutput
)

func (m *outputStats) outputType() outputType {
	switch {
	case m.numeric:
		return numericOutput
	case m.proportion() || m.nullBoolean:
		return booleanOutput
	}
	return unknownOutput
}

func (m *outputStats) proportion() bool { return !m.numeric && m.runs.N > 0 }

// constant reports whether all observations of a number are equal, apart from rounding errors.
// The interval of such an output says nothing about rarer values.
func (m *outputStats) constant() bool {
	return m.numeric && m.units.N > 1 && m.units.Max-m.units.Min <= 1e-12*math.Abs(m.units.Mean)
}

// estimate returns the estimate as it is shown and written.
func (m *outputStats) estimate(confidence float64) Estimate {
	e := m.uncutEstimate(confidence)
	e.Interval[0] = Number(stats.CutAtZero(float64(e.Interval[0]), m.runs.Min))
	return e
}

// uncutEstimate has an interval that may reach below 0, and whose width measures the precision.
func (m *outputStats) uncutEstimate(confidence float64) Estimate {
	nan := Number(math.NaN())
	e := Estimate{N: m.runs.N, Mean: nan, StdErr: nan, Interval: [2]Number{nan, nan}}
	if m.units.N == 0 {
		return e
	}
	mean, stderr := m.units.Mean, m.units.StdErr()
	low, high := m.units.Interval(confidence)
	n := float64(m.units.N)
	if m.proportion() {
		mean = math.Round(2*n*mean) / (2 * n) // without the rounding errors of a running mean
		if m.paired && stderr > 0 {
			// The independent runs that the pairs are worth.
			n = mean * (1 - mean) / (stderr * stderr)
		}
		low, high = stats.Wilson(mean, n, confidence)
	}
	e.Mean = Number(mean)
	e.StdErr = Number(stderr)
	e.Interval = [2]Number{Number(low), Number(high)}
	return e
}

// excess returns the largest ratio of an interval's width to its target. A result of at most 1
// means that the point needs no more runs.
func (t *tally) excess() (worst float64) {
	for _, target := range t.sweep.Until {
		m := t.outputs[target.Output]
		if m == nil {
			return math.Inf(1)
		}
		e := m.uncutEstimate(target.Confidence)
		half := float64(e.Interval[1]-e.Interval[0]) / 2
		size := math.Abs(float64(e.Mean))
		tolerance := max(target.Absolute, target.Relative*size)
		switch {
		// All zeros say nothing about a rare event.
		case math.IsNaN(half) || (m.constant() && size == 0):
			return math.Inf(1)
		case m.constant():
			// The rule of three: after so many equal values, the share of other values is too
			// small to matter, unless they differ by more than the mean.
			stopWaiting := -fp.Log(1-target.Confidence) * size / tolerance
			worst = max(worst, math.Sqrt(stopWaiting/float64(m.units.N)))
		default:
			worst = max(worst, half/tolerance)
		}
	}
	return worst
}

// precise reports whether all targets are met by intervals that mean something.
func (t *tally) precise() bool {
	return t.excess() <= 1 && !slices.ContainsFunc(t.sweep.Until, func(target scenario.Target) bool {
		m := t.outputs[target.Output]
		return m.constant() || m.infinite > 0
	})
}

func (s *Sweep) isTarget(output string) bool {
	return slices.ContainsFunc(s.Until, func(t scenario.Target) bool { return t.Output == output })
}
