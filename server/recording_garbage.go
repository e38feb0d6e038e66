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

// isWorthCollecting takes the bytes of all objects, of those that the last collection has left, and
// of those with pointers, which decide what a collection costs.
func isWorthCollecting(all, live, scanned uint64) bool {
	const smallHeap = 32 << 20
	return live > smallHeap && all > live+max(live/10, 2*scanned)
}
