package control

import (
	"cmp"
	"slices"
)

// ends reports whether a job has ended between its old state, was, and its new state, now.
func ends(was, now *Job) bool {
	return was != nil && !was.Phase.Ended() && now.Phase.Ended()
}

// retire drops the rows of a job that has just ended, and its bundle unless another job needs that
// bundle. If more than KeptJobs have ended, it also drops the jobs that ended first.
func (s *State) retire(id string, unordered bool) {
	j := *s.Job(id)
	j.Rows = nil
	if !unordered {
		j.EndOrder = s.Applied + 1
	}
	s.put(&j)
	s.dropGates()
	if !s.needed(j.Bundle) {
		s.dropBundle(j.Bundle)
	}
	ended := s.endedJobs()
	dropped := ended[:max(len(ended)-KeptJobs, 0)]
	s.Jobs = slices.DeleteFunc(s.Jobs, func(x *Job) bool { return slices.Contains(dropped, x) })
}

// endedJobs returns the jobs that have ended, by EndOrder and then in order of submission.
func (s *State) endedJobs() []*Job {
	ended := slices.DeleteFunc(slices.Clone(s.Jobs), func(j *Job) bool { return !j.Phase.Ended() })
	slices.SortStableFunc(ended, func(a, b *Job) int { return cmp.Compare(a.EndOrder, b.EndOrder) })
	return ended
}
