package server

import (
	"context"
	"os"
	"runtime"
	"runtime/metrics"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
)

// collectOften collects garbage sooner than limits.CollectEarly, until ctx is done. The final
// states of all members pass through the recorder while it still holds its own regions, and no run
// waits for it any more. It does nothing if GOGC is set.
func collectOften(ctx context.Context) {
	if os.Getenv("GOGC") != "" {
		return
	}
	s := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/total:bytes"}}
	for tick := time.Tick(5 * time.Millisecond); wait.For(ctx, tick); {
		if metrics.Read(s); isWorthCollecting(s[0].Value.Uint64(), s[1].Value.Uint64(), s[2].Value.Uint64()) {
			runtime.GC()
		}
	}
}

// isWorthCollecting reports whether a collection is worth its cost. It takes three sizes in bytes:
// of all objects, of the objects that the last collection has left, and of the objects with
// pointers, which decide the cost.
func isWorthCollecting(all, live, scanned uint64) bool {
	const smallHeap = 32 << 20
	return live > smallHeap && all > live+max(live/10, 2*scanned)
}
