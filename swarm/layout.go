package swarm

import (
	"errors"
	"fmt"
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

const (
	// By default there are usualBlocks, if that gives each a number of agents within these bounds.
	// Smaller blocks copy more agents to their neighbours, and larger ones outgrow the cache.
	usualBlocks                 = 256
	smallestBlock, largestBlock = 1000, 4000
	// A swarm that divides starts with blocks that are not quite full, and with enough of them to draw
	// the regions around.
	agentsPerRoot, leastRoots = 3000, 32
	// MaxBlocks is the most blocks with which a swarm starts.
	MaxBlocks = 1 << 25
	// maxCoordinate keeps squared distances finite.
	maxCoordinate = 1e100
)

// layout divides the space into blocks. It depends on the scenario alone.
type layout struct {
	shape
	// axes has an element for each dimension.
	axes []axis
	// slack is a margin for rounding, and reach is the shortest of the swarm's ranges with that.
	slack, reach float64
}

// shape is what the stored blocks of a run depend on.
type shape struct {
	Sight float64
	// Blocks holds the number of blocks along each axis.
	Blocks [3]int
}

// axis is one axis of a layout. Unless it is periodic, its outer blocks have no end.
type axis struct {
	low, high, length float64
	periodic          bool
	blocks            int
	// width is that of a block.
	width float64
}

func newLayout(space sim.Space, ranges []float64, blocks, agents int) (l layout, err error) {
	sight, farthest := ranges[0], ranges[len(ranges)-1]
	switch {
	case (space.Kind != sim.Plane && space.Kind != sim.Torus) || space.Dims < 2 || space.Dims > 3:
		return l, errors.New("it needs a plane or a torus of 2 or 3 dimensions: " +
			"call SetSpace before swarm.Define")
	case blocks == Dividing:
		blocks = min(max(agents/agentsPerRoot, leastRoots), MaxBlocks)
	case blocks < 0 || blocks > MaxBlocks:
		return l, fmt.Errorf("it has %d blocks: give it up to %d, or swarm.Dividing", blocks, MaxBlocks)
	case blocks == 0:
		blocks = min(agents/min(max(agents/usualBlocks, smallestBlock), largestBlock), MaxBlocks)
	}
	low, high := coordinates(space.Bounds.Min), coordinates(space.Bounds.Max)
	magnitude := farthest
	for i := range space.Dims {
		a := axis{low: low[i], high: high[i], length: high[i] - low[i], blocks: 1}
		a.periodic = space.Kind == sim.Torus && space.Periodic[i]
		a.width = a.length
		magnitude = max(magnitude, -a.low, a.high)
		l.axes = append(l.axes, a)
	}
	l.shape = shape{Sight: sight, Blocks: [3]int{1, 1, 1}}
	l.slack = fp.Unfused(1e-13 * magnitude)
	l.reach = sight + l.slack
	for i, a := range l.axes {
		if !(a.length > 0 && magnitude < maxCoordinate) {
			return l, fmt.Errorf("the space reaches from %g to %g m along %c: give it a finite size",
				a.low, a.high, "xyz"[i])
		}
		if a.periodic && 2*(farthest+l.slack) >= a.length {
			return l, fmt.Errorf("the sight of %g m must be less than half of the torus, which is %g m "+
				"along %c: shorten it, or enlarge the space", farthest, a.length, "xyz"[i])
		}
	}
	l.divide(blocks)
	return l, nil
}

// divide adds blocks along the axis on which they are widest, until there are enough or they would
// be narrower than the sight.
func (l *layout) divide(wanted int) {
	for l.count() < wanted {
		widest := -1
		for i, a := range l.axes {
			if a.length/float64(a.blocks+1) >= l.reach && (widest < 0 || a.width > l.axes[widest].width) {
				widest = i
			}
		}
		if widest < 0 {
			return
		}
		a := &l.axes[widest]
		a.blocks++
		a.width = a.length / float64(a.blocks)
		l.Blocks[widest] = a.blocks
	}
}

func (s *shape) count() int { return s.Blocks[0] * s.Blocks[1] * s.Blocks[2] }

// place returns the index of a block along each axis.
func (s *shape) place(block int) [3]int {
	row := block / s.Blocks[0]
	return [3]int{block % s.Blocks[0], row % s.Blocks[1], row / s.Blocks[1]}
}

// edge returns the coordinate at which block i begins. These numbers alone decide who owns an agent.
func (a *axis) edge(i int) float64 {
	if i == a.blocks {
		return a.high
	}
	return a.low + fp.Unfused(float64(i)*a.width)
}

// wrap returns the equal coordinate within a periodic axis.
func (a *axis) wrap(x float64) float64 {
	if !a.periodic || (x >= a.low && x < a.high) {
		return x
	}
	x -= fp.Unfused(a.length * math.Floor((x-a.low)/a.length))
	if x < a.low || x >= a.high { // by rounding
		return a.low
	}
	return x
}

// wrap brings a position into a torus.
func (l *layout) wrap(at *sim.Vec) {
	at.X, at.Y = l.axes[0].wrap(at.X), l.axes[1].wrap(at.Y)
	if len(l.axes) == 3 {
		at.Z = l.axes[2].wrap(at.Z)
	}
}

// span returns the first of the blocks between two coordinates, and their number. On a periodic
// axis, they may continue with block 0.
func (a *axis) span(low, high float64) (first, count int) {
	from, to := math.Floor((low-a.low)/a.width), math.Floor((high-a.low)/a.width)
	last := float64(a.blocks - 1)
	if !a.periodic {
		from, to = min(max(from, 0), last), min(max(to, 0), last)
	}
	first, count = int(from), min(int(to-from)+1, a.blocks)
	for first < 0 {
		first += a.blocks
	}
	return first, count
}

// appendBlocks appends the blocks that overlap an area around a wrapped position. first is block 0.
func (l *layout) appendBlocks(list []sim.EntityID, first sim.EntityID, area box) []sim.EntityID {
	x, columns := l.axes[0].span(area.low.X, area.high.X)
	y, rows := l.axes[1].span(area.low.Y, area.high.Y)
	z, layers := 0, 1
	if len(l.axes) == 3 {
		z, layers = l.axes[2].span(area.low.Z, area.high.Z)
	}
	for k := range layers {
		for j := range rows {
			row := within(z+k, l.Blocks[2])*l.Blocks[1] + within(y+j, l.Blocks[1])
			for i := range columns {
				list = append(list, first+sim.EntityID(row*l.Blocks[0]+within(x+i, l.Blocks[0])))
			}
		}
	}
	return list
}

// within is i % n for an i below 2n, without the cost of a division.
func within(i, n int) int {
	if i >= n {
		return i - n
	}
	return i
}

// box returns the positions that a block owns.
func (l *layout) box(block int) box {
	low := [3]float64{-maxCoordinate, -maxCoordinate, -maxCoordinate}
	high := [3]float64{maxCoordinate, maxCoordinate, maxCoordinate}
	place := l.place(block)
	for i := range l.axes {
		a := &l.axes[i]
		if a.periodic || place[i] > 0 {
			low[i] = a.edge(place[i])
		}
		if a.periodic || place[i] < a.blocks-1 {
			high[i] = a.edge(place[i] + 1)
		}
	}
	return box{vec(low), vec(high)}
}

// appendLaps appends the shifts that bring positions across the seams of a torus into an area.
func (l *layout) appendLaps(laps []sim.Vec, area box) []sim.Vec {
	low, high := coordinates(area.low), coordinates(area.high)
	for i := range l.axes {
		a, earlier := &l.axes[i], laps
		add := func(length float64) {
			var lap [3]float64
			lap[i] = length
			laps = append(laps, vec(lap))
			for _, other := range earlier {
				laps = append(laps, other.Plus(vec(lap)))
			}
		}
		if a.periodic && low[i] < a.low {
			add(-a.length)
		}
		if a.periodic && high[i] > a.high {
			add(a.length)
		}
	}
	return laps
}
