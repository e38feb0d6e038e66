//go:build !nocloud

package sweep

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// countingBucket is an S3 bucket that counts the bytes which it is sent, and the downloads.
type countingBucket struct {
	mu        sync.Mutex
	objects   map[string][]byte
	uploaded  int
	downloads int
}

func (b *countingBucket) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	b.mu.Lock()
	defer b.mu.Unlock()
	key := strings.TrimPrefix(r.URL.Path, "/bucket/")
	content, exists := b.objects[key]
	switch {
	case r.URL.Query().Has("list-type"):
		fmt.Fprint(w, "<ListBucketResult>")
		for _, key := range slices.Sorted(maps.Keys(b.objects)) {
			if strings.HasPrefix(key, r.URL.Query().Get("prefix")) {
				fmt.Fprintf(w, "<Contents><Key>%s</Key><Size>%d</Size></Contents>", key, len(b.objects[key]))
			}
		}
		fmt.Fprint(w, "</ListBucketResult>")
	case r.Method == http.MethodPut:
		b.objects[key] = body
		b.uploaded += len(body)
	case exists:
		b.downloads++
		w.Header().Set("Content-Length", fmt.Sprint(len(content)))
		_, _ = w.Write(content)
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}

func (b *countingBucket) counts() (uploaded, downloads int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.uploaded, b.downloads
}

//simnode:norace the mirror is driven by one goroutine here
func TestADayOfRowsIsUploadedOnceInFewFiles(t *testing.T) {
	bucket := &countingBucket{objects: map[string][]byte{}}
	server := httptest.NewServer(bucket)
	defer server.Close()
	t.Setenv("AWS_ACCESS_KEY_ID", "fake")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "fake")
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	out := "s3://bucket/study?endpoint=" + server.URL
	store, err := openOutputStore(t.Context(), out)
	check(t, err)
	defer store.Close()

	const ticks = int(24 * time.Hour / uploadEvery)
	s := diceSweep(t, "replications: 1")
	l := newFileLedger(t.TempDir(), s.id+"-"+buildNamed("a")+"-0of2-")
	m := newMirror(store, l, new(ledgerTables), func(string) {})
	appended, stored := 0, 0
	for i := range ticks {
		row := Row{Replication: i}
		line, err := encodeLine(row)
		check(t, err)
		appended += len(line)
		check(t, l.Append(row))
		check(t, m.tick(t.Context()))
		if uploaded, _ := bucket.counts(); uploaded == appended {
			stored = i + 1
		}
		if atRisk := i + 1 - stored; atRisk > (i+1)/5 || time.Duration(atRisk)*uploadEvery > longestPause {
			t.Fatalf("a kill would lose %d of %d rows", atRisk, i+1)
		}
	}
	l.endFile()
	check(t, m.send(t.Context()))

	again, err := s.copyLedger(t.Context(), Options{Out: out, ResumeBuild: buildNamed("a")}.withDefaults(), t.TempDir())
	check(t, err)
	rows, err := again.Read(0, 0, ticks)
	check(t, err)
	if uploaded, downloads := bucket.counts(); uploaded != appended || downloads > 250 || len(rows) != ticks {
		t.Errorf("%d bytes are uploaded for %d, and %d downloads give %d of %d rows",
			uploaded, appended, downloads, len(rows), ticks)
	}
}
