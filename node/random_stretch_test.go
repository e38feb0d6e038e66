package node_test

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/sim"
)

// TestRandomModelsEqualReferenceWhenStretched does the same with periodic events and skipped
// steps, under a random journal of stretches.
func TestRandomModelsEqualReferenceWhenStretched(t *testing.T) {
	compareSeeds(t, 150, func(seed uint64) *recipe { return drawStretchRecipe(t, seed) })
}

// drawStretchRecipe adds changes of the stretch to a model with inputs, also at the times of other
// inputs, of turns and of one another.
func drawStretchRecipe(t testing.TB, seed uint64) *recipe {
	r := new(sim.NewRand(seed, 56))
	p := drawLayeredRecipe(seed)
	if p.Layers.Every > 0 && r.Bernoulli(0.5) {
		addInputs(t, p, r)
	} else {
		p = drawInputRecipe(t, seed)
	}
	grain := p.Step
	if l := p.Layers; l != nil && l.Every > 0 {
		l.Skips, grain = oneOf(r, 1, 2, 3, 3, 5, 5, 8, sim.MaxStretch), oneOf(r, l.Every, l.Every, p.Step)
	}
	p.Stretch = oneOf(r, 2, 3, 8, sim.MaxStretch)
	for i := range 1 + r.IntN(oneOf[int64](r, 4, 40)) {
		steps := sim.Time(grain) * sim.Time(r.IntN(int64(p.End)/int64(grain)+1))
		at := oneOf(r, 0, steps, steps, sim.Time(r.IntN(int64(p.End))), oneOf(r, p.Inputs...).Time)
		in := journal.Stretch(at, oneOf(r, 1, 1, 2, 3, 5, 20, sim.MaxStretch))
		in.Participant, in.Sequence = "aa", uint64(i+1)
		p.Inputs = append(p.Inputs, in)
	}
	return p
}

// stretchOfSteps returns the largest stretch that the steps of a program follow.
func stretchOfSteps(p *sim.Program) int64 {
	for _, part := range p.Declared().Stretch.Parts {
		if part.Name == "steps" {
			return int64(part.Most)
		}
	}
	return 1
}

// turnEvents holds the periodic events of a model that stretches.
type turnEvents [2]sim.Event[sim.None]

func (m *randomModel) declareTurns(b *sim.Builder) {
	if m.Stretch == 0 {
		return
	}
	m.inAnyOrder(b,
		func() { m.turns[0] = sim.DefineEvent[sim.None](b, "patrol", sim.Planned) },
		func() { m.turns[1] = sim.DefineEvent[sim.None](b, "scan", sim.System) },
	)
}

// handleTurns returns a function that, with a probability, begins an entity's turns anew or stops them.
func handleTurns[S any](m *randomModel, k sim.Kind[S], as func(*sim.Context, *S) agent) func(*sim.Context, *S, float64) {
	if m.Stretch == 0 {
		return func(*sim.Context, *S, float64) {}
	}
	var periodics [len(m.turns)]sim.Periodic[S]
	for _, i := range m.order(len(periodics)) {
		turnOf := func(s *S) *sim.Turn { return &coreOf(s).Turns[i] }
		periodics[i] = sim.DefinePeriodic(k, m.turns[i], max(m.Stretch>>i, 1), turnOf)
		sim.Handle(k, m.turns[i], func(c *sim.Context, s *S, _ sim.None) {
			a := as(c, s)
			if a.fold(uint64(turnOf(s).Since())); a.r.Bernoulli(0.2) {
				a.do(action(a.r.Pick(a.habits.Weights)))
			}
			periodics[i].Schedule(c, s, oneOf(a.r, m.Step, m.Step, a.pause()))
		})
	}
	return func(c *sim.Context, s *S, probability float64) {
		if !c.Rand().Bernoulli(probability) {
			return
		}
		switch r, p := c.Rand(), oneOf(c.Rand(), periodics[:]...); r.IntN(5) {
		case 0:
			p.Stop(c, s)
		case 1:
			p.Start(c, s, oneOf(r, 0, 1, m.Step, sim.Forever))
		default:
			p.Schedule(c, s, oneOf(r, m.Step, m.Step, sim.Forever))
		}
	}
}

func coreOf(state any) *core {
	switch s := state.(type) {
	case *rich:
		return &s.Core
	case *coded:
		return &s.Rich.Core
	}
	return state.(*core)
}

// markStretch queues a mark before all events of a time at which the stretch changes.
func (r *reference) markStretch(t sim.Time) {
	mark := refEvent{Message: sim.Message{Time: t, Seq: 1}} // the zero Ref must not cancel it
	if !slices.Contains(r.queue, mark) {
		r.push(mark)
	}
}

// lowerStretch handles such a mark: it sends an event to the entities whose periods get shorter.
func (r *reference) lowerStretch(t sim.Time) {
	declared := r.prog.Declared().Stretch
	if declared.Falls == nil {
		return
	}
	kinds := declared.Falls(int64(t))
	for _, e := range r.order {
		if kinds>>e.kind&1 != 0 && !e.gone {
			r.push(refEvent{sim.Message{Time: t, Key: sim.MakeKey(sim.System, e.id), Seq: uint64(declared.Event)}, e.id})
		}
	}
}
