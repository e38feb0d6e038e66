package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
)

func soonRetried(c *Config) {
	oneVoter(c)
	c.Control.RetryAfter = 200 * time.Millisecond
	c.Control.GatherFor = 50 * time.Millisecond
}

// savedAgain asks for a checkpoint, and waits for its commit.
func savedAgain(t *testing.T, c *api.Client, job string) {
	t.Helper()
	after, err := c.Save(t.Context(), job)
	if err != nil {
		t.Fatal(err)
	}
	await(t, c, job, "a checkpoint", func(j *api.JobStatus) bool {
		return !j.SaveAsked && j.Checkpoint != nil && j.Checkpoint.Number > after
	})
}

//simnode:race
func TestNodeThatCannotStoreIsLeftOutUntilItCan(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	var broken atomic.Bool
	nodes := testCluster(t, 2, func(c *Config) {
		soonRetried(c)
		if c.Name != "b" {
			return
		}
		c.disk.Sync = func(f *os.File) error {
			if broken.Load() {
				return &os.PathError{Op: "sync", Path: f.Name(), Err: syscall.EIO}
			}
			return f.Sync()
		}
	})
	c := client(t, nodes[0])
	path, want := undisturbed(t)
	job := submit(t, c, path, held())
	inState(t, c, job, "running")
	savedAgain(t, c, job)
	state := func() *control.Job { return nodes[0].machine.state.Load().Job(job) }

	broken.Store(true)
	savedAgain(t, c, job)
	wantParts(t, state().LastLoss, "node b is unhealthy: it cannot store checkpoints")
	wantParts(t, shownAs(t, c, "b", "unhealthy"), "check its disk")
	if err := (backend{nodes[1]}).Ready(); !errors.Is(err, api.ErrUnhealthy) {
		t.Errorf("b answers a probe with %v", err)
	}
	if err := (backend{nodes[0]}).Ready(); err != nil {
		t.Errorf("a is blamed for its partner: %v", err)
	}

	broken.Store(false)
	shownAs(t, c, "b", "alive")
	eventually(t, "b to store a part again", func() bool { return len(state().Newest().Parts) == 2 })
	finishes(t, c, job, want)
}

func TestOnlyNodeStartsANewStoreIfItsCheckpointsVanish(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	n := testNode(t, "a", soonRetried)
	c := client(t, n)
	path, want := undisturbed(t)
	job := submit(t, c, path, held())
	inState(t, c, job, "running")
	savedAgain(t, c, job)
	all := filepath.Join(n.config.Dir, checkpointsDir)
	if err := os.Rename(all, all+".moved"); err != nil {
		t.Fatal(err)
	}
	savedAgain(t, c, job)
	shownAs(t, c, "a", "alive")
	moveJob(t, c, job, control.Suspending)
	inState(t, c, job, "suspended")
	moveJob(t, c, job, control.Running)
	finishes(t, c, job, want)

	if err := os.Remove(n.held.Path()); err != nil {
		t.Fatal(err)
	}
	wantParts(t, shownAs(t, c, "a", "unhealthy"), "were removed", "restart it")
}

func TestNodeIsBlamedOnlyForItsOwnFilesAndStores(t *testing.T) {
	file := func(err error) error {
		return fmt.Errorf("copying: %w", &os.PathError{Op: "open", Path: "x", Err: err})
	}
	for advice, errs := range map[string][]error{
		"": {
			errAbandoned, context.Canceled, checkpoint.ErrClosed, checkpoint.ErrUnknown,
			errors.New("a state in region 0 could not be encoded"),
			errors.New("node b: open x: no space left on device"),
			os.NewSyscallError("write", syscall.ECONNRESET),
		},
		"check its disk":  {file(syscall.EIO), file(syscall.ENOENT), &checkpoint.DamageError{}},
		"free some space": {file(syscall.ENOSPC), &checkpoint.FullError{What: "quota"}},
		"ulimit -n":       {file(syscall.EMFILE), &checkpoint.FullError{What: "descriptors"}},
		"max_map_count":   {&checkpoint.FullError{What: "mappings"}},
	} {
		for _, err := range errs {
			problem := control.Health{Faults: faultsOf(err)}.Problem()
			if wantParts(t, problem, advice); advice == "" && problem != "" {
				t.Errorf("%v: the node is unhealthy: %s", err, problem)
			}
		}
	}
}

func TestEachWrongTrialDoublesTheWaitForTheNext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s storeFailures
		ended := false
		faults := func() control.Faults {
			hasEnded := func(string) bool { return ended }
			return s.faults(10*time.Second, hasEnded, func(string) error { return nil })
		}
		full := control.StoreAttempt{Job: "job-1", Member: "b", Err: &checkpoint.FullError{}}
		var waits []int
		for range 3 {
			s.note(full)
			s.note(control.StoreAttempt{Job: "job-1", Member: "a"}) // another part says nothing of it
			seconds := 0
			for ; faults() != 0; seconds++ {
				time.Sleep(time.Second)
			}
			waits = append(waits, seconds)
		}
		if !slices.Equal(waits, []int{10, 20, 40}) {
			t.Errorf("the node was unhealthy for %v s", waits)
		}
		s.note(full)
		if ended = true; faults() != 0 {
			t.Error("the node still lacks room for a job that has ended")
		}
	})
}
