package api

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

type echoOverview struct{ ClusterBackend }

func (echoOverview) Overview(_ context.Context, job string, nodes []string) ([]byte, error) {
	return json.Marshal(append(nodes, job))
}

func (echoOverview) SweepOverview(_ context.Context, job string) ([]byte, error) {
	return json.Marshal(job)
}

func TestOverviewNeedsRoleReadAndLimitsNodes(t *testing.T) {
	get := func(signedIn bool, target string) *httptest.ResponseRecorder {
		s := New(Config{Cluster: echoOverview{}, Access: Access{UserToken: userToken}})
		if role := s.rules[pathOverview]; role != Read {
			t.Errorf("the overview needs role %v", role)
		}
		w := httptest.NewRecorder()
		r := httptest.NewRequest("GET", "http://localhost/overview"+target, nil)
		if signedIn {
			r.Header.Set("Authorization", "Bearer "+userToken)
		}
		s.Handler().ServeHTTP(w, r)
		return w
	}
	if w := get(true, "?job=job-1&node=a&node=b"); w.Body.String() != `["a","b","job-1"]` {
		t.Errorf("answer: %d %s", w.Code, w.Body)
	}
	if w := get(true, "/sweep?job=job-2"); w.Body.String() != `"job-2"` {
		t.Errorf("answer about a sweep: %d %s", w.Code, w.Body)
	}
	for _, target := range []string{"", "/sweep"} {
		if w := get(false, target); w.Code != http.StatusUnauthorized {
			t.Errorf("%q without credentials: %d %s", target, w.Code, w.Body)
		}
	}
	if w := get(true, "?"+strings.Repeat("node=a&", maxOverviewNodes+1)); w.Code != http.StatusBadRequest {
		t.Errorf("too many nodes: %d %s", w.Code, w.Body)
	}
}
