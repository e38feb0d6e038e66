package chaos

import (
	"slices"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

// inputMutants returns the mutants that only seeds with participants can catch.
func inputMutants() []*Mutant {
	return []*Mutant{
		{Name: "a member loses an input", extend: func(j *sim.Journal, inputs []sim.Input, fence sim.Time) {
			j.Extend(inputs[min(len(inputs), 1):], fence)
		}},
		{Name: "a member takes an input twice", extend: func(j *sim.Journal, inputs []sim.Input, fence sim.Time) {
			j.Extend(append(inputs, inputs[:min(len(inputs), 1)]...), fence)
		}},
		{Name: "simultaneous inputs keep the order of the log", extend: func(j *sim.Journal, inputs []sim.Input, fence sim.Time) {
			for i := range inputs {
				inputs[i].Participant, inputs[i].Sequence = "", uint64(j.Extended()+i)
			}
			j.Extend(inputs, fence)
		}},
		{Name: "a member is a tick ahead of the fence", extend: func(j *sim.Journal, inputs []sim.Input, fence sim.Time) {
			j.Extend(inputs, fence.Add(1))
		}},
		{Name: "a member moves its fence only with an input", extend: func(j *sim.Journal, inputs []sim.Input, fence sim.Time) {
			if len(inputs) > 0 {
				j.Extend(inputs, fence)
			}
		}},
		{Name: "the log acknowledges an input that it drops", take: func(c *gate.Change, _ *gate.Participant) {
			c.Inputs = c.Inputs[:len(c.Inputs)/2]
		}},
		{Name: "the log takes a repeat for new inputs", take: func(c *gate.Change, p *gate.Participant) {
			if c.Forget != 0 || c.Next != p.Next {
				return
			}
			c.Inputs = slices.DeleteFunc(c.Inputs, func(in sim.Input) bool { return in.Time < p.Bound })
			for i := range c.Inputs {
				c.Inputs[i].Sequence = c.Next
				c.Next++
			}
		}},
		{Name: "a roll-over loses its segment", take: func(c *gate.Change, _ *gate.Participant) { c.Segment = "" }},
		{Name: "a coordinator grants beyond the fence", gate: func(*control.Job) *gate.State { return nil }},
		{Name: "a coordinator does not wait for participants to leave", gate: func(j *control.Job) *gate.State {
			if j.Gate != nil && !slices.ContainsFunc(j.Gate.Participants, func(p gate.Participant) bool { return p.Gone == "" && p.Bound < sim.Time(30*sim.Second) }) {
				return nil // no program ends later
			}
			return j.Gate
		}},
		{Name: "the floor at the fence is left out", send: func(p *process, m control.Message) control.Message {
			f, ok := m.(*control.Floor)
			if !ok {
				return m
			}
			if x := p.w.truth.jobs[f.Epoch].wanted; f.At == x.fence() && p.coord.StatusOf(x.job).Saving == 0 {
				return nil
			}
			return m
		}},
	}
}
