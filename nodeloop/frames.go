package nodeloop

import (
	"math/bits"
	"sync"

	"github.com/simnode/simnode/control"
)

const (
	// leastKept and mostKept are the sizes of memory that is kept, as powers of 2.
	leastKept, mostKept = 11, 20
	// keptBytes bounds how much of each size is kept.
	keptBytes = 4 << 20
	// heads is for what is lost of memory each time: a frame's data begin behind its head.
	heads = 1 << 10
)

// Frames recycles the memory of event frames that were read or acknowledged. A node may produce tens of megabytes of them
// per second, and its peers wait whenever it collects garbage. Frames implements link.Memory and node.Memory and is
// safe for concurrent use.
type Frames struct {
	mu sync.Mutex
	// kept holds slices by the power of 2 that they have room for.
	kept [mostKept + 1][][]byte
}

// Take returns an empty slice with room for n bytes.
func (f *Frames) Take(n int) []byte {
	size := max(bits.Len(uint(max(n, 1)-1)), leastKept)
	if size > mostKept {
		return make([]byte, 0, n)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	kept := f.kept[size]
	if last := len(kept) - 1; last >= 0 {
		b := kept[last]
		kept[last], f.kept[size] = nil, kept[:last]
		return b
	}
	return make([]byte, 0, 1<<size+heads)
}

// Give keeps the memory of a frame that nobody reads any more.
func (f *Frames) Give(frame []byte) {
	size := bits.Len(uint(cap(frame))) - 1
	if size < leastKept || size > mostKept {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.kept[size]) < keptBytes>>size {
		f.kept[size] = append(f.kept[size], frame[:0])
	}
}

// Sent is given messages that have arrived. Only event frames are for one node alone; others may still be on their way
// to another.
func (f *Frames) Sent(message []byte) {
	if len(message) > 0 && message[0] == KindControl && control.IsBatch(message[1:]) {
		f.Give(message)
	}
}
