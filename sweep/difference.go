package sweep

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/stats"
)

// maxWidening is the share by which skewness may lengthen one side of an interval. A few values
// often look skewed by chance, and more would hide clear differences for little gain in coverage.
const maxWidening = 0.6

// observed holds the independent observations of an output at a point: its values, or the means of
// its antithetic pairs.
type observed struct {
	outputStats
	// values has the first maxSample observations by their number, and NaN for a missing one.
	values  []float64
	margins margins
	// certain is set if the runs draw no random numbers.
	certain bool
}

// observations holds those of a point, by output.
type observations map[string]*observed

func (s *Sweep) newObservations(outputs []string) observations {
	all := observations{}
	for _, name := range outputs {
		all[name] = s.newObserved()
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
		o.certain = o.certain || r.isCertain()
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

// contrast is the difference between the means of an output at two points.
type contrast struct {
	stats.Difference
	// n counts the observations of the first point that enter it.
	n int
	// skewness is that of the estimate.
	skewness float64
	// padded is set for booleans, and gives their interval. It includes one more observation of
	// each extreme (Agresti and Caffo 2000; Bonett and Price 2012), because a few runs that all
	// agree would otherwise make a difference look certain.
	padded *stats.Difference
}

// contrast returns a less b. With common random numbers, it uses the observations that both have.
func (s *Sweep) contrast(a, b *observed) contrast {
	with := func(m stats.Moments, low, high float64) stats.Moments {
		m.Add(low)
		m.Add(high)
		return m
	}
	var c contrast
	var padded stats.Difference
	if s.Common {
		var pairs stats.Moments
		var differences []float64
		for i := range min(len(a.values), len(b.values)) {
			if d := a.values[i] - b.values[i]; !math.IsNaN(d) {
				pairs.Add(d)
				differences = append(differences, d)
			}
		}
		c.Difference = stats.Paired(pairs)
		c.n = pairs.N
		padded = stats.Paired(with(pairs, -1, 1))
		c.skewness = stats.Skewness(differences) / math.Sqrt(float64(pairs.N))
	} else {
		c.Difference, c.n = stats.Welch(a.units, b.units), a.units.N
		padded = stats.Welch(with(a.units, 0, 1), with(b.units, 0, 1))
		c.skewness = a.skewnessIn(c.StdErr) - b.skewnessIn(c.StdErr)
	}
	if !finite(c.skewness) {
		c.skewness = 0
	}
	// Outputs that differ only in their last bits would otherwise differ with certainty.
	if rounding := 1e-15 * max(math.Abs(a.units.Mean), math.Abs(b.units.Mean)); c.StdErr <= rounding {
		c.StdErr = 0
		if math.Abs(c.Mean) <= rounding {
			c.Mean = 0
		}
	}
	if a.proportion() && b.proportion() && finite(c.Mean) {
		c.padded = &padded
	}
	return c
}

// estimateOf returns a contrast with its interval at the confidence of the sweep.
func (s *Sweep) estimateOf(c contrast) Estimate {
	runs := c.n * s.runsPerObservation()
	return Estimate{runs, Number(c.Mean), Number(c.StdErr), c.interval(s.Confidence)}
}

// skewnessIn returns what the mean adds to the skewness of a sum of independent terms that has the
// given standard error.
func (o *observed) skewnessIn(stderr float64) float64 {
	values, share := slices.DeleteFunc(slices.Clone(o.values), math.IsNaN), o.units.StdErr()/stderr
	return share * share * share * stats.Skewness(values) / math.Sqrt(float64(o.units.N))
}

func (c contrast) interval(confidence float64) [2]Number {
	if c.padded == nil {
		low, high := c.SkewedInterval(confidence, c.skewness)
		reach := fp.Unfused((1 + maxWidening) * min(c.Mean-low, high-c.Mean)) // one side is Student's
		return [2]Number{Number(max(low, c.Mean-reach)), Number(min(high, c.Mean+reach))}
	}
	low, high := c.padded.Interval(confidence)
	return [2]Number{Number(max(min(low, c.Mean), -1)), Number(min(max(high, c.Mean), 1))}
}
