package node

import (
	"math/bits"
	"time"

	"github.com/simnode/simnode/sim"
)

// load is a histogram of a region's events over simulated time, with equal bins from 0 to the end
// of the run. Events run in time order, so it needs an update only when a new bin opens. It can
// also count windows in that way; see chooser.
type load struct {
	end  sim.Time
	bins []uint64
	// bin is the index of the open bin, the one in which events are being counted.
	bin int
	// binEnd and windowEnd are the times at which the open bin and the open window end.
	binEnd, windowEnd sim.Time
	// next is the earlier of the two. The first event from then on must call open.
	next sim.Time
	// from is the region's event count when bins was last brought up to date.
	from uint64
	// window is the length of a window.
	window sim.Duration
	// windows counts the windows that were opened.
	windows uint64
	// skims lets the windows be estimated instead of counted, while most events have a window of
	// their own. Counting those windows would take a tenth of the run's time.
	skims bool
	// burst is where the latest exact count started, and skipped where it ended, or zero.
	burst, skipped mark
	// busy is the wall time spent running the region.
	busy time.Duration
	// lastSlice is the part of it that the last time slice took.
	lastSlice time.Duration
}

// mark is a moment in the count of windows.
type mark struct {
	at              sim.Time
	events, windows uint64
}

// A load that skims counts burstWindows windows exactly, and then estimates for skipFactor times as
// long.
const burstWindows, skipFactor = 1024, 15

func newLoad(bins int, end sim.Time) load {
	l := load{end: end, bins: make([]uint64, bins), binEnd: sim.Never, windowEnd: sim.Never}
	if bins > 0 {
		l.binEnd = l.start(1)
	}
	l.next = l.binEnd
	return l
}

// countWindows counts windows of the given length from 0, beginning with the next event.
func (l *load) countWindows(window sim.Duration) {
	l.window = window
	l.windows = 0
	l.burst, l.skipped = mark{}, mark{}
	l.windowEnd = 0
	l.next = 0
}

// start returns the first time of a bin: bin × end / bins, rounded up.
func (l *load) start(bin int) sim.Time {
	hi, lo := bits.Mul64(uint64(bin), uint64(l.end))
	lo, carry := bits.Add64(lo, uint64(len(l.bins)-1), 0)
	q, _ := bits.Div64(hi+carry, lo, uint64(len(l.bins)))
	return sim.Time(q)
}

// open opens the bin and the window of an event at time t. events is the region's event count so
// far.
func (l *load) open(t sim.Time, events uint64) {
	if t >= l.windowEnd {
		l.windows++
		l.windowEnd = t.Add(l.window)
		if l.skims {
			l.skim(t, events)
		}
	}
	if t >= l.binEnd {
		l.openBin(t, events)
	}
	l.next = min(l.binEnd, l.windowEnd)
}

// skim starts or ends a burst, if that is due at the event that has opened a window.
func (l *load) skim(t sim.Time, events uint64) {
	switch {
	case l.burst.windows == 0 || l.skipped.windows > 0:
		l.windows = l.windowsUntil(t, events)
		l.burst, l.skipped = mark{t, events, l.windows}, mark{}
	case l.windows-l.burst.windows < burstWindows:
	case events-l.burst.events > 2*burstWindows:
		l.burst = mark{t, events, l.windows}
	default:
		l.skipped = mark{t, events, l.windows}
		l.windowEnd = t.Add(t.Sub(l.burst.at).Mul(skipFactor))
	}
}

// windowsUntil returns the number of windows, including an estimate of those being skipped.
func (l *load) windowsUntil(t sim.Time, events uint64) uint64 {
	if l.skipped.windows == 0 {
		return l.windows
	}
	likely := (events - l.skipped.events) * burstWindows / max(l.skipped.events-l.burst.events, 1)
	return l.windows + min(likely, uint64(t.Sub(l.skipped.at)/l.window))
}

// openBin closes the open bin and opens the one that contains t.
func (l *load) openBin(t sim.Time, events uint64) {
	l.bins[l.bin] += events - l.from
	l.from = events
	for l.bin+1 < len(l.bins) && t >= l.start(l.bin+1) {
		l.bin++
	}
	l.binEnd = sim.Never
	if l.bin+1 < len(l.bins) {
		l.binEnd = l.start(l.bin + 1)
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

// countAhead moves one of the region's events from the open bin to that of its time t.
func (l *load) countAhead(t sim.Time) {
	if len(l.bins) == 0 {
		return
	}
	hi, lo := bits.Mul64(uint64(min(t, l.end-1)), uint64(len(l.bins)))
	bin, _ := bits.Div64(hi, lo, uint64(l.end))
	l.bins[max(int(bin), l.bin)]++
	l.from++
}

// holdBin opens the bin of time t, and keeps it open until releaseBin, while events run out of
// order. It returns the end of the bin. Later events must be counted with countAhead.
func (l *load) holdBin(t sim.Time, events uint64) (end sim.Time) {
	if t >= l.binEnd {
		l.openBin(t, events)
	}
	end, l.binEnd = l.binEnd, sim.Never
	l.next = l.windowEnd
	return end
}

func (l *load) releaseBin(end sim.Time) { l.binEnd, l.next = end, min(end, l.windowEnd) }
