package server

import (
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
)

func TestWhileIdleCallsUntilItIsToldToEnd(t *testing.T) {
	calls := 0
	if err := whileIdle(func() bool { calls++; return calls < 100 }); err != nil || calls != 100 {
		t.Errorf("got %d calls (%v), want 100", calls, err)
	}
}

//simnode:race
func TestSpinFollowsTurnsAndEndsWithTheLoop(t *testing.T) {
	// Without a buffer, a turn is taken only once spin has given up polling.
	l := &loop{start: time.Now(), handled: make(chan struct{})}
	ended := wait.Go(l.spin)
	for range 3 {
		l.handled <- struct{}{}
	}
	close(l.handled)
	<-ended
}
