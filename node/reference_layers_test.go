package node_test

import (
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/lots"
	"github.com/simnode/simnode/sim"
)

// The reference has one copy of each tile, and queues an event for each activation.

// openPhase queues the activations of the next phase before t if all earlier events have run.
func (r *reference) openPhase(t sim.Time) {
	steps := &r.prog.Steps
	for {
		phase, at := steps.NextPhase(r.phasesFrom)
		if at >= min(t, r.end) || len(r.queue) > 0 && r.queue[0].Time <= at {
			return
		}
		r.phasesFrom = at + 1
		if !r.runsStep(int64(at) / int64(steps.Every)) {
			continue
		}
		for _, e := range r.order {
			if rank := uint64(e.id); !e.gone && r.hasTurn(e.id, e.kind, phase, at) {
				if steps.Activation == sim.OneAfterAnother {
					rank = lots.Draw(r.prog.LotSeed(at), rank)
				}
				r.push(refEvent{sim.Message{Time: at, Key: sim.PhaseKey(rank), Seq: uint64(steps.Phases[phase].Event)}, e.id})
			}
		}
	}
}

// hasTurn reports whether an entity takes part in an entry of the phases, which runs at a time.
func (r *reference) hasTurn(id sim.EntityID, kind uint16, entry int, at sim.Time) bool {
	phases := r.prog.Steps.Phases
	var own []int // the entries of the phase in which the kind acts
	for i, p := range phases {
		if p.Event == phases[entry].Event && p.Kinds>>kind&1 != 0 {
			own = append(own, i)
		}
	}
	if len(own) <= 1 {
		return slices.Contains(own, entry)
	}
	began := at.Add(phases[own[0]].Offset - phases[entry].Offset)
	return own[lots.Batch(r.prog.LotSeed(began), uint64(id))] == entry
}

// hasTurnAhead reports whether a phase has begun, and a later batch of it would activate an entity.
func (r *reference) hasTurnAhead(id sim.EntityID, kind uint16) bool {
	phases := r.prog.Steps.Phases
	next, at := r.prog.Steps.NextPhase(max(r.phasesFrom, r.msg.Time))
	for i := next; i > 0 && i < len(phases) && phases[i].Event == phases[i-1].Event; i++ {
		if r.hasTurn(id, kind, i, at.Add(phases[i].Offset-phases[next].Offset)) {
			return true
		}
	}
	return false
}

// stepFactor returns how far the steps stretch at the start of one.
func (r *reference) stepFactor(step int64) int64 {
	factor := int64(1)
	for _, in := range r.stretches {
		if int64(in.Time) <= step*int64(r.prog.Steps.Every) {
			factor = in.Values[0].Whole
		}
	}
	return min(factor, r.stepStretch)
}

// runsStep reports whether a step is due, or must run because a change has left too long a gap.
func (r *reference) runsStep(step int64) bool {
	factor := r.stepFactor(step)
	lastDue, nextDue := step, step
	for lastDue%r.stepFactor(lastDue) != 0 {
		lastDue--
	}
	for nextDue%factor != 0 {
		nextDue++
	}
	return lastDue == step || (factor != r.stepFactor(step-1) && nextDue-lastDue > r.stepStretch)
}

// sinceLastStep gives Context.SinceLastStep its meaning. It is 0 without steps.
func (r *reference) sinceLastStep(now sim.Time) sim.Duration {
	every := r.prog.Steps.Every
	if every == 0 {
		return 0
	}
	since := every
	for step := int64(now)/int64(every) - 1; step > 0 && !r.runsStep(step); step-- {
		since += every
	}
	return since
}

// applyWrites applies the writes that become visible before t.
func (r *reference) applyWrites(t sim.Time) {
	r.ctx.Seal()
	for {
		first := t
		for _, p := range r.patches {
			first = min(first, p.Visible)
		}
		for _, ch := range r.changes {
			first = min(first, ch.Visible)
		}
		if first == t {
			return
		}
		r.ctx.Apply(first, extract(&r.patches, func(p sim.Patch) bool { return p.Visible == first }),
			extract(&r.changes, func(ch sim.Change) bool { return ch.Visible == first }))
	}
}

// extract removes and returns the elements of a list that match.
func extract[T any](list *[]T, match func(T) bool) []T {
	taken := slices.DeleteFunc(slices.Clone(*list), func(x T) bool { return !match(x) })
	*list = slices.DeleteFunc(*list, match)
	return taken
}

func (r *reference) Kind() uint16 { return r.self.kind }

func (r *reference) Self() (uint16, unsafe.Pointer, *sim.Vec) {
	return r.self.kind, r.self.state.At(0), &r.self.motion.From
}

func (r *reference) Post(to sim.EntityID, d sim.Duration, key uint64, event uint16, b sim.Body) uint64 {
	e := r.ents[to]
	if r.require(e != nil || to >= 1<<60, "never existed"); d == 0 && e != nil && !e.gone {
		r.countInstant(e)
	}
	r.self.seq++
	seq := r.self.seq<<16 | uint64(event)
	r.push(refEvent{sim.Message{Time: r.msg.Time.Add(d), Key: key, Seq: seq, Body: b}, to})
	return seq
}

func (r *reference) MissTile(uint32)       { panic("the reference holds every tile") }
func (r *reference) TouchTile(uint32)      {}
func (r *reference) Change(ch *sim.Change) { r.changes = append(r.changes, *ch) }

func (r *reference) Patch(p sim.Patch) {
	p.Shared = true
	r.patches = append(r.patches, p)
}
