package gate

import (
	"errors"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/live/governor"
	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/sim"
)

// GovernorName stands for the governor in a Change and in an input. No participant can have that
// name. It sorts after theirs, so a change of the stretch does not alter the rank of their inputs.
const GovernorName = "~pace"

// Governor is the state of what changes the stretch of a paced run. It holds the fence as a
// participant does, but is none: nobody can call in its name, and no list shows it.
type Governor struct {
	governor.State
	// Next is the sequence number of its next change.
	Next uint64 `json:"next"`
	// Done is set once it has let the run go to its end.
	Done bool `json:"done,omitempty"`
}

// IsGoverned reports whether the run has a governor, or has had one.
func (s *State) IsGoverned() bool { return s != nil && s.Governor != nil }

// Governed returns the state for a run with a governor that starts or resumes at a time. The
// governor cannot take back the time that it has let pass before.
func (s *State) Governed(at sim.Time) *State {
	next := new(State)
	if s != nil {
		*next = *s
	}
	g := Governor{Next: 1}
	if next.Governor != nil {
		g = *next.Governor
	}
	g.Bound = max(g.Bound, at, next.Forgotten.Before)
	g.Done = false
	next.Governor = &g
	return next
}

// restoredGovernor returns the governor that has sent some of the inputs, or nil.
func restoredGovernor(at sim.Time, sent []sim.Input) *Governor {
	for _, in := range slices.Backward(sent) {
		if in.Participant == GovernorName && journal.IsStretch(&in) {
			g := &Governor{State: governor.State{Bound: max(at, in.Time)}}
			g.note(&in)
			return g
		}
	}
	return nil
}

func (g *Governor) note(in *sim.Input) {
	g.Factor, g.Since = int(in.Values[0].Whole), in.Time
	g.Next = in.Sequence + 1
}

// Change returns the change that applies a decision. A governor's first change states the factor
// even if that is 1. This marks the run's table of inputs, so that a replay adds no changes.
func (g *Governor) Change(d governor.Decision, end sim.Time) Change {
	c := Change{Participant: GovernorName, Next: g.Next, Bound: min(d.Bound, end)}
	if d.Factor != g.Factor && g.Bound < end {
		in := journal.Stretch(g.Bound, d.Factor)
		in.Participant, in.Sequence = GovernorName, g.Next
		c.Inputs = []sim.Input{in}
		c.Next++
	}
	if c.Bound == end {
		c.Bound, c.Gone = min(end, sim.Never-1), "the run may go to its end"
	}
	return c
}

// IsMereBound reports whether a change only raises the governor's bound.
func (c *Change) IsMereBound() bool {
	return c.Participant == GovernorName && len(c.Inputs) == 0 && c.Gone == "" && c.Forget == 0
}

// govern applies a change of the governor. Its inputs are few, and are taken even by a full journal.
func (s *State) govern(c Change) (*State, error) {
	if !s.IsGoverned() {
		return s, errors.New("the run has no governor")
	}
	next, g := *s, *s.Governor
	for _, in := range c.Inputs {
		switch {
		case in.Sequence < g.Next:
			continue
		case !journal.IsStretch(&in) || in.Time < g.Bound || g.Done:
			return s, fmt.Errorf("the stretch cannot change at %v, since the run may have passed that time", in.Time)
		}
		g.note(&in)
		next.add([]sim.Input{in})
	}
	g.Bound = max(g.Bound, c.Bound)
	g.Done = g.Done || c.Gone != ""
	next.Governor = &g
	return &next, nil
}

// governorsFence returns the earliest time at which the stretch can still change, or Never.
func (s *State) governorsFence() sim.Time {
	if !s.IsGoverned() || s.Governor.Done {
		return sim.Never
	}
	return s.Governor.Bound
}

// Role says what the governor has to do with the fence.
func (s *State) Role() governor.Role {
	switch {
	case !s.IsGoverned():
		return governor.Absent
	case s.governorsFence() < s.ParticipantsFence():
		return governor.Fencing
	}
	return governor.Beside
}
