package swarm

import (
	"cmp"
	"iter"
	"slices"
)

// outlook holds the agents that a block can see with one sight, as the last phase left them. The
// first are the block's own. It indexes them only once an agent looks around.
type outlook[S any] struct {
	agents   []Agent[S]
	index    index
	order    gridOrder
	hasIndex bool
	// summed has a bit for each kind whose agents have their sums.
	summed uint64
}

func (o *outlook[S]) reset(agents []Agent[S]) {
	o.agents = agents
	o.hasIndex, o.summed = false, 0
}

func (o *outlook[S]) buildIndex(s *Swarm[S], sight float64) {
	ix, agents := &o.index, o.agents
	ix.dims = len(s.layout.axes)
	ix.cells = sized(ix.cells, len(agents))
	g := gridOver(agents, ix.dims, sight)
	for i := range ix.cells {
		ix.cells[i] = g.cellAt(&agents[i].Position)
	}
	ix.rows, ix.mask = rowsOf(ix.rows, g.columns, g.layer, g.hasLayers), -1
	ix.count(g.cells)
	o.order.rows = o.order.rows[:0]

	if g.isWide && ix.isCrowded() {
		if !s.divides() {
			o.order.cells = append(o.order.cells[:0], ix.cells...)
			o.order.rows = append(o.order.rows, ix.rows...)
		}
		f := foldFor(agents[len(agents)/2].Position, len(agents), ix.dims, sight)
		for i := range ix.cells {
			ix.cells[i] = f.cellAt(&agents[i].Position)
		}
		ix.rows, ix.mask = rowsOf(ix.rows, f.nextRow, f.nextLayer, ix.dims == 3), f.cells-1
		ix.count(f.cells)
	}
	place(ix, agents, len(s.spec.Terms))
	o.hasIndex = true
}

// Near yields copies of the other agents that were within sight when the phase began, as they were
// then. Their order is random. On a torus, the position of one across a seam lies beyond that
// seam, so that differences of positions are right.
func (t *Turn[S]) Near() iter.Seq[Agent[S]] {
	return func(yield func(Agent[S]) bool) {
		near := t.shuffledNeighbours()
		seen := t.outlook.agents
		for _, i := range near {
			if !yield(seen[i]) {
				return
			}
		}
	}
}

// CountNear returns the number of agents that Near yields, and is faster.
func (t *Turn[S]) CountNear() int {
	if t.near == nil {
		t.findNeighbours()
	}
	return len(t.near)
}

// lookAround returns the outlook of the current agent, with its index.
func (t *Turn[S]) lookAround() *outlook[S] {
	if t.outlook == nil || !t.outlook.hasIndex {
		t.prepareOutlook()
	}
	return t.outlook
}

func (t *Turn[S]) prepareOutlook() {
	switch {
	case t.outlook != nil:
		t.outlook.buildIndex(t.swarm, t.swarm.ranges[t.sight.outlook])
	case t.block.Started:
		fail("an agent cannot look around in Kind.Answer or Kind.Claimed: do that in its turn")
	default:
		fail("an agent has no neighbours yet in Kind.Start: look around in Kind.Step")
	}
}

func (t *Turn[S]) findNeighbours() {
	o := t.lookAround()
	ix := &o.index
	hidden := ix.aim(t.self, &o.agents[t.self].Position, t.sight.squared)
	t.near = ix.found[:ix.search()]
	ix.reveal(hidden)
	t.nearDice, t.isShuffled = t.dice, false
	t.dice.skip(len(t.near))
}

func (t *Turn[S]) shuffledNeighbours() []int32 {
	if t.near == nil {
		t.findNeighbours()
	}
	if !t.isShuffled {
		if order := &t.outlook.order; len(order.rows) > 0 {
			order.restore(t.near, t.self)
		}
		t.nearDice.shuffle(t.near)
		t.isShuffled = true
	}
	return t.near
}

// sight is how the agents of a kind look around.
type sight struct {
	metres, squared float64
	// outlook is an index in Swarm.ranges. It is above 0 for a far-sighted kind.
	outlook int
}

// sightsOf returns the sight of each kind, and the range of each outlook. A range serves all sights
// down to its half. The first is the shortest.
func sightsOf[S any](spec *Spec[S]) (sights []sight, ranges []float64) {
	var all []float64
	for _, k := range spec.Kinds {
		metres := cmp.Or(k.Sight, spec.Sight)
		sights = append(sights, sight{metres: metres, squared: metres * metres})
		all = append(all, metres)
	}
	slices.Sort(all)
	shortest := all[0]
	ranges = []float64{shortest}
	for _, metres := range all {
		if metres > 2*shortest {
			shortest = metres
			ranges = append(ranges, metres)
		}
		ranges[len(ranges)-1] = metres
	}
	for i := range sights {
		sights[i].outlook, _ = slices.BinarySearch(ranges, sights[i].metres)
	}
	return sights, ranges
}
