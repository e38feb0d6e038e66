package node

import (
	"cmp"
	"container/heap"
	"fmt"
	"slices"

	"github.com/simnode/simnode/sim"
)

// This file sorts the members' final states by ID without holding them all: it sorts a few
// megabytes at a time, and merges the sorted lists.

const (
	// spoolLimit is how many bytes of final states are sorted at a time, and stay in memory.
	spoolLimit = 4 << 20
	// blockSize is the approximate size in bytes of the blocks in which sorted states are read.
	// Large states get blocks of blockStates, up to maxBlockSize, or the lists of all blocks would
	// take a hundredth of the whole model.
	blockSize, maxBlockSize = 4 << 10, 16 << 10
	blockStates             = 16
	// keySize is the size of a stateKey in bytes.
	keySize = 16

	// An encoded final state is an ID, a kind, a length, the state, and with a space a position.
	finalHeadSize = 8 + 2 + 4
	positionSize  = 3 * 8
)

// finalState is an encoded final state whose length and kind have been checked.
type finalState []byte

func (s finalState) id() sim.EntityID  { return sim.EntityID(le.Uint64(s)) }
func (s finalState) kind() uint16      { return le.Uint16(s[8:]) }
func (s finalState) state() []byte     { return s[finalHeadSize:][:le.Uint32(s[10:])] }
func (s finalState) position() sim.Vec { return newReader(s[len(s)-positionSize:]).vec() }

// firstState returns the final state with which checked data starts.
func (a *Assembly) firstState(data []byte) finalState {
	n := finalHeadSize + int(le.Uint32(data[10:]))
	if a.prog.Space.Kind != sim.NoSpace {
		n += positionSize
	}
	return data[:n]
}

// resultPiece is the final states of a piece of a member's result.
type resultPiece struct {
	spooled
	from int
}

// stateBlock is some consecutive states of a stateList, the first of which has the ID first.
type stateBlock struct {
	spooled
	first sim.EntityID
}

// stateList is a list of final states in the order of IDs.
type stateList struct {
	spool  *spool
	blocks []stateBlock
	// open is the block that is being filled, and last the ID that was added last.
	open []byte
	last sim.EntityID
}

func (l *stateList) add(s finalState) error {
	if s.id() == l.last && len(l.blocks)+len(l.open) > 0 {
		return fmt.Errorf("%w: entity %d has two final states", errFrame, l.last)
	}
	l.open, l.last = append(l.open, s...), s.id()
	if len(l.open) < min(max(blockSize, blockStates*len(s)), maxBlockSize, l.spool.limit) {
		return nil
	}
	return l.endBlock()
}

func (l *stateList) endBlock() error {
	if len(l.open) == 0 {
		return nil
	}
	at, err := l.spool.add(l.open)
	l.blocks, l.open = append(l.blocks, stateBlock{at, finalState(l.open).id()}), l.open[:0]
	return err
}

// stateCursor reads a stateList.
type stateCursor struct {
	a      *Assembly
	spool  *spool
	blocks []stateBlock
	// state is the current state, or nil at the end. rest follows it, and both are in buffer.
	state        finalState
	rest, buffer []byte
}

func (a *Assembly) cursor(l *stateList) *stateCursor {
	return &stateCursor{a: a, spool: l.spool, blocks: l.blocks}
}

// next moves to the next state, which at first is the first one.
func (c *stateCursor) next() (err error) {
	if c.state = nil; len(c.rest) == 0 {
		if len(c.blocks) == 0 {
			return nil
		}
		if c.buffer, err = c.spool.read(c.buffer[:0], c.blocks[0].spooled); err != nil {
			return err
		}
		c.rest, c.blocks = c.buffer, c.blocks[1:]
	}
	c.state = c.a.firstState(c.rest)
	c.rest = c.rest[len(c.state):]
	return nil
}

// sort checks the states of a.pieces and moves them to a.sorted.
func (a *Assembly) sort() error {
	partly := &spool{dir: a.arrived.dir, limit: a.arrived.limit, large: a.arrived.large}
	a.sorted.spool.large = a.arrived.large
	defer partly.close()
	cursors, err := a.sortPieces(partly)
	if err != nil {
		return err
	}
	a.pieces = nil
	a.arrived.close()
	heap.Init(&cursors)
	for len(cursors) > 0 {
		c := cursors[0]
		if err := cmp.Or(a.sorted.add(c.state), c.next()); err != nil {
			return err
		}
		if c.state == nil {
			heap.Pop(&cursors)
		} else {
			heap.Fix(&cursors, 0)
		}
	}
	return a.sorted.endBlock()
}

// stateKey is a state's ID and its offset among the states that are sorted together.
type stateKey struct {
	id     sim.EntityID
	offset int
}

// sortPieces writes a.pieces to sorted lists, and returns a cursor at the first state of each.
func (a *Assembly) sortPieces(to *spool) (cursors cursorHeap, err error) {
	var data []byte
	var keys []stateKey
	stores := make([]*sim.Store, len(a.prog.Kinds))
	for i, k := range a.prog.Kinds {
		stores[i] = k.NewStore()
	}
	// A member's states are in order unless entities have come or gone, and then make one list.
	slices.SortStableFunc(a.pieces, func(x, y resultPiece) int { return cmp.Compare(x.from, y.from) })
	var lists []*stateList
	for i, p := range a.pieces {
		start := len(data)
		if data, err = a.arrived.read(data, p.spooled); err != nil {
			return nil, err
		}
		d := newReader(data[start:])
		for d.Err() == nil && d.Len() > 0 {
			offset := len(data) - d.Len()
			keys = append(keys, stateKey{a.checkState(d, stores), offset})
		}
		if err := d.done(); err != nil {
			return nil, fmt.Errorf("result of member %d: %w", p.from, err)
		}
		if len(data)+keySize*len(keys) < to.limit && i < len(a.pieces)-1 {
			continue
		}
		slices.SortFunc(keys, func(x, y stateKey) int { return cmp.Compare(x.id, y.id) })
		if len(lists) == 0 || keys[0].id <= lists[len(lists)-1].last {
			lists = append(lists, &stateList{spool: to})
		}
		list := lists[len(lists)-1]
		for _, k := range keys {
			if err := list.add(a.firstState(data[k.offset:])); err != nil {
				return nil, err
			}
		}
		if err := list.endBlock(); err != nil {
			return nil, err
		}
		list.open, data, keys = nil, data[:0], keys[:0]
	}
	for _, list := range lists {
		c := a.cursor(list)
		if err := c.next(); err != nil {
			return nil, err
		}
		cursors = append(cursors, c)
	}
	return cursors, nil
}

// checkState decodes a final state on trial, so that a damaged one is found before the model's
// results begin, and returns its ID.
func (a *Assembly) checkState(d *reader, stores []*sim.Store) sim.EntityID {
	id, kind, state := sim.EntityID(d.Uint64()), d.kind(len(stores)), d.blob()
	if a.prog.Space.Kind != sim.NoSpace {
		d.Bytes(positionSize)
	}
	if d.Err() != nil {
		return id
	}
	i := stores[kind].Add()
	if err := stores[kind].Load(i, state); err != nil {
		d.fail("entity %d: %v", id, err)
	}
	stores[kind].Free(i)
	return id
}

// cursorHeap is a heap.Interface with the cursor at the least ID on top.
type cursorHeap []*stateCursor

func (h cursorHeap) Len() int           { return len(h) }
func (h cursorHeap) Less(i, j int) bool { return h[i].state.id() < h[j].state.id() }
func (h cursorHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *cursorHeap) Push(c any)        { *h = append(*h, c.(*stateCursor)) }

func (h *cursorHeap) Pop() any {
	c := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return c
}
