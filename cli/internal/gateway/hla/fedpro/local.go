package fedpro

import (
	"context"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
)

// Local opens a session without a socket. Calls run on the caller's goroutine, so when one returns,
// the callbacks that it caused have arrived at all local clients.
func Local(service Service) *Client {
	l := &local{client: newClient()}
	l.client.transport = l
	l.ambassador = service.Open(l)
	return l.client
}

type local struct {
	client *Client

	mu         sync.Mutex // held while the Ambassador is used
	ambassador Ambassador // nil once it is closed
	response   *fedpb.CallResponse
}

func (l *local) Respond(response *fedpb.CallResponse) { l.response = response }

func (l *local) Callback(request *fedpb.CallbackRequest) {
	l.client.put(letter{callback: request, size: proto.Size(request)})
}

func (l *local) call(_ context.Context, request *fedpb.CallRequest) (*fedpb.CallResponse, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.client.over.Err() != nil {
		return nil, context.Cause(l.client.over)
	}
	l.ambassador.Call(request)
	if l.response == nil {
		return new(fedpb.CallResponse), nil
	}
	return l.response, nil
}

func (l *local) taken(uint32) {}

func (l *local) close(orderly bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ambassador == nil {
		return
	}
	lost := ""
	if err := context.Cause(l.client.over); err != nil {
		lost = err.Error()
	} else if !orderly {
		lost = "it broke off its session"
	}
	l.client.end(ErrClosed)
	l.ambassador.Close(lost)
	l.ambassador = nil
}
