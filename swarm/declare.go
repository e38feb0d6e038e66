package swarm

import "github.com/simnode/simnode/sim"

// blocks is the kind of a swarm's entities, whichever type their state has.
type blocks[S any] struct {
	set     sim.KindSet
	add     func(at sim.Vec, b block[S]) sim.EntityID
	onPhase func(p sim.Phase, h func(*sim.Context, state[S]))
	each    func(f *sim.Final, visit func(*block[S]))
}

// events holds the events between blocks. A swarm declares only those that it needs.
type events[S any] struct {
	parcel sim.Event[[]Agent[S]]

	look sim.Event[letter[box]]
	seen sim.Event[[]Agent[S]]

	claims sim.Event[letter[claim[S]]]
	judge  sim.Event[sim.None]
	prizes sim.Event[[]prize[S]]
	takes  *sim.AgentClaims

	divide     sim.Event[request]
	news       sim.Event[tree]
	neighbours sim.Event[[]part]
	forward    sim.Event[letter[Agent[S]]]
}

// declare declares the blocks, their events, and the first phase.
func (s *Swarm[S]) declare(b *sim.Builder) {
	if !s.divides() && !s.hasClaims && len(s.ranges) == 1 {
		declareBlocks(s, b, (*block[S]).state, func(plain block[S]) block[S] { return plain })
	} else {
		s.richBlocks = declareBlocks(s, b, (*richBlock[S]).state, func(plain block[S]) richBlock[S] {
			return richBlock[S]{plain, extra[S]{Ranges: s.ranges}}
		})
		s.declareExtraEvents(b)
	}
	var names []string
	var steps []func(*Turn[S], *Agent[S])
	for _, k := range s.spec.Kinds {
		names, steps = append(names, k.Name), append(steps, k.Step)
	}
	s.AddPhase(b, "step", steps...)
	s.population = sim.DefineLabeledGauge(b, s.spec.Name, "agents", "agents, by kind", names)
}

// declareBlocks declares the kind of the blocks, whose state is a B.
func declareBlocks[S, B any](
	s *Swarm[S], b *sim.Builder, stateOf func(*B) state[S], from func(block[S]) B,
) sim.Kind[B] {
	kind := sim.DefineKind[B](b, s.spec.Name, "holds the agents in a block of the space")
	blockOf := func(of *B) *block[S] { return stateOf(of).block }
	s.blocks = blocks[S]{
		set: kind.Set(),
		add: func(at sim.Vec, plain block[S]) sim.EntityID { return sim.Add(kind, at, from(plain)) },
		onPhase: func(p sim.Phase, h func(*sim.Context, state[S])) {
			sim.OnPhase(kind, p, func(c *sim.Context, of *B) { h(c, stateOf(of)) })
		},
		each: func(f *sim.Final, visit func(*block[S])) {
			sim.Each(f, kind, func(_ sim.EntityID, of *B) { visit(blockOf(of)) })
		},
	}
	sim.OnStart(kind, func(c *sim.Context, of *B) { s.start(c, stateOf(of)) })
	s.events.parcel = sim.DefineEvent[[]Agent[S]](b, s.spec.Name+".parcel", sim.Interaction)
	sim.Handle(kind, s.events.parcel, func(_ *sim.Context, to *B, agents []Agent[S]) {
		blockOf(to).Parcels = append(blockOf(to).Parcels, agents)
	})
	sim.Condense(kind, func(of *B) *B { return new(from(block[S]{Agents: s.condense(blockOf(of).Agents)})) })
	show(&s.spec, kind, blockOf)
	return kind
}

func (s *Swarm[S]) declareExtraEvents(b *sim.Builder) {
	e := &s.events
	if s.divides() {
		b.ExpectDivision()
		e.divide = declareEvent(s, b, "divide", s.divide)
		e.forward = declareEvent(s, b, "forward", s.forward)
		e.news = declareEvent(s, b, "news", func(_ *sim.Context, to *richBlock[S], cuts tree) {
			to.Extra.Division.News = append(to.Extra.Division.News, cuts)
		})
		e.neighbours = declareEvent(s, b, "neighbours", func(_ *sim.Context, to *richBlock[S], all []part) {
			to.Extra.Division.Neighbours = all
		})
	}
	if len(s.ranges) > 1 {
		e.look = declareEvent(s, b, "look", s.answerLook)
		e.seen = declareEvent(s, b, "seen", func(_ *sim.Context, to *richBlock[S], agents []Agent[S]) {
			to.Extra.Seen = append(to.Extra.Seen, agents)
		})
	}
	if s.hasClaims {
		e.claims = declareEvent(s, b, "claims", s.receiveClaims)
		e.prizes = declareEvent(s, b, "prizes", receivePrizes[S])
		e.judge = sim.DefineEvent[sim.None](b, s.spec.Name+".blocks.judge", sim.Planned)
		sim.Handle(s.richBlocks, e.judge, s.judge)
		e.takes = sim.DefineAgentClaims(s.richBlocks, s.spec.Name+".blocks.takes", s.answerTakes)
	}
}

func declareEvent[S, P any](
	s *Swarm[S], b *sim.Builder, name string, h func(*sim.Context, *richBlock[S], P),
) sim.Event[P] {
	event := sim.DefineEvent[P](b, s.spec.Name+".blocks."+name, sim.Interaction)
	sim.Handle(s.richBlocks, event, h)
	return event
}
