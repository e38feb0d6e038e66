package footprint

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"runtime/metrics"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/wait"
)

// Handlers spawn entities and let states grow, which no outline shows. So whatever runs a model on
// the side also watches how much memory that takes.

// watchEvery is the time between the readings of Watch.
const watchEvery = 5 * time.Millisecond

// ErrFull is wrapped by the errors of a Guard.
var ErrFull = errors.New("the model outgrows the memory")

// Guard notices when the process has taken three quarters of the room that it had. It is not safe
// for concurrent use.
type Guard struct {
	// most limits the room, beside the free memory.
	most uint64
	// began is the size of the process at first, and passed its size when it last had room.
	began, passed uint64
}

// NewGuard returns a guard of the growth from now on.
func NewGuard() *Guard { return NewGuardWithin(0) }

// NewGuardWithin returns a guard whose room is at most so many bytes. With 0, only the free memory
// limits the room.
func NewGuardWithin(room uint64) *Guard {
	size, _ := heap()
	return &Guard{most: cmp.Or(room, mostBytes), began: size, passed: size}
}

// heap returns the bytes that Go holds, and those that it has given back but keeps mapped.
func heap() (held, released uint64) {
	s := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(s)
	return s[0].Value.Uint64() - s[1].Value.Uint64(), s[1].Value.Uint64()
}

// Grown returns by how many bytes the process has grown.
func (g *Guard) Grown() uint64 {
	size, _ := heap()
	return size - min(g.began, size)
}

// Check returns an error if little room is left. It costs next to nothing unless the process grows.
func (g *Guard) Check() error {
	if g.began+g.Grown() < g.passed+negligible {
		return nil
	}
	// The gap between the two thresholds keeps collections rare.
	if grown, left := g.read(); grown > 4*left {
		debug.FreeOSMemory()
		if grown, left = g.read(); grown > max(3*left, negligible) {
			return fmt.Errorf("%w: it has taken %s, and %s is left",
				ErrFull, bytesize.Format(grown), bytesize.Format(left))
		}
	}
	g.passed = g.began + g.Grown()
	return nil
}

func (g *Guard) read() (grown, left uint64) {
	grown = g.Grown()
	return grown, min(Free(), g.most-min(grown, g.most))
}

type abandonedKey struct{}

// Watch returns a context that also ends when the guard fails. The caller must call stop, once or
// more, which returns the guard's error or nil. Until then, nothing else may use the guard.
func Watch(ctx context.Context, g *Guard) (_ context.Context, stop func() error) {
	abandoned := new(atomic.Bool)
	ctx, cancel := context.WithCancel(context.WithValue(ctx, abandonedKey{}, abandoned))
	var full error
	end := wait.Beside(context.Background(), func(watching context.Context) {
		for full == nil && !wait.Within(watching, watchEvery, ctx.Done()) && watching.Err() == nil {
			if full = g.Check(); full != nil {
				cancel()
			}
		}
		abandoned.Store(ctx.Err() != nil)
	})
	return ctx, func() error {
		end()
		cancel()
		return full
	}
}

// Abandoned returns a flag that is set if a context from Watch ends before its stop is called, or
// one from WatchRun for lack of memory. A handler that goes on spawning should then be ended. The
// flag is nil for any other context.
func Abandoned(ctx context.Context) *atomic.Bool {
	flag, _ := ctx.Value(abandonedKey{}).(*atomic.Bool)
	return flag
}
