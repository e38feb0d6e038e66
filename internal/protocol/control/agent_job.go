package control

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// assignment is the agent's state for the epoch of which its node is a member.
type assignment struct {
	job   *Job
	epoch uint64
	me    int
	stage Stage
	// reason is the cause of the stage Wrecked.
	reason string
	// elsewhere is set if this member has failed for a reason that might not affect another node.
	elsewhere bool

	// term and coordinator come from the last accepted Assume.
	term        uint64
	coordinator string
	// serial is the Serial of the last Grants accepted in this term.
	serial uint64
	// froze is set once Frozen has been sent in this term.
	froze   bool
	waiting *Settle

	// sent and received count the event frames to and from each member. observed counts the
	// observation frames from each member.
	sent, received, observed []uint64
	status                   Asides
	held                     []sim.Time
	// floor is the highest floor that this member has received as the recorder.
	floor sim.Time
	// uncollected is set while the executor has output that has not been collected.
	uncollected bool
	// labels holds all labels that the member has observed in the epoch.
	labels []sums.Label
	// labelsSent counts those that the coordinator has been sent.
	labelsSent int

	cut        cut
	checkpoint memberCheckpoint
	// retrieving is set once the member has started to read the checkpoint that the epoch resumes
	// from, and restored once its regions are complete.
	retrieving, restored bool
	// unfit is the report of an unreadable part, kept so that it can be repeated.
	unfit *Unfit

	// finishing is the Finish message that the coordinator sent, or nil.
	finishing *Finish
	// finishStarted is set once Executor.Finish has been called.
	finishStarted bool
	finals        []finalPiece
	recorded      *Recorded
}

type finalPiece struct {
	from int
	data []byte
	last bool
}

func newAssignment(job *Job, me int) *assignment {
	n := len(job.Members)
	return &assignment{
		job: job, epoch: job.Epoch, me: me, stage: Preparing,
		sent: make([]uint64, n), received: make([]uint64, n), observed: make([]uint64, n), held: make([]sim.Time, len(job.Owner)),
		cut: cut{done: true}, checkpoint: memberCheckpoint{notified: job.lastCommitted()},
	}
}

// header returns the header for messages to the coordinator.
func (s *assignment) header() Header { return Header{s.epoch, s.term} }

// memberHeader returns the header for messages to other members.
func (s *assignment) memberHeader() Header { return Header{Epoch: s.epoch} }

// member returns the index of the member with the given name, or -1. Members are sorted by name,
// unless some have joined since the start.
func (s *assignment) member(name string) int {
	if i, ok := slices.BinarySearch(s.job.Members, name); ok {
		return i
	}
	return slices.Index(s.job.Members, name)
}

func (a *Agent) prepared(in Prepared) {
	s := a.assignment
	if in.Err != "" {
		s.elsewhere = in.Elsewhere
		a.fail("the job cannot be set up: " + in.Err)
		return
	}
	a.exec.Hold(true)
	s.stage = Ready
	if s.term > 0 {
		a.freeze()
	}
}

// assume accepts the sender as the job's coordinator, unless its term is stale.
func (a *Agent) assume(from string, m *Assume) {
	s := a.assignment
	if m.Term < s.term || (m.Term == s.term && from != s.coordinator) {
		a.counts.OldTerm++
		return
	}
	again := m.Term == s.term
	s.term, s.coordinator = m.Term, from
	switch {
	case s.stage == Replaced:
		a.sendCoordinator(&Broken{Header: s.header(), Reason: a.replaced()})
	case s.stage == Wrecked:
		a.sendCoordinator(&Broken{s.header(), s.reason, s.elsewhere})
	case s.unfit != nil:
		a.sendUnfit()
	case s.stage == Preparing:
	case (again && s.stage == Stopped) || s.stage == Finishing:
		s.serial, s.froze = 0, true
		a.answerFrozen()
	case again && s.froze:
	default:
		s.serial = 0
		s.froze = false
		s.waiting = nil
		a.freeze()
	}
}

// freeze stops scheduling regions, and closes the window, of which the next coordinator knows
// nothing. Frozen is sent once the current time slices have ended.
func (a *Agent) freeze() {
	a.exec.Hold(true)
	a.assignment.stage = Freezing
	a.openWindow(&Window{})
	a.collect()
}

func (a *Agent) answerFrozen() {
	s := a.assignment
	m := &Frozen{
		Header: s.header(), Sent: slices.Clone(s.sent), Observed: s.status.Observed,
		CutNumber: s.cut.number, CutAt: s.cut.at, CutDone: s.cut.done, CutAgenda: s.cut.agenda, Finishing: s.finishing,
		Save: s.checkpoint.number, SaveAt: s.checkpoint.at, SaveGivenUp: s.checkpoint.abandoned, Restored: s.restored, Floor: s.floor,
	}
	a.sendCoordinator(m)
	if s.checkpoint.stored != nil && !s.checkpoint.abandoned {
		a.sendStored()
	}
}

// progress calls collect if the agent is waiting for time slices to end, or if its stage is Going
// and the executor has output.
func (a *Agent) progress() {
	s := a.assignment
	switch {
	case s.stage == Freezing, s.cut.pending, s.finishing != nil && !s.finishStarted:
		a.collect()
	case s.stage == Going && s.uncollected:
		a.collect()
	}
}

// collect sends the executor's frames and, in the stage Going, its reports. If no region is in a
// time slice, it also performs a pending finish, cut or answer to Assume.
func (a *Agent) collect() {
	s := a.assignment
	s.uncollected = false
	c := a.exec.Collect()
	if c.Fault != nil {
		a.failWith(c.Fault)
		return
	}
	if s.finishing == nil {
		a.sendFrames(&c)
	} else if s.status.Deferred.Any {
		a.sendObservations(&c) // some may be before the end
	}
	if s.stage == Wrecked {
		return
	}
	if s.stage == Going && c.Changed {
		a.counts.Reports++
		a.sendCoordinator(&Report{s.header(), c.Reports, a.memberStatus()})
	}
	if !c.Busy {
		a.runDeferred()
	}
}

// sendFrames sends the collected frames, and updates the status that accompanies reports.
func (a *Agent) sendFrames(c *Collected) {
	s := a.assignment
	for _, b := range c.Batches {
		if b.To < 0 || b.To >= len(s.sent) || b.To == s.me || b.Number != s.sent[b.To]+1 {
			a.fail(fmt.Sprintf("internal error: event frame %d for member %d of %d", b.Number, b.To, len(s.sent)))
			return
		}
		s.sent[b.To] = b.Number
		a.counts.BatchesOut++
		a.counts.BytesOut += uint64(len(b.Data))
		a.sendMember(b.To, &Batch{s.memberHeader(), b.Number, b.Data, b.Room})
	}
	if !a.sendObservations(c) {
		return
	}
	s.status.StopAsked = s.status.StopAsked || c.StopAsked
	s.status.StopAt.Add(c.StopAt)
	s.status.Backlog = c.Backlog
	s.labels = append(s.labels, c.Labels...)
	if c.Hop > s.status.Hop {
		s.status.Hop = c.Hop
		s.status.Rollback = diagnosis.Rollback(fitText(string(c.Rollback), maxLoss))
	}
	s.status.Events = max(s.status.Events, c.Events)
	if f := c.Failure; f != nil && (s.status.Failure == nil || f.Before(s.status.Failure)) {
		s.status.Failure = f
	}
}

// sendObservations passes the collected observations to the recorder, and reports whether it could.
func (a *Agent) sendObservations(c *Collected) bool {
	s := a.assignment
	s.status.Deferred = c.Deferred
	if len(c.Observations) == 0 {
		return true
	}
	s.status.Observed++
	a.counts.ObservedOut++
	a.counts.ObservedBytes += uint64(len(c.Observations))
	if s.me == s.job.Recorder {
		return a.try(a.exec.Record(s.me, s.status.Observed, c.Observations))
	}
	a.sendMember(s.job.Recorder, &Observed{s.memberHeader(), s.status.Observed, c.Observations})
	return true
}

// Before reports whether f rather than o is the failure to report.
func (f *Failure) Before(o *Failure) bool {
	return cmp.Or(
		cmp.Compare(f.Time, o.Time), cmp.Compare(f.Depth, o.Depth),
		cmp.Compare(f.Key, o.Key), cmp.Compare(f.Seq, o.Seq),
	) < 0
}

// runDeferred performs the actions that must wait until no region is in a time slice: the end of
// the run, a cut, and the answer to Assume.
func (a *Agent) runDeferred() {
	s := a.assignment
	if s.finishing != nil {
		if !s.finishStarted {
			a.startFinish()
		}
		return
	}
	if s.cut.pending {
		a.performCut()
	}
	if s.stage == Freezing {
		s.stage, s.froze = Stopped, true
		a.answerFrozen()
	}
}

// settle handles Settle. Full is sent as soon as the event frames that m.Frames counts have arrived
// from the other members.
func (a *Agent) settle(m *Settle) {
	s := a.assignment
	switch s.stage {
	case Settled:
		a.answerFull(m.Shape)
	case Stopped:
		if len(m.Frames) != len(s.received) {
			a.fail(fmt.Sprintf("internal error: frames of %d members to wait for, in a job of %d", len(m.Frames), len(s.received)))
			return
		}
		s.stage, s.waiting = Settling, m
		a.settled()
	}
}

func (a *Agent) settled() {
	s := a.assignment
	for m, n := range s.waiting.Frames {
		if m != s.me && s.received[m] < n {
			return
		}
	}
	// The collected reports are discarded, because Full supersedes them.
	c := a.exec.Collect()
	s.uncollected = false
	if len(c.Batches) > 0 || c.Busy {
		a.fail("internal error: a region ran while the member was stopped")
		return
	}
	if a.sendFrames(&c); s.stage == Wrecked {
		return
	}
	s.stage = Settled
	a.answerFull(s.waiting.Shape)
}

func (a *Agent) answerFull(whole bool) {
	s := a.assignment
	shape := a.exec.Shape()
	if !whole {
		shape.Lookahead, shape.Map = nil, nil
	}
	s.labelsSent = 0 // the coordinator may be new
	a.sendCoordinator(&Full{s.header(), a.exec.State(), shape, a.memberStatus()})
}

// grants raises bounds and lets regions run. It ignores a message that is stale or comes in the
// wrong stage, and any single grant that would not raise a bound.
func (a *Agent) grants(m *Grants) {
	s := a.assignment
	takesGrants := s.stage == Settled || s.stage == Going || s.stage == AtCut
	isStale := m.Cut != s.cut.number || m.Serial <= s.serial
	if !takesGrants || isStale || !s.cut.done {
		a.counts.OldTerm++
		return
	}
	s.serial = m.Serial
	list := make([]lbts.Grant, 0, len(m.Grants))
	for _, g := range m.Grants {
		if g.Region < 0 || g.Region >= len(s.held) || s.job.Owner[g.Region] != s.me {
			a.fail(fmt.Sprintf("internal error: a grant for region %d, which does not belong to node %s", g.Region, a.self))
			return
		}
		if g.Bound > s.held[g.Region] {
			s.held[g.Region] = g.Bound
			list = append(list, g)
		}
	}
	a.exec.SetOnPace(m.OnPace)
	a.counts.Grants += uint64(len(list))
	if len(list) > 0 && !a.try(a.exec.Grant(list)) {
		return
	}
	if s.stage != Going {
		s.stage = Going
		a.exec.Hold(false)
		if s.uncollected {
			a.collect()
		}
	}
}

func (a *Agent) batch(from int, m *Batch) {
	s := a.assignment
	if s.finishing != nil {
		return // its events are after the end
	}
	if want := s.received[from] + 1; m.Number != want {
		a.fail(fmt.Sprintf("internal error: event frame %d from node %s arrived when %d was expected: "+
			"a link lost or repeated a message", m.Number, s.job.Members[from], want))
		return
	}
	if !a.try(a.exec.Receive(from, m.Number, m.Data)) {
		return
	}
	s.received[from] = m.Number
	a.counts.BatchesIn++
	a.counts.BytesIn += uint64(len(m.Data))
	if s.stage == Settling {
		a.settled()
	}
}

// memberStatus returns the member's current status, to accompany a report.
func (a *Agent) memberStatus() Asides {
	asides := a.assignment.status
	asides.Labels = a.assignment.takeUnsentLabels()
	asides.Counters = a.exec.Counters()
	asides.Speculated = a.exec.Speculated()
	asides.Window = a.exec.WindowWidth()
	return asides
}

func (s *assignment) takeUnsentLabels() []sums.Label {
	if s.labelsSent == len(s.labels) {
		return nil
	}
	unsent := slices.Clone(s.labels[s.labelsSent:])
	s.labelsSent = len(s.labels)
	return unsent
}

func (a *Agent) observed(from int, m *Observed) {
	s := a.assignment
	if s.me != s.job.Recorder || m.Number != s.observed[from]+1 {
		a.fail(fmt.Sprintf("internal error: observation frame %d from node %s arrived at node %s after frame %d",
			m.Number, s.job.Members[from], a.self, s.observed[from]))
		return
	}
	s.observed[from] = m.Number
	a.try(a.exec.Record(from, m.Number, m.Data))
}

// finish handles Finish. The run ends once no region is in a time slice.
func (a *Agent) finish(m *Finish) {
	s := a.assignment
	if s.finishing != nil {
		if s.recorded != nil {
			a.answerRecorded()
		}
		return
	}
	s.finishing, s.stage = m, Finishing
	a.exec.Hold(true)
	a.collect()
}

func (a *Agent) startFinish() {
	s := a.assignment
	s.finishStarted = true
	if s.checkpoint.open && (s.checkpoint.stored == nil || s.checkpoint.stored.Err != "") {
		a.abandon(s.checkpoint.number)
	}
	a.exec.SetTiming(s.finishing.Timing)
	a.exec.Finish(s.finishing.At, s.finishing.How, s.finishing.Reason)
	pieces := s.finals
	s.finals = nil
	for _, p := range pieces {
		if !a.try(a.exec.RecordFinal(p.from, p.data, p.last)) {
			return
		}
	}
}

// final handles a piece of another member's part of the result. Pieces that arrive before
// Executor.Finish has been called are buffered.
func (a *Agent) final(from int, m *Final) {
	s := a.assignment
	switch {
	case s.me != s.job.Recorder:
		a.fail(fmt.Sprintf("internal error: node %s sent its part of the result to node %s, which is not the recorder",
			s.job.Members[from], a.self))
	case !s.finishStarted:
		s.finals = append(s.finals, finalPiece{from, m.Data, m.Last})
	default:
		a.try(a.exec.RecordFinal(from, m.Data, m.Last))
	}
}

func (a *Agent) finalPart(in FinalPart) {
	s := a.assignment
	if s.me == s.job.Recorder {
		a.try(a.exec.RecordFinal(s.me, in.Data, in.Last))
		return
	}
	a.sendMember(s.job.Recorder, &Final{s.memberHeader(), in.Data, in.Last})
}

func (a *Agent) recording(in Recording) {
	s := a.assignment
	switch {
	case in.Err != "":
		s.elsewhere = in.Elsewhere
		a.fail("the results cannot be written: " + in.Err)
	case len(in.Result) > MaxResult:
		a.fail(fmt.Sprintf("the summary of the results has %d bytes: the limit is %d", len(in.Result), MaxResult))
	default:
		s.recorded = &Recorded{Result: in.Result}
		a.answerRecorded()
	}
}

func (a *Agent) answerRecorded() {
	s := a.assignment
	a.sendCoordinator(&Recorded{s.header(), s.recorded.Result})
}
