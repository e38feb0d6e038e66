package transport

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/link"
)

// ErrClosed is returned after the Transport, Mesh or layer has been closed.
var ErrClosed = errors.New("transport is closed")

// kindLink is the kind of stream that a Mesh uses. Other packages use kinds from 2 upwards.
const kindLink byte = 1

// Options configures a Transport. Zero numbers take their defaults.
type Options struct {
	// Self identifies this node and process. Its Session is ignored.
	Self link.Identity
	// Bind is the host:port to listen on. Port 0 picks a free port.
	Bind string
	// TLS secures connections between nodes, and needs a certificate, RootCAs and ClientCAs. If it
	// is nil, connections are not secured.
	TLS *tls.Config
	// Key is a secret that both ends of a connection must have. It may be empty on both.
	Key []byte
	// MaxPending is the maximum number of accepted connections that have not completed the
	// handshake. The default is 128.
	MaxPending int
	// MaxStreams is the maximum number of open accepted streams, not counting links. The default is
	// 1024.
	MaxStreams int
	// HandshakeTimeout limits the TLS handshake and the exchange of preambles, on either side. The
	// default is 5 s.
	HandshakeTimeout time.Duration
	// Event, if not nil, is called with events that an operator may want to see. It may be called
	// concurrently from any goroutine, and must not block.
	Event func(Event)
}

// Event is something that happened to a connection.
type Event struct {
	What What
	// Peer is the other node's name, if known. Addr is the address of the connection's other end;
	// it is empty for Unreachable and AcceptFailed.
	Peer, Addr string
	// Err is the cause. It is nil for LinkUp.
	Err error
}

// What is the kind of an Event.
type What string

// Kinds of events.
const (
	// LinkUp means that the other end of a link responds.
	LinkUp What = "link up"
	// LinkDown means that the connection to a node was lost.
	LinkDown What = "link down"
	// Unreachable means that a node cannot be dialled. It is not repeated until the error changes
	// or a connection succeeds.
	Unreachable What = "unreachable"
	// Refused means that an incoming connection was refused, or closed because of the data on it.
	Refused What = "refused"
	// AcceptFailed means that the system failed to accept a connection.
	AcceptFailed What = "accept failed"
)

// Counts holds a Transport's counters since its creation. Pending and Streams are gauges of the
// connections that are open now.
type Counts struct {
	// Accepted counts all incoming connections. Refused counts those that failed the handshake,
	// sent invalid data or exceeded a limit, except for those closed because MaxPending was
	// reached, which Evicted counts. AcceptErrors counts failed calls of Accept.
	Accepted, Refused, Evicted, AcceptErrors uint64
	Pending, Streams                         int
}

// Transport is a node's port. It is safe for concurrent use.
type Transport struct {
	o              Options
	server, client *tls.Config
	listener       net.Listener
	unixListener   net.Listener // the Unix socket listener, or nil
	ctx            context.Context
	cancel         context.CancelCauseFunc
	wait           sync.WaitGroup

	mu      sync.Mutex
	closed  bool
	pending []net.Conn // oldest first
	layers  map[byte]*layer
	mesh    *Mesh
	counts  Counts
}

// Listen opens the port.
func Listen(o Options) (*Transport, error) {
	if err := o.Self.Check(); err != nil {
		return nil, fmt.Errorf("transport: own identity: %w", err)
	}
	o.MaxPending = cmp.Or(o.MaxPending, 128)
	o.MaxStreams = cmp.Or(o.MaxStreams, 1024)
	o.HandshakeTimeout = cmp.Or(o.HandshakeTimeout, 5*time.Second)
	if min(o.MaxPending, o.MaxStreams) < 1 || o.HandshakeTimeout < 0 {
		return nil, fmt.Errorf("transport: MaxPending %d, MaxStreams %d and HandshakeTimeout %v must be positive", o.MaxPending, o.MaxStreams, o.HandshakeTimeout)
	}
	server, client, err := tlsConfigs(o.TLS)
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", o.Bind)
	if err != nil {
		return nil, fmt.Errorf("transport: %w", err)
	}
	t := &Transport{o: o, server: server, client: client, listener: listener, layers: map[byte]*layer{}}
	t.ctx, t.cancel = context.WithCancelCause(context.Background())
	t.wait.Go(func() { t.accept(t.listener) })
	if t.unixListener = t.listenUnix(); t.unixListener != nil {
		t.wait.Go(func() { t.accept(t.unixListener) })
	}
	return t, nil
}

// Addr returns the listening address.
func (t *Transport) Addr() net.Addr { return t.listener.Addr() }

// Counts returns the current counters.
func (t *Transport) Counts() Counts {
	t.mu.Lock()
	defer t.mu.Unlock()
	c := t.counts
	c.Pending = len(t.pending)
	return c
}

// Close closes the port, the Mesh and all listeners that Layer has returned, and waits for their
// goroutines. Streams that Accept or Dial has returned stay open.
func (t *Transport) Close() error {
	t.mu.Lock()
	if t.closed {
		t.mu.Unlock()
		return nil
	}
	t.closed = true
	pending := slices.Clone(t.pending)
	layers := t.layers
	mesh := t.mesh
	t.layers = map[byte]*layer{}
	t.mu.Unlock()

	t.cancel(ErrClosed)
	err := t.listener.Close()
	if t.unixListener != nil {
		err = errors.Join(err, t.unixListener.Close())
	}
	for _, c := range pending {
		_ = c.Close()
	}
	if mesh != nil {
		mesh.Close()
	}
	for _, l := range layers {
		l.end()
	}
	t.wait.Wait()
	return err
}

func (t *Transport) event(e Event) {
	if t.o.Event != nil {
		t.o.Event(e)
	}
}

// accept accepts connections until the Transport is closed.
func (t *Transport) accept(l net.Listener) {
	pause := time.Duration(0)
	for {
		conn, err := l.Accept()
		if t.ctx.Err() != nil {
			if err == nil {
				_ = conn.Close()
			}
			return
		}
		enlargeBuffer(conn)
		if err != nil {
			// The process is probably out of descriptors or memory. Back off until some are freed.
			pause = min(max(2*pause, 5*time.Millisecond), time.Second)
			t.mu.Lock()
			t.counts.AcceptErrors++
			t.mu.Unlock()
			t.event(Event{What: AcceptFailed, Err: fmt.Errorf("%w; retrying in %v", err, pause)})
			_ = wait.Sleep(t.ctx, pause) // the next round sees a closed Transport
			continue
		}
		pause = 0
		if t.admit(conn) {
			t.wait.Go(func() { t.handleAccepted(conn) })
		}
	}
}

// admit adds a connection to those whose handshake is pending. If there are too many, it closes the
// oldest, which has had the most time. If the Transport is closed, it closes conn and returns
// false.
func (t *Transport) admit(conn net.Conn) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		_ = conn.Close()
		return false
	}
	t.counts.Accepted++
	if len(t.pending) >= t.o.MaxPending {
		_ = t.pending[0].Close()
		t.pending = slices.Delete(t.pending, 0, 1)
		t.counts.Evicted++
	}
	t.pending = append(t.pending, conn)
	return true
}

// removePending removes a connection from the pending ones. It returns false if the connection was
// evicted or the Transport is closed.
func (t *Transport) removePending(conn net.Conn) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	i := slices.Index(t.pending, conn)
	if i < 0 {
		return false
	}
	t.pending = slices.Delete(t.pending, i, i+1)
	return !t.closed
}

// handleAccepted performs the handshake of an accepted connection, and passes it to the Mesh or a
// layer.
func (t *Transport) handleAccepted(raw net.Conn) {
	conn, p, serve, err := t.acceptHandshake(raw)
	t.refuseMismatch(raw, err)
	if !t.removePending(raw) {
		_ = raw.Close()
		return
	}
	if err != nil {
		_ = raw.Close()
		t.refused(p.from, raw, err)
		return
	}
	serve(conn)
}

// refused counts a refused connection and emits its event.
func (t *Transport) refused(peer string, conn net.Conn, err error) {
	t.mu.Lock()
	t.counts.Refused++
	t.mu.Unlock()
	t.event(Event{What: Refused, Peer: peer, Addr: remote(conn), Err: err})
}

// acceptHandshake performs the TLS handshake, reads the preamble and answers it. It returns the
// handler for the connection.
func (t *Transport) acceptHandshake(raw net.Conn) (conn net.Conn, p preamble, serve func(net.Conn), err error) {
	if err := raw.SetDeadline(time.Now().Add(t.o.HandshakeTimeout)); err != nil {
		return nil, p, nil, err
	}
	conn = raw
	if t.server != nil {
		secure := tls.Server(raw, t.server)
		if err := secure.HandshakeContext(t.ctx); err != nil {
			return nil, p, nil, handshakeError(err)
		}
		conn = secure
	}
	if p, err = readPreamble(conn, t.o.Self.Version); err != nil {
		return nil, p, nil, err
	}
	if err = p.check(t.o.Self); err == nil {
		err = checkPeerName(conn, p.from)
	}
	if err == nil {
		serve, err = t.serve(&p)
	}
	a := answer{version: t.o.Self.Version, name: t.o.Self.Name, challenge: rand.Text()}
	if err != nil {
		a.refused = err.Error()
		_, _ = conn.Write(a.append(nil)) // the refusal is the better error
		return nil, p, nil, err
	}
	a.proof = p.proof(t.o.Key, listenerSide, a)
	if _, err := conn.Write(a.append(nil)); err != nil {
		return nil, p, nil, err
	}
	var proof string
	if err := readTexts(conn, &proof); err != nil {
		return nil, p, nil, err
	}
	if err := p.checkProof(t.o.Key, diallerSide, a, proof); err != nil {
		return nil, p, nil, err
	}
	return conn, p, serve, raw.SetDeadline(time.Time{})
}

// checkPeerName checks that the peer's certificate carries name. On a connection without TLS, it
// checks nothing.
func checkPeerName(conn net.Conn, name string) error {
	if c, ok := conn.(*tls.Conn); ok {
		return verifyName(c.ConnectionState(), name)
	}
	return nil
}

// serve returns the handler for a connection with preamble p.
func (t *Transport) serve(p *preamble) (func(net.Conn), error) {
	t.mu.Lock()
	mesh, l := t.mesh, t.layers[p.kind]
	streams := t.counts.Streams
	t.mu.Unlock()
	switch {
	case p.kind == kindLink && mesh != nil:
		if err := mesh.expects(p.from); err != nil {
			return nil, err
		}
		return func(conn net.Conn) { mesh.inbound(p.from, conn) }, nil
	case l == nil:
		return nil, fmt.Errorf("no listener for streams of kind %d yet", p.kind)
	case streams >= t.o.MaxStreams:
		return nil, fmt.Errorf("limit of %d open streams reached", streams)
	}
	return func(conn net.Conn) { l.offer(t.stream(conn, p.from)) }, nil
}

// Dial opens a stream of one kind to the named node, or to any node at addr if name is empty. The
// result is a *Stream, whose Peer method returns the node's name.
func (t *Transport) Dial(kind byte, name, addr string, timeout time.Duration) (net.Conn, error) {
	conn, peer, err := t.dial(t.ctx, kind, name, addr, timeout)
	if err != nil {
		return nil, err
	}
	return &Stream{Conn: conn, peer: peer}, nil
}

// dial connects, performs the TLS handshake and exchanges preambles.
func (t *Transport) dial(ctx context.Context, kind byte, name, addr string, timeout time.Duration) (conn net.Conn, peer string, err error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	raw, err := t.connect(ctx, addr)
	if err != nil {
		return nil, "", fmt.Errorf("dialling %s: %w", describePeer(name, addr), err)
	}
	// Closing the connection aborts the handshake when ctx is done.
	stop := context.AfterFunc(ctx, func() { _ = raw.Close() })
	conn, peer, err = t.dialHandshake(ctx, raw, kind, name)
	if !stop() {
		err = fmt.Errorf("no response: %w", context.Cause(ctx))
	}
	if err != nil {
		_ = raw.Close()
		return nil, "", fmt.Errorf("dialling %s: %w", describePeer(name, addr), explainHangUp(err))
	}
	return conn, peer, nil
}

func describePeer(name, addr string) string {
	if name == "" {
		return addr
	}
	return fmt.Sprintf("%s (%s)", name, addr)
}

func (t *Transport) dialHandshake(ctx context.Context, raw net.Conn, kind byte, name string) (conn net.Conn, peer string, err error) {
	conn = raw
	if t.client != nil {
		config := t.client.Clone()
		config.ServerName = name
		secure := tls.Client(raw, config)
		if err := secure.HandshakeContext(ctx); err != nil {
			return nil, "", handshakeError(err)
		}
		conn = secure
	}
	p := preamble{version: t.o.Self.Version, kind: kind, cluster: t.o.Self.Cluster, from: t.o.Self.Name, to: name}
	p.challenge = rand.Text()
	if _, err := conn.Write(p.append(nil)); err != nil {
		return nil, "", err
	}
	a, err := readAnswer(conn, t.o.Self)
	if err != nil {
		return nil, "", err
	}
	if name != "" && a.name != name {
		return nil, "", fmt.Errorf("%w: %q answers", link.ErrName, a.name)
	}
	// The proof goes out even to a listener with another key, so that both sides can log the cause.
	if _, err := conn.Write(appendTexts(nil, p.proof(t.o.Key, diallerSide, a))); err != nil {
		return nil, "", err
	}
	if err := p.checkProof(t.o.Key, listenerSide, a, a.proof); err != nil {
		return nil, "", err
	}
	return conn, a.name, checkPeerName(conn, a.name)
}
