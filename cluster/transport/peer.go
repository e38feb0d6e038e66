package transport

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/link"
)

// peer is the link to one node.
type peer struct {
	m      *Mesh
	name   string
	ctx    context.Context
	cancel context.CancelCauseFunc
	// wake signals that the session may have a frame to send. dialNow signals that the node should
	// be dialled without further backoff.
	wake, dialNow chan struct{}

	// delivery is held while a frame's messages are delivered, which keeps them in order even when
	// two connections are being read. It is locked before mu.
	delivery sync.Mutex

	mu      sync.Mutex
	session *link.Session
	up      bool
	// out is the connection that this node dialled, and in is the one that it accepted. Either may
	// be nil.
	out, in *connection
	readers int
	// full is closed when the window may have room again. It is nil if no sender has asked for it.
	full      chan struct{}
	keepalive bool
	stats     PeerStats
	// timerAt is the time, by Mesh.now, at which a timer signals wake. It is 0 without a timer.
	timerAt time.Duration
}

// connection carries one direction of a link.
type connection struct {
	net.Conn
	addr string
	// heard is when the connection was last read from, or a frame from it was last delivered, by
	// Mesh.now. A connection is closed when this is more than DeadAfter ago.
	heard atomic.Int64
	// busy is set while a frame from this connection is being delivered.
	busy atomic.Bool
	// broken is closed at the first error, which why then holds.
	broken chan struct{}
	once   sync.Once
	why    error
}

func (m *Mesh) connection(conn net.Conn, addr string) *connection {
	c := &connection{Conn: conn, addr: addr, broken: make(chan struct{})}
	c.heard.Store(int64(m.now()))
	return c
}

// fail closes the connection. Only the first reason is kept.
func (c *connection) fail(why error) {
	c.once.Do(func() {
		c.why = why
		_ = c.Close()
		close(c.broken)
	})
}

const (
	// maxReaders is the maximum number of a peer's accepted connections that are read at a time:
	// the newest, and older ones whose messages are still being delivered.
	maxReaders = 4
	// maxBatch is the approximate maximum size of one write, in bytes.
	maxBatch = 256 << 10
	// maxCopied is the size in bytes up to which a frame's body is copied into a batch. Larger
	// bodies are written in place.
	maxCopied = 8 << 10
	// maxReply is the maximum size in bytes of a keepalive or refusal that the accepting side of a
	// connection sends back.
	maxReply = 2 << 10
	// replyTimeout is the timeout for writing a keepalive or refusal.
	replyTimeout = time.Second
)

var (
	errSilent   = errors.New("no heartbeat")
	errMoved    = errors.New("the node's address changed")
	errReplaced = errors.New("the node opened a new connection")
)

func newPeer(m *Mesh, name string, session *link.Session) *peer {
	p := &peer{m: m, name: name, session: session, wake: make(chan struct{}, 1), dialNow: make(chan struct{}, 1)}
	p.ctx, p.cancel = context.WithCancelCause(m.ctx)
	return p
}

// end closes the link's connections. No further frames are delivered, apart from one whose delivery
// is in progress.
func (p *peer) end(why error) {
	p.cancel(why)
	p.mu.Lock()
	out, in := p.out, p.in
	p.mu.Unlock()
	for _, c := range []*connection{out, in} {
		if c != nil {
			c.fail(why)
		}
	}
}

func (p *peer) send(message []byte) error {
	p.mu.Lock()
	err := p.session.Send(message)
	p.mu.Unlock()
	if err != nil {
		return fmt.Errorf("sending to %s: %w", p.name, err)
	}
	wait.Signal(p.wake)
	return nil
}

// room returns a channel that is closed when the backlog next shrinks.
func (p *peer) room() <-chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.full == nil {
		p.full = make(chan struct{})
	}
	return p.full
}

// setTimer wakes the writer no later than the session's deadline. No timer is ever stopped: on a
// busy link, nearly every frame sets or clears the deadline. p.mu must be held.
func (p *peer) setTimer() {
	at, needed := p.session.Deadline()
	if !needed || (p.timerAt != 0 && p.timerAt <= at) {
		return
	}
	p.timerAt = at
	time.AfterFunc(at-p.m.now(), func() { wait.Signal(p.wake) })
}

// check closes connections that are silent or lead to an outdated address, and schedules a
// keepalive.
func (p *peer) check(now time.Duration, addr string, known bool) {
	p.mu.Lock()
	out, in := p.out, p.in
	p.keepalive = true
	p.mu.Unlock()
	wait.Signal(p.wake)
	for _, c := range []*connection{out, in} {
		if c == nil || c.busy.Load() {
			continue
		}
		if silent := now - time.Duration(c.heard.Load()); silent > p.m.o.DeadAfter {
			c.fail(fmt.Errorf("%w for %v", errSilent, silent.Round(time.Millisecond)))
		}
	}
	if out != nil && known && out.addr != addr {
		out.fail(fmt.Errorf("%w: %s", errMoved, addr))
	}
}

// run dials the node and writes frames, redialling with backoff, until the link ends.
func (p *peer) run() {
	var backoff time.Duration
	var lastErr string
	for p.ctx.Err() == nil {
		c, err := p.dial()
		if err == nil {
			lastErr = ""
			if p.write(c); p.lost(c) {
				backoff = 0
			}
		} else if p.ctx.Err() == nil && err.Error() != lastErr {
			lastErr = err.Error()
			p.m.t.event(Event{What: Unreachable, Peer: p.name, Err: err})
		}
		backoff = min(max(2*backoff, p.m.o.BackoffMin), p.m.o.BackoffMax)
		if wait.Within(p.ctx, backoff/2+rand.N(backoff), p.dialNow) {
			backoff = 0
		}
	}
}

// dial connects to the node's current address.
func (p *peer) dial() (*connection, error) {
	addr, ok := p.m.o.Resolve(p.name)
	if !ok {
		return nil, fmt.Errorf("%s: no address is known", p.name)
	}
	p.mu.Lock()
	p.stats.Dials++
	p.mu.Unlock()
	conn, _, err := p.m.t.dial(p.ctx, kindLink, p.name, addr, p.m.t.o.HandshakeTimeout)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stats.Unreachable = err != nil
	if err != nil {
		if errors.Is(err, errRefused) {
			p.stats.RefusedThere++
		}
		return nil, err
	}
	c := p.m.connection(conn, addr)
	p.out = c
	p.stats.Connects++
	p.session.Reconnected(p.m.now())
	if p.ctx.Err() != nil {
		c.fail(context.Cause(p.ctx))
	}
	p.m.wait.Go(func() { p.readReplies(c) })
	return c, nil
}

// lost records that the dialled connection c has broken, and reports whether the link had come up
// on it.
func (p *peer) lost(c *connection) (useful bool) {
	p.mu.Lock()
	p.out = nil
	useful = p.up
	p.up = false
	p.stats.Lost++
	p.mu.Unlock()
	if p.ctx.Err() == nil {
		p.m.t.event(Event{What: LinkDown, Peer: p.name, Addr: c.addr, Err: c.why})
	}
	return useful
}

// readReplies reads the reverse direction of a dialled connection, which carries keepalives and
// refusals.
func (p *peer) readReplies(c *connection) {
	r := bufio.NewReaderSize(c, maxReply)
	for {
		frame, err := readFrame(r, maxReply, nil)
		if err != nil {
			c.fail(err)
			return
		}
		c.heard.Store(int64(p.m.now()))
		if _, refusal, text := link.Signal(frame); refusal {
			p.mu.Lock()
			p.stats.RefusedThere++
			p.mu.Unlock()
			c.fail(fmt.Errorf("%w: %s", errRefused, printable(text)))
			return
		}
	}
}

// write writes frames to a connection until it is broken.
func (p *peer) write(c *connection) {
	b := &batch{c: c}
	for {
		for p.collect(b) {
			if err := b.flush(); err != nil {
				c.fail(err)
				<-c.broken
				return
			}
		}
		select {
		case <-p.wake:
		case <-c.broken:
			return
		}
	}
}

// collect adds the frames that are due to a batch. It returns false if there are none.
func (p *peer) collect(b *batch) bool {
	now := p.m.now()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.session.Transmitted() // the previous batch has been written
	p.session.Tick(now)
	if now >= p.timerAt {
		p.timerAt = 0
	}
	if p.keepalive {
		p.keepalive = false
		f := link.Pulse()
		b.add(&f)
	}
	for b.size < maxBatch {
		f, ok := p.session.Next(now)
		if !ok {
			break
		}
		b.add(&f)
	}
	p.setTimer()
	return b.size > 0
}

// listen reads an accepted connection until it breaks.
func (p *peer) listen(conn net.Conn) {
	c := p.m.connection(conn, remote(conn))
	p.mu.Lock()
	old := p.in
	tooMany := p.readers >= maxReaders
	if !tooMany {
		p.in = c
		p.readers++
	}
	p.mu.Unlock()
	if tooMany {
		c.fail(fmt.Errorf("%d connections from it are being read", maxReaders))
		p.m.t.refused(p.name, conn, c.why)
		return
	}
	if old != nil {
		old.fail(errReplaced)
	}
	if p.ctx.Err() != nil {
		c.fail(context.Cause(p.ctx))
	}
	wait.Signal(p.dialNow) // the node is up, so dial it now
	p.read(c)
	p.mu.Lock()
	p.readers--
	if p.in == c {
		p.in = nil
	}
	if !errors.Is(c.why, errReplaced) {
		p.stats.Lost++
	}
	p.mu.Unlock()
}

// read receives frames until the connection breaks.
func (p *peer) read(c *connection) {
	r := bufio.NewReaderSize(&keepaliveReader{p: p, c: c}, 64<<10)
	for {
		frame, err := readFrame(r, 0, p.m.o.Link.Memory)
		if err == nil {
			err = p.take(c, frame)
		} else if !errors.Is(err, link.ErrFrame) {
			c.fail(err)
			return
		}
		if err != nil {
			if p.ctx.Err() == nil {
				p.refuse(c, err)
			}
			c.fail(err)
			return
		}
	}
}

// keepaliveReader reads an accepted connection and replies with keepalives while any bytes arrive,
// so that the sender does not mistake a large frame on a slow network for silence.
type keepaliveReader struct {
	p        *peer
	c        *connection
	answered time.Duration
}

func (l *keepaliveReader) Read(b []byte) (int, error) {
	n, err := l.c.Read(b)
	if n == 0 {
		return n, err
	}
	now := l.p.m.now()
	l.c.heard.Store(int64(now))
	if now-l.answered >= l.p.m.o.Keepalive/2 {
		l.answered = now
		if e := reply(l.c, link.Pulse()); e != nil {
			return n, e
		}
	}
	return n, err
}

// refuse counts a refusal and sends its reason to the peer.
func (p *peer) refuse(c *connection, why error) {
	p.mu.Lock()
	p.stats.RefusedHere++
	p.mu.Unlock()
	p.m.t.refused(p.name, c, why)
	_ = reply(c, link.Refusal(why.Error()))
}

// reply writes a small frame in the reverse direction of an accepted connection.
func reply(c *connection, f link.Frame) error {
	if err := c.SetWriteDeadline(time.Now().Add(replyTimeout)); err != nil {
		return err
	}
	_, err := c.Write(f.AppendTo(nil))
	return err
}

// take passes a frame to the session, and the resulting messages to the callbacks.
func (p *peer) take(c *connection, frame []byte) error {
	now := p.m.now()
	if keepalive, _, _ := link.Signal(frame); keepalive {
		return nil // keepaliveReader.Read sends the replies
	}
	c.busy.Store(true)
	defer func() {
		c.heard.Store(int64(p.m.now()))
		c.busy.Store(false)
	}()
	p.delivery.Lock()
	defer p.delivery.Unlock()

	p.mu.Lock()
	if p.ctx.Err() != nil {
		p.mu.Unlock()
		return context.Cause(p.ctx)
	}
	before := p.session.Backlog()
	arrival, err := p.session.Receive(now, frame)
	p.setTimer()
	boot, ready := p.session.Peer(), p.session.Ready()
	cameUp := p.session.Connected() && !p.up && p.out != nil
	addr := ""
	if cameUp {
		p.up, addr = true, p.out.addr
	}
	if p.full != nil && p.session.Backlog() < before {
		close(p.full)
		p.full = nil
	}
	p.mu.Unlock()

	if ready {
		wait.Signal(p.wake)
	}
	if cameUp {
		p.m.t.event(Event{What: LinkUp, Peer: p.name, Addr: addr})
	}
	if arrival.Replaced && p.m.o.Replaced != nil {
		p.m.o.Replaced(p.name, boot)
	}
	for _, message := range arrival.Messages {
		p.m.o.Received(p.name, boot, message)
	}
	return err
}

// readFrame reads one frame of at most limit bytes. A limit of 0 means link.MaxFrame. If memory is
// not nil, it supplies the buffer for a frame that is larger than maxCopied but fits into r's
// buffer.
func readFrame(r *bufio.Reader, limit int, memory link.Memory) ([]byte, error) {
	prefix, err := r.Peek(link.PrefixSize)
	if err != nil {
		return nil, err
	}
	n, err := link.Length(prefix, limit)
	if err != nil {
		return nil, err
	}
	if n > r.Size() {
		var frame []byte
		if memory != nil {
			frame = memory.Take(n)[:n]
		} else {
			frame = make([]byte, n)
		}
		_, err = io.ReadFull(r, frame)
		return frame, err
	}
	peeked, err := r.Peek(n)
	if err != nil {
		return nil, err
	}
	var frame []byte
	if memory != nil && n > maxCopied {
		frame = append(memory.Take(n), peeked...)
	} else {
		frame = bytes.Clone(peeked) // avoids zeroing the buffer first
	}
	_, err = r.Discard(n)
	return frame, err
}
