//go:build !nocloud

package archive

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
)

// fields are the headers of a request, or the parameters of its URL. Empty ones are not sent.
type fields map[string]string

// request is a request to Google Cloud Storage.
type request struct {
	method, url   string
	query, header fields
	body          []byte
}

// start sends a request, and returns the response if it is a success. The caller must close its
// body.
func (s googleStore) start(ctx context.Context, q request) (*http.Response, error) {
	r, err := http.NewRequestWithContext(ctx, q.method, q.url, nil)
	if err != nil {
		return nil, newStoreError(err)
	}
	query := r.URL.Query()
	for name, value := range q.query {
		if value != "" {
			query.Set(name, value)
		}
	}
	r.URL.RawQuery = encodeQuery(query)
	for name, value := range q.header {
		if value != "" {
			r.Header.Set(name, value)
		}
	}
	if err := s.authorize(r); err != nil {
		return nil, err
	}
	response, err := s.exchange(r, q.body)
	if err != nil {
		return nil, err
	}
	// Google acknowledges a part with the status 308.
	acknowledged := response.StatusCode == http.StatusPermanentRedirect &&
		q.header["Content-Range"] != ""
	if response.StatusCode/100 == 2 || acknowledged {
		return response, nil
	}
	body, _ := readBody(response) // the status is enough
	return nil, s.explain(refusal(response.StatusCode, response.Header, body))
}

// authorize adds a token to a request, unless the store is used anonymously.
func (s googleStore) authorize(r *http.Request) error {
	if s.login == nil {
		return nil
	}
	w := s.startWatch(r.Context())
	defer w.end()
	token, err := s.login.token(w.ctx)
	if err != nil {
		return w.failure(err)
	}
	r.Header.Set("Authorization", "Bearer "+token)
	return nil
}

// call sends a request, and returns the response and its whole body.
func (s googleStore) call(ctx context.Context, q request) (*http.Response, []byte, error) {
	response, err := s.start(ctx, q)
	if err != nil {
		return nil, nil, err
	}
	body, err := readBody(response)
	switch {
	case err != nil:
		return nil, nil, err
	case holdsError(body):
		return nil, nil, s.explain(refusal(http.StatusInternalServerError, response.Header, body))
	}
	return response, body, nil
}

// do sends a request for which only success or failure matters.
func (s googleStore) do(ctx context.Context, q request) error {
	_, body, err := s.call(ctx, q)
	if strings.EqualFold(rootElement(body), "html") {
		return garbled("it is a web page")
	}
	return err
}

// decode sends a request, and unmarshals the response.
func (s googleStore) decode(ctx context.Context, q request, answer any) error {
	_, body, err := s.call(ctx, q)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(body, answer); err != nil {
		return garbled("its %d bytes cannot be decoded: %v", len(body), err)
	}
	return nil
}
