//go:build !nocloud

package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"
)

const defaultStallTimeout = 20 * time.Second

// operation is one attempt at a call to an object store, with all the requests that its SDK makes
// for it. It is cancelled if no byte of their bodies moves for the bucket's stallTimeout. Only time
// within await counts, so a caller may take as long as it likes to produce or consume the data.
type operation struct {
	// ctx carries the operation to the HTTP client.
	ctx    context.Context
	cancel context.CancelCauseFunc
	bucket *cloudBucket

	mu sync.Mutex
	// timer cancels ctx. It runs while waiting is set, and is nil if there is no limit.
	timer   *time.Timer
	waiting bool
	// withheld is an error that was kept from the SDK, and that await returns.
	withheld error
}

type operationKey struct{}

// operationOf returns the operation that a request belongs to, or nil.
func operationOf(ctx context.Context) *operation {
	op, _ := ctx.Value(operationKey{}).(*operation)
	return op
}

// start starts an operation. The caller must end it.
func (b *cloudBucket) start(ctx context.Context) *operation {
	op := &operation{bucket: b}
	op.ctx, op.cancel = context.WithCancelCause(context.WithValue(ctx, operationKey{}, op))
	return op
}

// do calls f in an operation, and in further ones as retry decides.
func (b *cloudBucket) do(ctx context.Context, f func(*operation) error) error {
	return retry(ctx, func() error {
		op := b.start(ctx)
		defer op.end()
		return op.await(func() error { return f(op) })
	})
}

func (op *operation) end() { op.cancel(nil) }

// await calls f, which waits for the store, and classifies its error. io.EOF stays as it is.
func (op *operation) await(f func() error) error {
	op.setWaiting(true)
	err := f()
	op.setWaiting(false)
	op.mu.Lock()
	if op.withheld != nil {
		err = op.withheld
	}
	op.mu.Unlock()
	switch {
	case err == nil || err == io.EOF:
		return err
	case errors.Is(context.Cause(op.ctx), ErrStalled):
		return &storeError{
			advice: "the store has stopped responding; check it and the network, or raise stall_timeout in the URL",
			text:   fmt.Sprintf("no data moved for %v", op.bucket.stallTimeout), err: ErrStalled,
		}
	case op.ctx.Err() != nil: // an SDK may report it in words only
		return op.ctx.Err()
	}
	return op.bucket.classify(err)
}

func (op *operation) setWaiting(waiting bool) {
	op.mu.Lock()
	defer op.mu.Unlock()
	switch limit := op.bucket.stallTimeout; {
	case limit == 0:
		return
	case !waiting:
		op.timer.Stop()
	case op.timer == nil:
		op.timer = time.AfterFunc(limit, func() { op.cancel(ErrStalled) })
	default:
		op.timer.Reset(limit)
	}
	op.waiting = waiting
}

// moved notes progress.
func (op *operation) moved() {
	op.mu.Lock()
	defer op.mu.Unlock()
	if op.waiting {
		op.timer.Reset(op.bucket.stallTimeout)
	}
}

// withhold makes the operation fail with err, whatever the SDK returns.
func (op *operation) withhold(err error) {
	op.mu.Lock()
	defer op.mu.Unlock()
	op.withheld = err
}

// roundTripper is a function as an http.RoundTripper, and as the HTTP client of an SDK.
type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func (f roundTripper) Do(r *http.Request) (*http.Response, error) { return f(r) }

// watch returns a roundTripper that sends requests with send, and tells their operations of
// progress. Headers are no progress: an SDK may ask for ever for a body that never comes.
func watch(send roundTripper) roundTripper {
	return func(r *http.Request) (*http.Response, error) {
		op := operationOf(r.Context())
		if op == nil {
			return send(r)
		}
		if r.Body != nil && r.Body != http.NoBody {
			r = r.Clone(r.Context())
			r.Body = watchedBody{r.Body, op}
			if again := r.GetBody; again != nil {
				r.GetBody = func() (io.ReadCloser, error) {
					body, err := again()
					return watchedBody{body, op}, err
				}
			}
		}
		response, err := send(r)
		if err == nil {
			response.Body = watchedBody{response.Body, op}
		}
		return response, err
	}
}

type watchedBody struct {
	io.ReadCloser
	op *operation
}

func (b watchedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if n > 0 {
		b.op.moved()
	}
	return n, err
}

func newTransport() *http.Transport {
	t := &http.Transport{Proxy: http.ProxyFromEnvironment, IdleConnTimeout: 90 * time.Second}
	avoidDeadConnections(t)
	return t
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
	t.MaxIdleConnsPerHost = stallAttempts - 1
}
