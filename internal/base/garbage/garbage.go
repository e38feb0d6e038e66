// Package garbage collects garbage before a large heap has doubled, which is when Go would. It
// serves work that makes as much garbage as a model has state, such as saving or replacing all
// states. It affects only memory and speed.
package garbage

import (
	"os"
	"runtime"
	"runtime/metrics"
	"sync"
)

const (
	// A Pacer allows one part in share of the live heap as garbage, but at least leastBytes.
	share      = 10
	leastBytes = 32 << 20
	// lookEvery is the number of bytes between two looks at the heap.
	lookEvery = 2 << 20
)

// Pacer collects once its owner has made a tenth of the live heap into garbage. The cost thus
// follows the owner's work, whatever else the process allocates. It does nothing if GOGC is set.
// The zero value is ready to use, and is safe for concurrent use.
type Pacer struct {
	mu sync.Mutex
	// unseen is the garbage since the last look, and made the rest since the last collection.
	unseen, made uint64
	// cycles is the number of the process's collections at the last look.
	cycles uint64
}

// Made notes so many bytes of new garbage, and waits for a collection if one is due.
func (p *Pacer) Made(bytes int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.unseen += uint64(bytes); p.unseen < lookEvery {
		return
	}
	if cycles := read("/gc/cycles/total:gc-cycles"); cycles != p.cycles {
		p.cycles = cycles
		p.made = 0
	}
	p.made += p.unseen
	p.unseen = 0
	if p.made >= max(LiveBytes()/share, leastBytes) && os.Getenv("GOGC") == "" {
		runtime.GC()
	}
}

// IsHeapLarge reports whether the heap, with its garbage, is worth a collection before it grows.
func IsHeapLarge() bool { return HeapBytes() > 2*leastBytes }

// HeapBytes returns the size of all objects, including those that are garbage.
func HeapBytes() uint64 { return read("/memory/classes/heap/objects:bytes") }

// LiveBytes returns the size of the objects that the last collection has kept.
func LiveBytes() uint64 { return read("/gc/heap/live:bytes") }

func read(name string) uint64 {
	s := []metrics.Sample{{Name: name}}
	metrics.Read(s)
	return s[0].Value.Uint64()
}
