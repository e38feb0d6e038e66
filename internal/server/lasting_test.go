package server

import (
	"fmt"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/sim"
)

// This file makes a job last until its test has disturbed it. Slow events are not enough for that:
// a job keeps running while a pause or a checkpoint waits for a busy disk.

// realTime is the pace at which the scenario slowly lasts 20 s. That is four times as long as a
// node waits for a write to its log by default.
const realTime = "1"

// slower returns the settings of a job that runs in real time until its pace is lifted, with one
// checkpoint a second. Each event takes pause microseconds.
func slower(pause int) control.Spec {
	return control.Spec{
		Set:         []string{fmt.Sprintf("params.pause=%d", pause)},
		Values:      setting.Values{Pace: realTime},
		Checkpoints: control.Checkpoints{EverySim: sim.Second},
	}
}

// held returns the settings of a job that barely advances until its pace is lifted.
func held() control.Spec {
	spec := slower(0)
	spec.Pace = "0.01"
	return spec
}

// pausedJob starts a job in real time, and pauses it after a second.
func pausedJob(t *testing.T, c *api.Client, path string, spec control.Spec) string {
	t.Helper()
	spec.Pace = realTime
	job := submit(t, c, path, spec)
	reach(t, c, job, sim.Time(sim.Second))
	moveJob(t, c, job, control.Paused)
	return job
}

// runToEnd lifts the pace of a job, and waits until the job is done.
func runToEnd(t *testing.T, c *api.Client, job string) {
	t.Helper()
	if err := c.SetPace(t.Context(), job, 0); err != nil {
		t.Fatal(err)
	}
	if p := waitForEnd(t, c, job); p.Phase != control.Done {
		t.Fatalf("%+v", p)
	}
}

// finishes lifts the pace of a job, and compares its results.
func finishes(t *testing.T, c *api.Client, job string, want outcome) {
	t.Helper()
	runToEnd(t, c, job)
	same(t, fetch(t, c, job), want)
}
