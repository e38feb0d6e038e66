package scaling

import (
	"cmp"
	"container/heap"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/nodeloop"
	"github.com/simnode/simnode/sim"
)

// Flock describes the load of each node, and what the engine takes for it.
type Flock struct {
	Lookahead, CutEvery sim.Duration
	// Alone is the time that one simulated second takes in a single region, without ghosts.
	Alone time.Duration
	// Slowdown is the factor by which the engine of a member is slower than that.
	Slowdown float64
	// FrameBytes is the size of the event frames that a member sends in one simulated second.
	FrameBytes float64
	// Cut is the time that a member takes for a cut with its neighbours.
	Cut time.Duration
	// Moves is the number of birds that leave a member's regions at a cut. Every other member is
	// told of each, at a cost of MoveOut for the sender and MoveIn for the receiver.
	Moves           int
	MoveOut, MoveIn time.Duration
	// NodeDeviation and StepDeviation are the relative standard deviations of the engine's time:
	// between nodes for the whole run, and between the lookaheads of one node.
	NodeDeviation, StepDeviation float64
}

// Setting describes a simulated cluster.
type Setting struct {
	Flock
	Recording Recording
	// Nodes is the number of members: 2, or a square from 9 on.
	Nodes int
	// Latency is the time from the end of sending a message to its arrival.
	Latency time.Duration
	// Message is the processor time that a link takes for a message at either end, and Byte the
	// nanoseconds that it adds for each byte.
	Message time.Duration
	Byte    float64
	// Clock, if not nil, is a real clock. The coordinator and the relays are then also charged what
	// their code takes by that clock, and runs are not reproducible.
	Clock func() time.Time
	// ReportEvery is the interval at which a busy member sends its frames and reports.
	ReportEvery time.Duration
	// Relays, unless zero, replaces the grouping of the members.
	Relays nodeloop.Relays
	// Steps is the number of lookaheads over which the speed is measured.
	Steps int
	Seed  uint64
}

// Result is the outcome of a run. Times are simulated wall times.
type Result struct {
	// Efficiency is the speed of the whole flock against the speed of one node's birds in one region.
	Efficiency float64
	// Unhindered is the efficiency if the members never had to wait for the recorder.
	Unhindered float64
	// Second is the time of one simulated second between cuts, and Pause is the time of a cut.
	Second, Pause time.Duration
	// Start is the time from the election of the coordinator until all members run.
	Start time.Duration
	// Messages is the number of messages that the coordinator receives and sends in one second
	// between cuts, and Busy the share of its core that they take.
	Messages, Busy float64
	// Recording is the time that the recorder needs for one simulated second.
	Recording time.Duration
}

const (
	// warmSteps is the number of lookaheads before the measurement, in which the horizon widens.
	warmSteps = 3
	// tickEvery and horizon are those of package server.
	tickEvery = 50 * time.Millisecond
	horizon   = 250 * time.Millisecond
	boot      = "1"
)

// milestone is a point that every member passes, in this order.
type milestone int

const (
	started milestone = iota
	warm
	atCut
	resumed
	milestones
)

// passage records how many members have passed a milestone, and the state when the last one did.
type passage struct {
	members  int
	at, busy time.Duration
	messages int
}

// cluster is a run in progress.
type cluster struct {
	Setting
	grid  grid
	hosts []*host // the members, and then the coordinator
	index map[string]int
	now   time.Duration
	due   agenda
	// inbox serves all hosts, since only one takes a turn at a time.
	inbox  nodeloop.Inbox
	state  *control.State
	passed [milestones]passage
	// recorded counts the observations that the recorder has received.
	recorded uint64
	err      error
}

// Run simulates a cluster until all members have resumed after its first cut.
func Run(s Setting) (Result, error) {
	g, err := newGrid(s.Nodes)
	if err != nil {
		return Result{}, err
	}
	c := &cluster{Setting: s, grid: g, index: map[string]int{}, state: &control.State{}}
	c.startJob()
	limit := 100 * (time.Duration(warmSteps+s.Steps)*time.Duration(s.Lookahead.Seconds()*float64(s.Alone)) + s.Cut + time.Second)
	for c.err == nil && c.passed[resumed].members < s.Nodes {
		next := heap.Pop(&c.due).(*timer) // the coordinator's tick is always there
		c.now, next.set = next.at, false
		if c.now > limit {
			return Result{}, fmt.Errorf("%d nodes have stalled at %v: %+v", s.Nodes, c.now, c.passed)
		}
		next.fire()
	}
	return c.result(), c.err
}

// startJob creates the hosts, and starts a job on them.
func (c *cluster) startJob() {
	start := &control.Start{Job: "job-1"}
	for i := range c.Nodes {
		c.hosts = append(c.hosts, newHost(c, i, fmt.Sprintf("n%04d", i)))
		start.Members, start.Boots = append(start.Members, c.hosts[i].name), append(start.Boots, boot)
		for range c.grid.perNode {
			start.Owner = append(start.Owner, i)
		}
	}
	leader := newHost(c, c.Nodes, "coordinator")
	c.hosts = append(c.hosts, leader)
	bundle := []byte("flock")
	hash := fmt.Sprintf("%x", sha256.Sum256(bundle))
	c.apply(control.Command{Key: "upload", Upload: &control.Upload{Hash: hash, Size: len(bundle), Data: bundle}})
	c.apply(control.Command{Key: "submit", Submit: &control.Submit{Bundle: hash}})
	c.apply(control.Command{Key: "start", Start: start})
	leader.add(control.Lead{Term: 1})
	var tick timer
	tick.fire = func() {
		leader.add(control.Tick{})
		c.schedule(&tick, c.now+tickEvery)
	}
	c.schedule(&tick, tickEvery)
}

// apply commits a command at once, in place of the replicated log.
func (c *cluster) apply(cmd control.Command) {
	state, answer := c.state.Apply(cmd)
	if answer.Error != "" {
		c.fail(errors.New(answer.Error))
	}
	c.state = state
	for _, h := range c.hosts {
		h.add(control.Applied{State: state})
	}
}

func (c *cluster) fail(err error) { c.err = cmp.Or(c.err, err) }

// warmAt returns the simulated time at which the measurement starts.
func (c *cluster) warmAt() sim.Time { return sim.Time(c.Lookahead.Mul(warmSteps)) }

// cutAt returns the simulated time of the cut, where the measurement ends.
func (c *cluster) cutAt() sim.Time { return sim.Time(c.Lookahead) * sim.Time(warmSteps+c.Steps) }

func (c *cluster) pass(m milestone) {
	leader := c.hosts[c.Nodes]
	c.passed[m] = passage{c.passed[m].members + 1, c.now, leader.busy, leader.messages}
}

func (c *cluster) result() Result {
	from, to := c.passed[warm], c.passed[atCut]
	took := to.at - from.at
	r := Result{
		Second: time.Duration(float64(took) / c.cutAt().Sub(c.warmAt()).Seconds()), Pause: c.passed[resumed].at - to.at, Start: c.passed[started].at,
		Messages: float64(to.messages-from.messages) / took.Seconds(), Busy: float64(to.busy-from.busy) / float64(took),
	}
	r.Recording = c.recordingTime(float64(c.recorded) / c.cutAt().Seconds())
	efficiency := func(second time.Duration) float64 {
		return c.Alone.Seconds() / (second.Seconds() + r.Pause.Seconds()/c.CutEvery.Seconds())
	}
	r.Unhindered = efficiency(r.Second)
	r.Second = max(r.Second, r.Recording)
	r.Efficiency = efficiency(r.Second)
	return r
}

// timer is an action at a simulated wall time.
type timer struct {
	at   time.Duration
	set  bool
	fire func()
}

// schedule sets a timer, unless it is set already.
func (c *cluster) schedule(t *timer, at time.Duration) {
	if !t.set {
		t.at, t.set = at, true
		heap.Push(&c.due, t)
	}
}

// agenda is a heap of timers.
type agenda []*timer

func (a agenda) Len() int           { return len(a) }
func (a agenda) Less(i, j int) bool { return a[i].at < a[j].at }
func (a agenda) Swap(i, j int)      { a[i], a[j] = a[j], a[i] }
func (a *agenda) Push(t any)        { *a = append(*a, t.(*timer)) }

func (a *agenda) Pop() any {
	last := (*a)[len(*a)-1]
	*a = (*a)[:len(*a)-1]
	return last
}
