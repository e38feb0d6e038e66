package api

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
)

//simnode:race
func TestWatchNoticesANodeThatFallsSilent(t *testing.T) {
	t.Parallel()
	f := newFake()
	f.progress <- Progress{Phase: control.Paused}
	var probes atomic.Int32
	handler := New(openConfig(f)).Handler()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == pathReady && probes.Add(1) > 1 { // the first probe finds the node well
			<-r.Context().Done()
			return
		}
		handler.ServeHTTP(w, r)
	}))
	defer server.Close()
	c := newTestClient(t, ClientOptions{Address: server.URL, Call: 3 * time.Second})
	var reasons []string
	err := c.Watch(t.Context(), "job-2", func(p Progress) error {
		if reasons = append(reasons, p.Reason); p.Reason != "" {
			return io.EOF
		}
		return nil
	})
	if err != io.EOF || len(reasons) != 2 || probes.Load() != 2 || !strings.Contains(reasons[1], "has stopped responding") {
		t.Errorf("%q, %v", reasons, err)
	}
}
