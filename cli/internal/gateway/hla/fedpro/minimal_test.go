package fedpro

import (
	"context"
	"net"

	"google.golang.org/protobuf/encoding/protowire"
)

// GrantAtOnce is the yardstick of BenchmarkGrants: one goroutine that serves one connection, keeps
// nothing, and decodes no more than the number of a call.
func GrantAtOnce(_ context.Context, listener net.Listener) {
	socket, err := listener.Accept()
	if err != nil {
		return
	}
	defer socket.Close()
	const timeAdvanceRequest, timeAdvanceGrant = 93, 61
	c, h := newConn(socket), header{session: 1}
	var out, body []byte
	add := func(kind uint32) {
		h.seq, h.kind = following(h.seq), kind
		out = appendFrame(out, h, body)
	}
	for {
		f, err := c.read(maxFrame)
		switch {
		case err != nil:
			return
		case f.kind == newSession:
			c.greet(header{session: 1, kind: newSessionStatus}, accepted)
		case f.kind == call:
			number, kind, n := protowire.ConsumeTag(f.body)
			out, h.received = out[:0], f.seq
			body = append(protowire.AppendTag(appendWords(body[:0], f.seq), number+1, kind), 0)
			add(callReply)
			if number == timeAdvanceRequest {
				body = append(protowire.AppendTag(body[:0], timeAdvanceGrant, kind), f.body[n:]...)
				add(callback)
			}
			c.Write(out)
		}
	}
}
