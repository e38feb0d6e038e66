package team

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/diagnosis"
)

// A job that cannot get its nodes does not keep the others from idle ones. But a job that passes it
// is suspended as soon as that lets it start. So no node idles, no job starves, and neither depends
// on a prediction.

// maxPassed limits Share.Passes. A job that is farther back in the queue cannot suspend the jobs
// that pass it until it has moved up.
const maxPassed = 8

// admitQueue gives the queued jobs their least numbers of nodes, as far as there are nodes.
func (s *schedule) admitQueue() {
	queue := slices.DeleteFunc(slices.Clone(s.jobs), func(j *job) bool { return j.Standing != Queued })
	s.putAwaitedFirst(queue)
	s.markLacking(queue)
	var blocked []*job
	// reasons says why jobs were blocked since the last admission. It is never iterated.
	reasons := map[demand]diagnosis.Reason{}
	for _, j := range queue {
		d := s.demandOf(j)
		if reasons[d].Text == "" {
			if s.admit(j, j.Least) {
				clear(reasons)
				continue
			}
			reasons[d] = s.whyBlocked(j)
		}
		j.Waits = reasons[d].Text
		j.Cause = reasons[d].Cause
		blocked = append(blocked, j)
	}
	for _, j := range queue {
		if len(j.Nodes) > 0 {
			j.Passes = passedBy(j, blocked)
		}
	}
}

// demand holds all that decides whether a queued job is blocked. A long queue has few of them.
type demand struct {
	owner           string
	priority, least int
	// usable identifies Claim.Usable by its memory, which like jobs share.
	usable *string
	count  int
	// passed is the job's ID if another has passed it.
	passed string
}

func (s *schedule) demandOf(j *job) demand {
	d := demand{owner: j.Owner, priority: j.Priority, least: j.Least, count: len(j.Usable)}
	if d.count > 0 {
		d.usable = &j.Usable[0]
	}
	if s.isPassed[j.ID] {
		d.passed = j.ID
	}
	return d
}

// putAwaitedFirst moves some jobs to the front of their priority: one for which others have made
// way, so that they do not take the nodes back, and the oldest large one that has been passed, so
// that owners who have used less do not take its turn. The older jobs before them move with them.
func (s *schedule) putAwaitedFirst(queue []*job) {
	isAwaited := map[string]bool{} // looked up, never iterated
	for _, j := range s.jobs {
		if j.Standing == Queued || j.Standing == Leaving {
			for _, id := range j.Passed {
				isAwaited[id] = true
			}
		}
	}
	var oldest *job
	for _, j := range queue {
		if s.isPassed[j.ID] && j.Least > 1 && (oldest == nil || j.Number < oldest.Number) {
			oldest = j
		}
	}
	for i, j := range queue {
		if !isAwaited[j.ID] && j != oldest {
			continue
		}
		j.isAwaited = true
		for _, other := range queue[:i] {
			staysBefore := other.Number < j.Number && !slices.Contains(other.Passed, j.ID)
			other.isAwaited = other.isAwaited || staysBefore
		}
	}
	slices.SortStableFunc(queue, func(a, b *job) int {
		return cmp.Or(cmp.Compare(b.Priority, a.Priority), firstIf(a.isAwaited, b.isAwaited))
	})
}

// markLacking marks the large jobs for which there are too few nodes before any other is admitted.
func (s *schedule) markLacking(queue []*job) {
	known := map[demand]bool{} // looked up, never iterated
	for _, j := range queue {
		d := s.demandOf(j)
		if _, isKnown := known[d]; !isKnown {
			isAllowed := s.room(j.Owner, 0) >= j.Least
			known[d] = j.Least > 1 && isAllowed && s.countAvailable(j, s.yielders(j)) < j.Least
		}
		j.lacksNodes = known[d]
	}
}

// passedBy lists the blocked jobs of its priority that j passes: the first that stand before it,
// and the oldest that lacks nodes. Otherwise owners who have used less would take each node that
// becomes free, and that job would never have its turn.
func passedBy(j *job, blocked []*job) (ids []string) {
	var oldest *job
	for _, other := range blocked {
		if other.Priority != j.Priority {
			continue
		}
		wasJumped := j.isAwaited && !other.isAwaited // it would take the nodes back at once
		isOwedNodes := other.place < j.place && (other.lacksNodes || !wasJumped)
		if isOwedNodes && len(ids) < maxPassed {
			ids = append(ids, other.ID)
		}
		if other.lacksNodes && other.Number < cmp.Or(oldest, j).Number {
			oldest = other
		}
	}
	if oldest != nil && !slices.Contains(ids, oldest.ID) {
		ids = append(ids, oldest.ID)
	}
	return ids
}

// admit gives a job without nodes so many, or none, and reports which. It suspends no job that it
// could spare.
func (s *schedule) admit(j *job, nodes int) bool {
	var suspended []*job
	if !s.fits(j, nodes, nil) {
		suspended = s.yielders(j)
		if !s.fits(j, nodes, suspended) {
			return false
		}
		for i := len(suspended) - 1; i >= 0; i-- {
			if rest := slices.Delete(slices.Clone(suspended), i, i+1); s.fits(j, nodes, rest) {
				suspended = rest
			}
		}
	}
	for _, other := range suspended {
		s.suspend(other, j)
	}
	s.giveWanted(j, nodes)
	for len(j.Nodes) < nodes && s.giveOne(j) {
	}
	return true
}

// yielders lists the running jobs that must make way for j, with the most expendable first.
func (s *schedule) yielders(j *job) (list []*job) {
	for _, other := range s.jobs {
		if other.Standing != Running || other.leaves() || other == j {
			continue
		}
		hasPassed := j.Standing == Queued && slices.Contains(other.Passed, j.ID)
		if other.LeftPaused || other.Priority < j.Priority || hasPassed {
			list = append(list, other)
		}
	}
	slices.SortStableFunc(list, func(a, b *job) int {
		return cmp.Or(
			firstIf(a.LeftPaused, b.LeftPaused),
			cmp.Compare(a.Priority, b.Priority),
			cmp.Compare(len(a.Nodes), len(b.Nodes)),
			cmp.Compare(b.place, a.place))
	})
	return list
}

// fits reports whether a job could have so many nodes if the jobs in gone had none.
func (s *schedule) fits(j *job, nodes int, gone []*job) bool {
	owned := s.owned[j.Owner]
	for _, other := range gone {
		if other.Owner == j.Owner {
			owned -= len(other.Nodes)
		}
	}
	return s.room(j.Owner, owned) >= nodes && s.countAvailable(j, gone) >= nodes
}

func (s *schedule) countAvailable(j *job, gone []*job) (n int) {
	for _, node := range j.Usable {
		if s.isAvailable(node) || slices.Contains(gone, cmp.Or(s.given[node], s.holder[node])) {
			n++
		}
	}
	return n
}

// suspend takes all its nodes from a job, for the sake of another.
func (s *schedule) suspend(j, other *job) {
	for _, node := range j.Nodes {
		delete(s.given, node)
		if holder := s.holder[node]; holder != nil && holder != j && !holder.leaves() {
			s.addSpare(node)
		}
	}
	s.owned[j.Owner] -= len(j.Nodes)
	j.Nodes = nil
	j.YieldsTo = other.ID
	for _, x := range s.jobs {
		x.searched = 0 // j may have been given an unheld node
	}
}

// whyBlocked says why a queued job gets no nodes.
func (s *schedule) whyBlocked(j *job) diagnosis.Reason {
	limit := s.policy.Of(j.Owner).Nodes
	if limit > 0 && j.Least > limit {
		return diagnosis.Reason{Text: fmt.Sprintf("it needs %d nodes, but the limit for %s is %d: "+
			"stop it and submit it with fewer --nodes, or have the limit raised",
			j.Least, Name(j.Owner), limit)}
	}
	if s.room(j.Owner, s.owned[j.Owner]) < j.Least {
		own := s.names(func(other *job) bool { return other.Owner == j.Owner && len(other.Nodes) > 0 })
		why := fmt.Sprintf("queued behind %s: the limit of nodes for %s is %d", own, Name(j.Owner), limit)
		return diagnosis.Reason{Text: why, Cause: diagnosis.Queued}
	}
	why := "queued behind " + s.names(func(other *job) bool { return len(other.Nodes) > 0 })
	if n := s.countAvailable(j, nil); n > 0 {
		why += fmt.Sprintf(": it needs %d nodes, and could have %d", j.Least, n)
	}
	return diagnosis.Reason{Text: why, Cause: diagnosis.Queued}
}

// awaitsHandover says why a queued job cannot start on the nodes that it is to have.
func (s *schedule) awaitsHandover(j *job) string {
	holds := func(other *job) bool {
		return slices.ContainsFunc(j.Nodes, func(node string) bool { return s.holder[node] == other })
	}
	return "waiting for " + s.names(holds) + " to give up nodes"
}

// names lists the first few jobs that match.
func (s *schedule) names(matches func(*job) bool) string {
	const most = 4
	var ids []string
	for _, j := range s.jobs {
		if !matches(j) {
			continue
		}
		if len(ids) == most {
			return strings.Join(ids, ", ") + " and others"
		}
		ids = append(ids, j.ID)
	}
	return cmp.Or(strings.Join(ids, ", "), "other jobs")
}
