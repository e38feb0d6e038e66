package node

import (
	"container/heap"
	"fmt"

	"github.com/simnode/simnode/sim"
)

// This file merges the sorted final states of the members without holding them all, and keeps them
// in blocks that can be read again.

const (
	// spoolLimit is how many bytes of final states stay in memory.
	spoolLimit = 4 << 20
	// blockSize is the approximate size in bytes of the blocks in which states are read.
	blockSize = 16 << 10
)

// stateBlock is some consecutive spans of a stateList, with IDs from first to last.
type stateBlock struct {
	spooled
	first, last sim.EntityID
}

// stateList is a list of final states in the order of IDs.
type stateList struct {
	spool  *spool
	blocks []stateBlock
	// open is the block that is being filled.
	open spanWriter
	// last is the ID that was added last.
	last sim.EntityID
}

// advance checks that states with the IDs from first to last can be added next.
func (l *stateList) advance(first, last sim.EntityID) error {
	if first <= l.last || last < first {
		return fmt.Errorf("%w: entity %d has two final states, or one out of order", errFrame, first)
	}
	l.last = last
	return nil
}

func (l *stateList) add(s stateSpan) error {
	if err := l.advance(s.first(), s.last()); err != nil {
		return err
	}
	full := min(blockSize, l.spool.limit)
	if len(s) >= full && len(l.open.data) == 0 {
		return l.store(s)
	}
	l.open.add(s.first(), s.kind(), s.count(), s.records())
	if len(l.open.data) < full {
		return nil
	}
	return l.endBlock()
}

// addBlock adds a block of another list in the same spool, without reading it.
func (l *stateList) addBlock(b stateBlock) error {
	if err := l.endBlock(); err != nil {
		return err
	}
	l.blocks = append(l.blocks, b)
	return l.advance(b.first, b.last)
}

func (l *stateList) endBlock() error {
	data := l.open.data
	if len(data) == 0 {
		return nil
	}
	l.open = spanWriter{data: data[:0]}
	return l.store(data)
}

// store makes a block of the spans that were added last.
func (l *stateList) store(spans []byte) error {
	at, err := l.spool.add(spans)
	l.blocks = append(l.blocks, stateBlock{at, stateSpan(spans).first(), l.last})
	return err
}

// stateCursor reads a stateList.
type stateCursor struct {
	spool  *spool
	blocks []stateBlock
	// rest is what remains of the block in buffer. It comes before blocks.
	rest, buffer []byte
}

func (l *stateList) cursor() *stateCursor { return &stateCursor{spool: l.spool, blocks: l.blocks} }

func (c *stateCursor) atEnd() bool { return len(c.rest) == 0 && len(c.blocks) == 0 }

// nextID returns the ID of the next state, or at the end the largest number.
func (c *stateCursor) nextID() sim.EntityID {
	switch {
	case len(c.rest) > 0:
		return stateSpan(c.rest).first()
	case len(c.blocks) > 0:
		return c.blocks[0].first
	}
	return ^sim.EntityID(0)
}

// take returns the next span, which is valid until the next call.
func (c *stateCursor) take() (s stateSpan, err error) {
	if len(c.rest) == 0 {
		if c.buffer, err = c.spool.read(c.buffer[:0], c.blocks[0].spooled); err != nil {
			return nil, err
		}
		c.rest, c.blocks = c.buffer, c.blocks[1:]
	}
	s = firstSpan(c.rest)
	c.rest = c.rest[len(s):]
	return s, nil
}

// cursorHeap is a heap.Interface of cursors, by their next IDs.
type cursorHeap []*stateCursor

func (h cursorHeap) Len() int           { return len(h) }
func (h cursorHeap) Less(i, j int) bool { return h[i].nextID() < h[j].nextID() }
func (h cursorHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *cursorHeap) Push(c any)        { *h = append(*h, c.(*stateCursor)) }

func (h *cursorHeap) Pop() any {
	c := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return c
}

// moveFirst moves the first span to a list, or its whole block if no other state falls within that.
func (h cursorHeap) moveFirst(to *stateList) error {
	c := h[0]
	whole := len(c.rest) == 0
	for _, child := range h[1:min(len(h), 3)] {
		whole = whole && c.blocks[0].last < child.nextID()
	}
	if whole {
		b := c.blocks[0]
		c.blocks = c.blocks[1:]
		return to.addBlock(b)
	}
	s, err := c.take()
	if err != nil {
		return err
	}
	return to.add(s)
}

// merge moves the states of a.arrived to a.sorted.
func (a *Assembly) merge() error {
	var cursors cursorHeap
	for _, l := range a.arrived {
		if err := l.endBlock(); err != nil {
			return err
		}
		heap.Push(&cursors, l.cursor())
	}
	a.arrived, a.few = nil, a.spool.small()
	for len(cursors) > 0 {
		if cursors[0].atEnd() {
			heap.Pop(&cursors)
			continue
		}
		if err := cursors.moveFirst(&a.sorted); err != nil {
			return err
		}
		heap.Fix(&cursors, 0)
	}
	return a.sorted.endBlock()
}

// addStates adds the spans of a piece of a member's result to its list.
func (a *Assembly) addStates(to *stateList, data []byte) error {
	for len(data) > 0 {
		if err := a.checkSpan(data); err != nil {
			return err
		}
		s := firstSpan(data)
		if err := to.add(s); err != nil {
			return err
		}
		data = data[len(s):]
	}
	return nil
}

// checkSpan checks the span with which s starts, so that a damaged state is found before the
// model's results begin.
func (a *Assembly) checkSpan(s stateSpan) error {
	if len(s) < spanHeadSize || int(s.kind()) >= len(a.stores) || a.stateSize(s) < 0 ||
		s.count() == 0 || s.count() > spanStates || s.count()*s.recordSize() > len(s.records()) {
		return fmt.Errorf("%w: final states are truncated, or their head is damaged", errFrame)
	}
	store := a.stores[s.kind()]
	if a.stateSize(s) == int(store.Size()) && a.prog.Kinds[s.kind()].IsFlat() {
		return nil
	}
	for i := range s.count() {
		if err := store.Check(a.state(s, i)); err != nil {
			return fmt.Errorf("%w: entity %d: %v", errFrame, s.first()+sim.EntityID(i), err)
		}
	}
	return nil
}
