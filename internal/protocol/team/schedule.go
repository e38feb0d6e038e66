package team

import (
	"cmp"
	"slices"
)

// Schedule divides the nodes among the jobs, in three steps:
//
//  1. Each active job keeps its least number of nodes, and gets others for those that it has lost.
//  2. Queued jobs get their least number, in order (admit.go).
//  3. The remaining nodes are dealt out to the jobs that can use more.
//
// The plan depends on nothing but the input, and stays the same while the jobs carry it out. So it
// need not be logged, and a new coordinator arrives at it again.
func Schedule(c Cluster) Plan {
	s := newSchedule(c)
	for _, j := range s.jobs {
		s.keepLeast(j)
	}
	for _, j := range s.jobs {
		s.replaceLost(j)
		if j.Standing == Running && !j.leaves() {
			s.giveWanted(j, min(j.Most, len(j.Nodes)+s.room(j.Owner, s.owned[j.Owner])))
		}
	}
	s.admitQueue()
	plan := Plan{shares: map[string]*Share{}, needs: map[string]string{}}
	for _, j := range s.jobs {
		plan.shares[j.ID] = &j.Share
		for _, node := range j.Nodes {
			plan.needs[node] = j.ID
		}
	}
	s.dealRest()
	s.markReady()
	return plan
}

// schedule is a plan in the making. Its maps are looked up, never iterated.
type schedule struct {
	policy Policy
	jobs   []*job
	// holder gives the job that holds a node in the log.
	holder map[string]*job
	// given gives the job that is to have a node.
	given map[string]*job
	// spareRank gives the place of each spare node in its holder's preference.
	spareRank map[string]int
	// owned counts the given nodes by owner.
	owned map[string]int
	// isCoveted holds the nodes that a job wants and another has.
	isCoveted map[string]bool
	// isPassed holds the jobs that an active one has passed.
	isPassed map[string]bool
}

// job is a claim with its share so far.
type job struct {
	*Claim
	Share
	// place is the index in Cluster.Claims.
	place int
	// spare lists the nodes beyond its share that the job would keep, best first.
	spare []string
	// isAwaited and lacksNodes are set by putAwaitedFirst and markLacking.
	isAwaited, lacksNodes bool
	// searched is the length of the start of Usable in which no unheld node is left.
	searched int
}

func newSchedule(c Cluster) *schedule {
	s := &schedule{policy: c.Policy}
	s.holder = map[string]*job{}
	s.given = map[string]*job{}
	s.spareRank = map[string]int{}
	s.owned = map[string]int{}
	s.isPassed = map[string]bool{}
	for place, claim := range c.Claims {
		j := &job{Claim: claim, place: place}
		s.jobs = append(s.jobs, j)
		for _, node := range claim.Holds {
			s.holder[node] = j
		}
		for _, id := range claim.Passed {
			s.isPassed[id] = true
		}
	}
	s.isCoveted = map[string]bool{}
	for _, j := range s.jobs {
		for _, node := range j.Wanted {
			s.isCoveted[node] = s.isCoveted[node] || s.holder[node] != j
		}
	}
	return s
}

// leaves reports whether a job is about to give up all its nodes.
func (j *job) leaves() bool { return j.Standing == Leaving || j.YieldsTo != "" }

func (s *schedule) give(j *job, node string) {
	j.Nodes = append(j.Nodes, node)
	s.given[node] = j
	s.owned[j.Owner]++
	if _, isSpare := s.spareRank[node]; !isSpare {
		return
	}
	delete(s.spareRank, node)
	if holder := s.holder[node]; holder.spare[0] == node {
		holder.spare = holder.spare[1:] // the usual case, which copies nothing
	} else {
		holder.spare = slices.DeleteFunc(holder.spare, func(other string) bool { return other == node })
	}
}

// addSpare notes that the holder of a node would keep it, but less gladly than its other ones.
func (s *schedule) addSpare(node string) {
	holder := s.holder[node]
	s.spareRank[node] = len(holder.spare)
	holder.spare = append(holder.spare, node)
}

// room returns how many more nodes the limits allow an owner who has so many.
func (s *schedule) room(owner string, has int) int {
	const unlimited = 1 << 30
	return cmp.Or(s.policy.Of(owner).Nodes, unlimited) - has
}

// keepLeast gives an active job the nodes that no other job of its priority can take from it.
func (s *schedule) keepLeast(j *job) {
	if j.Standing == Queued || j.Standing == Leaving {
		return
	}
	own := slices.DeleteFunc(slices.Clone(j.Usable), func(node string) bool { return s.holder[node] != j })
	slices.SortStableFunc(own, func(a, b string) int { return firstIf(!s.isCoveted[a], !s.isCoveted[b]) })
	for _, node := range own {
		s.addSpare(node)
	}
	if j.Standing == Fixed {
		for len(j.spare) > 0 {
			s.give(j, j.spare[0])
		}
		return
	}
	for _, node := range j.Wanted {
		holder := s.holder[node]
		if len(j.Nodes) < j.Least && s.given[node] == nil && (holder == nil || holder == j) {
			s.give(j, node)
		}
	}
	for len(j.Nodes) < j.Least && len(j.spare) > 0 {
		s.give(j, j.spare[0])
	}
}

// giveWanted gives a job the wanted nodes that other jobs can spare, until it has most nodes.
func (s *schedule) giveWanted(j *job, most int) {
	for _, node := range j.Wanted {
		if len(j.Nodes) < most && s.isAvailable(node) {
			s.give(j, node)
		}
	}
}

// replaceLost gives a running job nodes up to its least number. It suspends other jobs for that
// only if it has no node at all.
func (s *schedule) replaceLost(j *job) {
	if j.Standing != Running || j.leaves() {
		return
	}
	for len(j.Nodes) < j.Least && s.room(j.Owner, s.owned[j.Owner]) > 0 && s.giveOne(j) {
	}
	if len(j.Nodes) == 0 {
		s.admit(j, 1)
	}
}

// isAvailable reports whether a node can be given without the suspension of a further job.
func (s *schedule) isAvailable(node string) bool {
	holder := s.holder[node]
	if s.given[node] != nil {
		return false
	}
	_, isSpare := s.spareRank[node]
	return holder == nil || holder.leaves() || isSpare
}

// giveOne gives a job the node that disturbs the others least, and reports whether there was one.
func (s *schedule) giveOne(j *job) bool {
	if len(j.spare) > 0 {
		s.give(j, j.spare[0])
		return true
	}
	for ; j.searched < len(j.Usable); j.searched++ {
		if node := j.Usable[j.searched]; s.holder[node] == nil && s.given[node] == nil {
			s.give(j, node)
			return true
		}
	}
	available := slices.DeleteFunc(slices.Clone(j.Usable), func(node string) bool {
		return s.holder[node] == nil || !s.isAvailable(node)
	})
	if len(available) == 0 {
		return false
	}
	s.give(j, slices.MinFunc(available, s.compareLosses))
	return true
}

// compareLosses orders held nodes by what it means to their holders to lose them, least first.
func (s *schedule) compareLosses(a, b string) int {
	x, y := s.holder[a], s.holder[b]
	return cmp.Or(
		firstIf(x.leaves(), y.leaves()),
		cmp.Compare(x.Priority, y.Priority),
		cmp.Compare(len(y.Nodes)+len(y.spare), len(x.Nodes)+len(x.spare)),
		cmp.Compare(y.place, x.place),
		cmp.Compare(s.spareRank[b], s.spareRank[a]))
}

// firstIf orders two things by a condition, so that one which meets it comes first.
func firstIf(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// dealRest gives out the remaining nodes one by one: to the highest priority, and within that to
// the owner and the job with the fewest nodes. In a tie, a node stays where it is.
func (s *schedule) dealRest() {
	growing := slices.DeleteFunc(slices.Clone(s.jobs), func(j *job) bool {
		return len(j.Nodes) == 0 || j.Standing == Fixed
	})
	for len(growing) > 0 {
		j := slices.MinFunc(growing, func(a, b *job) int {
			return cmp.Or(
				cmp.Compare(b.Priority, a.Priority),
				cmp.Compare(s.owned[a.Owner], s.owned[b.Owner]),
				cmp.Compare(len(a.Nodes), len(b.Nodes)),
				firstIf(len(a.spare) > 0, len(b.spare) > 0))
		})
		isFull := len(j.Nodes) >= j.Most || s.room(j.Owner, s.owned[j.Owner]) <= 0
		if isFull || !s.giveOne(j) {
			growing = slices.DeleteFunc(growing, func(other *job) bool { return other == j })
		}
	}
}

// markReady notes which of its nodes each job can have at once. An owner's limit counts the nodes
// that the owner's jobs have yet to give up.
func (s *schedule) markReady() {
	held := map[string]int{} // by owner
	for _, j := range s.jobs {
		held[j.Owner] += len(j.Holds)
	}
	for _, j := range s.jobs {
		var own, unheld []string
		for _, node := range j.Nodes {
			if holder := s.holder[node]; holder == j {
				own = append(own, node)
			} else if holder == nil {
				unheld = append(unheld, node)
			}
		}
		allowed := len(j.Holds) + max(s.room(j.Owner, held[j.Owner]), 0)
		j.Ready = append(own, unheld[:min(len(unheld), allowed-len(own))]...)
		if j.Standing == Queued && len(j.Ready) < j.Least {
			j.Ready = nil
			if j.Waits == "" {
				j.Waits = s.awaitsHandover(j)
			}
		}
		held[j.Owner] += max(len(j.Ready)-len(j.Holds), 0)
	}
}
