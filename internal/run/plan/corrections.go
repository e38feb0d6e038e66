package plan

import (
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/scenario"
)

// Decide is compat.Decide for the stored work of the plan's scenario that has the sample was.
// hasRolled is set if the journal of that work has rolled over.
func (p *Plan) Decide(was *spotcheck.Sample, hasRolled bool) compat.Decision {
	if was.IsBlank() {
		return compat.Decision{}
	}
	stored := was.Stored(p.Model, scenario.BundledCorrections(p.Bundle))
	stored.IsUnrepeatable = stored.IsUnrepeatable || hasRolled
	return compat.Decide(stored, p.Program)
}

// IsAffected reports whether a correction of simnode can affect the stored work that has the sample
// was. The hash of that work's scenario, its declarations and its start may then all differ from
// the plan's.
func (p *Plan) IsAffected(was *spotcheck.Sample) bool {
	return p.Decide(was, false).Action != compat.Continue
}
