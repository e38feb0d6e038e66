package netdraw

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// graph is undirected. The neighbours of node i start at first[i].
type graph struct {
	first  []int32
	others []int32
}

func graphOf(nodes int, edges []sim.Arc) graph {
	g := graph{first: make([]int32, nodes+1)}
	for _, e := range edges {
		if e.From != e.To {
			g.first[e.From]++
			g.first[e.To]++
		}
	}
	for i := range nodes {
		g.first[i+1] += g.first[i]
	}
	// Filling each list from its end moves first[i] back to its start.
	g.others = make([]int32, g.first[nodes])
	for _, e := range slices.Backward(edges) {
		if e.From != e.To {
			g.first[e.From]--
			g.first[e.To]--
			g.others[g.first[e.From]], g.others[g.first[e.To]] = int32(e.To), int32(e.From)
		}
	}
	return g
}

func (g graph) nodes() int { return len(g.first) - 1 }

func (g graph) neighbours(node int) []int32 { return g.others[g.first[node]:g.first[node+1]] }

// hops returns the number of edges from a node to each node of a connected graph.
func (g graph) hops(from int) []int32 {
	hops := make([]int32, g.nodes())
	queue := append(make([]int32, 0, g.nodes()), int32(from))
	for i := 0; i < len(queue); i++ {
		for _, other := range g.neighbours(int(queue[i])) {
			if hops[other] == 0 && int(other) != from {
				hops[other], queue = hops[queue[i]]+1, append(queue, other)
			}
		}
	}
	return hops
}

// component is a connected part of a graph.
type component struct {
	graph
	// members holds the number in the whole graph of each node. The lowest comes first.
	members []int32
	points  []Point
	bounds  box
}

func (g graph) components() (list []component) {
	// number holds the number of each node in its component, plus 1.
	number := make([]int32, g.nodes())
	for start := range number {
		if number[start] > 0 {
			continue
		}
		c := component{graph: graph{first: []int32{0}}, members: []int32{int32(start)}}
		number[start] = 1
		for i := 0; i < len(c.members); i++ {
			for _, other := range g.neighbours(int(c.members[i])) {
				if number[other] == 0 {
					c.members = append(c.members, other)
					number[other] = int32(len(c.members))
				}
				c.others = append(c.others, number[other]-1)
			}
			c.first = append(c.first, int32(len(c.others)))
		}
		list = append(list, c)
	}
	return list
}

// arrange returns places for the nodes of a graph, such that edges are about 1 long. The components
// stand in rows, the largest first, to the right of the origin and below it.
func arrange(g graph) []Point {
	const space = 1.0
	components, effort := g.components(), effortFor(g)
	var area, width float64
	for i := range components {
		c := &components[i]
		c.points = embed(c.graph, effort)
		c.bounds = emptyBox().with(c.points...)
		size := c.bounds.size()
		area += fp.Unfused((size.X + space) * (size.Y + space))
		width = max(width, size.X)
	}
	slices.SortStableFunc(components, func(a, b component) int { return cmp.Compare(b.nodes(), a.nodes()) })
	width = max(width, math.Sqrt(area))
	points := make([]Point, g.nodes())
	var corner Point
	var rowHeight float64
	for _, c := range components {
		size := c.bounds.size()
		if corner.X > 0 && corner.X+size.X > width {
			corner, rowHeight = Point{0, corner.Y - rowHeight - space}, 0
		}
		for i, node := range c.members {
			points[node] = c.points[i].minus(Point{c.bounds.low.X, c.bounds.high.Y}).plus(corner)
		}
		corner.X, rowHeight = corner.X+size.X+space, max(rowHeight, size.Y)
	}
	return points
}

// Arrange returns places for the nodes of a graph without positions. Edges are about 1 long.
func Arrange(nodes int, edges []sim.Arc) []Point { return arrange(graphOf(nodes, edges)) }
