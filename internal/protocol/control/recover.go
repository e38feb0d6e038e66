package control

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/wording"
)

// rollback describes why a job is rolling back to its last checkpoint.
type rollback struct {
	reason string
	since  time.Duration
	// excluded lists the processes to add to Job.Excluded.
	excluded []string
	// damaged lists the copies to add to Job.Damaged.
	damaged []Damage
	// unreached is a holder that has not answered a member, or empty.
	unreached string
	// hop is the new Job.Hop if a jump beyond the ghost margins caused the rollback, or else 0.
	hop float64
	// hopCause says what has required hop.
	hopCause diagnosis.Rollback
	// lacks says what the recovery is waiting for, or is empty.
	lacks string
}

// lose marks member i as lost and starts a recovery, unless one is under way. More members may be
// lost before the new epoch starts.
func (c *conductor) lose(i int, reason string) {
	r := c.run
	if r.step != stepRecovering {
		c.losses[r.members[i].name]++
	}
	r.members[i].lost = true
	c.planKnown = false
	c.rollBack(reason)
}

// handleBroken handles the report of member i that it cannot continue.
func (c *conductor) handleBroken(i int, x *Broken) {
	r := c.run
	reason := fmt.Sprintf("node %s cannot continue %s: %s", r.members[i].name, r.job.ID, x.Reason)
	starting := r.solver == nil
	// A job that has run before is not to blame if a new process cannot set it up.
	misfit := r.newcomer(i) || (c.hasWorkToKeep(r.job) && !r.proven(r.members[i]))
	switch {
	case x.Elsewhere || (starting && misfit):
		c.exclude(i, reason)
	case starting:
		c.giveUp(reason)
	default:
		c.fail(reason)
	}
}

// handleUnfit handles a member's report that it cannot read a part of the checkpoint that the epoch
// resumes from. It starts a recovery, and notes the copy as damaged if its holder has answered.
func (c *conductor) handleUnfit(m *member, x *Unfit) error {
	r := c.run
	from := r.job.Restore
	if from == nil || (x.Number != from.Number && x.Number != 0) || x.Part >= len(from.Sources) {
		return fmt.Errorf("part %d of checkpoint %d was reported as unusable, but is not being restored", x.Part, x.Number)
	}
	source := from.Sources[x.Part]
	what := fmt.Sprintf("part %d of checkpoint %d", x.Part, from.Number)
	if x.Number == 0 {
		r.rollback.unreached = source.Node
		c.rollBack(fmt.Sprintf("node %s cannot get %s from node %s: %s", m.name, what, source.Node, x.Reason))
		return nil
	}
	d := Damage{x.Number, x.Part, source.Node}
	if source.Archive {
		d.Node = Archive
	}
	r.rollback.damaged = appendNew(r.rollback.damaged, d)
	c.rollBack(fmt.Sprintf("node %s has no good copy of %s: %s", source.Node, what, x.Reason))
	return nil
}

// rollBack starts a recovery from the last checkpoint, or gives up after too many recoveries.
func (c *conductor) rollBack(reason string) {
	r := c.run
	if r.step == stepEnding || r.step == stepRecovering {
		return
	}
	reason = reason[:min(len(reason), maxLoss)]
	if r.job.Fruitless >= c.cfg.MostRecoveries && len(r.rollback.damaged) == 0 {
		reasons := append(slices.Clone(r.job.Losses), reason)
		c.giveUp(fmt.Sprintf("%s rolled back %d times without a new checkpoint: %s", r.job.ID, r.job.Fruitless, strings.Join(reasons, "; ")))
		return
	}
	r.rollback.reason, r.rollback.since = reason, c.clock.now
	r.step = stepRecovering
	c.planKnown = false
	c.counts.Losses++
	where := diagnosis.RollBackMark + r.job.rollbackTarget()
	if len(r.rollback.damaged) > 0 {
		where = "resumes from another copy or an older checkpoint" // recover finds out which
	}
	c.note(Warn, reason+": the job "+where, "job", r.job.ID)
}

// widenMargins starts a rollback to the last checkpoint if an entity has jumped beyond the ghost
// margins, and reports whether it did. This does not count as a loss: it happens a few times at
// most, since Job.Hop at least doubles each time.
func (c *conductor) widenMargins() bool {
	r := c.run
	if r.hop > r.rollback.hop {
		r.rollback.hop, r.rollback.hopCause = r.hop, r.hopCause
	}
	if r.rollback.hop == 0 {
		return false
	}
	r.step, r.rollback.since = stepRecovering, c.clock.now
	c.note(Warn, string(r.rollback.hopCause)+": the job is rerun with wider margins from "+r.job.rollbackTarget(), "job", r.job.ID)
	return true
}

// rollbackTarget describes the point that the job would roll back to.
func (j *Job) rollbackTarget() string {
	if n := j.Newest(); n != nil {
		return fmt.Sprintf("checkpoint %d at %v", n.Number, wording.SpokenTime(n.At))
	}
	return "its beginning, since no checkpoint was committed"
}

// recover proposes a new epoch as soon as the nodes and checkpoint parts for it are available.
func (c *conductor) recover(job *Job, l *rollback, absent func(Node) bool) {
	c.schedule()
	var there []Node
	for _, n := range c.nodes {
		if n.Faults.Disabling() && !c.cfg.Disposable {
			l.excuse(n)
		}
		if !absent(n) && !l.excludes(n) {
			there = append(there, n)
		}
	}
	waited := c.clock.now - l.since
	wait := holderWait{archive: waited < c.cfg.ArchiveAfter, older: waited < c.cfg.HolderWait}
	nodes := c.poolOf(there, c.isOffered)
	hasOffer := len(nodes.members(job)) > 0
	if !hasOffer {
		nodes.offered = nil // to find out whether an offer would help
	}
	rec, missing := l.plan(job, nodes, wait)
	if missing != nil && missing.part && !wait.older && !c.hasWorkToKeep(job) {
		missing.permanent = true
	}
	if missing != nil && missing.permanent && job.Unsaved() {
		// The job is configured without checkpoints. Had it taken none, it would start again from
		// the scenario, so it does that instead of failing.
		rec = nodes.nextEpoch(job, nil, nil, job.regionsFor)
		rec.Lost = job.lastCommitted()
	}
	if rec == nil {
		c.awaitNodes(job, l, missing)
		return
	}
	if !hasOffer {
		c.awaitOffer(job, l)
		return
	}
	l.lacks = ""
	rec.Reason = l.reason
	rec.Excluded = l.excluded
	rec.Damaged = l.damaged
	rec.Hop, rec.Rollback = l.hop, l.hopCause
	c.propose(fmt.Sprintf("recover/%s/%d", job.ID, job.Epoch), Command{Recover: rec, Turn: c.turn()})
}

// plan is planRecovery. It does without a holder that has not answered, if that loses nothing.
func (l *rollback) plan(job *Job, nodes pool, wait holderWait) (*Recover, *shortfall) {
	if i := named(nodes.there, l.unreached); i >= 0 {
		others := pool{slices.Delete(slices.Clone(nodes.there), i, i+1), nodes.offered, nodes.leader}
		if rec, _ := planRecovery(job, others, l.damaged, holderWait{older: true}); rec != nil && rec.Lost == 0 {
			return rec, nil
		}
	}
	return planRecovery(job, nodes, l.damaged, wait)
}

// awaitOffer handles a recovery for which there are nodes, but other jobs have them all. After a
// while the job returns to the queue, so that it gives up the nodes that it cannot use.
func (c *conductor) awaitOffer(job *Job, l *rollback) {
	l.lacks = job.ID + " is waiting for another job to give up a node"
	patience := c.cfg.HolderWait
	if job.Phase == Stopping {
		patience = c.cfg.StopWait
	}
	if job.Phase != Initialising && !job.Away && c.clock.now-l.since >= patience {
		c.propose(fmt.Sprintf("end/%s/%d", job.ID, job.Epoch), c.setAside(job, l, LacksNodes, l.lacks))
	}
}

func (l *rollback) excludes(n Node) bool { return slices.Contains(l.excluded, processID(n)) }

// excuse lifts the exclusion of a node whose health explains why it could not continue. The node
// can then return as soon as it is healthy.
func (l *rollback) excuse(n Node) {
	isNode := func(id string) bool { return id == processID(n) }
	l.excluded = slices.DeleteFunc(slices.Clone(l.excluded), isNode)
}

// awaitNodes handles a recovery that is not possible now. If the wait is over, the job is set
// aside. It fails only if it has no checkpoint that could still be of use.
func (c *conductor) awaitNodes(job *Job, l *rollback, missing *shortfall) {
	l.lacks = c.explain(job, l, missing)
	waited := c.clock.now - l.since
	// Only a process that this rollback has excluded counts as unable. After earlier exclusions,
	// this loss may be a crash, from which the node returns.
	unable := !missing.part && waited >= c.cfg.UnableWait && slices.ContainsFunc(ableOf(c.nodes), l.excludes)
	var end Command
	switch {
	case missing.permanent:
		end.End = c.failed(job, missing.text)
		end.End.Unreadable = true
		end.End.Damaged = l.damaged
	case job.Phase == Stopping && waited >= c.cfg.StopWait,
		c.hasWorkToKeep(job) && (unable || waited >= c.cfg.HolderWait):
		end = c.setAside(job, l, LacksNodes, l.lacks)
	case unable:
		reasons := strings.Join(append(slices.Clone(job.Losses), l.reason), "; ")
		end.End = c.failed(job, job.ID+" cannot continue because no usable node is left: "+reasons)
	default:
		if c.waiting != l.lacks {
			c.waiting = l.lacks
			c.note(Warn, l.lacks, "job", job.ID)
		}
		return
	}
	c.propose(fmt.Sprintf("end/%s/%d", job.ID, job.Epoch), end)
}

// explain describes a shortfall: which nodes the job needs, and what is wrong with those that are
// there.
func (c *conductor) explain(job *Job, l *rollback, missing *shortfall) string {
	text := missing.text
	if missing.needs != "" {
		text += "; it needs " + missing.needs
	} else if newest := job.Newest(); newest != nil {
		if _, all := sourcesOf(job, newest, pool{}.access(job, nil), job.Damaged, holderWait{}); all != nil && !all.permanent {
			text += "; it needs " + all.needs
		}
	}
	var excluded []string
	for _, n := range ableOf(c.nodes) {
		if l.excludes(n) || job.excludes(n) {
			excluded = append(excluded, n.Name)
		}
	}
	if len(excluded) > 0 {
		text += fmt.Sprintf("; excluded until restarted: %s (%s)",
			listed(excluded, ", "), cmp.Or(l.reason, job.LastLoss))
	}
	return job.WithUnhealthy(text, c.nodes)
}

// processID returns "name/boot ID", which identifies a process in the cluster.
func processID(n Node) string { return n.Name + "/" + n.Boot }

// absent reports whether n is a member that is lost or has been silent for Config.SilentAfter,
// regardless of gossip.
func (c *conductor) absent(n Node) bool {
	for i := range c.run.members {
		m := &c.run.members[i]
		if m.name == n.Name && m.boot == n.Boot {
			return m.lost || c.clock.now-m.lastHeard >= c.cfg.SilentAfter
		}
	}
	return false
}
