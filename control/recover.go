package control

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/spoken"
)

// rollback describes why a job is rolling back to its last checkpoint.
type rollback struct {
	reason string
	since  time.Duration
	// excluded lists the processes to add to Job.Excluded.
	excluded []string
	// damaged lists the copies to add to Job.Damaged.
	damaged []Damage
	// hop is the new Job.Hop if a jump beyond the ghost margins caused the rollback, or else 0.
	hop float64
	// lacks says what the recovery is waiting for, or is empty.
	lacks string
}

// lose marks member i as lost and starts a recovery, unless one is under way. More members may be
// lost before the new epoch starts.
func (c *Coordinator) lose(i int, reason string) {
	r := c.run
	if r.step != stepRecovering {
		c.losses[r.members[i].name]++
	}
	r.members[i].lost = true
	c.rollBack(reason)
}

// handleBroken handles the report of member i that it cannot continue.
func (c *Coordinator) handleBroken(i int, x *Broken) {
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

// rollBack starts a recovery from the last checkpoint, or gives up after too many recoveries.
func (c *Coordinator) rollBack(reason string) {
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
	c.counts.Losses++
	where := "rolls back to " + r.job.rollbackTarget()
	if len(r.rollback.damaged) > 0 {
		where = "resumes from another copy or an older checkpoint" // recover finds out which
	}
	c.note(Warn, reason+": the job "+where, "job", r.job.ID)
}

// widenMargins starts a rollback to the last checkpoint if an entity has jumped beyond the ghost
// margins, and reports whether it did. This does not count as a loss: it happens a few times at
// most, since Job.Hop at least doubles each time.
func (c *Coordinator) widenMargins() bool {
	r := c.run
	r.rollback.hop = max(r.rollback.hop, r.hop)
	if r.rollback.hop == 0 {
		return false
	}
	r.step, r.rollback.since = stepRecovering, c.clock.now
	c.note(Warn, "an entity jumps farther than the model declares as Limits.Hop, or does more than its hints expect: "+
		"the job is rerun with wider margins from "+r.job.rollbackTarget(), "job", r.job.ID)
	return true
}

// rollbackTarget describes the point that the job would roll back to.
func (j *Job) rollbackTarget() string {
	if n := j.Newest(); n != nil {
		return fmt.Sprintf("checkpoint %d at %v", n.Number, spoken.Time(n.At))
	}
	return "its beginning, since no checkpoint was committed"
}

// recover proposes a new epoch as soon as the nodes and checkpoint parts for it are available.
func (c *Coordinator) recover(job *Job, l *rollback, absent func(Node) bool) {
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
	rec, missing := planRecovery(job, there, l.damaged, wait)
	if missing != nil && missing.part && !wait.older && !c.hasWorkToKeep(job) {
		missing.permanent = true
	}
	if missing != nil && missing.permanent && job.Unsaved() {
		// The job is configured without checkpoints. Had it taken none, it would start again from
		// the scenario, so it does that instead of failing.
		rec = nextEpoch(job, job.usableOf(there), nil, nil, job.regionsFor)
		rec.Lost = job.lastCommitted()
	}
	if rec == nil {
		c.awaitNodes(job, l, missing)
		return
	}
	l.lacks = ""
	rec.Reason = l.reason
	rec.Excluded = l.excluded
	rec.Damaged = l.damaged
	rec.Hop = l.hop
	c.propose(fmt.Sprintf("recover/%s/%d", job.ID, job.Epoch), Command{Recover: rec})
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
func (c *Coordinator) awaitNodes(job *Job, l *rollback, missing *shortfall) {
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
func (c *Coordinator) explain(job *Job, l *rollback, missing *shortfall) string {
	text := missing.text
	if missing.needs != "" {
		text += "; it needs " + missing.needs
	} else if newest := job.Newest(); newest != nil {
		if _, all := sourcesOf(job, newest, nil, job.Damaged, holderWait{}); all != nil && !all.permanent {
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
func (c *Coordinator) absent(n Node) bool {
	for i := range c.run.members {
		m := &c.run.members[i]
		if m.name == n.Name && m.boot == n.Boot {
			return m.lost || c.clock.now-m.lastHeard >= c.cfg.SilentAfter
		}
	}
	return false
}

// holderWait says whether a recovery still waits for the nodes that hold a part, instead of reading
// the part from the archive (archive) or falling back to an older checkpoint (older).
type holderWait struct{ archive, older bool }

// planRecovery computes the next epoch of a job from the available nodes: its checkpoint, the
// reader of each part, the members and the region owners. It falls back to an older checkpoint at
// once if a part has no good copy left. If good copies are only out of reach, it falls back only
// when the wait for them is over (wait.older is false). If no epoch is possible, it returns what is
// missing.
func planRecovery(job *Job, there []Node, damaged []Damage, wait holderWait) (*Recover, *shortfall) {
	able := job.usableOf(there)
	if len(able) == 0 {
		return nil, &shortfall{text: fmt.Sprintf("%s is waiting for a worker node to resume from %s: none is available", job.ID, job.rollbackTarget())}
	}
	regions := job.regionsAfterLoss
	newest := job.Newest()
	if newest == nil {
		return nextEpoch(job, able, nil, nil, regions), nil
	}
	from, restore, missing := chooseCheckpoint(job, able, append(slices.Clip(job.Damaged), damaged...), wait)
	if missing != nil {
		return nil, missing
	}
	rec := nextEpoch(job, able, from, restore, regions)
	if from != newest {
		rec.Lost = newest.Number
	}
	return rec, nil
}

// nextEpoch chooses the members, owners and recorder of an epoch that resumes from the checkpoint
// from, or starts from the scenario if that is nil. A draining or unhealthy node is a member only
// if it must read a part or if there is no better node.
func nextEpoch(job *Job, able []Node, from *Checkpoint, restore *Restore, regions func([]Node) int) *Recover {
	readers := restore.holders()
	if takers := job.Takers(able); len(takers) > 0 && len(takers) < len(able) {
		able = slices.DeleteFunc(slices.Clone(able), func(n Node) bool {
			return named(takers, n.Name) < 0 && !slices.Contains(readers, n.Name)
		})
	}
	p := job.assignRegions(able, readers, regions(able))
	rec := &Recover{
		Job: job.ID, Epoch: job.Epoch, Restore: restore,
		Members: p.members, Boots: p.boots, Owner: p.owner, Sheets: p.sheets, Lacking: p.lacking,
	}
	if from == nil {
		rec.Recorder = max(slices.Index(rec.Members, job.Members[job.Recorder]), 0)
		return rec
	}
	restore.spread(rec.Members)
	rec.Recorder = restore.reader(from.Recorder, rec.Members)
	return rec
}

// holders lists the nodes that read a part from their own store.
func (r *Restore) holders() (names []string) {
	if r == nil {
		return nil
	}
	for _, s := range r.Sources {
		if !s.Archive {
			names = appendNew(names, s.Node)
		}
	}
	return names
}

// chooseCheckpoint returns the newest checkpoint of which every part has a readable copy, and the
// readers of its parts. While wait.older is set, it does not pass over a checkpoint whose missing
// part may still appear, and returns that shortfall instead. If no checkpoint is readable, it
// returns the shortfall of the newest that may become readable, or else that of the newest.
func chooseCheckpoint(job *Job, able []Node, damaged []Damage, wait holderWait) (*Checkpoint, *Restore, *shortfall) {
	var first *shortfall
	for i := len(job.Checkpoints) - 1; i >= 0; i-- {
		from := &job.Checkpoints[i]
		r, missing := sourcesOf(job, from, able, damaged, wait)
		if missing == nil {
			return from, r, nil
		}
		if first == nil || (first.permanent && !missing.permanent) {
			first = missing
		}
		if !missing.permanent && wait.older {
			return nil, nil, missing
		}
	}
	return nil, nil, first
}

// spread assigns the parts that are read from the archive to the members, round-robin.
func (r *Restore) spread(members []string) {
	for i := range r.Sources {
		if r.Sources[i].Archive {
			r.Sources[i].Node = members[i%len(members)]
		}
	}
}

// reader returns the index of the member that reads a part.
func (r *Restore) reader(part int, members []string) int {
	return max(slices.Index(members, r.Sources[part].Node), 0)
}

// shortfall describes what blocks a recovery: a missing checkpoint part if part is set, and
// otherwise the lack of any usable node. permanent is set if waiting cannot help.
type shortfall struct {
	text            string
	part, permanent bool
	// needs names the holders of all missing parts.
	needs string
}

// sourcesOf chooses the source of each part of a checkpoint: the node that stored it, that node's
// partner, or the archive. It returns a shortfall if a part has no source now.
func sourcesOf(job *Job, c *Checkpoint, able []Node, damaged []Damage, wait holderWait) (*Restore, *shortfall) {
	r := &Restore{Number: c.Number, At: c.At}
	var missing *shortfall
	var needs []string
	for i := range c.Parts {
		p := &c.Parts[i]
		good := func(node string) bool {
			return node != "" && !(node == p.Member && job.Origin(c)) && !slices.Contains(damaged, Damage{c.Number, i, node})
		}
		archived := p.Archived && !slices.Contains(damaged, Damage{c.Number, i, Archive})
		holders := slices.DeleteFunc([]string{p.Member, p.Partner}, func(n string) bool { return !good(n) })
		hopeless := len(holders) == 0
		source, best := Source{Part: i}, -1
		for _, name := range holders {
			k := named(able, name)
			if k < 0 {
				continue
			}
			rank := 2
			if able[k].Draining || able[k].unhealthy() { // Readers stay members, so use few of these.
				rank = isIn(r.holders(), name)
			}
			if rank > best {
				source.Node, best = name, rank
			}
		}
		switch {
		case source.Node != "":
		case archived && (hopeless || !wait.archive):
			source.Archive = true
		case hopeless:
			return nil, &shortfall{text: missingPart(job, c, i, true), part: true, permanent: true}
		default:
			missing = cmp.Or(missing, &shortfall{text: missingPart(job, c, i, false), part: true})
			slices.Sort(holders)
			needs = appendNew(needs, "node "+strings.Join(holders, " or "))
		}
		r.Sources = append(r.Sources, source)
	}
	if missing != nil {
		missing.needs = listed(needs, ", and ")
		return nil, missing
	}
	return r, nil
}

func missingPart(job *Job, c *Checkpoint, i int, hopeless bool) string {
	p := &c.Parts[i]
	held := "node " + p.Member
	if p.Partner != "" {
		held += " and node " + p.Partner
	}
	switch {
	case job.Origin(c):
		held = "the archive"
	case p.Archived:
		held += " and is in the archive"
	}
	why := "no such node is available"
	if hopeless {
		why = "no good copy is left"
	}
	regions := "no region"
	if n := len(p.Regions); n > 0 {
		regions = fmt.Sprintf("regions %d to %d", p.Regions[0], p.Regions[n-1])
	}
	return fmt.Sprintf("%s cannot resume from checkpoint %d at %v: part %d (%s) was held by %s, and %s", job.ID, c.Number, spoken.Time(c.At), i, regions, held, why)
}
