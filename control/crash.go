package control

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/spoken"
	"github.com/simnode/simnode/internal/team"
	"github.com/simnode/simnode/sim"
)

// A job's code can end the process of a member, and would then end that of each node to which the
// job moves. If the process leaves a trace, a team.Crash fails the job at once. If it leaves none,
// the coordinator goes by the point at which the members die.

// crash fails the job that has ended a node's process. If the loss of that node has failed the job
// already, it adds the cause.
func (s *State) crash(c *team.Crash) error {
	j, err := s.find(c.Job)
	switch {
	case err != nil:
		return err
	case j.Submitted != c.Submitted || j.Team.Resumed != c.Resumed:
		return fmt.Errorf("the crash concerns an earlier attempt at %s", j.ID)
	case j.Phase == Done || j.Team.Crashed:
		return fmt.Errorf("%s is already %s", j.ID, j.Phase)
	}
	reason := fmt.Sprintf("%s ended the process of a node: %s", j.ID, c.Cause)
	if j.Phase == Failed {
		reason += "; " + j.Reason
	} else {
		s.Outcomes.add(OutcomeFailed)
	}
	j.Phase, j.Reason = Failed, reason
	j.Team.Crashed = true
	s.put(j)
	return nil
}

// inSetup is the point of a member that dies before the run has begun or resumed.
const inSetup sim.Time = -1

// deaths describes the latest epochs in a row that lost members at one point of the run.
type deaths struct {
	// from and to bound the point: all events before from had run, and none after to.
	from, to sim.Time
	// count is the number of epochs, and epoch is the last of them.
	count int
	epoch uint64
	// earlier names the nodes that the epoch before the last one has lost.
	earlier, latest []string
}

// noteDeaths adds the epoch that is rolling back to c.deaths, if its loss may be the job's work.
func (c *conductor) noteDeaths() {
	r, was := c.run, c.deaths
	now := deaths{from: inSetup, to: inSetup, count: 1, epoch: r.job.Epoch}
	for i := range r.members {
		m := &r.members[i]
		if m.lost && !r.rollback.excludes(Node{Name: m.name, Boot: m.boot}) {
			now.latest = append(now.latest, m.name)
		}
	}
	if r.solver != nil {
		now.from = min(r.reached(), r.solver.MaxGiven())
		now.to = r.solver.MaxGiven()
	}
	isUnknown := r.solver == nil && r.job.Epoch <= c.inherited
	wasIdle := r.solver != nil && (r.job.Phase == Paused || r.atFence() || r.atHold())
	switch {
	case len(now.latest) == 0 || isUnknown || wasIdle:
		return
	case was.epoch == now.epoch:
		c.deaths.latest = now.latest // a further member may be lost during the rollback
		return
	case was.count > 0 && now.from <= was.to && was.from <= now.to:
		now.from, now.to = max(now.from, was.from), min(now.to, was.to)
		now.count, now.earlier = was.count+1, was.latest
	}
	c.deaths = now
}

// recoverRun advances the recovery of a job that has lost members.
func (c *conductor) recoverRun() {
	if !c.withholdNodes() {
		c.recover(c.run.job, &c.run.rollback, c.absent)
	}
}

// withholdNodes reports whether a job that is rolling back must not get further nodes. That is so
// while the nodes are down that it has lost in two epochs at the same point. Ordinary losses rarely
// look like that, and a restart ends the wait. If none comes, the job gives up.
func (c *conductor) withholdNodes() bool {
	if c.cfg.Disposable {
		return false
	}
	c.noteDeaths()
	r, d := c.run, &c.deaths
	if d.epoch != r.job.Epoch || d.count < 2 {
		return false
	}
	// A checkpoint before the point resets Job.Fruitless, but brings the job no further.
	isEndless := d.count > c.cfg.MostRecoveries
	if !isEndless && !(c.hasDown(d.earlier) && c.hasDown(d.latest)) {
		return false
	}
	point := "in its setup"
	if d.from != inSetup {
		point = fmt.Sprintf("at or soon after %v", spoken.Time(d.from))
	}
	r.rollback.lacks = fmt.Sprintf("%s has lost a node %d times in a row %s (%s, and then %s): "+
		"its model may end their processes, as os.Exit does; see the nodes' output",
		r.job.ID, d.count, point, listed(d.earlier, ", "), listed(d.latest, ", "))
	if isEndless || c.clock.now-r.rollback.since >= c.cfg.StopWait {
		c.giveUp(r.rollback.lacks)
	}
	return true
}

// hasDown reports whether any of the named nodes has no live process.
func (c *conductor) hasDown(names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		i := named(c.nodes, name)
		return i < 0 || !c.nodes[i].Alive
	})
}
