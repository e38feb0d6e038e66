package server

import (
	"errors"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/cluster/certs"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
)

// oneVoter makes all nodes of a test cluster but the first mere workers.
func oneVoter(c *Config) {
	c.Expected = 1
	if c.Name != "a" {
		c.Role = control.Works
	}
}

// shownAs waits until the API lists a node in a state, and returns its problem.
func shownAs(t *testing.T, c *api.Client, name, state string) (problem string) {
	t.Helper()
	eventually(t, name+" to be "+state, func() bool {
		nodes, _ := c.Nodes(t.Context())
		return slices.ContainsFunc(nodes, func(n api.NodeStatus) bool {
			problem = n.Problem
			return n.Name == name && n.State == state
		})
	})
	return problem
}

func TestUnwritableNodeIsShownAndLeftOutUntilItHeals(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	nodes := testCluster(t, 2, oneVoter)
	c := client(t, nodes[0])
	ill := backend{nodes[1]}
	probe := filepath.Join(ill.config.Dir, probeFile)
	eventually(t, "the probe to be blocked", func() bool {
		return os.MkdirAll(filepath.Join(probe, "x"), 0o700) == nil
	})
	wantParts(t, shownAs(t, c, "b", "unhealthy"), "cannot be written")
	eventually(t, "b to be unready", func() bool { return errors.Is(ill.Ready(), api.ErrUnhealthy) })
	if m := measured(t, ill.Node); m["simnode_healthy"] != 0 || m["simnode_unhealthy_nodes"] != 1 {
		t.Errorf("healthy is %v, with %v unhealthy nodes", m["simnode_healthy"], m["simnode_unhealthy_nodes"])
	}

	path, want := undisturbed(t)
	job := submit(t, c, path, held())
	wantParts(t, inState(t, c, job, "running").Progress.Reason, "node b is unhealthy")
	members := func() []string { return nodes[0].machine.state.Load().Job(job).Members }
	if !slices.Equal(members(), []string{"a"}) {
		t.Errorf("the job runs on %v", members())
	}
	if err := os.Rename(probe, probe+".moved"); err != nil {
		t.Fatal(err)
	}
	shownAs(t, c, "b", "alive")
	eventually(t, "b to get regions", func() bool { return len(members()) == 2 })
	finishes(t, c, job, want)
}

func TestSuspendedJobResumesBesideAFullDisk(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	var free atomic.Uint64
	free.Store(math.MaxUint64)
	nodes := testCluster(t, 3, func(c *Config) {
		oneVoter(c)
		if c.Name == "c" {
			c.disk.Free = func(string) (uint64, uint64, error) { return free.Load(), math.MaxUint64, nil }
		}
	})
	c := client(t, nodes[0])
	path, want := undisturbed(t)
	job := submit(t, c, path, held())
	inState(t, c, job, "running")
	if err := c.Move(t.Context(), job, control.Suspending); err != nil {
		t.Fatal(err)
	}
	inState(t, c, job, "suspended")
	free.Store(1 << 20)
	wantParts(t, shownAs(t, c, "c", "unhealthy"), "too full for checkpoints")
	if err := c.Move(t.Context(), job, control.Running); err != nil {
		t.Fatal(err)
	}
	finishes(t, c, job, want)
	if j := nodes[0].machine.state.Load().Job(job); slices.Contains(j.Members, "c") || j.Restore == nil {
		t.Errorf("the job ended on %v, from %+v", j.Members, j.Restore)
	}
}

func TestJobOutlastsASlowRestartOfItsWorkers(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	nodes := testCluster(t, 3, func(c *Config) {
		oneVoter(c)
		c.Control.HolderWait = 100 * time.Millisecond
	})
	c := client(t, nodes[0])
	path, want := undisturbed(t)
	job := submit(t, c, path, held())
	inState(t, c, job, "running")
	// A suspended job cannot take a checkpoint on the last two nodes while they are closed in turn.
	if err := c.Move(t.Context(), job, control.Suspending); err != nil {
		t.Fatal(err)
	}
	inState(t, c, job, "suspended")
	if err := errors.Join(nodes[1].Close(), nodes[2].Close()); err != nil {
		t.Fatal(err)
	}
	if err := c.Move(t.Context(), job, control.Running); err != nil {
		t.Fatal(err)
	}
	wantParts(t, inState(t, c, job, "suspended").Progress.Reason, "it needs node b or c", "continues by itself")
	testNode(t, "c", func(c *Config) {
		oneVoter(c)
		c.Dir = nodes[2].config.Dir
		c.Join = []string{nodes[0].Address()}
	})
	finishes(t, c, job, want)
}

// Node c has a certificate from a new CA, which node b does not trust yet.
func TestJobEndsWithoutOneEndOfABrokenLink(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	oldDir := t.TempDir()
	newDir := t.TempDir()
	var both []byte
	for _, dir := range []string{oldDir, newDir} {
		if err := certs.Create(dir, []string{"a", "b", "c"}, nil, nil); err != nil {
			t.Fatal(err)
		}
		ca, err := os.ReadFile(filepath.Join(dir, certs.CAFile))
		if err != nil {
			t.Fatal(err)
		}
		both = append(both, ca...)
	}
	nodes := testCluster(t, 3, func(c *Config) {
		oneVoter(c)
		dir := oldDir
		ca := file(t, string(both))
		switch c.Name {
		case "b":
			ca = filepath.Join(oldDir, certs.CAFile)
		case "c":
			dir = newDir
		}
		var err error
		cert := filepath.Join(dir, certs.CertFile(c.Name))
		if c.Certs, err = certs.Load(ca, cert, filepath.Join(dir, certs.KeyFile(c.Name)), nil); err != nil {
			t.Fatal(err)
		}
	})
	b := backend{nodes[0]}
	spec := slower(0)
	spec.Pace = ""
	id, err := b.Submit(t.Context(), api.Submission{Bundle: packed(t, file(t, slowly)), Spec: spec})
	if err != nil {
		t.Fatal(err)
	}
	eventually(t, "the job to end", func() bool { return b.job(id).Phase.Ended() })
	job := b.job(id)
	if job.Outcome() != control.OutcomeDone || len(job.Members) != 2 {
		t.Errorf("the job is %s on %v: %s", job.Outcome(), job.Members, job.Reason)
	}
	wantParts(t, job.LastLoss, "node c is unhealthy: it has no link to b")
}

func TestSweepOutlastsACoordinatorThatCannotWrite(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	n := testNode(t, "a", withTurnstile)
	results := filepath.Join(n.config.Dir, "jobs")
	g := submitGated(t, n)
	g.check(errors.Join(os.Remove(results), os.WriteFile(results, nil, 0o600), os.RemoveAll(g.tickets)))
	s := inState(t, client(t, n), g.job.ID, "suspended")
	wantParts(t, s.Progress.Reason, "node a cannot coordinate", results)
	if len(n.machine.state.Load().Job(g.job.ID).Rows) == 0 {
		t.Error("the finished runs are gone")
	}
	g.check(errors.Join(os.Remove(results), g.job.Continue(g.ctx)))
	g.finish(n)
}

func TestFullDiskIsNotTakenForADamagedCopy(t *testing.T) {
	if err := blameDisk(&unreadable{err: &checkpoint.FullError{}}); !errors.As(err, new(*control.Unable)) {
		t.Errorf("a full disk gives a %T", err)
	}
	if err := blameDisk(&unreadable{err: &checkpoint.DamageError{}}); !errors.As(err, new(*unreadable)) {
		t.Errorf("damage gives a %T", err)
	}
}
