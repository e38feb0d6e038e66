package command

import (
	"testing"
	"testing/synctest"
	"time"
)

//simnode:race
func TestADelayedCallDoesNotOutlastItsCancel(t *testing.T) {
	for wait, want := range map[time.Duration]int{0: 0, 2 * time.Second: 1, time.Hour: 1} {
		synctest.Test(t, func(t *testing.T) {
			finished := 0
			cancel := afterDelay(time.Second, func() {
				time.Sleep(time.Minute)
				finished++
			})
			time.Sleep(wait)
			for range 2 {
				cancel()
				if finished != want {
					t.Errorf("cancelled after %v: got %d finished calls, want %d", wait, finished, want)
				}
				time.Sleep(time.Hour)
			}
		})
	}
}
