package server

import (
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
)

// outlook is what a node foresees for the jobs of one state. Its maps are never iterated.
type outlook struct {
	state  *control.State
	at     time.Time
	claims map[string]*team.Claim
	jobs   map[string]team.Outlook
}

// outlook returns a recent outlook. It may be the outlook of an earlier state, since the Raft log
// can change faster than a status is put together.
func (n *Node) outlook() outlook {
	const fresh = 50 * time.Millisecond
	n.lastPlan.mu.Lock()
	defer n.lastPlan.mu.Unlock()
	last := &n.lastPlan.outlook
	state, now := n.machine.state.Load(), time.Now()
	if age := now.Sub(last.at); age < fresh || (state == last.state && age < cacheTTL) {
		return *last
	}
	ran := func(id string) time.Duration {
		since := max(state.Job(id).Team.ChargedAt, n.machine.beganAt(id))
		if since == 0 {
			return 0
		}
		return max(now.Sub(time.UnixMilli(since)), 0)
	}
	cluster := state.Claims(n.nodes.except(""), n.jobNodes())
	*last = outlook{state: state, claims: map[string]*team.Claim{}}
	last.jobs = team.Foresee(cluster, state.Team.Usage, ran)
	for _, claim := range cluster.Claims {
		last.claims[claim.ID] = claim
	}
	last.at = time.Now()
	return *last
}

// Predict returns when a job starts and ends, and what that rests on, for package api. A time that
// is not known is zero. Without a leader, no job advances, so nothing is known.
func (b backend) Predict(job string) (start, end time.Time, from string) {
	if j := b.machine.state.Load().Job(job); j == nil || j.Phase.Ended() {
		return start, end, ""
	}
	if leader, _ := b.cluster.Leader(); leader == "" {
		return start, end, ""
	}
	all := b.outlook()
	o := all.jobs[job]
	if o.Starts {
		start, from = all.at.Add(o.Start), "the jobs before it"
	}
	if o.Ends {
		end, from = all.at.Add(o.End), all.claims[job].From
	}
	return start, end, from
}

// WhyNoMoreNodes says why a run leaves nodes idle, if that is because they do not pay. It also says
// why a run does not speculate on one of them.
func (b backend) WhyNoMoreNodes(id string) string {
	job := b.machine.state.Load().Job(id)
	if job == nil || job.Phase != control.Running {
		return ""
	}
	if note := job.OneNodeNote(); note != "" || job.Team.MaxNodes > 0 || job.Team.Pays.Nodes == 0 {
		return note
	}
	all := b.outlook()
	c := all.claims[job.ID]
	if c == nil || c.Pays.Nodes == 0 || len(c.Holds) < c.Pays.Nodes {
		return ""
	}
	isIdle := func(node string) bool { return all.state.JobOn(node) == nil }
	if len(c.Holds) >= job.RegionLimit() || !slices.ContainsFunc(c.Usable, isIdle) {
		return ""
	}
	return c.Pays.Why + "; submit --max-nodes N allows a job more"
}
