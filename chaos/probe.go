package chaos

import (
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
)

// probe sits between a process's message loop and its state machines. It passes all messages to the
// invariant checks and lets the mutant alter them.
type probe struct{ *process }

// Step implements nodeloop.Agent.
func (p probe) Step(now time.Duration, in control.Input) []control.Output {
	switch v := in.(type) {
	case control.Applied:
		p.exec.state = v.State
		p.exec.follow()
	case control.Heard:
		p.hearing = &v
		s := p.exec.task
		if m, ok := v.Message.(*control.Assume); ok && s != nil && m.Epoch == s.job.Epoch {
			p.term = max(p.term, m.Term)
			s.truth.assumed(m.Term)
		}
		in = p.w.mutant.heard(p.process, v)
	}
	outputs := p.agent.Step(now, in)
	p.hearing = nil
	return p.inspect(outputs)
}

// StepAll implements nodeloop.Coordinator.
func (p probe) StepAll(now time.Duration, ins []control.Input) (outputs []control.Output) {
	if p.w.settings.batched {
		return p.coordinate(now, ins)
	}
	for i := range ins {
		outputs = append(outputs, p.coordinate(now, ins[i:i+1])...)
	}
	return outputs
}

// coordinate passes inputs to the coordinator in one step.
func (p probe) coordinate(now time.Duration, ins []control.Input) []control.Output {
	p.tell(ins)
	for i, in := range ins {
		switch v := in.(type) {
		case control.Heard:
			p.w.truth.noteHeard(p.process, v)
			ins[i] = p.w.mutant.heard(p.process, v)
		case control.Applied:
			ins[i] = control.Applied{State: p.w.mutant.shown(v.State)}
		}
	}
	outputs := p.coord.StepAll(now, ins)
	for _, out := range outputs {
		if proposal, ok := out.(control.Propose); ok {
			p.w.checkProposal(p.process, proposal.Command)
		}
	}
	return p.inspect(outputs)
}

// inspect passes the messages among outputs to the trace and the checks, and then lets the mutant
// alter or drop them. The result reuses the memory of outputs.
func (p probe) inspect(outputs []control.Output) []control.Output {
	kept := outputs[:0]
	for _, out := range outputs {
		s, ok := out.(control.Send)
		if !ok {
			kept = append(kept, out)
			continue
		}
		to := p.w.byName(s.To)
		if to < 0 {
			p.w.fail("%s sends a message to %q, which is not a node", p.boot, s.To)
			continue
		}
		p.w.traceMessage(p.process, to, s.Message)
		p.w.truth.sent(p.process, to, s.Message)
		if p.w.mutant.sendsToAny() {
			s.Boot = ""
		}
		if s.Message = p.w.mutant.sends(p.process, s.Message); s.Message != nil {
			kept = append(kept, s)
		}
	}
	return kept
}
