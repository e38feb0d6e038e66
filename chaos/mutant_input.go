package chaos

import (
	"slices"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/control"
)

// updates brings the journal of a task up to a gate.
func (m *Mutant) updates(g *gate.State, s *task) {
	if m == nil || m.extend == nil {
		g.Update(s.prog.Journal)
		return
	}
	inputs := g.Since(s.inputsSeen)
	s.inputsSeen += len(inputs)
	m.extend(s.prog.Journal, inputs, g.Fence())
}

// logged returns the command that the log applies in place of c.
func (m *Mutant) logged(c control.Command, s *control.State) control.Command {
	if m != nil && m.command != nil {
		return m.command(c, s)
	}
	if m == nil || m.take == nil || c.Take == nil {
		return c
	}
	take := *c.Take
	take.Change.Inputs = slices.Clone(take.Change.Inputs)
	m.take(&take.Change, s.Job(take.Job).Gate.Find(take.Change.Participant))
	c.Take = &take
	return c
}

// shown returns the state as a coordinator sees it.
func (m *Mutant) shown(s *control.State) *control.State {
	if m == nil || (m.gate == nil && m.show == nil) {
		return s
	}
	seen := *s
	seen.Jobs = nil
	for _, job := range s.Jobs {
		j := *job
		if m.gate != nil {
			j.Gate = m.gate(job)
		} else {
			m.show(&j)
		}
		seen.Jobs = append(seen.Jobs, &j)
	}
	return &seen
}
