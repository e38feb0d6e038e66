package watchdog

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

//simnode:race
func TestLateCallIsNoticedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, limit := range []time.Duration{1, 7, time.Second, time.Minute + 3} {
			var calls atomic.Int64
			end := Watch(limit, func() { calls.Add(1) })
			time.Sleep(limit - 1)
			synctest.Wait()
			if calls.Load() != 0 {
				t.Errorf("%v: called before", limit)
			}
			time.Sleep(time.Nanosecond)
			synctest.Wait()
			if calls.Load() != 1 {
				t.Errorf("%v: %d calls at the limit", limit, calls.Load())
			}
			time.Sleep(10 * limit)
			end()
			time.Sleep(10 * limit)
			if calls.Load() != 1 {
				t.Errorf("%v: %d calls in all", limit, calls.Load())
			}
		}
	})
}

func TestCallThatReturnsIsNotLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for took := range 8 * steps {
			end := Watch(8*steps, func() { t.Errorf("late after %d of %d", took, 8*steps) })
			time.Sleep(time.Duration(took))
			end()
			time.Sleep(time.Hour)
		}
	})
}

// A suspension, however long, uses up only one step.
//
//simnode:race
func TestStoppedProcessIsNotLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const limit = 8 * time.Second
		var calls atomic.Int64
		w := &watch{step: limit / steps, left: steps, late: func() { calls.Add(1) }}
		w.mu.Lock()
		// The first timer fires as if the process had been suspended for an hour.
		w.timer = time.AfterFunc(time.Hour, w.onTimer)
		w.mu.Unlock()
		time.Sleep(time.Hour)
		synctest.Wait()
		time.Sleep(limit - w.step - 1)
		synctest.Wait()
		if calls.Load() != 0 {
			t.Error("the stop was counted")
		}
		time.Sleep(time.Nanosecond)
		synctest.Wait()
		if calls.Load() != 1 {
			t.Errorf("%d calls after the limit", calls.Load())
		}
	})
}
