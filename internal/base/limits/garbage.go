package limits

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

const (
	// usualGarbage is Go's default for the garbage that may gather, in percent of the live heap.
	usualGarbage = 100
	// leastGarbage and leastGarbageBytes keep collections from becoming frequent.
	leastGarbage      = 10
	leastGarbageBytes = 32 << 20
)

// CollectEarly keeps a large heap without pointers from doubling before its garbage is collected,
// until ctx is done. The cost of a collection follows the memory with pointers, and entities and
// events mostly have none. It does nothing if GOGC is set, or the program has replaced it.
func CollectEarly(ctx context.Context) {
	s := []metrics.Sample{{Name: "/gc/gogc:percent"}, {Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/total:bytes"}}
	if os.Getenv("GOGC") != "" {
		return
	}
	var adjust func(was int)
	adjust = func(was int) {
		if metrics.Read(s); s[0].Value.Uint64() != uint64(was) {
			return
		}
		percent := usualGarbage
		if ctx.Err() == nil {
			percent = garbagePercent(s[1].Value.Uint64(), s[2].Value.Uint64())
			defer runtime.AddCleanup(new([64]byte), adjust, percent) // runs after the next collection
		}
		if percent != was {
			debug.SetGCPercent(percent)
		}
	}
	adjust(usualGarbage)
}

// garbagePercent returns GOGC for a heap of live bytes, of which a collection must read scanned.
func garbagePercent(live, scanned uint64) int {
	room := max(4*scanned, leastGarbageBytes)
	return int(min(max(100*room/max(live, 1), leastGarbage), usualGarbage))
}
