//go:build unix

package client

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/usage"
)

// guarded is an API server that accepts one token, and echoes the body of a request.
type guarded struct {
	*Client
	kubeconfig string
	requests   atomic.Int32
	said       chan string
}

// newGuarded uses TLS, without which client-go sends no credentials. user is YAML.
func newGuarded(t *testing.T, token, user string) *guarded {
	g := &guarded{kubeconfig: filepath.Join(t.TempDir(), "config"), said: make(chan string, 10)}
	web := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		g.requests.Add(1)
		body, _ := io.ReadAll(r.Body)
		if r.Header.Get("Authorization") != "Bearer "+token {
			w.WriteHeader(http.StatusUnauthorized)
		}
		_, _ = w.Write(body)
	}))
	t.Cleanup(web.Close)
	text := `{current-context: a, clusters: [{name: c, cluster: {server: "` + web.URL + `", insecure-skip-tls-verify: true}}],
  contexts: [{name: a, context: {cluster: c, user: u}}], users: [{name: u, user: ` + user + `}]}`
	err := os.WriteFile(g.kubeconfig, []byte(text), 0o600)
	if err == nil {
		g.Client, err = Open(Options{Kubeconfig: g.kubeconfig, Notify: func(line string) { g.said <- line }})
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(g.Close)
	return g
}

func (g *guarded) call(ctx context.Context) error {
	var echo string
	if err := g.do(ctx, g.request("POST", jobs()), "body", &echo); err != nil || echo == "body" {
		return err
	}
	return fmt.Errorf("the server got %q", echo)
}

// plugin returns a user whose plugin is a shell script. It runs in dir, and can call "give TOKEN".
func plugin(dir, script string) string {
	const give = `give() { echo '{"apiVersion": "client.authentication.k8s.io/v1", "kind": "ExecCredential", "status": {"token": "'$1'"}}'; }`
	return command("sh", fmt.Sprintf("args: [-c, %q]", give+"; cd '"+dir+"'; "+script))
}

func command(name, more string) string {
	return fmt.Sprintf(`{exec: {apiVersion: client.authentication.k8s.io/v1, interactiveMode: Never, command: %q, %s}}`, name, more)
}

func touch(t *testing.T, dir, name string) {
	if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
		t.Error(err)
	}
}

func TestLoginMayTakeLongerThanARequest(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	dir := t.TempDir()
	g := newGuarded(t, "good", plugin(dir, "until [ -e go ]; do sleep 0.1; done; give good"))
	g.requestTimeout, g.silence = 3*time.Second, 4*time.Second
	ctx, cancel := context.WithCancel(t.Context())
	interrupted, done := make(chan error), make(chan error)
	go func() { interrupted <- g.call(ctx) }()
	go func() { done <- g.call(t.Context()) }()
	if said := <-g.said; said != "waiting for the kubeconfig's plugin sh to log in" {
		t.Errorf("said %q", said)
	}
	cancel()
	if err := <-interrupted; !errors.Is(err, context.Canceled) {
		t.Errorf("interrupted: %v", err)
	}
	touch(t, dir, "go")
	if err := <-done; err != nil {
		t.Error(err)
	}
}

func TestRequestsTimeOut(t *testing.T) {
	s := newServer(t)
	s.requestTimeout = 10 * time.Millisecond
	s.before = func(_ http.ResponseWriter, r *http.Request, _ string) bool { <-r.Context().Done(); return true }
	if err := s.get(t.Context(), jobs(), "town", nil); !errors.As(err, new(*UnreachableError)) ||
		!strings.Contains(err.Error(), "no response within 10ms") {
		t.Error(err)
	}
}

//simnode:race kubernetes
func TestOneRetryAfterA401(t *testing.T) {
	g := newGuarded(t, "good", plugin(t.TempDir(), "if [ -e asked ]; then give good; else touch asked; give revoked; fi"))
	if err := g.call(t.Context()); err != nil || g.requests.Load() != 2 {
		t.Errorf("%d requests: %v", g.requests.Load(), err)
	}
	g = newGuarded(t, "good", plugin(t.TempDir(), "give revoked"))
	if wantRefusal(t, g.call(t.Context()), "log in again"); g.requests.Load() != 2 {
		t.Errorf("%d requests", g.requests.Load())
	}
}

func TestAwaitOutlastsALoginThatFailsForAWhile(t *testing.T) {
	g := newGuarded(t, "good", plugin(t.TempDir(), "[ -e asked ] || { touch asked; exit 1; }; give good"))
	g.poll, g.silence = time.Millisecond, time.Hour
	if err := g.await(t.Context(), func() (bool, error) { err := g.call(t.Context()); return err == nil, err }); err != nil {
		t.Fatal(err)
	}
	if said := <-g.said; !strings.HasPrefix(said, "the login cannot be renewed") {
		t.Errorf("said %q", said)
	}
}

func idToken(expires time.Time) string {
	return "h." + base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, `{"exp": %d}`, expires.Unix())) + ".s"
}

// issuer serves OIDC, and gives token for the refresh token "valid".
func issuer(t *testing.T, token string) *httptest.Server {
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch {
		case r.URL.Path == "/.well-known/openid-configuration":
			fmt.Fprintf(w, `{"token_endpoint": "http://%s/token"}`, r.Host)
		case r.FormValue("refresh_token") == "valid":
			fmt.Fprintf(w, `{"access_token": "a", "refresh_token": "rotated", "id_token": %q}`, token)
		default:
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprint(w, `{"error": "invalid_grant"}`)
		}
	}))
	t.Cleanup(web.Close)
	return web
}

// oidcUser has an ID token that has expired.
func oidcUser(issuer, refresh string) string {
	return fmt.Sprintf(`{auth-provider: {name: oidc, config: {idp-issuer-url: %q, client-id: %q, id-token: %q, refresh-token: %q}}}`,
		issuer, fmt.Sprint(time.Now().UnixNano()), idToken(time.Unix(1, 0)), refresh) // client-go caches by these
}

//simnode:race kubernetes
func TestOIDCTokensAreRenewedAndSaved(t *testing.T) {
	token := idToken(time.Now().Add(time.Hour))
	g := newGuarded(t, token, oidcUser(issuer(t, token).URL, "valid"))
	if err := g.call(t.Context()); err != nil {
		t.Fatal(err)
	}
	if text, _ := os.ReadFile(g.kubeconfig); !strings.Contains(string(text), token) || !strings.Contains(string(text), "rotated") {
		t.Errorf("the kubeconfig lacks the new tokens:\n%s", text)
	}
}

//simnode:race kubernetes
func TestFailedLoginsAreNotBlamedOnTheServer(t *testing.T) {
	dir, broken := t.TempDir(), httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer broken.Close()
	for user, want := range map[string]string{
		command("no-such-plugin", `installHint: "Get it\nthere"`): "plugin no-such-plugin: it is not installed; install it, or choose another --context. Get it there",
		command(filepath.Join(dir, "gone"), ""):                   "it is not installed",
		plugin(dir, "exit 255"):                                   "failed with exit code 255; log in again",
		plugin(dir, "echo s3cret"):                                "its output is not an ExecCredential",
		oidcUser(issuer(t, "").URL, "s3cret"):                     `"invalid_grant"; log in again`,
		oidcUser(issuer(t, "").URL, ""):                           "refresh-token; log in again",
		oidcUser(broken.URL, "s3cret"):                            "idp-issuer-url",
		`{token: s3cret}`:                                         "log in again",
	} {
		err := newGuarded(t, "good", user).call(t.Context())
		if wantRefusal(t, err, want); slices.ContainsFunc([]string{"cannot reach", "s3cret", "\n"}, func(text string) bool { return strings.Contains(fmt.Sprint(err), text) }) {
			t.Error(err)
		}
	}
}

//simnode:race kubernetes
func TestRefusedCertificateIsNoOutage(t *testing.T) {
	web := httptest.NewUnstartedServer(nil)
	web.TLS, web.Config.ErrorLog = &tls.Config{ClientAuth: tls.RequireAnyClientCert}, log.New(io.Discard, "", 0)
	web.StartTLS()
	defer web.Close()
	conn, err := tls.Dial("tcp", web.Listener.Addr().String(), web.Client().Transport.(*http.Transport).TLSClientConfig)
	if err == nil {
		defer conn.Close()
		_, err = conn.Read(make([]byte, 1))
	}
	if err := newServer(t).classify(t.Context(), err); !usage.Is(err) || errors.As(err, new(*net.OpError)) {
		t.Error(err)
	}
}
