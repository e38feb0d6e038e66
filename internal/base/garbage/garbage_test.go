package garbage_test

import (
	"runtime"
	"runtime/debug"
	"testing"

	"github.com/simnode/simnode/internal/base/garbage"
)

func TestAPacerBoundsItsOwnersGarbageUnlessGOGCIsSet(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	const piece, pieces = 1 << 20, 128
	for _, gogc := range []string{"", "off"} {
		t.Setenv("GOGC", gogc)
		runtime.GC()
		var p garbage.Pacer
		most, last := uint64(0), []byte(nil)
		for range pieces {
			last = make([]byte, piece)
			p.Made(len(last))
			most = max(most, garbage.HeapBytes())
		}
		runtime.KeepAlive(last)
		if isBounded := most < piece*pieces/3; isBounded != (gogc == "") || garbage.IsHeapLarge() == isBounded {
			t.Errorf("with GOGC=%q, the heap has reached %d bytes", gogc, most)
		}
	}
}
