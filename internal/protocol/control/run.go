package control

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// step is the coordinator's state within an epoch. Its value describes what the coordinator is
// waiting for.
type step string

const (
	stepAssuming      step = "members to stop for this coordinator"
	stepCompletingCut step = "members to complete a cut that the last coordinator began"
	stepSettling      step = "members to drain their messages and report their state"
	stepRunning       step = "reports"
	stepCutting       step = "members to complete a cut"
	stepRecovering    step = "nodes to resume from the last checkpoint"
	stepRestoring     step = "members to restore the checkpoint"
	stepFinishing     step = "the recorder to complete the results"
	stepEnding        step = "the log to commit the end of the job"
)

// run is the coordinator's state for one epoch of a job, in one term.
type run struct {
	job     *Job
	step    step
	members []member
	// began is when this coordinator first saw the epoch.
	began time.Duration
	// first[m] is the first region of member m, which owns the regions from there to first[m+1]-1.
	first []int
	// index gives the index of each member by name. It is never iterated.
	index map[string]int
	// backlogs counts the members that report a backlog, and hop is the longest hop that any has
	// reported.
	backlogs int
	hop      float64
	// hopCause says what has required hop.
	hopCause diagnosis.Rollback
	// asked is when the current step's request was last sent.
	asked time.Duration

	solver *lbts.Solver
	shape  Shape
	serial uint64
	// cut is the number of the last cut started, and cutAt is its time.
	cut   uint64
	cutAt sim.Time
	// cap is the next cut, stop time or end; no event at or after it runs. stopAt is the next time
	// at which entities may end the run.
	cap, stopAt sim.Time
	// limit is the time that bounds may not exceed at present, as last passed to the solver. It is
	// at most cap, and -1 if it must be passed again.
	limit sim.Time
	// withholding is set while a pause, a suspension, a handover or a member's backlog withholds
	// grants.
	withholding bool
	// withholdAt is the time that bounds may not exceed while withholding is set.
	withholdAt sim.Time
	// pace caps bounds by the elapsed wall time, or by a Hold.
	pace       lbts.Pace
	timekeeper lbts.Timekeeper
	// steered is set while the field pace enforces a Hold instead of the job's pace.
	steered bool
	// horizon caps bounds by the speed at which the floor advances.
	horizon lbts.Horizon
	// stopping is set once the job's phase Stopping has taken effect. The run then ends at cap.
	stopping bool
	// stoppingSince is when stopping was set. After twice Config.Horizon, the run ends even if some
	// regions have not reached cap.
	stoppingSince time.Duration
	// endingAt is the end of a complete run that waits for its participants to leave, or 0.
	endingAt sim.Time
	// handled is the sum of the events that the members have reported.
	handled uint64
	// dirty is set when grants must be computed again, as after a report or a change of limit.
	dirty   bool
	failure *Failure
	// room is the pace's room as last used by await, or 0 if the job has no pace.
	room sim.Duration
	// due is the buffer of dueRegions.
	due     []int
	windows windows
	sync    synchronization
	stint   stint

	// floorSent is the last floor sent to the recorder.
	floorSent sim.Time
	// floorSentAt is the wall time at which a floor was last sent to the recorder.
	floorSentAt time.Duration
	// releasedAt is the wall time at which deferred observations were last released.
	releasedAt time.Duration
	summing    summingLimit
	// floor is the highest floor seen. It serves to detect a stalled run.
	floor sim.Time
	// floorSince is when the floor last advanced.
	floorSince time.Duration
	// floorWarned is set after the warning about a stalled floor, until the floor advances.
	floorWarned bool
	// waiting names what the run is waiting for, so that watchStep can warn of a long wait. It is
	// empty while the run is paused or waits only for reports.
	waiting string
	// waitingSince is when the run's current wait, which the field waiting names, began.
	waitingSince time.Duration
	// waitingWarned is set after the warning about the current wait.
	waitingWarned bool

	// agenda is the agenda of the last cut.
	agenda      Agenda
	checkpoints checkpointState
	rollback    rollback

	handover handover

	balance balancing

	finish *Finish
	// end is the End or SetAside that stepEnding proposes.
	end Command
}

// member is what the coordinator knows of a member.
type member struct {
	name, boot string
	// lastHeard is when the member's last message arrived, or when the run was created.
	lastHeard time.Duration
	// everHeard is set once any message has arrived from the member.
	everHeard bool
	// lastKind is the kind of the member's last message.
	lastKind byte
	// pinged is when the member was last pinged.
	pinged time.Duration
	// silenceWarned is set after the warning about the member's current silence.
	silenceWarned bool
	// busy is the activity from the member's last Pong.
	busy string
	// frozen and full are the member's answers to Assume and Settle. They are cleared when the
	// solver starts.
	frozen *Frozen
	full   *Full
	// workers and capacity are those of the member's Shape.
	workers  int
	capacity float64
	// cut is the number of the last cut that the member completed.
	cut  uint64
	done *CutDone
	// surveyed is the member's last answer to a Survey.
	surveyed *Surveyed
	// awaitsGrants is set while the member needs a Grants message, even an empty one, to run again.
	awaitsGrants bool
	status       Asides
	// released is the floor of the last Release.
	released sim.Time
	// restored is set once the member has restored the checkpoint that the epoch resumes from.
	restored bool
	// stored is the member's last Stored message.
	stored *Stored
	// lost is set while the member counts as lost.
	lost bool
	// lastHealthy is when gossip last showed the member without a fault.
	lastHealthy time.Duration
	// lastHarmless is when the member last had no fault that calls for a recovery.
	lastHarmless time.Duration
}

func newRun(job *Job, now time.Duration) *run {
	r := &run{
		job:        job,
		step:       stepAssuming,
		members:    make([]member, len(job.Members)),
		first:      make([]int, len(job.Members)+1),
		floorSince: now,
		began:      now,
	}
	r.checkpoints.since = now
	r.handover.answered = map[string]time.Duration{}
	r.index = make(map[string]int, len(r.members))
	for i := range r.members {
		r.index[job.Members[i]] = i
		r.members[i] = member{
			name: job.Members[i], boot: job.Boots[i],
			lastHeard: now, pinged: now, lastHealthy: now, lastHarmless: now,
		}
	}
	r.first[len(job.Members)] = len(job.Owner)
	for region := len(job.Owner) - 1; region >= 0; region-- {
		r.first[job.Owner[region]] = region
	}
	return r
}

// handleMessage handles a message from a node.
func (c *conductor) handleMessage(h Heard) {
	r := c.run
	i := r.find(h.From)
	head := h.Message.Head()
	if pong, ok := h.Message.(*Pong); ok && i < 0 && head.Epoch == r.job.Epoch && pong.Busy == string(Idle) {
		r.handover.answered[processID(Node{Name: h.From, Boot: h.Boot})] = c.clock.now
		return
	}
	if i < 0 || head.Epoch != r.job.Epoch {
		c.counts.OtherEpoch++
		return
	}
	m := &r.members[i]
	if h.Boot != m.boot {
		// The node has restarted, although gossip may not show it yet.
		c.exclude(i, fmt.Sprintf("node %s was restarted while running %s", m.name, r.job.ID))
		return
	}
	m.lost = false // it may be a member of the next epoch
	m.lastHeard = c.clock.now
	m.everHeard = true
	m.lastKind = h.Message.kind()
	if m.silenceWarned {
		m.silenceWarned = false
		c.note(Info, fmt.Sprintf("node %s is reachable again", m.name), "job", r.job.ID)
	}
	if pong, ok := h.Message.(*Pong); ok {
		m.busy = pong.Busy
		return
	}
	if head.Term != c.term {
		c.counts.OtherTerm++
		return
	}
	if err := c.handleAnswer(i, h.Message); err != nil {
		c.fail(fmt.Sprintf("internal error: node %s: %v; please report it", m.name, err))
	}
}

// find returns the index of the member with the given name, or -1.
func (r *run) find(name string) int {
	if i, ok := r.index[name]; ok {
		return i
	}
	return -1
}

// handleAnswer handles an answer or a report from member i.
func (c *conductor) handleAnswer(i int, message Message) error {
	r := c.run
	m := &r.members[i]
	switch x := message.(type) {
	case *Broken:
		c.handleBroken(i, x)
	case *Unfit:
		return c.handleUnfit(m, x)
	case *Stored:
		m.stored = x
		if o := r.checkpoints.open; o != nil {
			o.lacking = false
		}
	case *Surveyed:
		m.surveyed = x
	case *Retrieved:
		m.restored = true
	case *Frozen:
		if r.step == stepAssuming && m.frozen == nil {
			m.frozen = x
			return r.checkFrozen(x)
		}
	case *Full:
		if r.step == stepSettling && m.full == nil {
			m.full = x
			return r.checkFull(i, x)
		}
	case *Report:
		if r.step != stepRunning && r.step != stepCutting {
			return nil
		}
		return c.report(i, x)
	case *CutDone:
		if x.Number != r.cut || m.cut == r.cut {
			return nil
		}
		if want := r.first[i+1] - r.first[i]; len(x.Next) != want {
			return fmt.Errorf("%d next events after a cut for %d regions", len(x.Next), want)
		}
		m.cut, m.done = x.Number, x
		r.setStatus(m, x.Asides)
		r.recordFailure(x.Failure)
	case *Recorded:
		if r.step == stepFinishing {
			c.recorded(x)
		}
	}
	return nil
}

func (r *run) checkFrozen(x *Frozen) error {
	if len(x.Sent) != len(r.members) {
		return fmt.Errorf("frames to %d members in a job of %d", len(x.Sent), len(r.members))
	}
	return nil
}

func (r *run) checkFull(i int, x *Full) error {
	if want := r.first[i+1] - r.first[i]; len(x.Regions) != want {
		return fmt.Errorf("full report of %d regions instead of %d", len(x.Regions), want)
	}
	for k, s := range x.Regions {
		if s.Region != r.first[i]+k {
			return fmt.Errorf("full report of region %d instead of %d", s.Region, r.first[i]+k)
		}
	}
	return nil
}

// report passes the region reports of member i to the solver.
func (c *conductor) report(i int, x *Report) error {
	r := c.run
	for k := range x.Regions {
		if region := x.Regions[k].Region; region < r.first[i] || region >= r.first[i+1] {
			return fmt.Errorf("report of region %d, which it does not own", region)
		}
	}
	if err := r.solver.ReportAll(x.Regions); err != nil {
		return err
	}
	c.counts.Reports++
	c.counts.Regions += uint64(len(x.Regions))
	m := &r.members[i]
	asksForGrants := x.Window == 0 && m.status.Window > 0
	r.setStatus(m, x.Asides)
	for region := r.first[i]; asksForGrants && region < r.first[i+1]; region++ {
		r.await(region)
	}
	r.recordFailure(x.Failure)
	r.dirty = true
	return nil
}

// recordFailure records a model failure if it is the earliest so far.
func (r *run) recordFailure(f *Failure) {
	if f != nil && (r.failure == nil || f.Before(r.failure)) {
		r.failure = f
	}
}

// all reports whether has is true for every member.
func (r *run) all(has func(*member) bool) bool {
	for i := range r.members {
		if !has(&r.members[i]) {
			return false
		}
	}
	return true
}

// unanswered lists the members that have not answered the current step's request. In stepFinishing
// it lists all members, since only the recorder answers Finish.
func (r *run) unanswered() (list []int) {
	for i := range r.members {
		m := &r.members[i]
		missing := false
		switch r.step {
		case stepAssuming:
			missing = m.frozen == nil
		case stepSettling:
			missing = m.full == nil
		case stepCompletingCut, stepCutting:
			missing = m.cut != r.cut
		case stepRestoring:
			missing = !m.restored
		case stepFinishing:
			missing = true
		}
		if missing {
			list = append(list, i)
		}
	}
	return list
}

// ask sends the current step's request to every member that has not answered it.
func (c *conductor) ask() {
	r := c.run
	r.asked = c.clock.now
	for _, i := range r.unanswered() {
		switch r.step {
		case stepAssuming:
			c.send(i, &Assume{c.header()})
		case stepSettling:
			c.send(i, &Settle{c.header(), r.framesTo(i), i == 0})
		case stepCompletingCut, stepCutting:
			c.send(i, &Cut{Header: c.header(), Number: r.cut, At: r.cutAt, Agenda: r.agenda})
		case stepRestoring:
			c.send(i, &Retrieve{c.header()})
		case stepFinishing:
			f := *r.finish
			f.Header = c.header()
			c.send(i, &f)
		}
	}
}

// framesTo returns the number of event frames that each member has sent to member i.
func (r *run) framesTo(i int) []uint64 {
	frames := make([]uint64, len(r.members))
	for m := range r.members {
		frames[m] = r.members[m].frozen.Sent[i]
	}
	return frames
}

// advanceSteps advances through the steps until one of them has to wait.
func (c *conductor) advanceSteps() {
	r := c.run
	c.advanceCheckpoint()
	for {
		before := r.step
		switch r.step {
		case stepAssuming:
			if r.all(func(m *member) bool { return m.frozen != nil }) {
				c.afterFrozen()
			}
		case stepCompletingCut:
			if r.cutComplete() {
				r.step = stepSettling
				c.ask()
			}
		case stepRestoring:
			if r.all(func(m *member) bool { return m.restored }) {
				r.step = stepSettling
				c.ask()
			}
		case stepRecovering:
			c.recover(r.job, &r.rollback, c.absent)
		case stepSettling:
			if r.all(func(m *member) bool { return m.full != nil }) {
				c.startSolver()
			}
		case stepRunning:
			c.advance()
		case stepCutting:
			if r.cutComplete() {
				c.reopen()
			}
		case stepEnding:
			c.propose(fmt.Sprintf("end/%s/%d", r.job.ID, r.job.Epoch), r.end)
		}
		if r.step == before {
			return
		}
	}
}

// afterFrozen chooses the next step once all members have answered Frozen. It continues an end or a
// cut that is in progress, or starts or continues a restore. Otherwise it sends Settle, so that
// members receive the frames in flight.
func (c *conductor) afterFrozen() {
	r := c.run
	for i := range r.members {
		f := r.members[i].frozen
		if f.Finishing != nil && r.finish == nil {
			r.finish = f.Finishing
		}
		if f.CutNumber > r.cut {
			r.cut, r.cutAt = f.CutNumber, f.CutAt
		}
	}
	for i := range r.members {
		m := &r.members[i]
		m.status.Observed, m.restored = m.frozen.Observed, m.frozen.Restored
		if m.frozen.CutNumber == r.cut && m.frozen.CutDone {
			m.cut = r.cut
		}
		if m.frozen.CutNumber+1 < r.cut {
			c.fail(fmt.Sprintf("internal error: node %s is at cut %d, another at cut %d; please report it", m.name, m.frozen.CutNumber, r.cut))
			return
		}
	}
	c.inheritCheckpoint()
	switch {
	case r.finish != nil:
		c.finishRun()
	case r.cut == 0 && r.job.Restore != nil:
		r.step = stepRestoring
		c.ask()
	case !r.cutComplete():
		r.step = stepCompletingCut
		c.ask()
	default:
		r.step = stepSettling
		c.ask()
	}
}

// cutComplete reports whether all members have completed the last cut.
func (r *run) cutComplete() bool { return r.all(func(m *member) bool { return m.cut == r.cut }) }

// startSolver starts the solver from the members' Full messages.
func (c *conductor) startSolver() {
	r := c.run
	if i, reason := r.findMismatch(); reason != "" {
		if r.newcomer(i) {
			c.exclude(i, reason)
		} else {
			c.giveUp(reason)
		}
		return
	}
	r.shape = r.members[0].full.Shape
	closed, err := matrix(len(r.job.Owner), r.shape.Lookahead)
	if err != nil {
		c.fail(fmt.Sprintf("%s cannot run in %d regions: %v", r.job.ID, len(r.job.Owner), err))
		return
	}
	if r.solver, err = lbts.New(closed); err != nil {
		c.fail("internal error: " + err.Error())
		return
	}
	held, next := make([]sim.Time, 0, len(r.job.Owner)), make([]sim.Time, 0, len(r.job.Owner))
	for i := range r.members {
		m := &r.members[i]
		for _, s := range m.full.Regions {
			held, next = append(held, s.Held), append(next, s.Next)
		}
		r.setStatus(m, m.full.Asides)
		r.recordFailure(m.status.Failure)
		m.awaitsGrants = true
		m.workers, m.capacity = m.full.Shape.Workers, m.full.Shape.Capacity
	}
	c.mark()
	if err := errors.Join(r.solver.Resume(held, next), c.startBalancing()); err != nil {
		c.fail(fmt.Sprintf("internal error: %v; please report it", err))
		return
	}
	r.startSync()
	r.checkpoints.closing = c.cfg.Closing || r.job.Closing
	r.checkpoints.atStop = !c.cfg.Disposable && len(r.job.Spec.Participants) == 0
	// A later checkpoint must not precede what is already recorded, so the pace must not cap the
	// run before the recorder's floor. Nor before the last cut, which can lie beyond all grants.
	least := max(r.maxGranted(), r.cutAt, r.members[r.job.Recorder].frozen.Floor)
	r.resetWindows(least)
	r.pace = lbts.NewPace(r.job.Pace, least, c.clock.wall)
	if c.hold.Job == r.job.ID {
		c.holdFrom(least)
	} else if r.repeatsInputs() {
		r.pace.Lift(r.fence()) // live sources go on meanwhile
	}
	r.horizon = lbts.NewHorizon(c.cfg.Horizon, len(r.job.Owner), r.solver.Floor(), c.clock.now)
	for i := range r.members {
		r.members[i].frozen, r.members[i].full = nil, nil
	}
	if r.cut == 0 && r.job.Restore != nil {
		// This cut creates the ghosts of the restored entities.
		c.startCut(r.job.Restore.At)
		return
	}
	r.step, r.dirty = stepRunning, true
	r.setCap(r.cutAt)
	if o := r.checkpoints.open; o != nil {
		c.sendFloor(o.at) // the previous coordinator may not have sent it
	}
}

func appendNew[T comparable](list []T, x T) []T {
	if slices.Contains(list, x) {
		return list
	}
	return append(list, x)
}

// findMismatch returns the first member that has set the job up differently from a reference
// member, and an explanation, which is empty if all agree. The reference is the first member that
// wrote a part of the newest checkpoint, or else member 0.
func (r *run) findMismatch() (odd int, reason string) {
	a := &r.members[max(slices.IndexFunc(r.members, r.proven), 0)]
	for i := range r.members {
		b := &r.members[i]
		if x, y := a.full.Shape, b.full.Shape; x.Digest != y.Digest || x.End != y.End || x.CutEvery != y.CutEvery || x.StopEvery != y.StopEvery {
			return i, fmt.Sprintf("nodes %s and %s set %s up differently: they differ in processor "+
				"architecture, or in the version of the program or its models; run the same build on every node. If they already "+
				"run the same build, setup is not repeatable; use simnode check to confirm this",
				a.name, b.name, r.job.ID)
		}
	}
	return 0, ""
}
