//go:build !nocloud

package archive

import (
	"bytes"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// httpClient sends the requests to an object store, and watches each one for stalls.
type httpClient struct {
	// explain adds advice to an error, and changes the error's status to the status that the store
	// interface promises. The store's dialect sets it.
	explain func(*storeError) *storeError
	// send uses transport, unless the dialect replaces it.
	send         func(*http.Request) (*http.Response, error)
	transport    *http.Transport
	stallTimeout time.Duration
}

func newHTTPClient(stallTimeout time.Duration) *httpClient {
	t := &http.Transport{Proxy: http.ProxyFromEnvironment, IdleConnTimeout: 90 * time.Second}
	avoidDeadConnections(t)
	return &httpClient{send: t.RoundTrip, transport: t, stallTimeout: stallTimeout}
}

// Do sends a request of an SDK. It copies the body, because a redirect needs the body again, and
// because the SDK may close or rewind its own while the connection still reads it.
func (c *httpClient) Do(r *http.Request) (*http.Response, error) {
	body := make([]byte, r.ContentLength)
	if len(body) > 0 {
		if _, err := io.ReadFull(r.Body, body); err != nil {
			return nil, err
		}
	}
	return c.exchange(r, body)
}

// exchange sends a request with the given body, and returns the response, whatever its status. The
// caller must close the response's body.
func (c *httpClient) exchange(r *http.Request, body []byte) (*http.Response, error) {
	w := c.startWatch(r.Context())
	response, err := c.sendWatched(w, r, body)
	w.timer.Stop()
	if err != nil {
		defer w.end()
		return nil, w.failure(err)
	}
	response.Body = responseBody{response.Body, w}
	return response, nil
}

func (c *httpClient) sendWatched(w *watch, r *http.Request, body []byte) (*http.Response, error) {
	r = r.Clone(w.ctx)
	r.Header.Set("Accept-Encoding", "identity")
	r.ContentLength = int64(len(body))
	if len(body) == 0 {
		r.Body = nil
		return c.send(r)
	}
	r.GetBody = func() (io.ReadCloser, error) {
		return io.NopCloser(requestBody{bytes.NewReader(body), w}), nil
	}
	r.Body, _ = r.GetBody()
	ctx, stop := w.followUpload(r.ContentLength)
	defer stop()
	return c.send(r.WithContext(ctx))
}

func (c *httpClient) close() error {
	c.transport.CloseIdleConnections()
	return nil
}

// maxAnswer is the limit on a response that is not an object, in bytes. A page of a listing has
// about 1 MB.
const maxAnswer = 64 << 20

func readBody(response *http.Response) ([]byte, error) {
	defer response.Body.Close()
	return io.ReadAll(io.LimitReader(response.Body, maxAnswer))
}

// encodeQuery encodes the parameters of a URL. Not every store reads a plus sign as a space.
func encodeQuery(query url.Values) string { return strings.ReplaceAll(query.Encode(), "+", "%20") }

// onlyIf returns value if wanted is true. Otherwise it returns "", which leaves the field out.
func onlyIf(wanted bool, value string) string {
	if wanted {
		return value
	}
	return ""
}

// optional returns a field for an SDK, which is left out if value is empty.
func optional(value string) *string {
	if value == "" {
		return nil
	}
	return &value
}
