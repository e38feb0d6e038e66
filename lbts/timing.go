package lbts

import (
	"math/bits"
	"time"

	"github.com/simnode/simnode/internal/live/governor"
	"github.com/simnode/simnode/sim"
)

// Timing says how well a run has kept its pace. Pauses are left out. No result depends on it.
type Timing struct {
	// Pace is the last pace, or 0 if the run never had one.
	Pace float64
	// Covered is the simulated time that has passed at a pace.
	Covered sim.Duration
	// Busy is the wall time in which events or cuts were due.
	Busy time.Duration
	// ForPace and ForParticipants are the wall times in which the whole run waited.
	ForPace, ForParticipants time.Duration
	// Unpaced is the wall time without a pace, which the other fields leave out.
	Unpaced time.Duration
	// Median, P99 and Worst describe the lateness of events: the wall time from when an event was
	// due until the floor had passed it. Events that are passed at once count as the first of them.
	Median, P99, Worst time.Duration
	// Lost is the wall time that the run has given up making up for.
	Lost governor.Lost
}

// Timekeeper follows a run's standing. It keeps pauses out of the run's pace, and measures its
// Timing. The zero value is ready for use.
type Timekeeper struct {
	timing Timing
	late   histogram
	// work is the part of Timing.Busy in which events were due, and not a cut or the governor.
	work time.Duration
	// begun is set by the first Note.
	begun bool

	// The other fields are as of the last Note. line is the cap of the pace.
	paced bool
	last  Standing
	line  sim.Time
	at    time.Duration
	// counted is the part of Standing.Events that needs no more counting.
	counted uint64
}

// Note must be called whenever the standing or the pace has changed.
func (k *Timekeeper) Note(p *Pace, now time.Duration, s Standing) {
	if k.begun && !k.paced && !k.last.Paused {
		k.timing.Unpaced += now - k.at
	}
	switch {
	case !k.paced || p.factor == 0:
		k.counted = s.Events
	case k.last.isHeld():
		k.counted = s.Events
		p.Hold(now)
		if !k.last.Paused && k.last.Governor != governor.Fencing {
			k.timing.ForParticipants += now - k.at
		}
	case !k.last.Ending:
		k.timing.Covered += max(min(s.next(), p.line).Sub(min(k.last.next(), k.line)), 0)
		k.countWall(now - k.at)
		k.countEvents(p, now, s)
	}
	k.begun = true
	k.paced = p.factor > 0
	k.last = s
	k.line = p.line
	k.at = now
	if k.paced && !s.isHeld() {
		k.timing.Pace = p.factor
	}
}

// Move advances a pace to the wall time now, unless the run is paused or has not begun.
func (k *Timekeeper) Move(p *Pace, now time.Duration, s Standing) {
	k.Note(p, now, s)
	if k.paced && !s.isHeld() {
		lostBefore := p.lost
		p.move(now, s.Floor, s.catchUp(now-p.seen))
		if !s.Ending {
			k.timing.Lost += governor.Lost(p.lost - lostBefore)
		}
		k.Note(p, now, s)
	}
}

func (k *Timekeeper) countWall(d time.Duration) {
	switch next := k.last.next(); {
	case next >= k.line:
		k.timing.ForPace += d
	case k.last.waitsForParticipant():
		k.timing.ForParticipants += d
	default:
		k.timing.Busy += d
		if next < min(k.last.Cut, k.last.Fence) {
			k.work += d
		}
	}
}

func (k *Timekeeper) countEvents(p *Pace, now time.Duration, s Standing) {
	first := k.last.Floor
	if s.Floor <= first {
		return
	}
	if s.Events > k.counted && first >= p.lifted {
		late := max(now-p.due(first)+p.lost, 0)
		k.late.add(late, s.Events-k.counted)
		k.timing.Worst = max(k.timing.Worst, late)
	}
	k.counted = s.Events
}

// Timing returns the measurements up to the last Note.
func (k *Timekeeper) Timing() Timing {
	t := k.timing
	if t.Pace == 0 {
		return Timing{}
	}
	t.Median = min(k.late.percentile(50), t.Worst)
	t.P99 = min(k.late.percentile(99), t.Worst)
	return t
}

// binBits is the number of bits after the first that a histogram keeps, for a precision of 3 %.
const binBits = 5

// histogram counts durations in bins whose widths grow with the durations.
type histogram struct {
	bins  []uint64
	total uint64
}

func (h *histogram) add(d time.Duration, count uint64) {
	if h.bins == nil {
		h.bins = make([]uint64, 64<<binBits)
	}
	dropped := max(bits.Len64(uint64(d))-1-binBits, 0)
	h.bins[dropped<<binBits+int(d>>dropped)] += count
	h.total += count
}

// percentile returns the longest duration of the bin that holds the percentile.
func (h *histogram) percentile(percent uint64) time.Duration {
	var sum uint64
	for bin, count := range h.bins {
		sum += count
		if 100*sum >= percent*h.total {
			dropped := max(bin>>binBits-1, 0)
			kept := bin - (dropped << binBits)
			return (time.Duration(kept+1) << dropped) - 1
		}
	}
	return 0
}
