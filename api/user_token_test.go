package api

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
)

// Another user listens on the port that the client dials, and even passes all requests on to a
// server that knows the token.
//
//simnode:race
func TestTheUsersTokenGoesOnlyToAServerThatKnowsIt(t *testing.T) {
	_, own := serve(t, openConfig(newFake()))
	if _, _, err := newTestClient(t, ClientOptions{Address: own}).Status(t.Context(), ""); err != nil {
		t.Fatalf("the user's own server: %v", err)
	}
	var requests atomic.Int32
	relay := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: own})
	relay.Transport = &http.Transport{DisableKeepAlives: true}
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		if dump, _ := httputil.DumpRequest(r, true); strings.Contains(string(dump), userToken) {
			t.Errorf("another server has received the token:\n%s", dump)
		}
		relay.ServeHTTP(w, r)
	}))
	defer other.Close()
	_, _, err := newTestClient(t, ClientOptions{Address: other.URL}).Status(t.Context(), "")
	if refusal, ok := errors.AsType[*Error](err); !ok || refusal.Kind != Unauthenticated || requests.Load() < 2 {
		t.Errorf("after %d requests: %v", requests.Load(), err)
	}
}

func TestAPrintedAddressCarriesItsToken(t *testing.T) {
	config := openConfig(newFake())
	config.Access.UserToken = "another-users-0123456789"
	_, address := serve(t, config)
	for fragment, admitted := range map[string]bool{
		"": false, "/#token=another-users-0123456789": true, "/#edit&token=another-users-0123456789": true, "/#token=wrong": false,
	} {
		_, _, err := newTestClient(t, ClientOptions{Address: "http://" + address + fragment}).Status(t.Context(), "")
		if (err == nil) != admitted {
			t.Errorf("%q: %v", fragment, err)
		}
	}
}
