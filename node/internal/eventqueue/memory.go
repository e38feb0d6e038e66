package eventqueue

import (
	"math/bits"

	"github.com/simnode/simnode/sim"
)

// mostKeptEvents is the largest queue whose chunks and lists are worth keeping for another one.
const mostKeptEvents = 1 << 15

// Memory is the emptied memory of a queue. The zero value has none.
type Memory struct{ from *Queue }

// Release returns the memory of q, which must not be used again. The result does not refer to q or
// its callbacks.
func (q *Queue) Release() Memory {
	if q.frozen {
		return Memory{}
	}
	for w, set := range q.filled {
		for ; set != 0; set &= set - 1 {
			q.ring[w<<6+bits.TrailingZeros64(set)] = Bucket{}
		}
	}
	clear(q.filled)
	empty := &Queue{ring: q.ring, filled: q.filled, counts: q.counts}
	if q.n+len(q.pool)*chunkEvents+cap(q.lateMsgs) <= mostKeptEvents {
		empty.pool, empty.lists = q.pool, q.lists
		empty.late, empty.lateMsgs = q.late[:0], q.lateMsgs[:0]
		empty.lateFree = q.lateFree[:0]
	}
	return Memory{empty}
}

// NewQueue is New with this memory, which serves only one queue.
func (m Memory) NewQueue(widest sim.Duration) *Queue {
	if m.from != nil {
		return m.from.begin(widest)
	}
	q := &Queue{ring: new([ringDays]Bucket), filled: make([]uint64, ringDays/64), counts: new([sortGroups]uint32)}
	return q.begin(widest)
}
