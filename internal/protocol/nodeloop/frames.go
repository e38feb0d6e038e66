package nodeloop

import (
	"math/bits"
	"sync"

	"github.com/simnode/simnode/internal/protocol/control"
)

const (
	// minSizeLog2 and maxSizeLog2 are the base-2 logarithms of the smallest and largest pooled
	// buffer sizes.
	minSizeLog2, maxSizeLog2 = 11, 20
	// maxPooledBytes limits the pooled bytes of each size class.
	maxPooledBytes = 4 << 20
	// headerSpare is spare capacity in each new buffer. A buffer shrinks whenever it is recycled
	// without the frame's header, and would otherwise drop to a smaller size class at once.
	headerSpare = 1 << 10
)

// Frames recycles the buffers of event frames that have been read or acknowledged. A node may
// produce tens of megabytes of frames per second, and its peers wait whenever it collects garbage.
// Frames implements link.Memory and node.Memory and is safe for concurrent use.
type Frames struct {
	mu sync.Mutex
	// free[i] holds the free buffers with a capacity of at least 1<<i.
	free [maxSizeLog2 + 1][][]byte
}

// Take returns an empty slice with a capacity of at least n bytes.
func (f *Frames) Take(n int) []byte {
	size := max(bits.Len(uint(max(n, 1)-1)), minSizeLog2)
	if size > maxSizeLog2 {
		return make([]byte, 0, n)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	kept := f.free[size]
	if last := len(kept) - 1; last >= 0 {
		b := kept[last]
		kept[last], f.free[size] = nil, kept[:last]
		return b
	}
	return make([]byte, 0, 1<<size+headerSpare)
}

// Give recycles the buffer of a frame that is no longer in use.
func (f *Frames) Give(frame []byte) {
	size := bits.Len(uint(cap(frame))) - 1
	if size < minSizeLog2 || size > maxSizeLog2 {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.free[size]) < maxPooledBytes>>size {
		f.free[size] = append(f.free[size], frame[:0])
	}
}

// Sent recycles a delivered message if it is an event frame. Only event frames have a single
// receiver; other messages may still be in flight to another node.
func (f *Frames) Sent(message []byte) {
	if len(message) > 0 && message[0] == KindControl && control.IsBatch(message[1:]) {
		f.Give(message)
	}
}
