package eventqueue

import (
	"math/bits"

	"github.com/simnode/simnode/sim"
)

// This file adapts the width of the queue's days.

// days divides simulated time into days of equal width, numbered from 0. It divides by multiplying
// with a reciprocal (T. Granlund, P. L. Montgomery, Division by Invariant Integers using
// Multiplication, 1994).
type days struct {
	// width is the width of a day, in ticks, from 1 to widestDay.
	width uint64
	// magic is 2^(63+shift)/width, rounded up.
	magic uint64
	shift uint
}

func daysOf(width sim.Duration) days {
	d := days{width: uint64(width)}
	d.shift = uint(bits.Len64(d.width - 1))
	hi, lo := uint64(1)<<d.shift>>1, uint64(0)
	if d.shift == 0 {
		lo = 1 << 63
	}
	var rest uint64
	if d.magic, rest = bits.Div64(hi, lo, d.width); rest > 0 {
		d.magic++
	}
	return d
}

// of returns the day that t, which is not negative, lies in.
func (d *days) of(t sim.Time) int64 {
	hi, _ := bits.Mul64(d.magic, uint64(t)<<1)
	return int64(hi >> (d.shift & 63))
}

// start returns the first time of a day. The result is negative if it overflows sim.Time.
func (d *days) start(day int64) sim.Time { return sim.Time(uint64(day) * d.width) }

// narrow shortens the days because b holds far too many events, and reports whether it did. It does
// nothing if the days were shortened recently, or if b's events are all at nearly the same time.
func (q *Queue) narrow(b *Bucket) bool {
	over := bits.Len32(uint32(b.n) / bucketTarget)
	if q.days.width == 1 || q.narrowCooldown > 0 {
		return false
	}
	hi := b.min
	for i := range uint32(b.n) {
		hi = max(hi, b.at(i).Time)
	}
	width := max(q.Width()>>over, 1)
	if hi.Sub(b.min) < width {
		return false
	}
	q.setWidth(width)
	q.narrowCooldown = 64
	return true
}

// adjust adapts the width of a day to the number of events in recently opened buckets, and reports
// whether the width changed.
func (q *Queue) adjust() bool {
	if q.opened < 16 {
		return false
	}
	per := q.ran / q.opened
	width := q.Width()
	switch {
	case per > 2*bucketTarget:
		width /= 2
	case q.follows && width >= q.widest && 2*per < q.fittingDay():
		width, q.followed = min(width*sim.Duration(min(q.fittingDay()/max(per, 1), mostWidening)), widestDay), true
	case per < bucketTarget/4 && q.ranLate < q.ran/4:
		width = q.wider(q.widest)
	case q.ranLate > q.ran/2 && per > 64:
		width /= 2
	}
	width = max(width, 1)
	q.opened = 0
	q.ran = 0
	q.ranLate = 0
	q.moved = 0
	q.spreads = 0
	if width == q.Width() {
		return false
	}
	q.setWidth(width)
	return true
}

// mostWidening is the largest factor by which days grow at once.
const mostWidening = 256

// FollowEvents says whether days may be wider than the lookahead allows, if they hold few events.
// That pays unless the region often stops at a bound.
func (q *Queue) FollowEvents(on bool) {
	q.follows = on
	if q.isShort && !on {
		q.becomeCalendar()
	}
}

// SetWidest replaces the argument of New. Days adapt to it in time.
func (q *Queue) SetWidest(widest sim.Duration) {
	q.widest, q.followed = min(max(widest, 1), widestDay), true
}

// fittingDay returns the number of events for a day that follows them. The larger its share of the
// queued events, the more new events are late.
func (q *Queue) fittingDay() int {
	if q.ranLate > q.ran/3 {
		return min(q.n/32, smallSort)
	}
	return min(q.n/32, bucketTarget/2)
}

// wider returns the next larger width in the series most, most/2, most/4 and so on, or the current
// Width if none is larger.
func (q *Queue) wider(most sim.Duration) sim.Duration {
	width := most
	for width/2 > q.Width() {
		width /= 2
	}
	return max(width, q.Width())
}

// widen lengthens the days, even beyond widest, if the ring spans so little time that far events
// are redistributed again and again. It reports whether it did.
func (q *Queue) widen() bool {
	if (q.spreads < 4 && q.opened < 16) || q.Width() == widestDay {
		return false
	}
	// The number of far events moved per event run. A late event costs more than a few moves.
	moves := max(q.moved, int(q.far.n)) / (q.ran + 16*q.ranLate + 1)
	if moves == 0 || q.ran > bucketTarget*q.opened {
		return false
	}
	q.opened = 0
	q.ran = 0
	q.ranLate = 0
	q.moved = 0
	q.spreads = 0
	q.setWidth(min(q.Width()*sim.Duration(min(1<<bits.Len(uint(moves)), mostWidening)), widestDay))
	return true
}

// Each day with events takes a whole chunk. So beyond sparseDays of them, which a short list cannot
// fill, the queue must hold leastPerDay events for each.
const sparseDays, leastPerDay = shortUpTo + chunkEvents, chunkEvents / 4

// condense lengthens the days, even beyond widest, if their chunks are mostly empty. It reports
// whether it did. Otherwise each of many regions could take 8 MiB for a few thousand events.
func (q *Queue) condense() bool {
	if q.n >= leastPerDay*ringDays || q.frozen || q.Width() == widestDay {
		return false
	}
	filled := 0
	for _, set := range q.filled {
		filled += bits.OnesCount64(set)
	}
	if filled < sparseDays || q.n >= leastPerDay*filled {
		return false
	}
	q.setWidth(min(2*q.Width(), widestDay))
	return true
}

// setWidth changes the width of a day. The open and the late events stay where they are and run
// first, so the new ring starts with the day that contains the first time after the open day. If
// any of them are left, that day stays open, or a new event in the ring could precede them.
func (q *Queue) setWidth(width sim.Duration) {
	end := q.openEnd()
	all := q.takeBuckets(sim.Never, nil)
	q.days = daysOf(width)
	q.day = q.days.of(end) - 1
	if q.next < len(q.refs) || len(q.late) > 0 {
		q.day = q.days.of(end - 1)
	}
	q.limit = windowEnd(q.day)
	for i := range all {
		q.pour(&all[i], q.pushBack)
	}
}

// openEnd is the first time after the open day.
func (q *Queue) openEnd() sim.Time { return q.days.start(q.day + 1) }
