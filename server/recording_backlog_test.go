package server

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// A piece of final states waits while the recorder has a backlog, but never for long.
func TestFinalStatesWaitForTheRecorder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e, r := new(executor), new(recording)
		r.more, r.wake = sync.NewCond(&r.mu), func() {}
		s := &task{ctx: t.Context(), recording: r}
		s.ready.Store(true)
		e.published.Store(s)
		waits := func(when string, want time.Duration) {
			began := time.Now()
			if e.awaitRecorder(); time.Since(began) != want {
				t.Errorf("%s: it waits for %v, want %v", when, time.Since(began), want)
			}
		}
		piece := make([]byte, queueHighWater+1)
		for range 2 {
			waits("without a backlog", 0)
			r.put(work{kind: finalWork, data: piece})
			waits("with a hung disk", maxFinalWait)
			time.AfterFunc(maxFinalWait/4, func() { r.done(len(piece)) })
			waits("with a slow disk", maxFinalWait/4)
		}
	})
}
