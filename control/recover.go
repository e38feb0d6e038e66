package control

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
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

// rollBack starts a recovery from the last checkpoint, or fails the job after too many recoveries.
func (c *Coordinator) rollBack(reason string) {
	r := c.run
	if r.step == stepEnding || r.step == stepRecovering {
		return
	}
	reason = reason[:min(len(reason), maxLoss)]
	if r.job.Fruitless >= c.cfg.MostRecoveries && len(r.rollback.damaged) == 0 {
		reasons := append(slices.Clone(r.job.Losses), reason)
		c.fail(fmt.Sprintf("%s rolled back %d times without a new checkpoint: %s", r.job.ID, r.job.Fruitless, strings.Join(reasons, "; ")))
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
	c.note(Warn, "an entity jumps farther than the model declares as Limits.Hop: the job is rerun with wider margins from "+
		r.job.rollbackTarget(), "job", r.job.ID)
	return true
}

// rollbackTarget describes the point that the job would roll back to.
func (j *Job) rollbackTarget() string {
	if n := j.Newest(); n != nil {
		return fmt.Sprintf("checkpoint %d at %v", n.Number, n.At)
	}
	return "its beginning, since no checkpoint was committed"
}

// recover proposes a new epoch as soon as the nodes and checkpoint parts for it are available. It
// fails the job if waiting cannot help or has timed out.
func (c *Coordinator) recover(job *Job, l *rollback, absent func(Node) bool) {
	var there, unable []Node
	for _, n := range c.nodes {
		switch {
		case slices.Contains(l.excluded, processID(n)):
			// Only a process excluded by this rollback counts as unable, and can make the job fail
			// after Config.UnableWait. Those excluded earlier do not: this loss may be a crash,
			// after which the node returns.
			unable = append(unable, n)
		case !absent(n) && !slices.Contains(job.Excluded, processID(n)):
			there = append(there, n)
		}
	}
	waited := c.clock.now - l.since
	rec, missing := planRecovery(job, there, l.damaged, holderWait{waited < c.cfg.ArchiveAfter, waited < c.cfg.HolderWait})
	if missing != nil && missing.part && job.Unsaved() && (missing.permanent || waited >= c.cfg.HolderWait) {
		// The job is configured without checkpoints. Had it taken none, it would start again from
		// the scenario, so it does that instead of failing.
		rec, missing = nextEpoch(job, ableOf(there), nil, nil, job.regionsFor), nil
		rec.Lost = job.lastCommitted()
	}
	if missing != nil {
		if !missing.part && waited >= c.cfg.UnableWait && len(ableOf(unable)) > 0 {
			reasons := append(slices.Clone(job.Losses), l.reason)
			missing = &shortfall{text: fmt.Sprintf("%s cannot continue because no usable node is left: %s", job.ID, strings.Join(reasons, "; ")), permanent: true}
		}
		if missing.permanent || missing.part && waited >= c.cfg.HolderWait {
			end := c.failed(job, missing.text)
			end.Unreadable, end.Damaged = missing.part, l.damaged
			c.propose(fmt.Sprintf("end/%s/%d", job.ID, job.Epoch), Command{End: end})
			return
		}
		if missing := missing.text; c.waiting != missing {
			c.waiting = missing
			c.note(Warn, missing, "job", job.ID)
		}
		return
	}
	rec.Reason = l.reason
	rec.Excluded = l.excluded
	rec.Damaged = l.damaged
	rec.Hop = l.hop
	c.propose(fmt.Sprintf("recover/%s/%d", job.ID, job.Epoch), Command{Recover: rec})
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
	able := ableOf(there)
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
// from, or starts from the scenario if that is nil. A draining node is a member only if it must
// read a part or if all nodes are draining.
func nextEpoch(job *Job, able []Node, from *Checkpoint, restore *Restore, regions func([]Node) int) *Recover {
	readers := restore.holders()
	if len(job.Takers(able)) > 0 {
		able = slices.DeleteFunc(slices.Clone(able), func(n Node) bool { return n.Draining && !slices.Contains(readers, n.Name) })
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
// returns the shortfall of the newest.
func chooseCheckpoint(job *Job, able []Node, damaged []Damage, wait holderWait) (*Checkpoint, *Restore, *shortfall) {
	var first *shortfall
	for i := len(job.Checkpoints) - 1; i >= 0; i-- {
		from := &job.Checkpoints[i]
		r, missing := sourcesOf(job, from, able, damaged, wait)
		if missing == nil {
			return from, r, nil
		}
		first = cmp.Or(first, missing)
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
}

// sourcesOf chooses the source of each part of a checkpoint: the node that stored it, that node's
// partner, or the archive. It returns a shortfall for the first part that has no source now.
func sourcesOf(job *Job, c *Checkpoint, able []Node, damaged []Damage, wait holderWait) (*Restore, *shortfall) {
	r := &Restore{Number: c.Number, At: c.At}
	for i := range c.Parts {
		p := &c.Parts[i]
		good := func(node string) bool {
			return node != "" && !(node == p.Member && job.Origin(c)) && !slices.Contains(damaged, Damage{c.Number, i, node})
		}
		archived := p.Archived && !slices.Contains(damaged, Damage{c.Number, i, Archive})
		hopeless := !good(p.Member) && !good(p.Partner)
		source, best := Source{Part: i}, -1
		for _, name := range []string{p.Member, p.Partner} {
			k := named(able, name)
			if k < 0 || !good(name) {
				continue
			}
			rank := 2
			if able[k].Draining { // Readers stay members, so use as few draining nodes as possible.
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
		default:
			hopeless = hopeless && !archived
			return nil, &shortfall{missingPart(job, c, i, hopeless), true, hopeless}
		}
		r.Sources = append(r.Sources, source)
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
	return fmt.Sprintf("%s cannot resume from checkpoint %d at %v: part %d (%s) was held by %s, and %s", job.ID, c.Number, c.At, i, regions, held, why)
}
