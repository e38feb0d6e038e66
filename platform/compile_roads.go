package platform

import (
	"math"
	"strconv"
	"sync"

	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// Roads is the graph of the lines in a file. It is shared, and must not be changed.
type Roads struct {
	// Spec has the nodes, their positions and the edges, for sim.DefineNetwork.
	Spec sim.NetworkSpec
	// Limits holds the speed limit of each edge in m/s, or 0 if it has none.
	Limits []float64
}

// readRoads implements World.ReadRoads.
func (gf *geoFiles) readRoads(node scenario.Node) (*Roads, bool) {
	f, ok := gf.streetFile(node)
	if !ok {
		return nil, false
	}
	ofLines := f.format != streets.OSM
	network, ok := gf.world.ReadStreets(node, scenario.Node{}, streets.Cars)
	if !ok {
		return nil, false
	}
	made, _ := f.graphs.LoadOrStore(network, sync.OnceValue(func() *Roads {
		return roadsOf(network, ofLines)
	}))
	return made.(func() *Roads)(), true
}

// roadsOf cuts the links of a network into straight edges. With twoWay, one edge stands for both
// directions of a street if they have the same speed limit.
func roadsOf(network *geo.Streets, twoWay bool) *Roads {
	roads := &Roads{}
	names := map[sim.Vec]string{}
	node := func(at sim.Vec) string {
		if names[at] == "" {
			names[at] = strconv.Itoa(len(names) + 1)
			roads.Spec.Nodes = append(roads.Spec.Nodes, names[at])
			roads.Spec.Positions = append(roads.Spec.Positions, at)
		}
		return names[at]
	}
	oneWay := map[[2]sim.Vec]int{} // the edges that may still get a way back, by their ends
	for _, l := range network.Links {
		limit := 0.0
		if streets.HasSpeed(&l) && l.FreeTime > 0 {
			limit = l.Length / l.FreeTime
		}
		for i, to := range l.Shape[1:] {
			from := l.Shape[i]
			back, hasBack := oneWay[[2]sim.Vec{to, from}]
			switch {
			case from == to:
			case twoWay && hasBack && math.Abs(roads.Limits[back]-limit) <= limit/1e9:
				roads.Spec.Edges[back].OneWay = false
				delete(oneWay, [2]sim.Vec{to, from})
			default:
				oneWay[[2]sim.Vec{from, to}] = len(roads.Limits)
				edge := sim.Edge{From: node(from), To: node(to), OneWay: true}
				roads.Spec.Edges = append(roads.Spec.Edges, edge)
				roads.Limits = append(roads.Limits, limit)
			}
		}
	}
	return roads
}
