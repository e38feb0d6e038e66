package cluster

import (
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// runReconciler runs the reconciler until the node stops.
func (c *Cluster) runReconciler() {
	ticker := time.NewTicker(c.c.Timing.Reconcile)
	defer ticker.Stop()
	t := reconciler{c: c, retryAfter: map[retryKey]time.Time{}, boots: map[string]string{}, led: time.Now()}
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

// reconciler holds the state of the reconciler, which bootstraps the cluster and keeps the Raft
// configuration in line with gossip. Only one goroutine uses it.
type reconciler struct {
	c *Cluster
	// retryAfter holds, for an action on a node, the time before which it is not retried.
	retryAfter map[retryKey]time.Time
	// loggedForeign holds the boot IDs of the nodes that logForeignNodes has reported, so that it
	// does not repeat them.
	loggedForeign map[string]bool
	led           time.Time // when a leader was last known
	warnedAt      time.Time
	dropped       int
	boots         map[string]string // boot IDs by node name
	// permitted is since when the node has had the permit WithAny, or zero.
	permitted time.Time
	// size is the last value of Cluster.size.
	size int
}

type retryKey struct {
	act  action
	name string
}

func (t *reconciler) step() {
	c := t.c
	c.replicaMu.Lock()
	rep := c.replica()
	formation, bootstrapped := c.bootstrapState()
	peers := c.gossip.all()
	var err error
	switch {
	case rep == nil:
		err = t.maybeBootstrap(peers)
	case formation != 0 && !bootstrapped:
		if p := yieldsTo(formation, time.Since(t.led) > c.c.Timing.GoneAfter, peers); p != nil {
			err = c.forget(fmt.Sprintf("another cluster with the same name was bootstrapped concurrently, and this one is unused; its leader is %s", p.name))
			rep = nil
		}
	case time.Since(t.led) > electionGrace:
		if p := c.recoveredBy(rep, peers); p != nil {
			err = c.forget(fmt.Sprintf("the cluster was recovered from another node's log and is now led by %s", p.name))
			rep = nil
		}
	}
	c.replicaMu.Unlock()
	if err != nil {
		c.c.Log.Warn("the node cannot participate in the cluster", "error", err)
	}
	c.announce()
	if rep == nil {
		t.warnNoLeader(peers)
		return
	}
	c.tune(rep)
	if size := c.size(); size != t.size {
		t.size = size
		c.notifyMembers()
	}
	t.dropRestarted(rep, peers)
	if term := c.leads(); term != 0 {
		t.lead(rep, term)
	}
	t.logForeignNodes(formation, bootstrapped, peers)
	t.prune(rep)
	t.warnNoLeader(peers)
}

// maybeBootstrap bootstraps the cluster if this node should. c.replicaMu must be held.
func (t *reconciler) maybeBootstrap(peers []*peer) error {
	c := t.c
	if !t.mayBootstrap(peers) {
		return nil
	}
	c.c.Log.Info("this node is bootstrapping the cluster", "cluster", c.c.Cluster, "expected", c.c.Expected)
	return c.join(newFormation(), true)
}

// lead performs the leader's part of a step: it completes the bootstrap and changes the Raft
// configuration.
func (t *reconciler) lead(rep *replica, term uint64) {
	c := t.c
	for c.leads() == term && c.ctx.Err() == nil {
		// Raft refuses a change unless index is that of its latest configuration. Since index is read
		// first, a plan that was made for an earlier configuration never takes effect.
		index := rep.configured.Load()
		servers, err := configuration(rep)
		if err != nil {
			return
		}
		if err := t.completeBootstrap(rep, servers); err != nil {
			c.c.Log.Debug("bootstrapping the cluster", "error", err)
			return
		}
		v := view{
			now: time.Now(), started: c.started, self: c.c.Name, gone: c.c.Timing.GoneAfter,
			servers: servers, peers: c.gossip.all(), formation: rep.formation,
		}
		if !t.change(rep, term, plan(v), index) {
			return
		}
	}
}

// completeBootstrap appends the next missing entry of the bootstrap to the log: first the formation
// and, in a later call with enough voters, the entry that lets the cluster accept commands.
func (t *reconciler) completeBootstrap(rep *replica, servers []server) error {
	c := t.c
	formation, bootstrapped, _ := c.machine.facts()
	if formation == 0 {
		return t.entry(rep, entryFormation, binary.LittleEndian.AppendUint64(nil, rep.formation))
	}
	if bootstrapped {
		return nil
	}
	voters := len(voterNames(servers))
	if voters < quorum(c.founding(rep.formation)) {
		return nil
	}
	if err := t.entry(rep, entryBootstrapped, nil); err != nil {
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

func (t *reconciler) entry(rep *replica, kind byte, data []byte) error {
	return rep.await(t.c.ctx, rep.Apply(append([]byte{kind}, data...), applyQueue))
}

// change applies the first change of a plan that is possible now. A change that fails is logged and
// not retried for a second. change reports whether the Raft configuration changed.
func (t *reconciler) change(rep *replica, term uint64, changes []change, index uint64) bool {
	c := t.c
	for _, ch := range changes {
		key := retryKey{ch.act, ch.name}
		if until, ok := t.retryAfter[key]; ok && time.Now().Before(until) {
			continue
		}
		done, err := t.make(rep, term, ch, index)
		if err != nil {
			t.retryAfter[key] = time.Now().Add(time.Second)
			c.c.Log.Info("cannot "+string(ch.act)+" node", "node", ch.name, "reason", ch.why, "error", err)
			if c.leads() != term {
				return false
			}
			continue
		}
		if done {
			delete(t.retryAfter, key)
			c.c.Log.Info(string(ch.act)+" node", "node", ch.name, "reason", ch.why)
			return true
		}
	}
	return false
}

// changeLimit is the timeout for enqueuing a configuration change in Raft.
const changeLimit = 2 * time.Second

func (t *reconciler) make(rep *replica, term uint64, ch change, index uint64) (done bool, err error) {
	id, addr := raft.ServerID(ch.name), raft.ServerAddress(ch.name)
	switch ch.act {
	case actRemove:
		return true, rep.await(t.c.ctx, rep.RemoveServer(id, index, changeLimit))
	case actDemote:
		return true, rep.await(t.c.ctx, rep.DemoteVoter(id, index, changeLimit))
	case actInvite:
		// Do not repeat the invitation at once: gossip takes a moment to show that the node has
		// joined.
		t.retryAfter[retryKey{ch.act, ch.name}] = time.Now().Add(time.Second)
		return false, t.invite(rep, term, ch)
	case actAdd:
		if err := t.invite(rep, term, ch); err != nil {
			return false, err
		}
		return true, rep.await(t.c.ctx, rep.AddNonvoter(id, addr, index, changeLimit))
	}
	commit := rep.CommitIndex()
	s, err := t.c.askStatus(t.c.ctx, ch.name)
	if err != nil || s.formation != rep.formation || s.last < commit {
		return false, err
	}
	return true, rep.await(t.c.ctx, rep.AddVoter(id, addr, index, changeLimit))
}

// invite asks a node to join the Raft log.
func (t *reconciler) invite(rep *replica, term uint64, ch change) error {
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
	return c.askEnter(c.ctx, ch.name, invitation{formation: rep.formation, term: term, boot: p.meta.boot, instance: p.meta.instance, reset: ch.reset})
}

// logForeignNodes logs the live nodes of another bootstrapped cluster with the same name, once per
// process. It does nothing until this node's own cluster is bootstrapped, or if it is disposable.
func (t *reconciler) logForeignNodes(formation uint64, bootstrapped bool, peers []*peer) {
	if !bootstrapped || t.c.c.Disposable != nil {
		return
	}
	for _, p := range peers {
		if !p.alive || !p.meta.bootstrapped || !foreign(formation, p) || t.loggedForeign[p.meta.boot] {
			continue
		}
		if t.loggedForeign == nil || len(t.loggedForeign) > 1000 {
			t.loggedForeign = map[string]bool{}
		}
		t.loggedForeign[p.meta.boot] = true
		if recoveredFrom(formation, p.meta.formation) {
			t.c.c.Log.Warn("a node still has the log from before the recovery; if it does not rejoin automatically, stop it, "+
				"delete the directory 'log' in its data directory, and start it again", "node", p.name)
			continue
		}
		if recoveredFrom(p.meta.formation, formation) {
			t.c.c.Log.Warn("the cluster was recovered without this node; if it does not rejoin automatically, stop it, "+
				"delete its log, and start it again", "recovered", p.name, "log", t.c.c.Dir)
			continue
		}
		t.c.c.Log.Error("ignoring a node that was bootstrapped separately under the same cluster name; to add it, stop it, delete its data directory and restart it",
			"node", p.name, "addr", p.addr, "cluster", t.c.c.Cluster)
	}
}

// prune forgets nodes that have been dead for some time and are not in the Raft configuration.
func (t *reconciler) prune(rep *replica) {
	c := t.c
	for _, p := range c.gossip.all() {
		limit := 2 * c.c.Timing.GoneAfter
		if p.meta.leaving {
			limit = 10 * time.Second
		}
		if p.alive || time.Since(p.since) < limit {
			continue
		}
		servers, err := configuration(rep)
		if err != nil {
			return
		}
		if !slices.ContainsFunc(servers, func(s server) bool { return s.name == p.name }) {
			c.gossip.forget(p.name)
			c.net.Forget(p.name)
			rep.trans.lease.forget(p.name)
			maps.DeleteFunc(t.retryAfter, func(b retryKey, _ time.Time) bool { return b.name == p.name })
			delete(t.boots, p.name)
			t.drop(rep, p.name)
		}
	}
}

// dropRestarted closes the connections to the previous processes of nodes that have restarted.
func (t *reconciler) dropRestarted(rep *replica, peers []*peer) {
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
func (t *reconciler) drop(rep *replica, name string) {
	t.c.connPool.drop(name)
	rep.streams.drop(name)
	if t.dropped++; t.dropped >= maxDropped {
		t.dropped = 0
		rep.trans.CloseStreams() // live nodes are redialled immediately
	}
}

// configuration returns the servers of the latest Raft configuration, committed or not.
func configuration(rep *replica) ([]server, error) {
	future := rep.GetConfiguration()
	if err := future.Error(); err != nil { // does not block: this future is never queued
		return nil, err
	}
	var servers []server
	for _, s := range future.Configuration().Servers {
		servers = append(servers, server{string(s.ID), s.Suffrage == raft.Voter})
	}
	return servers, nil
}
