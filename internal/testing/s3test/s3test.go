// Package s3test serves an S3 bucket from memory, for tests in which a store fails or is counted.
package s3test

import (
	"fmt"
	"html"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
)

// Request describes a request. The Key of a listing is its prefix.
type Request struct {
	// Method is that of HTTP, or LIST.
	Method, Key string
}

// Cost is what the bucket has served.
type Cost struct {
	Requests int
	// Read counts the bytes of all responses, and so includes listings.
	Read    int
	Written int
}

// Bucket is safe for concurrent use.
type Bucket struct {
	endpoint string

	mu      sync.Mutex
	objects map[string]string
	fault   func(Request) (status int)
	cost    Cost
}

// Start starts an empty bucket on loopback, and gives the test dummy credentials.
func Start(t *testing.T) *Bucket {
	t.Setenv("AWS_ACCESS_KEY_ID", "fake")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "fake")
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	b := &Bucket{objects: map[string]string{}}
	server := httptest.NewServer(http.HandlerFunc(b.serve))
	t.Cleanup(server.Close)
	b.endpoint = server.URL
	return b
}

// URL returns the location of a folder. Its client repeats no request, so a test does not wait.
func (b *Bucket) URL(folder string) string {
	return "s3://bucket/" + folder + "?rate_limiter_capacity=1&endpoint=" + b.endpoint
}

// Objects returns the content of each object.
func (b *Bucket) Objects() map[string]string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return maps.Clone(b.objects)
}

// SetObjects replaces all objects.
func (b *Bucket) SetObjects(objects map[string]string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.objects = maps.Clone(objects)
}

// SetFault lets fault, unless nil, refuse a request with a status other than 0. It gets one request
// at a time.
func (b *Bucket) SetFault(fault func(Request) (status int)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.fault = fault
}

// TakeCost returns the cost since its last call.
func (b *Bucket) TakeCost() Cost {
	b.mu.Lock()
	defer b.mu.Unlock()
	cost := b.cost
	b.cost = Cost{}
	return cost
}

func (b *Bucket) serve(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	b.mu.Lock()
	status, answer := b.answer(r, string(body))
	b.cost.Requests++
	b.cost.Written += len(body)
	if r.Method != http.MethodHead {
		b.cost.Read += len(answer)
	}
	b.mu.Unlock()
	w.Header().Set("Content-Length", fmt.Sprint(len(answer)))
	w.WriteHeader(status)
	_, _ = io.WriteString(w, answer) // The client may have had enough.
}

func (b *Bucket) answer(r *http.Request, body string) (status int, answer string) {
	q := Request{r.Method, strings.TrimPrefix(r.URL.Path, "/bucket/")}
	if r.URL.Query().Has("list-type") {
		q = Request{"LIST", r.URL.Query().Get("prefix")}
	}
	if b.fault != nil {
		if status := b.fault(q); status != 0 {
			return status, ""
		}
	}
	content, exists := b.objects[q.Key]
	switch {
	case q.Method == "LIST":
		return http.StatusOK, b.list(q.Key, r.URL.Query().Has("delimiter"))
	case q.Method == http.MethodPut && exists && r.Header.Get("If-None-Match") != "":
		return http.StatusPreconditionFailed, ""
	case q.Method == http.MethodPut:
		b.objects[q.Key] = body
		return http.StatusOK, ""
	case q.Method == http.MethodDelete:
		delete(b.objects, q.Key)
		return http.StatusNoContent, ""
	case exists:
		return http.StatusOK, content
	}
	return http.StatusNotFound, ""
}

func (b *Bucket) list(prefix string, isDelimited bool) string {
	var entries []string
	for key, content := range b.objects {
		below, isInside := strings.CutPrefix(key, prefix)
		folder, _, isDeeper := strings.Cut(below, "/")
		switch {
		case isInside && isDelimited && isDeeper:
			entries = append(entries, "<CommonPrefixes><Prefix>"+html.EscapeString(prefix+folder)+"/</Prefix></CommonPrefixes>")
		case isInside:
			entries = append(entries, fmt.Sprintf("<Contents><Key>%s</Key><Size>%d</Size></Contents>", html.EscapeString(key), len(content)))
		}
	}
	slices.Sort(entries)
	return "<ListBucketResult>" + strings.Join(slices.Compact(entries), "") + "</ListBucketResult>"
}
