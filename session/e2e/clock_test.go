package e2e

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
)

func TestWallTimeLeavesOutPauses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		run := session.Start(ctx, session.Options{Models: models.All(), File: "phold", End: "4s",
			Set: []string{"params.entities=30"}, Pace: "1", Record: "off", Out: t.TempDir()})
		time.Sleep(time.Second)
		check(t, run.Pause(ctx))
		time.Sleep(time.Minute)
		check(t, run.Continue(ctx))
		s, err := run.Wait(ctx)
		check(t, err)
		if s.Wall < 3 || s.Wall > 5 || s.EventsPerSec < float64(s.Events)/6 {
			t.Errorf("4 s at pace 1 took %v s, at %v events/s", s.Wall, s.EventsPerSec)
		}
		var short, piped strings.Builder
		check(t, errors.Join(s.Print(&short, summary.Short), s.Print(&piped, "text")))
		if !strings.Contains(short.String(), "s, not counting 1m0s of pauses\n") {
			t.Errorf("the terminal does not learn of the pause:\n%s", &short)
		}
		if strings.Contains(piped.String(), "pauses") {
			t.Errorf("the text for programs has changed:\n%s", &piped)
		}
	})
}
