//go:build !nocloud

package archive

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// A refusal by an object store is reported with advice. The responses are those of a real store.
func TestObjectStoreRefuses(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "key")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	t.Setenv("AWS_REGION", "")
	t.Setenv("AWS_DEFAULT_REGION", "")
	for _, c := range []struct {
		code       int
		body, want string
	}{
		{http.StatusNotFound, "<Error><Code>NoSuchBucket</Code><Message>The specified bucket does not exist.</Message></Error>", "no such bucket"},
		{http.StatusForbidden, "<Error><Code>SignatureDoesNotMatch</Code></Error>", "rejected the credentials"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !strings.Contains(r.Header.Get("Authorization"), "/us-east-1/s3/") || !strings.HasPrefix(r.URL.Path, "/bucket") {
				t.Errorf("asked is %s by %s", r.URL, r.Header.Get("Authorization"))
			}
			w.WriteHeader(c.code)
			if r.Method != http.MethodHead {
				_, _ = w.Write([]byte(c.body))
			}
		}))
		a := openAt(t, "s3://bucket/name?endpoint="+server.URL)
		if _, err := a.Run(t.Context()); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%d: %v", c.code, err)
		}
		server.Close()
	}
}
