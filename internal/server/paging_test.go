//go:build linux

package server

import (
	"fmt"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/session"
)

// paged returns the settings of a job that pages, and that lasts until a test lifts its pace.
func paged() control.Spec {
	spec := held()
	spec.Extra = map[string]string{setting.Paging: setting.On}
	return spec
}

// finishesPaged is finishes for a job that must have paged.
func finishesPaged(t *testing.T, c *api.Client, job string, want outcome) {
	t.Helper()
	runToEnd(t, c, job)
	got := fetch(t, c, job)
	if p := got.summary.Paging; p == nil || p.Bytes == 0 {
		t.Errorf("the summary says of paging: %+v", p)
	}
	got.summary.Paging = nil
	got.summary.Warnings, got.summary.WarningDetails = nil, nil // the probe has little to page
	same(t, got, want)
}

func saveOnce(t *testing.T, c *api.Client, job string) {
	t.Helper()
	await(t, c, job, "the start", func(j *api.JobStatus) bool { return j.Phase == control.Running })
	_, err := session.Attach(c, job).Save(patient(t))
	must(t, err)
}

//simnode:race
func TestAPagedJobLeavesANodeWhoseDiskIsFull(t *testing.T) {
	t.Parallel()
	var refused, allocated atomic.Int64
	nodes := testCluster(t, 2, func(c *Config) {
		soonHandedOver(c)
		c.pagingTrial = paging.Trial{All: true, Allocate: func(int64) error {
			if c.Name == "b" {
				refused.Add(1)
				return syscall.ENOSPC
			}
			allocated.Add(1)
			return nil
		}}
	})
	c := client(t, nodes[0])
	path, want := undisturbed(t)
	job := submit(t, c, path, paged())
	await(t, c, job, "a run without node b", func(j *api.JobStatus) bool {
		return j.Phase == control.Running && len(j.Members) == 1
	})
	finishesPaged(t, c, job, want)
	if refused.Load() == 0 || allocated.Load() == 0 {
		t.Errorf("node a has paged %d times, and node b has tried %d times", allocated.Load(), refused.Load())
	}
}

func TestAPagedJobKeepsItsCheckpointWhenTheDiskFills(t *testing.T) {
	t.Parallel()
	var isFull atomic.Bool
	n := testNode(t, "a", func(c *Config) {
		c.Control.UnableWait = 50 * time.Millisecond
		c.pagingDir = t.TempDir()
		c.pagingTrial = paging.Trial{All: true, Allocate: func(int64) error {
			if isFull.Load() {
				return syscall.ENOSPC
			}
			return nil
		}}
	})
	c := client(t, n)
	path, want := undisturbed(t)
	job := submit(t, c, path, paged())
	saveOnce(t, c, job)

	// The file fails as it would for a spawn.
	isFull.Store(true)
	new(paging.Arena).Next(n.exec.lastPaging.Load(), 1<<20)
	status := await(t, c, job, "a suspension", func(j *api.JobStatus) bool { return j.Phase == control.Suspended })
	wantParts(t, status.Progress.Reason, "node a", "the paging file in "+n.config.pagingDir, "the disk is full", "--paging-dir")
	if status.Checkpoint == nil {
		t.Fatal("the checkpoint is lost")
	}
	eventually(t, "the disk space to be returned", func() bool {
		file := n.exec.lastPaging.Load()
		file.Collect()
		return file.Usage().Bytes == 0
	})

	isFull.Store(false)
	must(t, session.Attach(c, job).Continue(patient(t)))
	await(t, c, job, "the resume", func(j *api.JobStatus) bool { return j.Phase == control.Running })
	finishesPaged(t, c, job, want)
}

func TestTheRemedyNamesPagingOnlyWhereItHelps(t *testing.T) {
	n := &Node{config: Config{memory: &footprint.System{Read: func() footprint.Sample { return footprint.Sample{Limit: 1e9} }}}}
	for study, helps := range map[team.Study]bool{
		{}: false, {Pageable: 0.4e9}: false, {Pageable: 3e9}: true, {Growing: "account"}: true,
	} {
		job := &control.Job{Members: []string{"a", "b"}}
		job.Team.Study = study
		if got := n.memoryRemedyFor(job); strings.Contains(got, "--paging") != helps {
			t.Errorf("with %+v: %s", study, got)
		}
	}
}

func TestARankWhoseDiskIsFullEndsWithTheRemedy(t *testing.T) {
	r := newRanked(t)
	r.options.Extra = paged().Extra
	r.change = func(c *Config) {
		c.Control.UnableWait = 50 * time.Millisecond
		c.pagingTrial = paging.Trial{All: true, Allocate: func(int64) error { return syscall.ENOSPC }}
	}
	r.start("a", 1)
	_, err := r.wait("a")
	action := func(r diagnosis.Remedy) string { return string(r.Action) }
	wantParts(t, diagnosis.Of(err).Reword(fmt.Sprint(err), action), "the disk is full; more-paging-space")
}
