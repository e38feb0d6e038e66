package server

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/cluster"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
)

// staysOut reports whether a node with this configuration would stay out of its cluster.
func staysOut(c Config) bool {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return !AwaitRejoin(ctx, c)
}

func restartNode(t *testing.T, old, join *Node) *Node {
	return testNode(t, old.Name(), func(c *Config) { *c = old.config; c.Join = []string{join.Address()} })
}

func TestRemovalShrinksTheCluster(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	path, want := undisturbed(t)
	nodes := testCluster(t, 3, soonHandedOver)
	allVote(t, nodes...)
	stays := nodes[2]
	c := client(t, stays)
	done := submit(t, c, path, control.Spec{})
	waitForEnd(t, c, done)
	onAll := slower(2000)
	onAll.Nodes = 3
	running := pausedJob(t, c, path, onAll)
	queued := submit(t, c, path, control.Spec{})
	for _, n := range nodes[:2] { // the first leads, and has recorded the finished job
		ended := shutDownWhenDrained(t, n)
		if err := askUntilDecided(t, c.Remove, n.Name()); err != nil {
			t.Fatal(err)
		}
		if ended(); !staysOut(n.config) {
			t.Errorf("node %s would join again", n.Name())
		}
	}
	if err := c.Remove(patient(t), stays.Name(), func(string) {}); err == nil || isRemoved(stays.config.Dir) {
		t.Errorf("removing the last node: %v", err)
	}
	finishesWithoutLoss(t, stays, running, want)
	waitForEnd(t, c, queued)

	endAll(t, nodes[2:])
	stays = restartNode(t, stays, stays)
	c = client(t, stays)
	later := submit(t, c, path, control.Spec{})
	waitForEnd(t, c, later)
	for _, job := range []string{done, queued, later} {
		same(t, fetch(t, c, job), want)
	}

	if removed, err := Rejoin(nodes[0].config.Dir); !removed || err != nil || staysOut(nodes[0].config) {
		t.Fatalf("rejoin: %v, %v", removed, err)
	}
	allVote(t, stays, restartNode(t, nodes[0], stays))
	eventually(t, "jobs to wait for both nodes", func() bool { return stays.jobNodes() == 2 })
}

func TestDrainedNodeIsNotReportedAsRemoved(t *testing.T) {
	variant(t)
	t.Parallel()
	nodes := testCluster(t, 2, nil)
	allVote(t, nodes...)
	c := client(t, nodes[0])
	drainNode(t, c, nodes[1])
	if err := c.Remove(patient(t), "b", func(string) {}); err == nil || staysOut(nodes[1].config) || nodes[0].jobNodes() != 2 {
		t.Errorf("removal: %v; jobs wait for %d nodes", err, nodes[0].jobNodes())
	}
}

func TestInterruptedRemovalIsResumed(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	nodes := testCluster(t, 2, nil)
	allVote(t, nodes...)
	if err := nodes[1].recordRemoval(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := nodes[1].Close(); err != nil || staysOut(nodes[1].config) {
		t.Fatalf("a node that still votes would stay out: %v", err)
	}
	shutDownWhenDrained(t, restartNode(t, nodes[1], nodes[0]))()
	voters := slices.DeleteFunc(nodes[0].cluster.Nodes(), func(n cluster.NodeInfo) bool { return !n.Voter })
	if len(voters) != 1 || !staysOut(nodes[1].config) {
		t.Errorf("voters: %+v", voters)
	}
}

//simnode:race
func TestRemovedNodeStaysOutUntilItWasStoppedForLong(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := Config{Dir: t.TempDir(), Probes: &Probes{}}
		mark := func() {
			path := filepath.Join(c.Dir, removedFile)
			if os.WriteFile(path, nil, 0o600) != nil || os.Chtimes(path, time.Now(), time.Now()) != nil {
				t.Fatal("cannot write the mark")
			}
		}
		mark()
		for range 2 {
			ctx, cancel := context.WithTimeout(t.Context(), 2*rejoinAfter)
			defer cancel()
			if AwaitRejoin(ctx, c) {
				t.Fatal("a removed node joins after a restart")
			}
			time.Sleep(rejoinAfter - time.Minute)
		}
		if time.Sleep(2 * time.Minute); staysOut(c) || isRemoved(c.Dir) {
			t.Fatal("a node that was stopped for long stays out")
		}

		mark()
		joins := make(chan bool)
		go func() { joins <- AwaitRejoin(t.Context(), c) }()
		if time.Sleep(time.Minute); !strings.Contains(c.Probes.ready().Error(), "was removed") {
			t.Errorf("readiness: %v", c.Probes.ready())
		}
		if _, err := Rejoin(c.Dir); err != nil || !<-joins {
			t.Errorf("rejoin: %v", err)
		}
		if _, err := Rejoin(t.TempDir()); err == nil {
			t.Error("an empty directory is taken for a node's")
		}
	})
}

func TestRankCannotBeRemoved(t *testing.T) {
	r := newRanked(t)
	r.start("a", 2)
	if _, err := (backend{r.nodes()[0]}).Remove(patient(t), "a"); err == nil || !strings.Contains(err.Error(), "it is a rank") {
		t.Error(err)
	}
}
