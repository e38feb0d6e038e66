package sweep

import (
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/results/timeshares"
	"github.com/simnode/simnode/sim"
)

// The shares of time that a model's machines spend in each activity are outputs only if the sweep
// names them. Seven for each machine would crowd out the other results, and soon exceed maxOutputs.

// allShares is a hidden output, which marks a row that has the shares of every machine.
const allShares = timeshares.Result + "." + resultpath.ByLabel + "." + resultpath.AnyLabel

// namesAllShares reports whether sweep.outputs has the name of the whole group. A target or the
// goal of a fit must be one number.
func (s *Sweep) namesAllShares() bool {
	const name = timeshares.Result
	return slices.Contains(s.Outputs, name) && !s.isTarget(name) && (s.Fit == nil || s.Fit.Output != name)
}

// skipUnreadShares spares the runs a measurement of shares that no row would keep. A fork is left
// alone, since it continues the gauges of its checkpoint.
func (s *Sweep) skipUnreadShares(described *sim.ResultsInfo) {
	if described == nil || described.SkipShares == nil || s.fork != nil {
		return
	}
	readsShares := func(name string) bool {
		return strings.Contains(name, timeshares.Result) || strings.Contains(name, timeshares.SeriesPrefix)
	}
	if !slices.ContainsFunc(s.wanted, readsShares) && !slices.ContainsFunc(s.followed, readsShares) {
		described.SkipShares()
	}
}

// isShare tells the shares from the results of a Go model that has chosen the same names.
func (s *Sweep) isShare(output string) bool {
	return timeshares.IsShare(output) && compat.IsPlatforms(s.Template.Model)
}

// names reports whether the sweep names an output, by itself or with all shares.
func (s *Sweep) names(output string) bool {
	return slices.Contains(s.wanted, output) ||
		(timeshares.IsShare(output) && !standsForAnyLabel(output) && s.namesAllShares())
}

// has reports whether a row has what one of the wanted names stands for.
func (s *Sweep) has(r Row, name string) bool {
	_, has := r.Outputs[name]
	if !has && name == timeshares.Result && s.namesAllShares() {
		_, has = r.Outputs[allShares]
	}
	return has
}

// takeShares removes the shares from a run's results, and returns those that the sweep names.
func (s *Sweep) takeShares(results map[string]any) map[string]any {
	if timeshares.Read(results[timeshares.Result]) == nil {
		return nil
	}
	shares := map[string]any{}
	flatten(shares, timeshares.Result, results[timeshares.Result])
	delete(results, timeshares.Result)
	maps.DeleteFunc(shares, func(name string, _ any) bool { return !s.names(name) })
	if s.namesAllShares() {
		shares[allShares] = nil
	}
	return shares
}
