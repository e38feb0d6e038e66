package server

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/sim"
)

// endless returns small versions of shipped scenarios whose end no test reaches.
func endless() []shippedScenario {
	return cases(
		shippedScenario{"phold", "../../scenarios/phold.yaml", control.Spec{Values: setting.Values{End: "36500 d"}, Set: []string{"params.entities=200", "record.level=statistical"}}},
		shippedScenario{"airspace", "../../scenarios/airspace-us.yaml", control.Spec{Values: setting.Values{End: "36500 d"}, Set: []string{"params.traffic=0.05", "record.level=statistical"}}},
		shippedScenario{"life", "../../scenarios/life-r-pentomino.yaml", control.Spec{Set: []string{"params.generations=100000000", "params.report=[]",
			"params.width=60", "params.height=60", "params.column=28", "params.row=28", "record.level=statistical"}}},
	)
}

// losses returns how many times a run loses its coordinator.
func losses() int {
	switch {
	case tier.IsLong():
		return 20
	case tier.IsSlow():
		return 3
	}
	return 1
}

// A loss takes the leadership from a node. taken reports whether another node has the job.
type loss func(t testing.TB, l *lan, leader *Node, taken func() bool)

func stepDown(t testing.TB, _ *lan, leader *Node, _ func() bool) {
	if err := leader.StepDown(t.Context()); err != nil {
		t.Log(err) // it may no longer be the leader
	}
}

func cutOff(_ testing.TB, l *lan, leader *Node, taken func() bool) {
	l.cut(leader.Name())
	poll(taken) // the caller tries again if no node took over
	l.heal()
}

// The coordinator, which owns regions, steps down repeatedly while a job runs.
func TestTakeoverAfterCoordinatorStepsDown(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	testTakeovers(t, stepDown)
}

// The coordinator, which owns regions, is repeatedly cut off from the other nodes until one of them
// takes the running job over. No node counts as lost.
//
//simnode:race
func TestTakeoverAfterCoordinatorIsCutOff(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	testTakeovers(t, cutOff)
}

func testTakeovers(t *testing.T, lose loss) {
	for _, s := range endless() {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			loseCoordinators(t, s, losses(), lose)
		})
	}
}

// BenchmarkTakeover measures how long PHOLD stalls when it loses a coordinator that owns regions.
//
//	go test ./internal/server -run XXX -bench Takeover -benchtime 20x
func BenchmarkTakeover(b *testing.B) {
	measure := func(b *testing.B, lose loss) {
		took := loseCoordinators(b, endless()[0], b.N, lose)
		b.ReportMetric(0, "ns/op")
		b.ReportMetric(took[len(took)/2].Seconds(), "median-s")
		b.ReportMetric(took[len(took)-1].Seconds(), "longest-s")
	}
	b.Run("steps-down", func(b *testing.B) { measure(b, stepDown) })
	b.Run("cut-off", func(b *testing.B) { measure(b, cutOff) })
}

// loseCoordinators runs a scenario on three nodes that lose their coordinator n times. It then
// stops the run, and compares it with a run in one process that ends at the same time. A loss
// counts once a coordinator of a later term has taken the job over and advanced simulated time.
// loseCoordinators returns the sorted durations of the losses.
func loseCoordinators(t testing.TB, s shippedScenario, n int, lose loss) (took []time.Duration) {
	l := newLAN(t, 0, 0)
	// The digest of a stopped job needs all regions at one time, however long that takes.
	nodes := lanCluster(t, l, 3, func(c *Config) { c.Control.Horizon = patience })
	c := client(t, nodes[0])
	job := submit(t, c, s.path, s.spec)
	w := &watcher{t: t, nodes: nodes, job: job}
	now := w.moves(0, 0)
	for range n {
		before, began := w.takeovers(), time.Now()
		for w.takeovers() == before {
			lose(t, l, w.moves(0, 0).node, func() bool { return w.takeovers() > before })
		}
		next := w.moves(now.term, now.at)
		now = w.moves(next.term-1, next.at)
		took = append(took, time.Since(began))
	}
	if got := w.takeovers(); got < uint64(n) {
		t.Errorf("the job was taken over %d times, not %d", got, n)
	}
	if j := nodes[0].machine.state.Load().Job(job); j.Phase != control.Running || j.Recoveries > 0 || len(j.Members) != len(nodes) {
		t.Errorf("%s with %d recoveries and %d members after the losses", j.Phase, j.Recoveries, len(j.Members))
	}
	w.stopped(c, s)
	slices.Sort(took)
	return took
}

// watcher observes a job through the internal state of its nodes.
type watcher struct {
	t     testing.TB
	nodes []*Node
	job   string
}

// moment identifies a coordinator that issues grants, and the floor that the job has reached.
type moment struct {
	node *Node
	term uint64
	at   sim.Time
}

// takeovers returns the number of takeovers on all nodes.
func (w *watcher) takeovers() (n uint64) {
	for _, node := range w.nodes {
		n += node.loop.published.Load().coordCounts.Takeovers
	}
	return n
}

// moves waits until a coordinator of a term after term has advanced the job beyond at.
func (w *watcher) moves(term uint64, at sim.Time) moment {
	w.t.Helper()
	var latest moment
	eventually(w.t, fmt.Sprintf("a coordinator after term %d to have the job beyond %v", term, at), func() bool {
		j := w.nodes[0].machine.state.Load().Job(w.job)
		if j == nil || j.Phase == control.Initialising {
			return false
		}
		if j.Phase.Ended() {
			w.t.Fatalf("the job has ended: %s %s", j.Phase, j.Reason)
		}
		latest = moment{}
		for _, n := range w.nodes {
			if s := n.loop.published.Load().run(w.job); s != nil && s.Running && s.Term > latest.term {
				latest = moment{n, s.Term, s.Floor}
			}
		}
		return latest.node != nil && latest.term > term && latest.at > at
	})
	return latest
}

// stopped stops the job, and compares it with a run in one process that ends where it did.
func (w *watcher) stopped(c *api.Client, s shippedScenario) {
	w.t.Helper()
	if err := c.Move(w.t.Context(), w.job, control.Stopping); err != nil {
		w.t.Fatal(err)
	}
	if p := waitForEnd(w.t, c, w.job); p.Phase != control.Done {
		w.t.Fatalf("%+v", p)
	}
	got := fetch(w.t, c, w.job)
	if got.summary.End <= 0 {
		w.t.Fatalf("it ended at %v", got.summary.End)
	}
	spec := s.spec
	spec.End = fmt.Sprintf("%d ns", int64(got.summary.End))
	want, err := local(w.t, s.path, spec)
	if err != nil {
		w.t.Fatal(err)
	}
	got.summary.Interrupted = false
	// The timeline's bins depend on the planned end, which differs.
	delete(got.files, "timeline.csv")
	delete(want.files, "timeline.csv")
	same(w.t, got, want)
	w.t.Logf("%d events to %v", got.summary.Events, got.summary.End)
}
