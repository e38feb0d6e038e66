package view

import (
	"encoding/binary"
	"math"

	"github.com/simnode/simnode/internal/geo/netdraw"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// maxEdges is the maximum number of edges in a frame. More would take a browser too long to draw.
const maxEdges = 50_000

// The bits of an edge's flags; see FrameHeader.
const (
	oneWay = 1 << iota
	brokenForwards
	brokenBackwards
)

// edges are the edges of a frame.
type edges struct {
	networks []netdraw.Network
	counts   []EdgeCount
	// chosen holds the edges of each network that the frame has.
	chosen [][]uint32
}

// edgesIn chooses the edges that may be seen in a box, which is nil for the whole map. A network
// whose edges do not fit into the frame has none.
func edgesIn(networks []netdraw.Network, box *sim.Box) *edges {
	e, room := &edges{networks: networks}, maxEdges
	for _, n := range networks {
		var chosen []uint32
		count := EdgeCount{}
		for i, a := range n.Edges() {
			if !mayCross(box, n.Points[a.From], n.Points[a.To]) {
				continue
			}
			if len(chosen) == room {
				chosen, count.TooMany = nil, true
				break
			}
			chosen = append(chosen, uint32(i))
		}
		count.Count, room = len(chosen), room-len(chosen)
		e.counts, e.chosen = append(e.counts, count), append(e.chosen, chosen)
	}
	return e
}

// mayCross reports whether both ends of a line have a place, and its bounds overlap the box.
func mayCross(box *sim.Box, a, b netdraw.Point) bool {
	if known := !math.IsNaN(a.X + b.X); !known || box == nil {
		return known
	}
	east, west := max(a.X, b.X) >= box.Min.X, min(a.X, b.X) <= box.Max.X
	if box.Min.X > box.Max.X { // across the antimeridian
		east, west = east || west, true
	}
	return east && west && max(a.Y, b.Y) >= box.Min.Y && min(a.Y, b.Y) <= box.Max.Y
}

// arcs returns node.FrameQuestion.Arcs.
func (e *edges) arcs() [][]uint32 {
	lists := make([][]uint32, len(e.networks))
	for i, n := range e.networks {
		if n.Style == nil {
			continue
		}
		for _, edge := range e.chosen[i] {
			if lists[i] = append(lists[i], 2*edge); n.TwoWay[edge] {
				lists[i] = append(lists[i], 2*edge+1)
			}
		}
	}
	return lists
}

// append encodes the edges in the format that FrameHeader describes. answered is the answer to
// e.arcs.
func (e *edges) append(data []byte, answered node.ArcStates) []byte {
	total := 0
	for _, chosen := range e.chosen {
		total += len(chosen)
	}
	none := node.ArcState{Value: float32(math.NaN())}
	states := make(node.ArcStates, 2*total)
	for i := range states {
		states[i] = none
	}
	for _, s := range answered {
		if int(s.Index) < len(states) {
			states[s.Index] = s
		}
	}
	const columns = 7
	numbers, flags := make([]byte, 4*columns*total), make([]byte, 0, total)
	for i, n := range e.networks {
		for _, edge := range e.chosen[i] {
			forwards, backwards, flag := none, none, uint32(0)
			if n.Style != nil {
				forwards, states = states[0], states[1:]
			}
			if !n.TwoWay[edge] {
				flag = oneWay
			} else if n.Style != nil {
				backwards, states = states[0], states[1:]
			}
			from, to := n.Points[n.Edges()[edge].From], n.Points[n.Edges()[edge].To]
			row := [columns]float32{float32(from.X), float32(from.Y), float32(to.X), float32(to.Y), n.Bends[edge], forwards.Value, backwards.Value}
			for column, x := range row {
				binary.LittleEndian.PutUint32(numbers[4*(column*total+len(flags)):], math.Float32bits(x))
			}
			flags = append(flags, byte(flag|forwards.Broken*brokenForwards|backwards.Broken*brokenBackwards))
		}
	}
	data = append(data, make([]byte, -len(data)&3)...)
	return append(append(data, numbers...), flags...)
}
