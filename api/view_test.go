package api

import (
	"errors"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/view"
)

func TestViewIsGuarded(t *testing.T) {
	config := openConfig(newFake())
	config.Access = Access{Tokens: testTokens(t)}
	_, address := serve(t, config)
	for _, c := range []struct {
		method, path, token, site string
		want                      int
	}{
		{"GET", "/", "", "", 200},
		{"GET", "/assets/none.js", "", "", 404},
		{"GET", "/jobs/job-1/view/state", "", "", 401},
		{"GET", "/jobs/job-1/view/state", readToken, "", 200},
		{"POST", "/jobs/job-1/view/state", readToken, "", 405},
		{"POST", "/jobs/job-1/view/control", readToken, "", 403},
		{"POST", "/jobs/job-1/view/%63ontrol", readToken, "", 403},
		{"GET", "/jobs/job-1/view/control", operateToken, "", 405},
		{"POST", "/jobs/job-1/view/control", operateToken, "cross-site", 403},
		{"POST", "/jobs/job-1/view/control", operateToken, "same-origin", 200},
	} {
		var headers []string
		if c.token != "" {
			headers = append(headers, "Authorization", "Bearer "+c.token)
		}
		if c.site != "" {
			headers = append(headers, "Sec-Fetch-Site", c.site)
		}
		code, text, h := ask(t, c.method, "http://"+address+c.path, "", headers...)
		if code != c.want {
			t.Errorf("%+v: %d %s", c, code, text)
		}
		if policy := h.Get("Content-Security-Policy"); c.path == "/" && !strings.Contains(policy, "default-src 'self';") {
			t.Errorf("the page has the policy %q", policy)
		}
	}
}

//simnode:race
func TestViewClient(t *testing.T) {
	_, address := serve(t, openConfig(newFake()))
	client := newTestClient(t, ClientOptions{Address: address})
	state, err := client.Control(t.Context(), "a job/1", view.Command{Action: "step", Count: -2})
	if want := `a job/1 control {"action":"step","count":-2}`; err != nil || state.Problem != want {
		t.Errorf("%+v, %v; want %s", state, err, want)
	}
	_, err = client.View(t.Context(), "job-1", view.Call{Name: "entity", Query: "id=7"})
	if e, ok := errors.AsType[*Error](err); !ok || *e != (Error{NotFound, "no entity <b>7</b>"}) {
		t.Errorf("got %v", err)
	}
}

func TestViewClientWithoutAToken(t *testing.T) {
	config := openConfig(newFake())
	config.Access = Access{Tokens: testTokens(t)}
	_, address := serve(t, config)
	client := newTestClient(t, ClientOptions{Address: address})
	_, reading := client.View(t.Context(), "job-1", view.Call{Name: "state"})
	_, steering := client.Control(t.Context(), "job-1", view.Command{Action: "pause"})
	for _, err := range []error{reading, steering} {
		if e, ok := errors.AsType[*Error](err); !ok || e.Kind != Unauthenticated || !strings.HasPrefix(e.Text, "this request requires a token") {
			t.Errorf("got %v", err)
		}
	}
}
