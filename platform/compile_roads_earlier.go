package platform

import (
	"math"
	"slices"
	"strconv"

	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// readEarlierRoads is readRoads before ruleset.RoadNetworks. The states of such runs hold the
// numbers of a graph in which every line is a road, and nodes and edges are in the file's order.
func (gf *geoFiles) readEarlierRoads(node scenario.Node) (*Roads, bool) {
	return readGeographic(gf, node, func(data []byte, earth bool) (*Roads, error) {
		file, err := gf.parseFeatures(data, earth)
		if err != nil {
			return nil, err
		}
		roads := earlierRoadsOf(file, earth)
		if len(roads.Limits) == 0 {
			return nil, &geodata.Problem{Text: "the file has no lines", Help: "draw the roads as lines"}
		}
		return roads, nil
	})
}

func earlierRoadsOf(file *geodata.File, earth bool) *Roads {
	roads := &Roads{}
	names := map[[2]int64]string{}
	node := func(at sim.Vec) string {
		key := geodata.VertexKey(at, earth)
		if names[key] == "" {
			if earth {
				at.X = math.Remainder(at.X, 360)
			}
			names[key] = strconv.Itoa(len(names) + 1)
			roads.Spec.Nodes = append(roads.Spec.Nodes, names[key])
			roads.Spec.Positions = append(roads.Spec.Positions, at)
		}
		return names[key]
	}
	for _, feature := range file.Features {
		way, _ := geodata.Direction(feature.Tag)
		limit, _ := geodata.SpeedLimit(feature.Tag("maxspeed"))
		for _, line := range feature.Lines {
			if way == geodata.Backward {
				line = slices.Clone(line)
				slices.Reverse(line)
			}
			for i := 1; i < len(line); i++ {
				if geodata.VertexKey(line[i-1], earth) == geodata.VertexKey(line[i], earth) {
					continue
				}
				edge := sim.Edge{From: node(line[i-1]), To: node(line[i]), OneWay: way != geodata.BothWays}
				roads.Spec.Edges = append(roads.Spec.Edges, edge)
				roads.Limits = append(roads.Limits, limit)
			}
		}
	}
	return roads
}
