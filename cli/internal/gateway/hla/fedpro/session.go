package fedpro

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/internal/base/wait"
)

// A session is the server's end. One goroutine reads its connections, one after the other, and is
// the only one to use the Ambassador.
type session struct {
	link
	server *server
	offers chan offer
	done   chan struct{} // closed when ended is set

	// Guarded by mu.
	conn    *conn // the newest
	ended   bool
	lost    string // why it ended
	last    uint32 // the newest frame when it ended
	calling bool   // frames are held back, to go out in one write
	number  int    // of the service that is being called

	// Used by the session's goroutine only.
	ambassador Ambassador    // nil once it is closed
	owed       time.Duration // toll
	complained bool          // of a failed callback
}

// An offer is a connection that asks to resume.
type offer struct {
	conn    *conn
	request frame
}

func (s *session) run(c *conn) {
	s.ambassador = s.server.service.Open(s)
	status := header{seq: none, session: s.id, received: none, kind: newSessionStatus}
	if c.greet(status, accepted) != nil {
		s.lose("its connection broke while the session was being opened")
	}
	for ; c != nil; c = s.reconnect() {
		c.SetWriteDeadline(time.Time{})
		s.exchange(c, s.serve)
	}
	s.conn.cut() // an ended session takes no more offers
	s.release()
	s.mu.Lock()
	s.count(-s.waitingBytes)
	// the Service may keep the Outlet
	s.log = nil
	s.waiting = nil
	s.written = 0
	s.mu.Unlock()
	s.server.mu.Lock()
	defer s.server.mu.Unlock()
	delete(s.server.sessions, s.id)
}

// release closes the Ambassador, once.
func (s *session) release() {
	if s.ambassador == nil {
		return
	}
	// A server that stops holds its lock until all sessions have ended. Waiting for that keeps the
	// others from being granted a time only because this one went first.
	s.server.mu.Lock()
	s.mu.Lock()
	lost := s.lost
	s.mu.Unlock()
	s.server.mu.Unlock()
	s.ambassador.Close(lost)
	s.ambassador = nil
}

// serve reads frames until the connection breaks or the session ends.
func (s *session) serve(c *conn) error {
	for s.listen(c) {
		f, err := c.read(maxFrame)
		if err == nil {
			err = s.handle(c, f)
		}
		if _, broken := err.(violation); broken {
			s.lose(err.Error())
		} else if errors.Is(err, os.ErrDeadlineExceeded) {
			s.lose(fmt.Sprintf("it sent nothing for %v, not even a heartbeat", s.server.Silence))
		} else if err != nil {
			return err
		}
	}
	s.release()
	return s.farewell(c)
}

// listen sets the time for the next frame, unless the session has ended.
func (s *session) listen(c *conn) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	c.SetReadDeadline(time.Now().Add(s.server.Silence))
	return !s.ended
}

func (s *session) handle(c *conn, f frame) error {
	if fresh, err := s.admit(f.header); !fresh {
		return err
	}
	switch f.kind {
	case call:
		s.call(f)
		if c.in.Buffered() > 0 && f.seq%16 == 0 {
			runtime.Gosched() // a flood never blocks, and would keep its processor
		}
	case callbackReply:
		if c.in.Buffered() == 0 {
			c.acknowledge()
		}
		var reply fedpb.CallbackResponse
		const success = 6 // bytes
		if len(f.body) > success && !s.complained &&
			proto.Unmarshal(f.body[4:], &reply) == nil && reply.Failed != nil {
			s.complained = true
			s.server.notify("a callback failed in the federate at %v: %.200q", c.RemoteAddr(),
				reply.Failed.Name+": "+reply.Failed.Details)
		}
	case heartbeat:
		s.mu.Lock()
		defer s.mu.Unlock()
		s.queue(heartbeatReply, appendWords(nil, f.seq))
	case terminate:
		s.release()
		s.mu.Lock()
		defer s.mu.Unlock()
		s.end("")
		s.seal(following(s.sent))
	default:
		return violated("it sent a frame of type %d, which is not allowed in an open session", f.kind)
	}
	return nil
}

func (s *session) call(f frame) {
	request, err := parseCall(f)
	if err != nil {
		s.Respond(internalError(err))
		return
	}
	s.mu.Lock()
	s.calling, s.number = true, request.Number()
	s.mu.Unlock()
	s.owed += s.server.toll.collect(func() { s.ambassador.Call(request) })
	s.mu.Lock()
	s.calling = false
	s.flush()
	s.mu.Unlock()
	if s.owed >= time.Millisecond { // timers are no finer
		wait.Within(context.Background(), s.owed, s.done)
		s.owed = 0
	}
}

func internalError(err error) *fedpb.CallResponse {
	return &fedpb.CallResponse{
		Exception: &fedpb.Exception{Name: "RTIinternalError", Details: err.Error()},
	}
}

func (s *session) Respond(response *fedpb.CallResponse) {
	s.mu.Lock()
	defer s.mu.Unlock()
	to := appendWords(make([]byte, 0, 32), s.received)
	body, err := fedpb.AppendResponse(to, s.number, response)
	if err != nil {
		body, _ = fedpb.AppendResponse(to, s.number, internalError(err))
	}
	s.queue(callReply, body)
}

func (s *session) Callback(request *fedpb.CallbackRequest) {
	body, err := proto.Marshal(request)
	if err != nil {
		s.lose(fmt.Sprintf("the callback %s cannot be encoded: %v", request.Name(), err))
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.backlog() > tollStep && !s.calling && !s.ended && time.Since(s.progress) < stallTime {
		s.server.toll.charge(headerSize+len(body), s.backlog())
	}
	s.queue(callback, body)
}

// queue sends a frame. The caller holds mu.
func (s *session) queue(kind uint32, body []byte) {
	limit := maxBacklog
	if s.allWaiting.Load() > maxBacklogs {
		limit = tollStep
	}
	if s.backlog() > limit && !s.ended {
		s.conn.cut()
		s.end(fmt.Sprintf("it left more than %d MiB unread; it must read faster or subscribe to less",
			limit>>20))
	}
	if s.ended && kind != callReply { // a call in progress is still answered
		return
	}
	s.add(kind, body)
	if !s.calling || s.backlog() > maxWrite {
		s.flush()
	}
}

// offer replaces the connection, which the server may not yet know to be broken.
func (s *session) offer(c *conn, request frame) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended {
		return false
	}
	s.conn.cut()
	s.conn = c
	select {
	case <-s.offers:
	default:
	}
	s.offers <- offer{c, request}
	return true
}

// reconnect waits for the peer to resume. It returns nil when the session has ended.
func (s *session) reconnect() *conn {
	select {
	case <-s.done:
	case <-time.After(s.server.Silence):
		s.lose(fmt.Sprintf("its connection broke, and it did not resume within %v", s.server.Silence))
	case o := <-s.offers:
		last, oldest := o.request.word(0), o.request.word(1)
		s.mu.Lock()
		received := s.received
		// Before the first call, heartbeats may have used up any numbers.
		whole := (received == none || !after(oldest, following(received))) && s.rewind(last)
		s.mu.Unlock()
		status := header{seq: none, session: s.id, received: received, kind: resumeStatus}
		if whole {
			o.conn.greet(status, accepted, received) // the reader will find a failure too
			s.server.notify("the federate at %v has resumed its session", o.conn.RemoteAddr())
			return o.conn
		}
		o.conn.greet(status, historyMissing, received)
		s.lose("its connection broke with more messages in flight than are kept for resuming")
	}
	return nil
}
