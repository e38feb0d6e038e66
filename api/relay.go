package api

import (
	"context"
	"encoding/json"
	"net/http"
)

const relayCall = "/relay"

// Relayer is implemented by the Backend of a node. The process that has started the nodes of a
// local run answers the participants itself, and reaches the job through Relay. The calls are
// private to the engine and pass no checks of inputs, so any other node must refuse them.
type Relayer interface {
	Relay(ctx context.Context, job string, call []byte) (answer any, err error)
}

func (s *Server) relay(w http.ResponseWriter, r *http.Request) {
	b, ok := s.config.Backend.(Relayer)
	if !ok {
		plain(w, http.StatusNotFound, "this server is not a node of a local run")
		return
	}
	var call json.RawMessage
	if !decodeBody(w, r, &call) {
		return
	}
	ctx, cancel := s.streaming(r.Context())
	defer cancel()
	answer, err := b.Relay(ctx, r.PathValue("job"), call)
	s.answer(ctx, w, "Relay", answer, err)
}

// Relay makes a call of a Relayer, and decodes the result into answer.
func (c *Client) Relay(ctx context.Context, job string, call, answer any) error {
	return c.post(ctx, job, relayCall, call, answer)
}
