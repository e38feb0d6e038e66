package transport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/link"
)

// errForgotten is returned by SendWait if the node is forgotten during the wait.
var errForgotten = errors.New("node was forgotten")

// MeshOptions configures a Mesh. Zero durations take their defaults.
type MeshOptions struct {
	// Resolve returns the address of a node, or false if the name is unknown. An unknown node is
	// neither dialled nor admitted. Resolve must not block or call the Mesh.
	Resolve func(name string) (addr string, ok bool)
	// Received is called with each message: sequentially and in order for one peer, and
	// concurrently for different peers. The callee owns the message. While Received blocks, nothing
	// more is received from that peer, so it must not wait for the Mesh to send to that peer.
	Received func(from, boot string, message []byte)
	// Replaced, if not nil, is called when further messages from a peer come from a new process, or
	// from one that has forgotten this node. Messages may have been lost in both directions. Calls
	// are ordered with those of Received.
	Replaced func(peer, boot string)
	// Link configures the link to each node. Link.Resend is rarely useful over TCP.
	Link link.Config
	// Keepalive is the interval between keepalives on a connection; the default is 1 s. DeadAfter
	// is how long a connection may be silent before it is closed; the default is 5 s.
	Keepalive, DeadAfter time.Duration
	// BackoffMin and BackoffMax bound the delay between connection attempts, which doubles each
	// time and has a jitter of ±50%. The defaults are 20 ms and 2 s.
	BackoffMin, BackoffMax time.Duration
}

// Mesh holds a node's links to other nodes. It is safe for concurrent use.
type Mesh struct {
	t       *Transport
	o       MeshOptions
	started time.Time
	ctx     context.Context
	cancel  context.CancelCauseFunc
	wait    sync.WaitGroup

	mu       sync.RWMutex
	closed   bool
	peers    map[string]*peer
	sessions uint64
}

// drainPoll is the interval at which Drain looks at the links.
const drainPoll = 10 * time.Millisecond

// Mesh starts serving links. It can be called only once for a Transport.
func (t *Transport) Mesh(o MeshOptions) (*Mesh, error) {
	if o.Resolve == nil || o.Received == nil {
		return nil, errors.New("transport: a mesh needs Resolve and Received")
	}
	o.Keepalive = cmp.Or(o.Keepalive, time.Second)
	o.DeadAfter = cmp.Or(o.DeadAfter, 5*time.Second)
	o.BackoffMin = cmp.Or(o.BackoffMin, 20*time.Millisecond)
	o.BackoffMax = cmp.Or(o.BackoffMax, 2*time.Second)
	if o.Keepalive <= 0 || o.DeadAfter < 2*o.Keepalive || o.BackoffMin <= 0 || o.BackoffMax < o.BackoffMin {
		return nil, fmt.Errorf("transport: invalid timing: Keepalive %v, DeadAfter %v (at least twice Keepalive), BackoffMin %v, "+
			"BackoffMax %v (at least BackoffMin)",
			o.Keepalive, o.DeadAfter, o.BackoffMin, o.BackoffMax)
	}
	if _, err := link.New(t.o.Self, "check", o.Link); err != nil {
		return nil, err
	}
	m := &Mesh{t: t, o: o, started: time.Now(), peers: map[string]*peer{}}
	m.ctx, m.cancel = context.WithCancelCause(t.ctx)
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed || t.mesh != nil {
		m.cancel(ErrClosed)
		return nil, fmt.Errorf("transport: closed, or already has a mesh: %w", ErrClosed)
	}
	t.mesh = m
	m.wait.Go(m.watch)
	return m, nil
}

// now returns the current time on the clock that the sessions use.
func (m *Mesh) now() time.Duration { return time.Since(m.started) }

// Send queues a message for a node without blocking. The Mesh retains the message, so the caller
// must not modify it afterwards. Send returns link.ErrFull if the link's window is full.
func (m *Mesh) Send(to string, message []byte) error {
	p, err := m.peer(to)
	if err != nil {
		return err
	}
	return p.send(message)
}

// SendWait is like Send, but blocks while the link's window is full.
func (m *Mesh) SendWait(ctx context.Context, to string, message []byte) error {
	for {
		p, err := m.peer(to)
		if err != nil {
			return err
		}
		room := p.room()
		if err := p.send(message); !errors.Is(err, link.ErrFull) {
			return err
		}
		select {
		case <-room:
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-p.ctx.Done():
			return fmt.Errorf("sending to %s: %w", to, context.Cause(p.ctx))
		}
	}
}

// Backlog returns the number of unacknowledged bytes on the link to a node.
func (m *Mesh) Backlog(name string) int {
	m.mu.RLock()
	p := m.peers[name]
	m.mu.RUnlock()
	if p == nil {
		return 0
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.session.Backlog()
}

// Boot returns the boot ID of the process at the other end of the link to a node, or "" if it is
// not known yet. Like Send, it creates the link if there is none.
func (m *Mesh) Boot(name string) string {
	p, err := m.peer(name)
	if err != nil {
		return ""
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.session.Peer()
}

// Drain waits until all nodes have acknowledged all messages sent to them.
func (m *Mesh) Drain(ctx context.Context) error {
	for range wait.Poll(ctx, drainPoll) {
		if !slices.ContainsFunc(m.Stats(), func(s PeerStats) bool { return s.Backlog > 0 }) {
			return nil
		}
	}
	return context.Cause(ctx)
}

// Forget drops the link to a node, with its queued messages. If either side sends again, a new link
// starts, and Replaced is called on the other node.
func (m *Mesh) Forget(name string) {
	m.mu.Lock()
	p := m.peers[name]
	delete(m.peers, name)
	m.mu.Unlock()
	if p != nil {
		p.end(errForgotten)
	}
}

// Close closes all links and waits for their goroutines, so it must not be called from Received or
// Replaced. Unacknowledged messages may be lost; see Drain.
func (m *Mesh) Close() {
	m.mu.Lock()
	m.closed = true
	peers := m.peers
	m.peers = map[string]*peer{}
	m.mu.Unlock()
	m.cancel(ErrClosed)
	for _, p := range peers {
		p.end(ErrClosed)
	}
	m.wait.Wait()
}

// PeerStats holds the state and counters of the link to one node.
type PeerStats struct {
	Name string
	// Boot is the boot ID of the peer, or "" if it is not known yet.
	Boot string
	// Up is set while the peer responds.
	Up bool
	// Unreachable is set if the last attempt to connect has failed.
	Unreachable bool
	// Backlog is in bytes; see Mesh.Backlog.
	Backlog int
	Link    link.Stats
	// Dials counts connection attempts, and Connects the successful ones. Lost counts broken
	// connections in either direction.
	Dials, Connects, Lost uint64
	// RefusedHere counts connections that this node closed because of a frame that it refused.
	// RefusedThere counts connections that the peer refused, during the handshake or later.
	RefusedHere, RefusedThere uint64
}

// Stats returns a snapshot of each current link, sorted by node name.
func (m *Mesh) Stats() []PeerStats {
	peers := m.all()
	stats := make([]PeerStats, 0, len(peers))
	for _, p := range peers {
		p.mu.Lock()
		s := p.stats
		s.Name = p.name
		s.Boot = p.session.Peer()
		s.Up = p.up
		s.Backlog, s.Link = p.session.Backlog(), p.session.Stats()
		p.mu.Unlock()
		stats = append(stats, s)
	}
	slices.SortFunc(stats, func(a, b PeerStats) int { return cmp.Compare(a.Name, b.Name) })
	return stats
}

func (m *Mesh) all() []*peer {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return slices.Collect(maps.Values(m.peers))
}

// peer returns the link to a node, creating it if necessary.
func (m *Mesh) peer(name string) (*peer, error) {
	m.mu.RLock()
	p := m.peers[name]
	m.mu.RUnlock()
	if p != nil {
		return p, nil
	}
	if name == m.t.o.Self.Name {
		return nil, fmt.Errorf("transport: %q is this node, which cannot have a link to itself", name)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return nil, ErrClosed
	}
	if p := m.peers[name]; p != nil {
		return p, nil
	}
	m.sessions++
	self := m.t.o.Self
	self.Session = m.sessions
	session, err := link.New(self, name, m.o.Link)
	if err != nil {
		return nil, err
	}
	p = newPeer(m, name, session)
	m.peers[name] = p
	m.wait.Go(p.run)
	return p, nil
}

// expects returns an error if name is this node's own or is unknown to Resolve.
func (m *Mesh) expects(name string) error {
	if name == m.t.o.Self.Name {
		return fmt.Errorf("%w: it has the name of this node, %q", link.ErrName, name)
	}
	if _, ok := m.o.Resolve(name); !ok {
		return fmt.Errorf("%w: %s does not know about node %q yet", link.ErrName, m.t.o.Self.Name, name)
	}
	return nil
}

// inbound reads from an accepted link connection until it breaks.
func (m *Mesh) inbound(name string, conn net.Conn) {
	p, err := m.peer(name)
	if err != nil || !m.enter() {
		_ = conn.Close()
		return
	}
	defer m.wait.Done()
	p.listen(conn)
}

// enter adds the caller to the goroutines that Close waits for. It returns false if the Mesh is
// closed.
func (m *Mesh) enter() bool {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if !m.closed {
		m.wait.Add(1)
	}
	return !m.closed
}

// watch sends keepalives, and closes dead connections.
func (m *Mesh) watch() {
	for ticks := time.Tick(m.o.Keepalive); wait.For(m.ctx, ticks); {
		now := m.now()
		for _, p := range m.all() {
			addr, ok := m.o.Resolve(p.name)
			p.check(now, addr, ok)
		}
	}
}
