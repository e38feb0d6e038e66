package swarm

import (
	"math"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// block is the state of an entity that runs the agents in one block of the space.
type block[S any] struct {
	Shape shape
	// Agents holds those that last acted or were born here, wherever they are now. Between steps,
	// each agent is in this list of exactly one block.
	Agents []Agent[S]
	// Parcels holds copies of the agents of other blocks that are now in this one or in sight of it.
	Parcels [][]Agent[S]
	// NextID is for the next agent that is born here.
	NextID uint64
	// Initial holds, by kind, the agents that the block creates at the start.
	Initial []share
	// Started is set once it has created them.
	Started bool
}

func (s *Swarm[S]) numberOf(c *sim.Context) int { return int(c.Self() - s.first) }

// checkStored refuses the edits of a model that a stored block cannot follow.
func (s *Swarm[S]) checkStored(b *block[S]) {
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
	if b.Shape != s.layout.shape {
		fail("swarm %s was stored with %+v, but now has %+v: %s",
			s.spec.Name, b.Shape, s.layout.shape, remedy)
	}
}

// begin prepares the turns of a block in a step, which is -1 for the start.
func (s *Swarm[S]) begin(c *sim.Context, b *block[S], step int64) *Turn[S] {
	s.checkStored(b)
	t := s.turns.Get().(*Turn[S])
	t.block = b
	t.context = c.Restricted("an agent of a swarm is no entity; use its Position and its Turn")
	t.streams = new(sim.NewRand(s.salt, sim.EntityID(step))).Uint64()
	c.RestartStream(t.streams - uint64(s.numberOf(c))) // below those of the agents
	t.dice = dice(c.Rand().Uint64())
	t.self = nil
	t.next, t.born = t.next[:0], t.born[:0]
	return t
}

func (s *Swarm[S]) step(c *sim.Context, b *block[S]) {
	t := s.begin(c, b, c.Step())
	own := t.gather(s.numberOf(c))
	t.buildIndex()
	t.order = sized(t.order, own)
	for i := range t.index.sorted {
		if agent := t.index.sorted[i].agent; int(agent) < own {
			t.order[agent] = int32(i)
		}
	}
	t.dice.shuffle(t.order)
	kinds := s.spec.Kinds
	for _, i := range t.order {
		t.self = &t.index.sorted[i]
		a := &t.seen[t.self.agent]
		t.next = append(t.next, *a)
		t.take(kinds[a.key%MaxKinds].Step)
	}
	s.finish(c, t)
}

// gather fills t.seen, and returns the number of agents that the block owns.
func (t *Turn[S]) gather(number int) (own int) {
	l := &t.swarm.layout
	owned, visible := l.box(number, 0), l.box(number, l.reach)
	t.laps = l.appendLaps(t.laps[:0], number)
	t.seen, t.others = t.seen[:0], t.others[:0]
	for _, list := range append(t.block.Parcels, t.block.Agents) {
		for i := range list {
			a := &list[i]
			if owned.contains(&a.Position) {
				t.seen = append(t.seen, *a)
			} else if visible.contains(&a.Position) {
				t.others = append(t.others, *a)
			}
			for _, lap := range t.laps {
				if at := a.Position.Plus(lap); visible.contains(&at) {
					t.others = append(t.others, Agent[S]{a.key, at, a.State})
				}
			}
		}
	}
	t.block.Parcels = nil
	own = len(t.seen)
	t.seen = append(t.seen, t.others...)
	return own
}

func (t *Turn[S]) buildIndex() {
	l := &t.swarm.layout
	t.index.added = sized(t.index.added, len(t.seen))
	points, hasZ := t.index.added, len(l.axes) == 3
	for i := range t.seen {
		at := &t.seen[i].Position
		points[i] = point{x: at.X, y: at.Y, agent: int32(i)}
		if hasZ {
			points[i].z = at.Z
		}
	}
	t.index.build(l.Sight)
}

// finish stores the agents after their turns, and sends copies to the blocks that need them.
func (s *Swarm[S]) finish(c *sim.Context, t *Turn[S]) {
	number := s.numberOf(c)
	t.next = append(t.next, t.born...)
	inner := s.layout.box(number, -s.layout.reach)
	for i := range t.next {
		if a := &t.next[i]; !inner.contains(&a.Position) {
			s.wrap(a)
			t.viewers = s.layout.appendViewers(t.viewers[:0], a.Position)
			for _, to := range t.viewers {
				if to != number {
					t.post.add(to, a)
				}
			}
		}
	}
	t.block.store(t.next)

	// Parcels arrive just before the next turns, so that regions wait only once in a step.
	delay := s.phase.Next(c).Sub(c.Now())
	perParcel := sim.MaxPayload/int(unsafe.Sizeof(Agent[S]{})) - 1
	for i, to := range t.post.receivers {
		for agents := range slices.Chunk(t.post.parcels[i], perParcel) {
			s.parcel.Send(c, s.first+sim.EntityID(to), delay, agents)
		}
	}
	t.post.clear()

	for kind, change := range t.growth[:len(s.spec.Kinds)] {
		if change != 0 {
			s.population.Add(c, kind, float64(change))
			t.growth[kind] = 0
		}
	}
	t.block, t.context = nil, nil
	s.turns.Put(t)
}

// wrap checks an agent's position, and brings it into a torus.
func (s *Swarm[S]) wrap(a *Agent[S]) {
	at, axes := &a.Position, s.layout.axes
	if !(math.Abs(at.X)+math.Abs(at.Y)+math.Abs(at.Z) < maxCoordinate) {
		fail("agent %d of kind %s has the position %v: its coordinates must be finite, and below %g m",
			a.ID(), s.spec.Kinds[a.Kind()].Name, *at, maxCoordinate)
	}
	at.X, at.Y = axes[0].wrap(at.X), axes[1].wrap(at.Y)
	if len(axes) == 3 {
		at.Z = axes[2].wrap(at.Z)
	}
}

// store keeps a block's memory close to what its agents need, while crowds come and go.
func (b *block[S]) store(agents []Agent[S]) {
	if n := len(agents); n > cap(b.Agents) || n < cap(b.Agents)/2 {
		b.Agents = make([]Agent[S], 0, n+n/16)
	}
	b.Agents = append(b.Agents[:0], agents...)
}

// post sorts agents by the blocks that receive them.
type post[S any] struct {
	// receivers is in the order of first use, and parcels has the same order.
	receivers []int
	parcels   [][]Agent[S]
	// places holds the index of each receiver.
	places map[int]int
}

func (p *post[S]) add(to int, a *Agent[S]) {
	i, isKnown := p.places[to]
	if !isKnown {
		if p.places == nil {
			p.places = map[int]int{}
		}
		i = len(p.receivers)
		p.places[to] = i
		p.receivers = append(p.receivers, to)
		if i == len(p.parcels) {
			p.parcels = append(p.parcels, nil)
		}
		p.parcels[i] = p.parcels[i][:0]
	}
	p.parcels[i] = append(p.parcels[i], *a)
}

func (p *post[S]) clear() {
	p.receivers = p.receivers[:0]
	clear(p.places)
}
