package gatekeeper

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/live/gate"
)

// countedRun counts the looks at its gate.
type countedRun struct {
	*fakeRun
	looks atomic.Int64
}

func (r *countedRun) Gate() *gate.State {
	r.looks.Add(1)
	return r.fakeRun.Gate()
}

//simnode:race
func TestWatchSleepsWithoutInputsAndLimitsOfSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		run := &countedRun{fakeRun: &fakeRun{state: gate.New([]gate.Terms{{Name: "a"}}, 0, nil)}}
		go New(run, run, carts(t)).Watch(t.Context(), func(string) {})
		time.Sleep(time.Minute)
		if n := run.looks.Load(); n > 2 {
			t.Errorf("the keeper has looked at the gate %d times", n)
		}
	})
}
