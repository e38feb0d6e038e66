package sim

import "strings"

// Iterations describes a run that repeats one period, as in the search for an equilibrium. The
// summary, the report and the live view then name the iteration of each time and figure. Only
// OnlyLast affects results.
type Iterations struct {
	Count int
	// Period is the length of an iteration. The last iteration lasts until the end of the run.
	Period Duration
	// Results and Series hold, by name, the iteration that a result or series covers, counted from
	// 1. Any other covers all iterations, unless OnlyLast is set. In Results, a name such as "city"
	// also stands for "city.trips".
	Results, Series map[string]int
	// OnlyLast makes the iterations before the last the run's warm-up, unless the scenario gives a
	// longer one.
	OnlyLast bool `json:",omitempty"`
	// Throughout names the results, counters and samples that cover all iterations despite OnlyLast.
	Throughout []string `json:",omitempty"`
}

func (it *Iterations) startOfLast() Time { return Time(it.Period.Mul(int64(it.Count - 1))) }

// DescribeIterations declares that the run consists of iterations. Parts of a model that repeat
// independently make a call each, and times are shown by the first call. A Count of 1 has no effect.
func (b *Builder) DescribeIterations(it Iterations) {
	b.mustBeInSetup("DescribeIterations")
	if it.Count < 1 || it.Period <= 0 {
		b.faultf("DescribeIterations needs a Count and a Period above 0, not %d and %v",
			it.Count, it.Period)
	} else if it.Count > 1 {
		b.prog.Layout.iterations = append(b.prog.Layout.iterations, it)
		if it.OnlyLast {
			b.prog.WarmUp = max(b.prog.WarmUp, it.startOfLast())
		}
	}
}

// Iterations returns what Builder.DescribeIterations was given, in the order of the calls.
func (p *Program) Iterations() []Iterations { return p.Layout.iterations }

// followsWarmUp reports whether a result covers only a last iteration that starts after the warm-up.
func (p *Program) followsWarmUp(result string) bool {
	group, _, _ := strings.Cut(result, ".")
	for _, it := range p.Iterations() {
		covered, isListed := it.Results[result]
		if !isListed {
			covered = it.Results[group]
		}
		if covered == it.Count && p.WarmUp <= it.startOfLast() {
			return true
		}
	}
	return false
}
