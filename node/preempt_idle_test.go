package node

import (
	"testing"
	"testing/synctest"
	"time"
)

//simnode:race
func TestPreemptionSleepsWhileNoTimeSliceRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &scheduler{w: new(world), finished: make(chan struct{}), slices: newTimeSlices()}
		defer close(c.finished)
		go c.preemptWhileBusy()
		preemptions := func() (n int) {
			for range 10 {
				time.Sleep(preemptAfter)
				synctest.Wait()
				if c.rounds.preempted.Swap(false) {
					n++
				}
			}
			return n
		}
		for range 2 {
			if n := preemptions(); n > 1 {
				t.Errorf("an idle run is preempted %d times", n)
			}
			c.mu.Lock()
			c.slices.begin()
			c.mu.Unlock()
			if n := preemptions(); n != 10 {
				t.Errorf("a long time slice is preempted %d times, want 10", n)
			}
			c.mu.Lock()
			c.slices.running--
			c.mu.Unlock()
		}
	})
}
