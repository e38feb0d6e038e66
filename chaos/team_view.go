package chaos

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/internal/protocol/control"
)

// view is what a coordinator has been told. Its decisions on who gets nodes are checked against
// that, since the log may commit them much later.
type view struct {
	state *control.State
	nodes []control.Node
}

// tell notes the inputs of one step of the coordinator. It may decide at each tick, and at the end.
func (p *process) tell(ins []control.Input) {
	p.views = p.views[:0]
	for _, in := range ins {
		switch in := in.(type) {
		case control.Applied:
			p.view.state = in.State
		case control.Members:
			p.view.nodes = in.Nodes
		case control.Tick:
			p.views = append(p.views, p.view)
		}
	}
}

// checkProposal checks a coordinator's decision to give a queued job nodes, or to suspend a job.
func (w *world) checkProposal(p *process, c control.Command) {
	switch {
	case c.Start != nil:
		w.checkStart(p.view, c.Key, c.Start.Job, c.Start.Members)
		w.checkLeaderIsFirst(p, c.Start.Members)
	case c.Recover != nil:
		w.checkStart(p.view, c.Key, c.Recover.Job, c.Recover.Members)
		w.checkLeaderIsFirst(p, c.Recover.Members)
	case c.Sweep != nil:
		w.checkStart(p.view, c.Key, c.Sweep.Job, c.Turn.Nodes)
	case c.Move != nil && c.Move.To == control.Suspending:
		isNeeded := func(v view) bool { return w.needsSuspension(v, c.Move) }
		if !slices.ContainsFunc(p.views, isNeeded) {
			w.fail("%s suspends %s for %s, which could start without that", p.boot, c.Move.Job, c.Move.By)
		}
	}
}

// checkStart checks that a job leaves the queue with its least number of nodes, if so many are
// usable, and notes which jobs it passes.
func (w *world) checkStart(v view, key, id string, nodes []string) {
	job := v.state.Job(id)
	if job.Active() {
		return
	}
	w.checkFormed(v, job)
	least := min(w.least(job), v.usable(job))
	if need := job.Team.Need; need > 0 {
		least = min(least, need) // a sweep has work for no more
	}
	if len(nodes) < least {
		w.fail("%s is to start on %v, though it needs %d nodes", id, nodes, least)
	}
	if len(nodes) > 1 && w.keepsToOne(job) {
		w.fail("%s is to start on %v, though it speculates", id, nodes)
	}
	var t timeOnNodes
	for _, other := range v.state.Jobs {
		isOlderAndLarge := control.JobNumber(other.ID) < control.JobNumber(id) && w.least(other) > 1
		if !other.Waiting() || other.Spec.Priority != job.Spec.Priority || (!standsBefore(other, job) && !isOlderAndLarge) {
			continue
		}
		t.passed = append(t.passed, other.ID)
		if slices.Contains(other.Team.Passed, id) {
			continue // it has made way for this job, and must not take the nodes back
		}
		if standsBefore(other, job) && other.Obstacle(v.nodes, v.state.Team.Awaited(w.settings.config.ExpectedNodes)) == "" && !w.fits(v, other, true) {
			t.owed = append(t.owed, other.ID)
		}
	}
	w.proposedStarts[key] = t
}

// standsBefore reports whether a precedes b in the queue: by priority, then by how little its owner
// has used, then by submission.
func standsBefore(a, b *control.Job) bool {
	return cmp.Or(
		cmp.Compare(b.Spec.Priority, a.Spec.Priority),
		cmp.Compare(a.Team.OwnerUse, b.Team.OwnerUse),
		cmp.Compare(control.JobNumber(a.ID), control.JobNumber(b.ID))) < 0
}

// usable returns a number of nodes that a job could surely work on together.
func (v view) usable(job *control.Job) (n int) {
	for _, node := range v.nodes {
		isWell := node.Able() && !node.Draining && node.Health == control.Health{}
		if isWell && !slices.Contains(job.Excluded, node.Name+"/"+node.Boot) {
			n++
		}
	}
	return n
}

// needsSuspension reports whether the job that a move makes way for might lack nodes without it.
// After a fault, a job may be unable to give up nodes, so only the idle ones count then.
func (w *world) needsSuspension(v view, m *control.Move) bool {
	next := v.state.Job(m.By)
	return next != nil && !w.fits(v, next, w.isUntroubled())
}

// fits reports whether a job can have its least number of nodes beside the active jobs and those
// that may go before it. With shrinks, running jobs keep only their least numbers.
func (w *world) fits(v view, job *control.Job, shrinks bool) bool {
	free, room := v.usable(job), w.room(v.state.Team.Policy.Of(job.User).Nodes)
	for _, n := range v.nodes {
		if m := slices.Index(job.Members, n.Name); job.Active() && m >= 0 && job.Boots[m] == n.Boot {
			free-- // the job may have lost it before gossip knows
		}
	}
	for _, other := range v.state.Jobs {
		takes := w.least(other)
		switch {
		case other == job || other.Spec.Nodes == tooManyNodes:
			continue
		case other.Waiting() && other.Spec.Priority >= job.Spec.Priority:
		case !other.Active():
			continue
		case !shrinks:
			takes = max(takes, len(other.Nodes()))
		case other.Phase == control.Suspending || other.Phase == control.Stopping:
			continue
		}
		free -= takes
		if other.User == job.User {
			room -= takes
		}
	}
	return min(free, room) >= w.least(job)
}

// room returns how many nodes a limit allows.
func (w *world) room(limit int) int { return cmp.Or(limit, len(w.hosts)) }
