package traffic

import (
	"cmp"
	"fmt"
	"math"

	"github.com/simnode/simnode/sim"
)

const (
	// cellLength is the room that a vehicle takes in a jam, in metres.
	cellLength = 7.5
	maxCells   = 100_000_000
)

// Road is a row of the table of roads.
type Road struct {
	From   string  `col:"from" doc:"junction at one end"`
	To     string  `col:"to" doc:"junction at the other end"`
	Length float64 `col:"length" unit:"m" default:"0 m" min:"0 m" doc:"length of the road; 0 for the distance between its junctions"`
	OneWay bool    `col:"one_way" default:"false" doc:"whether it has only the lane from the first junction to the second"`
	Limit  float64 `col:"limit" unit:"m/s" default:"0 m/s" min:"0 m/s" doc:"speed limit, rounded to a multiple of 27 km/h; 0 for none"`
}

// lane is a road in one direction. Road i has the lanes 2i and, on the way back, 2i + 1.
type lane struct {
	from, to int
	// cells is 0 if the lane does not exist.
	cells int32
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
}

func newRoads(b *sim.Builder, p *Params) (*roads, error) {
	junctions, table := p.Junctions, p.Roads
	if len(table) == 0 {
		junctions, table = ring(p)
	}
	spec := sim.NetworkSpec{Name: "roads", Noun: "junction", NodesFrom: "params.junctions", EdgesFrom: "params.roads"}
	spec.Nodes, spec.Positions = sim.NodesOf(junctions)
	for _, road := range table {
		spec.Edges = append(spec.Edges, sim.Edge{From: road.From, To: road.To, Length: road.Length, Delay: lookahead})
	}
	net, err := sim.DefineNetwork(b, spec)
	if err != nil {
		return nil, err
	}
	r := &roads{net: net, lanes: make([]lane, 2*len(table))}
	exits, approaches := make([]int, net.Nodes()), make([]int, net.Nodes())
	for i, e := range net.Edges() {
		if e.Length == 0 {
			return nil, badRoad(i, "the road from %q to %q has no length: give it one, or give its junctions different positions in params.junctions", table[i].From, table[i].To)
		}
		l := lane{from: e.From, to: e.To, cells: inCells(e.Length, maxCells+1), limit: p.limit(table[i])}
		for back := range 2 {
			l.exit, l.approach = exits[l.from], approaches[l.to]
			exits[l.from]++
			approaches[l.to]++
			r.lanes[2*i+back], r.cells = l, r.cells+int64(l.cells)
			if l.from, l.to = l.to, l.from; table[i].OneWay || l.from == l.to {
				break
			}
		}
		if r.cells > maxCells {
			return nil, badRoad(i, "the lanes up to this road have more than %d cells of 7.5 m: check the lengths and their unit", maxCells)
		}
	}
	for i, e := range net.Edges() {
		if exits[e.To] == 0 {
			return nil, badRoad(i, "the one-way road from %q ends at %q, which no road leaves: add one, or make this one two-way", table[i].From, table[i].To)
		}
	}
	return r, nil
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
	if l := r.lanes[r.laneOf(a)]; l.cells > 0 {
		return float64(l.cells) / float64(l.limit)
	}
	return sim.Closed
}

// Warnings names the first road that is too short for the automaton to be exact.
func (p *Params) Warnings() []sim.ParamError {
	at := map[string]sim.Node{}
	for _, j := range p.Junctions {
		at[j.Name] = j
	}
	for i, road := range p.Roads {
		from, to := at[road.From], at[road.To]
		length := cmp.Or(road.Length, math.Hypot(to.X-from.X, to.Y-from.Y))
		if limit := p.limit(road); length > 0 && inCells(length, limit) < limit {
			return []sim.ParamError{{Path: "params.roads", Row: i + 1, Reason: fmt.Sprintf(
				"a road of %.4g m is shorter than a step's drive of %g m, and slows the vehicles, which pass one junction in a step at most: "+
					"join such roads to their neighbours, or give them a lower limit", length, float64(limit)*cellLength)}}
		}
	}
	return nil
}
