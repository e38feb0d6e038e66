package command

import (
	"os"
	"testing"
	"testing/synctest"
	"time"
)

// Signals in quick succession count as one. Any later signal counts as the second.
//
//simnode:race
func TestSignalsTogetherAreOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		signals := make(chan os.Signal, 3)
		stops, ended := 0, false
		go func() {
			awaitSecondSignal(signals, func() { stops++ })
			ended = true
		}()
		for _, after := range []time.Duration{0, 0, signalWindow / 2, signalWindow/2 - 1} {
			time.Sleep(after)
			signals <- os.Interrupt
			synctest.Wait()
			if stops != 1 || ended {
				t.Fatalf("%d stops, ended: %v", stops, ended)
			}
		}
		time.Sleep(time.Nanosecond)
		signals <- os.Interrupt
		synctest.Wait()
		if stops != 1 || !ended {
			t.Errorf("%d stops, ended: %v", stops, ended)
		}
	})
}
