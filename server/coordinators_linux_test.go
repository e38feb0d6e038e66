package server

import (
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/sim"
)

// endless returns small versions of shipped scenarios whose end no test reaches.
func endless() []shippedScenario {
	return cases(
		shippedScenario{"phold", "../scenarios/phold.yaml", control.Spec{End: "36500 d", Set: []string{"params.entities=200", "record.level=statistical"}}},
		shippedScenario{"airspace", "../scenarios/airspace-us.yaml", control.Spec{End: "36500 d", Set: []string{"params.traffic=0.05", "record.level=statistical"}}},
		shippedScenario{"life", "../scenarios/life-r-pentomino.yaml", control.Spec{Set: []string{"params.generations=100000000", "params.report=[]",
			"params.width=60", "params.height=60", "params.column=28", "params.row=28", "record.level=statistical"}}},
	)
}

// failoverLimit names the environment variable that limits the duration of a failover, such as 3s.
const failoverLimit = "SIMNODE_FAILOVER_LIMIT"

// losses returns how many times a run loses its coordinator.
func losses() int {
	switch {
	case os.Getenv(longTests) != "":
		return 20
	case testing.Short():
		return 1
	}
	return 3
}

// The coordinator, which owns regions, steps down repeatedly while a job runs.
func TestTakeoverAfterCoordinatorStepsDown(t *testing.T) {
	variant(t)
	t.Parallel()
	loseCoordinators(t, func(t *testing.T, _ *lan, leader *Node, _ func() bool) (heal func()) {
		if err := leader.StepDown(t.Context()); err != nil {
			t.Log(err) // it may no longer be the leader
		}
		return func() {}
	})
}

// The coordinator, which owns regions, is repeatedly cut off from the other nodes until one of them
// takes the running job over. No node counts as lost.
func TestTakeoverAfterCoordinatorIsCutOff(t *testing.T) {
	t.Parallel()
	loseCoordinators(t, func(_ *testing.T, l *lan, leader *Node, taken func() bool) (heal func()) {
		l.cut(leader.Name())
		poll(taken) // the caller tries again if no node took over
		return l.heal
	})
}

// loseCoordinators runs each model on three nodes that repeatedly lose their coordinator. It then
// stops the run, and compares it with a run in one process that ends at the same time. A loss
// counts once a coordinator of a later term has taken the job over and advanced simulated time.
func loseCoordinators(t *testing.T, lose func(t *testing.T, l *lan, leader *Node, taken func() bool) (heal func())) {
	for _, s := range endless() {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			l := newLAN(t, 0, 0)
			nodes := lanCluster(t, l, 3, nil)
			c := client(t, nodes[0])
			job := submit(t, c, s.path, s.spec)
			w := &watcher{t: t, nodes: nodes, job: job}
			now := w.moves(0, 0)
			var took []time.Duration
			for range losses() {
				before, began := w.takeovers(), time.Now()
				for w.takeovers() == before {
					leader := w.moves(0, 0)
					lose(t, l, leader.node, func() bool { return w.takeovers() > before })()
				}
				next := w.moves(now.term, now.at)
				now = w.moves(next.term-1, next.at)
				took = append(took, time.Since(began))
			}
			if n := w.takeovers(); n < uint64(losses()) {
				t.Errorf("the job was taken over %d times, not %d", n, losses())
			}
			if j := nodes[0].machine.state.Load().Job(job); j.Phase != control.Running || j.Recoveries > 0 || len(j.Members) != len(nodes) {
				t.Errorf("%s with %d recoveries and %d members after the losses", j.Phase, j.Recoveries, len(j.Members))
			}
			w.stopped(c, s)
			slices.Sort(took)
			t.Logf("%d losses, %d takeovers; until simulated time moved on: median %v, most %v", len(took), w.takeovers(), took[len(took)/2].Round(time.Millisecond), took[len(took)-1].Round(time.Millisecond))
			limit(t, took[len(took)-1])
		})
	}
}

// limit fails the test if a failover took longer than failoverLimit allows.
func limit(t *testing.T, took time.Duration) {
	t.Helper()
	text := os.Getenv(failoverLimit)
	if text == "" {
		return
	}
	most, err := time.ParseDuration(text)
	if err != nil {
		t.Fatalf("%s: %v", failoverLimit, err)
	}
	if took > most {
		t.Errorf("a failover took %v, more than %v", took, most)
	}
}

// watcher observes a job through the internal state of its nodes.
type watcher struct {
	t     *testing.T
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
			if s := n.loop.published.Load().coord; s.Leading && s.Running && s.Job == w.job && s.Term > latest.term {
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
	if p := wait(w.t, c, w.job); p.Phase != control.Done {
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
