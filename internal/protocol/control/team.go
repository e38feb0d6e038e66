package control

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/protocol/team"
)

// This file holds the rules by which the log lets jobs share the nodes. The schedule follows the
// same rules, so the log refuses only a proposal that is out of date.

// Nodes returns the nodes that the job has: the members of an active run, or those of an active
// sweep.
func (j *Job) Nodes() []string {
	switch {
	case !j.Active():
		return nil
	case j.Spec.Sweep:
		return j.Team.Nodes
	}
	return j.Members
}

// JobOn returns the job that has a node, or nil.
func (s *State) JobOn(node string) *Job {
	for _, j := range s.Jobs {
		if slices.Contains(j.Nodes(), node) {
			return j
		}
	}
	return nil
}

// heldNodes returns the job that has each node. The map must not be iterated.
func (s *State) heldNodes() map[string]*Job {
	held := map[string]*Job{}
	for _, j := range s.Jobs {
		for _, node := range j.Nodes() {
			held[node] = j
		}
	}
	return held
}

// allotNodes returns an error unless j may have these nodes in place of its present ones. Otherwise
// it copies the fields of the command's Turn into j.
func (s *State) allotNodes(j *Job, nodes []string, turn *team.Turn) error {
	if !j.Active() && !j.Waiting() {
		return fmt.Errorf("%s is %s: it cannot have nodes", j.ID, j.Phase)
	}
	held := s.heldNodes()
	for _, node := range nodes {
		if other := held[node]; other != nil && other.ID != j.ID {
			return fmt.Errorf("%s cannot have node %s, which %s has", j.ID, node, other.ID)
		}
	}
	owned := len(nodes)
	for _, other := range s.Jobs {
		if other.User == j.User && other.ID != j.ID {
			owned += len(other.Nodes())
		}
	}
	if limit := s.Team.Policy.Of(j.User).Nodes; limit > 0 && owned > limit && len(nodes) > len(j.Nodes()) {
		return fmt.Errorf("%s cannot have %d nodes: the limit for %s is %d", j.ID, len(nodes), team.Name(j.User), limit)
	}
	if !j.Active() {
		j.Team.Passed, j.Team.Pays = turn.Passed, turn.Pays
	}
	return nil
}

// admit returns an error if the limits of its owner refuse a new job.
func (s *State) admit(j *Job) error {
	queued := count(s.Jobs, func(other *Job) bool { return other.User == j.User && other.Waiting() })
	return s.Team.Policy.Of(j.User).Admit(j.User, j.leastNodes(), j.Spec.Priority, queued)
}

// applyTeam executes a command whose operation is Team.
func (s *State) applyTeam(cmd *Command) (job string, err error) {
	c := cmd.Team
	switch {
	case c.SetLimits != nil:
		s.Team.Policy, err = s.Team.Policy.With(c.SetLimits)
		return "", err
	case c.Protect != nil:
		s.Team.Policy.OwnersOnly = c.Protect.On
		return "", nil
	case c.MoveCopy != nil:
		return c.MoveCopy.Job, s.moveCopy(c.MoveCopy)
	case c.Outgrow != nil:
		return c.Outgrow.Job, s.outgrow(c.Outgrow)
	case c.Assess != nil:
		return c.Assess.Job, s.assess(c.Assess)
	case c.Charge != nil:
		return c.Charge.Job, s.charge(c.Charge, cmd.At)
	case c.Swept != nil:
		return c.Swept.Job, s.swept(c.Swept)
	case c.Form != nil:
		s.Team.Formed = true
		return "", nil
	case c.KeepEnded != nil:
		s.keepEnded(c.KeepEnded, cmd)
		return "", nil
	case c.Expire != nil:
		return c.Expire.Job, s.expire(c.Expire, cmd)
	case c.Delete != nil:
		return c.Delete.Job, s.delete(c.Delete)
	case c.DropBundle != nil:
		return "", s.dropEndedBundle(c.DropBundle.Hash)
	case c.Crash != nil:
		return c.Crash.Job, s.crash(c.Crash)
	}
	return c.Need.Job, s.need(c.Need)
}

func (s *State) swept(c *team.Swept) error {
	j, err := s.find(c.Job)
	if err == nil {
		j.Team.Swept = c.Done
		s.put(j)
	}
	return err
}

// charge logs a job's account, and shows it to the history. The history uses the job's time only if
// the job has run from its start to its end, and has repeated nothing.
func (s *State) charge(c *team.Charge, at int64) error {
	j, err := s.find(c.Job)
	if err != nil || c.Account.Millis < j.Spent {
		return err
	}
	used := max(c.Account.NodeMillis-j.Team.Account.NodeMillis, 0)
	j.Spent, j.Team.Account = c.Account.Millis, c.Account
	j.Team.ChargedAt, j.Team.Pays = at, c.Pays
	s.put(j)
	record := team.Record{Job: j.ID, Study: j.Team.Study, Account: c.Account}
	record.Unfinished = j.Outcome() != OutcomeDone || j.From != nil || j.Recoveries > 0
	s.Team.History = s.Team.History.With(record)
	s.Team.Usage = s.Team.Usage.With(j.User, used, at)
	for i, other := range s.Jobs {
		if use := s.Team.Usage.Owners[other.User]; use != other.Team.OwnerUse && !other.Phase.Ended() {
			ranked := *other
			ranked.Team.OwnerUse = use
			s.Jobs[i] = &ranked // put has cloned the list
		}
	}
	return nil
}

// outgrow takes the nodes away from a run that needs more nodes for its memory.
func (s *State) outgrow(c *team.Outgrow) error {
	j, err := s.inEpoch(c.Job, c.Epoch, "a lack of memory")
	if err != nil {
		return err
	}
	if j.standing() != team.Running || c.Nodes <= len(j.Members) {
		return fmt.Errorf("%s is %s on %d nodes: it cannot wait for %d", j.ID, j.Status(), len(j.Members), c.Nodes)
	}
	j.Away = true
	j.Team.Fits = c.Nodes
	j.Team.Account.Delayed = true // the work since the checkpoint is done twice
	j.Recoveries++
	j.LastLoss = fitText(c.Reason, maxLoss)
	s.put(j)
	// A later job may have taken the nodes that it lacks, and must not keep it waiting for them.
	for _, other := range s.Jobs[slices.Index(s.Jobs, j)+1:] {
		if other.Active() && other.Spec.Priority == j.Spec.Priority {
			passer := *other
			passer.Team.Passed = appendNew(slices.Clip(other.Team.Passed), j.ID)
			s.put(&passer)
		}
	}
	return nil
}
