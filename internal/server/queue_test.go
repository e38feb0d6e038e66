package server

import (
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sweep"
)

// inState waits until a job has a state, and returns its status.
func inState(t *testing.T, c *api.Client, job, state string) (s *api.JobStatus) {
	t.Helper()
	eventually(t, job+" to be "+state, func() bool {
		s, _ = session.Attach(c, job).Status(t.Context())
		return s.State == state
	})
	return s
}

//simnode:race
func TestJobsThatTakeTurnsEqualOneProcess(t *testing.T) {
	t.Parallel()
	nodes := testCluster(t, 2, func(c *Config) { c.Control.PauseLimit = 200 * time.Millisecond })
	c, ctx, path := client(t, nodes[1]), t.Context(), file(t, "model: probe\n")
	slow := func(seed string, priority int) control.Spec {
		return control.Spec{Values: setting.Values{Seed: seed, Pace: "0.01"}, Priority: priority, Nodes: 2}
	}
	tooLarge := submit(t, c, path, control.Spec{Nodes: 30, Priority: 9})
	low := submit(t, c, path, slow("1", 0))
	reach(t, c, low, 1)
	high := submit(t, c, path, slow("2", 1))
	reach(t, c, high, 1)
	if s := inState(t, c, low, "queued"); s.Phase != control.Running || s.Place != 1 || s.Progress.Reason != "queued behind "+high {
		t.Errorf("the outranked job: %+v, %+v", s, s.Progress)
	}
	if s := inState(t, c, tooLarge, "queued"); s.Place != 2 || s.Progress.Cause != "lacks-nodes" ||
		s.Progress.Reason != "waiting for 30 worker nodes, 2 available; "+
			"to start without the missing nodes, stop it and submit it with --nodes 2" {
		t.Errorf("the job that cannot start: %+v, %+v", s, s.Progress)
	}

	if err := c.Move(ctx, high, control.Paused); err != nil {
		t.Fatal(err)
	}
	if s := inState(t, c, high, "suspended"); !strings.Contains(s.Progress.Reason, "paused while "+low+" waited") {
		t.Errorf("the paused job: %+v", s.Progress)
	}
	inState(t, c, low, "running")
	if err := c.Move(ctx, high, control.Running); err != nil {
		t.Fatal(err)
	}
	inState(t, c, low, "queued")
	for i, job := range []string{high, low} {
		if err := c.SetPace(ctx, job, 0); err != nil {
			t.Fatal(err)
		}
		waitForEnd(t, c, job)
		want, err := local(t, path, control.Spec{Values: setting.Values{Seed: []string{"2", "1"}[i]}})
		if err != nil {
			t.Fatal(err)
		}
		same(t, fetch(t, c, job), want)
	}
}

func TestOutcomesOfJobs(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", withTurnstile)
	c, path := client(t, n), file(t, "model: probe\n")
	tooLarge := submit(t, c, path, control.Spec{Nodes: 30})
	timed := submit(t, c, path, control.Spec{Values: setting.Values{Pace: "0.01"}, TimeLimit: 300})
	if s := inState(t, c, timed, "stopped"); s.Phase != control.Done || !strings.HasPrefix(s.Reason, "stopped by its time limit of 300ms at ") {
		t.Errorf("the job with a time limit: %+v", s)
	}
	if !fetch(t, c, timed).summary.Interrupted {
		t.Error("its results are not marked as interrupted")
	}
	inState(t, c, submit(t, c, path, control.Spec{}), "done")
	inState(t, c, submitGated(t, n, "sweep.timeout=10ms", "sweep.on_error=stop").job.ID, "failed")
	if queued := measured(t, n)["simnode_jobs_queued"]; queued != 1 {
		t.Errorf("%v jobs are queued", queued)
	}
	if err := c.Move(t.Context(), tooLarge, control.Stopping); err != nil {
		t.Fatal(err)
	}
	want, have := control.Outcomes{Done: 1, Stopped: 1, TimedOut: 1, Failed: 1}, measured(t, n)
	if got := n.machine.state.Load().Outcomes; got != want || have["simnode_jobs_ended_total"] != 4 || have["simnode_job_state"] != 4 {
		t.Errorf("outcomes %+v, metrics %v", got, have)
	}
}

func TestSuspendedSweepGoesOnWithItsRuns(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	nodes := testCluster(t, 2, withTurnstile)
	c, g := client(t, nodes[1]), submitGated(t, nodes[1])
	g.advance(nodes[0])
	g.check(g.job.Suspend(g.ctx))
	_, err := g.job.AwaitSuspended(g.ctx)
	g.check(err)
	inState(t, c, submit(t, c, file(t, "model: probe\n"), control.Spec{}), "done")
	g.check(g.job.Continue(g.ctx))
	g.driver(nodes, reusing)

	inState(t, c, submit(t, c, file(t, "model: probe\n"), control.Spec{Priority: 1}), "done")
	g.finish(nodes[0])
}

func TestSweepStoppedWhileSuspendedHasResults(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	n := testNode(t, "a", withTurnstile)
	c, g := client(t, n), submitGated(t, n)
	g.advance(n)
	finished := 0
	g.driver([]*Node{n}, func(p sweep.Progress) bool { finished = p.Done; return true })
	g.check(g.job.Suspend(g.ctx))
	inState(t, c, g.job.ID, "suspended")
	next := submitGated(t, n)
	next.advance(n)

	g.check(g.job.Stop(g.ctx))
	s := inState(t, c, g.job.ID, "stopped")
	if runs := g.partial().Runs; runs < finished || int(s.Progress.Sweep.Runs) != runs {
		t.Errorf("%d runs had finished; the results have %d and the status %+v", finished, runs, s.Progress.Sweep)
	}
	next.finish(n)
}
