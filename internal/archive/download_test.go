//go:build !nocloud

package archive

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// sendWithoutLength sends the store's response with the transfer encoding chunked or identity. The
// connection breaks after cutAt bytes, unless cutAt is negative.
func sendWithoutLength(w http.ResponseWriter, r *http.Request, proceed http.HandlerFunc, encoding string, cutAt int) {
	whole := httptest.NewRecorder()
	proceed(whole, r)
	maps.Copy(w.Header(), whole.Header())
	w.Header().Del("Content-Length")
	w.Header().Set("Transfer-Encoding", encoding)
	w.WriteHeader(whole.Code)
	if cutAt < 0 {
		_, _ = whole.Body.WriteTo(w)
		return
	}
	_, _ = w.Write(whole.Body.Next(cutAt))
	w.(http.Flusher).Flush()
	panic(http.ErrAbortHandler)
}

func TestADownloadWithoutALengthContinuesFromAnyByte(t *testing.T) {
	const content = "0123"
	forEachStore(t, func(t *testing.T, a *Archive, s *fakeStore) {
		s.objects["name/x"] = []byte(content)
		for _, encoding := range []string{"chunked", "identity"} {
			for _, ignoresRanges := range []bool{false, true} {
				for cutAt := -1; cutAt <= len(content); cutAt++ {
					s.with(func() {
						nextCut := cutAt
						s.fault = func(w http.ResponseWriter, r *http.Request, _ int, proceed http.HandlerFunc) {
							if ignoresRanges {
								r.Header.Del("Range")
							}
							defer func() { nextCut = -1 }()
							sendWithoutLength(w, r, proceed, encoding, nextCut)
						}
					})
					if got, err := a.readAll(t.Context(), "x", 4); string(got) != content {
						t.Errorf("%s, ignores ranges %v, cut at %d: got %q and error %v, want %q",
							encoding, ignoresRanges, cutAt, got, err, content)
					}
				}
			}
		}
	})
}

func TestADownloadWithoutALengthKeepsItsLimit(t *testing.T) {
	a := openMocked(t, "gs", "", func(w http.ResponseWriter, r *http.Request) {
		sendWithoutLength(w, r, answerWith("0123"), "chunked", -1)
	})
	if got, err := a.readAll(t.Context(), "x", 3); !isDamage(err) {
		t.Errorf("got %q and error %v, want an error about damage", got, err)
	}
	if got, err := Download(t.Context(), "gs://bucket/x", 3); !strings.Contains(fmt.Sprint(err), "more than 3 bytes") {
		t.Errorf("got %q and error %v, want an error about more than 3 bytes", got, err)
	}
}

func TestAContinuedDownloadIsCheckedAsAWhole(t *testing.T) {
	for _, scheme := range []string{"s3", "gs"} {
		for altered := 1; altered <= 3; altered++ {
			a, s := openFake(t, scheme, "")
			s.objects["name/x"] = []byte("content")
			s.fault = func(w http.ResponseWriter, r *http.Request, number int, proceed http.HandlerFunc) {
				sendChanged(w, r, proceed, func(body []byte) []byte {
					if number == altered {
						body = bytes.ToUpper(body)
					}
					return firstHalf(body)
				})
			}
			if err := a.Get(t.Context(), "x", io.Discard); !strings.Contains(fmt.Sprint(err), "checksum is") || isDamage(err) {
				t.Errorf("%s, response %d: got error %v, want a checksum mismatch that is not damage",
					scheme, altered, err)
			}
		}
	}
}

func TestAnArchiveIsIntactThroughAProxyThatDropsLengths(t *testing.T) {
	a, s := openFake(t, "s3", "")
	s.fault = func(w http.ResponseWriter, r *http.Request, _ int, proceed http.HandlerFunc) {
		sendWithoutLength(w, r, proceed, "chunked", -1)
	}
	must(t, a.Begin(t.Context(), Run{ID: "run", Settings: []byte("{}")}, bundle))
	archived(t, a, newSource(t, 1), 1, 1)
	must(t, a.Check(t.Context(), 1))
}
