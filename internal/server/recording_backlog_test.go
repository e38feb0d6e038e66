package server

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// A piece of final states waits while the recorder has a backlog, but never for long.
//
//simnode:race
func TestFinalStatesWaitForTheRecorder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e, r := new(executor), new(recording)
		r.admitted, r.ended, r.given = make(chan struct{}, maxAdmitted), []bool{false}, []bool{false}
		s := &task{ctx: t.Context(), recording: r}
		r.task = s
		s.ready.Store(true)
		e.published.Store(s)
		waits := func(when string, want time.Duration) {
			began := time.Now()
			if e.awaitRecorder(); time.Since(began) != want {
				t.Errorf("%s: it waits for %v, want %v", when, time.Since(began), want)
			}
		}
		for range maxAdmitted { // these count although they have not reached the queue
			waits("without a backlog", 0)
		}
		waits("before the end is known", tickEvery)
		r.finished.Store(true)
		for range 2 {
			waits("with a hung disk", maxFinalWait)
			time.AfterFunc(maxFinalWait/4, func() { _ = r.do(&work{kind: finalWork}) })
			waits("with a slow disk", maxFinalWait/4)
			synctest.Wait() // the recorder makes room before it has finished with the piece
		}
	})
}

func TestFinalStatesWaitForTheLink(t *testing.T) {
	e, held := new(executor), maxResultInFlight+3
	e.unacknowledged = func(string) int { held--; return held }
	if e.awaitLink(t.Context(), "b"); held != maxResultInFlight {
		t.Errorf("a piece is sent while the link holds %d bytes", held)
	}
	ctx, cancel := context.WithCancel(t.Context())
	e.unacknowledged = func(string) int { cancel(); return 2 * maxResultInFlight }
	e.awaitLink(ctx, "b") // a dropped job waits for no link
}

func TestTheRecorderCollectsOftenOnlyWhereThatIsCheap(t *testing.T) {
	for _, c := range []struct {
		all, live, scanned uint64
		want               bool
	}{{30, 15, 1, false}, {75, 60, 5, true}, {65, 60, 5, false}, {1050, 1000, 5, false}, {1900, 1000, 800, false}} {
		if got := isWorthCollecting(c.all<<20, c.live<<20, c.scanned<<20); got != c.want {
			t.Errorf("%+v MiB: %v", c, got)
		}
	}
}
