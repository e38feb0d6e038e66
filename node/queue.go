package node

import (
	"math"
	"math/bits"
	"unsafe"

	"github.com/simnode/simnode/hugepages"
	"github.com/simnode/simnode/sim"
)

const (
	// chunkEvents is how many events a chunk holds (2 KiB).
	chunkEvents = 32
	// ringDays is how many buckets the ring has.
	ringDays = 4096
	// bucketTarget is the target number of events in a bucket: few enough to stay in the L2 cache
	// while the bucket is sorted and run, and enough to amortize opening it.
	bucketTarget = 4096
	// burst is the number of events beyond which a bucket is oversized.
	burst = 8 * bucketTarget
	// prefetchBatch is the maximum number of upcoming events whose receivers are prefetched at
	// once.
	prefetchBatch = 128
	// smallSort is the largest number of events that is sorted by insertion alone.
	smallSort = 24
	// widestDay is the maximum width of a day in ticks. It keeps the end of every day within a
	// uint64.
	widestDay = 1 << 50
	// firstDay is the maximum initial width of a day in ticks.
	firstDay = 1 << 26
)

type chunk [chunkEvents]sim.Message

// at returns event i of a bucket; the event must lie in this chunk. It uses pointer arithmetic to
// avoid a nil check, which would read the start of the chunk.
func (c *chunk) at(i uint32) *sim.Message {
	return (*sim.Message)(unsafe.Add(unsafe.Pointer(c), uintptr(i%chunkEvents)*unsafe.Sizeof(c[0])))
}

// bucket holds events unsorted: those of one day, or the far events.
type bucket struct {
	// tail is the last chunk, which is being filled.
	tail *chunk
	n    int32
	// frozen is the number of leading chunks that belong to the snapshot while the queue is frozen.
	frozen int32
	// min is the earliest time in the bucket. In the ring, it is valid only if the bucket is not
	// empty.
	min    sim.Time
	chunks []*chunk
}

// ref refers to an event by its time and its index in the open bucket or in lateMsgs.
type ref struct {
	t sim.Time
	i uint32
}

// queue is a region's event queue: a calendar queue (R. Brown, 1988) with the lazy sorting of the
// ladder queue (Tang, Goh, Thng, 2005). Simulated time is divided into intervals of equal width,
// called days. A ring holds one bucket per day, which is sorted when it is opened. Late events,
// which fall into the open day or before it, go into a heap. Far events, beyond the ring, go into
// one unsorted bucket. A push costs one copy to the end of a chunk, and a pop an amortized share of
// one sort. Neither allocates once the pool has enough chunks.
//
// The width of a day adapts to the number of events. It is bounded by the lookahead, so that events
// from other regions fall into days that are not open yet, unless most events would then be far.
// The width never affects the order of events, which is always (time, key, seq).
type queue struct {
	_    padding
	days days
	// widest is the normal upper limit on the width of a day; only widen exceeds it.
	widest sim.Duration
	// day is the open day; events of days up to it are in open or late.
	day int64
	// limit is the first day beyond the ring; events from that day on go into far.
	limit int64
	ring  *[ringDays]bucket
	// filled has a bit for each bucket of the ring that holds events.
	filled []uint64
	far    bucket
	pool   []*chunk
	memory hugepages.Arena
	// era is stamped into the Dst of each event that is pushed. See firstEra.
	era place
	// frozen is set while a capture reads a snapshot of the queue.
	frozen bool
	// spent holds the snapshot's chunks whose events have run. thaw returns them to the pool.
	spent []*chunk
	// lists holds empty chunk slices for reuse by buckets.
	lists [][]*chunk

	open bucket
	refs []ref
	next int
	// recycled is the number of leading chunks of the open bucket that were released. See recycle.
	recycled int
	counts   *[sortGroups]uint32
	late     []ref
	lateMsgs []sim.Message
	lateFree []uint32
	// popped is a copy of the late event being handled, whose entry in lateMsgs may be reused
	// meanwhile.
	popped sim.Message

	n int
	// cancelled holds the events that were cancelled but are still queued, with their times.
	cancelled map[eventID]sim.Time
	// prefetch loads data for the events that are about to be popped. It returns the number of
	// events after which to call it again.
	prefetch func(refs []ref) int
	// prefetched is the index in refs up to which prefetch has run.
	prefetched int
	// fastEnd is the index in refs before which a caller may use takeNext instead of pop, because
	// there are no late or cancelled events and prefetch has run that far.
	fastEnd int
	// dropped, if not nil, is called for each cancelled event that pop discards.
	dropped func(m *sim.Message)

	// opened, ran and ranLate count the buckets opened, the events run and the late events run
	// since the width was last evaluated.
	opened, ran, ranLate int
	// moved and spreads count the far events redistributed and the calls of spread since the width
	// was last evaluated.
	moved, spreads int
	// narrowCooldown is the number of buckets to open before narrow may shorten the days again.
	narrowCooldown int
	_              padding
}

// eventID identifies an event uniquely, by its key (priority and source) and sequence number.
type eventID struct{ key, seq uint64 }

// newQueue returns an empty queue. Days normally have the width widest, or a half, a quarter and so
// on of it, so that a whole number of days fits into a lookahead that is a multiple of widest.
func newQueue(widest sim.Duration) *queue {
	q := &queue{ring: new([ringDays]bucket), filled: make([]uint64, ringDays/64), counts: new([sortGroups]uint32)}
	return q.begin(widest)
}

// renew is newQueue with the memory of q, which must not be used again.
func (q *queue) renew(widest sim.Duration) *queue {
	if q.frozen {
		return newQueue(widest)
	}
	for w, set := range q.filled {
		for ; set != 0; set &= set - 1 {
			q.ring[w<<6+bits.TrailingZeros64(set)] = bucket{}
		}
	}
	clear(q.filled)
	return (&queue{ring: q.ring, filled: q.filled, counts: q.counts, pool: q.pool, lists: q.lists}).begin(widest)
}

func (q *queue) begin(widest sim.Duration) *queue {
	q.widest, q.cancelled, q.far = min(max(widest, 1), widestDay), make(map[eventID]sim.Time), bucket{min: sim.Never}
	width := q.widest
	for width > firstDay {
		width /= 2
	}
	q.days = daysOf(width)
	q.day, q.limit = -1, ringDays-1
	return q
}

// push adds a copy of m, stamped with the current era.
func (q *queue) push(m *sim.Message) {
	if s := q.slot(m.Time); s != nil {
		*s = *m
		s.Dst = uint64(place(m.Dst).in(q.era))
		return
	}
	late := *m
	late.Dst = uint64(place(m.Dst).in(q.era))
	q.pushLate(&late)
}

// pushBack adds a copy of an event that was queued before, and keeps its era.
func (q *queue) pushBack(m *sim.Message) {
	if s := q.slot(m.Time); s != nil {
		*s = *m
		return
	}
	q.pushLate(m)
}

// slot reserves room for an event at time t, which the caller must fill in at once. This saves a
// copy for most events. slot returns nil for a late event; the caller must then use pushLate.
func (q *queue) slot(t sim.Time) *sim.Message {
	day := q.days.of(t)
	if day <= q.day {
		return nil
	}
	q.n++
	b := &q.far
	if day < q.limit {
		i := day & (ringDays - 1)
		b = &q.ring[i]
		if b.n == 0 {
			q.filled[i>>6] |= 1 << (i & 63)
			b.min = t
		}
	}
	if b.n&(chunkEvents-1) == 0 {
		q.extend(b)
	}
	return b.add(t)
}

// add reserves an entry for an event at time t in the last chunk, which must have room.
func (b *bucket) add(t sim.Time) *sim.Message {
	k := b.n
	b.n++
	if t < b.min {
		b.min = t
	}
	return b.tail.at(uint32(k))
}

// extend gives b another chunk.
func (q *queue) extend(b *bucket) {
	if n := len(q.lists); b.chunks == nil && n > 0 {
		b.chunks, q.lists = q.lists[n-1], q.lists[:n-1]
	}
	b.tail = q.newChunk()
	b.chunks = append(b.chunks, b.tail)
}

func (q *queue) newChunk() *chunk {
	if n := len(q.pool); n > 0 {
		c := q.pool[n-1]
		q.pool = q.pool[:n-1]
		return c
	}
	return (*chunk)(q.memory.Next(unsafe.Sizeof(chunk{}), func(n int) unsafe.Pointer {
		return unsafe.Pointer(unsafe.SliceData(make([]chunk, n)))
	}))
}

// empty resets b, whose chunks have been released, and keeps its chunk slice for reuse.
func (q *queue) empty(b *bucket) {
	if cap(b.chunks) > 0 && (!q.frozen || b.frozen == 0) {
		q.lists = append(q.lists, b.chunks[:0])
	}
	*b = bucket{min: sim.Never}
}

func (b *bucket) at(i uint32) *sim.Message {
	return b.chunks[i/chunkEvents].at(i)
}

// peek returns the earliest time of a queued event, or Never. A cancelled event counts until pop
// discards it.
func (q *queue) peek() sim.Time {
	t := sim.Never
	if q.next < len(q.refs) {
		t = q.refs[q.next].t
	}
	if len(q.late) > 0 {
		t = min(t, q.late[0].t)
	}
	if t != sim.Never || q.n == 0 {
		return t
	}
	if d := q.nextDay(); d >= 0 {
		return q.ring[d&(ringDays-1)].min
	}
	return q.far.min
}

// holdsAt reports whether an event is queued for time t. None may be queued for an earlier time.
func (q *queue) holdsAt(t sim.Time) bool {
	if day := q.days.of(t); day > q.day && day < q.limit {
		b := &q.ring[day&(ringDays-1)] // saves the search for the next day
		return b.n > 0 && b.min == t
	}
	return q.peek() == t
}

// dayEnd returns the end of the next event's day. Running up to that time uses whole buckets.
func (q *queue) dayEnd() sim.Time {
	return q.endOf(q.peek())
}

// width returns how long a day is.
func (q *queue) width() sim.Duration { return sim.Duration(q.days.width) }

// endOf returns the end of the day that t lies in.
func (q *queue) endOf(t sim.Time) sim.Time {
	if t == sim.Never {
		return sim.Never
	}
	end := q.days.start(q.days.of(t) + 1)
	if end <= 0 {
		return sim.Never
	}
	return end
}

// worthwhile returns the bound that makes it worth running from time t: the end of t's day, but no
// more than widest after t, since a widened day may exceed any grant.
func (q *queue) worthwhile(t sim.Time) sim.Time { return min(q.endOf(t), t.Add(q.widest)) }

// nextDay returns the first day after the open one with events in the ring, or -1.
func (q *queue) nextDay() int64 {
	start := q.day + 1
	if start >= q.limit {
		return -1
	}
	first := start & (ringDays - 1)
	w := first >> 6
	bitsLeft := q.filled[w] &^ (1<<(first&63) - 1)
	for k := range int64(ringDays/64 + 1) {
		if bitsLeft != 0 {
			i := (w+k)&(ringDays/64-1)<<6 + int64(bits.TrailingZeros64(bitsLeft))
			return start + (i-first)&(ringDays-1)
		}
		bitsLeft = q.filled[(w+k+1)&(ringDays/64-1)]
	}
	return -1
}

// pop removes and returns the first event if it is before bound, and returns nil otherwise. It
// discards cancelled events on the way. The message is valid until the next call of pop.
func (q *queue) pop(bound sim.Time) *sim.Message {
	for {
		m := q.popAny(bound)
		if m == nil || len(q.cancelled) == 0 || !q.takeCancelled(m) {
			return m
		}
	}
}

// upcoming returns the event after the next in the open bucket, or nil.
func (q *queue) upcoming() *sim.Message {
	if q.next+1 >= len(q.refs) {
		return nil
	}
	return q.open.at(q.refs[q.next+1].i)
}

// takeNext removes and returns the next event of the open bucket. If q.next < q.fastEnd, that is
// the event that pop would return, but takeNext checks no bound.
func (q *queue) takeNext() *sim.Message {
	i := q.refs[q.next].i
	q.next++
	q.n--
	return q.open.at(i)
}

func (q *queue) takeCancelled(m *sim.Message) bool {
	id := eventID{m.Key, m.Seq}
	if _, ok := q.cancelled[id]; !ok {
		return false
	}
	delete(q.cancelled, id)
	if q.dropped != nil {
		q.dropped(m)
	}
	return true
}

func (q *queue) popAny(bound sim.Time) *sim.Message {
	for {
		if q.next < len(q.refs) {
			r := q.refs[q.next]
			m := q.open.at(r.i)
			if len(q.late) > 0 && q.lateFirst(m) {
				return q.popLate(bound)
			}
			if r.t >= bound {
				return nil
			}
			if q.next == q.prefetched {
				q.prefetchAhead()
			}
			if len(q.late)+len(q.cancelled) == 0 {
				q.fastEnd = q.prefetched
			}
			return q.takeNext()
		}
		if len(q.late) > 0 {
			return q.popLate(bound)
		}
		if q.peek() >= bound || !q.openNext() {
			return nil
		}
	}
}

// prefetchAhead prefetches for the upcoming events.
func (q *queue) prefetchAhead() {
	if len(q.refs) > burst {
		q.recycle()
	}
	q.prefetched = len(q.refs)
	if q.prefetch != nil {
		q.prefetched = q.next + q.prefetch(q.refs[q.next:])
	}
}

// recycle releases the leading chunks of the open bucket whose events have all run, as far as they
// ran in the order in which they were queued. The start events of all entities do, so the events
// that they schedule take over their memory.
func (q *queue) recycle() {
	for ; (q.recycled+1)*chunkEvents <= q.next; q.recycled++ {
		first := q.recycled * chunkEvents
		for k, r := range q.refs[first : first+chunkEvents] {
			if int(r.i) != first+k {
				return
			}
		}
		q.release(&q.open, q.recycled)
	}
}

// openNext opens the next day that has events, and reports whether there is one.
func (q *queue) openNext() bool {
	q.close()
	if q.limit-q.day < ringDays/2 {
		if !q.widen() && !q.adjust() {
			q.spread()
		}
	} else if q.ranLate > 8*q.n+ringDays {
		q.adjust()
	}
	d := q.nextDay()
	if d < 0 {
		if q.far.n == 0 {
			return false
		}
		if q.widen() {
			return q.openNext() // the ring may hold events now
		}
		q.day = q.days.of(q.far.min) - 1
		q.spread()
		return q.openNext()
	}
	i := d & (ringDays - 1)
	if q.ring[i].n > burst && q.narrow(&q.ring[i]) {
		return q.openNext()
	}
	q.opened++
	q.narrowCooldown--
	q.day = d
	q.filled[i>>6] &^= 1 << (i & 63)
	q.open, q.ring[i] = q.ring[i], q.open
	q.sort()
	q.prefetched = 0
	return true
}

// close releases the open bucket, all of whose events have been removed.
func (q *queue) close() {
	for i := q.recycled; i < len(q.open.chunks); i++ {
		q.release(&q.open, i)
	}
	q.empty(&q.open)
	q.ran += q.next
	if cap(q.refs) > 16*bucketTarget && len(q.refs) < cap(q.refs)/16 {
		q.refs = nil // oversized by a burst, such as the start events of all entities
	}
	q.refs, q.next, q.fastEnd, q.recycled = q.refs[:0], 0, 0, 0
}

// spread advances the ring to start after the open day, and moves the far events that now fit into
// it.
func (q *queue) spread() {
	q.limit = windowEnd(q.day)
	q.moved += int(q.far.n)
	q.spreads++
	far := q.far
	q.far = bucket{min: sim.Never}
	q.pour(&far, q.pushBack)
}

// windowEnd is the first day beyond a ring that begins after day.
func windowEnd(day int64) int64 {
	if day > math.MaxInt64-ringDays {
		return math.MaxInt64
	}
	return day + ringDays
}

// takeBuckets removes and returns the buckets that hold events for any of slots, or for any slot at
// all if slots is nil. It never takes the open bucket. The caller must pour each one.
func (q *queue) takeBuckets(slots slotSet) (all []bucket) {
	if q.far.holdsFor(slots) {
		all, q.far = append(all, q.far), bucket{min: sim.Never}
	}
	for w, set := range q.filled {
		for ; set != 0; set &= set - 1 {
			if b := &q.ring[w<<6+bits.TrailingZeros64(set)]; b.holdsFor(slots) {
				all, *b = append(all, *b), bucket{}
				q.filled[w] &^= set & -set
			}
		}
	}
	return all
}

func (b *bucket) holdsFor(slots slotSet) bool {
	for i := range uint32(b.n) {
		if slots == nil || slots.has(place(b.at(i).Dst).slot()) {
			return true
		}
	}
	return false
}

// pour calls f for each event of a bucket that was removed from the queue, and releases its chunks.
func (q *queue) pour(b *bucket, f func(m *sim.Message)) {
	for i := range uint32(b.n) {
		if i%chunkEvents == 0 && i > 0 {
			q.release(b, int(i/chunkEvents-1))
		}
		q.n--
		f(b.at(i))
	}
	if n := len(b.chunks); n > 0 {
		q.release(b, n-1)
	}
	q.empty(b)
}

// bytes estimates how much memory the queue holds.
func (q *queue) bytes() int {
	chunks := len(q.pool) + len(q.open.chunks) - q.recycled + len(q.far.chunks)
	lists := cap(q.open.chunks) + cap(q.far.chunks) + cap(q.pool) + 3*cap(q.lists)
	for _, l := range q.lists {
		lists += cap(l)
	}
	for i := range q.ring {
		chunks += len(q.ring[i].chunks)
		lists += cap(q.ring[i].chunks)
	}
	return chunks*chunkEvents*64 + lists*8 + (cap(q.refs)+cap(q.late))*16 +
		cap(q.lateMsgs)*64 + cap(q.lateFree)*4 + len(q.ring)*40 + cap(q.counts)*4
}
