package swarm

import (
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/prefetch"
	"github.com/simnode/simnode/sim"
)

// block is the state of an entity that runs the agents in one block of the space.
type block[S any] struct {
	Shape shape
	// Agents holds those that last acted or were born here, wherever they are now. Between events,
	// each agent is in this list of exactly one block.
	Agents []Agent[S]
	// Parcels holds copies of the agents of other blocks that are now in this one or in sight of it.
	// In a plain swarm, an empty first one means that another phase of this step is to follow.
	Parcels [][]Agent[S]
	// NextID is for the next agent that is born here.
	NextID uint64
	// Initial holds, by kind, the agents that the block creates at the start.
	Initial []share
	// Started is set once it has created them.
	Started bool
}

// extra is what a block also stores if its swarm divides, or has far-sighted kinds or claims. The
// blocks of a plain swarm lack it, because a state is part of the digest.
type extra[S any] struct {
	// Ranges holds the Swarm.ranges by which the block has asked for agents.
	Ranges []float64
	// Seen holds the agents that have come in answer.
	Seen [][]Agent[S]
	// Due is the time for which the block has last dispatched its agents.
	Due      sim.Time
	Claims   claims[S]
	Division division
}

// richBlock is the state of a block unless its swarm is plain.
type richBlock[S any] struct {
	Block block[S]
	Extra extra[S]
}

// state points at the state of a block of either type.
type state[S any] struct {
	*block[S]
	// extra is nil in a plain swarm.
	*extra[S]
}

func (b *block[S]) state() state[S] { return state[S]{block: b} }

func (b *richBlock[S]) state() state[S] { return state[S]{&b.Block, &b.Extra} }

// numberOf returns the number of a block in the layout. For one that was spawned, it is only a hash.
func (s *Swarm[S]) numberOf(c *sim.Context) int { return int(c.Self() - s.first) }

// ownedBy returns the positions of the agents whose turns a block runs.
func (s *Swarm[S]) ownedBy(c *sim.Context, b state[S]) box {
	if s.divides() {
		return b.Division.Box
	}
	return s.layout.box(s.numberOf(c))
}

// checkStored refuses the edits of a model that a stored block cannot follow.
func (s *Swarm[S]) checkStored(b state[S]) {
	const remedy = "undo that change, or start a new run"
	for kind, k := range s.spec.Kinds {
		stored := 0
		if kind < len(b.Initial) {
			stored = b.Initial[kind].Of
		}
		if stored != k.Count {
			fail("the run started with %d agents of kind %s, but its Count is now %d: %s",
				stored, k.Name, k.Count, remedy)
		}
	}
	switch name := s.spec.Name; {
	case b.Shape.Sight != s.layout.Sight || (b.extra != nil && !slices.Equal(b.Ranges, s.ranges)):
		fail("a sight in swarm %s has changed, and its stored blocks hold copies for the old one: %s", name, remedy)
	case b.Shape != s.layout.shape || (b.extra != nil && s.divides() != (b.Division.IDStep > 0)):
		fail("swarm %s was stored with other blocks, so Spec.Blocks or the space has changed: %s", name, remedy)
	}
}

// borrow returns working memory for a handler of a block, which must give it to s.release.
func (s *Swarm[S]) borrow(c *sim.Context, b state[S]) *Turn[S] {
	s.checkStored(b)
	t := s.turns.Get().(*Turn[S])
	t.block, t.extra = b.block, b.extra
	t.owned = s.ownedBy(c, b)
	t.guide.isBuilt = false
	t.trail = t.trail[:0]
	return t
}

func (s *Swarm[S]) release(t *Turn[S]) {
	t.block, t.extra = nil, nil
	t.context = nil
	s.turns.Put(t)
}

// begin prepares a block for its agents to act. The step is -1 at the start.
func (s *Swarm[S]) begin(c *sim.Context, b state[S], step int64, at stage) *Turn[S] {
	t := s.borrow(c, b)
	t.context = c.Restricted("an agent of a swarm is no entity; use its Position and its Turn")
	t.streams = new(sim.NewRand(s.salt+uint64(at)<<32, sim.EntityID(step))).Uint64()
	c.RestartStream(t.streams - uint64(s.numberOf(c))) // below those of the agents
	t.dice = dice(c.Rand().Uint64())
	t.outlook = nil
	t.next, t.born = t.next[:0], t.born[:0]
	return t
}

// takeTurns is the handler of a phase.
func (s *Swarm[S]) takeTurns(c *sim.Context, b state[S], p *phase[S]) {
	if s.sitsOut(c, b, p.stage) {
		return
	}
	t := s.begin(c, b, c.Step(), p.stage)
	own := t.gather()
	if own > crowded && !s.divides() {
		s.adviseDividing(c, t.seen[:own])
	}
	t.runAll(own, &p.acts)
	if s.hasClaims {
		s.sendClaims(c, t, p)
		s.finish(c, t) // the agents leave once the claims are settled
	} else {
		s.dispatch(c, t)
	}
}

// gather fills the outlooks, and returns the number of agents that the block owns.
func (t *Turn[S]) gather() (own int) {
	l := &t.swarm.layout
	owned, visible := t.owned, t.owned.grown(l.reach)
	t.laps = l.appendLaps(t.laps[:0], visible)
	seen, others := t.seen[:0], t.others[:0]
	for _, list := range append(t.block.Parcels, t.block.Agents) {
		for i := range list {
			a := &list[i]
			if owned.contains(&a.Position) {
				seen = append(seen, *a)
			} else if visible.contains(&a.Position) {
				others = append(others, *a)
			}
			for _, lap := range t.laps {
				if at := a.Position.Plus(lap); visible.contains(&at) {
					others = append(others, Agent[S]{a.key, at, a.State})
				}
			}
		}
	}
	t.block.Parcels = nil
	t.seen, t.others = append(seen, others...), others
	t.outlooks[0].reset(t.seen)
	if len(t.outlooks) > 1 {
		t.gatherAfar(seen)
	}
	return len(seen)
}

// runAll lets the block's own agents take their turns, in a random order.
func (t *Turn[S]) runAll(own int, acts *[MaxKinds]func(*Turn[S], *Agent[S])) {
	defer t.nameAgent()
	t.order = sized(t.order, own)
	if terms := len(t.swarm.spec.Terms); terms > 0 {
		t.sums = sized(t.sums, own*(terms+1))
	}
	for i := range t.order {
		t.order[i] = int32(i)
	}
	t.dice.shuffle(t.order)
	sights := t.swarm.sights
	for turn, i := range t.order {
		t.prefetch(t.order[min(turn+1, own-1)])
		a := &t.seen[i]
		t.self, t.sight = i, &sights[a.Kind()]
		t.outlook = &t.outlooks[t.sight.outlook]
		t.next = append(t.next, *a)
		t.run(acts[a.Kind()])
	}
}

// prefetch fetches what an agent needs for its turn, which the random order has pushed out of the cache.
func (t *Turn[S]) prefetch(agent int32) {
	first, size := uintptr(unsafe.Pointer(&t.seen[agent])), unsafe.Sizeof(t.seen[0])
	sums := first
	if terms := len(t.swarm.spec.Terms); terms > 0 {
		sums = uintptr(unsafe.Pointer(&t.sums[int(agent)*(terms+1)]))
	}
	prefetch.Four(first, first+size-1, sums, sums+16)
}

// finish stores the agents after they have acted, and counts them.
func (s *Swarm[S]) finish(c *sim.Context, t *Turn[S]) {
	b, n := t.block, len(t.next)+len(t.born)
	if n > cap(b.Agents) || n < cap(b.Agents)/2 { // memory follows the crowds that come and go
		b.Agents = make([]Agent[S], 0, n+n/16)
	}
	b.Agents = append(append(b.Agents[:0], t.next...), t.born...)

	for kind, change := range t.growth[:len(s.spec.Kinds)] {
		if change != 0 {
			s.population.Add(c, kind, float64(change))
			t.growth[kind] = 0
		}
	}
	s.release(t)
}
