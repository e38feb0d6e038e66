package cluster

import (
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
)

const (
	// healthEvery is the interval at which a node checks its health.
	healthEvery = 500 * time.Millisecond
	// lastingChecks is the number of checks in a row that must find a link down before that is a
	// fault. They outlast an election, and the longest pause between two attempts to connect.
	lastingChecks = 8
	// invitationChecks replaces lastingChecks for a node that has no log yet, since the leader
	// invites new nodes one by one.
	invitationChecks = 40
)

// healthWatch holds what a node remembers between checks. It counts checks instead of time, so a
// process that was paused does not blame its links.
type healthWatch struct {
	c *Cluster
	// failing counts, by boot ID, the checks in a row at which a live peer could not be dialled.
	failing map[string]int
	// unled counts the checks in a row at which gossip showed a leader, but this node's Raft knew
	// of none.
	unled int
	// unfollowed counts the checks at which this node has led since most workers were first cut off
	// from it.
	unfollowed int
}

// watchHealth announces the node's health until the node stops.
func (c *Cluster) watchHealth() {
	w := healthWatch{c: c}
	for range wait.Poll(c.ctx, healthEvery) {
		w.makeWay()
		health := w.check()
		c.mu.Lock()
		changed := health != c.health
		c.health = health
		c.mu.Unlock()
		if !changed {
			continue
		}
		wait.Signal(c.kick) // the reconciler announces it
		if health.Unreached != "" {
			health.Faults |= control.BrokenLink // both ends log it
		}
		if health.Faults == 0 {
			c.c.Log.Info("this node is healthy again")
		} else {
			c.c.Log.Warn("this node has a fault", "problem", health.Problem())
		}
	}
}

func (w *healthWatch) check() control.Health {
	c := w.c
	health := control.Health{Faults: c.c.Faults()}
	if c.isFull() {
		health.Faults |= control.DiskFull
	}
	leader := w.leader()
	unreached := w.unreached()
	if w.missesLog(leader) || slices.Contains(unreached, leader) {
		health.Faults |= control.CutOff
	}
	// No job can do without the leader, so a broken link to it is the other end's fault.
	if leader != c.c.Name {
		health.Unreached = strings.Join(unreached, ",")
	}
	return health
}

// responds reports whether gossip hears of a node that is not shutting down. That includes a node
// behind a firewall that refuses connections, which looks as if its process had exited.
func (p *peer) responds() bool { return !p.silent && !p.meta.leaving && !p.meta.stopping }

// leader returns the node that gossip shows as leading in the latest term, or "".
func (w *healthWatch) leader() (name string) {
	formation := w.c.currentFormation()
	term := uint64(0)
	for _, p := range w.c.gossip.all() {
		if p.responds() && p.meta.term > term && !foreign(formation, p) {
			name = p.name
			term = p.meta.term
		}
	}
	return name
}

// makeWay passes the leadership on if most workers are cut off from this node. It does so only once
// for as long as they stay cut off, since another leader may do no better.
func (w *healthWatch) makeWay() {
	workers := 0
	cutOff := 0
	for _, p := range w.c.gossip.all() {
		if !p.responds() || p.meta.role == control.Coordinates {
			continue
		}
		workers++
		if p.meta.health.Faults&control.CutOff != 0 {
			cutOff++
		}
	}
	if 2*cutOff <= workers {
		w.unfollowed = 0
		return
	}
	if w.c.leads() == 0 {
		return
	}
	w.unfollowed++
	if w.unfollowed == lastingChecks {
		err := w.c.StepDown(w.c.ctx)
		w.c.c.Log.Warn("most workers have no link to this leader, so it tried to step down", "error", err)
	}
}

// unreached returns the names of the live peers that this node keeps failing to connect to.
func (w *healthWatch) unreached() (names []string) {
	failing := map[string]int{}
	for _, link := range w.c.LinkStats() {
		p := w.c.gossip.peer(link.Name)
		if !link.Unreachable || p == nil || !p.responds() {
			continue
		}
		failing[p.meta.boot] = w.failing[p.meta.boot] + 1
		if failing[p.meta.boot] >= lastingChecks {
			names = append(names, p.name)
		}
	}
	w.failing = failing
	return names
}

// missesLog reports whether this node has long heard nothing from the leader that gossip shows.
func (w *healthWatch) missesLog(leader string) bool {
	w.unled++
	if leader == "" {
		w.unled = 0
	}
	rep := w.c.replica()
	if rep == nil || rep.empty() {
		return w.unled >= invitationChecks
	}
	if _, id := rep.LeaderWithID(); id != "" {
		w.unled = 0
	}
	return w.unled >= lastingChecks
}
