package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofrs/flock"
	"github.com/hashicorp/raft"

	"github.com/simnode/simnode/cluster/logstore"
)

// ErrStopped is returned once Stop was called.
var ErrStopped = errors.New("the node has stopped")

// Cluster is a node's part in a cluster. Its methods may be called by several goroutines at a time.
type Cluster struct {
	c       Config
	net     network
	gossip  *gossip
	stores  stores
	machine *machine
	events  *deliveries
	loop    *deliveries // messages to this node itself
	callers callers
	folder  *flock.Flock
	started time.Time
	syncs   latency // of the log's disk

	ctx    context.Context
	cancel context.CancelFunc
	wait   sync.WaitGroup
	kick   chan struct{}
	full   atomic.Bool // the log has no room
	ending atomic.Bool
	failed sync.Once

	// life is held while the node begins or ceases to take part in the log.
	life slowLock

	mu        sync.RWMutex
	rep       *replica // nil while the node waits to be invited
	instance  uint64
	term      uint64 // in which this node leads; 0 if it does not
	leading   *replica
	elections uint64
	leaving   bool
	stopping  bool
	draining  bool
	stopped   bool
	change    chan struct{} // closed when anything changes
}

// Start makes this process a node of a cluster. It returns at once; the cluster forms, or takes the node in,
// in its own time. ctx ends the start, not the node: use Stop.
func Start(ctx context.Context, config Config) (*Cluster, error) {
	if err := config.check(); err != nil {
		return nil, fmt.Errorf("cluster: %w", err)
	}
	folder, err := lock(config.Dir)
	if err != nil {
		return nil, err
	}
	if err := ctx.Err(); err != nil {
		return nil, errors.Join(err, folder.Unlock())
	}
	w, err := listen(&config)
	if err != nil {
		return nil, errors.Join(err, folder.Unlock())
	}
	config.API = reachable(config.API, w.Addr().Addr())
	c, err := start(config, w, nil)
	if err != nil {
		return nil, errors.Join(err, folder.Unlock())
	}
	c.folder = folder
	return c, nil
}

// start begins with a network, which it closes if it fails, and stores, nil for the disk.
func start(config Config, n network, s stores) (_ *Cluster, err error) {
	c := &Cluster{c: config, net: n, stores: s, kick: make(chan struct{}, 1), life: newSlowLock(), change: make(chan struct{}), started: time.Now()}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.machine = &machine{fsm: config.FSM, changed: c.stir}
	c.events, c.loop = newDeliveries(), newDeliveries()
	if s == nil {
		c.stores = &disk{}
	}
	if d, ok := c.stores.(*disk); ok {
		d.c, d.hung, d.trouble, d.syncs = &c.c, c.hung, c.trouble, &c.syncs
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, c.abort())
		}
	}()
	if err := c.resume(); err != nil {
		return nil, err
	}
	// While gossip begins, replicas ask it for addresses.
	g, err := startGossip(&c.c, n, c.meta(), func() { c.stir(); c.tellMembers() })
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	c.gossip = g
	c.mu.Unlock()
	if err := n.Links(linkEvents{c.resolve, c.received, c.replaced, g.processEnded}); err != nil {
		return nil, err
	}
	l, err := n.Layer(kindRequest)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(c.ctx, func() { _ = l.Close() })
	c.wait.Go(func() { c.serving(l) })
	c.wait.Go(func() { g.run(c.ctx) })
	c.wait.Go(c.tending)
	return c, nil
}

// resume takes part in the log again if this node did before.
func (c *Cluster) resume() error {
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
	c.life.Lock()
	defer c.life.Unlock()
	return c.join(0, false)
}

// abort undoes a start that failed.
func (c *Cluster) abort() error {
	c.cancel()
	c.life.Lock()
	errs := []error{c.quit()}
	c.life.Unlock()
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

// Addr returns the address, host:port, by which others reach this node.
func (c *Cluster) Addr() string { return c.net.Addr().String() }

// replica returns the node's part in the log, nil if it has none.
func (c *Cluster) replica() *replica {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.rep
}

// leads returns the term in which this node leads and has applied everything, or 0.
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

func (c *Cluster) gossiping() *gossip {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.gossip
}

// belongs returns the formation of the cluster that this node takes part in, 0 if none.
func (c *Cluster) belongs() uint64 {
	if rep := c.replica(); rep != nil {
		return rep.bound
	}
	return 0
}

// resolve returns where a node is.
func (c *Cluster) resolve(name string) (string, bool) {
	g := c.gossiping()
	if g == nil {
		return "", false
	}
	return g.addr(name)
}

// stir says that something changed: who waits looks again.
func (c *Cluster) stir() {
	c.mu.Lock()
	close(c.change)
	c.change = make(chan struct{})
	c.mu.Unlock()
	signal(c.kick)
}

// stirred returns a channel that is closed by the next stir.
func (c *Cluster) stirred() <-chan struct{} {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.change
}

// meta returns what the node tells of itself.
func (c *Cluster) meta() meta {
	c.life.Lock()
	formation, founded := c.founding()
	c.life.Unlock()
	c.mu.RLock()
	defer c.mu.RUnlock()
	m := meta{
		version: c.c.Version, boot: c.c.Boot, role: c.c.Role, workers: c.c.Workers, api: c.c.API,
		capacity: c.c.Capacity, draining: c.draining,
		release: c.c.Release[:min(len(c.c.Release), maxRelease)],
		leaving: c.leaving, stopping: c.stopping, formation: formation, founded: founded, term: c.term, instance: c.instance,
	}
	m.running = c.rep != nil
	return m
}

func (c *Cluster) announce() { c.gossip.announce(c.meta()) }

// hung is told of a write to the log that takes too long.
func (c *Cluster) hung(what string, limit time.Duration) {
	c.fail(fmt.Errorf("the disk holding %s is unresponsive: %s has taken more than %v; the other nodes continue without this one", c.c.Dir, what, limit))
}

func (c *Cluster) fail(err error) {
	c.failed.Do(func() {
		c.c.Log.Error("the node cannot continue", "error", err)
		c.c.Failed(err)
	})
}

// trouble is told of writes to the log that fail, and of the end of it. It is called within raft.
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
	signal(c.kick)
}

// Stop ends the node at once; for the others it is as if it had died. For an orderly end use Rest, after StepDown
// if it leads.
// Events have ended when it returns.
func (c *Cluster) Stop() error {
	c.mu.Lock()
	if c.stopped {
		c.mu.Unlock()
		return nil
	}
	c.stopped = true
	c.mu.Unlock()
	c.ending.Store(true)
	errs := []error{c.abort()}
	c.callers.close()
	if c.folder != nil {
		errs = append(errs, c.folder.Unlock())
	}
	return errors.Join(errs...)
}
