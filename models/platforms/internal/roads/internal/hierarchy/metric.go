package hierarchy

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/hugepages"
	"github.com/simnode/simnode/sim"
)

// Impassable is the least cost at which an arc, or a shortcut, is left out.
const Impassable = math.MaxInt32

// Metric is a hierarchy with costs. It has a climb for each direction of an edge that is a cheapest
// route between its ends. Any number of searches may use it at once.
type Metric struct {
	*Shape
	// The climbs that lead up from node v start at firstClimb[up][v], and those that lead down to it at
	// firstClimb[down][v]. Each list begins with the deepest neighbour. The nodes of a cut have
	// consecutive ranks, so a search reads their lists as one stream.
	firstClimb [2][]int32
	climbs     []climb
	// tops holds the higher node of each climb.
	tops []int32
	// ways holds the way of each climb, and ties the ways of those that have several.
	ways, ties []way
	// mayLackRoutes is set if a route may have been left out only because of its high cost.
	mayLackRoutes bool
}

// climb holds the depth of its higher node.
type climb struct{ depth, cost uint32 }

// way is what a climb stands for: two pieces, each of which is a climb or ^label. The second may
// be nothing. If the first is below isTie, it is nothing plus the number of the climb's ways, and
// the second is their place in Metric.ties.
type way [2]int32

const (
	nothing = math.MinInt32
	// mostTies is the number of equally cheap ways that a climb keeps.
	mostTies = 8
	isTie    = nothing + mostTies + 1
)

// costs holds the costs of an edge in both directions.
type costs [2]uint32

// customizer holds what is needed only while a Metric is made.
type customizer struct {
	*Metric
	team sim.Team
	// ofArc holds the cost of each arc of the graph.
	ofArc []uint32
	// below holds the cost of each edge by way of lower nodes alone, and least that by any way.
	below, least []costs
	// climbOf holds the climb of each direction of each edge, or none.
	climbOf [][2]int32
}

// Customize returns the hierarchy with a cost for each arc of its graph, which must not be negative.
// The team's workers call cost concurrently.
func (s *Shape) Customize(team sim.Team, cost func(arc int) int64) *Metric {
	const arcsPerTask = 4096
	c := &customizer{Metric: &Metric{Shape: s}, team: team, ofArc: make([]uint32, len(s.arcs))}
	team.Ranges(len(s.arcs), arcsPerTask, func(from, to int) {
		for i := from; i < to; i++ {
			c.ofArc[i] = uint32(min(cost(i), Impassable))
		}
	})
	c.below = slices.Repeat([]costs{{Impassable, Impassable}}, len(s.head))
	for i, a := range s.arcs {
		if a.edge != none {
			c.below[a.edge][a.direction] = min(c.below[a.edge][a.direction], c.ofArc[i])
		}
	}
	for _, round := range s.rounds {
		team.Each(len(round), func(i int) { c.passBelow(round[i]) })
	}
	c.least = slices.Clone(c.below)
	for _, round := range slices.Backward(s.rounds) {
		team.Each(len(round), func(i int) { c.passAbove(round[i]) })
	}
	c.keepClimbs()
	c.findWays()
	return c.Metric
}

// passBelow lowers the costs of the edges of some nodes by the ways through their lower neighbours.
func (c *customizer) passBelow(nodes []int32) {
	own := make([]costs, c.deepest+1)
	for _, v := range nodes {
		first, end := c.firstEdge[v], c.firstEdge[v+1]
		for e := first; e < end; e++ {
			own[c.headDepth[e]] = c.below[e]
		}
		for _, l := range c.lowerOf(v) {
			toV := c.below[l.edge]
			further := c.below[l.edge+1 : c.firstEdge[l.node+1]]
			for i, depth := range c.headDepth[l.edge+1:][:len(further)] {
				o := &own[depth]
				o[up] = min(o[up], toV[down]+further[i][up])
				o[down] = min(o[down], further[i][down]+toV[up])
			}
		}
		for e := first; e < end; e++ {
			c.below[e] = own[c.headDepth[e]]
		}
	}
}

// passAbove lowers the costs of the edges of the lower neighbours of some nodes by the ways along
// those nodes' own edges, whose costs are final.
func (c *customizer) passAbove(nodes []int32) {
	own := make([]costs, c.deepest+1)
	for _, v := range slices.Backward(nodes) {
		for e := c.firstEdge[v]; e < c.firstEdge[v+1]; e++ {
			own[c.headDepth[e]] = c.least[e]
		}
		for _, l := range c.lowerOf(v) {
			toV, fromV := c.least[l.edge][up], c.least[l.edge][down]
			leastTo, leastFrom := toV, fromV
			further := c.least[l.edge+1 : c.firstEdge[l.node+1]]
			for i, depth := range c.headDepth[l.edge+1:][:len(further)] {
				o, f := &own[depth], &further[i]
				leastTo = min(leastTo, f[up]+o[down])
				leastFrom = min(leastFrom, o[up]+f[down])
				f[up] = min(f[up], toV+o[up])
				f[down] = min(f[down], o[down]+fromV)
			}
			c.least[l.edge] = costs{leastTo, leastFrom}
		}
	}
}

func (c *customizer) isCheapest(edge int32, direction int) bool {
	cost := c.below[edge][direction]
	return cost == c.least[edge][direction] && cost < Impassable
}

func (c *customizer) keepClimbs() {
	count := 0
	for e := range int32(len(c.head)) {
		for direction := range 2 {
			if c.isCheapest(e, direction) {
				count++
			}
		}
	}
	c.climbs = hugepages.Resize[climb](nil, count)[:0]
	c.tops = make([]int32, 0, count)
	c.climbOf = make([][2]int32, len(c.head))
	for direction := range 2 {
		first := hugepages.Resize[int32](nil, len(c.parent)+1)
		first[0] = int32(len(c.climbs))
		for v := range c.parent {
			for e := c.firstEdge[v]; e < c.firstEdge[v+1]; e++ {
				c.climbOf[e][direction] = none
				if !c.isCheapest(e, direction) {
					continue
				}
				cost := c.least[e][direction]
				c.climbOf[e][direction] = int32(len(c.climbs))
				c.climbs = append(c.climbs, climb{uint32(c.headDepth[e]), cost})
				c.tops = append(c.tops, c.head[e])
				// The lowest shortcut that is too dear consists of two climbs.
				c.mayLackRoutes = c.mayLackRoutes || cost >= Impassable/2
			}
			first[v+1] = int32(len(c.climbs))
		}
		c.firstClimb[direction] = first
	}
}

func (m *Metric) climbsOf(v int32, direction int) (first, end int32) {
	return m.firstClimb[direction][v], m.firstClimb[direction][v+1]
}

// tie is one of several ways of a climb.
type tie struct {
	climb int32
	way   way
}

// findWays finds the arcs, and the pairs of lower climbs, that cost as much as each climb.
func (c *customizer) findWays() {
	c.ways = hugepages.Resize[way](nil, len(c.climbs))
	for k := range c.ways {
		c.ways[k] = way{nothing, nothing}
	}
	var ties []tie
	for i, a := range c.arcs {
		if a.edge == none {
			continue
		}
		if k := c.climbOf[a.edge][a.direction]; k != none && c.climbs[k].cost == c.ofArc[i] {
			ties = c.addWay(ties, k, way{^a.label, nothing})
		}
	}
	for _, round := range c.rounds {
		found := make([][]tie, len(round))
		c.team.Each(len(round), func(i int) { found[i] = c.findPairs(round[i]) })
		for _, some := range found {
			ties = append(ties, some...)
		}
	}
	slices.SortStableFunc(ties, func(a, b tie) int { return cmp.Compare(a.climb, b.climb) })
	c.ties = make([]way, len(ties))
	for i, t := range slices.Backward(ties) {
		c.ties[i] = t.way
		c.ways[t.climb][1] = int32(i)
	}
}

// addWay gives a climb a way. Once a climb has several, they are all in the list of ties.
func (c *customizer) addWay(ties []tie, climb int32, w way) []tie {
	switch own := &c.ways[climb]; {
	case own[0] == nothing:
		*own = w
	case own[0] >= isTie:
		ties = append(ties, tie{climb, *own}, tie{climb, w})
		*own = way{nothing + 2}
	case own[0] < nothing+mostTies:
		ties = append(ties, tie{climb, w})
		own[0]++
	}
	return ties
}

func (c *customizer) findPairs(nodes []int32) (ties []tie) {
	own := make([][2]int32, c.deepest+1)
	for _, v := range nodes {
		for e := c.firstEdge[v]; e < c.firstEdge[v+1]; e++ {
			own[c.headDepth[e]] = c.climbOf[e]
		}
		depth := uint32(c.depth[v])
		for _, l := range c.lowerOf(v) {
			for direction := range 2 {
				near := c.climbOf[l.edge][1-direction]
				if near == none {
					continue
				}
				first, end := c.climbsOf(l.node, direction)
				for far := end - 1; far >= first && c.climbs[far].depth < depth; far-- {
					k := own[c.climbs[far].depth][direction]
					if k != none && c.climbs[k].cost == c.climbs[near].cost+c.climbs[far].cost {
						var w way
						w[direction], w[1-direction] = c.pieceOf(near), c.pieceOf(far)
						ties = c.addWay(ties, k, w)
					}
				}
			}
		}
	}
	return ties
}

// pieceOf returns the piece that stands for a climb. A single arc stands for itself.
func (m *Metric) pieceOf(climb int32) int32 {
	if w := m.ways[climb]; w[1] == nothing {
		return w[0]
	}
	return climb
}
