package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	_ "k8s.io/client-go/plugin/pkg/client/auth/oidc" // auth-provider: oidc
	"k8s.io/client-go/rest"
)

// client-go gets credentials, from an exec plugin or an OIDC issuer, in the middle of a request's
// round trip. This file puts a transport on each side of that step, to tell it from the network.

// timeoutParam limits a request on the server, and in wireTransport.
const timeoutParam = "timeout"

func (c *Client) restClient() (*rest.RESTClient, error) {
	c.config.Wrap(func(next http.RoundTripper) http.RoundTripper { return wireTransport{next} })
	transport, err := rest.TransportFor(c.config)
	if err != nil {
		return nil, err
	}
	return rest.UnversionedRESTClientForConfigAndClient(c.config, &http.Client{Transport: loginTransport{transport, c, newOnce(c.notify)}})
}

// sentKey is the key of a request's *atomic.Bool that wireTransport sets.
type sentKey struct{}

// wireTransport sends requests that have their credentials.
type wireTransport struct{ next http.RoundTripper }

// WrappedRoundTripper lets Close find the connections.
func (t wireTransport) WrappedRoundTripper() http.RoundTripper { return t.next }

// RoundTrip starts the request's timeout, since a login may wait for a person.
func (t wireTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if sent, ok := r.Context().Value(sentKey{}).(*atomic.Bool); ok {
		sent.Store(true)
	}
	timeout, err := time.ParseDuration(r.URL.Query().Get(timeoutParam))
	if err != nil { // a stream
		return t.next.RoundTrip(r)
	}
	ctx, cancel := context.WithTimeoutCause(r.Context(), timeout, fmt.Errorf("no response within %v", timeout))
	response, err := t.next.RoundTrip(r.WithContext(ctx))
	if err != nil {
		if ctx.Err() != nil {
			err = context.Cause(ctx)
		}
		cancel()
		return nil, err
	}
	response.Body = cancellingBody{response.Body, cancel}
	return response, nil
}

type cancellingBody struct {
	io.ReadCloser
	cancel func()
}

func (b cancellingBody) Close() error {
	defer b.cancel()
	return b.ReadCloser.Close()
}

// loginTransport sends requests that have no credentials yet.
type loginTransport struct {
	next     http.RoundTripper
	client   *Client
	notified *once
}

// WrappedRoundTripper lets Close find the connections.
func (t loginTransport) WrappedRoundTripper() http.RoundTripper { return t.next }

// RoundTrip repeats a request once after a 401, on which client-go renews the credentials but still
// returns the refusal. The server has not acted on such a request.
func (t loginTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := t.attempt(r, r.Body)
	if err != nil || response.StatusCode != http.StatusUnauthorized {
		return response, err
	}
	body := r.Body
	if r.GetBody != nil {
		if body, err = r.GetBody(); err != nil {
			return response, nil
		}
	}
	response.Body.Close()
	return t.attempt(r, body)
}

// attempt sends a request once. client-go cannot interrupt a login, so that is left behind if the
// request is cancelled.
func (t loginTransport) attempt(r *http.Request, body io.ReadCloser) (*http.Response, error) {
	var sent atomic.Bool
	r = r.Clone(context.WithValue(r.Context(), sentKey{}, &sent))
	r.Body = body
	defer time.AfterFunc(t.client.silence, func() {
		if !sent.Load() {
			t.notified.say("", "waiting for "+loginMethod(t.client.config)+" to log in")
		}
	}).Stop()
	type result struct {
		response *http.Response
		err      error
	}
	done := make(chan result)
	go func() {
		response, err := t.next.RoundTrip(r)
		select {
		case done <- result{response, err}:
		case <-r.Context().Done():
			if err == nil {
				response.Body.Close()
			}
		}
	}()
	select {
	case <-r.Context().Done():
		return nil, r.Context().Err()
	case got := <-done:
		if got.err != nil && !sent.Load() {
			return nil, &loginError{t.client.config, got.err}
		}
		return got.response, got.err
	}
}

func loginMethod(config *rest.Config) string {
	switch {
	case config.ExecProvider != nil:
		return "the kubeconfig's plugin " + config.ExecProvider.Command
	case config.AuthProvider != nil:
		return "the kubeconfig's auth-provider " + config.AuthProvider.Name
	}
	return "the kubeconfig"
}

// loginError is returned if there are no credentials with which to send a request.
type loginError struct {
	config *rest.Config
	err    error
}

// Error goes by client-go's texts, because it wraps none of the plugin's errors.
func (e *loginError) Error() string {
	why, _, _ := strings.Cut(strings.TrimPrefix(e.err.Error(), "getting credentials: "), "\n")
	advice := "log in again, or choose another --context"
	switch plugin := e.config.ExecProvider; {
	case plugin != nil && (strings.HasSuffix(why, " not found") || strings.HasSuffix(why, "no such file or directory")):
		why, advice = "it is not installed", "install it, or choose another --context"
		if hint := strings.Fields(plugin.InstallHint); len(hint) > 0 {
			advice += ". " + strings.Join(hint, " ")
		}
	case strings.HasPrefix(why, "decoding stdout"): // the rest quotes the output, which may hold a token
		why, advice = "its output is not an ExecCredential", "check its arguments in the kubeconfig"
	case errors.As(e.err, new(*url.Error)):
		advice = "check the network and idp-issuer-url"
	}
	return fmt.Sprintf("cannot log in to %s with %s: %s; %s", e.config.Host, loginMethod(e.config), why, advice)
}

// refusesCertificate reports whether the server ended the TLS handshake because of the client's
// certificate. A proxy in front of the API server may do that instead of answering with a 401.
func refusesCertificate(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "remote error" && strings.Contains(op.Err.Error(), "certificate")
}
