package limits

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync/atomic"
)

const (
	// usualGarbage is Go's default for the garbage that may gather, in percent of the live heap.
	usualGarbage = 100
	// leastGarbage and leastGarbageBytes keep collections from becoming frequent.
	leastGarbage      = 10
	leastGarbageBytes = 32 << 20
	// A heap with many pointers gets as little as thriftyGarbage, as long as collections then take
	// at most affordableShare of the processor time.
	thriftyGarbage  = 35
	affordableShare = 0.05
)

// CollectEarly keeps a large heap from doubling before its garbage is collected, where that costs
// little, until ctx is done. The cost of a collection follows the memory with pointers, and entities
// and events mostly have none. Other models make so little garbage that collections are rare anyway.
// It does nothing if GOGC is set, or the program has replaced it.
func CollectEarly(ctx context.Context) {
	if os.Getenv("GOGC") != "" {
		return
	}
	// A cleanup runs outside of any synctest bubble, from where it may not ask the bubble's context.
	var isDone atomic.Bool
	context.AfterFunc(ctx, func() { isDone.Store(true) })
	var adjust func(was collector)
	adjust = func(was collector) {
		now := readCollector()
		if now.percent != was.percent {
			return
		}
		now.percent = usualGarbage
		if !isDone.Load() {
			now.percent = min(garbagePercent(now.live, now.scanned), affordablePercent(was, now))
			defer runtime.AddCleanup(new([64]byte), adjust, now) // runs after the next collection
		}
		if now.percent != was.percent {
			debug.SetGCPercent(now.percent)
		}
	}
	adjust(collector{percent: usualGarbage})
}

// collector is the state of the garbage collector after a collection.
type collector struct {
	// percent is GOGC.
	percent int
	// live is the size of the heap in bytes, of which a collection must read scanned.
	live, scanned uint64
	// collecting and working are the processor seconds of the collector and the program so far.
	// What the collector does on idle processors costs nothing, and is left out.
	collecting, working float64
}

func readCollector() collector {
	s := []metrics.Sample{
		{Name: "/gc/gogc:percent"},
		{Name: "/gc/heap/live:bytes"},
		{Name: "/gc/scan/total:bytes"},
		{Name: "/cpu/classes/gc/total:cpu-seconds"},
		{Name: "/cpu/classes/gc/mark/idle:cpu-seconds"},
		{Name: "/cpu/classes/user:cpu-seconds"},
	}
	metrics.Read(s)
	return collector{
		percent:    int(s[0].Value.Uint64()),
		live:       s[1].Value.Uint64(),
		scanned:    s[2].Value.Uint64(),
		collecting: s[3].Value.Float64() - s[4].Value.Float64(),
		working:    s[5].Value.Float64(),
	}
}

// garbagePercent returns GOGC for a heap of live bytes, of which a collection must read scanned.
func garbagePercent(live, scanned uint64) int {
	room := max(4*scanned, leastGarbageBytes)
	return int(min(max(100*room/max(live, 1), leastGarbage), usualGarbage))
}

// affordablePercent returns the GOGC at which the cycle between two collections would have given
// the collector its affordableShare.
func affordablePercent(was, now collector) int {
	worked := now.working - was.working
	if worked <= 0 {
		return usualGarbage
	}
	share := (now.collecting - was.collecting) / worked
	least := max(thriftyGarbage, 100*leastGarbageBytes/float64(max(now.live, 1)))
	return int(min(max(float64(was.percent)*share/affordableShare, least), usualGarbage))
}
