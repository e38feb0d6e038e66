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
	// bucketTarget is how many events a bucket should hold: few enough to stay in the second-level
	// cache while it is sorted and run, many enough to pay for opening it.
	bucketTarget = 4096
	// warmBatch is for how many events ahead the receivers are read into the cache.
	warmBatch = 128
	// smallSort is up to how many events insertion sort is used alone.
	smallSort = 24
	// widestDay keeps the ends of days within reach of a uint64.
	widestDay = 1 << 50
	// firstDay is the width of days at the beginning, if it may be so much.
	firstDay = 1 << 26
)

type chunk [chunkEvents]sim.Message

// at returns event i of a list of chunks, which lies in this one. Like table.at it reads no memory.
func (c *chunk) at(i uint32) *sim.Message {
	return (*sim.Message)(unsafe.Add(unsafe.Pointer(c), uintptr(i%chunkEvents)*unsafe.Sizeof(c[0])))
}

// bucket holds the events of one day of the ring, unsorted.
type bucket struct {
	// tail is the last chunk, which is being filled.
	tail *chunk
	n    int32
	// frozen is how many of the chunks, from the first on, somebody reads if the queue is frozen.
	frozen int32
	// min is the least time in the bucket; in the ring only if it has events.
	min    sim.Time
	chunks []*chunk
}

// ref is an event by its time and its place in the open bucket or among the late.
type ref struct {
	t sim.Time
	i uint32
}

// queue is a region's event queue: a ring of buckets, each a day, sorted when it is
// opened; a heap for events that fall into the open day or before it (late); and a list for what lies
// beyond the ring (far). It is a calendar queue (R. Brown, 1988) with the lazy sorting of the ladder
// queue (Tang, Goh, Thng, 2005). Pushing costs a copy to the end of a chunk, popping an amortised
// share of one sort; there is no allocation once chunks are in the pool.
//
// The width of a day follows the number of events. Unless most events would be far then, it is bounded by the lookahead, so
// that what other regions send falls into days that are not open yet. Nothing about it affects the order in which events come
// out: that is always (time, key, seq).
type queue struct {
	_    apart
	days days
	// widest is how wide a day may be.
	widest sim.Duration
	// day is the open day; events of days up to it are in open or late.
	day int64
	// limit is the first day that the ring does not hold.
	limit int64
	ring  *[ringDays]bucket
	// filled has a bit for each bucket of the ring that holds events.
	filled []uint64
	far    bucket
	pool   []*chunk
	memory hugepages.Arena
	// era is written into the place of an event that is pushed; see place.era.
	era place
	// frozen says that someone reads the chunks that the queue had at a moment. They are spent when their events have
	// run, and used again when nobody reads them any more.
	frozen bool
	spent  []*chunk
	// lists are lists of chunks for buckets that are filled for the first time.
	lists [][]*chunk

	open     bucket
	refs     []ref
	next     int
	counts   *[sortGroups]uint32
	late     []ref
	lateMsgs []sim.Message
	lateFree []uint32
	// popped is the late event that is being handled: its slot may be reused meanwhile.
	popped sim.Message

	n int
	// cancelled holds the identity of events that were taken back and are still queued.
	cancelled map[eventID]sim.Time
	// warm is called with events that are about to be popped, and again after as many as it returns.
	warm func(refs []ref) int
	// warmed is the place in refs up to which warm has been called.
	warmed int
	// clear is up to where in refs no event is late, cancelled or yet to be warmed.
	clear int
	// dropped is called for a cancelled event when its turn comes.
	dropped func(m *sim.Message)

	// opened and ran count buckets and events since the width was last looked at.
	opened, ran, ranLate int
	// moved and spreads count the far events that were looked at again and how often, since then.
	moved, spreads int
	// patience is how many buckets to open before a crowded one makes days shorter again.
	patience int
	_        apart
}

// eventID identifies an event for ever: its source with priority, and the source's sequence.
type eventID struct{ key, seq uint64 }

// newQueue returns an empty queue. widest bounds the width of a day; days are that wide, or a half, a quarter and so
// on, so that whole ones fit into a lookahead that widest is a fraction of.
func newQueue(widest sim.Duration) *queue {
	q := &queue{
		widest:    min(max(widest, 1), widestDay),
		ring:      new([ringDays]bucket),
		filled:    make([]uint64, ringDays/64),
		cancelled: make(map[eventID]sim.Time),
		counts:    new([sortGroups]uint32),
		far:       bucket{min: sim.Never},
	}
	width := q.widest
	for width > firstDay {
		width /= 2
	}
	q.days = daysOf(width)
	q.day, q.limit = -1, ringDays-1
	return q
}

// push adds a copy of m, as an event of this era.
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

// pushBack adds a copy of an event that was in the queue before.
func (q *queue) pushBack(m *sim.Message) {
	if s := q.slot(m.Time); s != nil {
		*s = *m
		return
	}
	q.pushLate(m)
}

// slot makes room for an event at time t, which the caller must write there at once, or returns nil if
// the event is a late one: then pushLate takes it. It saves a copy of what is sent most often.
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

// add returns the place for an event at time t in the last chunk, which has room.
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

// drain gives the chunks of b back.
func (q *queue) drain(b *bucket) {
	q.releaseAll(b)
	q.empty(b)
}

// empty gives back the list of the chunks of b, which have gone elsewhere.
func (q *queue) empty(b *bucket) {
	if cap(b.chunks) > 0 && (!q.frozen || b.frozen == 0) {
		q.lists = append(q.lists, b.chunks[:0])
	}
	*b = bucket{min: sim.Never}
}

func (b *bucket) at(i uint32) *sim.Message {
	return b.chunks[i/chunkEvents].at(i)
}

// peek returns the least time of a pending event, Never if there is none. An event that was cancelled
// counts until its time has passed.
func (q *queue) peek() sim.Time {
	t := sim.Never
	if q.next < len(q.refs) {
		t = q.refs[q.next].t
	}
	if len(q.late) > 0 {
		t = min(t, q.late[0].t)
	}
	if t != sim.Never {
		return t
	}
	if d := q.nextDay(); d >= 0 {
		return q.ring[d&(ringDays-1)].min
	}
	return q.far.min
}

// dayEnd returns the end of the day that the next event lies in: running up to there opens whole
// buckets only.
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

// worthwhile returns how far it is worth running from time t: to the end of its day, but for a day that is wider than any
// grant will be.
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

// pop returns the first event if it lies below bound, or nil. The message is valid until the next
// call of pop.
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

// takeNext takes the next event of the open bucket. Below clear it is what pop would return.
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
			if q.next == q.warmed {
				q.warmAhead()
			}
			if len(q.late)+len(q.cancelled) == 0 {
				q.clear = q.warmed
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

// warmAhead calls warm with the events to come.
func (q *queue) warmAhead() {
	q.warmed = len(q.refs)
	if q.warm != nil {
		q.warmed = q.next + q.warm(q.refs[q.next:])
	}
}

// openNext opens the next day with events; false if there is none.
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
	if q.ring[i].n > 8*bucketTarget && q.narrow(&q.ring[i]) {
		return q.openNext()
	}
	q.opened++
	q.patience--
	q.day = d
	q.filled[i>>6] &^= 1 << (i & 63)
	q.open, q.ring[i] = q.ring[i], q.open
	q.sort()
	q.warmed = 0
	return true
}

// close gives back the open bucket, all of whose events have run.
func (q *queue) close() {
	q.drain(&q.open)
	q.ran += q.next
	if cap(q.refs) > 16*bucketTarget && len(q.refs) < cap(q.refs)/16 {
		q.refs = nil // it is from a time at which all entities had an event, as their start
	}
	q.refs, q.next, q.clear = q.refs[:0], 0, 0
}

// spread moves the window of the ring on to the open day and takes in what is no longer far.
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

// takeBuckets takes the buckets with events for some slots out of the queue, to be poured; all if slots is nil, but never
// the open one.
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

// pour hands the events of a bucket that was taken out to f, and gives its chunks back.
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

// bytes returns how much memory the queue holds.
func (q *queue) bytes() int {
	chunks := len(q.pool) + len(q.open.chunks) + len(q.far.chunks)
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
