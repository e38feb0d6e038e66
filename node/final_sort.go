package node

import (
	"cmp"
	"fmt"
	"os"
	"slices"

	"github.com/simnode/simnode/internal/base/disksort"
	"github.com/simnode/simnode/sim"
)

// This file sorts the members' final states by ID without holding them all, and keeps the sorted
// states in blocks that can be read again.

const (
	// spoolLimit is how many bytes of final states are sorted at a time, and stay in memory.
	spoolLimit = 4 << 20
	// blockSize is the approximate size in bytes of the blocks in which sorted states are read.
	// Large states get blocks of blockStates, up to maxBlockSize, or the lists of all blocks would
	// take a hundredth of the whole model.
	blockSize, maxBlockSize = 4 << 10, 16 << 10
	blockStates             = 16

	// An encoded final state is an ID, a kind, a length, the state, and with a space a position.
	idSize        = 8
	finalHeadSize = idSize + 2 + 4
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
	dir, sorter := a.arrived.dir, &disksort.Sorter{Limit: a.arrived.limit}
	if dir != "" {
		// Lists of a job's files leave out partial ones.
		sorter.Create = func() (*os.File, error) { return os.CreateTemp(dir, ".states-*.partial") }
	}
	defer sorter.Close() // its file is of no more use
	a.sorted.spool.large = a.arrived.large
	if err := a.addPieces(sorter); err != nil {
		return err
	}
	a.pieces = nil
	a.arrived.close()
	var state finalState
	for key, rest := range sorter.All() {
		state = append(le.AppendUint64(state[:0], key[0]), rest...)
		if err := a.sorted.add(state); err != nil {
			return err
		}
	}
	if err := sorter.Err(); err != nil {
		return a.sortingError(err)
	}
	return a.sorted.endBlock()
}

func (a *Assembly) sortingError(err error) error {
	return fmt.Errorf("the final states cannot be sorted in %s, which needs free space for twice their size: %w: check that disk",
		a.arrived.dir, err)
}

// addPieces checks the states of a.pieces and adds them to a sorter, with their IDs as keys.
func (a *Assembly) addPieces(to *disksort.Sorter) (err error) {
	stores := make([]*sim.Store, len(a.prog.Kinds))
	for i, k := range a.prog.Kinds {
		stores[i] = k.NewStore()
	}
	// A member's states are in order unless entities have come or gone, and then make one list.
	slices.SortStableFunc(a.pieces, func(x, y resultPiece) int { return cmp.Compare(x.from, y.from) })
	var data []byte
	for _, p := range a.pieces {
		if data, err = a.arrived.read(data[:0], p.spooled); err != nil {
			return err
		}
		for d := newReader(data); d.Len() > 0; {
			start := len(data) - d.Len()
			id := a.checkState(d, stores)
			if d.Err() != nil {
				return fmt.Errorf("result of member %d: %w", p.from, d.done())
			}
			if err := to.Add(disksort.Key{uint64(id)}, data[start+idSize:len(data)-d.Len()]); err != nil {
				return a.sortingError(err)
			}
		}
	}
	return nil
}

// checkState decodes a final state on trial, so that a damaged one is found before the model's
// results begin, and returns its ID.
func (a *Assembly) checkState(d *reader, stores []*sim.Store) sim.EntityID {
	id := sim.EntityID(d.Uint64())
	kind := d.kind(len(stores))
	state := d.blob()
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
