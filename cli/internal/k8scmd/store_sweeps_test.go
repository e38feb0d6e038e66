//go:build !nok8s

package k8scmd

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
)

func TestAReadingEndsWhenThePodsMemoryIsShort(t *testing.T) {
	const limit = 1 << 30
	var used atomic.Int64
	gauge := func() (int64, int64) { return used.Load(), limit }
	readings := 0
	fill := func(ctx context.Context) error {
		readings++
		used.Store(limit * 95 / 100)
		<-ctx.Done()
		return ctx.Err()
	}
	for range 2 {
		if err := whileMemoryIsSpare(t.Context(), gauge, fill); !errors.Is(err, errNoSpareMemory) || readings != 1 {
			t.Errorf("got %v after %d readings", err, readings)
		}
	}
}
