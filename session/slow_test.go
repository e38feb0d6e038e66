package session

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// A slow checkpoint is reported repeatedly, and no longer once it has ended.
//
//simnode:race
func TestSlowCheckpointIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		lines := make(chan time.Duration, 10)
		end := watchSlow("checkpoint 3 is being written", "", func(string) { lines <- time.Since(began) })
		time.Sleep(slowAfter - 1)
		synctest.Wait()
		if len(lines) > 0 {
			t.Errorf("told at %v", <-lines)
		}
		time.Sleep(5 * slowAfter)
		synctest.Wait()
		end()
		time.Sleep(time.Hour)
		synctest.Wait()
		close(lines)
		var told []time.Duration
		for at := range lines {
			told = append(told, at)
		}
		if want := []time.Duration{slowAfter, 2 * slowAfter, 4 * slowAfter}; !slices.Equal(told, want) {
			t.Errorf("told at %v, want %v", told, want)
		}
	})
}
