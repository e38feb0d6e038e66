package control

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/protocol/team"
)

// SetAside is the command that takes the nodes from a job which cannot continue at present. The job
// is suspended at its newest checkpoint, and a sweep with its rows. If it is stopping, it ends
// without results instead.
type SetAside struct {
	Job   string `json:"job"`
	Epoch uint64 `json:"epoch"`
	// Cause is LacksNodes, Blocked or team.OtherProgram.
	Cause  Cause  `json:"cause"`
	Reason string `json:"reason"`
	// Excluded is appended to Job.Excluded.
	Excluded []string `json:"excluded,omitempty"`
	// Damaged is appended to Job.Damaged.
	Damaged []Damage `json:"damaged,omitempty"`
}

func (c *SetAside) check() error {
	if !c.Cause.setsAside() {
		return fmt.Errorf("a job cannot be set aside with the cause %.40q", c.Cause)
	}
	return cmp.Or(
		checkText("job", c.Job, 1, 64),
		checkText("reason", c.Reason, 1, maxText),
		checkFindings(c.Excluded, c.Damaged))
}

func (c Cause) setsAside() bool { return c == LacksNodes || c == Blocked || c == team.OtherProgram }

func (s *State) setAside(c *SetAside) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	if j.Epoch != c.Epoch {
		return fmt.Errorf("%s is in epoch %d, not %d: it cannot be suspended", j.ID, j.Epoch, c.Epoch)
	}
	switch {
	case c.Cause == team.OtherProgram && j.wantsNodes():
	case j.Phase == Initialising, j.Phase == Suspended, j.Phase.Ended(), c.Cause == team.OtherProgram:
		return fmt.Errorf("%s is %s: it cannot be suspended", j.ID, j.Phase)
	case j.Phase == Stopping:
		j.Phase = Done
		j.Reason = cmp.Or(j.Explanation(), "stopped") + ", without results: " + c.Reason
		s.Outcomes.add(j.Outcome())
		s.put(j)
		return nil
	}
	if j.Phase == Running || j.Cause == Outranked || c.Cause == team.OtherProgram {
		j.Cause = c.Cause
	} else {
		j.Cause = Blocked // a user has halted the job, so it must not resume by itself
	}
	j.Phase = Suspended
	j.Away = true
	j.By = c.Reason
	j.Excluded = appendBounded(j.Excluded, maxExcluded, c.Excluded...)
	j.Damaged = appendBounded(j.Damaged, maxDamaged, c.Damaged...)
	s.put(j)
	return nil
}

// takeUp returns a job that was set aside to the queue. At a user's request, every node gets
// another chance.
func (j *Job) takeUp(byUser bool) {
	j.Phase = Running
	j.Cause = ""
	j.By = ""
	if byUser {
		j.Excluded = nil
		j.Fruitless = 0
	}
}

// hasWorkToKeep reports whether the job has a checkpoint that would be lost if the job failed.
func (c *conductor) hasWorkToKeep(job *Job) bool {
	newest := job.Newest()
	return newest != nil && !job.Origin(newest) && !c.cfg.Disposable
}

// setAside returns the command that sets a job aside, with what its rollback has found out.
func (c *conductor) setAside(job *Job, l *rollback, cause Cause, reason string) Command {
	reason = reason[:min(len(reason), maxText/2)]
	if text := "the job gives up its nodes and keeps its checkpoints: " + reason; c.waiting != text {
		c.waiting = text
		c.note(Alarm, text, "job", job.ID)
	}
	return Command{SetAside: &SetAside{
		Job: job.ID, Epoch: job.Epoch, Cause: cause, Reason: reason,
		Excluded: l.excluded, Damaged: l.damaged,
	}}
}

// giveUp ends the epoch for a reason that an operator may be able to remove. The job is suspended
// if it has work to keep, and fails otherwise.
func (c *conductor) giveUp(reason string) {
	r := c.run
	if !c.hasWorkToKeep(r.job) {
		c.fail(reason)
	} else if r.step != stepEnding {
		r.end = c.setAside(r.job, &r.rollback, Blocked, reason)
		r.step = stepEnding
	}
}

// firstRecoverable returns the first job that was set aside for lack of nodes, and that has what it
// needs among nodes. It returns nil if there is none.
func firstRecoverable(jobs []*Job, nodes []Node) *Job {
	i := slices.IndexFunc(jobs, func(j *Job) bool {
		if j.Cause != LacksNodes {
			return false
		}
		_, missing := planRecovery(j, pool{there: nodes}, nil, holderWait{})
		return missing == nil || missing.permanent
	})
	if i < 0 {
		return nil
	}
	return jobs[i]
}
