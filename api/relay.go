package api

import (
	"context"
	"encoding/json"
	"net/http"
)

const relayCall = "/relay"

func (s *Server) relay(w http.ResponseWriter, r *http.Request) {
	if s.config.Cluster == nil {
		plain(w, http.StatusNotFound, "this server is not a node of a local run")
		return
	}
	var call json.RawMessage
	if !decodeBody(w, r, &call) {
		return
	}
	ctx, cancel := s.streaming(r.Context())
	defer cancel()
	answer, err := s.config.Cluster.Relay(ctx, r.PathValue("job"), call)
	s.answer(ctx, w, "Relay", answer, err)
}

// Relay calls ClusterBackend.Relay, and decodes the result into answer.
func (c *Client) Relay(ctx context.Context, job string, call, answer any) error {
	return c.post(ctx, job, relayCall, call, answer)
}
