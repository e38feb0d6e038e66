package sweep

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/stats"
)

// observed holds the independent observations of an output at a point: its values, or the means of
// its antithetic pairs.
type observed struct {
	outputStats
	// values has the first maxSample observations by their number, and NaN for a missing one.
	values  []float64
	margins margins
	// certain is set if no random number can change the output.
	certain bool
	// ratio is nil unless the output is a ratio of sums. Estimates then come from settled.
	ratio *ratioRuns
}

// observations holds those of a point, by output.
type observations map[string]*observed

func (s *Sweep) newObservations(outputs []string) observations {
	all := observations{}
	for _, name := range outputs {
		all[name] = s.newObserved()
		all[name].ratio = s.newRatioRuns(name)
	}
	return all
}

func (s *Sweep) newObserved() *observed {
	return &observed{outputStats: outputStats{paired: s.Antithetic, previous: -1}}
}

// observe adds the next row of a point.
func (s *Sweep) observe(all observations, r Row) {
	for name, o := range all {
		o.observe(r.Replication, r.output(name))
		o.ratio.add(r)
		o.certain = o.certain || r.isCertain() || r.isFixed(name)
		if m, has := r.Margins[name]; has {
			o.margins.add(m)
		}
	}
}

// observe adds the value of the next replication.
func (o *observed) observe(replication int, value any) {
	at := replication
	if o.paired {
		at /= 2
	}
	had, partner := o.units.N, o.last
	if o.add(replication, value); o.units.N == had || at >= maxSample {
		return
	}
	for len(o.values) <= at {
		o.values = append(o.values, math.NaN())
	}
	o.values[at] = o.last
	if o.paired {
		o.values[at] = (partner + o.last) / 2
	}
}

// isExact reports whether a single run would tell the mean.
func (o *observed) isExact() bool { return o.certain && o.units.N > 0 && o.units.Min == o.units.Max }

// contrast is the difference between the means of an output at two points.
type contrast struct {
	stats.Difference
	// n counts the observations of the first point that enter it.
	n int
	tail
	// whole is the value of a yes in an output that has padded: 1 or 100.
	whole float64
	// padded is set for outputs of yes and no, and gives their interval. It includes one more
	// observation of each extreme (Agresti and Caffo 2000; Bonett and Price 2012), because a few runs
	// that nearly all agree would otherwise make a difference look certain.
	padded *stats.Difference
	// isConstant is set if the difference of two numbers is the same in all observations.
	isConstant bool
	// isRounding is set if observations differ, but by no more than rounding errors.
	isRounding bool
}

// contrast returns a less b. With common random numbers, it uses the observations that both have.
func (s *Sweep) contrast(a, b *observed) contrast {
	with := func(m stats.Moments, low, high float64) stats.Moments {
		m.Add(low)
		m.Add(high)
		return m
	}
	a, b = a.settled(), b.settled()
	noise := max(a.roundingError(), b.roundingError())
	c := contrast{whole: max(a.whole, b.whole, 1)}
	var padded stats.Difference
	if s.Common {
		var pairs stats.Moments
		var differences []float64
		var kinds variety
		for i := range min(len(a.values), len(b.values)) {
			if d := a.values[i] - b.values[i]; !math.IsNaN(d) {
				pairs.Add(d)
				kinds.add(d, noise)
				differences = append(differences, d)
			}
		}
		c.Difference = stats.Paired(pairs)
		c.n = pairs.N
		c.differing = kinds.differing()
		c.isConstant = pairs.N > 1 && pairs.Max-pairs.Min <= noise
		padded = stats.Paired(with(pairs, -c.whole, c.whole))
		c.skewness = stats.Skewness(differences) / math.Sqrt(float64(pairs.N))
	} else {
		c.Difference, c.n = stats.Welch(a.units, b.units), a.units.N
		c.differing = a.variety.differing() + b.variety.differing()
		c.isConstant = a.isUniform() && b.isUniform()
		padded = stats.Welch(with(a.units, 0, c.whole), with(b.units, 0, c.whole))
		c.skewness = a.skewnessIn(c.StdErr) - b.skewnessIn(c.StdErr)
	}
	if !finite(c.skewness) {
		c.skewness = 0
	}
	if c.isConstant {
		// Outputs that differ only in their last bits would otherwise differ with certainty.
		c.isRounding = math.Abs(c.Mean) <= noise && (c.Mean != 0 || c.StdErr != 0)
		c.StdErr = 0
		if c.isRounding {
			c.Mean = 0
		}
	}
	areBooleans := a.proportion() && b.proportion()
	c.isConstant = c.isConstant && !areBooleans
	if a.isYesOrNo(c.whole) && b.isYesOrNo(c.whole) && finite(c.Mean) && (areBooleans || c.StdErr > 0) {
		c.padded = &padded
	}
	return c
}

// difference returns the mean at a point less that at another, with its intervals or its bound.
func (s *Sweep) difference(here, base *observed) *Difference {
	here, base = here.settled(), base.settled()
	if here.isExact() && base.isExact() {
		return s.exactDifference(here, base)
	}
	c := s.contrast(here, base)
	d := &Difference{Estimate: s.estimateOf(c), Joint: c.interval(1 - s.risk())}
	d.Margin = marginOf(here, base, d.Mean, d.Joint)
	areCertain := here.certain && base.certain
	// Outputs that vary from run to run, and agree up to rounding in each, are the same.
	areSame := c.isRounding && !here.constant()
	if !c.isConstant || areCertain || areSame {
		return d
	}
	d.Interval = noInterval()
	d.Joint = noInterval()
	d.Unseen = d.Mean == 0
	d.NonzeroShareHigh = s.boundAfter(min(c.n, base.units.N))
	return d
}

// exactDifference is difference for values that need no test, however few the runs are.
func (s *Sweep) exactDifference(here, base *observed) *Difference {
	mean := Number(here.units.Mean - base.units.Mean)
	if math.Abs(float64(mean)) <= max(here.roundingError(), base.roundingError()) {
		mean = 0
	}
	interval := [2]Number{mean, mean}
	d := &Difference{N: s.contrast(here, base).n * s.runsPerObservation(), Mean: mean, Interval: interval}
	d.Joint = interval
	d.Margin = marginOf(here, base, mean, interval)
	return d
}

// estimateOf returns a contrast with its interval at the confidence of the sweep.
func (s *Sweep) estimateOf(c contrast) Estimate {
	runs := c.n * s.runsPerObservation()
	return Estimate{runs, Number(c.Mean), Number(c.StdErr), c.interval(s.Confidence)}
}

// skewnessIn returns what the mean adds to the skewness of a sum of independent terms that has the
// given standard error.
func (o *observed) skewnessIn(stderr float64) float64 {
	share := o.units.StdErr() / stderr
	return fp.Unfused(share * share * share * o.skewness())
}

func (c contrast) interval(confidence float64) [2]Number {
	if c.padded == nil {
		low, high := c.tail.interval(c.Difference, confidence)
		return [2]Number{Number(low), Number(high)}
	}
	low, high := c.padded.Interval(confidence)
	return [2]Number{Number(max(min(low, c.Mean), -c.whole)), Number(min(max(high, c.Mean), c.whole))}
}
