package control

import (
	"fmt"
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// Uneven is the Finish.Reason of a stopped job whose regions did not reach a common time soon
// enough. The recording ends at Finish.At, but some entities have handled later events.
const Uneven = "the regions stopped at different times"

// setCap sets the cap after a cut at time t. The cap is the earliest of the end, the next time at
// which entities may end the run, and the next cut for migration, a checkpoint or load balancing.
func (r *run) setCap(t sim.Time) {
	cuts := lbts.Cuts{Regions: len(r.job.Owner), End: r.shape.End, Every: r.shape.CutEvery, StopEvery: r.shape.StopEvery}
	r.cap, r.stopAt = cuts.Next(t, t)
	r.cap = min(r.cap, r.nextCheckpointTime(t), r.balance.Next(t), r.closingTime())
	if r.stopping { // the cut was that of the stop's checkpoint
		r.cap = t
	}
	r.checkpoints.capLowered = false
	r.limit = -1
}

// advance drives a running job. Once all regions have reached the cap, it starts a cut or ends the
// run; until then it sends grants. A model failure, or a stop that takes too long, ends the run
// before the cap.
func (c *conductor) advance() {
	r := c.run
	c.mark()
	if r.job.Phase == Initialising {
		c.propose(fmt.Sprintf("running/%s/%d", r.job.ID, r.job.Epoch), Command{Move: &Move{Job: r.job.ID, To: Running, Epoch: r.job.Epoch}})
	}
	if c.widenMargins() || c.advanceHandover() || c.suspended() {
		return
	}
	c.steer()
	r.timekeeper.Note(&r.pace, c.clock.wall, r.standing())
	r.noteStop(c.clock.now)
	floor := min(r.reached(), r.closingTime(), r.restingTime(), r.owedTime())
	c.scheduleCheckpoint(floor)
	r.advanceCutForBalance()
	r.updateLimit(c.clock.now)
	switch {
	case r.failure != nil:
		if floor > r.failure.Time {
			c.finishAt(r.failure.Time, EndFailed, r.failure.Text)
			return
		}
	case floor < r.cap && r.stopping && c.cfg.Horizon > 0 && c.clock.now-r.stoppingSince >= 2*c.cfg.Horizon:
		c.finishAt(floor, EndInterrupted, Uneven)
		return
	case floor < r.cap || r.held(floor):
	case r.stopAt <= floor && r.stopAt < r.shape.End && r.stopAsked():
		if !r.awaitsCommit() && !c.awaitsLeaving(r.stopAt) {
			c.finishAt(r.stopAt, EndStopped, "")
		}
		return
	case (r.stopping && !r.checkpoints.due) || r.cap >= r.shape.End || floor >= r.shape.End:
		at, how := min(floor, r.shape.End), EndReached
		if at < r.shape.End {
			how = EndInterrupted
		}
		if !r.awaitsCommit() && !c.awaitsLeaving(at) {
			c.finishAt(at, how, "")
		}
		return
	case r.checkpoints.due && !r.checkpointReady(): // its number is not reserved yet
	case floor == min(r.closingTime(), r.owedTime()) && !r.checkpoints.due:
		// Another checkpoint is open, or the job is not running yet.
	case r.solver.Drained() && c.planned(floor):
		c.startCut(floor)
		return
	}
	c.maybeSendFloor(floor)
	for r.dirty {
		r.dirty = false
		c.grant()
		c.moveWindow()
	}
}

// setStatus records what a member has reported besides its regions.
func (r *run) setStatus(m *member, status Asides) {
	if m.status.Backlog {
		r.backlogs--
	}
	if status.Backlog {
		r.backlogs++
	}
	r.handled += status.Events - m.status.Events
	m.status = status
	if status.StopAt != 0 {
		r.stopAt = sim.Time(status.StopAt)
		r.cap = min(r.cap, r.stopAt)
	}
	if status.Hop > r.hop {
		r.hop, r.hopCause = status.Hop, status.Rollback
	}
	r.summing.note(&status)
}

// stopAsked reports whether an entity has requested the end of the run.
func (r *run) stopAsked() bool {
	for i := range r.members {
		if r.members[i].status.StopAsked {
			return true
		}
	}
	return false
}

// noteStop brings the cap forward once the job is stopping. Some region may already have run to the
// largest bound granted, so all regions stop there.
func (r *run) noteStop(now time.Duration) {
	if r.job.Phase != Stopping || r.stopping {
		return
	}
	r.stopping = true
	r.stoppingSince = now
	if r.checkpoints.atStop && r.lastCheckpointTime() < r.cutAt {
		r.cutSoon()
		return
	}
	r.cap = min(r.cap, r.maxGranted())
	r.pace.Lift(r.cap)
}

// updateLimit gives the solver the time that no bound may exceed. That is the run's cap, or an
// earlier time because of a stop, withheld grants, a model failure, the pace, the horizon, the
// fence or the last instant.
func (r *run) updateLimit(now time.Duration) {
	r.advanceCutForCheckpoint()
	braked := (r.isBraked() || r.backlogs > 0) && !r.stopping
	if braked && !r.withholding {
		r.withholdAt = r.maxGranted()
	}
	r.withholding = braked
	limit := r.cap
	switch {
	case r.failure != nil:
		// Only events up to the failure's time can cause an earlier failure.
		limit = min(limit, r.failure.Time.Add(1))
	case r.withholding && !r.checkpoints.capLowered:
		limit = min(limit, r.withholdAt)
	}
	r.horizon.Move(now, r.solver.Floor())
	limit = min(limit, r.pace.Line(), r.horizon.Line(), r.fence(), r.grantable())
	if limit != r.limit {
		r.limit, r.dirty = limit, true
		r.solver.Cap(limit)
	}
}

// isBraked reports whether a pause, a suspension or a handover calls for withholding grants.
func (r *run) isBraked() bool {
	return (r.job.Phase == Paused && !r.steered) || r.job.Phase == Suspending || r.heldForHandover()
}

// held reports whether a run that has reached its cap must wait there because grants are withheld
// (for a pause, a backlog or a handover). A cut for a checkpoint does not wait, and neither does a
// suspending job.
func (r *run) held(floor sim.Time) bool {
	if !r.withholding || r.job.Phase == Suspending {
		return false
	}
	if floor >= r.shape.End {
		return !r.awaitsCheckpoint()
	}
	return !r.checkpoints.capLowered
}

// maxGranted returns the largest bound granted to any region.
func (r *run) maxGranted() sim.Time { return r.solver.MaxGiven() }

// fewRegions is the number of regions up to which looking at all of them costs less, for a batch of
// reports, than keeping track of what each waits for.
const fewRegions = 128

// grant sends Grants to each member that needs the message to run again, or that has a region with
// an urgent grant.
func (c *conductor) grant() {
	r := c.run
	served := -1
	for _, region := range r.dueRegions() {
		i := r.job.Owner[region]
		if i == served {
			continue
		}
		if _, now := r.needsGrant(region); now || r.members[i].awaitsGrants {
			c.sendGrants(i)
			served = i
		} else {
			r.await(region)
		}
	}
}

// dueRegions lists, in order, the regions whose grants may be urgent. After a start or a cut, when
// every member needs a message, those are all regions.
func (r *run) dueRegions() []int {
	if len(r.job.Owner) <= fewRegions {
		for len(r.due) < len(r.job.Owner) {
			r.due = append(r.due, len(r.due))
		}
		return r.due
	}
	room := sim.Duration(0)
	if r.job.Pace > 0 {
		room = max(r.pace.Room(), 1)
	}
	if room != r.room {
		r.room = room
		for region := range r.job.Owner {
			r.await(region)
		}
	}
	r.due = r.solver.Due(r.due[:0])
	return r.due
}

// sendGrants sends member i all its useful grants, urgent or not.
func (c *conductor) sendGrants(i int) {
	r := c.run
	r.members[i].awaitsGrants = false
	r.serial++
	g := &Grants{Header: c.header(), Serial: r.serial, Cut: r.cut}
	g.OnPace = !r.steered && r.pace.IsKept(r.solver.Floor())
	for region := r.first[i]; region < r.first[i+1]; region++ {
		if wanted, _ := r.needsGrant(region); wanted {
			if g.Grants == nil {
				g.Grants = make([]lbts.Grant, 0, r.first[i+1]-region)
			}
			g.Grants = append(g.Grants, r.solver.Grant(region, nil))
		}
		r.await(region)
	}
	c.counts.Messages++
	c.counts.Grants += uint64(len(g.Grants))
	c.send(i, g)
}

// await tells the solver up to which bound a grant for a region is not urgent. That bound must
// never exceed a bound for which needsGrant reports an urgent grant.
func (r *run) await(region int) {
	if len(r.job.Owner) <= fewRegions {
		return
	}
	given, t := r.solver.Given(region), r.solver.Effective(region)
	if t < given {
		t = given.Add(sim.Duration(given - t))
	} else if r.room > 0 {
		t = min(t, max(given, given.Add(r.room)-1))
	}
	r.solver.Await(region, max(t, r.promisedTo(region)))
}

// needsGrant reports whether a larger bound would let a region run more events (wanted), and
// whether the grant is urgent (now). It is urgent if the region is known to have run all that it
// may, or if the new bound would more than double the time that it has left to run.
func (r *run) needsGrant(region int) (wanted, now bool) {
	bound := r.solver.Offer(region)
	given := r.solver.Given(region)
	next := r.solver.Effective(region)
	if bound <= r.promisedTo(region) && !r.members[r.job.Owner[region]].awaitsGrants {
		return false, false
	}
	if bound <= given || bound <= next {
		// A paced run gets grants even during a long gap between events, because the next
		// coordinator derives the run's time from the bounds.
		late := r.job.Pace > 0 && bound > given && bound.Sub(given) >= r.pace.Room()
		return late, late
	}
	return true, next >= given || bound-given > given-next
}

// cutSoon brings the next cut forward to the largest bound granted so far. The cut stays later than
// the previous one, unless the run has reached the time of a Hold, the fence or its resting time.
func (r *run) cutSoon() {
	least := min(r.cutAt.Add(1), r.restingTime())
	if (r.atHold() || r.atFence()) && r.cutAt > 0 {
		least = r.cutAt // a run held at a cut is cut again at the same time, so no event runs
	}
	r.cap = min(r.cap, max(r.maxGranted(), least))
	r.pace.Lift(r.cap)
}

// startCut starts a cut at time t. All regions have reached t, and nothing is in flight.
func (c *conductor) startCut(t sim.Time) {
	r := c.run
	c.release(t)
	r.cut++
	r.cutAt, r.step = t, stepCutting
	c.counts.Cuts++
	c.startCheckpoint()
	if r.mapPending() {
		r.agenda.Map = string(r.job.Map())
	}
	c.ask()
}

// reopen continues the run after all members have completed a cut.
func (c *conductor) reopen() {
	r := c.run
	next := make([]sim.Time, 0, len(r.job.Owner))
	for i := range r.members {
		next = append(next, r.members[i].done.Next...)
		r.members[i].awaitsGrants = true
	}
	c.mark()
	closed, err := c.closeBalance()
	if shape := r.members[0].done.shape; shape != nil && err == nil {
		closed, err = c.adoptShape(*shape)
	}
	if err == nil {
		err = r.solver.Reopen(r.cutAt, closed, next)
	}
	if err != nil {
		c.fail(fmt.Sprintf("internal error: %v; please report it", err))
		return
	}
	if r.agenda.Save > 0 {
		c.sendFloor(r.cutAt)
	}
	r.pace.Lift(r.cutAt)
	r.setCap(r.cutAt)
	r.resetWindows(r.cutAt)
	r.withholding = false
	r.dirty = true
	r.step = stepRunning
}

// maybeSendFloor sends the floor to the recorder if it has advanced, at most once per
// Config.FloorEvery, unless participants are waiting for it.
func (c *conductor) maybeSendFloor(floor sim.Time) {
	r := c.run
	if floor > r.floor {
		r.floor = floor
		r.floorSince = c.clock.now
		r.floorWarned = false
	}
	// No event at the cap has run, and events that ran after a failure must not be recorded.
	floor = min(floor, r.cap)
	if r.failure != nil {
		floor = min(floor, r.failure.Time)
	}
	if c.clock.now-r.releasedAt >= releaseEvery(len(r.members)) {
		c.release(floor)
	}
	if floor <= r.floorSent || (c.clock.now-r.floorSentAt < c.floorEvery() && floor < r.fence()) {
		return
	}
	c.sendFloor(floor)
}

// sendFloor lets the recorder advance to a time, or as far as the members have sent observations.
func (c *conductor) sendFloor(at sim.Time) {
	r := c.run
	at = min(at, r.firstDeferred())
	r.floorSent, r.floorSentAt = at, c.clock.now
	frames := make([]uint64, len(r.members))
	for i := range r.members {
		frames[i] = r.members[i].status.Observed
	}
	c.send(r.job.Recorder, &Floor{c.header(), at, frames})
}

// finishAt ends the run at a time that all regions have reached.
func (c *conductor) finishAt(at sim.Time, how Ending, reason string) {
	c.release(at)
	c.run.finish = &Finish{At: at, How: how, Reason: reason, Timing: c.run.timekeeper.Timing()}
	c.finishRun()
}

func (c *conductor) finishRun() {
	r := c.run
	c.sendFloor(r.finish.At)
	r.step = stepFinishing
	c.ask()
}

// recorded ends the job with its results.
func (c *conductor) recorded(m *Recorded) {
	r := c.run
	end := &End{Job: r.job.ID, Epoch: r.job.Epoch, Phase: Done, Result: m.Result}
	if r.finish.How == EndFailed {
		end.Phase, end.Reason = Failed, r.finish.Reason
	}
	r.end = Command{End: end}
	r.step = stepEnding
}

// fail makes the job end as Failed, without results. It does nothing if the job's End is already
// decided.
func (c *conductor) fail(reason string) {
	r := c.run
	if r.step == stepEnding {
		return
	}
	r.end = Command{End: c.failed(r.job, reason)}
	r.step = stepEnding
}

func (c *conductor) failed(job *Job, reason string) *End {
	reason = reason[:min(len(reason), maxText)]
	if c.waiting != reason {
		c.waiting = reason
		c.note(Alarm, reason, "job", job.ID)
	}
	return &End{Job: job.ID, Epoch: job.Epoch, Phase: Failed, Reason: reason}
}
