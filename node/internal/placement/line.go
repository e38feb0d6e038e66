package placement

import (
	"math/bits"
	"slices"

	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// A model without a space whose entities are placed on a network is partitioned along a line. Each
// node has a point on the line, near those of its neighbours, and the map divides the line as it
// would a space. So balancing, logging and restoring a map need nothing new. The line depends on
// the number of regions, and no handler or checkpoint sees it. A model without a network gets a
// line too, with the scenario's entities in the order of their IDs.

// line holds the points of a network's nodes.
type line struct {
	// net is nil if no entities are placed on a network.
	net   *sim.Network
	space *spatial.Space
	// at holds the coordinate of each node, between 0 and 1.
	at []float64
	// sheets holds, by node, a bit for each sheet that has an entity there.
	sheets []uint64
	// entities is the number of scenario entities.
	entities int
	// starts is nil unless the first map gives each region a range of IDs and an equal part of the
	// line. It holds the index of each region's first entity, followed by the total.
	starts []uint64
}

// lineWidth is the width of the strip as which a report draws the line.
const lineWidth = 0.25

// newLine arranges the network on which the entities are placed. They must still be present.
func (pl *Placement) newLine() (*line, error) {
	space, err := spatial.New(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1, Y: lineWidth}}})
	net := pl.prog.Placed
	l := &line{net: net, space: space, entities: pl.entities}
	if net == nil {
		return l, err
	}
	l.sheets = make([]uint64, net.Nodes())
	weights, links := make([]float64, net.Nodes()), make([]partition.Link, len(net.Edges()))
	for i := range pl.entities {
		if node, ok := net.NodeOf(sim.EntityID(i + 1)); ok {
			weights[node] += pl.weight(i)
			l.sheets[node] |= 1 << pl.SheetOf(sim.EntityID(i+1), 0)
		}
	}
	for i, e := range net.Edges() {
		links[i] = (partition.Link{A: e.From, B: e.To})
		if pl.prog.Limits.LocalSends {
			links[i].Delay = max(e.Delay, pl.prog.Limits.Lookahead)
		}
	}
	l.at = partition.Line(weights, links, pl.regions)
	return l, err
}

// place returns the point of an entity. Those that are at no node are spread evenly by their IDs.
func (l *line) place(id sim.EntityID) sim.Vec {
	if l.net != nil {
		if node, ok := l.net.NodeOf(id); ok {
			return l.point(node)
		}
	} else if id <= sim.EntityID(l.entities) && l.starts != nil {
		next, _ := slices.BinarySearch(l.starts, uint64(id))
		first := l.starts[next-1]
		within := (float64(uint64(id)-first) - 0.5) / float64(l.starts[next]-first)
		return sim.Vec{X: (float64(next-1) + within) / float64(len(l.starts)-1), Y: lineWidth / 2}
	} else if id <= sim.EntityID(l.entities) {
		return sim.Vec{X: (float64(id) - 0.5) / float64(l.entities), Y: lineWidth / 2}
	}
	const golden = 0x9e3779b97f4a7c15
	return sim.Vec{X: float64(uint64(id)*golden>>11) / (1 << 53), Y: lineWidth / 2}
}

// divideByID sets l.starts from the regions of the scenario's entities, and returns their map.
func (l *line) divideByID(owner []uint16, regions int) (*partition.Map, error) {
	l.starts = make([]uint64, regions+1)
	middles := make([]partition.Point, regions)
	for r := range regions {
		end, _ := slices.BinarySearch(owner, uint16(r+1))
		l.starts[r+1] = uint64(end)
		middles[r].Pos = sim.Vec{X: (float64(r) + 0.5) / float64(regions), Y: lineWidth / 2}
	}
	return partition.Build(l.space, middles, regions)
}

func (l *line) point(node int) sim.Vec { return sim.Vec{X: l.at[node], Y: lineWidth / 2} }

// regionsAt appends to out the regions of the entities at a node. A node without any counts as in
// the first sheet.
func (pl *Placement) regionsAt(node int, out []int) []int {
	for set := max(pl.line.sheets[node], 1); set != 0; set &= set - 1 {
		out = append(out, pl.Map.RegionIn(bits.TrailingZeros64(set), pl.line.point(node)))
	}
	return out
}

// EachCutEdge calls f for each way by which a region can send to another: an arc, or a node at
// which both have entities.
func (pl *Placement) EachCutEdge(f func(from, to int, delay sim.Duration)) {
	net := pl.line.net
	var owners []int
	first := make([]int, net.Nodes()+1)
	for node := range net.Nodes() {
		owners = pl.regionsAt(node, owners)
		first[node+1] = len(owners)
	}
	join := func(a, b int, delay sim.Duration) {
		for _, from := range owners[first[a]:first[a+1]] {
			for _, to := range owners[first[b]:first[b+1]] {
				if to != from {
					f(from, to, max(delay, pl.prog.Limits.Lookahead))
				}
			}
		}
	}
	for node := range net.Nodes() {
		join(node, node, 0)
		for _, a := range net.Arcs(node) {
			join(node, a.To, a.Delay)
		}
	}
}
