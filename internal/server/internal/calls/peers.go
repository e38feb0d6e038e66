package calls

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/link"
	"github.com/simnode/simnode/internal/protocol/nodeloop"
)

// A message is a line with a header in JSON, followed by the request or response in JSON. So the
// receiver finds out whose message it is without reading all of it.

type requestHeader struct {
	ID uint64 `json:"id"`
	// Ask is the name of the kind of call.
	Ask string `json:"ask,omitempty"`
	// Cancel cancels the call with the same ID. It has no response.
	Cancel bool `json:"cancel,omitempty"`
}

type responseHeader struct {
	ID    uint64   `json:"id"`
	Kind  api.Kind `json:"kind,omitempty"`
	Error string   `json:"error,omitempty"`
}

// encode returns the payload of a message. Its first byte tells a request from a response.
func encode(first byte, header, body any) ([]byte, error) {
	head, err := json.Marshal(header)
	if err != nil {
		return nil, err
	}
	rest, err := json.Marshal(body)
	return slices.Concat([]byte{first}, head, []byte{'\n'}, rest), err
}

// decode reads the header of a message, and returns a copy of its body.
func decode(data []byte, header any) (body []byte, err error) {
	head, body, _ := bytes.Cut(data, []byte{'\n'})
	return bytes.Clone(body), json.Unmarshal(head, header)
}

// Peers is one node's end of the calls between nodes. Its methods may be called from any goroutine.
type Peers struct {
	ctx  context.Context
	self string
	// send hands a payload to the link to a node. It may fail with link.ErrFull.
	send     func(to string, payload []byte) error
	log      *slog.Logger
	handlers map[string]handler
	group    sync.WaitGroup

	mu     sync.Mutex
	lastID uint64
	// asked holds the channels of the calls that await their responses.
	asked map[callID]chan received
	// inProgress counts the calls being served.
	inProgress map[Class]int
	// cancels holds the cancel functions of the calls being served that are not Quick.
	cancels map[callID]context.CancelFunc
}

// callID names a call by the node at its other end, and the ID that the caller has chosen.
type callID struct {
	node string
	id   uint64
}

// received is a response that has arrived.
type received struct {
	responseHeader
	body []byte
}

// NewPeers returns the end of the node named self. All its calls end with ctx.
func NewPeers(ctx context.Context, self string, send func(to string, payload []byte) error, log *slog.Logger) *Peers {
	return &Peers{
		ctx: ctx, self: self, send: send, log: log,
		// The IDs start at a new number, so that a late response to this node's previous process
		// matches no request.
		lastID:     uint64(time.Now().UnixNano()),
		handlers:   map[string]handler{},
		asked:      map[callID]chan received{},
		inProgress: map[Class]int{},
		cancels:    map[callID]context.CancelFunc{},
	}
}

// ask sends a request to another node, and returns the body of its response.
func (p *Peers) ask(ctx context.Context, node, name string, class Class, request any) ([]byte, error) {
	response := make(chan received, 1)
	p.mu.Lock()
	p.lastID++
	call := callID{node, p.lastID}
	p.asked[call] = response
	p.mu.Unlock()
	defer func() {
		p.mu.Lock()
		delete(p.asked, call)
		p.mu.Unlock()
	}()
	if err := p.sendRequest(ctx, node, requestHeader{ID: call.id, Ask: name}, request); err != nil {
		return nil, api.Errorf(api.Unavailable, "cannot query node %s: %v", node, err)
	}
	select {
	case r := <-response:
		if r.Error != "" {
			return nil, &api.Error{Kind: r.Kind, Text: r.Error}
		}
		return r.body, nil
	case <-p.ctx.Done():
		return nil, api.Errorf(api.Unavailable, "this node is shutting down; try another node")
	case <-ctx.Done():
		if class != Quick {
			// The error is ignored: if the cancellation cannot be sent, as on a full link, the
			// call runs to its end and its answer is dropped.
			_ = p.sendRequest(ctx, node, requestHeader{ID: call.id, Cancel: true}, nil)
		}
		return nil, api.Errorf(api.Unavailable, "node %s is not responding; check its state with simnode nodes", node)
	}
}

func (p *Peers) sendRequest(ctx context.Context, node string, header requestHeader, request any) error {
	payload, err := encode(nodeloop.KindQuestion, header, request)
	if err != nil {
		return err
	}
	if size := len(payload) - 1; size > MaxRequestBytes {
		return fmt.Errorf("the request has %d bytes and the limit is %d", size, MaxRequestBytes)
	}
	return p.Deliver(ctx, node, payload)
}

// Deliver sends any payload to a node, waiting while the link is full.
func (p *Peers) Deliver(ctx context.Context, node string, payload []byte) error {
	for {
		err := p.send(node, payload)
		if !errors.Is(err, link.ErrFull) || wait.Sleep(ctx, 2*time.Millisecond) != nil {
			return err
		}
	}
}

// Receive handles a request or response, given as the first byte of its payload and the rest. It
// does not block.
func (p *Peers) Receive(from string, first byte, data []byte) error {
	if first == nodeloop.KindAnswer {
		return p.receiveResponse(from, data)
	}
	return p.receiveRequest(from, data)
}

func (p *Peers) receiveResponse(from string, data []byte) error {
	if len(data) > maxResponseBytes {
		return fmt.Errorf("response of %d bytes: the limit is %d", len(data), maxResponseBytes)
	}
	var header responseHeader
	body, err := decode(data, &header)
	if err != nil {
		return fmt.Errorf("malformed response: %w", err)
	}
	call := callID{from, header.ID}
	p.mu.Lock()
	defer p.mu.Unlock()
	if response, ok := p.asked[call]; ok {
		response <- received{header, body}
		delete(p.asked, call)
	}
	return nil
}

func (p *Peers) receiveRequest(from string, data []byte) error {
	if len(data) > MaxRequestBytes {
		return fmt.Errorf("request of %d bytes: the limit is %d", len(data), MaxRequestBytes)
	}
	var header requestHeader
	body, err := decode(data, &header)
	if err != nil {
		return fmt.Errorf("malformed request: %w", err)
	}
	call := callID{from, header.ID}
	h := p.handlerOf(header.Ask)
	p.mu.Lock()
	defer p.mu.Unlock()
	switch cancel := p.cancels[call]; {
	case header.Cancel && cancel != nil:
		cancel()
	case header.Cancel, cancel != nil: // the call has ended, or is being served already
	case p.inProgress[h.class] < h.class.limit():
		p.start(call, h, body)
	case h.class == Quick:
		return fmt.Errorf("request %q dropped: %d are already in progress", header.Ask, Quick.limit())
	default:
		busy := api.Errorf(api.Unavailable, "the coordinator is busy with other calls; try again in a moment")
		p.group.Go(func() { p.respond(call, nil, busy) })
	}
	return nil
}

// handlerOf returns the handler of a kind of call, or one that refuses the call.
func (p *Peers) handlerOf(name string) handler {
	if h, ok := p.handlers[name]; ok {
		return h
	}
	return handler{remote: func(context.Context, []byte) (any, error) { return nil, p.unsupported(name) }}
}

func (p *Peers) unsupported(name string) error {
	return api.Errorf(api.Invalid, "node %s does not support request %q: it may be running another version", p.self, name)
}

// start serves a call on a goroutine of its own. p.mu must be held.
func (p *Peers) start(call callID, h handler, request []byte) {
	ctx, cancel := context.WithTimeout(p.ctx, h.class.timeout())
	p.inProgress[h.class]++
	if h.class != Quick {
		p.cancels[call] = cancel
	}
	p.group.Go(func() {
		defer cancel()
		response, err := h.remote(ctx, request)
		p.respond(call, response, err)
		p.mu.Lock()
		defer p.mu.Unlock()
		p.inProgress[h.class]--
		delete(p.cancels, call)
	})
}

// respond sends the response to a call, or the failure if there is one. A response that is too
// large or cannot be encoded is replaced by an error. A failure to send is only logged.
func (p *Peers) respond(call callID, response any, failure error) {
	header := responseHeader{ID: call.id}
	if failure != nil {
		response = nil
		header.Error = failure.Error()
		header.Kind = api.Unavailable
		if told, ok := errors.AsType[*api.Error](failure); ok {
			header.Kind = told.Kind
		}
	}
	payload, err := encode(nodeloop.KindAnswer, header, response)
	if size := len(payload) - 1; size > maxResponseBytes {
		err = fmt.Errorf("it has %d bytes and the limit is %d", size, maxResponseBytes)
	}
	if err != nil {
		p.respond(call, nil, api.Errorf(api.Conflict, "the response cannot be sent to another node: %v", err))
		return
	}
	ctx, cancel := context.WithTimeout(p.ctx, Timeout)
	defer cancel()
	if err := p.Deliver(ctx, call.node, payload); err != nil {
		p.log.Debug("cannot send response", "to", call.node, "error", err)
	}
}

// CancelFrom cancels the calls that wait on behalf of a node whose process has ended.
func (p *Peers) CancelFrom(node string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for call, cancel := range p.cancels {
		if call.node == node {
			cancel()
		}
	}
}

// Wait waits for the calls being served. The context passed to NewPeers must be done.
func (p *Peers) Wait() { p.group.Wait() }
