package eventqueue

import (
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// This file keeps the events of a bucket in chunks from the queue's pool.

type chunk [chunkEvents]sim.Message

// at returns event i of a bucket; the event must lie in this chunk. It uses pointer arithmetic to
// avoid a nil check, which would read the start of the chunk.
func (c *chunk) at(i uint32) *sim.Message {
	return (*sim.Message)(unsafe.Add(unsafe.Pointer(c), uintptr(i%chunkEvents)*unsafe.Sizeof(c[0])))
}

// Bucket holds events unsorted: the events of one day, or the far events.
type Bucket struct {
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

// add reserves an entry for an event at time t in the last chunk, which must have room.
func (b *Bucket) add(t sim.Time) *sim.Message {
	k := b.n
	b.n++
	if t < b.min {
		b.min = t
	}
	return b.tail.at(uint32(k))
}

// extend gives b another chunk.
func (q *Queue) extend(b *Bucket) {
	if n := len(q.lists); b.chunks == nil && n > 0 {
		b.chunks, q.lists = q.lists[n-1], q.lists[:n-1]
	}
	b.tail = q.newChunk()
	b.chunks = append(b.chunks, b.tail)
}

func (q *Queue) newChunk() *chunk {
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
func (q *Queue) empty(b *Bucket) {
	if cap(b.chunks) > 0 && (!q.frozen || b.frozen == 0) {
		q.lists = append(q.lists, b.chunks[:0])
	}
	*b = Bucket{min: sim.Never}
}

func (b *Bucket) at(i uint32) *sim.Message {
	return b.chunks[i/chunkEvents].at(i)
}
