//go:build !nocloud

package archive

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// answerFirst has handler answer the next request in place of the store.
func (s *fakeStore) answerFirst(handler http.HandlerFunc) {
	s.with(func() {
		s.fault = func(w http.ResponseWriter, r *http.Request, _ int, _ http.HandlerFunc) {
			s.fault = nil
			handler(w, r)
		}
	})
}

func answerWith(body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, body) }
}

func TestAFalseSuccessIsTriedAgain(t *testing.T) {
	forEachStore(t, func(t *testing.T, a *Archive, s *fakeStore) {
		for _, body := range []string{
			`<?xml version="1.0" encoding="ISO-8859-1"?> <Error><Code>Slow`,
			`{"error": {"code": 503}}`,
			"<!DOCTYPE html><html lang=en>Log in",
		} {
			s.answerFirst(answerWith(body))
			must(t, a.Put(t.Context(), "d/x", strings.NewReader(body), int64(len(body))))
			for _, listing := range []string{body, "", `{"items": [`, "<ListBucketResult>"} {
				s.answerFirst(answerWith(listing))
				if sizes, err := a.List(t.Context(), "d"); sizes["x"] != int64(len(body)) {
					t.Errorf("after %q and %q: got sizes %v and error %v, want x with %d bytes",
						body, listing, sizes, err, len(body))
				}
			}
			// An object may look like an error.
			if got, err := a.readAll(t.Context(), "d/x", 100); string(got) != body {
				t.Errorf("got %q, want %q: %v", got, body, err)
			}
		}
	})
}

func TestS3RetriesByTheCodeOfAnError(t *testing.T) {
	a, s := openFake(t, "s3", "")
	for code, retried := range map[string]bool{
		"Throttling": true, "SlowDown": true, "RequestLimitExceeded": true,
		"RequestTimeoutException": true, "BadDigest": true, "InvalidArgument": false,
	} {
		for _, name := range []string{"write", "list", "read", "remove"} {
			s.answerFirst(refuse("s3", http.StatusBadRequest, code))
			if err := calls(t.Context(), a)[name](); (err == nil) != retried {
				t.Errorf("%s, %s: got error %v, want success: %t", code, name, err, retried)
			}
		}
	}
}

func TestGoogleUploadWithAnotherChecksumFails(t *testing.T) {
	a := openMocked(t, "gs", "", answerWith(`{"crc32c": "AAAAAA=="}`))
	if err := calls(t.Context(), a)["write"](); !strings.Contains(fmt.Sprint(err), "checksum is") {
		t.Errorf("got error %v, want a checksum mismatch", err)
	}
}

func TestTheStoreSetsThePauseBeforeARetry(t *testing.T) {
	for _, c := range []struct {
		name, value string
		want        time.Duration
	}{
		{"Retry-After", "45", 45 * time.Second}, // longer than the stall timeout
		{"Retry-After", "Mon, 01 Jan 2024 00:00:07 GMT", 7 * time.Second},
		{"Retry-After", "99999999999999999999", time.Minute},
		{"Retry-After", "-5", 0},
		{"X-Ms-Retry-After-Ms", "4000", 4 * time.Second},
	} {
		for _, scheme := range schemes {
			var requests atomic.Int32
			withFakeClock(t, scheme, func(w http.ResponseWriter, _ *http.Request) {
				if requests.Add(1) == 1 {
					w.Header().Set("Date", "Mon, 01 Jan 2024 00:00:00 GMT")
					w.Header().Set(c.name, c.value)
					w.WriteHeader(http.StatusServiceUnavailable)
					return
				}
				confirmRemoval(scheme, w)
			}, func(t *testing.T, a *Archive) {
				start := time.Now()
				must(t, a.Delete(t.Context(), "x"))
				if got := time.Since(start).Truncate(time.Second); got != c.want {
					t.Errorf("%s, %v: the pause is %v; want %v", scheme, c, got, c.want)
				}
			})
		}
	}
}
