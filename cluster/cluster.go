package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/simnode/simnode/cluster/logstore"
	"github.com/simnode/simnode/internal/base/filelock"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
)

// errStopped means that a call could not complete because the node has stopped.
var errStopped = errors.New("the node has stopped")

// Cluster is one node's handle on a cluster. It is safe for concurrent use.
type Cluster struct {
	c        Config
	net      network
	gossip   *gossip
	stores   stores
	machine  *machine
	events   *callbackQueue
	loop     *callbackQueue // delivers this node's messages to itself
	connPool connPool
	dirLock  *filelock.Lock
	started  time.Time
	syncs    latency // fsync latency of the log's disk

	ctx          context.Context
	cancel       context.CancelFunc
	wait         sync.WaitGroup
	kick         chan struct{}
	full         atomic.Bool // the log's disk is full
	shuttingDown atomic.Bool
	failed       sync.Once

	// replicaMu is held while the node joins or leaves the Raft log, or scans it.
	replicaMu slowLock

	mu        sync.RWMutex
	rep       *replica // nil while the node waits for an invitation
	instance  uint64
	term      uint64 // the term in which this node leads, or 0
	leading   *replica
	elections uint64
	leaving   bool
	stopping  bool
	draining  bool
	health    control.Health
	stopped   bool
	change    chan struct{} // closed and replaced when the node's state changes
}

// Start makes this process a node of a cluster. It does not wait for the cluster to form or to
// admit the node. ctx applies only to the call; use Stop to stop the node.
func Start(ctx context.Context, config Config) (*Cluster, error) {
	if err := config.check(); err != nil {
		return nil, fmt.Errorf("cluster: %w", err)
	}
	dirLock, err := lock(config.Dir)
	if err != nil {
		return nil, err
	}
	if err := ctx.Err(); err != nil {
		return nil, errors.Join(err, dirLock.Close())
	}
	w, err := listen(&config)
	if err != nil {
		return nil, errors.Join(err, dirLock.Close())
	}
	config.API = reachable(config.API, w.Addr().Addr())
	c, err := start(config, w, nil)
	if err != nil {
		return nil, errors.Join(err, dirLock.Close())
	}
	c.dirLock = dirLock
	return c, nil
}

// start starts a node on the network n, which it closes on failure. The Raft log is kept in s, or
// on disk if s is nil.
func start(config Config, n network, s stores) (_ *Cluster, err error) {
	c := &Cluster{c: config, net: n, stores: s, kick: make(chan struct{}, 1), replicaMu: newSlowLock(), change: make(chan struct{}), started: time.Now()}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.machine = &machine{fsm: config.FSM, changed: c.notifyStateChange}
	c.events, c.loop = newCallbackQueue(), newCallbackQueue()
	if s == nil {
		c.stores = &disk{}
	}
	if d, ok := c.stores.(*disk); ok {
		d.c = &c.c
		d.hung = c.hung
		d.trouble = c.trouble
		d.syncs = &c.syncs
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, c.abort())
		}
	}()
	if err := c.rejoin(); err != nil {
		return nil, err
	}
	// A replica may already be resolving addresses while gossip starts, so c.gossip is set under
	// the lock.
	g, err := startGossip(&c.c, n, c.meta(), func() { c.notifyStateChange(); c.notifyMembers() })
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	c.gossip = g
	c.mu.Unlock()
	if err := n.Links(linkEvents{c.resolve, c.received, c.replaced, g.processExited}); err != nil {
		return nil, err
	}
	l, err := n.Layer(kindRequest)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(c.ctx, func() { _ = l.Close() })
	c.wait.Go(func() { c.acceptRequests(l) })
	c.wait.Go(func() { g.run(c.ctx) })
	c.wait.Go(c.runReconciler)
	if config.Faults != nil {
		c.wait.Go(c.watchHealth)
	}
	return c, nil
}

// rejoin rejoins the Raft log if the stores hold state from an earlier process.
func (c *Cluster) rejoin() error {
	store, err := c.stores.open()
	if err != nil {
		return err
	}
	known, err := raft.HasExistingState(store.logs, store.stable, store.snaps)
	if err := errors.Join(err, store.close()); err != nil {
		return err
	}
	if !known {
		return nil
	}
	c.replicaMu.Lock()
	defer c.replicaMu.Unlock()
	return c.join(0, false)
}

// abort stops everything that start has started. It serves both a failed start and Stop.
func (c *Cluster) abort() error {
	c.cancel()
	c.replicaMu.Lock()
	errs := []error{c.quit()}
	c.replicaMu.Unlock()
	if c.gossip != nil {
		errs = append(errs, c.gossip.stop())
	}
	errs = append(errs, c.net.Close())
	c.wait.Wait()
	c.events.stop()
	c.loop.stop()
	return errors.Join(errs...)
}

// Name returns the node's name.
func (c *Cluster) Name() string { return c.c.Name }

// Addr returns the host:port at which other nodes reach this node.
func (c *Cluster) Addr() string { return c.net.Addr().String() }

// replica returns the node's Raft instance, or nil if it has not joined the log.
func (c *Cluster) replica() *replica {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.rep
}

// leads returns the term in which this node leads, once it has applied all entries of earlier
// terms. Otherwise it returns 0.
func (c *Cluster) leads() uint64 {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.term
}

func (c *Cluster) isLeaving() bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.leaving
}

func (c *Cluster) isFull() bool { return c.full.Load() }

func (c *Cluster) currentGossip() *gossip {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.gossip
}

// currentFormation returns the formation (random ID) of this node's cluster, or 0 if the node has
// not joined one.
func (c *Cluster) currentFormation() uint64 {
	if rep := c.replica(); rep != nil {
		return rep.formation
	}
	return 0
}

// resolve returns the address of a node.
func (c *Cluster) resolve(name string) (string, bool) {
	g := c.currentGossip()
	if g == nil {
		return "", false
	}
	return g.addr(name)
}

// notifyStateChange wakes the reconciler and all goroutines that wait for a change of state.
func (c *Cluster) notifyStateChange() {
	c.mu.Lock()
	close(c.change)
	c.change = make(chan struct{})
	c.mu.Unlock()
	wait.Signal(c.kick)
}

// stateChanged returns a channel that is closed at the next change of state.
func (c *Cluster) stateChanged() <-chan struct{} {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.change
}

// meta returns the metadata that this node announces in gossip.
func (c *Cluster) meta() meta {
	c.replicaMu.Lock()
	formation, bootstrapped := c.bootstrapState()
	c.replicaMu.Unlock()
	c.mu.RLock()
	defer c.mu.RUnlock()
	m := meta{
		version: c.c.Version, boot: c.c.Boot, role: c.c.Role, workers: c.c.Workers, api: c.c.API,
		capacity: c.c.Capacity, labels: c.c.Labels, draining: c.draining, health: c.health,
		release: c.c.Release[:min(len(c.c.Release), maxRelease)],
		program: string(c.c.Program[:min(len(c.c.Program), maxProgram)]),
		leaving: c.leaving, stopping: c.stopping, formation: formation, bootstrapped: bootstrapped, term: c.term, instance: c.instance,
	}
	m.running = c.rep != nil
	return m
}

func (c *Cluster) announce() { c.gossip.announce(c.meta()) }

// hung fails the node because a write to the log has exceeded its time limit.
func (c *Cluster) hung(what string, limit time.Duration) {
	c.fail(fmt.Errorf("the disk holding %s is unresponsive: %s has taken more than %v; the other nodes continue without this one", c.c.Dir, what, limit))
}

func (c *Cluster) fail(err error) {
	c.failed.Do(func() {
		c.c.Log.Error("the node cannot continue", "error", err)
		c.c.Failed(err)
	})
}

// trouble is called with the error when a write to the log fails, and with nil when entries can be
// stored again. It runs inside Raft's calls to the log store.
func (c *Cluster) trouble(err error) {
	switch {
	case err == nil:
		c.full.Store(false)
		c.c.Log.Info("disk space for the log is available again")
	case errors.Is(err, logstore.ErrAbandoned):
		go c.fail(err)
	case logstore.IsFull(err):
		if !c.full.Swap(true) {
			c.c.Log.Error("the disk is full: this node cannot store the log or act as leader; free some space", "dir", c.c.Dir, "error", err)
		}
	default:
		c.c.Log.Warn("the log cannot be written", "error", err)
	}
	wait.Signal(c.kick)
}

// Stop stops the node immediately; other nodes see this as a crash. For a graceful shutdown, call
// StepDown and then Rest. No Events callback runs after Stop returns.
func (c *Cluster) Stop() error {
	c.mu.Lock()
	if c.stopped {
		c.mu.Unlock()
		return nil
	}
	c.stopped = true
	c.mu.Unlock()
	c.shuttingDown.Store(true)
	errs := []error{c.abort()}
	c.connPool.close()
	if c.dirLock != nil {
		errs = append(errs, c.dirLock.Close())
	}
	return errors.Join(errs...)
}
