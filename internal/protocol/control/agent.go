package control

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/sim"
)

// Agent is the state machine on each node that follows the coordinator, and runs the node's part of
// a job through an Executor. It is not safe for concurrent use.
type Agent struct {
	self, boot string
	exec       Executor
	clock      clock
	state      *State
	assignment *assignment
	early      []Heard
	earlySize  int
	counts     AgentCounts
	out        []Output
}

// AgentCounts holds an Agent's counters since its creation.
type AgentCounts struct {
	// OtherEpoch counts the messages refused for their epoch, OldTerm those not from the accepted
	// coordinator and term (and stale Grants), and OtherProcess those from a process that is not a
	// member.
	OtherEpoch, OldTerm, OtherProcess uint64
	// Unkept counts the messages of a future epoch that were dropped because the buffer was full.
	Unkept uint64
	// BatchesOut, BytesOut, BatchesIn and BytesIn count the event frames sent and received, and
	// their bytes.
	BatchesOut, BytesOut, BatchesIn, BytesIn uint64
	// ObservedOut and ObservedBytes count the observation frames passed to the recorder, and their
	// bytes.
	ObservedOut, ObservedBytes uint64
	// Reports counts the Report messages sent, and Grants the grants that raised a region's bound.
	Reports, Grants uint64
}

// Stage is what an agent is doing for a job.
type Stage string

// Stages of an agent.
const (
	// Idle means that the agent has no job.
	Idle Stage = "idle"
	// Preparing means that the executor is setting the job up.
	Preparing Stage = "setting the job up"
	// Ready means that the job is set up and the agent is waiting for Assume.
	Ready Stage = "waiting for the coordinator"
	// Freezing means that the agent is waiting for the current time slices to end.
	Freezing Stage = "ending turns for a new coordinator"
	// Stopped means that the agent has answered Frozen.
	Stopped Stage = "stopped for a new coordinator"
	// Settling means that the agent is waiting for frames in flight from other members.
	Settling Stage = "waiting for what other members sent"
	// Settled means that the agent has answered Full.
	Settled Stage = "waiting for grants"
	// Going means that regions are running.
	Going Stage = "running"
	// AtCut means that the agent has started a cut and has received no Grants since.
	AtCut Stage = "at a cut"
	// Restoring means that the member is reading the checkpoint that the epoch resumes from, or is
	// waiting for the data that other members read.
	Restoring Stage = "restoring a checkpoint"
	// Finishing means that the agent is ending the run.
	Finishing Stage = "ending the run"
	// Wrecked means that the member has failed and cannot continue.
	Wrecked Stage = "unable to go on"
	// Replaced means that the job lists this node under another boot ID, so this process is not the
	// member and runs nothing.
	Replaced Stage = "started after the job"
)

const (
	// maxEarly and maxEarlySize limit the number and bytes of buffered messages of a future epoch.
	maxEarly     = 1024
	maxEarlySize = 4 << 20
)

// NewAgent returns the agent for the node with the given name and boot ID.
func NewAgent(self, boot string, cfg Config, exec Executor) *Agent {
	cfg = cfg.withDefaults()
	return &Agent{self: self, boot: boot, exec: exec, clock: clock{maxStep: cfg.SilentAfter / 2}}
}

// Step processes one input and returns the actions to perform, in order. The time now is measured
// from the agent's creation. The result is valid until the next call.
func (a *Agent) Step(now time.Duration, in Input) []Output {
	a.clock.step(now)
	a.out = a.out[:0]
	switch in := in.(type) {
	case Applied:
		a.follow(in.State)
	case Heard:
		a.handleMessage(in)
	case Tick:
		if a.assignment != nil {
			a.progress()
		}
	case Prepared:
		if s := a.at(in.Epoch); s != nil && s.stage == Preparing {
			a.prepared(in)
		}
	case Progress:
		if s := a.at(in.Epoch); s != nil {
			s.uncollected = true
			a.progress()
		}
	case FinalPart:
		if s := a.at(in.Epoch); s != nil && s.stage == Finishing {
			a.finalPart(in)
		}
	case Recording:
		// An error counts in any stage: a member that waits at a cut collects nothing.
		if s := a.at(in.Epoch); s != nil && (s.stage == Finishing || (in.Err != "" && s.active())) {
			a.recording(in)
		}
	case RestorePiece:
		if s := a.at(in.Epoch); s != nil && s.active() {
			a.restorePiece(in)
		}
	case RestoreEnded:
		if s := a.at(in.Epoch); s != nil && s.active() {
			a.restoreEnded(in)
		}
	case Unreadable:
		if s := a.at(in.Epoch); s != nil && s.active() {
			a.unreadable(in)
		}
	case Saved:
		if s := a.at(in.Epoch); s != nil && s.active() {
			a.saved(in)
		}
	}
	return a.out
}

// Counts returns the current counters.
func (a *Agent) Counts() AgentCounts { return a.counts }

// at returns the assignment if it belongs to the given epoch, and nil otherwise.
func (a *Agent) at(epoch uint64) *assignment {
	if a.assignment == nil || a.assignment.epoch != epoch {
		return nil
	}
	return a.assignment
}

func (a *Agent) send(to string, m Message) { a.out = append(a.out, Send{To: to, Message: m}) }

// sendMember sends a message to the process that is member m.
func (a *Agent) sendMember(m int, message Message) {
	job := a.assignment.job
	a.out = append(a.out, Send{job.Members[m], job.Boots[m], message})
}

// sendCoordinator sends a message to the coordinator, if there is one.
func (a *Agent) sendCoordinator(m Message) {
	if s := a.assignment; s.coordinator != "" {
		a.send(s.coordinator, m)
	}
}

// follow handles a new replicated state. It drops the assignment if its epoch is over, and sets up
// a new epoch of which this node is a member.
func (a *Agent) follow(state *State) {
	a.state = state
	job := state.JobOn(a.self)
	if job != nil && job.Spec.Sweep {
		job = nil
	}
	if s := a.assignment; s != nil && (job == nil || job.Epoch != s.epoch) {
		if last := state.Job(s.job.ID); last != nil && last.Away && last.Epoch == s.epoch {
			a.committed(last) // one state may bring both the final checkpoint and the suspension
		}
		a.drop(s)
	}
	switch {
	case job == nil:
	case a.assignment == nil:
		a.join(job)
	default:
		a.committed(job)
	}
	a.replayEarly()
}

func (a *Agent) drop(s *assignment) {
	a.assignment = nil
	if s.stage == Replaced {
		return
	}
	reason := "the job was removed from the history"
	if job := a.state.Job(s.job.ID); job != nil {
		reason = "the job is " + string(job.Phase)
		if job.Epoch != s.epoch {
			reason += fmt.Sprintf(" in epoch %d", job.Epoch)
		}
		if job.Reason != "" {
			reason += ": " + job.Reason
		}
	}
	a.exec.Drop(reason)
}

func (a *Agent) join(job *Job) {
	me := slices.Index(job.Members, a.self)
	a.assignment = newAssignment(job, me)
	if job.Boots[me] != a.boot {
		a.assignment.stage = Replaced
		return
	}
	a.exec.Prepare(job, me)
}

// lastEpoch returns the highest epoch in this node's copy of the state.
func (a *Agent) lastEpoch() uint64 {
	if a.state == nil {
		return 0
	}
	return a.state.LastEpoch
}

// isUnderWay reports whether an active job is in an epoch.
func (a *Agent) isUnderWay(epoch uint64) bool {
	isIn := func(j *Job) bool { return j.Epoch == epoch && j.Active() }
	return a.state != nil && slices.ContainsFunc(a.state.Jobs, isIn)
}

// bufferEarly buffers a message whose epoch is not yet in this node's copy of the state, or drops
// it if the buffer is full. A Ping is answered at once instead.
func (a *Agent) bufferEarly(h Heard) {
	if ping, ok := h.Message.(*Ping); ok {
		a.send(h.From, &Pong{ping.Header, "reading the log"})
		return
	}
	size := messageSize(h.Message)
	if len(a.early) >= maxEarly || a.earlySize+size > maxEarlySize {
		a.counts.Unkept++
		return
	}
	a.early = append(a.early, h)
	a.earlySize += size
}

// messageSize estimates the memory that a message takes, in bytes.
func messageSize(m Message) int {
	switch m := m.(type) {
	case *Batch:
		return len(m.Data)
	case *Parcel:
		return len(m.Data)
	case *Observed:
		return len(m.Data)
	case *Final:
		return len(m.Data)
	case *Restored:
		return len(m.Data)
	case *Grants:
		return 64 * len(m.Grants)
	}
	return 64
}

func (a *Agent) replayEarly() {
	early := a.early
	a.early, a.earlySize = nil, 0
	for _, h := range early {
		a.handleMessage(h)
	}
}

// ForCoordinator reports whether a message is for the coordinator, as opposed to the receiving
// node's agent.
func ForCoordinator(m Message) bool {
	switch m.(type) {
	case *Frozen, *Full, *Report, *CutDone, *Recorded, *Broken, *Pong, *Retrieved, *Unfit, *Stored, *Surveyed:
		return true
	}
	return false
}

func (a *Agent) handleMessage(h Heard) {
	if ForCoordinator(h.Message) {
		return
	}
	epoch := h.Message.Head().Epoch
	switch {
	case epoch > a.lastEpoch():
		a.bufferEarly(h)
	case a.assignment == nil && h.Message.kind() == kindPing && a.isUnderWay(epoch):
		a.send(h.From, &Pong{*h.Message.Head(), string(Idle)}) // ready to join
	case a.at(epoch) == nil:
		a.counts.OtherEpoch++
	default:
		switch m := h.Message.(type) {
		case *Batch, *Parcel, *rollCall, *Observed, *Final, *Restored:
			a.handleMember(h)
		case *Assume:
			a.assume(h.From, m)
		default:
			a.handleCoordinator(h)
		}
	}
}

// handleCoordinator handles a coordinator's message other than Assume. Except for Ping, it accepts
// messages only from the sender of the last accepted Assume.
func (a *Agent) handleCoordinator(h Heard) {
	s := a.assignment
	head := h.Message.Head()
	if ping, ok := h.Message.(*Ping); ok && head.Term >= s.term {
		a.pong(h.From, ping)
		return
	}
	if head.Term != s.term || h.From != s.coordinator {
		a.counts.OldTerm++
		return
	}
	if s.stage == Wrecked || s.stage == Replaced || s.stage == Preparing {
		return
	}
	switch m := h.Message.(type) {
	case *Settle:
		a.settle(m)
	case *Grants:
		a.grants(m)
	case *Release:
		a.release(m)
	case *Window:
		a.window(m)
	case *Cut:
		a.handleCut(m.Number, m.At, m.Agenda)
	case *Survey:
		a.survey(m)
	case *Retrieve:
		a.retrieve()
	case *Abandon:
		a.abandon(m.Number)
	case *Floor:
		if s.me == s.job.Recorder {
			s.floor = max(s.floor, m.At)
			a.try(a.exec.Floor(m.At, m.Frames))
		}
	case *Finish:
		a.finish(m)
	}
}

func (a *Agent) pong(to string, ping *Ping) {
	if s := a.assignment; s.stage == Replaced {
		a.send(to, &Broken{Header: ping.Header, Reason: a.replaced()})
		return
	}
	a.send(to, &Pong{ping.Header, string(a.assignment.displayStage())})
}

func (a *Agent) replaced() string {
	return fmt.Sprintf("the process of node %s was replaced during the job", a.self)
}

// handleMember handles a message from another member.
func (a *Agent) handleMember(h Heard) {
	s := a.assignment
	from := s.member(h.From)
	if from < 0 || from == s.me || h.Boot != s.job.Boots[from] {
		a.counts.OtherProcess++
		return
	}
	if s.stage == Wrecked || s.stage == Replaced {
		return
	}
	if s.stage == Preparing {
		a.fail(fmt.Sprintf("internal error: node %s sent a frame before this node had set the job up", h.From))
		return
	}
	switch m := h.Message.(type) {
	case *Batch:
		a.batch(from, m)
	case *Parcel:
		a.parcel(from, m)
	case *rollCall:
		a.rollCall(from, m)
	case *Observed:
		a.observed(from, m)
	case *Final:
		a.final(from, m)
	case *Restored:
		a.takeRestored(from, m)
	}
}

// try reports whether err is nil. If it is not, try stops this member's work on the job and reports
// err to the coordinator.
func (a *Agent) try(err error) bool {
	if err != nil {
		a.failWith(err)
	}
	return err == nil
}

func (a *Agent) failWith(err error) {
	_, a.assignment.elsewhere = errors.AsType[*Unable](err)
	a.fail(err.Error())
}

// fail stops this member's work on the job, and sends Broken to the coordinator.
func (a *Agent) fail(reason string) {
	s := a.assignment
	if s.stage == Wrecked {
		return
	}
	if s.stage != Preparing {
		a.exec.Hold(true)
	}
	s.stage, s.reason = Wrecked, reason
	a.sendCoordinator(&Broken{s.header(), reason, s.elsewhere})
}

// AgentStatus is a snapshot of an Agent.
type AgentStatus struct {
	Stage Stage
	// Job, Epoch, Member and Recorder describe the assignment. If Stage is Idle, all other fields
	// except Early are zero.
	Job              string
	Epoch            uint64
	Member, Recorder int
	// Term and Coordinator come from the last accepted Assume.
	Term        uint64
	Coordinator string
	// Sent and Received count the event frames to and from each member.
	Sent, Received []uint64
	// Observed counts the observation frames sent.
	Observed uint64
	// Cut is the number of the last cut started, and CutAt is its time.
	Cut   uint64
	CutAt sim.Time
	// Save is the number of the last checkpoint started.
	Save uint64
	// SaveAt is the simulated time of the last checkpoint started.
	SaveAt sim.Time
	// SaveOpen is set until the member learns that the last checkpoint it started is committed or
	// abandoned.
	SaveOpen bool
	// Restored is set once the checkpoint that the epoch resumes from is restored.
	Restored bool
	// Held is the largest bound granted to each region, and 0 for other members' regions.
	Held []sim.Time
	// Early is the number of buffered messages of a future epoch.
	Early int
	// Reason is the cause of the stage Wrecked.
	Reason string
}

// Status returns a snapshot that shares no memory with the agent.
func (a *Agent) Status() AgentStatus {
	s := a.assignment
	if s == nil {
		return AgentStatus{Stage: Idle, Early: len(a.early)}
	}
	return AgentStatus{
		Stage: s.displayStage(), Job: s.job.ID, Epoch: s.epoch, Member: s.me, Recorder: s.job.Recorder,
		Term: s.term, Coordinator: s.coordinator,
		Sent: append([]uint64(nil), s.sent...), Received: append([]uint64(nil), s.received...), Observed: s.status.Observed,
		Save: s.checkpoint.number, SaveAt: s.checkpoint.at, SaveOpen: s.checkpoint.open, Restored: s.restored,
		Cut: s.cut.number, CutAt: s.cut.at, Held: append([]sim.Time(nil), s.held...), Early: len(a.early), Reason: s.reason,
	}
}
