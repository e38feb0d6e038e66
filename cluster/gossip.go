package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/simnode/simnode/internal/base/wait"
)

// peer is a node as gossip knows it. It is immutable, except for the value behind heard.
type peer struct {
	name, addr string
	meta       meta
	alive      bool
	// exited is set if the node counts as dead because its machine refuses connections; see
	// exited.go.
	exited bool
	// silent is set if memberlist considers the node dead, whatever the links have shown.
	silent bool
	// since is when alive last changed.
	since time.Time
	// heard is when a message, a reply to a probe or news that the node is alive last arrived, in
	// Unix nanoseconds.
	heard *atomic.Int64
}

// members is what gossip needs of a Memberlist. With that type in a field, each importer would
// compile the generic tree inside it again.
type members interface {
	Join(addresses []string) (int, error)
	UpdateNode(timeout time.Duration) error
	GetHealthScore() int
	Leave(timeout time.Duration) error
	Shutdown() error
}

// gossip maintains a table of the known nodes, alive or dead, using memberlist.
type gossip struct {
	c             *Config
	net           network
	ml            members
	changed       func() // called when the table changes; must not block
	own           atomic.Pointer[[]byte]
	announcedMeta atomic.Pointer[[]byte] // the metadata announced last
	dirty         chan struct{}
	sought        atomic.Pointer[string] // the address from Cluster.Seek

	mu        sync.RWMutex
	peers     map[string]*peer
	absent    map[string]*peer // dead nodes that peers lacks; see absent.go
	stable    time.Time        // when the set of nodes last changed
	contacted bool             // a join address has been reached
	refused   map[string]bool
	saved     string
	failed    logThrottle // suppresses repeated join errors
	joinError string      // the last join error before the first contact

	queueMu sync.Mutex
	queue   []peerEvent
	wake    chan struct{}
}

// peerEvent is news about a node, from memberlist or from a link. Events are queued because
// memberlist holds its lock during callbacks.
type peerEvent struct {
	name, addr string
	meta       meta
	alive      bool
	// link is set if the event comes from a link instead of memberlist: a process has exited, or
	// has turned out to be alive.
	link bool
}

// startGossip starts memberlist with m as this node's metadata.
func startGossip(c *Config, n network, m meta, changed func()) (*gossip, error) {
	g := &gossip{
		c: c, net: n, changed: changed, dirty: make(chan struct{}, 1), wake: make(chan struct{}, 1),
		peers: map[string]*peer{}, absent: map[string]*peer{}, refused: map[string]bool{}, stable: time.Now(),
	}
	own := m.append(nil)
	g.own.Store(&own)
	g.announcedMeta.Store(&own)
	trans, err := newPackets(n)
	if err != nil {
		return nil, err
	}
	mc := memberlist.DefaultLANConfig()
	t := c.Timing
	mc.Name = c.Name
	mc.Label = c.Cluster
	mc.SecretKey = c.GossipKey
	mc.Transport = trans
	mc.AdvertiseAddr, mc.AdvertisePort = n.Addr().Addr().String(), int(n.Addr().Port())
	mc.ProbeInterval, mc.ProbeTimeout = t.Probe, t.ProbeTimeout
	mc.SuspicionMult, mc.SuspicionMaxTimeoutMult = 4, 3
	mc.GossipInterval, mc.GossipNodes = t.Gossip, 4
	mc.RetransmitMult, mc.PushPullInterval = 8, t.PushPull
	mc.TCPTimeout = t.Request
	mc.GossipToTheDeadTime = 10 * time.Second
	mc.DeadNodeReclaimTime = time.Second // a replaced pod has the old name and a new address
	mc.EnableCompression = false
	mc.Delegate = delegate{g}
	mc.Events = delegate{g}
	mc.Alive = delegate{g}
	mc.Merge = delegate{g}
	mc.Conflict = delegate{g}
	mc.Ping = delegate{g}
	mc.Logger = lineLogger(c.Log, "memberlist")
	mc.LogOutput = nil
	if g.ml, err = memberlist.Create(mc); err != nil {
		return nil, errors.Join(fmt.Errorf("gossip: %w", err), trans.Shutdown())
	}
	g.take() // memberlist.Create has queued this node, which must be in the table from the start
	trans.listen()
	return g, nil
}

// run updates the table, joins other nodes and announces metadata until ctx is done.
func (g *gossip) run(ctx context.Context) {
	var loops sync.WaitGroup
	defer loops.Wait()
	loops.Go(func() { g.joinLoop(ctx) })
	loops.Go(func() { g.announceLoop(ctx) })
	for wait.For(ctx, g.wake) {
		if g.take() {
			g.save()
		}
		g.changed() // the first contact may allow a bootstrap, even if the table is the same
	}
}

// take applies the queued events to the table.
func (g *gossip) take() (changed bool) {
	g.queueMu.Lock()
	queue := g.queue
	g.queue = nil
	g.queueMu.Unlock()
	g.mu.Lock()
	defer g.mu.Unlock()
	now := time.Now()
	for _, e := range queue {
		old := g.peers[e.name]
		if e.stale(old) {
			continue
		}
		p := &peer{name: e.name, addr: e.addr, meta: e.meta, silent: !e.alive, exited: e.hasExited(old), since: now}
		if e.link {
			// A link knows only whether the process has exited. Memberlist does not repeat its news.
			p.meta = old.meta
			p.silent = old.silent
		}
		p.alive = !p.silent && !p.exited
		if old != nil {
			p.heard = old.heard
			if old.alive == p.alive {
				p.since = old.since
			}
		} else {
			p.heard = new(atomic.Int64)
		}
		if p.alive {
			p.heard.Store(now.UnixNano())
		}
		if old == nil || old.alive != p.alive || old.meta.boot != p.meta.boot || old.meta.running != p.meta.running {
			g.stable = now
		}
		g.peers[e.name] = p
		delete(g.absent, e.name)
		changed = true
	}
	return changed
}

// all returns the known nodes, including this one and dead ones, sorted by name. The caller must
// not modify them.
func (g *gossip) all() []*peer {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return slices.SortedFunc(maps.Values(g.peers), func(a, b *peer) int { return strings.Compare(a.name, b.name) })
}

func (g *gossip) peer(name string) *peer {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return g.peers[name]
}

// addr returns the address of a node.
func (g *gossip) addr(name string) (string, bool) {
	if p := g.peer(name); p != nil {
		return p.addr, true
	}
	return "", false
}

// forget moves a node from the table to the absent nodes, unless it is alive.
func (g *gossip) forget(name string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if p := g.peers[name]; p != nil && !p.alive {
		delete(g.peers, name)
		g.absent[name] = p
	}
}

// settled returns when the set of nodes last changed, and whether a join address has been reached.
func (g *gossip) settled() (since time.Time, contacted bool) {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return g.stable, g.contacted
}

// markHeard records that something was received from a node. A node that was marked as exited more
// than stragglerWindow ago then counts as alive again, unless memberlist considers it dead.
func (g *gossip) markHeard(name string) {
	p := g.peer(name)
	if p == nil {
		return
	}
	p.heard.Store(time.Now().UnixNano())
	if p.exited && time.Since(p.since) > stragglerWindow {
		g.enqueue(peerEvent{name: p.name, addr: p.addr, meta: p.meta, alive: true, link: true})
	}
}

// announce sets the node's metadata. It does not wait for the metadata to spread.
func (g *gossip) announce(m meta) {
	b := m.append(nil)
	if old := g.own.Swap(&b); string(*old) != string(b) {
		wait.Signal(g.dirty)
	}
}

// announced reports whether the latest metadata has been handed to memberlist.
func (g *gossip) announced() bool { return string(*g.own.Load()) == string(*g.announcedMeta.Load()) }

func (g *gossip) announceLoop(ctx context.Context) {
	for wait.For(ctx, g.dirty) {
		b := g.own.Load()
		// An error only means that the update has not been broadcast yet. It stays queued and is
		// part of every full state exchange. A longer timeout would delay shutdown.
		_ = g.ml.UpdateNode(4 * g.c.Timing.Gossip)
		g.announcedMeta.Store(b)
	}
}

// leave broadcasts that this node is leaving gossip.
func (g *gossip) leave(timeout time.Duration) error { return g.ml.Leave(timeout) }

// stop shuts down memberlist without notifying other nodes.
func (g *gossip) stop() error { return g.ml.Shutdown() }

// push queues a memberlist event about n without blocking. It drops the event if n has invalid
// metadata or another protocol version.
func (g *gossip) push(n *memberlist.Node, alive bool) {
	m, err := parseMeta(n.Meta, g.c.Version)
	if err != nil || m.version != g.c.Version {
		return // NotifyAlive keeps such nodes out
	}
	g.enqueue(peerEvent{name: n.Name, addr: n.Address(), meta: m, alive: alive})
}

func (g *gossip) enqueue(e peerEvent) {
	g.queueMu.Lock()
	g.queue = append(g.queue, e)
	g.queueMu.Unlock()
	wait.Signal(g.wake)
}

// admit refuses nodes with an invalid name, invalid metadata or another protocol version.
func (g *gossip) admit(n *memberlist.Node) error {
	m, err := parseMeta(n.Meta, g.c.Version)
	switch {
	case !nameShape.MatchString(n.Name):
		err = fmt.Errorf("node name %q at %s is not allowed", n.Name, n.Address())
	case err != nil:
		err = fmt.Errorf("node %s at %s: %w", n.Name, n.Address(), err)
	case m.version != g.c.Version:
		err = fmt.Errorf("node %s at %s speaks protocol version %d, this node (%s) version %d; run the same release on both", n.Name, n.Address(), m.version, g.c.Name, g.c.Version)
	default:
		return nil
	}
	g.once(err.Error(), n.Name)
	return err
}

// once logs a warning about a refused node, unless text is among the warnings that it remembers (up
// to about 1000).
func (g *gossip) once(text, node string) {
	g.mu.Lock()
	logged := g.refused[text]
	if len(g.refused) > 1000 {
		clear(g.refused)
	}
	g.refused[text] = true
	g.mu.Unlock()
	if !logged {
		g.c.Log.Warn("node refused", "node", node, "reason", text)
	}
}

// delegate implements memberlist's callbacks. Some run with memberlist's lock held, so none may
// block or call memberlist.
type delegate struct{ g *gossip }

func (d delegate) NodeMeta(int) []byte                  { return *d.g.own.Load() }
func (d delegate) NotifyMsg([]byte)                     {}
func (d delegate) GetBroadcasts(int, int) [][]byte      { return nil }
func (d delegate) LocalState(bool) []byte               { return d.g.encodeAbsences() }
func (d delegate) MergeRemoteState(b []byte, _ bool)    { d.g.mergeAbsences(b) }
func (d delegate) NotifyJoin(n *memberlist.Node)        { d.g.push(n, true) }
func (d delegate) NotifyUpdate(n *memberlist.Node)      { d.g.push(n, true) }
func (d delegate) NotifyLeave(n *memberlist.Node)       { d.g.push(n, false) }
func (d delegate) NotifyAlive(n *memberlist.Node) error { return d.g.admit(n) }
func (d delegate) AckPayload() []byte                   { return nil }

func (d delegate) NotifyMerge(peers []*memberlist.Node) error {
	for _, n := range peers {
		if err := d.g.admit(n); err != nil {
			return err
		}
	}
	return nil
}

func (d delegate) NotifyConflict(existing, other *memberlist.Node) {
	d.g.once(fmt.Sprintf("two nodes are named %q, at %s and at %s; each needs a unique name and its own data directory", existing.Name, existing.Address(), other.Address()), existing.Name)
}

func (d delegate) NotifyPingComplete(n *memberlist.Node, _ time.Duration, _ []byte) {
	d.g.markHeard(n.Name)
}
