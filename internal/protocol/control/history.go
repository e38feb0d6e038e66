package control

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/protocol/team"
)

// However a job ends, it is kept with its result and its checkpoints until it is deleted or
// expires. Nothing else removes a job: a cluster that has no room refuses new ones. The job's
// bundle moves from the state to the nodes' disks, and must be uploaded again before the job
// resumes.

// ends reports whether a job has ended between its old state, was, and its new state, now.
func ends(was, now *Job) bool {
	return was != nil && now != nil && !was.Phase.Ended() && now.Phase.Ended()
}

// mayRun reports whether the job has not ended, or can be resumed.
func (j *Job) mayRun() bool { return !j.Phase.Ended() || j.Team.IsResumable() }

// retire notes that cmd has just ended a job: it sets until when the job is kept, and whether the
// job can be resumed.
func (s *State) retire(id string, cmd *Command) {
	j := *s.Job(id)
	if !cmd.Unordered {
		j.EndOrder = s.Applied + 1
	}
	// A job whose results could not be computed is Done, but has failed in the eyes of users.
	failed := j.Phase == Failed || (cmd.End != nil && cmd.End.Outcome == OutcomeFailed)
	if cmd.Before12 {
		s.retireBefore12(&j, failed, cmd.At)
		return
	}
	if s.Team.KeepEnded > 0 {
		j.startKeeping(s.Team.KeepEnded, cmd)
	}
	if j.Spec.Sweep {
		j.Team.Closed = j.Outcome() == OutcomeDone
	} else {
		j.Team.Closed = len(j.Spec.Participants) > 0 && !failed
	}
	if j.Team.Closed {
		j.Rows = nil
	}
	s.put(&j)
	s.dropGates()
}

// keepEnded sets the time for which jobs are kept, and recomputes from it when each ended job
// expires.
func (s *State) keepEnded(c *team.KeepEnded, cmd *Command) {
	was := s.Team.KeepEnded
	s.Team.KeepEnded = c.Millis
	if cmd.Before12 {
		return
	}
	s.Jobs = slices.Clone(s.Jobs)
	for i, j := range s.Jobs {
		if !j.Phase.Ended() {
			continue
		}
		dated := *j
		switch {
		case !j.Team.IsKept(): // an earlier release did not keep what the job would need to continue
			dated.Team.Closed = true
			dated.startKeeping(c.Millis, cmd)
		case cmd.Before13:
			continue
		case j.Team.EndedAt == 0:
			dated.adoptDate(was, cmd.At)
			dated.Team.KeepFor(c.Millis)
		default:
			dated.Team.KeepFor(c.Millis)
		}
		s.Jobs[i] = &dated
	}
}

// startKeeping keeps an ended job for so many milliseconds from the time of cmd.
func (j *Job) startKeeping(millis int64, cmd *Command) {
	j.Team.KeptUntil = cmd.At + millis
	if !cmd.Before13 {
		j.Team.EndedAt = cmd.At
	}
}

// dropEndedBundle drops a bundle, unless a job has come to need it or is uploading it again.
func (s *State) dropEndedBundle(hash string) error {
	isNeeded := slices.ContainsFunc(s.Jobs, func(j *Job) bool { return j.Bundle == hash && !j.Phase.Ended() })
	if b := s.Bundle(hash); isNeeded || (b != nil && !b.Complete) {
		return fmt.Errorf("bundle %s is in use", short(hash))
	}
	s.dropBundle(hash)
	return nil
}

// endedJobs returns the jobs that will not run again, by EndOrder and then in order of submission.
func (s *State) endedJobs() []*Job {
	ended := slices.DeleteFunc(slices.Clone(s.Jobs), (*Job).mayRun)
	slices.SortStableFunc(ended, func(a, b *Job) int { return cmp.Compare(a.EndOrder, b.EndOrder) })
	return ended
}

// expire deletes a job whose time is over at the time of the command.
func (s *State) expire(c *team.Expire, cmd *Command) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	if !j.Team.IsKept() || cmd.At < j.Team.KeptUntil {
		return fmt.Errorf("%s is not an ended job whose time is over", j.ID)
	}
	if cmd.Before12 {
		s.expireBefore12(j)
		return nil
	}
	return s.delete(&team.Delete{Job: j.ID})
}

func (s *State) delete(c *team.Delete) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	if !j.Phase.Ended() {
		return fmt.Errorf("%s is %s and cannot be deleted; simnode stop %[1]s ends it", j.ID, j.Status())
	}
	s.Jobs = slices.DeleteFunc(slices.Clone(s.Jobs), func(x *Job) bool { return x.ID == j.ID })
	if j.Team.IsKept() && !s.neededBundles()[j.Bundle] {
		s.dropBundle(j.Bundle)
	}
	return nil
}

// checkQueue returns an error if no further job may be unfinished.
func (s *State) checkQueue() error {
	if n := count(s.Jobs, func(j *Job) bool { return !j.Phase.Ended() }); n >= MaxJobs {
		return fmt.Errorf("the queue is full (%d jobs are unfinished): stop one, or try again later", n)
	}
	return nil
}

// checkRoom returns an error if the jobs that have ended leave no room in the state for a new one.
func (s *State) checkRoom() error {
	sizes := make(map[string]int, len(s.Bundles)) // looked up, never iterated
	for _, b := range s.Bundles {
		sizes[b.Hash] = b.Size
	}
	var ended []team.Stored
	total := 0
	for _, j := range s.Jobs {
		if !j.Phase.Ended() {
			continue
		}
		size := len(j.Result) + len(j.Sample) + sizes[j.Bundle]
		delete(sizes, j.Bundle) // jobs share a bundle
		total += size
		ended = append(ended, team.Stored{Job: j.ID, Owner: j.User, Bytes: int64(size)})
	}
	if len(s.Jobs) < maxListedJobs && total < maxEndedBytes {
		return nil
	}
	return fmt.Errorf("the cluster's log is full: it holds at most %d jobs, and %d MiB of the scenarios "+
		"and summaries of those that have ended: %s", maxListedJobs, maxEndedBytes>>20, team.WhoStores(ended))
}
