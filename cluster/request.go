package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/request"
)

// The kinds of request and the statuses of responses; see package request.
const (
	askApply       = request.Apply // body: timeout in milliseconds (4 bytes), command
	askEnter  byte = 2             // body: an invitation
	askStatus byte = 3             // body: the caller's name
	// askCommitted asks the leader for its commit index. It has no body; the response is an encoded
	// commitment.
	askCommitted byte = 4
	askShrink    byte = 5 // body: timeout in milliseconds (4 bytes)

	statusOK          = request.OK
	statusRetry  byte = 1 // temporary failure; the body is the error text
	statusRefuse byte = 2 // permanent failure; the body is the error text
)

// maxRequest is the maximum size of the body of a request or response, in bytes.
const maxRequest = maxCommand + 1024

// idleLimit is how long an idle request connection stays open.
const idleLimit = time.Minute

// errRefused marks a failure that no retry can fix.
var errRefused = errors.New("refused")

func writeMessage(w io.Writer, kind byte, body []byte) error {
	if len(body) > maxRequest {
		return fmt.Errorf("%w: the message has %d bytes; the limit is %d", errRefused, len(body), maxRequest)
	}
	return request.Write(w, kind, body)
}

func readMessage(r io.Reader) (kind byte, body []byte, err error) { return request.Read(r, maxRequest) }

// invitation asks a node to join the Raft log.
type invitation struct {
	formation, term uint64
	// boot and instance identify the addressee, so that a node ignores an invitation from before
	// its restart, and does not delete its log for one from before it last joined.
	boot     string
	instance uint64
	// reset asks the node to delete its log first. It is set if the node has a log but is not in
	// the Raft configuration, which makes that log useless.
	reset bool
}

func (i *invitation) encode() []byte {
	var b []byte
	for _, v := range []uint64{i.formation, i.term, i.instance} {
		b = binary.LittleEndian.AppendUint64(b, v)
	}
	reset := byte(0)
	if i.reset {
		reset = 1
	}
	return append(append(b, reset), i.boot...)
}

func parseInvitation(b []byte) (i invitation, err error) {
	if len(b) < 26 || len(b) > 25+maxBoot || b[24] > 1 {
		return i, fmt.Errorf("an invitation of %d bytes is malformed", len(b))
	}
	return invitation{
		formation: binary.LittleEndian.Uint64(b), term: binary.LittleEndian.Uint64(b[8:]),
		instance: binary.LittleEndian.Uint64(b[16:]), reset: b[24] == 1, boot: string(b[25:]),
	}, nil
}

// status is a node's response to askStatus.
type status struct {
	// formation identifies the node's cluster.
	formation uint64
	// last is the last index of the node's log.
	last uint64
	// leads is set if the node is the leader. If leads is set, member reports whether the caller is
	// in the Raft configuration.
	leads, member bool
}

func (s *status) encode() []byte {
	b := binary.LittleEndian.AppendUint64(nil, s.formation)
	b = binary.LittleEndian.AppendUint64(b, s.last)
	flags := byte(0)
	if s.leads {
		flags |= 1
	}
	if s.member {
		flags |= 2
	}
	return append(b, flags)
}

func parseStatus(b []byte) (status, error) {
	if len(b) != 17 || b[16] > 3 {
		return status{}, fmt.Errorf("a status of %d bytes is malformed", len(b))
	}
	return status{
		formation: binary.LittleEndian.Uint64(b), last: binary.LittleEndian.Uint64(b[8:]),
		leads: b[16]&1 != 0, member: b[16]&2 != 0,
	}, nil
}

// connPool is a pool with at most one idle request connection for each node.
type connPool struct {
	mu   sync.Mutex
	idle map[string]idleConn // by name
	done bool
}

type idleConn struct {
	addr string
	conn net.Conn
}

// maxIdle is the maximum number of connections in the pool.
const maxIdle = 16

// take removes the idle connection to a node from the pool and returns it, or nil if there is none.
// A connection to another address than addr is closed instead.
func (p *connPool) take(name, addr string) net.Conn {
	p.mu.Lock()
	defer p.mu.Unlock()
	c, ok := p.idle[name]
	if !ok {
		return nil
	}
	delete(p.idle, name)
	if c.addr != addr {
		_ = c.conn.Close()
		return nil
	}
	return c.conn
}

func (p *connPool) put(name, addr string, conn net.Conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, taken := p.idle[name]; p.done || taken || len(p.idle) >= maxIdle {
		_ = conn.Close()
		return
	}
	if p.idle == nil {
		p.idle = map[string]idleConn{}
	}
	p.idle[name] = idleConn{addr, conn}
}

// drop closes the idle connection to a node.
func (p *connPool) drop(name string) { p.take(name, "") }

func (p *connPool) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done = true
	for _, c := range p.idle {
		_ = c.conn.Close()
	}
	p.idle = nil
}

// ask sends a request to a node and waits for the response.
func (c *Cluster) ask(ctx context.Context, name string, kind byte, body []byte) ([]byte, error) {
	addr, ok := c.resolve(name)
	if !ok {
		return nil, unknown(name)
	}
	if conn := c.connPool.take(name, addr); conn != nil {
		answer, err := c.exchange(ctx, name, addr, conn, kind, body)
		// The peer may have closed the idle connection. All requests are safe to repeat, so retry
		// on a new one.
		if err == nil || errors.Is(err, errRefused) || errors.Is(err, errAnswered) || ctx.Err() != nil {
			return answer, err
		}
	}
	timeout := c.c.Timing.Request
	if d, ok := ctx.Deadline(); ok {
		timeout = min(timeout, time.Until(d))
	}
	if timeout <= 0 {
		return nil, context.DeadlineExceeded
	}
	conn, err := c.net.Dial(kindRequest, name, addr, timeout)
	if err != nil {
		return nil, err
	}
	return c.exchange(ctx, name, addr, conn, kind, body)
}

// errAnswered marks a temporary error that the other node returned, as opposed to a failure of the
// connection.
var errAnswered = errors.New("answered")

func (c *Cluster) exchange(ctx context.Context, name, addr string, conn net.Conn, kind byte, body []byte) ([]byte, error) {
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })
	if err := writeMessage(conn, kind, body); err != nil {
		stop()
		return nil, errors.Join(err, conn.Close())
	}
	got, answer, err := readMessage(conn)
	if err != nil {
		stop()
		_ = conn.Close()
		return nil, fmt.Errorf("no response: %w", errors.Join(ctx.Err(), err))
	}
	if stop() {
		c.connPool.put(name, addr, conn)
	} else {
		_ = conn.Close()
	}
	switch got {
	case statusOK:
		return answer, nil
	case statusRefuse:
		return nil, fmt.Errorf("%w: %s", errRefused, answer)
	}
	return nil, fmt.Errorf("%w: %s", errAnswered, answer)
}

func (c *Cluster) askStatus(ctx context.Context, name string) (status, error) {
	ctx, cancel := context.WithTimeout(ctx, c.c.Timing.Request)
	defer cancel()
	b, err := c.ask(ctx, name, askStatus, []byte(c.c.Name))
	if err != nil {
		return status{}, err
	}
	return parseStatus(b)
}

func (c *Cluster) askEnter(ctx context.Context, name string, i invitation) error {
	ctx, cancel := context.WithTimeout(ctx, c.c.Timing.Request+c.c.Timing.WriteLimit)
	defer cancel()
	_, err := c.ask(ctx, name, askEnter, i.encode())
	return err
}

// acceptRequests accepts request connections until the node stops.
func (c *Cluster) acceptRequests(l net.Listener) {
	for {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		c.wait.Go(func() { c.serve(conn) })
	}
}

// serve handles the requests of one connection sequentially.
func (c *Cluster) serve(conn net.Conn) {
	defer conn.Close()
	stop := context.AfterFunc(c.ctx, func() { _ = conn.Close() })
	defer stop()
	for {
		if err := conn.SetDeadline(time.Now().Add(idleLimit)); err != nil {
			return
		}
		kind, body, err := readMessage(conn)
		if err != nil {
			return
		}
		status, answer := c.answer(kind, body)
		if err := conn.SetDeadline(time.Now().Add(idleLimit)); err != nil {
			return
		}
		if err := writeMessage(conn, status, answer); err != nil {
			return
		}
	}
}

func (c *Cluster) answer(kind byte, body []byte) (byte, []byte) {
	answer, err := c.handle(kind, body)
	switch {
	case err == nil:
		return statusOK, answer
	case errors.Is(err, errRefused):
		return statusRefuse, []byte(err.Error())
	}
	return statusRetry, []byte(err.Error())
}

func (c *Cluster) handle(kind byte, body []byte) ([]byte, error) {
	switch kind {
	case askApply, askShrink:
		if len(body) < 4 {
			return nil, fmt.Errorf("%w: malformed apply request of %d bytes", errRefused, len(body))
		}
		wait := time.Duration(binary.LittleEndian.Uint32(body)) * time.Millisecond
		ctx, cancel := context.WithTimeout(c.ctx, min(wait, idleLimit/2))
		defer cancel()
		return c.applyHere(ctx, kind, body[4:])
	case askEnter:
		i, err := parseInvitation(body)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", errRefused, err)
		}
		return nil, c.enter(i)
	case askStatus:
		return c.status(string(body))
	case askCommitted:
		ctx, cancel := context.WithTimeout(c.ctx, c.c.Timing.Request)
		defer cancel()
		k, err := c.committed(ctx)
		return k.encode(), err
	}
	return nil, fmt.Errorf("%w: unknown request kind %d", errRefused, kind)
}

func (c *Cluster) status(asking string) ([]byte, error) {
	rep := c.replica()
	if rep == nil {
		return nil, errors.New("this node has not joined the log")
	}
	s := status{formation: rep.formation, last: rep.LastIndex(), leads: c.leads() != 0}
	servers, err := configuration(rep)
	if err != nil {
		return nil, err
	}
	s.member = slices.ContainsFunc(servers, func(v server) bool { return v.name == asking })
	return s.encode(), nil
}

// enter handles an invitation to join the Raft log.
func (c *Cluster) enter(i invitation) error {
	c.replicaMu.Lock()
	defer c.replicaMu.Unlock()
	defer c.notifyStateChange()
	rep := c.replica()
	switch {
	case c.isLeaving() || c.ctx.Err() != nil:
		return errors.New("this node is leaving")
	case i.boot != c.c.Boot:
		return errors.New("the request is for another process with this node's name")
	case i.formation == 0:
		return fmt.Errorf("%w: the invitation does not specify a cluster", errRefused)
	case c.c.Disposable.declines(i.formation):
		return errors.New("this node has abandoned that cluster")
	case rep == nil:
		return c.join(i.formation, false)
	case rep.formation != i.formation:
		return c.foreignClusterError()
	case rep.empty() || !i.reset:
		return nil
	case i.instance != rep.instance:
		return errors.New("this node has rejoined since then")
	}
	_, bootstrapped := c.bootstrapState()
	if term := rep.CurrentTerm(); i.term < term && bootstrapped {
		// The inviter may be a deposed leader that does not know that this node has been added
		// since. If the inviter does still lead, it learns of the later term when it adds this
		// node, which keeps its log.
		c.c.Log.Info("this node keeps its log: it has seen a later term", "term", term, "inviting", i.term)
		return nil
	}
	if err := c.forget("it was removed from the cluster and is rejoining"); err != nil {
		return err
	}
	return c.join(i.formation, false)
}

// foreignClusterError returns the error for an invitation from another cluster. Only the node's own
// reconciler moves it between clusters, so that two leaders cannot pull it back and forth.
func (c *Cluster) foreignClusterError() error {
	if _, bootstrapped := c.bootstrapState(); bootstrapped {
		return errors.New("this node belongs to another cluster with the same name; to add it, stop it, delete its data directory and restart it")
	}
	return errors.New("this node is in another cluster with the same name, bootstrapped concurrently; one of the two will yield")
}
