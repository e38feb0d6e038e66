package control

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/loadbalance"
)

// Claims describes the active jobs, and the queued ones that nothing but other jobs keeps from
// starting, for the schedule. A job that names no number of nodes waits until the cluster has had
// the expected number.
func (s *State) Claims(nodes []Node, expected int) team.Cluster {
	return s.claims(nodes, expected, nil)
}

// claims is Claims, with a claim also for the overdue jobs, whatever their obstacles.
func (s *State) claims(nodes []Node, expected int, overdue []string) team.Cluster {
	jobs := slices.DeleteFunc(slices.Clone(s.Jobs), func(j *Job) bool { return !j.Active() && !j.Waiting() })
	slices.SortStableFunc(jobs, compareRanks)
	cluster := team.Cluster{Policy: s.Team.Policy}
	all := prospects{nodes: nodes, expected: s.Team.Awaited(expected), held: s.heldNodes(), ofNew: map[newJob]*prospect{}}
	all.overdue = overdue
	predictor := s.predictor(nodes, expected)
	for _, j := range jobs {
		if p := all.of(j); p != nil {
			cluster.Claims = append(cluster.Claims, j.claim(p, nodes, j.predict(predictor, nodes)))
		}
	}
	return cluster
}

// prospect holds team.Claim.Usable and Wanted.
type prospect struct{ usable, wanted []string }

// prospects finds out which nodes jobs could use. Its maps are never iterated.
type prospects struct {
	nodes    []Node
	expected int
	held     map[string]*Job
	overdue  []string
	// ofNew caches the prospects of new jobs, which spares a long queue most of the work.
	ofNew map[newJob]*prospect
}

// newJob holds all that a job's prospect depends on, if the job has never run and has no labels.
type newJob struct {
	nodes, workers int
	programs       string
}

// of returns the prospect of a job, or nil if the job cannot start.
func (all prospects) of(j *Job) *prospect {
	like := newJob{j.Spec.Nodes, j.Spec.Workers, fmt.Sprint(j.Programs)}
	isNew := j.Phase == Initialising && j.Epoch == 0 && len(j.Apart) == 0
	if p, isKnown := all.ofNew[like]; isKnown && isNew {
		return p
	}
	var p *prospect
	if j.Active() || slices.Contains(all.overdue, j.ID) || j.Obstacle(all.nodes, all.expected) == "" {
		p = j.prospect(all.nodes, all.held)
	}
	if isNew {
		all.ofNew[like] = p
	}
	return p
}

func (j *Job) claim(p *prospect, nodes []Node, predicted team.Prediction) *team.Claim {
	c := &team.Claim{ID: j.ID, Owner: j.User, Priority: j.Spec.Priority, Standing: j.standing()}
	c.Number = JobNumber(j.ID)
	c.Holds, c.Passed = j.Nodes(), j.Team.Passed
	c.Left, c.From = predicted.Left, predicted.From
	c.Pays = predicted.Pays
	if j.Active() {
		c.Pays = j.Team.Pays
		if c.Pays.Pace != j.Pace { // this cannot wait for the next account
			c.Pays = c.Pays.Revise(predicted)
		}
	}
	c.Usable, c.Wanted = p.usable, p.wanted
	isRun := j.Active() && !j.Spec.Sweep
	if isRun {
		c.Usable = j.withStayingMembers(c.Usable, nodes)
	}
	c.Most = j.mostNodes(nodes, c.Pays)
	if policy, _ := loadbalance.ParsePolicy(j.Spec.Balance); isRun && policy.Mode == loadbalance.Off {
		c.Most = min(c.Most, len(c.Holds)+len(j.Lacking))
	}
	c.Least = max(min(j.leastNodes(), len(c.Usable), c.Most), 1)
	return c
}

func (s *State) predictor(nodes []Node, expected int) *team.Predictor {
	return s.Team.History.Predictor(count(nodes, Node.Able), expected)
}

func (j *Job) predict(p *team.Predictor, nodes []Node) team.Prediction {
	at := team.Situation{Pace: j.Pace, TimeLimit: millis(j.Spec.TimeLimit)}
	if at.TimeLimit > 0 {
		at.TimeLimit += millis(j.Team.LimitFrom)
	}
	at.IsPaused, at.HasParticipants = j.Phase == Paused, len(j.Spec.Participants) > 0
	if i := slices.IndexFunc(nodes, Node.Able); i >= 0 {
		at.Workers = int(j.workersAt(nodes[i]))
	}
	return p.Predict(&j.Team, at)
}

func (j *Job) standing() team.Standing {
	switch {
	case !j.Active():
		return team.Queued
	case j.Phase == Stopping || j.Phase == Suspending:
		return team.Leaving
	}
	return team.Running
}

// leastNodes returns the number of nodes that the job needs in order to start.
func (j *Job) leastNodes() int {
	if j.Spec.Sweep {
		return max(j.Spec.Nodes, 1)
	}
	return max(min(max(j.Spec.Nodes, j.Team.Fits), j.RegionLimit()), 1)
}

// mostNodes returns the number of nodes that a job may have and can use.
func (j *Job) mostNodes(nodes []Node, pays team.Allowance) int {
	most := j.Team.MaxNodes
	if most == 0 {
		most = max(cmp.Or(pays.Nodes, MaxMembers), j.leastNodes(), len(Labels(j.Apart)))
	}
	switch {
	case j.Spec.Sweep:
		return min(most, cmp.Or(j.Team.Need, most))
	case j.RegionLimit() == 1 || j.KeepsToOneNode():
		return 1
	}
	needed, _ := j.withLabels(nodes, nil)
	return min(most, max(j.RegionLimit(), len(needed)))
}

// prospect returns the nodes that the job can use and wants. held may be nil.
func (j *Job) prospect(nodes []Node, held map[string]*Job) *prospect {
	usable := j.Takers(nodes)
	if len(usable) == 0 && j.Epoch != 0 {
		usable = j.usableOf(nodes) // a draining node is better than none
	}
	isOthers := func(n Node) bool { return held[n.Name] != nil && held[n.Name] != j }
	own := j.keepingOrder()
	place := func(n Node) int {
		if i := slices.Index(own, n.Name); i >= 0 {
			return i
		}
		return len(own) + 1 - j.reliance(n.Name)
	}
	places := make(map[string]int, len(usable)) // looked up, never iterated
	for _, n := range usable {
		places[n.Name] = place(n)
	}
	slices.SortStableFunc(usable, func(a, b Node) int {
		return cmp.Or(places[a.Name]-places[b.Name], cmp.Compare(j.weight(b), j.weight(a)))
	})
	p := new(prospect)
	for _, n := range usable {
		p.usable = append(p.usable, n.Name)
	}
	if len(j.Apart) > 0 && j.RegionLimit() > 1 {
		others := slices.DeleteFunc(slices.Clone(usable), func(n Node) bool { return !isOthers(n) })
		p.wanted, _ = j.withLabels(append(slices.DeleteFunc(usable, isOthers), others...), nil)
	}
	return p
}

// keepingOrder lists the nodes that the job has or last had, beginning with those that it would
// give up last. The recorder comes first, since it has the job's files.
func (j *Job) keepingOrder() []string {
	if j.Epoch == 0 {
		return j.Team.Nodes
	}
	return slices.Concat(j.Members[j.Recorder:], j.Members[:j.Recorder])
}

// withStayingMembers returns the members that are not draining, followed by the others of usable.
// A member that is unhealthy or seems dead stays until the coordinator decides on a recovery.
func (j *Job) withStayingMembers(usable []string, nodes []Node) []string {
	staying := map[string]bool{} // looked up, never iterated
	for _, name := range j.Members {
		staying[name] = true
	}
	for _, n := range nodes {
		if n.Draining && n.Able() {
			delete(staying, n.Name)
		}
	}
	members := slices.DeleteFunc(j.keepingOrder(), func(name string) bool { return !staying[name] })
	return append(members, slices.DeleteFunc(usable, func(name string) bool { return staying[name] })...)
}
