// Package holders decides which nodes hold the copies of results, and of the checkpoint parts that
// no second member holds. It is pure, so that packages server and chaos decide alike.
package holders

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
)

// Pause is how long a node is not asked again after it has failed to make a copy.
const Pause = 30 * time.Second

// MostTried bounds the nodes that are asked for one copy, since each may take its time to fail.
const MostTried = 3

// Choice chooses the nodes that one node asks to hold its parts. The zero value is ready for use.
type Choice struct {
	// failed holds when a process last failed to make a copy. It is never iterated.
	failed map[process]time.Duration
}

type process struct{ name, boot string }

// Failed notes that a node has failed to make a copy at the time now.
func (c *Choice) Failed(n control.Node, now time.Duration) {
	if c.failed == nil {
		c.failed = map[process]time.Duration{}
	}
	c.failed[process{n.Name, n.Boot}] = now
}

// Next returns the nodes that self should ask in turn to hold its part of a new checkpoint.
func (c *Choice) Next(job *control.Job, self string, nodes []control.Node, now time.Duration) []control.Node {
	last := ""
	if newest := job.Newest(); newest != nil {
		last = newest.Parts[0].Partner
	}
	list := c.willing(self, nodes, now)
	// The last holder lacks only the newest increment.
	if i := slices.IndexFunc(list, func(n control.Node) bool { return n.Name == last }); i > 0 {
		list = slices.Concat(list[i:i+1], list[:i], list[i+1:])
	}
	return list[:min(len(list), MostTried)]
}

// Further returns the nodes that self should ask in turn to hold a part of the newest checkpoint.
func (c *Choice) Further(job *control.Job, part int, self string, nodes []control.Node, now time.Duration) []control.Node {
	list := slices.DeleteFunc(c.willing(self, nodes, now), func(n control.Node) bool {
		return job.Newest().Parts[part].HeldBy(n.Name) || isDamaged(job, part, n.Name)
	})
	return list[:min(len(list), MostTried)]
}

// ForResults returns the nodes that self should ask in turn to hold the results of a job. Unlike a
// checkpoint, results have no successor, so unhealthy nodes are asked too, after all others.
func (c *Choice) ForResults(self string, nodes []control.Node, now time.Duration) []control.Node {
	list := c.willing(self, nodes, now)
	for _, n := range nodes {
		if n.Name != self && Stays(n) && find(list, n.Name).Name == "" {
			list = append(list, n)
		}
	}
	return list
}

// Stays reports whether a node is running, and is not about to take its copies away.
func Stays(n control.Node) bool { return n.Alive && !n.Leaving && !n.Draining }

// willing returns the healthy nodes that self reaches. Workers come first, since the job could
// continue on them without a transfer. The order starts after self, which spreads the copies.
func (c *Choice) willing(self string, nodes []control.Node, now time.Duration) []control.Node {
	me := find(nodes, self)
	list := slices.DeleteFunc(slices.Clone(nodes), func(n control.Node) bool {
		at, hasFailed := c.failed[process{n.Name, n.Boot}]
		isHealthy := serves(n) && n.Faults == 0 && team.Linked(self, me.Unreached, n.Name, n.Unreached)
		return n.Name == self || n.Draining || !isHealthy || (hasFailed && now-at < Pause)
	})
	slices.SortFunc(list, func(a, b control.Node) int {
		return cmp.Or(
			trueFirst(a.Able(), b.Able()),
			trueFirst(a.Name > self, b.Name > self),
			strings.Compare(a.Name, b.Name))
	})
	return list
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// find returns the named node, or one that is not alive.
func find(nodes []control.Node, name string) control.Node {
	if i := slices.IndexFunc(nodes, func(n control.Node) bool { return n.Name == name }); i >= 0 {
		return nodes[i]
	}
	return control.Node{}
}

func serves(n control.Node) bool { return n.Alive && !n.Leaving && !n.Faults.Disabling() }

func isDamaged(job *control.Job, part int, node string) bool {
	return slices.Contains(job.Damaged, control.Damage{Number: job.Newest().Number, Part: part, Node: node})
}

// Of returns the nodes from which a good copy of a part of the newest checkpoint can be read now,
// followed by control.Archive if that has one.
func Of(job *control.Job, part int, nodes []control.Node) (names []string) {
	newest := job.Newest()
	p := &newest.Parts[part]
	for _, name := range []string{p.Member, p.Partner} {
		if !job.Origin(newest) && serves(find(nodes, name)) {
			names = append(names, name)
		}
	}
	if p.Archived {
		names = append(names, control.Archive)
	}
	return slices.DeleteFunc(names, func(name string) bool { return isDamaged(job, part, name) })
}

// Count returns the least number of copies that a part of the newest checkpoint has now, and all
// who have one, in order of their names.
func Count(job *control.Job, nodes []control.Node) (copies int, where []string) {
	for part := range job.Newest().Parts {
		names := Of(job, part, nodes)
		if part == 0 || len(names) < copies {
			copies = len(names)
		}
		where = append(where, names...)
	}
	slices.Sort(where)
	return copies, slices.Compact(where)
}

// Gaps returns a command for each part of the newest checkpoint of which self has the only copy.
// It lacks the node that is to make another.
func Gaps(job *control.Job, self string, nodes []control.Node) (gaps []team.MoveCopy) {
	newest := job.Newest()
	for part, p := range newest.Parts {
		if !p.HeldBy(self) || !slices.Equal(Of(job, part, nodes), []string{self}) {
			continue
		}
		gap := team.MoveCopy{Job: job.ID, Number: newest.Number, Part: part, From: p.Partner}
		if p.Partner == self {
			gap.From = p.Member
		}
		gaps = append(gaps, gap)
	}
	return gaps
}

// HeldBy returns the retained checkpoints of which a node holds a part.
func HeldBy(job *control.Job, node string) []control.Checkpoint {
	holds := func(p control.CheckpointPart) bool { return p.HeldBy(node) }
	return slices.DeleteFunc(slices.Clone(job.Checkpoints), func(c control.Checkpoint) bool {
		return job.Origin(&c) || !slices.ContainsFunc(c.Parts, holds)
	})
}
