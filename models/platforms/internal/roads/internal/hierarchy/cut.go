package hierarchy

import (
	"cmp"
	"math"
	"slices"
)

type side uint8

const (
	lowSide side = iota
	highSide
	inCut
)

// cut divides a part. Its sides are nil if it would be too wide.
type cut struct {
	sides []side
	// width is the number of places in the cut, and larger the number on its larger side.
	width, larger int
}

func (c cut) compare(other cut) int {
	return cmp.Or(cmp.Compare(c.width, other.width), cmp.Compare(c.larger, other.larger))
}

// flow is a set of paths across a part, no two of which share a place. The most such paths that fit
// are as many as the places of the narrowest cut. Each place v has two gates: a path enters at the
// gate 2v, and leaves at 2v+1.
type flow struct {
	*part
	sources []int32
	isSink  []bool
	// comesFrom holds the place before each place on its path, fromSource or none.
	comesFrom []int32
	// reached holds how the last search has come to each gate.
	reached []step
	queue   []int32
}

// step holds the gate before a gate, and the source at which that way has begun, or none.
type step struct{ previous, source int32 }

const fromSource = -2

// cutAcross returns the narrowest cut between the first and the last third of the places along an
// axis. This is inertial flow (Schild and Sommer, 2015).
func (p *part) cutAcross(axis, widest int) cut {
	n := len(p.places)
	along := p.along[axis]
	ends := n / 3
	f := flow{
		part:      p,
		sources:   along[:ends],
		isSink:    make([]bool, n),
		comesFrom: slices.Repeat([]int32{none}, n),
		reached:   make([]step, 2*n),
		queue:     make([]int32, 0, 2*n),
	}
	for _, v := range along[n-ends:] {
		f.isSink[v] = true
	}
	var c cut
	for added := f.addPaths(); added > 0; added = f.addPaths() {
		if c.width += added; c.width > widest {
			return cut{width: math.MaxInt}
		}
	}
	c.sides = make([]side, n)
	low := 0
	for v := range c.sides {
		switch {
		case f.reached[2*v+1].source != none:
			low++
		case f.reached[2*v].source != none:
			c.sides[v] = inCut
		default:
			c.sides[v] = highSide
		}
	}
	c.larger = max(low, n-low-c.width)
	return c
}

// addPaths searches from all sources at once, adds a path for each source that reaches a sink, and
// returns how many it has added. The gates that different sources reach are different ones.
func (f *flow) addPaths() (added int) {
	for gate := range f.reached {
		f.reached[gate].source = none
	}
	f.queue = f.queue[:0]
	for _, v := range f.sources {
		f.reach(2*v, step{none, v})
	}
	isDone := make([]bool, len(f.places))
	for i := 0; i < len(f.queue); i++ {
		gate := f.queue[i]
		v, here := gate/2, step{gate, f.reached[gate].source}
		switch before := f.comesFrom[v]; {
		case isDone[here.source]:
		case gate%2 == 0 && before == none:
			f.reach(gate+1, here)
		case gate%2 == 0:
			if before != fromSource { // the path that has taken v may go elsewhere
				f.reach(2*before+1, here)
			}
		case f.isSink[v]:
			f.addPathTo(gate)
			isDone[here.source] = true
			added++
		default:
			f.reach(gate-1, here)
			for _, w := range f.neighboursOf(v) {
				f.reach(2*w, here)
			}
		}
	}
	return added
}

func (f *flow) reach(gate int32, by step) {
	if f.reached[gate].source == none {
		f.reached[gate] = by
		f.queue = append(f.queue, gate)
	}
}

func (f *flow) addPathTo(last int32) {
	for gate := last; gate != none; gate = f.reached[gate].previous {
		switch previous := f.reached[gate].previous; {
		case gate%2 == 1:
		case previous == none:
			f.comesFrom[gate/2] = fromSource
		case previous == gate+1:
			f.comesFrom[gate/2] = none
		default:
			f.comesFrom[gate/2] = previous / 2
		}
	}
}
