package latest

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

//simnode:race
func TestAwaitEndsWithTheWantedValueOrItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l Value[int]
		go func() {
			for i := range 4 {
				time.Sleep(time.Second)
				l.Set(i + 1)
			}
		}()
		if v, ok := l.Await(t.Context(), func(v int) bool { return v >= 2 }); v != 2 || !ok {
			t.Errorf("waiting for 2 gave %d, %t", v, ok)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if v, ok := l.Await(ctx, func(v int) bool { return v >= 5 }); v != 4 || ok || l.Get() != 4 {
			t.Errorf("waiting for 5 gave %d, %t", v, ok)
		}
	})
}
