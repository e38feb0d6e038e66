package server

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

// All nodes shut down at once. They take one final checkpoint, and the job resumes from it when
// they restart with their data directories.
//
//simnode:race
func TestShutdownOfAllNodesTakesFinalCheckpoint(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	path, want := undisturbed(t)
	for _, n := range cases(2, 1, 5) { // of five, three only coordinate
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			own := func(c *Config) {
				c.Dir, c.Grace = filepath.Join(dir, c.Name), patience
				c.Control.LostAfter = 300 * time.Millisecond
				if n == 5 && c.Name != "b" && c.Name != "d" {
					c.Role = control.Coordinates
				}
				c.JobNodes = min(n, 2)
			}
			nodes := testCluster(t, n, own)
			c := client(t, nodes[0])
			spec := slower(4000)
			spec.Checkpoints = control.Checkpoints{Every: 3600_000} // only the final checkpoint
			job := submit(t, c, path, spec)
			reach(t, c, job, sim.Time(2*sim.Second))
			endAll(t, nodes)

			nodes = testCluster(t, n, func(c *Config) {
				own(c)
				if c.Join != nil { // the ports have changed
					c.Join = c.Join[:1]
				}
			})
			committed(t, nodes[0], job, 1)
			first := nodes[0].machine.state.Load().Job(job).Checkpoints[0]
			if first.At < sim.Time(2*sim.Second) {
				t.Errorf("the first checkpoint is at %v", first.At)
			}
			saved := first.Number
			c = client(t, nodes[n-1])
			runToEnd(t, c, job)
			if j := nodes[0].machine.state.Load().Job(job); j.Restore == nil || j.Restore.Number < saved {
				t.Errorf("it went on from %+v, checkpoint %d was there", j.Restore, saved)
			}
			same(t, fetch(t, c, job), want)
		})
	}
}

// endAll shuts nodes down concurrently.
func endAll(t *testing.T, nodes []*Node) {
	t.Helper()
	var group sync.WaitGroup
	for _, n := range nodes {
		group.Go(func() {
			ctx, cancel := context.WithTimeout(context.Background(), 2*patience)
			defer cancel()
			if err := n.Shutdown(ctx); err != nil {
				t.Errorf("%s: %v", n.Name(), err)
			}
		})
	}
	group.Wait()
}

// A member that shuts down leaves a checkpoint, from which the others resume.
func TestShutdownOfAMemberTakesFinalCheckpoint(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	path, want := undisturbed(t)
	where := t.TempDir()
	nodes := testCluster(t, 3, func(c *Config) { c.Grace, c.Archive = patience, where })
	c := client(t, nodes[0])
	spec := slower(4000)
	spec.Checkpoints = control.Checkpoints{Every: 3600_000}
	job := submit(t, c, path, spec)
	reach(t, c, job, sim.Time(2*sim.Second))
	endAll(t, nodes[2:])
	j := nodes[0].machine.state.Load().Job(job)
	if j.Newest() == nil || j.Newest().At < sim.Time(2*sim.Second) || archivedUpTo(j) < j.Newest().Number {
		t.Errorf("%+v", j.Newest())
	}
	runToEnd(t, c, job)
	if j := nodes[0].machine.state.Load().Job(job); j.Restore == nil {
		t.Error("it went back to its beginning")
	}
	same(t, fetch(t, c, job), want)
}

// A node shuts down even if it has no coordinator to commit its final checkpoint.
func TestShutdownWithoutCoordinator(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	nodes := testCluster(t, 2, func(c *Config) { c.Grace = 300 * time.Millisecond })
	c := client(t, nodes[0])
	spec := slower(4000)
	spec.Checkpoints = control.Checkpoints{Every: 3600_000}
	job := submit(t, c, file(t, slowly), spec)
	reach(t, c, job, sim.Time(sim.Second))
	k := nodes[1].exec.replicaStore.Load()
	if _, err := k.Open(); err != nil {
		t.Fatal(err)
	}
	if err := nodes[1].Close(); err != nil {
		t.Error(err)
	}
	endAll(t, nodes[:1])
	if _, err := os.Stat(nodes[0].config.Dir); err != nil {
		t.Error(err)
	}
}
