//go:build !nocloud

package archive

import (
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// isolate hides the machine's credentials and endpoints, and keeps each library from asking a metadata
// service for others.
func isolate(t *testing.T) {
	for _, entry := range os.Environ() {
		name, _, _ := strings.Cut(entry, "=")
		for _, prefix := range []string{"AWS_", "AZURE_", "GOOGLE_", "STORAGE_EMULATOR_"} {
			if strings.HasPrefix(name, prefix) {
				t.Setenv(name, "") // restores the value later
				must(t, os.Unsetenv(name))
			}
		}
	}
	absent := filepath.Join(t.TempDir(), "absent")
	for name, value := range map[string]string{
		"AWS_ACCESS_KEY_ID": "key", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_EC2_METADATA_DISABLED": "true",
		"AWS_CONFIG_FILE": absent, "AWS_SHARED_CREDENTIALS_FILE": absent,
		"GOOGLE_APPLICATION_CREDENTIALS": absent, "AZURE_TOKEN_CREDENTIALS": "EnvironmentCredential",
	} {
		t.Setenv(name, value)
	}
}

func serve(t *testing.T, handler http.HandlerFunc) *httptest.Server {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server
}

var schemes = []string{"s3", "gs", "azblob"}

// openMocked opens an archive of the given kind whose requests all go to handler.
func openMocked(t *testing.T, scheme, query string, handler http.HandlerFunc) *Archive {
	isolate(t)
	server := serve(t, handler)
	t.Setenv("STORAGE_EMULATOR_HOST", server.URL)
	t.Setenv("AZURE_STORAGE_CONNECTION_STRING", "BlobEndpoint="+server.URL+"/account;SharedAccessSignature=sv=1&sig=hush")
	if scheme == "s3" {
		query += "&endpoint=" + server.URL
	}
	a := openAt(t, scheme+"://bucket/name?"+query)
	a.bucket.(*cloudBucket).pause = 100 * time.Microsecond
	return a
}

// refuse answers each request with an error in the manner of a store.
func refuse(scheme string, status int, code string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		body := fmt.Sprintf("<Error><Code>%s</Code><Message>one\ntwo</Message></Error>", code)
		switch scheme {
		case "gs":
			body = fmt.Sprintf(`{"error": {"code": %d, "message": "one\ntwo", "errors": [{"reason": %q}]}}`, status, code)
		case "azblob":
			w.Header().Set("x-ms-error-code", code)
		}
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}
}

// calls returns a call of each kind of operation on a bucket.
func calls(ctx context.Context, a *Archive) map[string]func() error {
	return map[string]func() error{
		"look":   func() error { _, err := a.Run(ctx); return err },
		"list":   func() error { _, err := a.List(ctx, "d"); return err },
		"write":  func() error { return a.Put(ctx, "x", strings.NewReader("x"), 1) },
		"read":   func() error { return a.Get(ctx, "x", io.Discard) },
		"remove": func() error { return a.Delete(ctx, "x") },
	}
}

func TestRefusalsComeWithAdviceAndAreNoDamage(t *testing.T) {
	for _, c := range []struct {
		scheme     string
		status     int
		code, want string
	}{
		{"s3", 404, "NoSuchBucket", "no such bucket"},
		{"s3", 403, "InvalidAccessKeyId", "rejected the credentials from AWS_"},
		{"s3", 403, "SignatureDoesNotMatch", "changes signed headers"},
		{"s3", 403, "AccessDenied", "access is denied"},
		{"s3", 301, "PermanentRedirect", "another region"},
		{"s3", 507, "XMinioStorageFull", "is full"},
		{"s3", 403, "QuotaExceeded", "is full"},
		{"s3", 400, "XMinioAdminBucketQuotaExceeded", "is full"},
		{"gs", 404, "notFound", "no such bucket"},
		{"gs", 401, "authError", "rejected the credentials from GOOGLE_"},
		{"gs", 403, "forbidden", "Storage Object User"},
		{"azblob", 404, "ContainerNotFound", "no such container"},
		{"azblob", 403, "AuthenticationFailed", "rejected the credentials from AZURE_"},
		{"azblob", 403, "AuthorizationPermissionMismatch", "Storage Blob Data Contributor"},
		{"azblob", 400, "InvalidResourceName", "lower-case"},
	} {
		a := openMocked(t, c.scheme, "", refuse(c.scheme, c.status, c.code))
		for name, call := range calls(t.Context(), a) {
			if c.status == 404 && (name == "read" || name == "remove") {
				continue // a missing bucket has no such object
			}
			if err := call(); err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "\n") || errors.As(err, new(*DamageError)) {
				t.Errorf("%s, %s, %s: %v", c.scheme, c.code, name, err)
			}
		}
	}
}

//simnode:race stores
func TestBrokenConnectionShowsNoTokenAndIsNoDamage(t *testing.T) {
	results := make(chan error)
	for _, scheme := range schemes {
		a := openMocked(t, scheme, "", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
		go func() { results <- a.Get(t.Context(), "x", io.Discard) }()
	}
	for range schemes {
		if err := <-results; err == nil || strings.Contains(err.Error(), "hush") || errors.As(err, new(*DamageError)) {
			t.Error(err)
		}
	}
}

func TestBadURLsAreRefusedWithoutTheirSecrets(t *testing.T) {
	isolate(t)
	for where, want := range map[string]string{
		"s3://key:hush@bucket/name":                  "credentials in the environment",
		"s3://bucket/name?token=hush":                `parameter "token"`,
		"gs://key:hush@bucket:x/name":                "use gs://BUCKET/NAME",
		"gs:///name":                                 "use gs://BUCKET/NAME",
		"gs://bucket/name?endpoint=hush":             `parameter "endpoint"`,
		"gs://bucket/name?stall_timeout=0":           "positive duration",
		"gs://bucket/name?allow_overwrites=perhaps":  "true or false",
		"azblob://bucket/a/../b":                     "use azblob://CONTAINER/NAME",
		"azblob://bucket/name":                       "storage_account=ACCOUNT",
		"azblob://bucket/name?sig=hush":              `parameter "sig"`,
		"azblob://b/n?storage_account=a&domain=test": "not allowed",
		"az://bucket/name?sig=hush":                  "azblob://container/name",
	} {
		if _, err := Open(t.Context(), where); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hush") {
			t.Errorf("%s: %v", where, err)
		}
	}
}

// openGoogleAt opens a bucket with credentials, and connects to server in place of Google.
func openGoogleAt(t *testing.T, server *httptest.Server) *Archive {
	a := openAt(t, "gs://bucket")
	clientOf(a).transport.Proxy = nil
	clientOf(a).transport.DialTLSContext = func(context.Context, string, string) (net.Conn, error) {
		return net.Dial("tcp", server.Listener.Addr().String())
	}
	return a
}

// openAzureWith opens a container of an account, whose requests go to send.
func openAzureWith(t *testing.T, send func(*http.Request) (*http.Response, error)) *Archive {
	a := openAt(t, "azblob://bucket?storage_account=account")
	clientOf(a).send = send
	return a
}

func clientOf(a *Archive) *httpClient {
	switch s := a.bucket.(*cloudBucket).store.(type) {
	case googleStore:
		return s.httpClient
	case azureStore:
		return s.httpClient
	default:
		return s.(*s3Store).httpClient
	}
}

func TestMissingCredentialsAreNamed(t *testing.T) {
	isolate(t)
	t.Setenv("AWS_ACCESS_KEY_ID", "")
	server := serve(t, func(http.ResponseWriter, *http.Request) { t.Error("a request was sent") })
	for want, a := range map[string]*Archive{
		"AWS_ACCESS_KEY_ID":               openAt(t, "s3://bucket/name?endpoint="+server.URL),
		"GOOGLE_APPLICATION_CREDENTIALS":  openGoogleAt(t, server),
		"AZURE_STORAGE_CONNECTION_STRING": openAzureWith(t, func(*http.Request) (*http.Response, error) { return nil, io.ErrClosedPipe }),
	} {
		for name, call := range calls(t.Context(), a) {
			if err := call(); !strings.Contains(fmt.Sprint(err), "no valid credentials found: provide them in "+want) {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}

func TestGoogleKeyComesFromAFileOrAVariable(t *testing.T) {
	isolate(t)
	var tokens atomic.Int32
	server := serve(t, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/token":
			tokens.Add(1)
			fmt.Fprint(w, `{"access_token": "granted", "token_type": "Bearer", "expires_in": 3600}`)
		case r.Header.Get("Authorization") == "Bearer granted":
			fmt.Fprint(w, "{}")
		default:
			w.WriteHeader(http.StatusUnauthorized)
		}
	})
	private, err := rsa.GenerateKey(rand.Reader, 2048)
	must(t, err)
	key, err := json.Marshal(map[string]string{
		"type": "service_account", "client_email": "runs@example.test", "token_uri": server.URL + "/token",
		"private_key": string(pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(private)})),
	})
	must(t, err)
	file := filepath.Join(t.TempDir(), "key.json")
	must(t, os.WriteFile(file, key, 0o600))
	for _, variable := range [][2]string{{googleKeyVariable, string(key)}, {"GOOGLE_APPLICATION_CREDENTIALS", file}} {
		t.Setenv(googleKeyVariable, "")
		t.Setenv(variable[0], variable[1])
		a := openGoogleAt(t, server)
		must(t, errors.Join(a.checkBucket(t.Context()), a.checkBucket(t.Context())))
		if n := tokens.Swap(0); n != 1 {
			t.Errorf("%s: %d tokens were fetched", variable[0], n)
		}
	}
}

func TestUnknownAzureAccountIsNoMissingObject(t *testing.T) {
	isolate(t)
	t.Setenv("AZURE_STORAGE_KEY", "a2V5")
	synctest.Test(t, func(t *testing.T) {
		a := openAzureWith(t, func(r *http.Request) (*http.Response, error) {
			return nil, &net.DNSError{Err: "no such host", Name: r.URL.Host, IsNotFound: true}
		})
		for name, call := range calls(t.Context(), a) {
			if err := call(); !strings.Contains(fmt.Sprint(err), "no such storage account") {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}

func TestAzureConnectionStringOfAnotherAccountIsPassedOver(t *testing.T) {
	for _, connection := range []string{"AccountName=mine;AccountKey=a2V5", "BlobEndpoint=https://mine.example.test/;SharedAccessSignature=sig=x"} {
		t.Setenv("AZURE_STORAGE_CONNECTION_STRING", connection)
		for account, want := range map[string]string{"": connection, "mine": connection, "min": ""} {
			if got := azureConnection(account); got != want {
				t.Errorf("account %q has %q", account, got)
			}
		}
	}
}
