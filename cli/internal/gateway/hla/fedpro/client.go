package fedpro

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/internal/base/wait"
)

// ErrClosed is what a Client returns after Close or Abort.
var ErrClosed = errors.New("the session with the RTI is closed")

// A Client is a federate's end of a session. It may be used from several goroutines.
type Client struct {
	transport transport
	over      context.Context // its cause is why the session ended
	end       context.CancelCauseFunc
	arrived   chan struct{}

	mu    sync.Mutex
	inbox []letter
	bytes int
}

type transport interface {
	call(context.Context, *fedpb.CallRequest) (*fedpb.CallResponse, error)
	taken(seq uint32)
	close(orderly bool)
}

type letter struct {
	callback *fedpb.CallbackRequest
	seq      uint32
	size     int
}

func newClient() *Client {
	c := &Client{arrived: make(chan struct{}, 1)}
	c.over, c.end = context.WithCancelCause(context.Background())
	return c
}

// Call makes a call and waits for its response. An exception is returned as an *Exception. The
// request must not be changed afterwards. A call that ctx interrupts may still take effect.
func (c *Client) Call(ctx context.Context, request *fedpb.CallRequest) (*fedpb.CallResponse, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	response, err := c.transport.call(ctx, request)
	if e := response.GetException(); e != nil {
		return nil, &Exception{e.Name, e.Details}
	}
	return response, err
}

// Next waits for the next callback, which must not be changed. One that has arrived is returned
// even if ctx is done or the session has ended, so a cancelled context polls.
func (c *Client) Next(ctx context.Context) (*fedpb.CallbackRequest, error) {
	for {
		over := context.Cause(c.over)
		if l, ok := c.take(); ok {
			c.transport.taken(l.seq)
			return l.callback, nil
		}
		if over != nil {
			return nil, over
		}
		select {
		case <-c.arrived:
		case <-c.over.Done():
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// Close ends the session in good order. It may be called again.
func (c *Client) Close() { c.transport.close(true) }

// Abort leaves as a crash does. A server finds out after its Silence, a local Service at once.
func (c *Client) Abort() { c.transport.close(false) }

func (c *Client) put(l letter) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.bytes > maxInbox {
		c.end(fmt.Errorf("more than %d MiB of callbacks were left unread", maxInbox>>20))
	}
	if c.over.Err() == nil {
		l.size += 128 // for its structures
		c.inbox, c.bytes = append(c.inbox, l), c.bytes+l.size
		wait.Signal(c.arrived)
	}
}

func (c *Client) take() (l letter, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.inbox) == 0 {
		return l, false
	}
	l, c.inbox[0] = c.inbox[0], l
	c.inbox, c.bytes = c.inbox[1:], c.bytes-l.size
	if len(c.inbox) > 0 {
		wait.Signal(c.arrived) // for another goroutine in Next
	}
	return l, true
}
