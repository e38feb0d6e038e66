package control

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/protocol/team"
)

// submitAs adds a sweep of an owner, which takes from least to most nodes.
func (q *sweepQueue) submitAs(owner string, least, most int) {
	q.do(Command{Submit: &Submit{
		Bundle: q.state.Bundles[0].Hash, User: owner,
		Spec: Spec{Sweep: true, Nodes: least}, Team: team.Request{MaxNodes: most},
	}})
}

func (q *sweepQueue) limit(owner string, limits team.Limits) {
	q.do(Command{Team: &team.Command{SetLimits: &team.SetLimits{Owner: owner, Limits: limits}}})
}

// have checks how many nodes each job has.
func (q *sweepQueue) have(want ...int) {
	q.Helper()
	var got []int
	for _, j := range q.state.Jobs {
		got = append(got, len(j.Nodes()))
	}
	if !slices.Equal(got, want) {
		q.Fatalf("the jobs have %v nodes, want %v", got, want)
	}
}

func TestSweepsShareTheNodes(t *testing.T) {
	q := newSweepQueue(t, 5)
	q.submitAs("ann", 0, 0)
	q.after(time.Second, "running")
	q.have(5)
	q.submitAs("bob", 0, 2)
	q.after(time.Second, "running running")
	q.have(3, 2)
	q.limit("ann", team.Limits{Nodes: 1})
	q.after(2*time.Second, "running running")
	q.have(1, 2)
	q.limit("ann", team.Limits{})
	q.finish("job-2")
	q.after(time.Second, "running done")
	q.have(5, 0)

	busy, idle := q.state.Jobs[0].Nodes()[3:], q.state.Jobs[0].Nodes()[:3]
	q.do(Command{Team: &team.Command{Need: &team.Need{Job: "job-1", Nodes: 2, Idle: idle}}})
	q.after(time.Minute, "running done")
	if kept := q.state.Jobs[0].Nodes(); !slices.Equal(kept, busy) {
		t.Errorf("a sweep with work for %v has %v", busy, kept)
	}
}

func TestOwnerWithLessUseGoesFirst(t *testing.T) {
	q := newSweepQueue(t, 3)
	for _, owner := range []string{"ann", "ann", "bob", "bob"} {
		q.submitAs(owner, 3, 0)
	}
	q.after(time.Hour, "running queued queued queued")
	q.finish("job-1")
	q.after(2*time.Hour, "done queued running queued")
	q.finish("job-3")
	q.after(time.Second, "done running done queued")
	use := q.state.Team.Usage.Owners
	if ann := millis(use["ann"]); (ann - 3*time.Hour).Abs() > time.Second {
		t.Errorf("three nodes for an hour count as %v", ann)
	}
}

func TestUseFadesByHalfEachDay(t *testing.T) {
	day := (24 * time.Hour).Milliseconds()
	use := team.Usage{}.With("ann", 800, 100*day).With("bob", 5, 103*day).With("bob", 5, 0)
	if use.Owners["ann"] != 100 || use.Owners["bob"] != 10 {
		t.Errorf("after three days, and a clock that went back: %v", use.Owners)
	}
}

func TestLimitsRefuseSubmissions(t *testing.T) {
	q := newSweepQueue(t, 3)
	q.limit("", team.Limits{Nodes: 2, Queued: 1, Priority: new(0)})
	q.limit("boss", team.Limits{})
	submit := func(owner string, spec Spec) Command {
		return Command{Key: "new", Submit: &Submit{Bundle: q.state.Bundles[0].Hash, User: owner, Spec: spec}}
	}
	refused(t, q.state, submit("ann", Spec{Nodes: 3}), "the limit for ann is 2")
	refused(t, q.state, submit("ann", Spec{Priority: 1}), "--priority=0")
	must(t, q.state, submit("ann", Spec{Nodes: 3, Regions: 2}))
	must(t, q.state, submit("boss", Spec{Nodes: 3, Priority: 9}))
	q.submitAs("ann", 2, 0)
	refused(t, q.state, submit("ann", Spec{}), "queued jobs for ann is 1")
	q.after(time.Second, "running")
	must(t, q.state, submit("ann", Spec{}))
}

func TestPausedJobMakesWayOnlyIfItsNodesAreNeeded(t *testing.T) {
	q := newSweepQueue(t, 3)
	q.submitAs("ann", 1, 1)
	q.submitAs("bob", 1, 1)
	q.after(time.Second, "running running")
	q.do(Command{Move: &Move{Job: "job-1", To: Paused}})
	q.submitAs("bob", 3, 0)
	q.after(time.Hour, "paused running queued")
	q.finish("job-2")
	q.after(2*time.Second, "suspended done running")
}

func TestJobThatPassedSaysForWhichItMakesWay(t *testing.T) {
	q := newSweepQueue(t, 3)
	q.submitAs("", 1, 1)
	q.submitAs("", 3, 0)
	q.submitAs("", 1, 0)
	q.after(time.Second, "running queued running")
	yielding := *q.state.Job("job-3")
	yielding.Cause, yielding.By = Outranked, "job-2"
	if why := yielding.Explanation(); !strings.Contains(why, "job-2, which it had passed") {
		t.Errorf("the reason is %q", why)
	}
	q.finish("job-1")
	q.after(time.Second, "done running queued")
}

// The log keeps the rules whatever a deposed coordinator proposes.
func TestNoCommandsGiveANodeToTwoJobs(t *testing.T) {
	start, hash := withBundle(t)
	limit := &team.SetLimits{Owner: "ann", Limits: team.Limits{Nodes: 2}}
	start = must(t, start, Command{Key: "limit", Team: &team.Command{SetLimits: limit}})
	someNodes := rapid.SliceOfNDistinct(rapid.SampledFrom([]string{"a", "b", "c", "d"}), 1, 3, rapid.ID)
	rapid.Check(t, func(t *rapid.T) {
		s := start
		for k := range 60 {
			job, nodes := fmt.Sprint("job-", rapid.IntRange(1, 4).Draw(t, "job")), someNodes.Draw(t, "nodes")
			var epoch uint64
			if j := s.Job(job); j != nil {
				epoch = j.Epoch
			}
			owner, turn := []int{0, 1, 2}[:len(nodes)], &team.Turn{Nodes: nodes}
			user := rapid.SampledFrom([]string{"ann", "bob"}).Draw(t, "user")
			c := rapid.SampledFrom([]Command{
				{Submit: &Submit{Bundle: hash, User: user, Spec: Spec{Sweep: k%2 == 0}}},
				{Start: &Start{Job: job, Members: nodes, Boots: nodes, Owner: owner}, Turn: turn},
				{Recover: &Recover{Job: job, Epoch: epoch, Members: nodes, Boots: nodes, Owner: owner}, Turn: turn},
				{Sweep: &Sweep{Job: job}, Turn: turn},
				{Move: &Move{Job: job, To: Suspending}},
				{Move: &Move{Job: job, To: Suspended, Epoch: epoch, Overdue: epoch > 0}},
				{Move: &Move{Job: job, To: Running}},
				{End: &End{Job: job, Epoch: epoch, Phase: Done}},
			}).Draw(t, "command")
			c.Key = fmt.Sprint(k)
			s, _ = s.Apply(c)
			var all, anns []string
			for _, j := range s.Jobs {
				if all = append(all, j.Nodes()...); j.User == "ann" {
					anns = append(anns, j.Nodes()...)
				}
			}
			if len(s.heldNodes()) != len(all) || len(anns) > 2 {
				t.Fatalf("the jobs have %v, and those of ann %v", all, anns)
			}
		}
	})
}

// BenchmarkPlan makes the coordinator's plan for a full queue.
func BenchmarkPlan(b *testing.B) {
	for _, size := range []int{16, 256} {
		b.Run(fmt.Sprint(size, " nodes"), func(b *testing.B) {
			var nodes []Node
			for i := range size {
				nodes = append(nodes, Node{Name: fmt.Sprintf("node-%03d", i), Role: Both, Alive: true})
			}
			s := &State{}
			for i := range MaxJobs {
				j := &Job{ID: fmt.Sprint("job-", i), Phase: Initialising, Spec: Spec{Sweep: true, Nodes: 1 + i%4}}
				if i < size {
					j.Phase, j.Team.Nodes = Running, []string{nodes[i].Name}
				}
				s.Jobs = append(s.Jobs, j)
			}
			c := NewCoordinator("a", Config{})
			c.StepAll(0, []Input{Applied{s}, Lead{1}})
			for b.Loop() {
				c.Step(0, Members{nodes})
			}
		})
	}
}
