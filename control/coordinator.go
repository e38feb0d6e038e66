package control

import (
	"fmt"
	"time"
)

// Coordinator assigns members to jobs and grants bounds to regions while its node is the leader. It
// is not safe for concurrent use.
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
	run        *run
	abandoned  abandonedCheckpoint
	hold       activeHold
	counts     CoordinatorCounts
	// losses counts how often each node was lost since the last job started, to delay the return of
	// a node that keeps failing. It is never iterated.
	losses map[string]int
	// proposed is the last proposal made through propose, which uses it to suppress repeats.
	proposed proposal
	// proposals counts the proposals of this term, which makes their keys unique.
	proposals uint64
	// resuming is the current job if it waits to resume from a suspension, and resumingSince is
	// when it was first seen to.
	resuming      string
	resumingSince time.Duration
	// inherited is the last epoch that began before this term.
	inherited uint64
	turns     turns
	// waiting is the text of the last note on why a job waits or fails. It suppresses duplicates.
	waiting string
	out     []Output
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
	return &Coordinator{self: self, cfg: cfg, clock: clock{maxStep: cfg.SilentAfter / 2}, losses: map[string]int{}}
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
	switch in := in.(type) {
	case Applied:
		c.state, c.turns.known = in.State, false
	case Members:
		c.nodes = in.Nodes
		c.haveGossip = true
		c.turns.known = false
	case Shrunk:
		c.size, c.turns.known = in.Workers, false
	case Lead:
		c.leading = true
		c.term = in.Term
		c.run = nil
		c.abandoned = abandonedCheckpoint{}
		c.proposed = proposal{}
		c.proposals = 0
		c.waiting = ""
		c.resuming = ""
		c.hold, c.turns = activeHold{}, turns{}
		if c.state != nil {
			c.inherited = c.state.LastEpoch
		}
	case Follow:
		c.leading, c.run = false, nil
	case Hold:
		c.hold.replace(in)
	case Heard:
		if c.run != nil && ForCoordinator(in.Message) {
			c.handleMessage(in)
		}
	case Due:
		if c.run != nil {
			c.run.keepPace(c.clock.now)
		}
	case Tick:
		if c.run != nil {
			c.watch()
			c.run.keepPace(c.clock.now)
			c.run.observeLoad(c.clock.now)
		}
		if c.leading && c.state != nil && c.haveGossip {
			c.watchQueue()
		}
	}
}

// drive advances the current job as far as the replicated state and the received messages allow.
func (c *Coordinator) drive() {
	if !c.leading || c.state == nil {
		return
	}
	job := c.state.Current()
	c.hold.expire(c.state, job)
	if job == nil || !job.Away {
		c.resuming = ""
	}
	if c.run != nil && (job == nil || job.Epoch != c.run.job.Epoch || job.Away) {
		c.run, c.waiting = nil, ""
	}
	switch {
	case job == nil, job.Spec.Sweep:
		return
	case job.Epoch == 0:
		clear(c.losses)
		c.startJob(job)
		return
	case job.Away:
		c.resumeSuspended(job)
		return
	case c.run == nil:
		c.run = newRun(job, c.clock.now)
		if job.Phase != Initialising && job.Epoch <= c.inherited {
			c.counts.Takeovers++
		}
		if untied := Untied(job.Lacking); untied != "" {
			c.note(Warn, untied, "job", job.ID)
		}
		c.ask()
	}
	c.run.job = job
	if c.abandoned.obsolete(job) {
		c.abandoned = abandonedCheckpoint{}
	}
	c.advanceSteps()
}

// expectedNodes returns the number of worker nodes that a job waits for by default.
func (c *Coordinator) expectedNodes() int {
	if c.size > 0 {
		return min(c.cfg.ExpectedNodes, c.size)
	}
	return c.cfg.ExpectedNodes
}

// startJob proposes the first epoch of a job as soon as enough nodes are available.
func (c *Coordinator) startJob(job *Job) {
	start, missing := assign(job, c.nodes, c.expectedNodes())
	if start == nil {
		if c.waiting != missing && c.haveGossip {
			c.waiting = missing
			c.note(Info, missing)
		}
		return
	}
	if from := job.Newest(); from != nil {
		start.Restore = &Restore{Number: from.Number, At: from.At, Sources: make([]Source, len(from.Parts))}
		for i := range from.Parts {
			start.Restore.Sources[i] = Source{Part: i, Archive: true}
		}
		start.Restore.spread(start.Members)
		start.Recorder = start.Restore.reader(from.Recorder, start.Members)
	}
	c.propose("start/"+job.ID, Command{Start: start})
}

// resumeSuspended proposes a new epoch for a suspended job whose turn has come.
func (c *Coordinator) resumeSuspended(job *Job) {
	if c.resuming != job.ID {
		c.resuming, c.resumingSince = job.ID, c.clock.now
	}
	c.recover(job, &rollback{since: c.resumingSince}, func(Node) bool { return false })
}

// propose proposes cmd under the name what. It does nothing if its previous proposal had the same
// name and was made less than Config.AskEvery ago.
func (c *Coordinator) propose(what string, cmd Command) { c.proposeBy(&c.proposed, what, cmd) }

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

func (c *Coordinator) send(m int, message Message) {
	c.out = append(c.out, Send{To: c.run.job.Members[m], Message: message})
}

func (c *Coordinator) header() Header { return Header{c.run.job.Epoch, c.term} }
