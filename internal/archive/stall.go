//go:build !nocloud

package archive

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

const defaultStallTimeout = 20 * time.Second

// watch cancels a request if no byte of its body, or of its response's, moves for the stall
// timeout. Only time spent waiting for the store counts, so a caller may read as slowly as it likes.
type watch struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	timer  *time.Timer
	client *httpClient
}

// startWatch starts to wait for the store. The caller must end the watch.
func (c *httpClient) startWatch(ctx context.Context) *watch {
	w := &watch{client: c}
	w.ctx, w.cancel = context.WithCancelCause(ctx)
	w.timer = time.AfterFunc(c.stallTimeout, func() { w.cancel(ErrStalled) })
	return w
}

func (w *watch) end() {
	w.timer.Stop()
	w.cancel(nil)
}

// failure says why the request got no response, or only part of one.
func (w *watch) failure(err error) error {
	switch {
	case errors.Is(context.Cause(w.ctx), ErrStalled):
		return &storeError{
			advice: "the store has stopped responding; check it and the network, or raise stall_timeout in the URL",
			text:   fmt.Sprintf("no data moved for %v", w.client.stallTimeout), transient: true, err: ErrStalled,
		}
	case w.ctx.Err() != nil:
		return w.ctx.Err()
	case errors.As(err, new(*storeError)):
		return err
	}
	e := newStoreError(err)
	e.transient = !errors.As(err, new(credentialsError)) && !errors.As(err, new(*tls.CertificateVerificationError))
	return w.client.explain(e)
}

// requestBody restarts the timer whenever the connection takes more data.
type requestBody struct {
	data io.Reader
	*watch
}

func (b requestBody) Read(p []byte) (int, error) {
	b.timer.Reset(b.client.stallTimeout)
	return b.data.Read(p)
}

// responseBody runs the timer during each Read. Close ends the watch.
type responseBody struct {
	data io.ReadCloser
	*watch
}

func (b responseBody) Read(p []byte) (int, error) {
	b.timer.Reset(b.client.stallTimeout)
	n, err := b.data.Read(p)
	if b.timer.Stop(); err != nil && err != io.EOF {
		err = b.failure(err)
	}
	return n, err
}

func (b responseBody) Close() error {
	defer b.end()
	return b.data.Close()
}

// avoidDeadConnections makes sure that the last attempt after stalls does not use a connection that
// has died in silence. HTTP/2 would keep such a connection when a request is cancelled.
func avoidDeadConnections(t *http.Transport) {
	t.Protocols = new(http.Protocols)
	t.Protocols.SetHTTP1(true)
	t.TLSNextProto, t.ForceAttemptHTTP2 = nil, false
	if t.TLSClientConfig != nil {
		t.TLSClientConfig.NextProtos = nil
	}
	t.MaxIdleConnsPerHost = requestAttempts - 1
}
