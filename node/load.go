package node

import (
	"math/bits"

	"github.com/simnode/simnode/sim"
)

// load is a histogram of a region's events over simulated time, with equal bins from 0 to the end
// of the run. Events run in time order, so it needs an update only when a new bin opens.
type load struct {
	end  sim.Time
	bins []uint64
	// bin is the index of the open bin, the one in which events are being counted.
	bin int
	// next is the time at which the open bin ends.
	next sim.Time
	// from is the region's event count when bins was last brought up to date.
	from uint64
}

func newLoad(bins int, end sim.Time) load {
	l := load{end: end, bins: make([]uint64, bins), next: sim.Never}
	if bins > 0 {
		l.next = l.start(1)
	}
	return l
}

// start returns the first time of a bin: bin × end / bins, rounded up.
func (l *load) start(bin int) sim.Time {
	hi, lo := bits.Mul64(uint64(bin), uint64(l.end))
	lo, carry := bits.Add64(lo, uint64(len(l.bins)-1), 0)
	q, _ := bits.Div64(hi+carry, lo, uint64(len(l.bins)))
	return sim.Time(q)
}

// open closes the open bin and opens the one that contains t. events is the region's event count so
// far.
func (l *load) open(t sim.Time, events uint64) {
	l.bins[l.bin] += events - l.from
	l.from = events
	for l.bin+1 < len(l.bins) && t >= l.start(l.bin+1) {
		l.bin++
	}
	l.next = sim.Never
	if l.bin+1 < len(l.bins) {
		l.next = l.start(l.bin + 1)
	}
}

// close brings the open bin up to the region's event count and returns all bins.
func (l *load) close(events uint64) []uint64 {
	if len(l.bins) > 0 {
		l.bins[l.bin] += events - l.from
		l.from = events
	}
	return l.bins
}
