//go:build !nocloud

package archive

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"os"
	"sync"

	"cloud.google.com/go/auth"
	"cloud.google.com/go/auth/credentials"
	"cloud.google.com/go/storage"
	"gocloud.dev/blob/gcsblob"
	"google.golang.org/api/googleapi"
	"google.golang.org/api/option"
)

// googleKeyVariable holds the key of a service account itself, for pods, which get the keys of a
// Secret as environment variables and not as files.
const googleKeyVariable = "GOOGLE_APPLICATION_CREDENTIALS_JSON"

// openGoogle opens a bucket of Google Cloud Storage. gocloud's own opener would look for
// credentials at once, keep them for the whole process, and print warnings on standard output.
//
// The URL cannot name an endpoint: it may come from stored settings, and the endpoint would get
// the user's token.
func openGoogle(ctx context.Context, name string, query url.Values, transport *http.Transport) (*cloudBucket, error) {
	anonymous, err := takeSwitch(query, "anonymous")
	if err = cmp.Or(err, checkParameters(query, "anonymous")); err != nil {
		return nil, err
	}
	send := watch(transport.RoundTrip)
	if !anonymous && os.Getenv("STORAGE_EMULATOR_HOST") == "" { // the SDK takes that as its endpoint
		send = new(googleLogin).authorize(send)
	}
	// Without WithoutAuthentication, the SDK would look for credentials of its own.
	client, err := storage.NewClient(ctx, option.WithHTTPClient(&http.Client{Transport: send}), option.WithoutAuthentication())
	if err != nil {
		return nil, err
	}
	// By default, the SDK retries some calls for ever and others never. All of ours can be repeated.
	client.SetRetry(storage.WithPolicy(storage.RetryAlways), storage.WithMaxAttempts(sdkAttempts))
	b, err := gcsblob.OpenBucket(ctx, nil, name, &gcsblob.Options{Client: client})
	return &cloudBucket{blob: b, classify: classifyGoogle, release: transport.CloseIdleConnections}, err
}

// googleLogin finds credentials on first use.
type googleLogin struct {
	mu    sync.Mutex
	found *auth.Credentials
}

func (l *googleLogin) credentials() (_ *auth.Credentials, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	options := &credentials.DetectOptions{Scopes: []string{storage.ScopeReadWrite}}
	switch key := os.Getenv(googleKeyVariable); {
	case l.found != nil:
	case key != "":
		l.found, err = credentials.NewCredentialsFromJSON(credentials.ServiceAccount, []byte(key), options)
	default:
		l.found, err = credentials.DetectDefault(options)
	}
	return l.found, err
}

// authorize returns a roundTripper that adds a token to each request.
func (l *googleLogin) authorize(send roundTripper) roundTripper {
	return func(r *http.Request) (*http.Response, error) {
		var token *auth.Token
		found, err := l.credentials()
		if err == nil {
			token, err = found.Token(r.Context())
		}
		if err != nil {
			if r.Body != nil {
				_ = r.Body.Close()
			}
			return nil, credentialsError{err}
		}
		r = r.Clone(r.Context())
		r.Header.Set("Authorization", "Bearer "+token.Value)
		return send(r)
	}
}

func classifyGoogle(err error) *storeError {
	const credentials = "GOOGLE_APPLICATION_CREDENTIALS or " + googleKeyVariable + ", or gcloud auth application-default login"
	e := newStoreError(err)
	if response, ok := errors.AsType[*googleapi.Error](err); ok {
		e.status = response.Code
	} else if errors.Is(err, storage.ErrObjectNotExist) || errors.Is(err, storage.ErrBucketNotExist) {
		e.status = http.StatusNotFound
	}
	switch {
	case e.status == http.StatusNotFound && !errors.Is(err, storage.ErrObjectNotExist):
		e.advice = noSuchBucket
	case e.status == http.StatusForbidden:
		e.advice = notAllowed(credentials, "the role Storage Object User on the bucket")
	default:
		e.advice = commonAdvice(e, credentials)
	}
	return e
}
