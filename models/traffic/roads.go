package traffic

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/sim"
)

const (
	// cellLength is the room that a vehicle takes in a jam, in metres.
	cellLength = 7.5
	maxCells   = 100_000_000
)

// Road is a row of the table of roads.
type Road struct {
	From   string  `col:"from" also:"u,source" doc:"junction at one end"`
	To     string  `col:"to" also:"v,target" doc:"junction at the other end"`
	Length float64 `col:"length" unit:"m" default:"0 m" min:"0 m" zero:"the distance between the junctions" doc:"length of the road; if empty, the distance between its junctions"`
	OneWay bool    `col:"one_way" default:"false" doc:"whether it has only the lane from the first junction to the second"`
	Limit  float64 `col:"limit" unit:"m/s" default:"0 m/s" min:"0 m/s" zero:"no speed limit" doc:"speed limit, rounded to a multiple of 27 km/h; if empty, there is none"`
	// Way tells whether the row has a value for OneWay.
	Way sim.Presence `of:"one_way" hash:"no"`
}

// lane is a road in one direction. Road i has the lanes 2i and, on the way back, 2i + 1.
type lane struct {
	from, to int
	// cells is 0 if the lane does not exist.
	cells int32
	// unused is set for a lane that the review of the roads has left out.
	unused bool
	// limit is the highest speed in cells per step.
	limit int32
	// exit is the lane's index in the Exits of junction from.
	exit int
	// approach is its index in the Approaches of junction to.
	approach int
}

// roads is what never changes in a run.
type roads struct {
	// net has every road in both directions, since news of free cells goes against the traffic.
	net   *sim.Network
	lanes []lane
	// cells is the number of cells in all lanes.
	cells int64
	// repeated counts the rows that only give the way back of a two-way road.
	repeated int
}

func newRoads(b *sim.Builder, p *Params) (*roads, error) {
	junctions, table := p.Junctions, p.Roads
	if len(table) == 0 {
		junctions, table = ring(p)
	}
	spec := sim.NetworkSpec{Name: "roads", Noun: "junction", NodesFrom: "params.junctions", EdgesFrom: "params.roads"}
	spec.AnyEdges = true // reviewRoads knows more about them
	spec.Nodes, spec.Positions = sim.NodesOf(junctions)
	if len(p.Roads) > 0 && len(p.EarthJunctions) > 0 {
		if len(junctions) > 0 {
			return nil, sim.BadParam("params.earth_junctions", "params.junctions also defines the positions: use only one of them")
		}
		spec.Nodes, spec.Positions = sim.NodesOf(p.EarthJunctions)
		spec.NodesFrom, spec.Space = "params.earth_junctions", earthAround(spec.Positions)
	}
	for _, road := range table {
		spec.Edges = append(spec.Edges, sim.Edge{From: road.From, To: road.To, Length: road.Length, Delay: lookahead})
	}
	net, err := sim.DefineNetwork(b, spec)
	if err != nil {
		return nil, err
	}
	r := &roads{net: net, lanes: make([]lane, 2*len(table))}
	exits, approaches := make([]int, net.Nodes()), make([]int, net.Nodes())
	review := reviewRoads(table)
	r.repeated = len(review.wayBack)
	for i, e := range net.Edges() {
		if e.Length == 0 {
			count := len(slices.DeleteFunc(slices.Clone(net.Edges()), func(e sim.Arc) bool { return e.Length > 0 }))
			return nil, badRoad(i, "the road from %q to %q has no length%s: give it one, or give its junctions different positions in %s",
				table[i].From, table[i].To, wording.MoreLikeIt(count-1), spec.NodesFrom)
		}
		l := lane{from: e.From, to: e.To, cells: inCells(e.Length, maxCells+1), limit: p.limit(table[i]), unused: review.unused[i]}
		for back := range 2 {
			l.exit, l.approach = exits[l.from], approaches[l.to]
			if !l.unused {
				exits[l.from]++
				approaches[l.to]++
				r.cells += int64(l.cells)
			}
			r.lanes[2*i+back] = l
			if l.from, l.to = l.to, l.from; table[i].OneWay || l.from == l.to {
				break
			}
			if twin, ok := review.wayBack[i]; ok {
				l.limit = p.limit(table[twin])
			}
		}
		if r.cells > maxCells {
			return nil, badRoad(i, "the lanes up to this road have more than %d cells of 7.5 m: check the lengths and their unit", maxCells)
		}
	}
	if r.cells == 0 {
		return nil, badRoad(0, "all roads are one-way and lead to dead ends: add a return route, or make some two-way")
	}
	return r, nil
}

// earthAround returns the part of the earth that holds some positions.
func earthAround(positions []sim.Vec) sim.Space {
	const margin = 0.001 // degrees
	low, high := sim.Vec{X: 180, Y: 90}, sim.Vec{X: -180, Y: -90}
	for _, at := range positions {
		low = sim.Vec{X: max(min(low.X, at.X-margin), -180), Y: max(min(low.Y, at.Y-margin), -90)}
		high = sim.Vec{X: min(max(high.X, at.X+margin), 180), Y: min(max(high.Y, at.Y+margin), 90)}
	}
	return sim.Space{Kind: sim.Earth, Dims: 3, Bounds: sim.Box{Min: low, Max: high}}
}

func badRoad(i int, format string, args ...any) error {
	return &sim.ParamError{Path: "params.roads", Row: i + 1, Reason: fmt.Sprintf(format, args...)}
}

// inCells rounds metres to a number of cells from 1 to most.
func inCells(metres float64, most int32) int32 {
	return int32(min(max(math.Round(metres/cellLength), 1), float64(most)))
}

func (p *Params) limit(road Road) int32 {
	return inCells(cmp.Or(road.Limit, math.Inf(1)), p.TopSpeed)
}

// ring returns the tables of a circle. It has so few roads that none is shorter than a step's
// drive.
func ring(p *Params) (junctions []sim.Node, table []Road) {
	n := max(min(p.Stretches, p.Cells/int64(p.TopSpeed)), 1)
	radius := float64(p.Cells) * cellLength / (2 * math.Pi)
	for i := range n {
		sin, cos := sim.Sincos(2 * math.Pi * float64(i) / float64(n))
		junctions = append(junctions, sim.Node{Name: fmt.Sprint(i + 1), X: radius * cos, Y: radius * sin})
		cells := p.Cells*(i+1)/n - p.Cells*i/n
		table = append(table, Road{From: fmt.Sprint(i + 1), To: fmt.Sprint((i+1)%n + 1), Length: float64(cells) * cellLength, OneWay: true})
	}
	return junctions, table
}

// laneOf returns the number of the lane along an arc.
func (r *roads) laneOf(a sim.Arc) int32 {
	if a.From == r.lanes[2*a.Edge].from {
		return int32(2 * a.Edge)
	}
	return int32(2*a.Edge + 1)
}

// steps is the cost of an arc: the time that it takes at the speed limit.
func (r *roads) steps(a sim.Arc) float64 {
	if l := r.lanes[r.laneOf(a)]; l.cells > 0 && !l.unused {
		return float64(l.cells) / float64(l.limit)
	}
	return sim.Closed
}
