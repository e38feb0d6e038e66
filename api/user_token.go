package api

import (
	"bufio"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"encoding/hex"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"time"

	"github.com/simnode/simnode/internal/formats/secret"
)

// A client without credentials sends the user's token. But any user of the machine can listen on a
// free port, such as the default one, and must not receive that token. So each new connection starts
// with a challenge, and carries the token only if the server has proved that it knows the token.

// The headers of that request, which goes to pathHealth, and of its response.
const (
	challengeHeader = "Simnode-Challenge"
	proofHeader     = "Simnode-Proof"
)

// proofOf returns the answer to a challenge. It covers the server's end of the connection, so that
// no other server can pass the challenge on.
func proofOf(token, challenge string, server net.Addr) string {
	return hex.EncodeToString(secret.Derive([]byte(token), "server", challenge, server.String()))
}

// prove answers the challenge of a request, if it has one.
func (a Access) prove(w http.ResponseWriter, r *http.Request) {
	challenge := r.Header.Get(challengeHeader)
	server, connected := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	if challenge != "" && a.UserToken != "" && connected {
		w.Header().Set(proofHeader, proofOf(a.UserToken, challenge, server))
	}
}

// provenConn is a connection to a server that knows the user's token.
type provenConn struct {
	net.Conn
	token string
}

// userTokenTransport sends the user's token on the connections that are proven.
type userTokenTransport struct {
	clearText
	dialer *net.Dialer
	// patience is the timeout of a challenge.
	patience time.Duration
}

// withUserToken takes over the dialling of a transport without TLS.
func withUserToken(next clearText, dialer *net.Dialer, patience time.Duration) *userTokenTransport {
	t := &userTokenTransport{clearText: next, dialer: dialer, patience: patience}
	next.DialContext = t.dial
	return t
}

// RoundTrip implements http.RoundTripper.
func (t *userTokenTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	header := r.Header.Clone()
	// The transport calls GotConn before each attempt to write the request.
	trace := &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) {
		header.Del("Authorization")
		if conn, ok := got.Conn.(provenConn); ok {
			header.Set("Authorization", "Bearer "+conn.token)
		}
	}}
	r = r.WithContext(httptrace.WithClientTrace(r.Context(), trace))
	r.Header = header
	return t.clearText.RoundTrip(r)
}

// dial returns a provenConn if the server is on loopback and proves itself.
func (t *userTokenTransport) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := t.dialer.DialContext(ctx, network, address)
	if err != nil || !conn.RemoteAddr().(*net.TCPAddr).IP.IsLoopback() {
		return conn, err
	}
	// The server may have created the token since the client was made, which checked the file.
	token, _ := secret.ReadToken()
	if token == "" {
		return conn, nil
	}
	proven, err := t.challenge(ctx, conn, token)
	if proven {
		return provenConn{conn, token}, nil
	}
	_ = conn.Close() // the server may have closed its end, as one that requires TLS does
	if err != nil {
		// No call has been sent, so it is safe to try another node.
		return nil, &net.OpError{Op: "dial", Net: network, Addr: conn.RemoteAddr(), Err: err}
	}
	return t.dialer.DialContext(ctx, network, address)
}

// challenge reports whether the server at the other end of conn knows the token.
func (t *userTokenTransport) challenge(ctx context.Context, conn net.Conn, token string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, t.patience)
	defer cancel()
	keepOpen := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })
	request, err := http.NewRequest(http.MethodGet, "http://"+conn.RemoteAddr().String()+pathHealth, nil)
	if err != nil {
		return false, err
	}
	challenge := rand.Text()
	request.Header.Set(challengeHeader, challenge)
	if err := request.Write(conn); err != nil {
		return false, err
	}
	response, err := http.ReadResponse(bufio.NewReader(io.LimitReader(conn, maxBody)), request)
	if err != nil {
		return false, err
	}
	want := proofOf(token, challenge, conn.RemoteAddr())
	if !hmac.Equal([]byte(response.Header.Get(proofHeader)), []byte(want)) {
		return false, nil
	}
	if err := response.Body.Close(); err != nil { // it reads the rest of the response
		return false, err
	}
	if !keepOpen() {
		return false, ctx.Err()
	}
	return true, nil
}
