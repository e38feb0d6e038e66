package control

import (
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// checkpointState is the coordinator's checkpoint state for a run.
type checkpointState struct {
	// due is set while a checkpoint is wanted. capLowered is set once the cap has been lowered for
	// it.
	due, capLowered bool
	// closing is Config.Closing or Job.Closing.
	closing bool
	// atStop is set if a stopped run takes a checkpoint before it ends, because it can be resumed.
	atStop bool
	// savedStop is set once that checkpoint has been started.
	savedStop bool
	// simAt is the simulated time at which the next checkpoint is due, or sim.Never.
	simAt sim.Time
	// failing is set from an abandoned checkpoint until the next commit.
	failing bool
	// recorded is the floor that the recorder had when this coordinator took over.
	recorded sim.Time
	// since is when the last checkpoint was committed, or when this coordinator took over.
	// notBefore is the earliest time for a retry after an abandoned checkpoint.
	since, notBefore time.Duration
	// number is the number requested from the log for the next checkpoint, or 0. used is the
	// highest number with which a checkpoint was started.
	number, used uint64
	// final is the number of the checkpoint that suspends the job, or 0 until that is committed.
	final    uint64
	proposed proposal
	open     *openCheckpoint
}

// abandonedCheckpoint records the last abandoned checkpoint until a later one is committed. It
// outlives the epoch, because the cause usually does too.
type abandonedCheckpoint struct {
	job    string
	number uint64
	why    string
}

// obsolete reports whether the abandoned checkpoint no longer matters: it belongs to another job,
// or job has committed a later checkpoint.
func (u *abandonedCheckpoint) obsolete(job *Job) bool {
	return job.ID != u.job || job.lastCommitted() > u.number
}

// openCheckpoint is a checkpoint in progress.
type openCheckpoint struct {
	number  uint64
	at      sim.Time
	started time.Duration
	// asked is set if Job.Asked was set when the checkpoint started, and final if the job was
	// suspending.
	asked, final bool
	// handover is set if the next epoch is to resume from this checkpoint.
	handover bool
	// cost is the wall time from the start until all parts were durable. It is negative if another
	// coordinator started the checkpoint.
	cost time.Duration
	// lacking is set if a part was missing at the last look, and no Stored has arrived since.
	lacking bool
}

// proposal records the name and time of the last proposal, so that it is not repeated too soon.
type proposal struct {
	what string
	at   time.Duration
}

// lastCommittedInEpoch returns the number of the newest checkpoint committed in this epoch, or 0.
func (r *run) lastCommittedInEpoch() uint64 {
	if c := r.job.Newest(); c != nil && c.Epoch == r.job.Epoch {
		return c.Number
	}
	return 0
}

// lastCheckpointTime returns the time of the newest checkpoint, or -1 if there is none.
func (r *run) lastCheckpointTime() sim.Time {
	if c := r.job.Newest(); c != nil {
		return c.At
	}
	return -1
}

// nextCheckpointTime returns the first simulated time after t at which Checkpoints.EverySim makes a
// checkpoint due, or sim.Never. It also stores the result in checkpoints.simAt.
func (r *run) nextCheckpointTime(t sim.Time) sim.Time {
	r.checkpoints.simAt = lbts.NextMultiple(t, r.job.Spec.Checkpoints.EverySim)
	return r.checkpoints.simAt
}

// takesEvery reports whether the run must not skip a checkpoint by simulated time. One whose
// checkpoints fail goes on without them.
func (r *run) takesEvery() bool {
	isEnding := r.stopping || r.failure != nil
	return r.job.Spec.Checkpoints.EverySim > 0 && r.job.Pace == 0 && !r.checkpoints.failing && !isEnding
}

// owedTime returns the time at which the run must stay until it has started a checkpoint there, or
// sim.Never. None is owed after the last event.
func (r *run) owedTime() sim.Time {
	if !r.takesEvery() || r.reached() >= lbts.ClosingTime(r.shape.End) {
		return sim.Never
	}
	return r.checkpoints.simAt
}

// scheduleCheckpoint decides whether a checkpoint is due, and if so proposes to reserve its number
// in the log. With Checkpoints.EverySim, it reserves the number in advance.
func (c *conductor) scheduleCheckpoint(floor sim.Time) {
	r := c.run
	s, spec := &r.checkpoints, &r.job.Spec.Checkpoints
	if r.stopping {
		c.scheduleStopCheckpoint(floor)
		return
	}
	if r.failure != nil || s.open != nil || r.job.Phase == Initialising || floor >= r.shape.End || r.heldAtStart() {
		s.due = false
		return
	}
	// The wall time trigger does not apply to a run that has not advanced since its last
	// checkpoint, nor to one that a Hold keeps at its start.
	wall := spec.Every > 0 && floor > r.lastCheckpointTime() && (floor > 0 || !r.steered) && c.clock.now-s.since >= r.job.checkpointInterval()
	s.due = c.clock.now >= s.notBefore && (wall || r.handoverDue() || r.job.Asked || r.job.Phase == Suspending || s.simAt <= floor)
	s.due = s.due || floor == r.closingTime()
	if (s.due || spec.EverySim > 0) && !r.numberReserved() {
		c.reserveNumber()
	}
}

// reserveNumber proposes to reserve the next checkpoint number.
func (c *conductor) reserveNumber() {
	r := c.run
	s := &r.checkpoints
	if s.number <= max(r.job.Begun, s.used) {
		s.number = max(r.job.Begun, s.used) + 1
	}
	c.proposeBy(&s.proposed, fmt.Sprintf("begin/%s/%d/%d", r.job.ID, r.job.Epoch, s.number),
		Command{Begin: &Begin{Job: r.job.ID, Epoch: r.job.Epoch, Number: s.number}})
}

// numberReserved reports whether the log has reserved an unused number for the next checkpoint.
func (r *run) numberReserved() bool {
	return r.checkpoints.number > r.checkpoints.used && r.checkpoints.number == r.job.Begun
}

// checkpointReady reports whether a checkpoint is due and can be taken at the next cut.
func (r *run) checkpointReady() bool { return r.checkpoints.due && r.numberReserved() }

// advanceCutForCheckpoint brings the next cut forward, to the largest bound granted, if a
// checkpoint is ready.
func (r *run) advanceCutForCheckpoint() {
	if r.checkpointReady() && !r.checkpoints.capLowered {
		r.checkpoints.capLowered = true
		r.cutSoon()
	}
}

// startCheckpoint resets the agenda for the cut that is starting, and adds a checkpoint if one is
// ready.
func (c *conductor) startCheckpoint() {
	r := c.run
	r.agenda = Agenda{Last: r.lastCommittedInEpoch()}
	if !r.checkpointReady() {
		return
	}
	s := &r.checkpoints
	s.open = &openCheckpoint{number: s.number, at: r.cutAt, started: c.clock.now, asked: r.job.Asked, final: r.job.Phase == Suspending, handover: r.handoverDue()}
	s.used = s.number
	s.savedStop = r.stopping
	r.agenda.Save = s.number
	for i := range r.members {
		r.members[i].stored = nil
	}
	c.counts.Saves++
}

// advanceCheckpoint advances the checkpoint in progress. It proposes the commit once all parts are
// stored, and abandons the checkpoint on an error or a timeout.
func (c *conductor) advanceCheckpoint() {
	r := c.run
	s := &r.checkpoints
	o := s.open
	if o == nil || (r.step != stepRunning && r.step != stepCutting) {
		return
	}
	if r.job.lastCommitted() >= o.number {
		s.open = nil
		s.since = c.clock.now
		s.failing = false
		r.handover.stored = o.handover
		if o.final {
			s.final = o.number
		}
		c.note(Info, fmt.Sprintf("checkpoint %d at %v is committed", o.number, wording.SpokenTime(o.at)), "job", r.job.ID)
		return
	}
	commit := &Commit{Job: r.job.ID, Asked: o.asked, Checkpoint: Checkpoint{Number: o.number, Epoch: r.job.Epoch, At: o.at, Recorder: r.job.Recorder}}
	for i := 0; i < len(r.members) && !o.lacking; i++ {
		x := r.members[i].stored
		if x == nil || x.Number != o.number {
			continue
		}
		if x.Err != "" {
			c.abandonCheckpoint(fmt.Sprintf("node %s cannot store its part: %s", r.members[i].name, x.Err))
			return
		}
		commit.Checkpoint.Parts = append(commit.Checkpoint.Parts, x.Part)
	}
	if o.lacking = len(commit.Checkpoint.Parts) < len(r.members); o.lacking {
		if c.clock.now-o.started >= c.cfg.SaveWait {
			c.abandonCheckpoint(fmt.Sprintf("it was not durable everywhere after %v", c.cfg.SaveWait))
		}
		return
	}
	if o.cost == 0 {
		o.cost = max(c.clock.now-o.started, time.Millisecond)
	}
	commit.Checkpoint.Cost = int64(max(o.cost, 0) / time.Millisecond)
	if err := c.checkCommit(commit); err != nil {
		c.abandonCheckpoint("internal error: " + err.Error())
		return
	}
	c.proposeBy(&s.proposed, fmt.Sprintf("commit/%s/%d/%d", r.job.ID, r.job.Epoch, o.number), Command{Commit: commit})
}

// checkCommit returns an error if the log would refuse the checkpoint's contents.
func (c *conductor) checkCommit(x *Commit) error {
	if err := x.check(); err != nil {
		return err
	}
	if err := x.Checkpoint.fits(c.run.job); err != nil {
		return err
	}
	_, err := c.run.job.chain(&x.Checkpoint)
	return err
}

// abandonCheckpoint abandons the checkpoint in progress, whose commit must not have been proposed.
// The run continues, and no checkpoint is started for Config.RetryAfter.
func (c *conductor) abandonCheckpoint(why string) {
	r := c.run
	s := &r.checkpoints
	number := s.open.number
	if s.open.handover {
		c.postponeHandover()
	}
	s.open, s.notBefore = nil, c.clock.now+c.cfg.RetryAfter
	s.failing = true
	c.counts.Abandoned++
	for i := range r.members {
		r.members[i].stored = nil
		c.send(i, &Abandon{c.header(), number})
	}
	known := why == c.abandoned.why
	c.abandoned = abandonedCheckpoint{r.job.ID, number, why}
	if !known {
		c.note(Alarm, fmt.Sprintf("checkpoint %d was abandoned, the run continues: %s", number, why), "job", r.job.ID)
	}
}

// inheritCheckpoint takes over a checkpoint that the previous coordinator started, as described by
// the members' Frozen messages.
func (c *conductor) inheritCheckpoint() {
	r := c.run
	s := &r.checkpoints
	newest := r.job.lastCommitted()
	for i := range r.members {
		f := r.members[i].frozen
		s.used = max(s.used, f.Save, f.CutAgenda.Save)
		s.recorded = max(s.recorded, f.Floor)
		if f.CutNumber == r.cut {
			r.agenda = f.CutAgenda
		}
		if f.Save > newest && (s.open == nil || f.Save > s.open.number) {
			s.open = &openCheckpoint{number: f.Save, at: f.SaveAt, started: c.clock.now, cost: -1}
		}
	}
	if n := r.agenda.Save; n > newest && r.cut > 0 && (s.open == nil || n > s.open.number) {
		s.open = &openCheckpoint{number: n, at: r.cutAt, started: c.clock.now, cost: -1}
	}
	if s.open == nil {
		return
	}
	for i := range r.members {
		m := &r.members[i]
		if f := m.frozen; f.Save == s.open.number && f.SaveGivenUp {
			c.abandonCheckpoint(fmt.Sprintf("node %s reports that the previous coordinator abandoned it", m.name))
			return
		}
	}
}

// suspended reports whether the job is suspending and its final checkpoint is committed or
// needless. If so, it also proposes the phase Suspended.
func (c *conductor) suspended() bool {
	r := c.run
	if r.job.Phase != Suspending || (r.checkpoints.final == 0 && !r.heldAtStart()) {
		return false
	}
	c.propose(fmt.Sprintf("suspended/%s/%d", r.job.ID, r.job.Epoch), Command{Move: &Move{Job: r.job.ID, To: Suspended, Epoch: r.job.Epoch}})
	return true
}
