package server

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sweep"
)

// clientAs returns a client with the token of an owner.
func clientAs(t *testing.T, n *Node, owner string) *api.Client {
	t.Helper()
	c, err := api.NewClient(api.ClientOptions{
		Address: n.API(), Token: "0123456789abcdef-" + owner, Call: patience, Patience: patience,
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// hasNodes waits until the jobs have so many nodes, in order of submission.
func hasNodes(t *testing.T, n *Node, want ...int) {
	t.Helper()
	var got []int
	hasThem := poll(func() bool {
		got = nil
		for _, job := range n.machine.state.Load().Jobs {
			got = append(got, len(job.Nodes()))
		}
		return slices.Equal(got, want)
	})
	if !hasThem {
		t.Fatalf("the jobs have %v nodes, want %v", got, want)
	}
}

// A twin, a long run and a sweep of two owners share five nodes, and one of them loses a node with
// its disk. The others do not roll back, and each has the results that it has alone.
func TestTeamSharesFiveNodesAndLosesOne(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	tokens, err := api.ParseTokens([]byte(
		"operate 0123456789abcdef-ann name=ann\noperate 0123456789abcdef-bob name=bob\n"))
	if err != nil {
		t.Fatal(err)
	}
	path, wantLong := undisturbed(t)
	twinPath := file(t, strings.Replace(slowly, "pause: 2000", "pause: 0, lookahead: 0 s", 1))
	wantTwin, err := local(t, twinPath, control.Spec{})
	if err != nil {
		t.Fatal(err)
	}
	for victim, name := range cases("twin", "long run", "sweep") {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nodes := testCluster(t, 5, func(c *Config) {
				withTurnstile(c)
				c.Tokens, c.Control.GatherFor = tokens, 50*time.Millisecond
			})
			allVote(t, nodes...)
			n, spec := nodes[0], held()
			spec.Checkpoints = control.Checkpoints{Every: 200}
			ann, bob := clientAs(t, n, "ann"), clientAs(t, n, "bob")
			long := submitUpTo(t, ann, path, spec, 5)
			hasNodes(t, n, 5)
			twin := submitUpTo(t, bob, twinPath, spec, 5)
			hasNodes(t, n, 4, 1)
			study := submitGatedBy(t, bob, n)
			study.advance(n)
			eventually(t, "an even division", func() bool {
				state := n.machine.state.Load()
				return len(state.Job(long).Nodes())+len(state.Job(study.job.ID).Nodes()) == 4
			})
			jobs := []string{twin, long, study.job.ID}
			for _, run := range jobs[:2] {
				committed(t, n, run, n.machine.state.Load().Job(run).Begun+1)
			}

			owned := n.machine.state.Load().Job(jobs[victim]).Nodes()
			i := slices.IndexFunc(nodes, func(n *Node) bool { return n.Name() == owned[0] })
			study.check(nodes[i].Close())
			study.check(os.RemoveAll(nodes[i].config.Dir))
			n = nodes[(i+1)%len(nodes)]
			eventually(t, "the job to do without the node", func() bool {
				now := n.machine.state.Load().Job(jobs[victim]).Nodes()
				return len(now) > 0 && !slices.Contains(now, owned[0])
			})

			finishes(t, clientAs(t, n, "bob"), twin, wantTwin)
			finishes(t, clientAs(t, n, "ann"), long, wantLong)
			study.finishBy(clientAs(t, n, "bob"), n)
			for k, run := range jobs[:2] {
				j := n.machine.state.Load().Job(run)
				if (j.Recoveries > 0) != (k == victim) || (k == victim && j.Restore == nil) {
					t.Errorf("%s has rolled back %d times, to %+v: %s", run, j.Recoveries, j.Restore, j.LastLoss)
				}
			}
		})
	}
}

// submitUpTo submits a job that may have so many nodes, whether they pay or not.
func submitUpTo(t *testing.T, c *api.Client, path string, spec control.Spec, nodes int) string {
	t.Helper()
	submission := api.Submission{Name: "s.yaml", Bundle: packed(t, path), Spec: spec, MaxNodes: nodes}
	job, err := c.Submit(patient(t), submission)
	if err != nil {
		t.Fatal(err)
	}
	return job
}

// The runs of a sweep wait for tickets, so its last runs last as long as the test wants.
func TestSweepGivesUpTheNodesThatItHasNoRunsFor(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	nodes := testCluster(t, 3, withTurnstile)
	n, tickets := nodes[0], t.TempDir()
	path := file(t, "model: turnstile\nparams: {tickets: '"+tickets+"', mean: 1}\nsweep: {replications: 3, on_error: skip}\n")
	w, err := sweep.Load(t.Context(), sweep.Spec{Name: path}, n.config.Models)
	if err != nil {
		t.Fatal(err)
	}
	job, err := session.SubmitSweep(t.Context(), client(t, n), "", w, session.Options{Nodes: 3})
	if err != nil {
		t.Fatal(err)
	}
	hasNodes(t, n, 3)
	for _, ticket := range []string{"first", "second"} { // a worker may compute its first run twice
		if err := os.Mkdir(filepath.Join(tickets, ticket), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	await(t, client(t, n), job.ID, "a node for each run that is left", func(j *api.JobStatus) bool {
		return j.Progress.Sweep.Runs > 0 && len(j.Nodes) == int(j.Progress.Sweep.Left)
	})
	if err := os.RemoveAll(tickets); err != nil {
		t.Fatal(err)
	}
	if p := waitForEnd(t, client(t, n), job.ID); p.Sweep.Runs != 3 {
		t.Errorf("%+v", p)
	}
}

// The model fits once it has three nodes. A second job makes the schedule take one of them.
func TestJobThatIsGivenTooLittleMemoryWaitsForMoreNodes(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	var used atomic.Int64
	var first atomic.Pointer[Node]
	read := func() footprint.Sample {
		mib := int64(100)
		if n := first.Load(); n != nil && len(n.machine.state.Load().Jobs[0].Nodes()) == 2 {
			mib = min(used.Add(5)+900, 1000)
		}
		return footprint.Sample{Used: mib << 20, Own: mib << 20, Limit: 1000 << 20}
	}
	nodes := testCluster(t, 3, func(c *Config) {
		soonHandedOver(c)
		if c.Name == "a" {
			c.memory = &footprint.System{Read: read, Collect: func() {}, Kills: func() int64 { return 0 }}
		}
	})
	n, c := nodes[0], client(t, nodes[0])
	path, want := undisturbed(t)
	large := submitUpTo(t, c, path, held(), 3)
	hasNodes(t, n, 3)
	first.Store(n)
	small := submitUpTo(t, c, path, held(), 1)
	await(t, c, large, "a higher least number of nodes", func(j *api.JobStatus) bool { return j.MinNodes == 3 })
	hasNodes(t, n, 3, 0)
	finishes(t, c, large, want)
	finishes(t, c, small, want)
}
