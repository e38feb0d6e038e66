package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/simnode/simnode/cluster/logstore"
	"github.com/simnode/simnode/internal/base/wait"
)

// replica is this node's Raft instance.
type replica struct {
	*raft.Raft
	trans    *raftTransport
	streams  *raftStreams
	store    opened
	instance uint64
	// formation is the formation that the log belongs to.
	formation uint64
	done      chan struct{}
	// configured is the log index of the last configuration applied. Raft does not report it.
	configured atomic.Uint64
	// entrySize is a moving mean of the bytes in the entries that were applied.
	entrySize atomic.Uint64

	// scanned is the last index that scan has read. It is guarded by Cluster.replicaMu.
	scanned uint64
	// bootstrapped is set once scan has seen entryBootstrapped. It is guarded by Cluster.replicaMu.
	bootstrapped bool

	commands commands
}

// raftConfig returns Raft's configuration. DESIGN.md lists the departures from the defaults.
func raftConfig(c *Config, expected func(string) bool) *raft.Config {
	rc := raft.DefaultConfig()
	t := c.Timing
	rc.LocalID = raft.ServerID(c.Name)
	rc.HeartbeatTimeout, rc.ElectionTimeout = t.Heartbeat, t.Heartbeat
	rc.LeaderLeaseTimeout, rc.CommitTimeout = t.Lease, t.Commit
	rc.SnapshotThreshold, rc.SnapshotInterval = c.snapshotAfter, 30*time.Second
	rc.TrailingLogs = c.kept
	rc.NoLegacyTelemetry = true
	rc.ShutdownOnRemove = false
	rc.Logger = raftLogger(c.Log, expected)
	return rc
}

// newReplica starts a Raft instance for the given formation, or for the stored one if formation is
// 0. With bootstrap, it creates a new cluster in which this node is the only voter.
func (c *Cluster) newReplica(formation uint64, bootstrap bool) (*replica, error) {
	store, err := c.stores.open()
	if err != nil {
		return nil, err
	}
	if formation, err = bind(store.stable, formation); err != nil {
		return nil, errors.Join(err, store.close())
	}
	streams, err := newRaftStreams(c.net, c.c.Name, formation, c.resolve)
	if err != nil {
		return nil, errors.Join(err, store.close())
	}
	rep := &replica{streams: streams, store: store, formation: formation, done: make(chan struct{})}
	rc := raftConfig(&c.c, c.expected)
	rep.trans = newRaftTransport(streams, rc, c.c.Timing)
	fail := func(err error) (*replica, error) {
		return nil, errors.Join(err, streams.Close(), rep.trans.Close(), store.close())
	}
	if bootstrap {
		servers := []raft.Server{{ID: rc.LocalID, Address: raft.ServerAddress(c.c.Name)}}
		if err := raft.BootstrapCluster(rc, store.logs, store.stable, store.snaps, rep.trans, raft.Configuration{Servers: servers}); err != nil {
			return fail(fmt.Errorf("bootstrapping the cluster: %w", err))
		}
	}
	if rep.Raft, err = raft.NewRaft(rc, configTracker{stoppable{c.machine, rep.stopped}, rep}, store.logs, store.stable, store.snaps, rep.trans); err != nil {
		return fail(fmt.Errorf("raft: %w", err))
	}
	if bootstrap {
		rep.campaign()
	}
	return rep, nil
}

// configTracker is the FSM that Raft sees. It keeps replica.configured up to date.
type configTracker struct {
	stoppable
	rep *replica
}

var _ raft.ConfigurationStore = configTracker{}

// Apply also keeps replica.entrySize up to date.
func (t configTracker) Apply(l *raft.Log) any {
	t.rep.entrySize.Store((63*t.rep.entrySize.Load() + uint64(len(l.Data))) / 64)
	return t.stoppable.Apply(l)
}

// StoreConfiguration also makes Raft count configuration entries as applied. Otherwise, in a
// cluster where nodes come and go but nothing else happens, Raft would take no snapshot and the log
// would grow forever.
func (t configTracker) StoreConfiguration(index uint64, _ raft.Configuration) {
	t.rep.configured.Store(index)
}

// Restore takes the index from the newest snapshot. If Raft restores an older snapshot, the log
// holds the configurations between the two.
func (t configTracker) Restore(r io.ReadCloser) error {
	snapshots, err := t.rep.store.snaps.List()
	if err != nil {
		return errors.Join(err, r.Close())
	}
	if len(snapshots) > 0 {
		t.rep.configured.Store(snapshots[0].ConfigurationIndex)
	}
	return t.stoppable.Restore(r)
}

// campaign makes the only voter of a new cluster elect itself without waiting for a leader. It
// lowers the heartbeat timeout, which makes Raft look for a leader at once. If that fails, the
// election starts when the timeout expires.
func (rep *replica) campaign() {
	usual := rep.ReloadableConfig()
	longer := usual
	longer.HeartbeatTimeout++
	longer.ElectionTimeout++
	if rep.ReloadConfig(longer) == nil {
		_ = rep.ReloadConfig(usual)
	}
}

// bind durably stores the formation that the log belongs to, and returns it. If formation is 0, it
// returns the stored one.
func bind(s raft.StableStore, formation uint64) (uint64, error) {
	key := []byte(logstore.KeyFormation)
	if formation != 0 {
		return formation, s.SetUint64(key, formation)
	}
	formation, err := s.GetUint64(key)
	if err != nil || formation == 0 {
		return 0, errors.Join(errors.New("the log does not record which cluster it belongs to"), err)
	}
	return formation, nil
}

// empty reports whether the log has never held an entry.
func (rep *replica) empty() bool { return rep.LastIndex() == 0 }

// scan searches the log entries that it has not read before for entryBootstrapped, and sets
// rep.bootstrapped if it finds one. The machine may not have seen that entry, because entries are
// applied only once they are known to be committed.
func (rep *replica) scan() error {
	first, err := rep.store.logs.FirstIndex()
	if err != nil {
		return err
	}
	last, err := rep.store.logs.LastIndex()
	if err != nil {
		return err
	}
	for i := max(first, rep.scanned+1); i <= last && first > 0 && !rep.bootstrapped; i++ {
		var l raft.Log
		if err := rep.store.logs.GetLog(i, &l); err != nil {
			return err
		}
		rep.bootstrapped = l.Type == raft.LogCommand && len(l.Data) > 0 && l.Data[0] == entryBootstrapped
	}
	rep.scanned = max(rep.scanned, last)
	return nil
}

// bootstrapState returns the formation of this node's cluster, or 0, and whether that cluster is
// bootstrapped. c.replicaMu must be held.
func (c *Cluster) bootstrapState() (formation uint64, bootstrapped bool) {
	formation, bootstrapped, _ = c.machine.facts()
	rep := c.replica()
	if rep == nil || bootstrapped {
		return formation, bootstrapped
	}
	if err := rep.scan(); err != nil {
		c.c.Log.Debug("the log cannot be read", "error", err)
	}
	return rep.formation, bootstrapped || rep.bootstrapped
}

// join starts this node's Raft instance for the given formation, or for the stored one if formation
// is 0. With bootstrap, it creates a new cluster. c.replicaMu must be held.
func (c *Cluster) join(formation uint64, bootstrap bool) error {
	if c.ctx.Err() != nil {
		return errStopped
	}
	rep, err := c.newReplica(formation, bootstrap)
	if err != nil {
		return err
	}
	c.mu.Lock()
	c.instance++
	rep.instance = c.instance
	c.rep = rep
	c.mu.Unlock()
	c.wait.Go(func() { rep.trans.inbox.run(rep) })
	c.wait.Go(func() { c.watchLeadership(rep) })
	return nil
}

// quit stops the replica, if there is one. c.replicaMu must be held.
func (c *Cluster) quit() error {
	c.mu.Lock()
	rep := c.rep
	c.rep = nil
	c.mu.Unlock()
	if rep == nil {
		return nil
	}
	return rep.stop()
}

// forget stops the replica, deletes the log and resets the FSM. c.replicaMu must be held.
func (c *Cluster) forget(why string) error {
	c.c.Log.Warn("this node is deleting its log and starting over", "reason", why)
	if err := c.quit(); err != nil {
		return err
	}
	if err := c.stores.wipe(); err != nil {
		return fmt.Errorf("deleting the log: %w", err)
	}
	return c.machine.reset()
}

// watchLeadership tracks this node's leadership until the replica stops.
func (c *Cluster) watchLeadership(rep *replica) {
	defer c.setTerm(rep, 0)
	for {
		select {
		case <-rep.done:
			return
		case leads := <-rep.LeaderCh():
			c.setTerm(rep, 0)
			if leads {
				c.becomeLeader(rep)
			}
		}
	}
}

// becomeLeader waits until all entries of earlier leaders are applied, and then records that this
// node leads.
func (c *Cluster) becomeLeader(rep *replica) {
	for rep.State() == raft.Leader {
		term := rep.CurrentTerm()
		if err := rep.await(context.Background(), rep.Barrier(0)); err != nil {
			if wait.Within(context.Background(), 5*time.Millisecond, rep.done) {
				return
			}
			continue
		}
		if rep.State() == raft.Leader && rep.CurrentTerm() == term {
			c.setTerm(rep, term)
			return
		}
	}
}

// setTerm records the term in which this node leads through rep, or 0 if it does not, and schedules
// Events.Follow if a leadership ends and Events.Lead if one begins.
func (c *Cluster) setTerm(rep *replica, term uint64) {
	c.mu.Lock()
	if term == 0 && c.leading != rep {
		c.mu.Unlock()
		return
	}
	old := c.term
	c.term, c.leading = term, rep
	if term != 0 {
		c.elections++
	}
	c.mu.Unlock()
	if old != 0 && c.c.Events.Follow != nil {
		c.events.push(c.c.Events.Follow)
	}
	if term != 0 {
		c.c.Log.Info("this node is the leader", "term", term)
		if c.c.Events.Lead != nil {
			c.events.push(func() { c.c.Events.Lead(term) })
		}
	}
	if old != term {
		c.notifyStateChange()
	}
}
