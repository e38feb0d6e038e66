// Package netdraw decides where the live view draws the nodes of a model's networks and, in a model
// without a space, its entities. The result depends only on the program, so the processes of a run
// agree on it without a message.
package netdraw

import (
	"math"
	"slices"

	"github.com/simnode/simnode/sim"
)

// Drawing holds the places of a program's nodes and entities. It does not change.
type Drawing struct {
	Networks []Network
	// Space is that of the map. Where its kind is NoSpace, entities are about one unit apart.
	Space sim.Space
	// Place returns where an entity is drawn. It is nil if the networks do not decide that.
	Place func(id sim.EntityID) sim.Vec
}

// Network is a network as it is drawn.
type Network struct {
	sim.DrawnNetwork
	// Points holds the place of each node, or NaN if it has none.
	Points []Point
	// Bends keeps apart the edges that join the same nodes. For each edge, it holds how far its
	// middle lies to the left of a straight line, as a share of its length. For an edge that
	// returns to its node, it counts the earlier ones.
	Bends []float32
	// TwoWay is indexed by edge.
	TwoWay []bool
}

// Space returns the space of the map, unless networks decide it. A model on the earth can give its
// map other bounds with DrawIn, since those of its space are part of every stored run.
func Space(p *sim.Program) sim.Space {
	if p.Space.Kind == sim.Earth && p.Layout.Space.Kind == sim.Earth {
		return p.Layout.Space
	}
	return p.DrawnSpace()
}

// New draws the networks of a program that has so many entities in its scenario. starts holds their
// initial positions. It is needed only to draw a network without positions in a model's space.
func New(p *sim.Program, entities int, starts []sim.Vec) *Drawing {
	d := &Drawing{Space: Space(p)}
	for _, n := range p.DrawnNetworks() {
		d.Networks = append(d.Networks, newNetwork(n))
	}
	switch {
	case p.Space.Kind != sim.NoSpace:
		d.followEntities(false, func(id sim.EntityID) sim.Vec { return starts[id-1] })
	case p.Layout.Place != nil:
		d.followEntities(true, p.Layout.Place)
	case slices.ContainsFunc(d.Networks, func(n Network) bool { return len(n.Edges()) > 0 || n.HasPositions() }):
		d.placeAll(p.Placed, entities)
	}
	return d
}

func newNetwork(drawn sim.DrawnNetwork) Network {
	edges := drawn.Edges()
	n := Network{drawn, make([]Point, drawn.Nodes()), bends(edges), make([]bool, len(edges))}
	for node := range n.Points {
		n.Points[node] = Point{math.NaN(), math.NaN()}
		if n.HasPositions() {
			n.Points[node] = pointOf(n.Position(node))
		}
		for _, a := range n.Arcs(node) {
			if node != edges[a.Edge].From {
				n.TwoWay[a.Edge] = true
			}
		}
	}
	return n
}

func bends(edges []sim.Arc) []float32 {
	// step is the distance between neighbouring bends, and widest that between the outermost.
	const step, widest = 0.2, 0.8
	ends := func(e sim.Arc) [2]int32 { return [2]int32{int32(min(e.From, e.To)), int32(max(e.From, e.To))} }
	list, count := make([]float32, len(edges)), make(map[[2]int32]float32, len(edges))
	for i, e := range edges {
		list[i] = count[ends(e)]
		count[ends(e)]++
	}
	for i, e := range edges {
		others := count[ends(e)] - 1
		if e.From == e.To || others == 0 {
			continue
		}
		list[i] = (others - list[i] - list[i]) * min(step, widest/others) / 2
		if e.From > e.To {
			list[i] = -list[i]
		}
	}
	return list
}

// followEntities puts each node where its first entity is. The network's own positions take
// precedence unless override is set.
func (d *Drawing) followEntities(override bool, place func(sim.EntityID) sim.Vec) {
	for _, n := range d.Networks {
		for node := range n.Points {
			if id := n.Entity(node); id != 0 && (override || !n.HasPositions()) {
				n.Points[node] = pointOf(place(id))
			}
		}
	}
}

// placeNodes lays out the networks without positions, with edges of about the given length, beside
// those that have positions. It returns the box of all nodes.
func (d *Drawing) placeNodes(length float64) box {
	all := emptyBox()
	for _, n := range d.Networks {
		if n.HasPositions() {
			all = all.with(n.Points...)
		}
	}
	for _, n := range d.Networks {
		if n.HasPositions() {
			continue
		}
		var corner Point
		if !all.empty() {
			corner = Point{all.high.X, all.high.Y}.plus(Point{2, 0}.times(length))
		}
		for node, at := range arrange(graphOf(n.Nodes(), n.Edges())) {
			n.Points[node] = corner.plus(at.times(length))
		}
		all = all.with(n.Points...)
	}
	return all
}

// typicalLength returns the median length of the edges that have positions or, if there is none,
// the mean spacing of such nodes.
func (d *Drawing) typicalLength() float64 {
	var lengths []float64
	all, nodes := emptyBox(), 0
	for _, n := range d.Networks {
		if !n.HasPositions() {
			continue
		}
		all, nodes = all.with(n.Points...), nodes+len(n.Points)
		for _, e := range n.Edges() {
			if l := n.Points[e.To].minus(n.Points[e.From]).norm(); l > 0 {
				lengths = append(lengths, l)
			}
		}
	}
	slices.Sort(lengths)
	if len(lengths) > 0 {
		return lengths[len(lengths)/2]
	}
	if nodes > 0 && all.size().norm() > 0 {
		return all.size().norm() / math.Sqrt(float64(nodes))
	}
	return 1
}
