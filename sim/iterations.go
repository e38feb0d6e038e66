package sim

// Iterations describes a run that repeats one period, as in the search for an equilibrium. The
// summary, the report and the live view then name the iteration of each time and figure. The
// description affects no result.
type Iterations struct {
	Count int
	// Period is the length of an iteration. The last iteration lasts until the end of the run.
	Period Duration
	// Results and Series hold, by name, the iteration that a result or series covers, counted from
	// 1. Any other covers all iterations. In Results, a name such as "city" also stands for
	// "city.trips".
	Results, Series map[string]int
}

// DescribeIterations declares that the run consists of iterations. Parts of a model that repeat
// independently make a call each, and times are shown by the first call. A Count of 1 has no effect.
func (b *Builder) DescribeIterations(it Iterations) {
	b.mustBeInSetup("DescribeIterations")
	if it.Count < 1 || it.Period <= 0 {
		b.faultf("DescribeIterations needs a Count and a Period above 0, not %d and %v",
			it.Count, it.Period)
	} else if it.Count > 1 {
		b.prog.Layout.iterations = append(b.prog.Layout.iterations, it)
	}
}

// Iterations returns what Builder.DescribeIterations was given, in the order of the calls.
func (p *Program) Iterations() []Iterations { return p.Layout.iterations }
