package fedpro

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/internal/base/wait"
)

const (
	heartbeatInterval = 250 * time.Millisecond
	resumeTime        = 10 * time.Second
)

// Dial opens a session over TCP, with TLS unless config is nil. The context bounds only that. The
// client sends four heartbeats a second, and tries for ten seconds to resume a broken connection.
// Only tests dial. The client is in this package because it shares link and frame with the server.
func Dial(ctx context.Context, address string, config *tls.Config) (*Client, error) {
	connect := new(net.Dialer).DialContext
	if config != nil {
		connect = (&tls.Dialer{Config: config}).DialContext
	}
	client, err := dial(ctx, func(ctx context.Context) (net.Conn, error) {
		return connect(ctx, "tcp", address)
	})
	if err != nil {
		return nil, fmt.Errorf("opening a session with the RTI at %s: %w", address, err)
	}
	return client, nil
}

type remote struct {
	link
	client  *Client
	connect func(context.Context) (net.Conn, error)
	running sync.WaitGroup
	calls   map[uint32]chan []byte // that wait for a response; guarded by mu
}

func dial(ctx context.Context, connect func(context.Context) (net.Conn, error)) (*Client, error) {
	r := &remote{client: newClient(), connect: connect, calls: map[uint32]chan []byte{}}
	c, status, err := r.handshake(ctx, header{received: none, kind: newSession}, version)
	if err != nil {
		return nil, err
	}
	r.init(status.session, new(atomic.Int64))
	r.client.transport = r
	r.running.Go(func() { r.client.end(fmt.Errorf("lost the connection to the RTI: %w", r.run(c))) })
	r.running.Go(r.beat)
	return r.client, nil
}

func (r *remote) handshake(ctx context.Context, h header, words ...uint32) (*conn, frame, error) {
	ctx, cancel := context.WithTimeout(ctx, handshakeTime)
	defer cancel()
	socket, err := r.connect(ctx)
	if err != nil {
		return nil, frame{}, err
	}
	c := newConn(socket)
	defer context.AfterFunc(ctx, c.cut)()
	var status frame
	if err = c.greet(h, words...); err == nil {
		status, err = c.read(headerSize + 8)
	}
	switch {
	case ctx.Err() != nil:
		err = ctx.Err()
	case err != nil:
	case status.kind != h.kind+1:
		err = violated("it answered the handshake with a frame of type %d", status.kind)
	case status.word(0) == accepted:
		return c, status, nil
	case h.kind == newSession && status.word(0) == outOfResources:
		err = violation("it cannot accept another session")
	default:
		err = violated("it refused the session with status %d", status.word(0))
	}
	c.cut()
	return nil, status, err
}

func (r *remote) run(c *conn) error {
	for {
		err := r.exchange(c, r.read)
		for start := time.Now(); err != nil; {
			_, final := err.(violation)
			if final || r.client.over.Err() != nil || time.Since(start) > resumeTime {
				return err
			}
			if c, err = r.resume(); err != nil {
				time.Sleep(20 * time.Millisecond)
			}
		}
	}
}

func (r *remote) resume() (*conn, error) {
	r.mu.Lock()
	h := header{seq: none, session: r.id, received: r.received, kind: resume}
	oldest := following(r.forgotten)
	r.mu.Unlock()
	c, status, err := r.handshake(r.client.over, h, h.received, oldest)
	if err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.rewind(status.word(1)) {
		c.cut()
		return nil, violation("it asks for calls that are no longer kept")
	}
	return c, nil
}

func (r *remote) read(c *conn) error {
	defer context.AfterFunc(r.client.over, c.cut)()
	for {
		c.SetReadDeadline(time.Now().Add(defaultSilence))
		f, err := c.read(maxBacklog)
		if err == nil {
			err = r.handle(f)
		}
		if err != nil {
			return err
		}
	}
}

func (r *remote) handle(f frame) error {
	if f.size > maxBacklog {
		return violated("it sent a frame of more than %d MiB", maxBacklog>>20)
	}
	if fresh, err := r.admit(f.header); !fresh {
		return err
	}
	switch f.kind {
	case heartbeatReply:
	case terminated:
		r.client.end(ErrClosed)
	case callReply:
		r.mu.Lock()
		defer r.mu.Unlock()
		if reply := r.calls[f.word(0)]; reply != nil {
			reply <- f.body[4:]
			delete(r.calls, f.word(0))
		}
	case callback:
		request := new(fedpb.CallbackRequest)
		if err := proto.Unmarshal(f.body, request); err != nil {
			return violated("it sent a callback that cannot be decoded: %v", err)
		}
		r.client.put(letter{request, f.seq, len(f.body)})
		if lost := request.GetConnectionLost(); lost != nil {
			return violated("it reported %.200q", lost.Reason)
		}
	default:
		return violated("it sent a frame of type %d, which is not allowed in an open session", f.kind)
	}
	return nil
}

func (r *remote) beat() {
	for tick := time.Tick(heartbeatInterval); wait.For(r.client.over, tick); {
		r.send(heartbeat, nil, nil)
	}
}

func (r *remote) send(kind uint32, body []byte, reply chan []byte) {
	if r.client.over.Err() != nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.add(kind, body)
	if reply != nil {
		r.calls[r.sent] = reply
	}
	r.flush()
}

func (r *remote) call(ctx context.Context, request *fedpb.CallRequest) (*fedpb.CallResponse, error) {
	body, err := proto.Marshal(request)
	if err != nil {
		return nil, fmt.Errorf("encoding %s: %w", request.Name(), err)
	}
	reply := make(chan []byte, 1)
	r.send(call, body, reply)
	select {
	case body = <-reply:
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-r.client.over.Done():
		if len(reply) == 0 {
			return nil, context.Cause(r.client.over)
		}
		body = <-reply
	}
	return fedpb.ParseResponse(body)
}

func (r *remote) taken(seq uint32) {
	const succeeded = "\x0a\x00" // a CallbackResponse with an empty field 1
	r.send(callbackReply, append(appendWords(nil, seq), succeeded...), nil)
}

func (r *remote) close(orderly bool) {
	if orderly {
		r.send(terminate, nil, nil)
		_ = wait.Sleep(r.client.over, farewellTime) // the server's answer ends the sleep
	}
	r.client.end(ErrClosed)
	r.running.Wait()
}
