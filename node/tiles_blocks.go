package node

import (
	"sync"
	"sync/atomic"
	"unsafe"

	"github.com/simnode/simnode/internal/base/hugepages"
	"github.com/simnode/simnode/internal/base/prefetch"
	"github.com/simnode/simnode/sim"
)

// This file holds the memory of changes. A phase may make millions. They are kept in blocks, which
// the regions of a process share, so that the memory follows the changes that exist at one time.

const (
	// blockChanges is how many changes a block holds.
	blockChanges = 1 << 5
	// blocksAtOnce is how many blocks a region takes from the stock, or returns to it, under one
	// lock.
	blocksAtOnce = 1 << 3
)

type changeBlock struct {
	changes [blockChanges]sim.Change
	// users counts the changeRuns and the tail that refer to the block. It is 0 in a pile.
	users atomic.Int32
	_     [60]byte // fills the cache line
}

// at returns change i. It uses pointer arithmetic to avoid a nil check, which would read the start of
// the block.
func (b *changeBlock) at(i uintptr) *sim.Change {
	return (*sim.Change)(unsafe.Add(unsafe.Pointer(b), i*unsafe.Sizeof(sim.Change{})))
}

// pile is a list of n changes.
type pile struct {
	blocks []*changeBlock
	last   *changeBlock
	n      int
}

func (p *pile) add(ch *sim.Change, from *blockSupply) {
	p.makeRoom(from)
	room := p.last.at(uintptr(p.n) % blockChanges)
	prefetch.Bytes(unsafe.Pointer(room), 3*unsafe.Sizeof(*ch)) // for the next changes
	copyChange(room, ch)
	p.n++
}

// addAll is add for many changes.
func (p *pile) addAll(changes []sim.Change, from *blockSupply) {
	for len(changes) > 0 {
		p.makeRoom(from)
		n := copy(p.last.changes[p.n%blockChanges:], changes)
		p.n += n
		changes = changes[n:]
	}
}

// makeRoom adds a block unless the last one has room.
func (p *pile) makeRoom(from *blockSupply) {
	if p.n%blockChanges == 0 {
		p.extend(from)
	}
}

func (p *pile) extend(from *blockSupply) {
	p.last = from.take()
	p.blocks = append(p.blocks, p.last)
}

// appendTo appends the changes of the pile to a list.
func (p *pile) appendTo(list []sim.Change) []sim.Change {
	for i, b := range p.blocks {
		list = append(list, b.changes[:min(p.n-i*blockChanges, blockChanges)]...)
	}
	return list
}

// empty gives the pile's blocks up.
func (p *pile) empty(to *blockSupply) {
	for _, b := range p.blocks {
		to.give(b)
	}
	*p = pile{blocks: p.blocks[:0]}
}

// blockStock holds the unused memory for changes that any local region may take. It is safe for
// concurrent use.
type blockStock struct {
	mu     sync.Mutex
	blocks []*changeBlock
	// piles holds *[pileCount]pile, all of which are empty.
	piles sync.Pool
	// lists holds *[]sim.Change, as memory for the changes of one pile.
	lists sync.Pool
}

// takeFrom returns a value from a pool of *T, or a new one.
func takeFrom[T any](pool *sync.Pool) *T {
	if v, ok := pool.Get().(*T); ok {
		return v
	}
	return new(T)
}

// blockSupply is one region's access to the stock.
type blockSupply struct {
	stock *blockStock
	// spare holds at most twice blocksAtOnce unused blocks.
	spare []*changeBlock
	// memory is where blocks come from if the stock has none.
	memory hugepages.Arena
}

func (s *blockSupply) take() *changeBlock {
	if len(s.spare) == 0 {
		s.refill()
	}
	b := s.spare[len(s.spare)-1]
	s.spare = s.spare[:len(s.spare)-1]
	return b
}

func (s *blockSupply) refill() {
	s.stock.mu.Lock()
	left := max(len(s.stock.blocks)-blocksAtOnce, 0)
	s.spare = append(s.spare, s.stock.blocks[left:]...)
	s.stock.blocks = s.stock.blocks[:left]
	s.stock.mu.Unlock()
	for len(s.spare) < blocksAtOnce {
		s.spare = append(s.spare, (*changeBlock)(s.memory.Next(unsafe.Sizeof(changeBlock{}), makeBlocks)))
	}
}

func makeBlocks(n int) unsafe.Pointer {
	return unsafe.Pointer(unsafe.SliceData(make([]changeBlock, n)))
}

func (s *blockSupply) give(b *changeBlock) {
	if len(s.spare) == 2*blocksAtOnce {
		s.stock.mu.Lock()
		s.stock.blocks = append(s.stock.blocks, s.spare[blocksAtOnce:]...)
		s.stock.mu.Unlock()
		s.spare = s.spare[:blocksAtOnce]
	}
	s.spare = append(s.spare, b)
}

// release ends one use of a shared block.
func (s *blockSupply) release(b *changeBlock) {
	if b.users.Add(-1) == 0 {
		s.give(b)
	}
}
