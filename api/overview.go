package api

import "net/http"

const (
	// pathOverview is served only by a node of a cluster. It needs role Read.
	pathOverview = "/overview"
	// pathSweepOverview is served like pathOverview.
	pathSweepOverview = pathOverview + "/sweep"
	// maxOverviewNodes limits the nodes that one request makes the backend query.
	maxOverviewNodes = 100
)

func (s *Server) overviewRoute(mux *http.ServeMux) {
	backend := s.config.Cluster
	if backend == nil {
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

// sendOverview responds with what the backend has returned.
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
