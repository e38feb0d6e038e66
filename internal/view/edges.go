package view

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/geo/netdraw"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// maxEdges is the maximum number of edges in a frame. More would take a browser too long to draw.
// Those that show a load are plainer, and up to maxJoined of them may be drawn as one.
const (
	maxEdges       = 50_000
	maxLoadedEdges = 150_000
	maxJoined      = 256
)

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
	// chosen holds the edges of each network that the frame has, and ends the nodes at which they
	// are drawn to end.
	chosen, ends [][]uint32
}

// edgesIn chooses the edges that may be seen in a box, which is nil for the whole map. A network
// whose edges do not fit into the frame has none. One that shows a load has fewer and longer ones.
func (d *description) edgesIn(box *sim.Box) *edges {
	e, used := &edges{networks: d.drawing().Networks}, 0
	for i, n := range e.networks {
		room, longest := maxEdges-used, 1
		if d.about.Networks[i].Max > 0 {
			room, longest = maxLoadedEdges-used, maxJoined
		}
		chosen, ends, fit := joinEdges(n, box, 1, room)
		for joined := 4; !fit && joined <= longest; joined *= 4 {
			chosen, ends, fit = joinEdges(n, box, joined, room)
		}
		used += len(chosen)
		e.counts = append(e.counts, EdgeCount{len(chosen), !fit})
		e.chosen = append(e.chosen, chosen)
		e.ends = append(e.ends, ends)
	}
	return e
}

// joinEdges returns the edges in a box, unless they exceed room. An edge stands for up to joined
// edges that continue one another and have their state in one entity, as the pieces of a road do.
func joinEdges(n netdraw.Network, box *sim.Box, joined, room int) (chosen, ends []uint32, fit bool) {
	all := n.Edges()
	for i, a := range all {
		if !mayCross(box, n.Points[a.From], n.Points[a.To]) {
			continue
		}
		if last := len(chosen) - 1; last >= 0 && i-int(chosen[last]) < joined && int(ends[last]) == a.From {
			if first := all[chosen[last]]; a.To != first.From && n.TwoWay[i] == n.TwoWay[first.Edge] && n.Holder(a) == n.Holder(first) {
				ends[last] = uint32(a.To)
				continue
			}
		}
		if len(chosen) >= room {
			return nil, nil, false
		}
		chosen, ends = append(chosen, uint32(i)), append(ends, uint32(a.To))
	}
	return chosen, ends, true
}

// roadsBox returns About.Roads. It is nil also for roads that may cross the antimeridian.
func (d *description) roadsBox() *Box {
	b := Box{math.Inf(1), math.Inf(1), math.Inf(-1), math.Inf(-1)}
	for i, n := range d.drawing().Networks {
		for _, p := range n.Points {
			if d.about.Networks[i].Max > 0 && !math.IsNaN(p.X+p.Y) {
				b = Box{min(b[0], p.X), min(b[1], p.Y), max(b[2], p.X), max(b[3], p.Y)}
			}
		}
	}
	if b[0] > b[2] || (d.drawing().Space.Kind == sim.Earth && b[2]-b[0] > 180) {
		return nil
	}
	return &b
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
			lists[i] = append(lists[i], 2*edge)
			if n.TwoWay[edge] {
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
	states := slices.Repeat(node.ArcStates{none}, 2*total)
	for _, s := range answered {
		if int(s.Index) < len(states) {
			states[s.Index] = s
		}
	}
	const columns = 7
	numbers, flags := make([]byte, 4*columns*total), make([]byte, 0, total)
	for i, n := range e.networks {
		for j, edge := range e.chosen[i] {
			forwards := none
			backwards := none
			flag := uint32(0)
			if n.Style != nil {
				forwards, states = states[0], states[1:]
			}
			if !n.TwoWay[edge] {
				flag = oneWay
			} else if n.Style != nil {
				backwards, states = states[0], states[1:]
			}
			from, to := n.Points[n.Edges()[edge].From], n.Points[e.ends[i][j]]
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
