package sums

import "sync"

// chunkSize is the number of values in a chunk, which then takes 16 kB.
const chunkSize = 292

// queue holds values in chunks that all queues share. With a slice for each region, every slice
// could grow to the size that all regions need together. The zero value is empty.
type queue struct {
	// first and last are nil if count is 0.
	first, last *chunk
	count       int
}

type chunk struct {
	next *chunk
	// values[from:to] are in the queue.
	from, to int
	values   [chunkSize]Value
}

var spareChunks = sync.Pool{New: func() any { return new(chunk) }}

// push appends a value, of which the caller must set every field.
func (q *queue) push() *Value {
	if q.last == nil || q.last.to == chunkSize {
		q.grow()
	}
	q.count++
	q.last.to++
	return &q.last.values[q.last.to-1]
}

func (q *queue) grow() {
	c := spareChunks.Get().(*chunk)
	if q.last == nil {
		q.first = c
	} else {
		q.last.next = c
	}
	q.last = c
}

// front returns the first few values of a queue that is not empty.
func (q *queue) front() []Value { return q.first.values[q.first.from:q.first.to] }

// pop removes the first n of the values that front returns.
func (q *queue) pop(n int) {
	c := q.first
	q.count -= n
	if c.from += n; c.from < c.to {
		return
	}
	if q.first = c.next; q.first == nil {
		q.last = nil
	}
	c.next = nil
	c.from, c.to = 0, 0
	spareChunks.Put(c)
}
