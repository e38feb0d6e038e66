package sim

import "github.com/simnode/simnode/internal/base/declared"

// ResultsInfo describes results that the scenario defines, rather than the model's code. The path
// of a result joins its keys with dots, as in wait.of.red.mean. The label "(any)" in a path stands
// for every label.
type ResultsInfo struct {
	// Own names the results that the user has defined, in the order written.
	Own []string
	// Units holds the units of results by path.
	Units map[string]string
	// Absent holds, by path, the results for a label that has not occurred in a run.
	Absent map[string]any
	// Sources lists, by path, the model's results from which a result is computed. The list is
	// empty for a result or group that describes no period, such as a count at the end.
	Sources map[string][]string
	// Shown has titles that depend on the scenario, and the series that get no plot.
	Shown declared.Shown[ResultTitle]
	// SkipShares, unless nil, makes the later runs of the program and of those reseeded from it
	// faster, by not measuring the shares of machines' time. Their other results stay the same.
	SkipShares declared.Skip
}

// DescribeResults declares that the scenario defines the model's results and tables, and describes
// the results to summaries and sweeps. It is for package platform.
func (b *Builder) DescribeResults(info ResultsInfo) {
	b.mustBeInSetup("DescribeResults")
	b.prog.resultsInfo = &info
}

// ResultsInfo returns what Builder.DescribeResults was given, or nil.
func (p *Program) ResultsInfo() *ResultsInfo { return p.resultsInfo }
