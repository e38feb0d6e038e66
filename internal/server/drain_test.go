package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cluster"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
)

// runsOn waits until a job has exactly these members and no pending checkpoint request.
func runsOn(t testing.TB, n *Node, job string, members ...string) (j *control.Job) {
	t.Helper()
	eventually(t, fmt.Sprint("members ", members), func() bool {
		j = n.machine.state.Load().Job(job)
		return j != nil && !j.Asked && slices.Equal(slices.Sorted(slices.Values(j.Members)), members)
	})
	return j
}

// allVote waits until each node sees all of them as live voters.
func allVote(t testing.TB, nodes ...*Node) {
	t.Helper()
	for _, n := range nodes {
		eventually(t, "voters", func() bool {
			return len(nodes) == len(slices.DeleteFunc(n.cluster.Nodes(), func(x cluster.NodeInfo) bool { return !x.Voter || stateOf(x) != "alive" }))
		})
	}
}

// isTemporaryRefusal reports whether a drain was refused for a reason that a busy machine can cause:
// an election, or a voter that gossip takes for dead.
func isTemporaryRefusal(err error) bool {
	refusal, ok := errors.AsType[*api.Error](err)
	return ok && (refusal.Kind == api.Unavailable ||
		strings.Contains(refusal.Text, "would have no majority") ||
		strings.Contains(refusal.Text, "has no coordinator"))
}

// drainCall is Client.Drain or Client.Remove.
type drainCall func(ctx context.Context, node string, see func(step string)) error

// askUntilDecided repeats a call after a temporary refusal, as an operator would.
func askUntilDecided(t testing.TB, call drainCall, node string) (err error) {
	poll(func() bool {
		err = call(patient(t), node, func(string) {})
		return !isTemporaryRefusal(err)
	})
	return err
}

// drainNode drains a node and shuts it down, as the commands do.
func drainNode(t testing.TB, c *api.Client, n *Node) {
	t.Helper()
	ended := shutDownWhenDrained(t, n)
	if err := askUntilDecided(t, c.Drain, n.Name()); err != nil {
		t.Fatalf("drain %s: %v", n.Name(), err)
	}
	ended()
}

// shutDownWhenDrained does what the node command does, and returns a function that waits for it.
func shutDownWhenDrained(t testing.TB, n *Node) (wait func()) {
	ended := make(chan error, 1)
	go func() {
		select {
		case <-n.Drained():
			ended <- n.Shutdown(t.Context())
		case <-t.Context().Done():
		}
	}()
	return func() {
		t.Helper()
		eventually(t, "the end of node "+n.Name(), func() bool { return len(ended) > 0 })
		if err := <-ended; err != nil {
			t.Fatal(err)
		}
	}
}

func drainRefused(t *testing.T, c *api.Client, node, want string) {
	t.Helper()
	var err error
	poll(func() bool {
		err = c.Drain(patient(t), node, func(string) {})
		return !isTemporaryRefusal(err) || strings.Contains(err.Error(), want)
	})
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Fatalf("drain %s: got %v, want %q", node, err, want)
	}
}

func moveJob(t *testing.T, c *api.Client, job string, to control.Phase) {
	t.Helper()
	if err := c.Move(t.Context(), job, to); err != nil {
		t.Fatal(err)
	}
}

func finishesWithoutLoss(t *testing.T, n *Node, job string, want outcome) {
	t.Helper()
	c := client(t, n)
	moveJob(t, c, job, control.Running)
	runToEnd(t, c, job)
	if j := n.machine.state.Load().Job(job); j.Recoveries != 0 {
		t.Errorf("%d recoveries: %s", j.Recoveries, j.LastLoss)
	}
	same(t, fetch(t, c, job), want)
}

func soonHandedOver(c *Config) {
	c.Grace, c.Control.GatherFor, c.Control.LostAfter = patience, 50*time.Millisecond, patience
}

func joinNode(t testing.TB, name string, to *Node, capacity float64) *Node {
	return testNode(t, name, func(c *Config) {
		soonHandedOver(c)
		c.Join, c.Capacity = []string{to.Address()}, capacity
	})
}

func TestRollingRestartLeavesNoNodeIdle(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	path, want := undisturbed(t)
	nodes := testCluster(t, 3, soonHandedOver)
	job := pausedJob(t, client(t, nodes[0]), path, slower(2000))
	for i, old := range nodes {
		allVote(t, nodes...)
		endAll(t, nodes[i:i+1])
		nodes[i] = testNode(t, old.Name(), func(c *Config) {
			*c = old.config
			c.Join = []string{nodes[(i+1)%3].Address()}
		})
		runsOn(t, nodes[(i+1)%3], job, "a", "b", "c")
	}
	if j := runsOn(t, nodes[0], job, "a", "b", "c"); j.Epoch != 7 || len(j.Owner) != 6 {
		t.Errorf("epoch %d with owners %v, want epoch 7 and two regions each", j.Epoch, j.Owner)
	}
	finishesWithoutLoss(t, nodes[0], job, want)
}

// A job that takes no checkpoints moves to another node, and its results move to a third.
//
//simnode:race
func TestJoinAndDrain(t *testing.T) {
	t.Parallel()
	path, want := undisturbed(t)
	a := testNode(t, "a", soonHandedOver)
	job := pausedJob(t, client(t, a), path, control.Spec{})
	idle := joinNode(t, "idle", a, control.NoCapacity)
	allVote(t, a, idle)
	c := client(t, idle)
	drainRefused(t, c, "a", "no other node can take its regions of job-1")
	drainRefused(t, c, "x", `no node "x"`)

	b := joinNode(t, "b", a, 0.5)
	if j := runsOn(t, a, job, "a", "b"); !slices.Equal(j.Owner, []int{0, 0, 0, 0, 1, 1}) {
		t.Errorf("owners %v, want half as many for b", j.Owner)
	}
	allVote(t, a, b, idle)
	drainNode(t, client(t, a), a)
	finishesWithoutLoss(t, b, job, want)
	drainNode(t, c, b)
	same(t, fetch(t, c, job), want)
	drainRefused(t, c, "idle", "only voter")
}

// The recording moves with the job, even if it has no files.
func TestDrainOfTheRecorder(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	for _, level := range []string{"off", "summary", "statistical"} {
		t.Run(level, func(t *testing.T) {
			t.Parallel()
			path := file(t, "model: probe\nend: 20 s\nrecord: {formats: [csv, parquet], level: "+level+"}\n")
			want, err := local(t, path, control.Spec{})
			if err != nil {
				t.Fatal(err)
			}
			nodes := testCluster(t, 2, soonHandedOver)
			allVote(t, nodes...)
			c := client(t, nodes[1])
			job := pausedJob(t, c, path, control.Spec{})
			drainNode(t, c, nodes[0])
			finishesWithoutLoss(t, nodes[1], job, want)
		})
	}
}

func TestDrainFailsIfCheckpointCannotBeStored(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	path, want := undisturbed(t)
	nodes := testCluster(t, 2, soonHandedOver)
	allVote(t, nodes...)
	c := client(t, nodes[0])
	job := pausedJob(t, c, path, control.Spec{})
	if err := os.WriteFile(filepath.Join(nodes[1].config.Dir, checkpointsDir), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	drainRefused(t, c, "b", "cannot store its part")
	finishesWithoutLoss(t, nodes[0], job, want)
}

func TestNewcomerWithoutTheModelDoesNotFailTheJob(t *testing.T) {
	variant(t)
	t.Parallel()
	path, want := undisturbed(t)
	a := testNode(t, "a", soonHandedOver)
	c := client(t, a)
	job := pausedJob(t, c, path, control.Spec{})
	testNode(t, "b", func(c *Config) { c.Join, c.Models = []string{a.Address()}, c.Models[:1] })
	await(t, c, job, "the loss of b", func(j *api.JobStatus) bool { return j.Recoveries == 1 })
	moveJob(t, c, job, control.Running)
	finishes(t, c, job, want)
}

func TestDrainKeepsAMajority(t *testing.T) {
	t.Parallel()
	nodes := testCluster(t, 3, nil)
	allVote(t, nodes...)
	endAll(t, nodes[2:])
	allVote(t, nodes[:2]...)
	drainRefused(t, client(t, nodes[0]), "b", "would have no majority (down or leaving: c)")
}

func TestCapacitySetting(t *testing.T) {
	for text, want := range map[string]float64{"0.5": 0.5, "0": control.NoCapacity, "-1": 0, "NaN": 0, "1e9": 0, "fast": 0} {
		s, _ := Gather(nil, func(name string) (string, bool) { return text, name == "SIMNODE_CAPACITY" }, "", nil)
		if c, _, err := s.Config(); c.Capacity != want || (err != nil) != (want == 0) {
			t.Errorf("%s: got %v, %v", text, c.Capacity, err)
		}
	}
}

// BenchmarkHandOver measures how long a run with a million entities stalls when a fourth node
// joins, and when that node is drained. It times from the cut to the next grants, to within a tick
// of 50 ms. Run it with
//
//	go test ./internal/server -run XXX -bench HandOver -benchtime 3x
func BenchmarkHandOver(b *testing.B) {
	entities := 1_000_000
	if testing.Short() {
		entities = 10_000
	}
	for _, destinations := range []string{"uniform", "spatial"} {
		b.Run(destinations, func(b *testing.B) {
			nodes := testCluster(b, 3, soonHandedOver)
			c := client(b, nodes[0])
			text := "model: phold\nend: 1000 d\nparams: {entities: %d, lookahead: 0.1 s, destinations: %s}\nrecord: {level: off}\n"
			job := submit(b, c, file(b, fmt.Sprintf(text, entities, destinations)), control.Spec{})
			eventually(b, "the run", func() bool { return coordinatorOf(nodes).Floor > 0 })
			var join, drain time.Duration
			for i := 0; b.Loop(); i++ {
				var n *Node
				join += pauseOf(b, nodes, func() { n = joinNode(b, fmt.Sprint("d", i), nodes[0], 0) })
				runsOn(b, nodes[0], job, "a", "b", "c", n.Name())
				drain += pauseOf(b, nodes, func() { n.cluster.SetDraining(true) })
				drainNode(b, c, n)
			}
			if j := nodes[0].machine.state.Load().Job(job); j.Recoveries > 0 {
				b.Fatal(j.LastLoss)
			}
			b.ReportMetric(join.Seconds()/float64(b.N), "s/join")
			b.ReportMetric(drain.Seconds()/float64(b.N), "s/drain")
			b.ReportMetric(0, "ns/op")
		})
	}
}

func coordinatorOf(nodes []*Node) (s control.CoordinatorStatus) {
	for _, n := range nodes {
		if runs := n.loop.published.Load().runs; len(runs) > 0 {
			return runs[0].CoordinatorStatus
		}
	}
	return s
}

// pauseOf times the handover that start triggers.
func pauseOf(b *testing.B, nodes []*Node, start func()) time.Duration {
	epoch := nodes[0].machine.state.Load().LastEpoch
	start()
	eventually(b, "the cut", func() bool { s := coordinatorOf(nodes); return s.HandingOver || s.Epoch > epoch })
	began := time.Now()
	eventually(b, "new bounds", func() bool {
		s := coordinatorOf(nodes)
		return s.Epoch > epoch && s.Running && s.Limit > s.CutAt+1
	})
	return time.Since(began)
}
