package control

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// sweepQueue is a coordinator with a log that commits at once. Its jobs are sweeps, which need no
// members, and it plays the part of the server that suspends them.
type sweepQueue struct {
	*testing.T
	coord *Coordinator
	state *State
	nodes []Node
	now   time.Duration
}

func newSweepQueue(t *testing.T, nodes int) *sweepQueue {
	q := &sweepQueue{T: t}
	q.state, _ = withBundle(t)
	q.setNodes(nodes)
	return q
}

// setNodes changes the number of nodes, and the coordinator with it.
func (q *sweepQueue) setNodes(n int) {
	q.nodes, q.coord = nil, NewCoordinator("a", Config{ExpectedNodes: 3})
	for i := range n {
		q.nodes = append(q.nodes, Node{Name: fmt.Sprint(i), Role: Both, Alive: true})
	}
	q.coord.StepAll(q.now, []Input{Applied{q.state}, Members{q.nodes}, Lead{q.state.Applied}})
}

func (q *sweepQueue) do(c Command) {
	q.Helper()
	c.Key = fmt.Sprint("user", q.state.Applied)
	q.state = must(q, q.state, c)
}

// submit adds a sweep, which needs three nodes unless s says otherwise.
func (q *sweepQueue) submit(s Spec) {
	s.Sweep, s.Nodes = true, cmp.Or(s.Nodes, 3)
	q.do(Command{Submit: &Submit{Bundle: q.state.Bundles[0].Hash, Spec: s}})
}

// after lets time pass, and checks the status of the jobs.
func (q *sweepQueue) after(d time.Duration, want string) {
	q.Helper()
	for end := q.now + d; q.now < end; q.now += 100 * time.Millisecond {
		for _, out := range q.coord.StepAll(q.now, []Input{Applied{q.state}, Tick{}}) {
			if p, ok := out.(Propose); ok {
				q.state = must(q, q.state, p.Command)
			}
		}
		for _, j := range q.state.Jobs {
			if j.Phase == Suspending {
				q.do(Command{Move: &Move{Job: j.ID, To: Suspended}})
			}
		}
	}
	var got []string
	for _, j := range q.state.Jobs {
		got = append(got, j.Status())
	}
	if strings.Join(got, " ") != want {
		q.Fatalf("at %v the jobs are %v, want %s", q.now, got, want)
	}
}

func (q *sweepQueue) finish(job string) { q.do(Command{End: &End{Job: job, Phase: Done}}) }

func TestJobThatCannotStartHoldsUpNobody(t *testing.T) {
	q := newSweepQueue(t, 3)
	q.submit(Spec{Nodes: 4, Priority: 5})
	q.after(time.Second, "queued")
	q.submit(Spec{})
	q.submit(Spec{})
	q.after(time.Second, "queued running queued")
	if queue := Queue(q.state.Jobs); queue[0].ID != "job-3" || queue[1].ID != "job-1" {
		t.Errorf("%s is first in the queue", queue[0].ID)
	}
	q.setNodes(4)
	q.after(time.Second, "running queued queued")
	q.finish("job-1")
	q.after(time.Second, "done running queued")
}

func TestHigherPriorityTakesTheNodesAndGivesThemBack(t *testing.T) {
	q := newSweepQueue(t, 3)
	q.submit(Spec{})
	q.submit(Spec{Priority: -1})
	q.submit(Spec{})
	q.after(time.Hour, "running queued queued")
	q.submit(Spec{Priority: 1})
	q.after(time.Second, "queued queued queued running")
	q.finish("job-4")
	q.after(time.Second, "running queued queued done")
	q.finish("job-1")
	q.after(time.Second, "done queued running done")
}

func TestUserKeepsAnOutrankedJobSuspended(t *testing.T) {
	q := newSweepQueue(t, 3)
	q.submit(Spec{})
	q.after(time.Second, "running")
	q.do(Command{Move: &Move{Job: "job-1", To: Suspending, Cause: Outranked, By: "job-9"}})
	q.do(Command{Move: &Move{Job: "job-1", To: Suspending}})
	q.after(time.Minute, "suspended")
}

func TestPausedJobIsSuspendedOnlyWhileAnotherCouldStart(t *testing.T) {
	q := newSweepQueue(t, 3)
	q.submit(Spec{})
	q.submit(Spec{Nodes: 30})
	q.after(time.Second, "running queued")
	q.do(Command{Move: &Move{Job: "job-1", To: Paused}})
	q.after(time.Hour, "paused queued")
	q.submit(Spec{})
	q.after(59*time.Second, "paused queued queued")
	q.after(2*time.Second, "suspended queued running")
	if why := q.state.Job("job-1").Explanation(); !strings.Contains(why, "job-3 waited") {
		t.Errorf("the reason is %q", why)
	}
	q.finish("job-3")
	q.after(time.Hour, "suspended queued done")
}

func TestTimeLimitCountsOnlyTheTimeOnTheNodes(t *testing.T) {
	q := newSweepQueue(t, 3)
	q.submit(Spec{TimeLimit: time.Hour.Milliseconds()})
	q.after(20*time.Minute+5*time.Second, "running")
	q.submit(Spec{Priority: 1})
	q.after(2*time.Hour, "queued running")
	q.finish("job-2")
	q.after(20*time.Minute, "running done")
	q.setNodes(3)
	q.after(20*time.Minute-6*time.Second, "running done")
	q.after(maxUnspent+2*time.Second, "stopping done")
	if why := q.state.Job("job-1").Explanation(); why != "stopped by its time limit of 1h" {
		t.Errorf("the reason is %q", why)
	}
}

// A resumption out of turn is refused, except in a log that was written before that rule.
func TestResumptionOutOfTurn(t *testing.T) {
	s := running(t, Checkpoints{Every: 1})
	s = must(t, s, Command{Key: "begin", Begin: &Begin{Job: "job-1", Epoch: 1, Number: 1}})
	s = must(t, s, Command{Key: "commit", Commit: saved(1, 1, 5, 1)})
	s = must(t, s, Command{Key: "yield", Move: &Move{Job: "job-1", To: Suspending, Cause: Outranked}})
	s = must(t, s, Command{Key: "yielded", Move: &Move{Job: "job-1", To: Suspended, Epoch: 1}})
	s = must(t, s, Command{Key: "urgent", Submit: &Submit{Bundle: s.Bundles[0].Hash, Spec: Spec{Priority: 1}}})
	resume := Command{Key: "resume", Recover: recovery(1, 1, 5)}
	refused(t, s, resume, "not its turn")

	data, _ := MarshalCommand(resume)
	_, body, _ := strings.Cut(string(data), "\n")
	for _, header := range []string{"", "format 2\n", "format 3\n"} {
		old, err := UnmarshalCommand([]byte(header + body))
		if err != nil {
			t.Fatal(err)
		}
		must(t, s, old)
	}
}

func TestQueueUnderAnyCommands(t *testing.T) {
	start, hash := withBundle(t)
	rapid.Check(t, func(t *rapid.T) {
		s := start
		for k := range 60 {
			job := fmt.Sprint("job-", rapid.IntRange(1, 4).Draw(t, "job"))
			var epoch, newest uint64
			if j := s.Job(job); j != nil {
				epoch, newest = j.Epoch, j.lastCommitted()
			}
			n := uint64(k + 1)
			spec := Spec{Sweep: rapid.Bool().Draw(t, "sweep"), Priority: rapid.IntRange(0, 2).Draw(t, "priority")}
			for i, c := range rapid.SampledFrom([][]Command{
				{{Submit: &Submit{Bundle: hash, Spec: spec}}},
				{{Start: startOf(job)}, {Move: &Move{Job: job, To: Running, Epoch: s.LastEpoch + 1}}},
				{{Sweep: &Sweep{Job: job}}}, {{Sweep: &Sweep{Job: job, Rows: []byte("r")}}},
				{{Defer: &Defer{[]string{job}}}},
				{{Move: &Move{Job: job, To: Paused}}}, {{Move: &Move{Job: job, To: Running}}},
				{{Move: &Move{Job: job, To: Suspending}}},
				{{Move: &Move{Job: job, To: Suspending, Cause: Outranked}}},
				{{Move: &Move{Job: job, To: Suspending, Cause: LeftPaused}}},
				{{Move: &Move{Job: job, To: Stopping, Cause: Requested}}},
				{{Begin: &Begin{job, epoch, n}}, {Commit: saved(n, epoch, 5, n)}, {Move: &Move{Job: job, To: Suspended, Epoch: epoch}}},
				{{Recover: recovery(epoch, newest, 5)}},
			}).Draw(t, "commands") {
				c.Key = fmt.Sprint(k, "/", i)
				s, _ = s.Apply(c)
			}
			turns := slices.DeleteFunc(slices.Clone(s.Jobs), func(j *Job) bool { return !j.Active() })
			if len(turns) > 1 {
				t.Fatalf("%s and %s have the nodes", turns[0].ID, turns[1].ID)
			}
			if turns = append(append(turns, Queue(s.Jobs)...), nil); s.Current() != turns[0] {
				t.Fatalf("the current job is %+v, and the first %+v", s.Current(), turns[0])
			}
			if err := s.check(); err != nil {
				t.Fatal(err)
			}
		}
	})
}
