package control

import (
	"slices"

	"github.com/simnode/simnode/internal/protocol/team"
)

// conductor is the coordinator's state for one job, from just before the job gets nodes until it
// gives them up. It outlasts the job's epochs, but not the term.
type conductor struct {
	*Coordinator
	id string
	// run is nil unless the job is in an epoch.
	run *run
	// hasNews is set when an input may let the job advance.
	hasNews bool
	// isStranded is set while the job is queued to resume, but lacks the holders of its checkpoint or
	// any node. It then waits as in a recovery, although it has no nodes.
	isStranded bool
	// isDone is set once the job neither has nodes nor is about to get them.
	isDone    bool
	abandoned abandonedCheckpoint
	hold      activeHold
	account   account
	// losses counts how often each node was lost, to delay the return of a node that keeps failing.
	// It is never iterated.
	losses map[string]int
	// proposed is the last proposal made through propose, which uses it to suppress repeats.
	proposed proposal
	// moving is the last proposal to stop or suspend the job.
	moving proposal
	// resuming is the state of the recovery with which a suspended job resumes, or nil.
	resuming *rollback
	// waiting is the text of the last note on why the job waits or fails. It suppresses duplicates.
	waiting string
}

// tick lets the job notice that time has passed.
func (c *conductor) tick() {
	if c.run != nil {
		c.watch()
		c.run.keepPace(c.clock.wall)
		c.observeLoad()
		c.assessNodes()
	}
	if job := c.state.Job(c.id); job != nil && job.Active() && c.haveGossip {
		c.keepAccount(job)
		c.stopOrSuspend(job)
	}
}

// drive advances the job as far as the replicated state and the received messages allow.
func (c *conductor) drive() {
	job := c.state.Job(c.id)
	isActive := job != nil && job.Active()
	c.hold.expire(c.state, job)
	if c.run != nil && (!isActive || job.Epoch != c.run.job.Epoch) {
		delete(c.byEpoch, c.run.job.Epoch)
		c.run, c.waiting = nil, ""
	}
	if isActive {
		c.resuming = nil
		c.account.follow(job, c.clock.now)
	} else {
		c.closeAccount(job)
	}
	switch {
	case !isActive && !c.isStranded && len(c.share().Ready) == 0:
		c.isDone = c.hold.Job == ""
		c.resuming = nil
	case job.Spec.Sweep:
		c.placeSweep(job)
	case job.Epoch == 0:
		c.startJob(job)
	case job.Away:
		c.resumeSuspended(job)
	default:
		c.driveRun(job)
	}
}

func (c *conductor) driveRun(job *Job) {
	if c.run == nil {
		c.run = newRun(job, c.clock.now)
		c.byEpoch[job.Epoch] = c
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

// share returns what the schedule has decided for the job.
func (c *conductor) share() team.Share { return c.plan.Of(c.id) }

// isOffered reports whether the job may have a node now.
func (c *conductor) isOffered(n Node) bool { return slices.Contains(c.share().Ready, n.Name) }

// turn returns the Command.Turn for a command that gives the job nodes.
func (c *conductor) turn() *team.Turn {
	turn := &team.Turn{Passed: c.share().Passes}
	if job := c.state.Job(c.id); job != nil && !job.Active() {
		turn.Pays = job.predict(c.state.predictor(c.nodes, c.expectedNodes()), c.nodes).Pays
	}
	return turn
}

// startJob proposes the first epoch of a run.
func (c *conductor) startJob(job *Job) {
	start := assign(job, c.poolOf(c.nodes, c.isOffered))
	if from := job.Newest(); from != nil {
		start.Restore = &Restore{Number: from.Number, At: from.At, Sources: make([]Source, len(from.Parts))}
		for i := range from.Parts {
			start.Restore.Sources[i] = Source{Part: i, Archive: true}
		}
		start.Restore.spread(start.Members)
		start.Recorder = start.Restore.reader(from.Recorder, start.Members)
	}
	c.propose("start/"+job.ID, Command{Start: start, Turn: c.turn()})
}

// resumeSuspended proposes a new epoch for a suspended job that the schedule has given nodes.
func (c *conductor) resumeSuspended(job *Job) {
	if c.resuming == nil {
		c.resuming = &rollback{since: c.clock.now}
	}
	c.recover(job, c.resuming, func(Node) bool { return false })
}

// propose proposes cmd under the name what. It does nothing if the job's previous proposal had the
// same name and was made less than Config.AskEvery ago.
func (c *conductor) propose(what string, cmd Command) { c.proposeBy(&c.proposed, what, cmd) }

func (c *conductor) send(m int, message Message) {
	c.messages++
	c.out = append(c.out, Send{To: c.run.job.Members[m], Message: message})
}

func (c *conductor) header() Header { return Header{c.run.job.Epoch, c.term} }
