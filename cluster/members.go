package cluster

import (
	"time"

	"github.com/simnode/simnode/control"
)

// tellMembers calls Events.Members with what is known when it is called.
func (c *Cluster) tellMembers() {
	if c.c.Events.Members == nil {
		return
	}
	c.events.once(func() {
		nodes, doubt := c.members()
		c.c.Events.Members(nodes)
		if doubt > 0 {
			time.AfterFunc(doubt, func() {
				if c.ctx.Err() == nil {
					c.tellMembers()
				}
			})
		}
	})
}

// members returns the nodes as others are told of them, and after how long they must be told again since one that is taken
// for alive may be dead.
func (c *Cluster) members() (nodes []control.Node, doubt time.Duration) {
	now := time.Now()
	for _, p := range c.gossip.all() {
		d := p.doubted(now)
		if d > 0 && (doubt == 0 || d < doubt) {
			doubt = d
		}
		nodes = append(nodes, control.Node{
			Name: p.name, Boot: p.meta.boot, Role: p.meta.role, Workers: p.meta.workers,
			Alive: p.alive || d > 0, Leaving: p.meta.leaving || p.meta.stopping, Draining: p.meta.draining, Capacity: p.meta.capacity,
		})
	}
	return nodes, doubt
}

// Leader returns the name of the leader and its term as far as this node knows, or nothing.
func (c *Cluster) Leader() (name string, term uint64) {
	if rep := c.replica(); rep != nil {
		if _, id := rep.LeaderWithID(); id != "" {
			return string(id), rep.CurrentTerm()
		}
		if !rep.empty() {
			return "", 0
		}
	}
	// A node that takes no part yet knows what leaders say of themselves.
	g := c.gossiping()
	if g == nil {
		return "", 0
	}
	formation := c.belongs()
	for _, p := range g.all() {
		if p.alive && p.meta.term > term && !foreign(formation, p) {
			name, term = p.name, p.meta.term
		}
	}
	return name, term
}

// NodeInfo is what is known of a node.
type NodeInfo struct {
	Name, Boot string
	Role       control.Role
	Workers    int
	// Addr is where nodes reach it, API where users do.
	Addr, API string
	// Release of its program.
	Release string
	// Alive is false for a node that gossip takes for dead. Leaving says that it announced to go for good,
	// Stopping that it ends and may come back.
	Alive, Leaving, Stopping bool
	// Draining says that it is giving up its work.
	Draining bool
	// Waiting says that it does not take part in the log yet.
	Waiting bool
	// Voter says that it votes, Leader that it leads.
	Voter, Leader bool
	// LastHeard is when anything last came from it; zero for this node.
	LastHeard time.Time
}

// Nodes returns the nodes that are or lately were there, in order of name.
func (c *Cluster) Nodes() []NodeInfo {
	voters := map[string]bool{}
	if rep := c.replica(); rep != nil {
		servers, _, _ := configuration(rep)
		for _, s := range servers {
			voters[s.name] = s.voter
		}
	}
	leader, _ := c.Leader()
	var nodes []NodeInfo
	for _, p := range c.gossip.all() {
		n := NodeInfo{
			Name: p.name, Boot: p.meta.boot, Role: p.meta.role, Workers: p.meta.workers, Addr: p.addr, API: p.meta.api,
			Release: p.meta.release, Draining: p.meta.draining,
			Alive: p.alive, Leaving: p.meta.leaving, Stopping: p.meta.stopping, Waiting: !p.meta.running, Voter: voters[p.name], Leader: p.name == leader,
		}
		if p.name != c.c.Name {
			n.LastHeard = time.Unix(0, p.heard.Load())
		}
		nodes = append(nodes, n)
	}
	return nodes
}
