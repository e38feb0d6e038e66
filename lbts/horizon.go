package lbts

import (
	"time"

	"github.com/simnode/simnode/sim"
)

// movesPerWorker is how many steps of the floor a Horizon leaves room for, for each worker. Without that minimum,
// expensive events or a slow network would narrow it until the regions run one at a time.
const movesPerWorker = 4

// Horizon keeps regions close together in wall time. A checkpoint, a pause and an interrupt wait until the slowest region
// has caught up with the fastest, and one lookahead can hold hours of work. So no bound may be farther beyond the floor
// than the floor has lately moved in one or two spans of wall time. It only holds events back and changes no result.
//
// Wall times are durations since any moment. The zero value bounds nothing.
type Horizon struct {
	span     time.Duration
	minMoves int
	floor    sim.Time
	width    sim.Duration
	// The lap being measured began with the floor at from, at wall time since.
	from  sim.Time
	since time.Duration
	moves int
}

// NewHorizon returns the horizon of a run with up to that many workers. It starts one tick wide, because a bound cannot be
// taken back. A span of 0 bounds nothing.
func NewHorizon(span time.Duration, workers int, floor sim.Time, now time.Duration) Horizon {
	return Horizon{span: span, minMoves: movesPerWorker * workers, floor: floor, width: 1, from: floor, since: now}
}

// Line is the time that no bound should pass. It lies beyond the floor, so the run can always advance.
func (h *Horizon) Line() sim.Time {
	if h.span == 0 {
		return sim.Never
	}
	return h.floor.Add(h.width)
}

// Move records where the floor is now.
func (h *Horizon) Move(now time.Duration, floor sim.Time) {
	if floor <= h.floor {
		return
	}
	h.floor = floor
	h.moves++
	covered, doubled := floor.Sub(h.from), h.width.Add(h.width)
	switch {
	case now-h.since >= h.span && h.moves >= h.minMoves:
		h.width = min(covered, doubled) // a jump over idle time says nothing about speed
	case covered >= h.width:
		h.width = doubled
	default:
		return
	}
	h.from, h.since, h.moves = floor, now, 0
}
