package control

import (
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/sim"
)

// Only a job with one member speculates. So the schedule gives one node to a job that is told to
// speculate, or whose lookaheads have turned out to be sparse. Ordinary handovers move it.

// KeepsToOneNode reports whether the job has only one node, in order to speculate there.
func (j *Job) KeepsToOneNode() bool { return j.wantsOneNode() && j.needsNodesFor() == "" }

func (j *Job) wantsOneNode() bool {
	isTold := j.Spec.Sync == lbts.Speculative.String() && j.Pace == 0
	return !j.Spec.Sweep && j.RegionLimit() > 1 && (isTold || j.Team.IsSparse)
}

// needsNodesFor names what keeps the job from running on one node, or returns "".
func (j *Job) needsNodesFor() string {
	switch {
	case j.Team.IsLarge || j.Team.Fits > 0:
		return "its state needs the memory of several nodes"
	case len(Labels(j.Apart)) > 0:
		return "some of its regions are tied to the labels of nodes"
	}
	return ""
}

// OneNodeNote says that the job has one node in order to speculate, or why it cannot. It is empty if
// the job has no reason to.
func (j *Job) OneNodeNote() string {
	switch reason := j.needsNodesFor(); {
	case !j.wantsOneNode() || (reason == "") != (len(j.Members) == 1):
		return ""
	case reason != "":
		return "the job runs conservatively, because only a single node can speculate, and " + reason
	case j.Team.IsSparse:
		return "the job uses the cores of one node, because a lookahead holds too little work for several; " +
			"--sync conservative keeps a job on its nodes"
	}
	return "the job uses the cores of one node, because only a single node can speculate"
}

// stint is the start of the time over which the coordinator judges whether a job suits one node.
type stint struct {
	isBegun bool
	at      time.Duration
	floor   sim.Time
	before  choice.Period
	// assessing is the last proposal of a verdict.
	assessing proposal
}

// choosesNodes reports whether the job's number of nodes may follow its lookaheads now.
func (r *run) choosesNodes() bool {
	j := r.job
	sync, _ := lbts.ParseSync(j.Spec.Sync) // both were checked at submission
	policy, _ := loadbalance.ParsePolicy(j.Spec.Balance)
	mayMove := sync == lbts.Auto && policy.Mode != loadbalance.Off && j.needsNodesFor() == ""
	isFree := j.Phase == Running && j.Pace == 0 && !r.steered
	return mayMove && isFree && (j.Team.IsSparse || len(r.members) > 1) && r.members[0].status.Speculated.Promising
}

// earlyShare is the part of a stint after which a job may already prove far too sparse.
const earlyShare = 10

// assessNodes runs on each tick. After each stint, it logs whether the job is sparse, if that has
// changed. A stint outlasts several handovers, so that these take a small share of the time.
func (c *conductor) assessNodes() {
	r, s := c.run, &c.run.stint
	if !r.choosesNodes() {
		s.isBegun = false
		return
	}
	took := c.clock.now - s.at - r.job.growthPause()
	if r.step != stepRunning || (s.isBegun && took < c.cfg.Stint/earlyShare) {
		return
	}
	floor := min(r.solver.Floor(), r.shape.End)
	if s.isBegun {
		measured := c.measureStint(floor)
		if isUrgent := !r.job.Team.IsSparse && measured.IsFarTooSparse(); took < c.cfg.Stint && !isUrgent {
			return
		}
		c.judgeStint(measured, floor)
	}
	s.isBegun, s.at = true, c.clock.now
	s.floor, s.before = floor, r.countsSince(choice.Period{})
}

// measureStint returns the zero value, which calls for no move, if the floor has not risen.
func (c *conductor) measureStint(floor sim.Time) choice.Stint {
	r, s := c.run, &c.run.stint
	covered := floor.Sub(s.floor)
	if covered <= 0 {
		return choice.Stint{}
	}
	return choice.Stint{
		Work: r.periodSince(s.before, covered).Work, Took: c.clock.now - s.at,
		Workers: r.members[r.job.Recorder].workers, Rest: float64(r.shape.End.Sub(floor)) / float64(covered),
	}
}

func (c *conductor) judgeStint(measured choice.Stint, floor sim.Time) {
	r := c.run
	verdict := &team.Assess{Job: r.job.ID, Epoch: r.job.Epoch}
	switch isSparse := r.job.Team.IsSparse; {
	case !isSparse && measured.SuitsOneNode():
		verdict.IsSparse = true
		verdict.IsLarge = !r.all(func(m *member) bool { return !m.status.Speculated.Crowded })
		c.note(Info, "a lookahead holds too little work for several nodes", "job", r.job.ID)
	case isSparse && measured.SuitsSeveralNodes():
		c.note(Info, "a lookahead holds enough work for several nodes again", "job", r.job.ID)
	default:
		return
	}
	what := fmt.Sprintf("assess/%s/%d/%d", r.job.ID, r.job.Epoch, floor)
	c.proposeBy(&r.stint.assessing, what, Command{Team: &team.Command{Assess: verdict}})
}

func (s *State) assess(c *team.Assess) error {
	j, err := s.inEpoch(c.Job, c.Epoch, "a measure of its lookaheads")
	if err == nil {
		j.Team.IsSparse, j.Team.IsLarge = c.IsSparse, j.Team.IsLarge || c.IsLarge
		s.put(j)
	}
	return err
}
