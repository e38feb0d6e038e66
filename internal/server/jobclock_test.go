package server

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

func TestJobClockCountsStepsButNoPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c jobClock
		time.Sleep(time.Hour)
		c.begin()
		time.Sleep(time.Second)
		c.follow(&control.Job{Phase: control.Paused})
		for range 2 {
			time.Sleep(time.Hour)
			c.grant()
			time.Sleep(stepGap)
			c.grant()
		}
		time.Sleep(time.Hour)
		c.follow(&control.Job{Phase: control.Running})
		time.Sleep(time.Second)
		c.end()
		time.Sleep(time.Hour)
		if got, want := c.Elapsed(), 2*time.Second+2*stepGap; got != want {
			t.Errorf("%v, not %v", got, want)
		}
		if got := c.pauses.Elapsed(); got != 3*time.Hour {
			t.Errorf("paused for %v, not 3h", got)
		}
	})
}

func TestPauseStopsTheClockOfAJob(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", nil)
	c := client(t, n)
	job := submit(t, c, file(t, "model: phold\nend: 1 h\npace: 1\nparams: {entities: 10}\n"), control.Spec{})
	reach(t, c, job, sim.Time(sim.Millisecond))
	clock := &n.exec.published.Load().clock
	if err := c.Move(t.Context(), job, control.Paused); err != nil {
		t.Fatal(err)
	}
	// A running clock never gives the same reading twice.
	last := time.Duration(-1)
	eventually(t, "the clock to stop", func() bool {
		previous := last
		last = clock.Elapsed()
		return last == previous
	})
	before := clock.Elapsed()
	if err := c.Move(t.Context(), job, control.Stopping); err != nil {
		t.Fatal(err)
	}
	waitForEnd(t, c, job)
	if wall := fetch(t, c, job).summary.Wall; before == 0 || wall != clock.Elapsed().Seconds() {
		t.Errorf("the summary has %v s, and the clock %v", wall, clock.Elapsed())
	}
}
