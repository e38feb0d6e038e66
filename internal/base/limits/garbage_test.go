package limits

import (
	"context"
	"runtime"
	"runtime/metrics"
	"testing"
	"testing/synctest"
	"time"
)

func TestGarbageFollowsTheMemoryWithPointers(t *testing.T) {
	const mb = 1 << 20
	for _, c := range []struct {
		live, scanned uint64
		want          int
	}{{0, 0, 100}, {20 * mb, mb, 100}, {128 * mb, mb, 25}, {8000 * mb, mb, 10}, {800 * mb, 100 * mb, 50}, {800 * mb, 700 * mb, 100}} {
		if got := garbagePercent(c.live, c.scanned); got != c.want {
			t.Errorf("%d bytes, %d with pointers: %d %%, want %d", c.live, c.scanned, got, c.want)
		}
	}
}

//simnode:race
func TestCollectEarlyLastsAsLongAsItsContext(t *testing.T) {
	s := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	percent := func() uint64 { metrics.Read(s); return s[0].Value.Uint64() }
	if t.Setenv("GOGC", ""); percent() != usualGarbage {
		t.Skip("GOGC is set")
	}
	await := func(usual bool) {
		for began := time.Now(); (percent() == usualGarbage) != usual; time.Sleep(time.Millisecond) {
			if runtime.GC(); time.Since(began) > time.Minute {
				t.Fatalf("GOGC stays at %d", percent())
			}
		}
	}
	large := make([]byte, 256<<20)
	ctx, cancel := context.WithCancel(t.Context())
	CollectEarly(ctx)
	await(false)
	cancel()
	await(true)

	synctest.Test(t, func(t *testing.T) {
		runtime.GC() // so that the first adjustment sees the large heap
		CollectEarly(t.Context())
		_ = t.Context().Done() // makes a channel of the bubble
	})
	await(true)
	runtime.KeepAlive(large)
}

func TestGarbageGetsLessRoomOnlyWhileCollectionsAreCheap(t *testing.T) {
	const mb = 1 << 20
	for _, c := range []struct {
		was                 int
		live                uint64
		collecting, working float64
		want                int
	}{
		{100, 4000 * mb, 1, 1000, thriftyGarbage},
		{100, 4000 * mb, 1, 32, 62},
		{100, 4000 * mb, 1, 5, usualGarbage},
		{40, 4000 * mb, 1, 10, 80},
		{100, 64 * mb, 0, 10, 50},
		{100, mb, 0, 10, usualGarbage},
		{100, 4000 * mb, 0, 0, usualGarbage},
	} {
		now := collector{live: c.live, collecting: c.collecting, working: c.working}
		if got := affordablePercent(collector{percent: c.was}, now); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
