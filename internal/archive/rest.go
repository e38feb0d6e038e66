//go:build !nocloud

package archive

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/aws/smithy-go/encoding/httpbinding"
)

// rest sends HTTP requests to an object store. The store's dialect sets the first four fields, and
// may replace others.
type rest struct {
	// base is the URL to which a slash and a key are appended.
	base string
	// special matches the bytes of a key that are escaped.
	special func(byte) bool
	// authorize adds credentials to a request with the given body. It may be nil.
	authorize func(r *http.Request, body []byte) error
	// explain adds advice to an error, and changes the error's status to the status that the store
	// interface promises.
	explain func(*storeError) *storeError

	// pipeline, if set, gets each request first, and passes it on to send.
	pipeline     http.RoundTripper
	send         func(*http.Request) (*http.Response, error)
	transport    *http.Transport
	stallTimeout time.Duration
}

func newREST(stallTimeout time.Duration) *rest {
	t := &http.Transport{Proxy: http.ProxyFromEnvironment, IdleConnTimeout: 90 * time.Second}
	avoidDeadConnections(t)
	return &rest{send: t.RoundTrip, transport: t, stallTimeout: stallTimeout}
}

// fields are the headers of a request, or the parameters of its URL. Empty ones are not sent.
type fields map[string]string

type request struct {
	method, url   string
	query, header fields
	body          []byte
}

// onlyIf returns value if wanted is true. Otherwise it returns "", which leaves the field out.
func onlyIf(wanted bool, value string) string {
	if wanted {
		return value
	}
	return ""
}

// start sends a request, and returns the response if it is a success. The caller must close its
// body.
func (c *rest) start(ctx context.Context, q request) (*http.Response, error) {
	w := c.startWatch(ctx)
	response, err := c.roundTrip(w, q)
	w.timer.Stop()
	if err != nil {
		defer w.end()
		return nil, w.failure(err)
	}
	response.Body = responseBody{response.Body, w}
	// Google acknowledges a part with the status 308.
	acknowledged := response.StatusCode == http.StatusPermanentRedirect &&
		q.header["Content-Range"] != ""
	if response.StatusCode/100 == 2 || acknowledged {
		return response, nil
	}
	body, _ := readBody(response) // the status is enough
	return nil, c.explain(refusal(response.StatusCode, response.Header, body))
}

func (c *rest) roundTrip(w *watch, q request) (*http.Response, error) {
	r, err := http.NewRequestWithContext(w.ctx, q.method, q.url, nil)
	if err != nil {
		return nil, newStoreError(err)
	}
	query := r.URL.Query()
	for name, value := range q.query {
		if value != "" {
			query.Set(name, value)
		}
	}
	r.URL.RawQuery = strings.ReplaceAll(query.Encode(), "+", "%20")
	for name, value := range q.header {
		if value != "" {
			r.Header.Set(name, value)
		}
	}
	r.ContentLength = int64(len(q.body))
	if r.ContentLength > 0 {
		r.GetBody = func() (io.ReadCloser, error) {
			return io.NopCloser(requestBody{bytes.NewReader(q.body), w}), nil
		}
		r.Body, _ = r.GetBody()
	}
	if c.authorize != nil {
		if err := c.authorize(r, q.body); err != nil {
			return nil, err
		}
	}
	// Set this header after signing, since Google's front end and some proxies rewrite it.
	r.Header.Set("Accept-Encoding", "identity")
	if r.ContentLength > 0 {
		ctx, stop := w.followUpload(r.ContentLength)
		defer stop()
		r = r.WithContext(ctx)
	}
	if c.pipeline != nil {
		return c.pipeline.RoundTrip(r)
	}
	return c.send(r)
}

// maxAnswer is the limit on a response that is not an object, in bytes. A page of a listing has
// about 1 MB.
const maxAnswer = 64 << 20

func readBody(response *http.Response) ([]byte, error) {
	defer response.Body.Close()
	return io.ReadAll(io.LimitReader(response.Body, maxAnswer))
}

// call sends a request, and returns the response and its whole body.
func (c *rest) call(ctx context.Context, q request) (*http.Response, []byte, error) {
	response, err := c.start(ctx, q)
	if err != nil {
		return nil, nil, err
	}
	body, err := readBody(response)
	switch {
	case err != nil:
		return nil, nil, err
	case holdsError(body): // S3 may send the status 200 before it knows the outcome
		return nil, nil, c.explain(refusal(http.StatusInternalServerError, response.Header, body))
	}
	return response, body, nil
}

// do sends a request for which only success or failure matters.
func (c *rest) do(ctx context.Context, q request) error {
	_, body, err := c.call(ctx, q)
	if strings.EqualFold(rootElement(body), "html") {
		return garbled("it is a web page")
	}
	return err
}

// decode sends a request, and unmarshals the response.
func (c *rest) decode(
	ctx context.Context, q request, unmarshal func([]byte, any) error, answer any,
) error {
	_, body, err := c.call(ctx, q)
	if err != nil {
		return err
	}
	if err := unmarshal(body, answer); err != nil {
		return garbled("its %d bytes cannot be decoded: %v", len(body), err)
	}
	return nil
}

// objectURL returns the address of an object in S3 or Azure.
func (c *rest) objectURL(key string) string {
	return c.base + "/" + httpbinding.EscapePath(c.escape(key), false)
}

func (c *rest) head(ctx context.Context, key string) error {
	return c.do(ctx, request{method: http.MethodHead, url: c.objectURL(key)})
}

func (c *rest) delete(ctx context.Context, key string) error {
	return c.do(ctx, request{method: http.MethodDelete, url: c.objectURL(key)})
}

func (c *rest) close() error {
	c.transport.CloseIdleConnections()
	return nil
}

// escapeSequence matches a character in the form __0xHEX__, whose number has up to 31 bits.
var escapeSequence = regexp.MustCompile(`__0x[+-]?0*[0-7]?[[:xdigit:]]{1,7}__`)

// escape returns the object name for a key. It escapes the special bytes, the slash of "../", and
// anything that looks like an escape sequence. The result must match the name that gocloud.dev
// would choose, because existing archives use gocloud.dev's names.
func (c *rest) escape(key string) (name string) {
	for i := len(key) - 1; i >= 0; i-- {
		name = key[i:i+1] + name
		mistakable := strings.HasPrefix(name, "__0x") &&
			strings.HasPrefix(name, cmp.Or(escapeSequence.FindString(name), "none"))
		if mistakable || c.special(key[i]) || strings.HasSuffix(key[:i+1], "../") {
			name = fmt.Sprintf("__%#x__", key[i]) + name[1:]
		}
	}
	return name
}

// unescape returns the key of an object's name.
func unescape(name string) string {
	return escapeSequence.ReplaceAllStringFunc(name, func(sequence string) string {
		r, _ := strconv.ParseInt(sequence[len("__0x"):len(sequence)-len("__")], 16, 32)
		return string(rune(r))
	})
}

// listedObject is an entry of a listing, whose name is still escaped.
type listedObject = struct {
	Name string
	Size int64
}

// unescapedPage returns a page with keys in place of the store's names.
func unescapedPage(objects []listedObject, dirs []string, next string) page {
	p := page{next: next}
	for _, o := range objects {
		p.objects = append(p.objects, object{unescape(o.Name), o.Size})
	}
	for _, dir := range dirs {
		p.dirs = append(p.dirs, unescape(dir))
	}
	return p
}
