package control

import (
	"fmt"
	"slices"
	"time"
)

// Coordinator gives nodes to jobs and grants bounds to their regions while its node is the leader.
// It is not safe for concurrent use.
type Coordinator struct {
	self  string
	cfg   Config
	clock clock
	state *State
	nodes []Node
	// size is the number of workers in the last Shrunk input, or 0.
	size int
	// haveGossip is set once a Members input has arrived.
	haveGossip bool
	leading    bool
	term       uint64
	// conductors has one for each job that has nodes or is about to get them.
	conductors []*conductor
	// byEpoch finds the conductor of a message. It is never iterated.
	byEpoch map[uint64]*conductor
	counts  CoordinatorCounts
	// messages counts the messages that the coordinator has sent and received, for all jobs.
	messages uint64
	// proposals counts the proposals of this term, which makes their keys unique.
	proposals uint64
	// inherited is the last epoch that began before this term.
	inherited uint64
	queueState
	out []Output
}

// CoordinatorCounts holds a Coordinator's counters since its creation.
type CoordinatorCounts struct {
	// OtherEpoch and OtherTerm count the messages that were ignored because of their epoch or term.
	OtherEpoch, OtherTerm uint64
	// Reports counts Report messages, and Regions the region reports in them.
	Reports, Regions uint64
	// Messages counts Grants and Window messages, and Grants the grants in the former.
	Messages, Grants uint64
	Cuts             uint64
	// Balances counts the cuts that adopted a new map.
	Balances uint64
	// Takeovers counts the epochs that this coordinator took over from an earlier term, after their
	// job had left Initialising.
	Takeovers uint64
	// Saves counts the checkpoints started, Abandoned the checkpoints abandoned, and Losses the
	// rollbacks after a loss.
	Saves, Abandoned, Losses uint64
}

// NewCoordinator returns the coordinator for the node named self. It is inactive until it receives
// Lead.
func NewCoordinator(self string, cfg Config) *Coordinator {
	cfg = cfg.withDefaults()
	return &Coordinator{self: self, cfg: cfg, clock: clock{maxStep: cfg.SilentAfter / 2}, byEpoch: map[uint64]*conductor{}}
}

// Counts returns the current counters.
func (c *Coordinator) Counts() CoordinatorCounts { return c.counts }

// Step processes one input and returns the actions to perform, in order. The time now is measured
// from the coordinator's creation. The result is valid until the next call.
func (c *Coordinator) Step(now time.Duration, in Input) []Output {
	return c.StepAll(now, []Input{in})
}

// StepAll is like Step for several inputs at once. It computes the outputs only once, which is
// cheaper and sends fewer messages.
func (c *Coordinator) StepAll(now time.Duration, ins []Input) []Output {
	c.clock.step(now)
	c.out = c.out[:0]
	for _, in := range ins {
		c.handleInput(in)
	}
	c.drive()
	return c.out
}

func (c *Coordinator) handleInput(in Input) {
	if heard, ok := in.(Heard); ok {
		c.route(heard)
		return
	}
	switch in := in.(type) {
	case Applied:
		c.planKnown = c.planKnown && sameClaims(c.state, in.State)
		c.state = in.State
	case Members:
		c.nodes = in.Nodes
		c.haveGossip = true
		c.planKnown = false
	case Shrunk:
		c.size, c.planKnown = in.Workers, false
	case Lead:
		c.forgetJobs()
		c.leading = true
		c.term = in.Term
		c.proposals = 0
		if c.state != nil {
			c.inherited = c.state.LastEpoch
		}
	case Follow:
		c.forgetJobs()
		c.leading = false
	case Hold:
		if c.leading {
			c.conduct(in.Job).hold.replace(in)
		}
	case Due:
		for _, j := range c.conductors {
			if j.run != nil {
				j.run.keepPace(c.clock.wall)
			}
		}
	case Tick:
		c.tick()
	}
	for _, j := range c.conductors {
		j.hasNews = true
	}
}

func (c *Coordinator) forgetJobs() {
	c.conductors = nil
	clear(c.byEpoch)
	c.queueState = queueState{}
}

// route passes a message to the conductor of its epoch.
func (c *Coordinator) route(h Heard) {
	if len(c.byEpoch) == 0 || !ForCoordinator(h.Message) {
		return
	}
	j := c.byEpoch[h.Message.Head().Epoch]
	if j == nil {
		c.counts.OtherEpoch++
		return
	}
	c.messages++
	j.handleMessage(h)
	j.hasNews = true
}

func (c *Coordinator) tick() {
	if !c.leading || c.state == nil {
		return
	}
	c.refreshPlan()
	for _, j := range c.conductors {
		j.tick()
	}
	if c.haveGossip {
		c.watchQueue()
	}
}

// drive advances the jobs as far as the replicated state and the received messages allow.
func (c *Coordinator) drive() {
	if !c.leading || c.state == nil {
		return
	}
	c.schedule()
	for _, j := range c.conductors {
		if j.hasNews {
			j.hasNews = false
			j.drive()
		}
	}
	c.conductors = slices.DeleteFunc(c.conductors, func(j *conductor) bool { return j.isDone })
}

// find returns the conductor of a job, or nil.
func (c *Coordinator) find(job string) *conductor {
	for _, j := range c.conductors {
		if j.id == job {
			return j
		}
	}
	return nil
}

// conduct returns the conductor of a job, which it makes if necessary.
func (c *Coordinator) conduct(job string) *conductor {
	j := c.find(job)
	if j == nil {
		j = &conductor{Coordinator: c, id: job, hasNews: true, losses: map[string]int{}}
		c.conductors = append(c.conductors, j)
	}
	return j
}

// firstRun returns the ID of the run that has had its conductor longest, or "".
func (c *Coordinator) firstRun() string {
	for _, j := range c.conductors {
		if j.run != nil {
			return j.id
		}
	}
	return ""
}

// expectedNodes returns the number of worker nodes that the cluster is expected to have.
func (c *Coordinator) expectedNodes() int {
	if c.size > 0 {
		return min(c.cfg.ExpectedNodes, c.size)
	}
	return c.cfg.ExpectedNodes
}

// awaitedNodes returns the number of worker nodes that a job waits for by default.
func (c *Coordinator) awaitedNodes() int { return c.state.Team.Awaited(c.expectedNodes()) }

// proposeBy proposes cmd under the name what and notes that in last, unless last shows the same
// name less than Config.AskEvery ago. Independent proposals each use their own last, so that they
// can be outstanding at the same time.
func (c *Coordinator) proposeBy(last *proposal, what string, cmd Command) {
	if last.what == what && c.clock.now-last.at < c.cfg.AskEvery {
		return
	}
	last.what, last.at = what, c.clock.now
	c.proposals++
	cmd.Key = fmt.Sprintf("%s/%d/%d", what, c.term, c.proposals)
	c.out = append(c.out, Propose{cmd})
}

func (c *Coordinator) note(level Level, text string, fields ...string) {
	c.out = append(c.out, Note{level, text, fields})
}
