package swarm

import "github.com/simnode/simnode/sim"

// areNeighbours reports whether two boxes are within twice the reach. Both blocks must agree on
// that, so even its rounding is symmetric.
func (l *layout) areNeighbours(a, b box) bool {
	both := a.joined(b)
	for i, axis := range l.axes {
		along := func(v sim.Vec) float64 { return coordinates(v)[i] }
		gap := max(along(a.low)-along(b.high), along(b.low)-along(a.high))
		if axis.periodic {
			gap = min(gap, axis.length-(along(both.high)-along(both.low)))
		}
		if gap > 2*l.reach+2*l.slack {
			return false
		}
	}
	return true
}

func (l *layout) neighboursOf(self part, known []part) (list []part) {
	for _, other := range known {
		if other.Block != self.Block && l.areNeighbours(self.Box, other.Box) {
			list = append(list, other)
		}
	}
	return list
}

// nearby returns the positions for which a block that divides knows all blocks within reach.
func (t *Turn[S]) nearby() box { return t.owned.grown(t.swarm.layout.reach) }

// guide finds the blocks around a nearby position. It divides those positions into three zones along
// each axis, of which the middle one is out of the reach of other blocks.
type guide struct {
	isBuilt bool
	middle  box
	// zones holds the blocks that may be within reach of each zone. Those across a seam are shifted.
	zones [27][]part
}

// zoneOf returns the zone along each axis.
func (g *guide) zoneOf(at *sim.Vec) (x, y, z int) {
	along := func(x, low, high float64) int { return oneIf(x >= low) + oneIf(x >= high) }
	return along(at.X, g.middle.low.X, g.middle.high.X), along(at.Y, g.middle.low.Y, g.middle.high.Y),
		along(at.Z, g.middle.low.Z, g.middle.high.Z)
}

func (g *guide) add(p part, reach float64) {
	seen := p.Box.grown(reach)
	fromX, fromY, fromZ := g.zoneOf(&seen.low)
	toX, toY, toZ := g.zoneOf(&seen.high)
	for z := fromZ; z <= toZ; z++ {
		for y := fromY; y <= toY; y++ {
			for x := fromX; x <= toX; x++ {
				zone := &g.zones[9*z+3*y+x]
				*zone = append(*zone, p)
			}
		}
	}
}

func (t *Turn[S]) buildGuide() {
	g, l := &t.guide, &t.swarm.layout
	g.middle, g.isBuilt = t.owned.grown(-l.reach-l.slack), true
	for i := range g.zones {
		g.zones[i] = g.zones[i][:0]
	}
	known := t.nearby().grown(l.reach + l.slack)
	t.laps = append(l.appendLaps(t.laps[:0], known), sim.Vec{})
	for _, p := range append(t.extra.Division.Neighbours, part{t.context.Self(), t.owned}) {
		for _, lap := range t.laps {
			if there := p.Box.shifted(lap); there.overlaps(&known) {
				g.add(part{p.Block, there}, l.reach+l.slack)
			}
		}
	}
}

// neighboursWithin returns the blocks, this one included, that are within a distance of a nearby
// position. The distance is at most the reach, and the position is not wrapped.
func (t *Turn[S]) neighboursWithin(at sim.Vec, distance float64) []sim.EntityID {
	if !t.guide.isBuilt {
		t.buildGuide()
	}
	x, y, z := t.guide.zoneOf(&at)
	zone, area := t.guide.zones[9*z+3*y+x], around(at, distance)
	list := t.receivers[:0]
	for i := range zone {
		// The laps of one block are adjacent.
		if p := &zone[i]; p.Box.overlaps(&area) && (len(list) == 0 || list[len(list)-1] != p.Block) {
			list = append(list, p.Block)
		}
	}
	t.receivers = list
	return list
}
