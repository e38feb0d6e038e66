package control

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/sim"
)

// watch runs on each tick. It repeats unanswered requests, pings members, detects silent, lost or
// unhealthy members and a stalled run, and decides whether a handover is due.
func (c *conductor) watch() {
	r := c.run
	if r.step == stepEnding {
		return
	}
	if c.clock.now-r.asked >= c.cfg.AskEvery {
		c.ask()
	}
	for i := range r.members {
		c.watchMember(i)
		if r.step == stepEnding {
			return
		}
	}
	c.watchHealth()
	c.watchMovers()
	c.watchStall()
	c.watchFloor()
	c.watchStep()
}

func (c *conductor) watchMember(i int) {
	r := c.run
	m := &r.members[i]
	silent := c.clock.now - m.lastHeard
	if c.clock.now-max(m.lastHeard, m.pinged) >= c.cfg.PingEvery {
		m.pinged = c.clock.now
		c.send(i, &Ping{c.header()})
	}
	if m.lost {
		return
	}
	if silent >= c.cfg.GoneAfter || (silent >= c.cfg.LostAfter && c.dead(m)) {
		c.lose(i, c.lossReason(m, silent))
		return
	}
	if silent >= c.cfg.SilentAfter && !m.silenceWarned {
		m.silenceWarned = true
		c.note(Warn, fmt.Sprintf("node %s has been silent for %v", m.name, silent.Round(100*time.Millisecond)),
			"job", r.job.ID, "said", m.lastMessage(), "awaited", c.awaited().String())
	}
}

// dead reports whether gossip suspects a member's process or no longer lists it. It returns false
// until the first Members input.
func (c *conductor) dead(m *member) bool {
	alive := func(n Node) bool { return n.Name == m.name && n.Boot == m.boot && n.Alive }
	return c.haveGossip && !slices.ContainsFunc(c.nodes, alive)
}

func (c *conductor) lossReason(m *member, silent time.Duration) string {
	r := c.run
	ago := silent.Round(100 * time.Millisecond)
	when := fmt.Sprintf("was last heard from %v ago", ago)
	if !m.everHeard {
		when = fmt.Sprintf("was never heard from in the %v since node %s became coordinator", ago, c.self)
	}
	return fmt.Sprintf("node %s of %s %s", m.name, r.job.ID, when) + diagnosis.LostMark
}

func (m *member) lastMessage() string {
	if !m.everHeard {
		return "nothing"
	}
	said := kindName(m.lastKind)
	if m.lastKind == kindPong && m.busy != "" {
		said += " (" + m.busy + ")"
	}
	return said
}

// watchFloor warns, once for each stall, if the floor has not advanced for five times
// Config.SilentAfter although the run is not being held back.
func (c *conductor) watchFloor() {
	r := c.run
	if r.step == stepRunning && r.awaitedParticipants() != "" {
		r.floorSince = c.clock.now // the wait for a participant is no fault of the regions
	}
	if r.step != stepRunning || r.withholding || r.atHold() || r.floorWarned || c.clock.now-r.floorSince < 5*c.cfg.SilentAfter {
		return
	}
	r.floorWarned = true
	fields := []string{"job", r.job.ID, "awaited", c.awaited().String()}
	var absent []string
	for _, a := range r.solver.Absent(uint64(max(c.clock.now-c.cfg.SilentAfter, 0) / time.Millisecond)) {
		if absent = append(absent, a.String()); len(absent) == maxListed {
			break
		}
	}
	lines := strings.SplitN(r.solver.Describe(), "\n", maxListed+2)
	fields = append(fields, "absent", strings.Join(absent, "; "), "solver", strings.Join(lines[:min(len(lines)-1, maxListed+1)], "\n"))
	c.note(Warn, fmt.Sprintf("no region has passed %v for %v", r.floor, (c.clock.now-r.floorSince).Round(100*time.Millisecond)), fields...)
}

// watchStep warns once if the job has waited a long time for the same answers, for a backlog to
// clear, or for participants. It ignores pauses, and leaves the wait for reports to watchFloor.
func (c *conductor) watchStep() {
	r := c.run
	at := string(r.step)
	if r.step == stepRunning {
		at = ""
		if r.withholding && r.job.Phase != Paused {
			at = "backlog"
		} else if who := r.awaitedParticipants(); who != "" && !r.withholding {
			at = fmt.Sprint(who, r.fence())
		}
	}
	if at != r.waiting {
		r.waiting = at
		r.waitingSince = c.clock.now
		r.waitingWarned = false
	}
	long := c.clock.now - r.waitingSince
	if at == "" || r.waitingWarned || long < 5*c.cfg.SilentAfter {
		return
	}
	r.waitingWarned = true
	c.note(Warn, fmt.Sprintf("%s has waited for %v", r.job.ID, long.Round(100*time.Millisecond)), "job", r.job.ID, "awaited", c.awaited().String())
}

// maxListed limits the length of the lists in a note.
const maxListed = 16

// floorHolders describes the regions that hold the floor back.
func (r *run) floorHolders() (list []string) {
	floor := r.solver.Floor()
	for region, m := range r.job.Owner {
		if floor < sim.Never && r.solver.Effective(region) == floor && len(list) <= maxListed {
			list = append(list, fmt.Sprintf("region %d of node %s at %v with a bound of %v", region, r.members[m].name, floor, r.solver.Given(region)))
		}
	}
	return list
}

func kindName(kind byte) string {
	names := [...]string{
		kindAssume: "Assume", kindSettle: "Settle", kindGrants: "Grants", kindCut: "Cut", kindFloor: "Floor", kindFinish: "Finish", kindPing: "Ping",
		kindFrozen: "Frozen", kindFull: "Full", kindReport: "Report", kindCutDone: "CutDone", kindRecorded: "Recorded", kindBroken: "Broken", kindPong: "Pong",
		kindBatch: "Batch", kindParcel: "Parcel", kindObserved: "Observed", kindFinal: "Final",
		kindRetrieve: "Retrieve", kindAbandon: "Abandon", kindRetrieved: "Retrieved", kindUnfit: "Unfit", kindStored: "Stored", kindRestored: "Restored",
		kindSurvey: "Survey", kindSurveyed: "Surveyed", kindWindow: "Window", kindEnvelope: "Envelope",
		kindRelease: "Release", kindRollCall: "RollCall",
	}
	if int(kind) < len(names) {
		return names[kind]
	}
	return ""
}

// CoordinatorStatus is a snapshot of what a Coordinator knows of one run.
type CoordinatorStatus struct {
	Leading bool
	Term    uint64
	// Job is the ID of the job being coordinated, or empty.
	Job string
	// Epoch is the epoch of the job being coordinated, or 0.
	Epoch uint64
	// Running is set once the solver has started. Floor, Cap, Limit and End are valid only then.
	Running bool
	// Floor is the time before which all events have run. Cap is the next cut, stop time or end.
	// Limit is the time that bounds may not exceed at present. End is the end time of the run.
	Floor, Cap, Limit, End sim.Time
	// Done is the share of the run that lies before Floor.
	Done float64
	// Cut is the number of the last cut started, and CutAt is its time.
	Cut   uint64
	CutAt sim.Time
	// Braked is set while a pause, a suspension, a handover or a backlog withholds grants. Halted
	// is set if the run was stopped and ends at Cap.
	Braked, Halted bool
	Failure        *Failure
	// Finish describes how the run ends. It is nil until the run is ending.
	Finish *Finish
	// Saving is the number of the checkpoint in progress, or 0, and SavingAt is its time.
	Saving   uint64
	SavingAt sim.Time
	// HandingOver is set while the run is held at a cut for a handover.
	HandingOver bool
	// Unsaved describes the last abandoned checkpoint, until a later one is committed.
	Unsaved string
	// Awaited describes what the job is waiting for, and from which nodes.
	Awaited string
	// Wait is Awaited for users. It is zero for the normal waits of a running job.
	Wait diagnosis.Reason
	// Lacks says which nodes a recovery is waiting for, and why. It is empty if there are none.
	Lacks   string
	Members []MemberStatus
	// Regions is indexed like Job.Owner. It is empty unless Running is set.
	Regions []RegionStatus
	Load    LoadStatus
}

// MemberStatus is what a Coordinator knows of a member.
type MemberStatus struct {
	Name string
	// Silent is the time since the member's last message.
	Silent time.Duration
	// Said names the kind of the member's last message, with its activity if that was a Pong.
	Said string
	// Events and Observed are the numbers of events handled and observation frames sent, as last
	// reported.
	Events, Observed uint64
	Backlog          bool
}

// RegionStatus is what a Coordinator knows of a region.
type RegionStatus struct {
	Member int
	// Effective is the earliest time among the region's next event and the events in flight to it.
	// Given is the largest bound granted to it.
	Effective, Given sim.Time
}

// Status is StatusOf the run that has had its nodes longest.
func (c *Coordinator) Status() CoordinatorStatus { return c.StatusOf(c.firstRun()) }

// StatusOf returns a snapshot that shares no mutable state with the coordinator.
func (c *Coordinator) StatusOf(job string) CoordinatorStatus {
	if j := c.find(job); j != nil && j.run != nil {
		return j.status()
	}
	return CoordinatorStatus{Leading: c.leading, Term: c.term}
}

func (c *conductor) status() CoordinatorStatus {
	s := CoordinatorStatus{Leading: c.leading, Term: c.term}
	r := c.run
	s.Job = r.job.ID
	s.Epoch = r.job.Epoch
	awaited := c.awaited()
	s.Awaited = awaited.String()
	s.Wait = diagnosis.Reason{Text: awaited.forUsers(), Cause: awaited.cause}
	s.Lacks = r.rollback.lacks
	s.Cut = r.cut
	s.CutAt = r.cutAt
	s.Braked = r.withholding
	s.Halted = r.stopping
	s.Failure = r.failure
	s.Finish = r.finish
	s.HandingOver = r.heldForHandover()
	if o := r.checkpoints.open; o != nil {
		s.Saving, s.SavingAt = o.number, o.at
	}
	if u := &c.abandoned; u.why != "" {
		s.Unsaved = fmt.Sprintf("checkpoint %d was abandoned: %s", u.number, u.why)
	}
	for i := range r.members {
		m := &r.members[i]
		s.Members = append(s.Members, MemberStatus{m.name, c.clock.now - m.lastHeard, m.lastMessage(), m.status.Events, m.status.Observed, m.status.Backlog})
	}
	if r.solver == nil {
		return s
	}
	s.Running, s.Load = true, r.balance.status()
	s.Floor = min(r.reached(), r.shape.End)
	s.Cap = r.cap
	s.Limit = r.limit
	s.End = r.shape.End
	s.Done = r.shape.Clock.Done(0, s.Floor, s.End)
	for region, m := range r.job.Owner {
		s.Regions = append(s.Regions, RegionStatus{m, r.solver.Effective(region), r.solver.Given(region)})
	}
	return s
}
