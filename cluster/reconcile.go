package cluster

import (
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"maps"
	"time"

	"github.com/hashicorp/raft"
)

// tending runs the reconciler until the node stops.
func (c *Cluster) tending() {
	ticker := time.NewTicker(c.c.Timing.Reconcile)
	defer ticker.Stop()
	t := tender{c: c, barred: map[barring]time.Time{}, boots: map[string]string{}, led: time.Now()}
	for {
		select {
		case <-c.ctx.Done():
			return
		case <-ticker.C:
		case <-c.kick:
		}
		t.step()
	}
}

// tender holds the state of the reconciler, which bootstraps the cluster and keeps the Raft
// configuration in line with gossip. Only one goroutine uses it.
type tender struct {
	c *Cluster
	// barred holds, for an action on a node, the time before which it is not retried.
	barred map[barring]time.Time
	// foreigners holds the boot IDs of the nodes of other formations that have been logged.
	foreigners map[string]bool
	led        time.Time // when a leader was last known
	moaned     time.Time
	dropped    int
	boots      map[string]string // boot IDs by node name
}

type barring struct {
	act  action
	name string
}

func (t *tender) step() {
	c := t.c
	c.life.Lock()
	rep := c.replica()
	formation, founded := c.founding()
	peers := c.gossip.all()
	var err error
	switch {
	case rep == nil:
		err = t.found(peers)
	case formation != 0 && !founded:
		if p := givesWay(formation, time.Since(t.led) > c.c.Timing.GoneAfter, peers); p != nil {
			err = c.forget(fmt.Sprintf("another cluster with the same name was bootstrapped concurrently, and this one is unused; its leader is %s", p.name))
			rep = nil
		}
	case time.Since(t.led) > electionGrace:
		if p := c.recoveredBy(rep, peers); p != nil {
			err = c.forget(fmt.Sprintf("the cluster was recovered from another node's log and is now led by %s", p.name))
			rep = nil
		}
	}
	c.life.Unlock()
	if err != nil {
		c.c.Log.Warn("the node cannot participate in the cluster", "error", err)
	}
	c.announce()
	if rep == nil {
		t.complain(peers)
		return
	}
	c.tune(rep)
	t.renew(rep, peers)
	if term := c.leads(); term != 0 {
		t.lead(rep, term)
	}
	t.strangers(formation, founded, peers)
	t.prune(rep)
	t.complain(peers)
}

// found bootstraps the cluster if this node should. c.life must be held.
func (t *tender) found(peers []*peer) error {
	c := t.c
	since, contacted := c.gossip.settled()
	if c.isLeaving() || !mayVote(c.c.Role) || !contacted || time.Since(since) < c.c.Timing.Settle || !mayFound(c.c.Name, c.c.Expected, peers) {
		return nil
	}
	c.c.Log.Info("this node is bootstrapping the cluster", "cluster", c.c.Cluster, "expected", c.c.Expected)
	return c.join(newFormation(), true)
}

// lead performs the leader's part of a step: it completes the bootstrap and changes the Raft
// configuration.
func (t *tender) lead(rep *replica, term uint64) {
	c := t.c
	for c.leads() == term && c.ctx.Err() == nil {
		servers, index, err := configuration(rep)
		if err != nil {
			return
		}
		if err := t.settle(rep, servers); err != nil {
			c.c.Log.Debug("bootstrapping the cluster", "error", err)
			return
		}
		v := view{
			now: time.Now(), started: c.started, self: c.c.Name, gone: c.c.Timing.GoneAfter,
			servers: servers, peers: c.gossip.all(), formation: rep.bound,
		}
		if !t.change(rep, term, plan(v), index) {
			return
		}
	}
}

// settle appends the formation to the log and, once there are enough voters, the entry that
// completes the bootstrap.
func (t *tender) settle(rep *replica, servers []server) error {
	c := t.c
	formation, founded, _ := c.machine.facts()
	if formation == 0 {
		return t.entry(rep, entryFormation, binary.LittleEndian.AppendUint64(nil, rep.bound))
	}
	if founded {
		return nil
	}
	voters := len(voterNames(servers))
	if voters < quorum(c.c.Expected) {
		return nil
	}
	if err := t.entry(rep, entryFounded, nil); err != nil {
		return err
	}
	c.c.Log.Info("cluster bootstrapped", "cluster", c.c.Cluster, "voters", voters)
	return nil
}

// newFormation returns a random, non-zero ID for a new cluster.
func newFormation() uint64 {
	var id [8]byte
	for {
		_, _ = rand.Read(id[:])
		if f := binary.LittleEndian.Uint64(id[:]); f != 0 {
			return f
		}
	}
}

func (t *tender) entry(rep *replica, kind byte, data []byte) error {
	return rep.await(t.c.ctx, rep.Apply(append([]byte{kind}, data...), applyQueue))
}

// change applies the first change of a plan that is possible now. It reports whether the
// configuration changed.
func (t *tender) change(rep *replica, term uint64, changes []change, index uint64) bool {
	c := t.c
	for _, ch := range changes {
		bar := barring{ch.act, ch.name}
		if until, ok := t.barred[bar]; ok && time.Now().Before(until) {
			continue
		}
		done, err := t.make(rep, term, ch, index)
		if err != nil {
			t.barred[bar] = time.Now().Add(time.Second)
			c.c.Log.Info("cannot "+string(ch.act)+" node", "node", ch.name, "reason", ch.why, "error", err)
			if c.leads() != term {
				return false
			}
			continue
		}
		if done {
			delete(t.barred, bar)
			c.c.Log.Info(string(ch.act)+" node", "node", ch.name, "reason", ch.why)
			return true
		}
	}
	return false
}

// changeLimit is the timeout for enqueuing a configuration change in Raft.
const changeLimit = 2 * time.Second

func (t *tender) make(rep *replica, term uint64, ch change, index uint64) (done bool, err error) {
	id, addr := raft.ServerID(ch.name), raft.ServerAddress(ch.name)
	switch ch.act {
	case actRemove:
		return true, rep.await(t.c.ctx, rep.RemoveServer(id, index, changeLimit))
	case actDemote:
		return true, rep.await(t.c.ctx, rep.DemoteVoter(id, index, changeLimit))
	case actInvite:
		// Gossip takes a moment to show that the node has joined.
		t.barred[barring{ch.act, ch.name}] = time.Now().Add(time.Second)
		return false, t.invite(rep, term, ch)
	case actAdd:
		if err := t.invite(rep, term, ch); err != nil {
			return false, err
		}
		return true, rep.await(t.c.ctx, rep.AddNonvoter(id, addr, index, changeLimit))
	}
	commit := rep.CommitIndex()
	s, err := t.c.askStatus(t.c.ctx, ch.name)
	if err != nil || s.formation != rep.bound || s.last < commit {
		return false, err
	}
	return true, rep.await(t.c.ctx, rep.AddVoter(id, addr, index, changeLimit))
}

// invite asks a node to join the Raft log.
func (t *tender) invite(rep *replica, term uint64, ch change) error {
	c := t.c
	p := c.gossip.peer(ch.name)
	if p == nil {
		return fmt.Errorf("it is no longer a gossip member")
	}
	if ch.reset {
		// The node will delete its log, so this leader's view of the configuration must be current.
		if err := rep.verify(c.ctx, term); err != nil {
			return err
		}
	}
	return c.askEnter(c.ctx, ch.name, invitation{formation: rep.bound, term: term, boot: p.meta.boot, instance: p.meta.instance, reset: ch.reset})
}

// strangers logs the nodes that belong to another cluster with the same name.
func (t *tender) strangers(formation uint64, founded bool, peers []*peer) {
	if !founded {
		return
	}
	for _, p := range peers {
		if !p.alive || !p.meta.founded || !foreign(formation, p) || t.foreigners[p.meta.boot] {
			continue
		}
		if t.foreigners == nil || len(t.foreigners) > 1000 {
			t.foreigners = map[string]bool{}
		}
		t.foreigners[p.meta.boot] = true
		if recoveredFrom(formation, p.meta.formation) {
			t.c.c.Log.Warn("a node still has the log from before the recovery; if it does not rejoin by itself, stop it, delete the directory 'log' in its data directory, and start it again", "node", p.name)
			continue
		}
		if recoveredFrom(p.meta.formation, formation) {
			t.c.c.Log.Warn("the cluster was recovered without this node; if it does not rejoin by itself, stop it, delete its log, and start it again", "recovered", p.name, "log", t.c.c.Dir)
			continue
		}
		t.c.c.Log.Error("ignoring a node that was bootstrapped separately under the same cluster name; to add it, stop it, delete its data directory and restart it",
			"node", p.name, "addr", p.addr, "cluster", t.c.c.Cluster)
	}
}

// prune forgets nodes that have been dead for some time and are not in the Raft configuration.
func (t *tender) prune(rep *replica) {
	c := t.c
	var member map[string]bool
	for _, p := range c.gossip.all() {
		limit := 2 * c.c.Timing.GoneAfter
		if p.meta.leaving {
			limit = 10 * time.Second
		}
		if p.alive || time.Since(p.since) < limit {
			continue
		}
		if member == nil {
			servers, _, err := configuration(rep)
			if err != nil {
				return
			}
			member = map[string]bool{}
			for _, s := range servers {
				member[s.name] = true
			}
		}
		if !member[p.name] {
			c.gossip.forget(p.name)
			c.net.Forget(p.name)
			rep.trans.lease.forget(p.name)
			maps.DeleteFunc(t.barred, func(b barring, _ time.Time) bool { return b.name == p.name })
			delete(t.boots, p.name)
			t.drop(rep, p.name)
		}
	}
}

// renew closes the connections to the previous processes of nodes that have restarted.
func (t *tender) renew(rep *replica, peers []*peer) {
	for _, p := range peers {
		boot, known := t.boots[p.name]
		if known && boot != p.meta.boot {
			t.drop(rep, p.name)
		}
		t.boots[p.name] = p.meta.boot
	}
}

// maxDropped is the number of dropped nodes after which Raft's connection pools are closed, to free
// their buffers.
const maxDropped = 32

// drop closes the connections to a node's process that no longer exists.
func (t *tender) drop(rep *replica, name string) {
	t.c.callers.drop(name)
	rep.streams.drop(name)
	if t.dropped++; t.dropped >= maxDropped {
		t.dropped = 0
		rep.trans.CloseStreams() // live nodes are redialled immediately
	}
}

// configuration returns the servers of the Raft configuration, and its index in the log.
func configuration(rep *replica) ([]server, uint64, error) {
	future := rep.GetConfiguration()
	if err := future.Error(); err != nil { // does not block: this future is never queued
		return nil, 0, err
	}
	var servers []server
	for _, s := range future.Configuration().Servers {
		servers = append(servers, server{string(s.ID), s.Suffrage == raft.Voter})
	}
	return servers, future.Index(), nil
}
