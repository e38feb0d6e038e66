package api

import (
	"context"
	"net/http"
)

const (
	// pathOverview is served only if the backend is an overviewer. It needs role Read.
	pathOverview = "/overview"
	// pathSweepOverview is served like pathOverview.
	pathSweepOverview = pathOverview + "/sweep"
	// maxOverviewNodes limits the nodes that one request makes the backend query.
	maxOverviewNodes = 100
)

// overviewer is a Backend that has details for the page's overview of a cluster, beyond the answers
// to Status and Nodes.
type overviewer interface {
	// Overview returns JSON with the details of a job, which may be "", and of the named nodes.
	Overview(ctx context.Context, job string, nodes []string) ([]byte, error)
	// SweepOverview returns JSON with the table of decision of a sweep that has ended.
	SweepOverview(ctx context.Context, job string) ([]byte, error)
}

func (s *Server) overviewRoute(mux *http.ServeMux) {
	backend, ok := s.config.Backend.(overviewer)
	if !ok {
		return
	}
	s.rules[pathOverview] = Read
	mux.HandleFunc("GET "+pathOverview, func(w http.ResponseWriter, r *http.Request) {
		query := r.URL.Query()
		nodes := query["node"]
		if len(nodes) > maxOverviewNodes {
			err := Errorf(Invalid, "%d nodes requested; ask for at most %d at a time",
				len(nodes), maxOverviewNodes)
			s.plainError(r.Context(), w, "overview", err)
			return
		}
		data, err := backend.Overview(r.Context(), query.Get("job"), nodes)
		s.sendOverview(w, r, data, err)
	})
	s.rules[pathSweepOverview] = Read
	mux.HandleFunc("GET "+pathSweepOverview, func(w http.ResponseWriter, r *http.Request) {
		data, err := backend.SweepOverview(r.Context(), r.URL.Query().Get("job"))
		s.sendOverview(w, r, data, err)
	})
}

// sendOverview responds with what an overviewer has returned.
func (s *Server) sendOverview(w http.ResponseWriter, r *http.Request, data []byte, err error) {
	if err != nil {
		s.plainError(r.Context(), w, "overview", err)
		return
	}
	h := w.Header()
	h.Set("Content-Type", "application/json")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Cache-Control", "no-store")
	_, _ = w.Write(data) // a client that was disconnected will retry
}
