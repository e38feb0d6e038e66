package chaos

import "github.com/simnode/simnode/sim"

// style makes the random model use one of the ways in which members avoid waiting for each other.
// The zero value uses none.
type style uint8

const (
	// stepping adds steps, whose phase adds to a total and reads it.
	stepping style = iota + 1
	// watching leaves the queries to an event of their own, and sends nothing.
	watching
	// nearby expects sends to stay nearby, which most of them do.
	nearby
)

func (p *randomParams) drawStyle(r *stream) {
	hasSpace := p.space.Kind != sim.NoSpace
	switch x := r.n(8); {
	case x == 0:
		p.style = stepping
		p.limits.Lookahead = min(p.limits.Lookahead, 30*sim.Millisecond)
	case x == 1 && hasSpace && !p.takesInputs:
		p.style = watching
	case x < 4 && hasSpace && !p.limits.LocalSends:
		p.style = nearby
		if p.space.Kind != sim.Earth { // on a long strip, some members are no neighbours
			p.space.Bounds.Max.X *= 40
		}
	}
}

func (m *randomDefs) declareStyle(b *sim.Builder) {
	switch m.style {
	case stepping:
		b.SetSteps(m.step, sim.AllAtOnce)
		total := sim.DefineStepTotal(b, "levels", "1", "the levels of all walkers")
		sim.OnPhase(m.walker, sim.DefinePhase(b, "count"), func(c *sim.Context, s *personState) {
			total.Add(c, float64(s.Level)+c.Rand().Float64())
			s.fold(uint64(1000 * total.Previous(c).Sum))
		})
	case watching:
		m.gaze = sim.DefineEvent[sim.None](b, "gaze", sim.State)
		for _, k := range []sim.Kind[personState]{m.walker, m.post} {
			sim.Handle(k, m.gaze, func(c *sim.Context, s *personState, _ sim.None) { m.look(c, s) })
			k.SetWatching(m.gaze)
		}
	case nearby:
		b.ExpectNearbySends(m.limits.Range)
	}
}

// sendsFar reports whether an entity may now send to one that it does not see.
func (m *randomDefs) sendsFar(c *sim.Context) bool {
	switch m.style {
	case watching:
		return false
	case nearby:
		return c.Rand().Bernoulli(0.01)
	}
	return !m.limits.LocalSends
}
