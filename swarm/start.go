package swarm

import (
	"unsafe"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim"
)

// Setup draws only how many agents start in each block. The blocks create them, so no process ever
// holds the whole population.

// share is a range of the IDs of a kind's initial agents.
type share struct {
	First, Count uint64
	// Of is the number of those agents in all blocks.
	Of int
}

// addBlocks adds the blocks of the layout.
func (s *Swarm[S]) addBlocks(b *sim.Builder) {
	left := make([]share, len(s.spec.Kinds))
	first := uint64(1)
	for kind, k := range s.spec.Kinds {
		left[kind] = share{first, uint64(k.Count), k.Count}
		first += uint64(k.Count)
	}
	r, blocks := b.Stream("swarm "+s.spec.Name), s.layout.count()
	for number := range blocks {
		state := block[S]{Shape: s.layout.shape, NextID: s.firstBornID(number)}
		for kind, ids := range left {
			n := binomial(r, ids.Count, 1/float64(blocks-number))
			state.Initial = append(state.Initial, share{ids.First, n, ids.Of})
			left[kind] = share{ids.First + n, ids.Count - n, ids.Of}
		}
		at := s.layout.position(number)
		if s.divides() {
			at = s.layout.scatter(number, 1)
		}
		id := s.blocks.add(at, state)
		if number == 0 {
			s.first = id
		}
	}
	b.SetSeats(s.first, blocks, s.layout.seat)
	b.ExpectBlocks(declared.Blocks{Kind: uint64(s.blocks.set), SeatOfPart: s.layout.seatOfPart, SeatsOver: s.seatsOver})
	b.ExpectAgents(s.total, s.agentBytes())
}

// firstBornID returns the ID of the first agent that is born in a block of the layout.
func (s *Swarm[S]) firstBornID(number int) uint64 { return uint64(s.total + 1 + number) }

// agentBytes estimates the memory for an agent of an even swarm: its row, the spare room of its
// block, and the copies for other blocks, which are held both as events and as parcels.
func (s *Swarm[S]) agentBytes() int {
	viewers := 1.0
	for _, a := range s.layout.axes {
		viewers = fp.Unfused(viewers * min(1+2*s.layout.reach/a.width, float64(a.blocks)))
	}
	size := int(unsafe.Sizeof(Agent[S]{}))
	return size + size/16 + int(float64(2*size)*(viewers-1))
}

// binomial returns how many of n uniform numbers are below p. It draws the one that is expected to
// be next to p, which decides for all on one side (D. Knuth, The Art of Computer Programming, 3.4.1).
func binomial(r *sim.Rand, n uint64, p float64) (below uint64) {
	for n > 0 && p < 1 {
		rank := min(uint64(float64(n)*p)+1, n)
		before, after := r.Gamma(float64(rank), 1), r.Gamma(float64(n+1-rank), 1)
		if x := before / (before + after); x < p {
			below += rank
			n, p = n-rank, (p-x)/(1-x)
		} else {
			n, p = rank-1, p/x
		}
	}
	return below + n
}

func (s *Swarm[S]) start(c *sim.Context, b state[S]) {
	if b.Started {
		return // it is a part of a block that has divided
	}
	if s.divides() {
		s.becomeRoot(c, &b.Division)
	}
	t := s.begin(c, b, -1, 0)
	t.create(s.layout.place(s.numberOf(c)))
	s.dispatch(c, t)
}

// create creates the initial agents of the block in a place of the layout.
func (t *Turn[S]) create(place [3]int) {
	defer t.nameAgent()
	s := t.swarm
	positions := *t.Rand() // each agent replaces the block's stream
	for kind, ids := range t.block.Initial {
		t.growth[kind] += int(ids.Count)
		for id := ids.First; id < ids.First+ids.Count; id++ {
			var at [3]float64
			for i := range s.layout.axes {
				a := &s.layout.axes[i]
				at[i] = positions.Uniform(a.edge(place[i]), a.edge(place[i]+1))
			}
			t.next = append(t.next, Agent[S]{key: keyOf(id, kind), Position: vec(at)})
			t.run(s.spec.Kinds[kind].Start)
		}
	}
}
