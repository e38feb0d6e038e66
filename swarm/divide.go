package swarm

import (
	"cmp"
	"math/bits"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

// The blocks of the layout are the roots of a swarm that divides. A full block cuts itself into
// parts, and keeps the first. No block knows all others: each knows its neighbours, and a root knows
// its parts, to which it passes on what comes from farther away.
//
// A block asks its root to divide it after its turns. The root spawns the new parts, and sends the
// news to the block and its neighbours. They all follow it after their next turns, so that everyone
// sends to the same blocks at any time.

const (
	// fullBlock is the number of agents from which a block divides, for each dimension beyond one.
	fullBlock = 4000
	// crowded is the number of agents in a block from which a run advises division.
	crowded = 30_000
	// A run advises against division once a chain of cuts has a link for each agentsPerLink agents.
	// An empty block costs a fraction of an agent, so the advice comes before the chain costs much.
	agentsPerLink = 16
	// fullSample is the number of agents of a full block by which its cut is chosen.
	fullSample = 80
	// mostLevels limits the cuts of one division to what fits an event.
	mostLevels = 10
)

// division is what a block stores if its swarm divides.
type division struct {
	Box  box
	Root sim.EntityID
	// IDStep is the difference between the IDs of the agents that are born here.
	IDStep uint64
	// Neighbours holds the other blocks within twice the reach.
	Neighbours []part
	// News holds the divisions that take effect after the next turns.
	News []tree
	// Tree holds the parts of a root, and Parts is their number once the news has taken effect.
	Tree  tree
	Parts uint64
}

// request asks a root to divide a block. Only the first of the parts has its entity yet.
type request struct {
	Box        box
	Cuts       tree
	Neighbours []sim.EntityID
}

// becomeRoot gives a block of the layout what it needs to divide.
func (s *Swarm[S]) becomeRoot(c *sim.Context, d *division) {
	l := &s.layout
	*d = division{Box: l.box(s.numberOf(c)), Root: c.Self(), Tree: tree{{Block: c.Self()}}, Parts: 1}
	_, d.IDStep = s.idsOfPart(1)
	for _, id := range l.appendBlocks(nil, s.first, d.Box.grown(3*l.reach)) {
		if other := l.box(int(id - s.first)); id != c.Self() && l.areNeighbours(d.Box, other) {
			d.Neighbours = append(d.Neighbours, part{id, other})
		}
	}
}

// idsOfPart returns the IDs for the agents that are born in the nth part of a root, as an offset
// from the root's first and a step. Their low bits hold the length of n, and then its digits.
func (s *Swarm[S]) idsOfPart(n uint64) (offset, step uint64) {
	const lengthBits = 5
	roots, digits := uint64(s.layout.count()), uint64(bits.Len64(n)-1)
	return roots * (digits + (n-1<<digits)<<lengthBits), roots << (digits + lengthBits)
}

// considerDividing asks the root to divide the block if that is full.
func (s *Swarm[S]) considerDividing(c *sim.Context, t *Turn[S]) {
	if len(t.next)+len(t.born) < s.full {
		return
	}
	sample := s.sampleOf(t.owned, t.next, t.born)
	r := request{Box: t.owned, Cuts: s.cut(tree{{}}, 0, sample, mostLevels)}
	if len(r.Cuts) == 1 {
		return
	}
	r.Cuts[r.Cuts.firstPart()].Block = c.Self()
	for _, p := range t.extra.Division.Neighbours {
		r.Neighbours = append(r.Neighbours, p.Block)
	}
	s.events.divide.Send(c, t.extra.Division.Root, s.untilNext(c)/4, r)
}

func (s *Swarm[S]) sampleEvery() int { return max(1, s.full/fullSample) }

// sampleOf returns the positions of a few of the agents in a box.
func (s *Swarm[S]) sampleOf(in box, lists ...[]Agent[S]) (sample [][3]float64) {
	for _, list := range lists {
		for i := 0; i < len(list); i += s.sampleEvery() {
			if at := &list[i].Position; in.contains(at) {
				sample = append(sample, coordinates(*at))
			}
		}
	}
	return sample
}

// cut cuts part i of a tree, which holds the sample, until no part is full or all are too narrow.
func (s *Swarm[S]) cut(t tree, i int, sample [][3]float64, levels int) tree {
	if len(sample)*s.sampleEvery() < s.full || levels == 0 {
		return t
	}
	axis, at, ok := s.layout.chooseCut(sample)
	if !ok {
		return t
	}
	below := len(t)
	t[i] = node{Axis: int8(axis), At: at, Below: int32(below)}
	t = append(t, node{}, node{})
	n := slices.IndexFunc(sample, func(x [3]float64) bool { return x[axis] >= at })
	t = s.cut(t, below, sample[:n], levels-1)
	return s.cut(t, below+1, sample[n:], levels-1)
}

// chooseCut returns a cut through the middle of a sample, across the axis on which that is widest,
// and leaves the sample sorted along that axis. It fails if the parts would be so narrow that they
// mostly copy agents to each other. The outer tenths do not count, so strays change nothing.
func (l *layout) chooseCut(sample [][3]float64) (axis int, at float64, ok bool) {
	sortAlong := func(axis int) (low, high float64) {
		slices.SortStableFunc(sample, func(a, b [3]float64) int { return cmp.Compare(a[axis], b[axis]) })
		return sample[len(sample)/10][axis], sample[len(sample)-1-len(sample)/10][axis]
	}
	widest := 0.0
	for i := range l.axes {
		if low, high := sortAlong(i); high-low > widest {
			axis, widest = i, high-low
		}
	}
	low, high := sortAlong(axis)
	at = min(max(sample[len(sample)/2][axis], low+l.reach), high-l.reach)
	return axis, at, widest > 3*l.reach && at > low
}

// adviseDividing warns of a crowded block that division would help.
func (s *Swarm[S]) adviseDividing(c *sim.Context, own []Agent[S]) {
	if _, _, ok := s.layout.chooseCut(s.sampleOf(around(sim.Vec{}, maxCoordinate), own)); ok {
		c.Advise(warning.Markf(warning.Speed, s.spec.Name,
			"a block of swarm %s holds more than %d agents, which is slow and keeps "+
				"workers idle: unless the crowd migrates, set Spec.Blocks to swarm.Dividing in a new run, whose "+
				"results then differ as with another seed", s.spec.Name, crowded))
	}
}

// adviseFixedBlocks warns if a root has a long chain of cuts above a block that divides. That takes
// a crowd that keeps moving into the newest part, or one that grows in only one direction.
func (s *Swarm[S]) adviseFixedBlocks(c *sim.Context, parts tree, divided box) {
	if parts.depthAt(divided.low) > max(s.total, s.full)/agentsPerLink {
		c.Advise(warning.Markf(warning.Speed, s.spec.Name,
			"the blocks of swarm %s divide in a long chain. If its agents migrate, swarm.Dividing does not pay, "+
				"since they leave empty blocks behind that make each step slower: remove Spec.Blocks in a new run, "+
				"whose results then differ as with another seed", s.spec.Name))
	}
}

// divide is the handler of a request at a root.
func (s *Swarm[S]) divide(c *sim.Context, root *richBlock[S], r request) {
	d := &root.Extra.Division
	s.adviseFixedBlocks(c, d.Tree, r.Box)
	r.Cuts.walk(0, r.Box, func(n *node, owned box) {
		if n.Block != 0 {
			return
		}
		d.Parts++
		child := richBlock[S]{
			Block: block[S]{Shape: root.Block.Shape, Initial: root.Block.Initial, Started: true},
			Extra: extra[S]{Ranges: root.Extra.Ranges, Division: division{Box: owned, Root: d.Root}},
		}
		offset, step := s.idsOfPart(d.Parts)
		child.Block.NextID = s.firstBornID(s.numberOf(c)) + offset
		child.Extra.Division.IDStep = step
		at := c.Position()
		if c.CanSpawnAnywhere() {
			at = s.layout.positionOfPart(s.numberOf(c), d.Parts, owned)
		}
		n.Block = sim.Spawn(c, s.richBlocks, at, child)
	})
	listeners := append(r.Neighbours, r.Cuts.divided(), d.Root)
	slices.Sort(listeners)
	for _, to := range slices.Compact(listeners) {
		s.events.news.Send(c, to, s.untilNext(c), r.Cuts)
	}
}

// followNews applies the divisions of the block and of those that it knows.
func (s *Swarm[S]) followNews(c *sim.Context, t *Turn[S]) {
	d := &t.extra.Division
	if len(d.News) == 0 {
		return
	}
	known := append(d.Neighbours, part{c.Self(), d.Box})
	var heirs []part
	for _, cuts := range d.News {
		d.Tree = d.Tree.grafted(cuts)
		i := slices.IndexFunc(known, func(p part) bool { return p.Block == cuts.divided() })
		if i < 0 {
			continue // a far part of this root
		}
		parts := cuts.parts(known[i].Box)
		if parts[0].Block == c.Self() {
			d.Box, heirs = parts[0].Box, parts[1:]
		}
		known = slices.Replace(known, i, i+1, parts...)
	}
	for _, heir := range heirs {
		s.events.neighbours.Send(c, heir.Block, s.untilNext(c), s.layout.neighboursOf(heir, known))
	}
	d.Neighbours, d.News = s.layout.neighboursOf(part{c.Self(), d.Box}, known), nil
	t.owned, t.guide.isBuilt = d.Box, false
}

// forward is the handler at a root of agents that have gone beyond the neighbours of their block.
func (s *Swarm[S]) forward(c *sim.Context, root *richBlock[S], l letter[Agent[S]]) {
	t := s.borrow(c, root.state())
	defer s.release(t)
	var parts route
	for i := range l.Items {
		a := &l.Items[i]
		if !parts.from.contains(&a.Position) {
			t.routeToParts(c, &parts, a.Position)
		}
		t.parcels.addForEach(parts.to, l.From, a)
	}
	t.parcels.send(func(to sim.EntityID, agents []Agent[S]) {
		s.events.parcel.Send(c, to, l.Due.Sub(c.Now()), agents)
	})
}

// partsIn returns the parts of a root that overlap an area, also across the seams of a torus.
func (t *Turn[S]) partsIn(c *sim.Context, area box) []sim.EntityID {
	l, parts := &t.swarm.layout, t.extra.Division.Tree
	whole := l.box(t.swarm.numberOf(c))
	t.laps = append(l.appendLaps(t.laps[:0], area), sim.Vec{})
	t.receivers = t.receivers[:0]
	for _, lap := range t.laps {
		if there := area.shifted(lap.Times(-1)); there.overlaps(&whole) {
			t.receivers = parts.appendParts(t.receivers, t.trail.lowestOver(parts, &there), &there)
		}
	}
	slices.Sort(t.receivers)
	return slices.Compact(t.receivers)
}
