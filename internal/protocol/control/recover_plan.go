package control

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/protocol/team"
)

// holderWait says whether a recovery still waits for the nodes that hold a part, instead of reading
// the part from the archive (archive) or falling back to an older checkpoint (older).
type holderWait struct{ archive, older bool }

// pool holds the nodes for the next epoch of a job.
type pool struct {
	// there lists the nodes that are within reach, whichever job they have.
	there []Node
	// offered reports whether the job may have a node as a member. nil offers all.
	offered func(Node) bool
	leader  leader
}

// poolOf returns the pool for an epoch that this coordinator proposes.
func (c *Coordinator) poolOf(there []Node, offered func(Node) bool) pool {
	return pool{there, offered, leader{c.self, c.cfg.Duty}}
}

// members returns the nodes that the job may have, and that can own its regions together.
func (p pool) members(job *Job) []Node {
	usable := job.usableOf(p.there)
	if p.offered == nil {
		return usable
	}
	return slices.DeleteFunc(usable, func(n Node) bool { return !p.offered(n) })
}

// access says how well the next epoch could read from a node. More is better.
type access int

const (
	noAccess access = iota
	// doubtfulAccess is to a node that has failed to store a part, and may have lost others.
	doubtfulAccess
	// remoteAccess is to a node that will be no member.
	remoteAccess
	// reserveAccess is to a node that is a member only if there is no better one.
	reserveAccess
	localAccess
)

// access returns a function that rates a node as a source for the nodes that the job may have.
func (p pool) access(job *Job, able []Node) func(name string) access {
	takers := job.Takers(able)
	return func(name string) access {
		i := named(p.there, name)
		isAble := named(able, name) >= 0
		switch {
		case named(takers, name) >= 0:
			return localAccess
		case i < 0 || (!isAble && (job.excludes(p.there[i]) || !p.there[i].serves(able))):
			return noAccess
		case p.there[i].Faults&StoreFails != 0:
			return doubtfulAccess
		case isAble:
			return reserveAccess
		}
		return remoteAccess
	}
}

// serves reports whether each of readers could read a part from n.
func (n Node) serves(readers []Node) bool {
	isCutOff := func(r Node) bool { return !team.Linked(n.Name, n.Unreached, r.Name, r.Unreached) }
	return n.Alive && !n.Leaving && !n.Faults.Disabling() && !slices.ContainsFunc(readers, isCutOff)
}

// planRecovery computes the next epoch of a job from the available nodes: its checkpoint, the
// source of each part, the members and the region owners. It falls back to an older checkpoint at
// once if a part has no good copy left. If good copies are only out of reach, it falls back only
// when the wait for them is over (wait.older is false). If no epoch is possible, it returns what is
// missing.
func planRecovery(job *Job, nodes pool, damaged []Damage, wait holderWait) (*Recover, *shortfall) {
	able := nodes.members(job)
	if len(able) == 0 {
		return nil, &shortfall{text: fmt.Sprintf("%s is waiting for a worker node to resume from %s: none is available", job.ID, job.rollbackTarget())}
	}
	regions := job.regionsAfterLoss
	newest := job.Newest()
	if newest == nil {
		return nodes.nextEpoch(job, nil, nil, regions), nil
	}
	damaged = append(slices.Clip(job.Damaged), damaged...)
	from, restore, missing := chooseCheckpoint(job, nodes.access(job, able), damaged, wait)
	if missing != nil {
		return nil, missing
	}
	rec := nodes.nextEpoch(job, from, restore, regions)
	if from != newest {
		rec.Lost = newest.Number
	}
	return rec, nil
}

// nextEpoch chooses the members, owners and recorder of an epoch that resumes from the checkpoint
// from, or starts from the scenario if that is nil. A draining or unhealthy node is a member only
// if there is no better node.
func (p pool) nextEpoch(job *Job, from *Checkpoint, restore *Restore, regions func([]Node) int) *Recover {
	able := p.members(job)
	if takers := job.Takers(able); len(takers) > 0 {
		able = takers
	}
	n := regions(able)
	readers := slices.DeleteFunc(restore.holders(), func(name string) bool { return named(able, name) < 0 })
	placed := job.assignRegions(able, readers[:min(len(readers), n)], n, p.leader)
	rec := &Recover{
		Job: job.ID, Epoch: job.Epoch, Restore: restore,
		Members: placed.members, Boots: placed.boots, Owner: placed.owner, Sheets: placed.sheets, Lacking: placed.lacking,
	}
	if from == nil {
		rec.Recorder = max(slices.Index(rec.Members, job.Members[job.Recorder]), 0)
		return rec
	}
	restore.spread(rec.Members)
	rec.Recorder = restore.reader(from.Recorder, rec.Members)
	return rec
}

// holders lists the nodes whose copies are read.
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
// sources of its parts. While wait.older is set, it does not pass over a checkpoint whose missing
// part may still appear, and returns that shortfall instead. If no checkpoint is readable, it
// returns the shortfall of the newest that may become readable, or else that of the newest.
func chooseCheckpoint(job *Job, rate func(string) access, damaged []Damage, wait holderWait) (*Checkpoint, *Restore, *shortfall) {
	var first *shortfall
	for i := len(job.Checkpoints) - 1; i >= 0; i-- {
		from := &job.Checkpoints[i]
		r, missing := sourcesOf(job, from, rate, damaged, wait)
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
	return slices.Index(members, team.Reader(r.Sources[part].Node, part, members))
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
func sourcesOf(job *Job, c *Checkpoint, rate func(string) access, damaged []Damage, wait holderWait) (*Restore, *shortfall) {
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
		source, best := Source{Part: i}, noAccess
		for _, name := range holders {
			if a := rate(name); a > best {
				source.Node, best = name, a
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
		why = diagnosis.NoGoodCopyMark
	}
	regions := "no region"
	if n := len(p.Regions); n > 0 {
		regions = fmt.Sprintf("regions %d to %d", p.Regions[0], p.Regions[n-1])
	}
	return fmt.Sprintf("%s cannot resume from checkpoint %d at %v: part %d (%s) was held by %s, and %s", job.ID, c.Number, wording.SpokenTime(c.At), i, regions, held, why)
}

// planMove returns the epoch with which a job continues from its newest checkpoint on other nodes,
// or nil if a part is out of reach.
func planMove(job *Job, nodes pool) *Recover {
	able, from := nodes.members(job), job.Newest()
	if len(able) == 0 {
		return nil
	}
	if from == nil {
		return nodes.nextEpoch(job, nil, nil, job.regionsFor)
	}
	restore, missing := sourcesOf(job, from, nodes.access(job, able), job.Damaged, holderWait{})
	if missing != nil {
		return nil
	}
	return nodes.nextEpoch(job, from, restore, job.regionsFor)
}
