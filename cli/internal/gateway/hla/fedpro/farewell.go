package fedpro

import (
	"io"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
)

func (s *session) lose(why string) { s.dismiss(why, "the RTI dropped this federate: "+why) }

// dismiss ends the session, and tells the peer why.
func (s *session) dismiss(lost, reason string) {
	body, _ := proto.Marshal(&fedpb.CallbackRequest{
		Callback: &fedpb.CallbackRequest_ConnectionLost{ConnectionLost: &fedpb.Reason{Reason: reason}},
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queue(callback, body)
	s.end(lost)
}

// end wakes the session's goroutine, wherever it waits. The caller holds mu.
func (s *session) end(lost string) {
	if !s.ended {
		s.ended = true
		s.lost = lost
		s.last = s.sent
		s.flush()
		s.conn.SetReadDeadline(time.Now())
		close(s.done)
	}
}

// seal sends the last frame. The caller holds mu.
func (s *session) seal(seq uint32) {
	if !s.sealed {
		s.addAs(seq, terminated, nil)
		s.sealed = true
		s.flush()
	}
}

// farewell sees the peer of an ended session off.
//
// The protocol gives a server no way to end a session. A client whose connection just closes tries
// to resume for ten minutes, and its calls hang meanwhile. But it must give up at a frame without a
// sequence number. It may then drop the callbacks that it holds, so that frame waits until the last
// one is answered.
func (s *session) farewell(c *conn) error {
	defer time.AfterFunc(farewellTime, c.cut).Stop()
	c.SetReadDeadline(time.Now().Add(farewellTime - time.Second))
	for !s.sealed { // which only this goroutine sets
		f, err := c.read(1 << 10)
		s.mu.Lock()
		switch {
		case err != nil || (f.kind == callbackReply && f.body != nil && f.word(0) == s.last):
			s.seal(none)
		case f.kind == terminate:
			s.seal(following(s.sent))
		case f.kind == call && s.backlog() < tollStep:
			s.turnDown(f)
		}
		s.mu.Unlock()
	}
	// The peer closes when it has read everything.
	c.SetReadDeadline(time.Time{})
	_, err := io.Copy(io.Discard, c.in)
	return err
}

// turnDown answers a call after the end. The caller holds mu.
func (s *session) turnDown(f frame) {
	response := &fedpb.CallResponse{Exception: &fedpb.Exception{Name: "NotConnected", Details: s.lost}}
	request, _ := parseCall(f)
	if request.GetDisconnect() != nil {
		response = nil
	}
	body, _ := fedpb.AppendResponse(appendWords(nil, f.seq), request.Number(), response)
	s.add(callReply, body)
	s.flush()
}
