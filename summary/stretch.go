package summary

import (
	"github.com/simnode/simnode/internal/live/stretched"
)

// Stretch says when a run has stretched its periods or skipped steps, and how much detail that has
// cost. Times are simulated seconds. It has these fields:
//
//	Largest   int      the largest factor
//	Share     float64  the share of the run that was stretched
//	KnownFrom float64  0, unless the changes before that time may be missing
//	Parts     each with its Name, its Largest factor and the estimated share GivenUp
//	Spans     each with From, To and Factor
type Stretch = stretched.Account

// addStretch sets Stretch. Its warning is added before all others, so that no limit hides it.
func (r Run) addStretch(s *Summary) {
	s.Stretch = stretched.Of(r.Scenario.Program, r.Outcome.End)
	s.AddWarnings(s.Stretch.Warning())
}

// keptFullDetail reports whether the run was allowed to stretch, and has not.
func (r Run) keptFullDetail(s *Summary) bool {
	return s.Stretch == nil && r.Scenario.Program.Declared().Stretch.Most() > 1
}
