package node

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/sim"
)

// This file merges the sorted final states of the members without holding them all, and keeps them
// in blocks that can be read again.

const (
	// spoolLimit is how many bytes of final states stay in memory.
	spoolLimit = 4 << 20
	// blockSize is the approximate size in bytes of the blocks in which states are read.
	blockSize = 16 << 10
	// endOfList follows all IDs.
	endOfList = ^sim.EntityID(0)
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
	if first <= l.last || last < first || last == endOfList {
		return fmt.Errorf("%w: entity %d has two final states, or one out of order", errFrame, first)
	}
	l.last = last
	return nil
}

// fullBlock returns the size in bytes from which a block ends.
func (l *stateList) fullBlock() int { return min(blockSize, l.spool.limit) }

func (l *stateList) add(s stateSpan) error {
	if err := l.advance(s.first(), s.last()); err != nil {
		return err
	}
	full := l.fullBlock()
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

// nextID returns the ID of the next state, or endOfList.
func (c *stateCursor) nextID() sim.EntityID {
	switch {
	case len(c.rest) > 0:
		return stateSpan(c.rest).first()
	case len(c.blocks) > 0:
		return c.blocks[0].first
	}
	return endOfList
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

// tournament finds the cursor that has the least next ID. Of 2n entries, those from n on stand for
// the cursors, and each earlier entry k is the lesser of 2k and 2k+1.
type tournament []contender

type contender struct {
	next   sim.EntityID
	cursor int
}

func newTournament(cursors []*stateCursor) tournament {
	t := slices.Repeat(tournament{{next: endOfList}}, 2*max(len(cursors), 1))
	for i, c := range cursors {
		t.set(contender{c.nextID(), i})
	}
	return t
}

func (t tournament) winner() contender { return t[1] }

func (t tournament) set(c contender) {
	k := len(t)/2 + c.cursor
	for ; k > 1; k /= 2 {
		t[k] = c
		if other := t[k^1]; other.next < c.next {
			c = other
		}
	}
	t[k] = c
}

// leastBeside returns the least next ID of all other cursors.
func (t tournament) leastBeside(cursor int) sim.EntityID {
	least := endOfList
	for k := len(t)/2 + cursor; k > 1; k /= 2 {
		least = min(least, t[k^1].next)
	}
	return least
}

// merge moves the states of a.arrived to a.sorted.
func (a *Assembly) merge() error {
	var cursors []*stateCursor
	for _, l := range a.arrived {
		cursors = append(cursors, l.cursor())
	}
	a.arrived, a.few = nil, a.spool.small()
	for t := newTournament(cursors); t.winner().next != endOfList; {
		i := t.winner().cursor
		c := cursors[i]
		// A block within which no other state falls need not be read.
		isApart := len(c.rest) == 0 && c.blocks[0].last < t.leastBeside(i)
		if err := c.moveFirst(&a.sorted, isApart); err != nil {
			return err
		}
		t.set(contender{c.nextID(), i})
	}
	return a.sorted.endBlock()
}

// moveFirst moves the next span to a list, or the next block.
func (c *stateCursor) moveFirst(to *stateList, wholeBlock bool) error {
	if wholeBlock {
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

// addStates checks the spans of a piece of a member's result, and stores them as blocks of its list.
func (a *Assembly) addStates(to *stateList, data []byte) error {
	checked := 0
	for len(data) > 0 {
		if err := a.checkSpan(data[checked:]); err != nil {
			return err
		}
		s := firstSpan(data[checked:])
		if err := to.advance(s.first(), s.last()); err != nil {
			return err
		}
		if checked += len(s); checked < to.fullBlock() && checked < len(data) {
			continue
		}
		if err := to.store(data[:checked]); err != nil {
			return err
		}
		data, checked = data[checked:], 0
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
	if a.stateSize(s) == int(store.Size()) && a.kinds[s.kind()].IsFlat() {
		return nil
	}
	for i := range s.count() {
		if err := store.Check(a.state(s, i)); err != nil {
			return fmt.Errorf("%w: entity %d: %v", errFrame, s.first()+sim.EntityID(i), err)
		}
	}
	return nil
}
