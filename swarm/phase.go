package swarm

import "github.com/simnode/simnode/sim"

// phase is a part of each step in which all agents take a turn.
type phase[S any] struct {
	// acts holds the function of each kind.
	acts [MaxKinds]func(*Turn[S], *Agent[S])
	// stage is that of the turns.
	stage stage
}

// stage numbers the occasions in a step on which agents act, so that each has its own random
// streams. The turns of a phase are followed by these three.
type stage int

const (
	fieldsAnswer stage = 1 + iota
	agentsJudge
	agentsAnswer
	stagesPerPhase
)

// AddPhase adds a phase to the end of every step, in which the agents take another turn. They then
// see what the phases before it have done. acts holds a function for each kind, in the order of
// Spec.Kinds. A kind whose function is nil or missing does nothing.
func (s *Swarm[S]) AddPhase(b *sim.Builder, name string, acts ...func(t *Turn[S], a *Agent[S])) {
	if len(acts) > len(s.spec.Kinds) {
		fail("phase %s of swarm %s has %d functions for %d kinds: pass one for each kind",
			name, s.spec.Name, len(acts), len(s.spec.Kinds))
	}
	p := &phase[S]{stage: stage(s.phases) * stagesPerPhase}
	copy(p.acts[:], acts)
	s.phases++

	define := func(suffix string) sim.Phase {
		s.moments = append(s.moments, sim.DefinePhase(b, s.spec.Name+"."+name+suffix))
		return s.moments[len(s.moments)-1]
	}
	if len(s.ranges) > 1 {
		s.blocks.onPhase(define(".look"), func(c *sim.Context, b state[S]) { s.lookAfar(c, b, p) })
	}
	s.blocks.onPhase(define(""), func(c *sim.Context, b state[S]) { s.takeTurns(c, b, p) })
	if s.hasClaims {
		s.blocks.onPhase(define(".settle"), s.settle)
	}
}

// untilNext returns the time until the blocks next act together. From one such moment it is at least
// four lookaheads, so a quarter of it suffices for an event. At the start it may be a single one.
func (s *Swarm[S]) untilNext(c *sim.Context) sim.Duration {
	next := sim.Never
	for _, moment := range s.moments {
		next = min(next, moment.Next(c))
	}
	return next.Sub(c.Now())
}

// sitsOut reports whether a block has nothing to do at a moment of a phase. It may be empty. Or an
// edit has added the moment to a step whose agents were already on their way to the next one.
func (s *Swarm[S]) sitsOut(c *sim.Context, b state[S], turns stage) bool {
	if b.extra == nil {
		return turns > 0 && (len(b.Parcels) == 0 || len(b.Parcels[0]) > 0)
	}
	isEmpty := len(b.Agents) == 0 && len(b.Parcels) == 0 && len(b.Division.News) == 0
	return c.Now() < b.Due || (isEmpty && s.divides())
}

// noteDue tells sitsOut for when the block has dispatched its agents.
func (t *Turn[S]) noteDue(c *sim.Context, due sim.Time) {
	if t.extra != nil {
		t.extra.Due = due
	} else if due < t.swarm.moments[0].Next(c) {
		t.block.Parcels = [][]Agent[S]{nil}
	}
}
