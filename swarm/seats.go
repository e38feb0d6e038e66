package swarm

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim"
)

// A block has two places, by either of which the engine may choose its region. Its position says
// nothing of its agents, and so spreads a crowd over all regions. Its seat is near its agents.

// seat returns the place by which many nodes divide the blocks, so that each has adjoining ones. The
// seats of a row are slightly staggered, or no border could pass between two of them.
func (l *layout) seat(block int) sim.Vec {
	var at [3]float64
	place := l.place(block)
	for i, a := range l.axes {
		across := (i + 1) % len(l.axes)
		stagger := float64(place[across]) / float64(10*l.Blocks[across])
		at[i] = a.edge(place[i]) + fp.Unfused(a.width*(0.45+stagger))
	}
	return vec(at)
}

// The multiples of evenSteps are spread evenly (M. Roberts, 2018).
var evenSteps = [3]float64{0.7548776662466927, 0.5698402909980532, 0.4142135623730951}

// position returns the position of a block's entity, which decides only its region in a smaller run.
// The positions lie on the diagonal of the space, in an order that gives each region blocks from
// everywhere. So a crowd keeps all workers busy wherever it gathers.
func (l *layout) position(block int) sim.Vec {
	share := 0.5
	for i, k := range l.place(block) {
		share += fp.Unfused(float64(k) * evenSteps[i])
	}
	share -= math.Floor(share)
	var at [3]float64
	for i, a := range l.axes {
		at[i] = a.low + fp.Unfused(share*a.length)
	}
	return vec(at)
}

// scatter is position for the nth part of a root. These positions fill the whole space, so that the
// regions get equal shares of them even if they were drawn by seats.
func (l *layout) scatter(root int, n uint64) sim.Vec {
	var at [3]float64
	for i, a := range l.axes {
		share := fp.Unfused(float64(root)*evenSteps[(i+1)%3]) + fp.Unfused(float64(n)*evenSteps[i])
		at[i] = a.low + fp.Unfused((share-math.Floor(share))*a.length)
	}
	return vec(at)
}

// partSpread is the share of a root's width over which the seats of its parts lie. A region needs
// the cells under all of a root as soon as it can have one of those parts.
const partSpread = 0.5

// miniatures is the number of intervals into which positionOfPart divides each axis.
const miniatures = 1 << 10

// positionOfPart returns the position of the nth part of a root, which owns a box. That position
// also holds the part's seat: scatter chooses a small interval of each axis, which stands for the
// whole axis, and the position lies in the interval as the seat lies in the axis.
func (l *layout) positionOfPart(root int, n uint64, owned box) sim.Vec {
	at, place := coordinates(l.scatter(root, n)), l.place(root)
	for i, a := range l.axes {
		from, to := a.edge(place[i]), a.edge(place[i]+1)
		within := func(corner sim.Vec) float64 { return min(max(coordinates(corner)[i], from), to) }
		offCentre := (within(owned.low) + within(owned.high) - from - to) / 2
		seat := fp.Unfused((from+to)/2) + fp.Unfused(partSpread*offCentre)
		interval := min(math.Floor((at[i]-a.low)/a.length*miniatures), miniatures-1)
		at[i] = a.low + fp.Unfused((fp.Unfused(interval*a.length)+seat-a.low)/miniatures)
	}
	return vec(at)
}

// seatOfPart returns the seat that positionOfPart has put into a position.
func (l *layout) seatOfPart(at [3]float64) [3]float64 {
	for i, a := range l.axes {
		_, share := math.Modf(fp.Unfused((at[i] - a.low) / a.length * miniatures))
		at[i] = a.low + fp.Unfused(share*a.length)
	}
	return at
}

// seatsOver is declared.Blocks.SeatsOver.
func (s *Swarm[S]) seatsOver(area declared.Box) (seats []declared.Box) {
	l := &s.layout
	seen := box{vec(area.Low), vec(area.High)}.grown(s.ranges[len(s.ranges)-1])
	for _, root := range l.appendBlocks(nil, 0, seen) {
		seat := coordinates(l.seat(int(root)))
		all := declared.Box{Low: seat, High: seat}
		if s.divides() {
			all = l.seatsOfParts(int(root))
		}
		seats = append(seats, all)
	}
	return seats
}

// seatsOfParts returns the box that holds the seats of a root and of all its parts.
func (l *layout) seatsOfParts(root int) (all declared.Box) {
	place := l.place(root)
	for i, a := range l.axes {
		centre := fp.Unfused((a.edge(place[i]) + a.edge(place[i]+1)) / 2)
		half := fp.Unfused(partSpread*a.width/2) + fp.Unfused(miniatures*l.slack)
		all.Low[i], all.High[i] = centre-half, centre+half
	}
	return all
}
