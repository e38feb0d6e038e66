package cluster

import (
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
)

// notifyMembers schedules a call of Events.Members with the nodes known at the time of that call.
func (c *Cluster) notifyMembers() {
	if c.c.Events.Members == nil {
		return
	}
	c.events.once(func() {
		if size := c.size(); size > 0 && c.c.Events.Size != nil {
			c.c.Events.Size(size)
		}
		nodes, doubt := c.members()
		c.c.Events.Members(nodes)
		if doubt > 0 {
			time.AfterFunc(doubt, func() {
				if c.ctx.Err() == nil {
					c.notifyMembers()
				}
			})
		}
	})
}

// members returns the nodes for Events.Members. If a node is listed as alive only because its death
// is still in doubt, doubt is the time after which the list must be delivered again.
func (c *Cluster) members() (nodes []control.Node, doubt time.Duration) {
	now, own := time.Now(), meta{}
	if self := c.gossip.peer(c.c.Name); self != nil {
		own = self.meta
	}
	for _, p := range c.gossip.all() {
		d := p.graceLeft(now)
		if d > 0 && (doubt == 0 || d < doubt) {
			doubt = d
		}
		nodes = append(nodes, control.Node{
			Name: p.name, Boot: p.meta.boot, Role: p.meta.role, Workers: p.meta.workers,
			Alive: (p.alive || d > 0) && !c.outsider(own, p), Leaving: p.meta.leaving || p.meta.stopping,
			Draining: p.meta.draining, Capacity: p.meta.capacity, Labels: p.meta.labels,
			Health: p.meta.health, Program: team.Program(p.meta.program),
		})
	}
	return nodes, doubt
}

// Settled returns the present list for Events.Members, or nil until this node has announced that it
// belongs to a cluster. Before that, the list has nodes alive that are about to count as outsiders.
func (c *Cluster) Settled() []control.Node {
	if self := c.gossip.peer(c.c.Name); self == nil || !self.meta.bootstrapped {
		return nil
	}
	nodes, _ := c.members()
	return nodes
}

// Leader returns the leader's name and term as far as this node knows, or "" and 0.
func (c *Cluster) Leader() (name string, term uint64) {
	if rep := c.replica(); rep != nil {
		if _, id := rep.LeaderWithID(); id != "" {
			return string(id), rep.CurrentTerm()
		}
		if !rep.empty() {
			return "", 0
		}
	}
	// A node that has no log entries yet relies on what leaders announce in gossip.
	return c.announcedLeader()
}

// announcedLeader returns the live node of this cluster that gossip shows as leading in the latest
// term, or "" and 0.
func (c *Cluster) announcedLeader() (name string, term uint64) {
	g := c.currentGossip()
	if g == nil {
		return "", 0
	}
	formation := c.currentFormation()
	for _, p := range g.all() {
		if p.alive && p.meta.term > term && !foreign(formation, p) {
			name, term = p.name, p.meta.term
		}
	}
	return name, term
}

// NodeInfo describes a node.
type NodeInfo struct {
	Name, Boot string
	Role       control.Role
	Workers    int
	// Addr is the address for other nodes, and API is the address for users.
	Addr, API string
	// Release is the release of the node's program.
	Release string
	// Labels is the node's Config.Labels.
	Labels string
	// Alive is false if gossip considers the node dead. Leaving is set if it has announced its
	// permanent removal. Stopping is set if it has announced a shutdown and may return.
	Alive, Leaving, Stopping bool
	// Draining is set if the node is handing over its work.
	Draining bool
	// Waiting is set if the node has not joined the Raft log yet.
	Waiting bool
	// Voter and Leader give the node's role in Raft.
	Voter, Leader bool
	// LastHeard is when a message, a reply to a probe or news that the node is alive last arrived.
	// It is zero for the local node.
	LastHeard time.Time
	// Since is when Alive last changed, or zero if that is unknown.
	Since time.Time
}

// Nodes returns the nodes that gossip knows, including dead ones that are not forgotten yet, sorted
// by name.
func (c *Cluster) Nodes() []NodeInfo {
	voters := c.voters()
	leader, _ := c.Leader()
	var nodes []NodeInfo
	for _, p := range c.gossip.all() {
		n := c.describe(p, voters[p.name])
		n.Leader = p.name == leader
		nodes = append(nodes, n)
	}
	return nodes
}

// voters says of each member of the Raft configuration whether it votes.
func (c *Cluster) voters() map[string]bool {
	voters := map[string]bool{}
	if rep := c.replica(); rep != nil {
		servers, _ := configuration(rep)
		for _, s := range servers {
			voters[s.name] = s.voter
		}
	}
	return voters
}

func (c *Cluster) describe(p *peer, isVoter bool) NodeInfo {
	n := NodeInfo{
		Name: p.name, Boot: p.meta.boot, Role: p.meta.role, Workers: p.meta.workers, Addr: p.addr, API: p.meta.api,
		Release: p.meta.release, Labels: p.meta.labels, Draining: p.meta.draining,
		Alive: p.alive, Leaving: p.meta.leaving, Stopping: p.meta.stopping, Waiting: !p.meta.running, Voter: isVoter, Since: p.since,
	}
	if p.name != c.c.Name {
		n.LastHeard = time.Unix(0, p.heard.Load())
	}
	return n
}
