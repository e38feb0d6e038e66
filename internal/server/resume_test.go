package server

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/server/internal/replica"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// hourly is a schedule under which a short job takes only its last checkpoint.
func hourly() control.Checkpoints { return control.Checkpoints{Every: time.Hour.Milliseconds()} }

// submit submits a job that ends at 30 s, unless spec has another end.
func (o *orchard) submit(user *api.Client, spec control.Spec) string {
	bundle, err := scenario.Pack(file(o.t, "model: orchard\nend: 30 s\n"), scenario.Options{Models: []sim.Model{o.model()}})
	must(o.t, err)
	job, err := user.Submit(o.t.Context(), api.Submission{Name: "s.yaml", Bundle: bundle.Data, Spec: spec})
	must(o.t, err)
	return job
}

// results waits until a job is done, and returns its results.
func (o *orchard) results(user *api.Client, job string) outcome {
	waitForEnd(o.t, user, job)
	if s := inState(o.t, user, job, "done"); s.Recoveries > 0 {
		o.t.Errorf("%s could not use its checkpoint: %s", job, s.LastLoss)
	}
	return fetch(o.t, user, job)
}

//simnode:race
func TestFinishedJobContinuesToALaterEnd(t *testing.T) {
	t.Parallel()
	o, archive := &orchard{t: t}, t.TempDir()
	nodes := testCluster(t, 2, func(c *Config) {
		o.configure(c)
		c.Archive = archive
	})
	user := client(t, nodes[1])
	for _, c := range []struct {
		spec   control.Spec
		afresh string
	}{
		{spec: control.Spec{Checkpoints: hourly()}},
		{control.Spec{Checkpoints: hourly(), Values: setting.Values{Record: "off"}}, "it was run with --record off, which keeps too little for the statistics of another end"},
		{control.Spec{}, "it was submitted without checkpoints"},
	} {
		job := o.submit(user, c.spec)
		o.results(user, job)
		c.spec.End = "70 s"
		want := o.results(user, o.submit(user, c.spec))
		for _, end := range []string{"", "30 s", "10 s"} {
			_, err := user.Resume(t.Context(), job, api.Resumption{End: end})
			wantParts(t, fmt.Sprint(err), "has finished at 30s", "a later --end")
		}
		if c.afresh == "" {
			from := api.Submission{From: nodes[0].exec.runName(job), Spec: c.spec}
			continued, err := user.Submit(t.Context(), from)
			must(t, err)
			same(t, o.results(user, continued), want)
		}
		afresh, err := user.Resume(t.Context(), job, api.Resumption{End: "70 s"})
		if err != nil || afresh != c.afresh {
			t.Fatalf("got %q and %v, want %q", afresh, err, c.afresh)
		}
		same(t, o.results(user, job), want)
		if s := inState(t, user, job, "done"); afresh == "" && s.Archived != s.Checkpoint.Number {
			t.Errorf("the archive has checkpoint %d, not %d", s.Archived, s.Checkpoint.Number)
		}
	}
}

func TestJobContinuesFromWhereItsTimeLimitHasStoppedIt(t *testing.T) {
	t.Parallel()
	o := &orchard{t: t}
	n := testNode(t, "a", o.configure)
	user := client(t, n)
	want := o.results(user, o.submit(user, control.Spec{}))
	job := o.submit(user, control.Spec{Values: setting.Values{Pace: "0.001"}, TimeLimit: 300})
	stopped := inState(t, user, job, "stopped")
	if stopped.Checkpoint == nil || stopped.Checkpoint.At == 0 {
		t.Fatalf("the job is %+v", stopped)
	}
	eventually(t, "the job's store to close, and to free the space that it has reserved", func() bool {
		_, err := os.Stat(filepath.Join(replica.DatabaseDir(n.exec.checkpointsOf(job)), "ballast"))
		return os.IsNotExist(err) && n.exec.replicaStore.Load() == nil
	})
	_, err := user.Resume(t.Context(), job, api.Resumption{TimeLimit: time.Hour})
	must(t, err)
	must(t, user.SetPace(t.Context(), job, 0))
	if got := o.results(user, job); got.summary.Digest != want.summary.Digest {
		t.Errorf("got digest %s, want %s", got.summary.Digest, want.summary.Digest)
	}
}

func TestStoppedSweepContinues(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", withTurnstile)
	user, g := client(t, n), submitGated(t, n)
	inState(t, user, g.job.ID, "running")
	must(t, g.job.Stop(t.Context()))
	inState(t, user, g.job.ID, "stopped")
	_, err := user.Resume(t.Context(), g.job.ID, api.Resumption{End: "2 h"})
	wantParts(t, fmt.Sprint(err), "is a sweep")
	must(t, os.RemoveAll(g.tickets))
	must(t, g.job.Continue(t.Context()))
	if p := inState(t, user, g.job.ID, "done").Progress; p.Sweep.Runs == 0 || p.Sweep.Left > 0 {
		t.Errorf("the sweep has ended with %+v", p.Sweep)
	}
	wantParts(t, fmt.Sprint(g.job.Continue(t.Context())), "has finished all its runs")
}

func TestFullDisksRefuseNewJobsAndSayWhoUsesThem(t *testing.T) {
	t.Parallel()
	o := &orchard{t: t}
	var free atomic.Uint64
	free.Store(1 << 40)
	n := testNode(t, "a", func(c *Config) {
		o.configure(c)
		c.disk.Free = func(string) (uint64, uint64, error) { return free.Load(), math.MaxUint64, nil }
	})
	user := client(t, n)
	job := o.submit(user, control.Spec{Checkpoints: hourly()})
	want := o.results(user, job)
	free.Store(1 << 20)
	next := api.Submission{Bundle: packed(t, file(t, "model: probe\n")), Spec: control.Spec{Checkpoints: hourly()}}
	_, err := user.Submit(t.Context(), next)
	wantParts(t, fmt.Sprint(err), "are full (a)", "jobs without a named owner: ", "being job-1", "simnode delete")
	same(t, fetch(t, user, job), want)
	free.Store(1 << 40)
	_, err = user.Submit(t.Context(), next)
	must(t, err)
}
