package lbts

import (
	"time"

	"github.com/simnode/simnode/sim"
)

// movesPerWorker is the minimum number of floor advances, per worker, that a Horizon spans. Without
// that minimum, expensive events or a slow network would narrow it until the regions run one at a
// time.
const movesPerWorker = 4

// mostGrowth limits the factor by which a horizon widens at once.
const mostGrowth = 32

// Horizon keeps regions close together in wall time. A checkpoint, a pause and an interrupt all
// wait until the slowest region has caught up with the fastest, and one lookahead can hold hours of
// work. The horizon therefore caps bounds at the floor plus the distance that the floor has
// recently covered in one or two spans of wall time. It only delays events and does not affect
// results.
//
// Wall times are durations since an arbitrary origin. The zero value imposes no cap.
type Horizon struct {
	span     time.Duration
	minMoves int
	// growth is the largest factor by which the horizon widens at once.
	growth int64
	floor  sim.Time
	width  sim.Duration
	// from is the floor at the start of the current measurement.
	from sim.Time
	// since is the wall time at the start of the current measurement.
	since time.Duration
	// moves counts the advances of the floor in the current measurement.
	moves int
	// slowest is the longest recent time slice.
	slowest time.Duration
}

// NewHorizon returns the horizon of a run with up to the given number of workers. It starts one
// tick wide, because a grant cannot be revoked. A span of 0 imposes no cap.
func NewHorizon(span time.Duration, workers int, floor sim.Time, now time.Duration) Horizon {
	// Each widening waits for all workers, so many workers take fewer and larger steps.
	growth := int64(min(max(workers/2, 2), mostGrowth))
	return Horizon{span: span, minMoves: movesPerWorker * workers, growth: growth, floor: floor, width: 1, from: floor, since: now}
}

// Line returns the cap. It is after the floor, so the run can always advance.
func (h *Horizon) Line() sim.Time {
	if h.span == 0 {
		return sim.Never
	}
	return h.floor.Add(h.width)
}

// Move records the current floor, and adjusts the width of the horizon.
func (h *Horizon) Move(now time.Duration, floor sim.Time) {
	if floor <= h.floor {
		return
	}
	h.floor = floor
	h.moves++
	covered, doubled := floor.Sub(h.from), h.width.Add(h.width)
	switch {
	case now-h.since >= max(h.span, 2*h.slowest) && h.moves >= h.minMoves:
		h.slowest -= h.slowest / 4
		h.width = min(covered, doubled) // a jump over idle time says nothing about speed
	case covered >= h.width:
		fitting := int64(h.span / 2 / max(now-h.since, 1)) // so many widths take half a span
		h.width = h.width.Mul(min(max(fitting, 2), h.growth))
	default:
		return
	}
	h.from = floor
	h.since = now
	h.moves = 0
}

// NoteSlice records the wall time of a time slice. While single events take longer than the span,
// nothing can react sooner anyway, and a narrow horizon would only keep the other workers idle.
func (h *Horizon) NoteSlice(took time.Duration) { h.slowest = max(h.slowest, took) }
