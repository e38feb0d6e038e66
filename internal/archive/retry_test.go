//go:build !nocloud

package archive

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
)

// mockStore is an empty object store that fails the first requests to complete an object.
type mockStore struct {
	mu       sync.Mutex
	statuses []int
	bodies   [][]byte
	uploads  int // number of multipart uploads started
	aborts   int
}

func (s *mockStore) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	s.mu.Lock()
	defer s.mu.Unlock()
	fail := func(status int) {
		w.WriteHeader(status)
		codes := map[int]string{404: "NoSuchKey", 409: "ConditionalRequestConflict", 412: "PreconditionFailed", 501: "NotImplemented"}
		fmt.Fprintf(w, "<Error><Code>%s</Code></Error>", codes[status])
	}
	switch query := r.URL.Query(); {
	case r.Method == http.MethodGet || r.Method == http.MethodHead:
		fail(http.StatusNotFound)
	case query.Has("uploads"):
		s.uploads++
		fmt.Fprint(w, "<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>")
	case r.Method == http.MethodDelete:
		s.aborts++
	case query.Has("uploadId") && r.Method != http.MethodPost:
		w.Header().Set("ETag", "part")
	case len(s.statuses) > 0:
		fail(s.statuses[0])
		s.statuses, s.bodies = s.statuses[1:], append(s.bodies, body)
	default:
		s.bodies = append(s.bodies, body)
		fmt.Fprint(w, "<CompleteMultipartUploadResult/>")
	}
}

func openMock(t *testing.T, statuses ...int) (*Archive, *mockStore) {
	store := &mockStore{statuses: statuses}
	return openMocked(t, "s3", "", store.ServeHTTP), store
}

func TestConflictsAreRetriedAndMissingFeaturesNamed(t *testing.T) {
	for _, c := range []struct {
		statuses []int
		requests int
		exists   bool
		want     string
	}{
		{[]int{409, 409}, 3, false, "<nil>"},
		{[]int{409, 412}, 2, true, "<nil>"},
		{[]int{409, 409, 409, 409, 409, 409}, 6, false, "try again"},
		{[]int{501}, 1, false, "conditional writes (If-None-Match)"},
	} {
		a, store := openMock(t, c.statuses...)
		exists, err := a.put(t.Context(), "x", 1, false, writeBytes([]byte("x")))
		if exists != c.exists || len(store.bodies) != c.requests || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%v: %d requests, exists %v: %v", c.statuses, len(store.bodies), exists, err)
		}
	}
}

func TestConflictRestartsAMultipartUpload(t *testing.T) {
	a, store := openMock(t, http.StatusConflict)
	_, err := a.put(t.Context(), "x", 3*minUploadPart, false, writeBytes(make([]byte, 3*minUploadPart)))
	if err != nil || store.uploads != 2 {
		t.Errorf("%d uploads: %v", store.uploads, err)
	}
}

//simnode:race stores
func TestConflictRestartsACopy(t *testing.T) {
	from := openWithRun(t, "mem://")
	source := newSource(t, 1)
	list := archived(t, from, source, 1, 1)
	a, store := openMock(t, http.StatusConflict)
	must(t, putIncrements(t.Context(), a, source.Store, list[0]))
	if len(store.bodies) != 2 || !bytes.Equal(store.bodies[0], store.bodies[1]) {
		t.Errorf("%d requests, want the same one twice", len(store.bodies))
	}
}
