package spotcheck

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/sim"
)

// Member is a process that is about to run its share of a job.
//
// Members exchange states and events as bytes, so all members of an epoch must have the same
// declarations. The job's sample names one process that has the sample's declarations, its holder.
// No member runs until the holder is a member too, and the declarations can change only while the
// holder is not.
type Member struct {
	declarations *Declarations
	// processes identifies the members of the epoch, and self is among them.
	processes []string
	self      string
}

// NewMember returns member me of the given processes, which has the program p.
func NewMember(p *sim.Program, processes []string, me int) *Member {
	return &Member{declarations: declarationsOf(p), processes: processes, self: processes[me]}
}

// Step is what a member has to do about its job's sample.
type Step int

const (
	// Work means that the member may run events.
	Work Step = iota
	// Hold means that the member must log the same sample, with itself as the holder.
	Hold
	// Compare means that the member must pass Scenario.Check, and log the new sample.
	Compare
	// Replace is Compare for a member with other declarations. The member should let others go
	// first, so that one edited node does not take the job from the rest.
	Replace
)

// Next returns the member's next step, or an error as from Scenario.Check. logged is the job's
// sample, or nil.
func (m *Member) Next(logged *Sample) (Step, error) {
	if logged.IsBlank() {
		return Compare, nil
	}
	held := slices.Contains(m.processes, logged.Holder)
	edits, err := logged.Declarations.editsTo(m.declarations)
	switch {
	case err != nil:
		return 0, refuse(fmt.Errorf("%w; the run is from %v", err, logged.author()))
	case len(edits) > 0 && held:
		return 0, refuse(fmt.Errorf("on this node %s, but all nodes of a job need the same "+
			"declarations, and the job runs with %v", edits[0], logged.author()))
	case len(edits) > 0:
		return Replace, nil
	case !logged.hasBuild(version.Build()):
		return Compare, nil
	case !held:
		return Hold, nil
	}
	return Work, nil
}

// Holding returns a copy of s whose holder is the member.
func (m *Member) Holding(s *Sample) *Sample {
	held := *s
	held.Holder = m.self
	held.Declarations = m.declarations
	return &held
}
