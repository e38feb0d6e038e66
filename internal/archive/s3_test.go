//go:build !nocloud

package archive

import (
	"bytes"
	"crypto/tls"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
)

// memoryStore is a store with the S3 API. Like Google's XML API, it verifies signatures after its
// front end has rewritten Accept-Encoding, and lacks S3's checksums.
type memoryStore struct {
	// ignoresConditions makes it ignore If-None-Match on writes, as that API does too.
	ignoresConditions bool

	mu      sync.Mutex
	objects map[string][]byte
}

func (s *memoryStore) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	r.Header.Set("Accept-Encoding", r.Header.Get("Accept-Encoding")+",gzip(gfe)")
	if !signedWell(r) || r.Header.Get("X-Amz-Trailer")+r.Header.Get("X-Amz-Checksum-Crc32")+r.Header.Get("X-Amz-Checksum-Algorithm") != "" {
		refuse("s3", http.StatusForbidden, "SignatureDoesNotMatch")(w, r)
		return
	}
	body, _ := io.ReadAll(r.Body)
	s.mu.Lock()
	defer s.mu.Unlock()
	key := strings.TrimPrefix(r.URL.Path, "/bucket/")
	have, exists := s.objects[key]
	switch query := r.URL.Query(); {
	case query.Has("list-type"):
		fmt.Fprint(w, "<ListBucketResult>")
		for key, data := range s.objects {
			if strings.HasPrefix(key, query.Get("prefix")) {
				fmt.Fprintf(w, "<Contents><Key>%s</Key><Size>%d</Size><LastModified>2000-01-01T00:00:00Z</LastModified></Contents>", key, len(data))
			}
		}
		fmt.Fprint(w, "</ListBucketResult>")
	case query.Has("uploads"):
		fmt.Fprint(w, "<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>")
	case query.Has("uploadId"): // the parts are not kept
		fmt.Fprint(w, "<CompleteMultipartUploadResult/>")
	case r.Method == http.MethodPut && exists && r.Header.Get("If-None-Match") == "*" && !s.ignoresConditions:
		refuse("s3", http.StatusPreconditionFailed, "PreconditionFailed")(w, r)
	case r.Method == http.MethodPut:
		s.objects[key] = body
	case !exists:
		refuse("s3", http.StatusNotFound, "NoSuchKey")(w, r)
	case r.Method == http.MethodDelete:
		delete(s.objects, key)
	default:
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(have))
	}
}

// signedWell reports whether a request's signature covers the headers as they are.
func signedWell(r *http.Request) bool {
	_, names, _ := strings.Cut(r.Header.Get("Authorization"), "SignedHeaders=")
	names, _, _ = strings.Cut(names, ",")
	again, _ := http.NewRequest(r.Method, "http://"+r.Host+r.RequestURI, nil)
	for name := range strings.SplitSeq(names, ";") {
		if name == "content-length" {
			again.ContentLength = r.ContentLength
		} else if name != "host" {
			again.Header[http.CanonicalHeaderKey(name)] = r.Header.Values(name)
		}
	}
	when, _ := time.Parse("20060102T150405Z", r.Header.Get("X-Amz-Date"))
	err := v4.NewSigner().SignHTTP(r.Context(), aws.Credentials{AccessKeyID: "key", SecretAccessKey: "secret"}, again,
		r.Header.Get("X-Amz-Content-Sha256"), "s3", "us-east-1", when, func(o *v4.SignerOptions) { o.DisableURIPathEscaping = true })
	return err == nil && again.Header.Get("Authorization") == r.Header.Get("Authorization")
}

//simnode:race stores
func TestSignaturesSurviveGooglesFrontEnd(t *testing.T) {
	store := &memoryStore{ignoresConditions: true, objects: map[string][]byte{}}
	isolate(t)
	server := httptest.NewUnstartedServer(store)
	server.EnableHTTP2, server.TLS = true, &tls.Config{NextProtos: []string{"h2", "http/1.1"}}
	server.StartTLS()
	defer server.Close()
	authority := filepath.Join(t.TempDir(), "ca.pem")
	must(t, os.WriteFile(authority, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600))
	t.Setenv("AWS_CA_BUNDLE", authority)
	a := openAt(t, "s3://bucket/name?endpoint="+server.URL)
	all := calls(t.Context(), a)
	for _, name := range []string{"write", "list", "read", "remove"} {
		must(t, all[name]())
	}
	must(t, a.Put(t.Context(), "large", bytes.NewReader(make([]byte, 3*minUploadPart)), 3*minUploadPart))

	t.Setenv("AWS_SECRET_ACCESS_KEY", "wrong")
	a = openAt(t, "s3://bucket/name?endpoint="+server.URL)
	if _, err := a.Run(t.Context()); !strings.Contains(fmt.Sprint(err), "a different signature") {
		t.Errorf("with a wrong key: %v", err)
	}
}

func TestStoreThatOverwritesIsRefusedBeforeARunIsWritten(t *testing.T) {
	for _, c := range []struct {
		ignores bool
		query   string
		want    error
		objects int
	}{
		{false, "", nil, 2},
		{true, "", ErrOverwrites, 0},
		{true, "allow_overwrites=true", nil, 2},
	} {
		store := &memoryStore{ignoresConditions: c.ignores, objects: map[string][]byte{}}
		a, err := openMocked(t, "s3", c.query, store.ServeHTTP).Sub("job-1")
		must(t, err)
		if err := a.Begin(t.Context(), Run{ID: "run"}, bundle); !errors.Is(err, c.want) || len(store.objects) != c.objects {
			t.Errorf("%+v: %d objects: %v", c, len(store.objects), err)
		}
	}
}

func TestNothingIsPrinted(t *testing.T) {
	printed, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	must(t, err)
	defer printed.Close()
	defer func(was *os.File) { os.Stderr = was; log.SetOutput(was) }(os.Stderr)
	os.Stderr = printed
	log.SetOutput(printed)

	for _, checksum := range []string{"", "AAAAAA==-2"} { // none, and that of a multipart upload
		a := openMocked(t, "s3", "", func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("X-Amz-Checksum-Crc32", checksum)
			fmt.Fprint(w, "content")
		})
		must(t, a.Get(t.Context(), "x", io.Discard))
	}
	a, store := openMock(t, http.StatusPreconditionFailed)
	exists, err := a.put(t.Context(), "x", 3*minUploadPart, false, writeBytes(make([]byte, 3*minUploadPart)))
	if !exists || err != nil || store.aborts != 1 {
		t.Errorf("a refused multipart upload: exists %v, aborted %d times: %v", exists, store.aborts, err)
	}

	// This server is the store, and a metadata service that gives a role but no session token.
	server := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut {
			w.WriteHeader(http.StatusMethodNotAllowed)
		}
		fmt.Fprint(w, `{"Code": "Success", "AccessKeyId": "key", "SecretAccessKey": "secret", "Expiration": "2200-01-01T00:00:00Z"}`)
	})
	t.Setenv("AWS_EC2_METADATA_SERVICE_ENDPOINT", server.URL)
	t.Setenv("AWS_EC2_METADATA_DISABLED", "false")
	t.Setenv("AWS_ACCESS_KEY_ID", "")
	must(t, openAt(t, "s3://bucket/name?endpoint="+server.URL).Get(t.Context(), "x", io.Discard))

	if text, _ := os.ReadFile(printed.Name()); len(text) > 0 {
		t.Errorf("printed: %s", text)
	}
}
