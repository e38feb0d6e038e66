package node

import (
	"slices"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/sim"
)

// A job speculates only if it has one member. That member then runs all regions as one process
// does, within a window from the coordinator, and reports only what it has committed.

// Speculate implements control.Executor.
func (p *Part) Speculate(end sim.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if end == 0 && !p.speculative {
		return
	}
	p.window.speculativeEnd, p.speculative = end, end > 0
	if end > 0 {
		p.window.stride = max(end.Sub(min(p.slowest(), end))/2, 1)
	} else if p.changes {
		p.options.Wake()
	}
	p.changed()
}

// Speculated implements control.Executor.
func (p *Part) Speculated() control.Speculated {
	p.mu.Lock()
	defer p.mu.Unlock()
	reached := p.committed
	if p.pacing.hold {
		reached = max(reached, p.ranAheadTo, slices.Max(p.bounds), slices.Max(p.promises.made))
	}
	s := control.Speculated{Counts: p.speculation, Reached: reached, Promising: choice.MaySpeculate(p.w.prog)}
	if s.Promising && p.w.regions > 1 {
		s.Lookahead = p.w.apart
	} else if s.Promising {
		s.Lookahead = p.w.lookahead
	}
	return s
}

// inRounds implements grantSource.
func (p *Part) inRounds() bool { return p.failure == nil && p.slowest() < p.window.speculativeEnd }

// runRounds implements grantSource. It speculates until the next report is due, or it is preempted.
func (p *Part) runRounds(worker int) bool {
	floor := p.slowest()
	end := min(p.window.speculativeEnd, p.w.fence(), floor.Add(p.window.stride))
	if !p.inRounds() || !p.isQuiet() || floor >= end {
		return false
	}
	var passed func(sim.Time)
	if !p.workersStarted { // no timer preempts a Turn
		passed = func(sim.Time) { p.preempt() }
	}
	p.leadRounds(worker, floor, end, passed, func() { p.committed = p.rounds.reached })
	return true
}
