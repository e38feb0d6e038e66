package server

import (
	"math"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/tier"
)

// A member's checkpoint disk hangs. The member reports that and gives up, and the others resume
// from the last committed checkpoint.
//
//simnode:race
func TestRecoveryAfterMembersDiskHangs(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	path, want := undisturbed(t)
	var hangs atomic.Bool
	released, gaveUp := make(chan struct{}), make(chan error, 1)
	nodes := testCluster(t, 3, func(c *Config) {
		if c.Name != "b" {
			return
		}
		wait := func() {
			if hangs.Load() {
				<-released
			}
		}
		c.disk = checkpoint.Disk{
			Free: func(string) (bytes, inodes uint64, err error) { wait(); return math.MaxInt64, math.MaxInt64, nil },
			Sync: func(*os.File) error { wait(); return nil },
		}
		c.hungAfter, c.Failed = time.Second, func(err error) { gaveUp <- err }
	})
	c := client(t, nodes[0])
	job := submit(t, c, path, slower(8000))
	committed(t, nodes[0], job, 2)
	hangs.Store(true)
	eventually(t, "b to give up", func() bool { return len(gaveUp) > 0 })
	err := <-gaveUp
	if text := err.Error(); !strings.Contains(text, nodes[1].config.Dir) || !strings.Contains(text, "unresponsive") {
		t.Errorf("the reason given: %v", err)
	}
	saved := nodes[0].machine.state.Load().Job(job).Newest().Number
	closed := make(chan error)
	go func() { closed <- nodes[1].Close() }() // a real process would exit here
	runToEnd(t, c, job)
	if j := nodes[0].machine.state.Load().Job(job); j.Recoveries != 1 || j.Restore == nil || j.Restore.Number < 2 || j.Restore.Number > saved {
		t.Errorf("%d recoveries, from %+v; checkpoint %d was the last", j.Recoveries, j.Restore, saved)
	}
	same(t, fetch(t, c, job), want)
	close(released)
	if err := <-closed; err != nil {
		t.Log(err) // calls that were blocked on the disk find the node closed
	}
}
