package sim

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
)

// The warm-up is hidden from setup and handlers, so that it cannot change a digest. Only the
// recorder and the results know it.

// remarks holds what a model has said about its results while computing them.
type remarks struct {
	warnings []string
	// wholeRun names the results that include the warm-up.
	wholeRun []string
	// reviewed is set by Final.WholeRun, even if that names no result.
	reviewed bool
}

// WarmUp returns the time from which the statistics count: the scenario's warm_up, or 0. In a
// sweep of forks it is by default the time of the checkpoint.
func (f *Final) WarmUp() Time {
	if f.Program == nil {
		return 0
	}
	return f.Program.WarmUp
}

// Period returns the time that the statistics cover, from the warm-up to the end. Divide a count by
// it to get a rate. It is 0 if the run has stopped within the warm-up.
func (f *Final) Period() Duration { return max(f.End.Sub(f.WarmUp()), 0) }

// WholeRun names the results that include the warm-up, since entities have added them up in their
// states. A run with a warm-up lists the names in a warning. If the results read states, agents or
// a total of DefineTotal without a call of WholeRun, such a run warns that any result may include
// the warm-up. A call without names says that none does.
func (f *Final) WholeRun(results ...string) {
	f.remarks.reviewed = true
	for _, name := range results {
		if f.WarmUp() > 0 && f.Program.followsWarmUp(name) {
			continue
		}
		if !slices.Contains(f.remarks.wholeRun, name) {
			f.remarks.wholeRun = append(f.remarks.wholeRun, name)
		}
	}
}

// LaterWarmUp is for a model whose handlers observe nothing before a time that a parameter gives,
// such as params.warmup. It returns the later of that time and WarmUp, from which the results then
// count. The run fails if the parameter overrules the scenario's warm_up.
func (f *Final) LaterWarmUp(param string, own Time) Time {
	if 0 < f.WarmUp() && f.WarmUp() < own && !f.countsFromFork() {
		f.Warn(warning.Refused, param,
			"the model's results are collected from %v, since %s is later than warm_up (%v): set %s to 0 s",
			own, param, f.WarmUp(), param)
	}
	return max(own, f.WarmUp())
}

// countsFromFork reports whether the warm-up is the past that a fork shares with the other forks.
func (f *Final) countsFromFork() bool {
	return f.WarmUp() > 0 && f.WarmUp() == Time(f.Program.origin.At)
}

// Warnf is Warn with the code "other", and without a subject.
func (f *Final) Warnf(format string, args ...any) { f.Warn(warning.Other, "", format, args...) }

// Warn tells the user why a result may mislead, such as that it leaves out customers who were still
// waiting. The warning appears in the run's summary, and beside the verdicts of a sweep. The
// functions for pictures and files may call it too.
//
// A scenario accepts warnings by their code and subject, and a sweep groups them by these. The code
// is one of the manual's, such as "still-waiting", or any other word, which gets the prefix "model-".
// The subject names what the warning is about, without figures, and may be empty.
func (f *Final) Warn(code, subject, format string, args ...any) {
	f.warning.Lock()
	defer f.warning.Unlock()
	if text := warning.Markf(code, subject, format, args...); !slices.Contains(f.remarks.warnings, text) {
		f.remarks.warnings = append(f.remarks.warnings, text)
	}
}

// Warnings returns the warnings since the last call of Program.Results.
func (f *Final) Warnings() []string { return slices.Clone(f.remarks.warnings) }

// resultsAfterWarmUp is Results for a program with a warm-up.
func (p *Program) resultsAfterWarmUp(f *Final) (map[string]any, error) {
	if f.Period() == 0 {
		f.Warn(warning.ShortRun, "warm_up",
			"the run stopped at %v, before the end of its warm-up at %v, so no statistics "+
				"were collected", f.End, p.WarmUp)
	}
	if p.results == nil {
		return nil, nil
	}
	f.hasReadSums.Store(false) // The reviews of package sim have read states too.
	results, err := p.results(f)
	uncounted := "the warm-up"
	if f.countsFromFork() {
		uncounted = "the time before the checkpoint"
	}
	switch {
	case len(f.remarks.wholeRun) > 0:
		f.Warn(warning.WarmUp, "results",
			"these results cover the whole run, including %s: %s",
			uncounted, strings.Join(f.remarks.wholeRun, ", "))
	case f.hasReadSums.Load() && !f.remarks.reviewed:
		f.Warn(warning.WarmUp, "results",
			"model %s computes results from the states of its entities or from a total of "+
				"DefineTotal, which may include %s: compute those from series, or declare them with Final.WholeRun",
			p.Model.Name, uncounted)
	}
	return results, err
}
