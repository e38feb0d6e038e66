package cluster

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// raftStreams is the raft.StreamLayer of one Raft instance. Its addresses are node names. Each
// stream starts with the sender's formation, and streams from another cluster are closed, because
// Raft itself would accept entries from any leader.
type raftStreams struct {
	net       network
	layer     net.Listener
	resolve   func(name string) (addr string, ok bool)
	name      string
	formation uint64
	// diskDelay is the time.Duration added to each deadline that Raft sets for an RPC, to allow for
	// slow disks.
	diskDelay atomic.Int64

	mu     sync.Mutex
	closed bool
	conns  map[*trackedConn]bool
}

func newRaftStreams(n network, name string, formation uint64, resolve func(string) (string, bool)) (*raftStreams, error) {
	l, err := n.Layer(kindRaft)
	if err != nil {
		return nil, err
	}
	return &raftStreams{net: n, layer: l, resolve: resolve, name: name, formation: formation, conns: map[*trackedConn]bool{}}, nil
}

// trackedConn is a connection that is closed with its layer, because Raft itself leaves some open.
type trackedConn struct {
	net.Conn
	s    *raftStreams
	peer string // empty for an accepted connection
	// formationExchanged is set once the formation has been sent or received. Only the dialler's
	// writer or the acceptor's reader uses it.
	formationExchanged bool
	// deadline is the deadline of the RPC in progress, or zero if there is none.
	deadline time.Time
}

// minBandwidth is the lowest bandwidth that deadlines allow for, in bytes per second (1 Mbit/s).
const minBandwidth = 125_000

// SetDeadline sets the deadline of an RPC, postponed by diskDelay. Raft uses one timeout for
// appends of any size, so Write postpones the deadline further.
func (t *trackedConn) SetDeadline(deadline time.Time) error {
	t.deadline = deadline
	return t.extend(time.Duration(t.s.diskDelay.Load()))
}

func (t *trackedConn) extend(by time.Duration) error {
	if !t.deadline.IsZero() {
		t.deadline = t.deadline.Add(by)
	}
	return t.Conn.SetDeadline(t.deadline)
}

// Write extends the deadline by the time that b takes at minBandwidth, and writes b. On a dialled
// stream, the first write also sends the formation.
func (t *trackedConn) Write(b []byte) (int, error) {
	if err := t.extend(time.Duration(len(b)) * (time.Second / minBandwidth)); err != nil {
		return 0, err
	}
	if t.peer == "" || t.formationExchanged {
		return t.Conn.Write(b)
	}
	head := binary.LittleEndian.AppendUint64(make([]byte, 0, 8+len(b)), t.s.formation)
	n, err := t.Conn.Write(append(head, b...))
	t.formationExchanged = err == nil
	return max(0, n-len(head)), err
}

// Read reads into b. On an accepted stream, the first read also checks the sender's formation.
func (t *trackedConn) Read(b []byte) (int, error) {
	if t.peer == "" && !t.formationExchanged {
		var head [8]byte
		if _, err := io.ReadFull(t.Conn, head[:]); err != nil {
			return 0, err
		}
		if f := binary.LittleEndian.Uint64(head[:]); f != t.s.formation {
			return 0, fmt.Errorf("a stream from the log of another cluster, formation %016x; this node belongs to %016x",
				f, t.s.formation)
		}
		t.formationExchanged = true
	}
	return t.Conn.Read(b)
}

func (t *trackedConn) Close() error {
	t.s.mu.Lock()
	delete(t.s.conns, t)
	t.s.mu.Unlock()
	return t.Conn.Close()
}

func (s *raftStreams) track(conn net.Conn, peer string) (net.Conn, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		_ = conn.Close()
		return nil, net.ErrClosed
	}
	t := &trackedConn{Conn: conn, s: s, peer: peer}
	s.conns[t] = true
	return t, nil
}

// Accept returns the next stream that another node opened.
func (s *raftStreams) Accept() (net.Conn, error) {
	conn, err := s.layer.Accept()
	if err != nil {
		return nil, err
	}
	return s.track(conn, "")
}

// Dial opens a stream to a node at its current address in gossip.
func (s *raftStreams) Dial(name raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	s.mu.Lock()
	closed := s.closed
	s.mu.Unlock()
	if closed {
		return nil, net.ErrClosed
	}
	addr, ok := s.resolve(string(name))
	if !ok {
		return nil, fmt.Errorf("unknown node %q", name)
	}
	conn, err := s.net.Dial(kindRaft, string(name), addr, timeout)
	if err != nil {
		return nil, err
	}
	return s.track(conn, string(name))
}

// drop closes the streams that this node opened to the named node, which Raft would keep open
// forever.
func (s *raftStreams) drop(name string) {
	s.mu.Lock()
	var conns []*trackedConn
	for c := range s.conns {
		if c.peer == name {
			conns = append(conns, c)
		}
	}
	s.mu.Unlock()
	for _, c := range conns {
		_ = c.Close()
	}
}

// dropAccepted closes the streams that other nodes opened. Live nodes dial again.
func (s *raftStreams) dropAccepted() { s.drop("") }

// Close closes the layer and all its streams.
func (s *raftStreams) Close() error {
	s.mu.Lock()
	s.closed = true
	conns := slices.Collect(maps.Keys(s.conns))
	s.mu.Unlock()
	errs := []error{s.layer.Close()}
	for _, c := range conns {
		_ = c.Close()
	}
	return errors.Join(errs...)
}

// Addr returns the node's name.
func (s *raftStreams) Addr() net.Addr { return nodeAddr(s.name) }

type nodeAddr string

func (a nodeAddr) Network() string { return "node" }
func (a nodeAddr) String() string  { return string(a) }
