package api

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/simnode/simnode/internal/base/version"
)

//simnode:race
func TestANodeOfAnEarlierReleaseIsOnlyRead(t *testing.T) {
	for number, isRefused := range map[string]bool{"": true, "1.2.9": true, version.Number: false, "10.0.0": false} {
		f := newFake()
		s := New(openConfig(f))
		defer s.close()
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != pathReady {
				s.Handler().ServeHTTP(w, r)
				return
			}
			w.Header().Set(versionHeader, number)
			plain(w, http.StatusOK, isReady)
		}))
		defer server.Close()
		c := newTestClient(t, ClientOptions{Address: server.URL})
		if _, _, err := c.Status(t.Context(), ""); err != nil {
			t.Errorf("status of version %q: %v", number, err)
		}
		_, err := c.Submit(t.Context(), Submission{From: "run", MaxNodes: 2})
		if !isRefused {
			if err != nil || f.got[0].MaxNodes != 2 {
				t.Errorf("version %q: %v, %+v", number, err, f.got)
			}
			continue
		}
		mustSay(t, err, "runs an earlier release", "upgrade the cluster")
		mustSay(t, c.Remove(t.Context(), "a", func(string) {}), "runs an earlier release")
		if len(f.got) > 0 {
			t.Errorf("version %q has got a job: %+v", number, f.got)
		}
	}
}
