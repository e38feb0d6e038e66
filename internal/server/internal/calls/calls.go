// Package calls lets one node call a function on another, over the links between them.
//
// A component declares a [Kind] for each of its calls, with the types of the request and the
// response. It registers its handler with [Kind.Serve], and other nodes reach that handler with
// [Kind.Ask]. A call is sent once and may be lost, so the caller decides whether to repeat it.
package calls

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/live/gate"
)

const (
	// MaxRequestBytes and maxResponseBytes limit the size of an encoded message.
	MaxRequestBytes  = gate.MaxBlock + 1<<20
	maxResponseBytes = 48 << 20
	// MaxData is the number of bytes of a file that one response should carry.
	MaxData = 256 << 10
	// Timeout is the timeout of a Quick call.
	Timeout = 5 * time.Second
)

// ErrIncomplete is returned for a request or response that lacks a field that its kind needs.
var ErrIncomplete = errors.New("internal error: a message between nodes is incomplete; please report it")

// Class says how long a call may take. A node limits the calls in progress of each class apart, so
// that calls that wait keep no others out.
type Class int

const (
	// Quick calls are answered at once. A node drops those beyond its limit.
	Quick Class = iota
	// Participant calls may wait for the run, and View calls for a replay. A node refuses those
	// beyond its limit with an error, and cancels a call whose caller has given up.
	Participant
	View
)

func (c Class) timeout() time.Duration {
	switch c {
	case Participant:
		return 20 * time.Second
	case View:
		return time.Hour
	}
	return Timeout
}

// limit returns the number of calls of the class that a node serves at once.
func (c Class) limit() int {
	switch c {
	case Participant:
		// Each participant may be waiting in one call for the run, and in another for rows.
		return 3 * gate.MaxParticipants
	case View:
		return 64
	}
	return 32
}

// Kind is a kind of call. Its requests and responses travel as JSON.
type Kind[Request, Response any] struct {
	// Name identifies the kind on the wire.
	Name  string
	Class Class
}

// handler serves one kind of call.
type handler struct {
	class Class
	// local is the function that was passed to Kind.Serve.
	local any
	// remote calls that function with an encoded request.
	remote func(ctx context.Context, request []byte) (response any, err error)
}

// Serve registers the function that answers the calls of this kind. All kinds must be registered
// before p is used. An error reaches another node as an *api.Error, whose kind is api.Unavailable
// unless serve has chosen one.
func (k Kind[Request, Response]) Serve(p *Peers, serve func(context.Context, Request) (Response, error)) {
	if _, isTaken := p.handlers[k.Name]; isTaken {
		panic("two handlers for the call " + k.Name)
	}
	remote := func(ctx context.Context, body []byte) (any, error) {
		var request Request
		if err := json.Unmarshal(body, &request); err != nil {
			return nil, fmt.Errorf("malformed request: %w", err)
		}
		response, err := serve(ctx, request)
		return &response, err
	}
	p.handlers[k.Name] = handler{class: k.Class, local: serve, remote: remote}
}

// Ask calls a node and waits for its response. If that node is this one, nothing is encoded or
// copied, and the handler's error is returned as it is.
func (k Kind[Request, Response]) Ask(ctx context.Context, p *Peers, node string, request Request) (Response, error) {
	ctx, cancel := context.WithTimeout(ctx, k.Class.timeout())
	defer cancel()
	var response Response
	if node == p.self {
		serve, ok := p.handlers[k.Name].local.(func(context.Context, Request) (Response, error))
		if !ok {
			return response, p.unsupported(k.Name)
		}
		return serve(ctx, request)
	}
	body, err := p.ask(ctx, node, k.Name, k.Class, &request)
	if err != nil {
		return response, err
	}
	if err := json.Unmarshal(body, &response); err != nil {
		return response, fmt.Errorf("malformed response of node %s: %w", node, err)
	}
	return response, nil
}
