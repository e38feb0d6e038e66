package sweep

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/sim"
)

// ratio names the two results whose sums over all runs make up an index. The mean of the runs' own
// ratios is another number, which gives a run with one event the weight of a run with many.
type ratio struct{ numerator, denominator string }

// ratiosOf returns the indices of a built-in model that are ratios of sums, by name.
func ratiosOf(m sim.Model) map[string]ratio {
	if m.Name != "grid" || !arithmetic.IsBuiltIn(m) {
		return nil
	}
	return map[string]ratio{"caidi": {"saidi", "saifi"}}
}

// isRatioTerm reports whether a row must keep a result because a ratio among the outputs needs it.
func (s *Sweep) isRatioTerm(result string) bool {
	for name, of := range s.ratios {
		if s.shows(name) && (result == of.numerator || result == of.denominator) {
			return true
		}
	}
	return false
}

// lacksRatioTerm reports whether a row has a ratio among the outputs, but not both of its terms.
func (s *Sweep) lacksRatioTerm(r Row) bool {
	for name, of := range s.ratios {
		if s.shows(name) && s.has(r, name) && !(s.has(r, of.numerator) && s.has(r, of.denominator)) {
			return true
		}
	}
	return false
}

// ratioRuns holds the terms of a ratio in the runs of a point.
type ratioRuns struct {
	ratio
	runs []ratioRun
}

type ratioRun struct {
	replication            int
	numerator, denominator float64
}

// newRatioRuns returns nil unless the output is a ratio of sums.
func (s *Sweep) newRatioRuns(output string) *ratioRuns {
	of, is := s.ratios[output]
	if !is {
		return nil
	}
	return &ratioRuns{ratio: of}
}

// add includes the next row of a point. It does nothing if t is nil.
func (t *ratioRuns) add(r Row) {
	if t == nil {
		return
	}
	run := ratioRun{r.Replication, number(r.output(t.numerator)), number(r.output(t.denominator))}
	if finite(run.numerator) && finite(run.denominator) {
		t.runs = append(t.runs, run)
	}
}

// linearised returns a value for each run such that the mean of the values is the ratio of the
// sums, and their spread is its error (the delta method). Intervals, differences and stopping can
// then treat the ratio like any mean. own sums up the ratios of the single runs.
func (t *ratioRuns) linearised(own *outputStats) *observed {
	var numerators, denominators float64
	for _, run := range t.runs {
		numerators += run.numerator
		denominators += run.denominator
	}
	o := &observed{outputStats: outputStats{paired: own.paired, previous: -1}}
	if denominators == 0 {
		return o
	}
	whole := numerators / denominators
	meanDenominator := denominators / float64(len(t.runs))
	for _, run := range t.runs {
		residual := run.numerator - fp.Unfused(whole*run.denominator)
		if math.Abs(residual) <= roundingShare*math.Abs(run.numerator) {
			residual = 0
		}
		o.observe(run.replication, whole+residual/meanDenominator)
	}
	o.runs.Min = own.runs.Min
	o.runs.Max = own.runs.Max
	return o
}

// settled returns the observations from which the output is estimated: o, unless it is a ratio.
func (o *observed) settled() *observed {
	if o.ratio == nil {
		return o
	}
	linear := o.ratio.linearised(&o.outputStats)
	linear.margins = o.margins
	linear.certain = o.certain
	return linear
}
