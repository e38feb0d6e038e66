package netdraw

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// placeAll places the nodes and the entities of a model without a space. An entity is drawn on the
// edge that it stands for, or else at its node, or else in rows below the networks.
func (d *Drawing) placeAll(placed *sim.Network, entities int) {
	onEdges := d.entitiesOnEdges()
	// crowds counts the entities at each node, and others lists those that have no node.
	var crowds []int
	var others []sim.EntityID
	if placed != nil {
		crowds = make([]int, placed.Nodes())
	}
	nodeOf := func(id sim.EntityID) (int, bool) {
		if _, onEdge := onEdges[id]; onEdge || placed == nil {
			return 0, false
		}
		return placed.NodeOf(id)
	}
	largest := 0
	for id := sim.EntityID(1); id <= sim.EntityID(entities); id++ {
		if node, ok := nodeOf(id); ok {
			crowds[node]++
			largest = max(largest, crowds[node])
		} else if _, onEdge := onEdges[id]; !onEdge {
			others = append(others, id)
		}
	}

	// An edge is pitch units long, which leaves room for the largest crowd at both of its ends.
	pitch, unit := 3.0, 1.0
	if largest > 1 {
		pitch += seedRadius(largest) + seedRadius(largest)
	}
	if i := slices.IndexFunc(d.Networks, Network.HasPositions); i >= 0 {
		d.Space, unit = d.Networks[i].Space, d.typicalLength()/pitch
		if d.Space.Kind == sim.NoSpace {
			d.Space = sim.Space{Kind: sim.Plane, Dims: 2}
		}
	}
	bounds := d.placeNodes(fp.Unfused(pitch * unit))

	places := make([]Point, entities)
	for id, spot := range onEdges {
		places[id-1] = spot.point()
	}
	if i := slices.IndexFunc(d.Networks, func(n Network) bool { return n.Network == placed }); i >= 0 {
		n := &d.Networks[i]
		gaps, taken := n.widestGaps(crowds), make([]int, len(crowds))
		for i := range places {
			if node, ok := nodeOf(sim.EntityID(i + 1)); ok {
				places[i] = n.Points[node].plus(gaps[node].offset(taken[node], crowds[node]).times(unit))
				bounds = bounds.with(places[i])
				taken[node]++
			}
		}
	}
	bounds = placeBelow(bounds, others, places, unit, pitch).grown(fp.Unfused(pitch * unit * 0.3))
	if d.Space.Kind == sim.NoSpace || d.Space.Kind == sim.Plane {
		d.Space.Bounds = sim.Box{Min: bounds.low.vec(), Max: bounds.high.vec()}
	}
	d.Place = placeIn(places, bounds)
}

// placeIn returns Drawing.Place for the given places of the scenario's entities.
func placeIn(places []Point, bounds box) func(sim.EntityID) sim.Vec {
	return func(id sim.EntityID) sim.Vec {
		if uint64(id)-1 < uint64(len(places)) {
			return places[id-1].vec()
		}
		size := bounds.size() // The entity was spawned, so its ID is a hash.
		x, y := fp.Unfused(size.X*float64(uint16(id))), fp.Unfused(size.Y*float64(uint16(id>>16)))
		return bounds.low.plus(Point{x, y}.times(1.0 / (1 << 16))).vec()
	}
}

// placeBelow puts entities into rows below bounds, and returns the bounds that include them.
func placeBelow(bounds box, ids []sim.EntityID, places []Point, unit, pitch float64) box {
	// A few are far enough apart for their labels.
	const few = 40
	step := unit
	if len(ids) <= few {
		step = fp.Unfused(unit * pitch / 2)
	}
	columns := min(len(ids), int(max(min(bounds.size().X/step, float64(len(ids))), math.Ceil(math.Sqrt(float64(len(ids)))))))
	middle := Point{bounds.low.plus(bounds.high).times(0.5).X, bounds.low.Y}
	first := middle.minus(Point{float64(columns-1) * step, unit * pitch}.times(0.5))
	for i, id := range ids {
		places[id-1] = first.plus(Point{float64(i % columns), -float64(i / columns)}.times(step))
		bounds = bounds.with(places[id-1])
	}
	return bounds
}

// edgeSpot is a place on an edge.
type edgeSpot struct {
	network *Network
	edge    int
	// along is the share of the way from the edge's first node.
	along float64
}

func (s edgeSpot) point() Point {
	e := s.network.Edges()[s.edge]
	from := s.network.Points[e.From]
	way := s.network.Points[e.To].minus(from)
	aside := 4 * s.along * (1 - s.along) * float64(s.network.Bends[s.edge])
	return from.plus(way.times(s.along)).plus(Point{-way.Y, way.X}.times(aside))
}

// entitiesOnEdges finds the entities that stand for edges: those that a style has chosen.
func (d *Drawing) entitiesOnEdges() map[sim.EntityID]edgeSpot {
	all := map[sim.EntityID]edgeSpot{}
	for i := range d.Networks {
		if n := &d.Networks[i]; n.Style != nil && n.Style.ChoosesEntities() {
			for id, spot := range n.spots() {
				if e := n.Edges()[spot.edge]; e.From != e.To {
					all[id] = spot
				}
			}
		}
	}
	return all
}

// spots returns nil if an entity holds the state of several edges, or if all stand for their nodes.
func (n *Network) spots() map[sim.EntityID]edgeSpot {
	spots := map[sim.EntityID]edgeSpot{}
	for i, e := range n.Edges() {
		ids := [2]sim.EntityID{n.Holder(e), 0}
		ids[1] = ids[0]
		if n.TwoWay[i] {
			e.From, e.To = e.To, e.From
			ids[1] = n.Holder(e)
		}
		along := [2]float64{0.5, 0.5}
		if ids[0] != ids[1] {
			along = [2]float64{0.35, 0.65}
		}
		for direction, id := range ids {
			if spot, seen := spots[id]; seen && spot.edge != i {
				return nil
			}
			if id != 0 {
				spots[id] = edgeSpot{n, i, along[direction]}
			}
		}
	}
	for id := range spots {
		if node, placed := n.NodeOf(id); !placed || n.Entity(node) != id {
			return spots
		}
	}
	return nil
}

// gap is a range of directions from a node, in radians, in which it has no edge.
type gap struct{ start, width float64 }

// widestGaps returns the widest gap of each node that has several entities.
func (n *Network) widestGaps(crowds []int) []gap {
	gaps, g := make([]gap, len(crowds)), graphOf(n.Nodes(), n.Edges())
	var angles []float64
	for node, crowd := range crowds {
		if crowd < 2 {
			continue
		}
		angles = angles[:0]
		for _, other := range g.neighbours(node) {
			way := n.Points[other].minus(n.Points[node])
			angles = append(angles, fp.Atan2(way.Y, way.X))
		}
		slices.Sort(angles)
		if len(angles) == 0 {
			angles = append(angles, math.Pi)
		}
		angles = append(angles, angles[0]+2*math.Pi)
		for i, end := range angles[1:] {
			if width := end - angles[i]; width > gaps[node].width {
				gaps[node] = gap{angles[i], width}
			}
		}
	}
	return gaps
}

// offset returns the place of entity i of a crowd, in units from its node. The first is on the
// node. The others fan out in the gap if they fit, and surround the node otherwise.
func (g gap) offset(i, crowd int) Point {
	const (
		narrowest = 0.6
		widest    = 1.1
		radius    = 1.6
	)
	step := min(g.width/float64(crowd), widest)
	switch {
	case i == 0:
		return Point{}
	case step < narrowest:
		return seed(i - 1)
	}
	return direction(g.start + fp.Unfused((g.width+fp.Unfused(step*float64(2*i-crowd)))/2)).times(radius)
}
