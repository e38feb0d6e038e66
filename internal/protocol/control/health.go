package control

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// listed joins the first maxListed items.
func listed(items []string, separator string) string {
	if len(items) > maxListed {
		items = append(items[:maxListed:maxListed], "others")
	}
	return strings.Join(items, separator)
}

// usable reports whether the node can own regions, and is healthy enough for that.
func (n Node) usable() bool { return n.Able() && !n.Faults.Disabling() }

func (n Node) unhealthy() bool { return n.Faults != 0 }

func (n Node) describeHealth() string {
	return fmt.Sprintf("node %s is unhealthy: %s", n.Name, n.Problem())
}

// Diagnose returns the nodes with the fault BrokenLink on one end of each broken link between
// workers, so that the remaining workers all reach each other. It spares the nodes that job uses,
// and then those with few broken links. It drops a failure to store checkpoints that all workers
// share. job may be nil, and nodes is not modified.
func Diagnose(nodes []Node, job *Job) []Node {
	nodes = excuseSharedFailure(nodes)
	if !slices.ContainsFunc(nodes, func(n Node) bool { return n.Unreached != "" }) {
		return nodes
	}
	broken := brokenLinks(nodes)
	var ends []int
	for i := range nodes {
		if len(broken[i]) > 0 {
			ends = append(ends, i)
		}
	}
	slices.SortStableFunc(ends, func(a, b int) int {
		return cmp.Or(
			job.reliance(nodes[b].Name)-job.reliance(nodes[a].Name),
			cmp.Compare(nodes[a].Faults, nodes[b].Faults),
			len(broken[a])-len(broken[b]))
	})
	nodes = slices.Clone(nodes)
	spared := make([]bool, len(nodes))
	for _, i := range ends {
		var unreached []string
		for _, peer := range broken[i] {
			if spared[peer] {
				unreached = append(unreached, nodes[peer].Name)
			}
		}
		spared[i] = len(unreached) == 0
		if !spared[i] {
			nodes[i].Faults |= BrokenLink
			nodes[i].Unreached = strings.Join(unreached, ",")
		}
	}
	return nodes
}

// brokenLinks lists, for each usable node, the indices of the usable nodes to which it has no
// link. A link is broken if either end says so.
func brokenLinks(nodes []Node) [][]int {
	index := map[string]int{} // looked up, never iterated
	for i, n := range nodes {
		if n.usable() {
			index[n.Name] = i
		}
	}
	broken := make([][]int, len(nodes))
	for i, n := range nodes {
		for name := range strings.SplitSeq(n.Unreached, ",") {
			if peer, ok := index[name]; ok && n.usable() {
				broken[i] = appendNew(broken[i], peer)
				broken[peer] = appendNew(broken[peer], i)
			}
		}
	}
	return broken
}

// reliance is 2 for a member, 1 for another holder of the newest checkpoint, and otherwise 0.
func (j *Job) reliance(node string) int {
	if j == nil || !j.Uses(node) {
		return 0
	}
	return 1 + isIn(j.Members, node)
}

// WithUnhealthy returns text, which may be empty, followed by the problems of the unhealthy workers
// among nodes.
func (j *Job) WithUnhealthy(text string, nodes []Node) string {
	var clauses []string
	if text != "" {
		clauses = append(clauses, text)
	}
	for _, n := range Diagnose(nodes, j) {
		if n.Able() && n.unhealthy() {
			clauses = append(clauses, n.describeHealth())
		}
	}
	return listed(clauses, "; ")
}

// watchHealth starts a recovery without a member whose faults have harmed the job for
// Config.SilentAfter. The delay lets gossip show a fault that all nodes share.
func (c *conductor) watchHealth() {
	r := c.run
	if r.step == stepRecovering {
		return
	}
	now := c.clock.now
	for _, n := range Diagnose(c.nodes, r.job) {
		i := r.find(n.Name)
		if i < 0 {
			continue
		}
		m := &r.members[i]
		switch {
		case !n.unhealthy() || !n.Alive || n.Boot != m.boot:
			m.lastHealthy = now
			m.lastHarmless = now
		case !c.holdsUp(m, n) && !c.worthReplacing(m):
			m.lastHarmless = now
		case now-m.lastHarmless >= c.cfg.SilentAfter:
			c.lose(i, n.describeHealth())
			return
		}
	}
}

// holdsUp reports whether the job cannot advance with the unhealthy member m, which is node n. Once
// a member has set the job up, it needs the log only for the inputs of participants.
func (c *conductor) holdsUp(m *member, n Node) bool {
	r := c.run
	needsLog := (r.step == stepAssuming && m.frozen == nil) || r.fence() < r.shape.End
	silent := c.clock.now-m.lastHeard >= c.cfg.SilentAfter
	return n.Faults&BrokenLink != 0 || (n.Faults.Disabling() && (needsLog || silent))
}

// worthReplacing reports whether a job that still advances should roll back to do without the
// unhealthy member m, which endangers its checkpoints. It should not if that would repeat much
// work: because the job takes no checkpoints, or has long been unable to.
func (c *conductor) worthReplacing(m *member) bool {
	r := c.run
	ending := r.job.Phase == Stopping || r.finish != nil
	if ending || r.job.Spec.Checkpoints == (Checkpoints{}) {
		return false
	}
	if c.clock.now-m.lastHealthy >= c.cfg.HolderWait {
		return false
	}
	there := slices.DeleteFunc(slices.Clone(c.nodes), c.absent)
	couldHave := func(n Node) bool { return c.plan.CouldHave(r.job.ID, n.Name) }
	next, _ := planRecovery(r.job, c.poolOf(there, couldHave), nil, holderWait{older: true})
	if next == nil || next.Lost != 0 || slices.Contains(next.Members, m.name) {
		return false
	}
	// With a node that cannot store, checkpoints would fail again, and it may have lost its parts.
	needed := slices.Concat(next.Members, next.Restore.holders())
	return !slices.ContainsFunc(there, func(n Node) bool {
		return n.Faults&StoreFails != 0 && slices.Contains(needed, n.Name)
	})
}
