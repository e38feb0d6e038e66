//go:build !nocloud

package archive

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/container"
	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
)

//simnode:race stores
func TestEveryCallToASilentStoreEnds(t *testing.T) {
	var all sync.WaitGroup
	released := make(chan struct{})
	defer close(released)
	for _, scheme := range schemes {
		for _, headers := range []bool{false, true} {
			a := openMocked(t, scheme, "stall_timeout=100ms", func(w http.ResponseWriter, r *http.Request) {
				if headers && r.Method == http.MethodGet {
					w.Header().Set("Last-Modified", time.Unix(1, 0).UTC().Format(http.TimeFormat))
					w.Header().Set("Content-Length", "100")
					w.(http.Flusher).Flush()
				}
				<-released
			})
			for name, call := range calls(t.Context(), a) {
				all.Go(func() {
					if err := call(); !errors.Is(err, ErrStalled) || errors.Is(err, context.Canceled) || !strings.Contains(err.Error(), "100ms, in each of 3 attempts") {
						t.Errorf("%s, %s, headers %v: %v", scheme, name, headers, err)
					}
				})
			}
		}
	}
	all.Wait()
}

// silentSource is a source of credentials that never answers.
type silentSource struct{}

func (silentSource) Retrieve(ctx context.Context) (aws.Credentials, error) {
	<-ctx.Done()
	return aws.Credentials{}, ctx.Err()
}

func (silentSource) GetToken(ctx context.Context, _ policy.TokenRequestOptions) (azcore.AccessToken, error) {
	<-ctx.Done()
	return azcore.AccessToken{}, ctx.Err()
}

func TestTheWaitForCredentialsEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := newHTTPClient(defaultStallTimeout)
		client.send = func(*http.Request) (*http.Response, error) { return nil, io.ErrClosedPipe }
		amazon := &s3Store{httpClient: client, bucket: new("bucket")}
		amazon.sdk = s3.New(s3.Options{Region: "r", Credentials: silentSource{}}, amazon.adaptSDK)
		box, err := container.NewClient("https://account.test/box",
			azureIdentity{silentSource{}, client}, azureOptions(client))
		must(t, err)
		for _, s := range []store{amazon, azureStore{client, box}} {
			if err := s.head(t.Context(), "x"); !errors.Is(err, ErrStalled) {
				t.Errorf("%T: got error %v, want ErrStalled", s, err)
			}
		}
	})
}

// pipes is a listener whose connections are in memory.
type pipes chan net.Conn

func (p pipes) Addr() net.Addr { return &net.UnixAddr{} }
func (p pipes) Close() error   { close(p); return nil }

func (p pipes) Accept() (net.Conn, error) {
	if conn, ok := <-p; ok {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (p pipes) dial(context.Context, string, string) (net.Conn, error) {
	client, server := net.Pipe()
	p <- server
	return client, nil
}

// withFakeClock runs a test of an archive in which time passes only while all goroutines wait, so
// that a busy machine does not look like a store that has stalled.
func withFakeClock(t *testing.T, scheme string, handler http.HandlerFunc, test func(*testing.T, *Archive)) {
	a := openMocked(t, scheme, "", http.NotFound)
	synctest.Test(t, func(t *testing.T) {
		listener, server := make(pipes), &http.Server{Handler: handler}
		go server.Serve(listener)
		defer server.Close()
		clientOf(a).send = (&http.Transport{DialContext: listener.dial}).RoundTrip
		test(t, a)
		synctest.Wait() // for the dials of requests that were given up
	})
}

//simnode:race stores
func TestStalledMultipartUploadEnds(t *testing.T) {
	for _, stallsAt := range []string{http.MethodPut, http.MethodPost} {
		store := new(mockStore)
		withFakeClock(t, "s3", func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Query().Has("uploadId") && (r.Method == stallsAt || r.Method == http.MethodDelete) {
				_, _ = io.Copy(io.Discard, r.Body) // or the server does not notice that the client has left
				<-r.Context().Done()
				return
			}
			store.ServeHTTP(w, r)
		}, func(t *testing.T, a *Archive) {
			if _, err := putInSmallParts(t, a, "x", writeBytes([]byte("0123456789"))); !errors.Is(err, ErrStalled) {
				t.Errorf("at %s: %v", stallsAt, err)
			}
		})
	}
}

// serveHalf sends the first half of what a request asks for, and then nothing.
func serveHalf(w http.ResponseWriter, r *http.Request, content []byte, modified time.Time) {
	readAzureRange(r)
	whole := httptest.NewRecorder()
	http.ServeContent(whole, r, "", modified, bytes.NewReader(content))
	for name, values := range whole.Header() {
		w.Header()[name] = values
	}
	w.WriteHeader(whole.Code)
	_, _ = w.Write(whole.Body.Next((whole.Body.Len() + 1) / 2))
	if w.(http.Flusher).Flush(); whole.Body.Len() > 0 {
		<-r.Context().Done()
	}
}

//simnode:race stores
func TestDownloadContinuesWhereItStalledUnlessTheObjectChanged(t *testing.T) {
	content := []byte("01234567")
	for _, scheme := range schemes {
		for _, changes := range []bool{false, true} {
			var version atomic.Int64
			withFakeClock(t, scheme, func(w http.ResponseWriter, r *http.Request) {
				if changes {
					version.Add(1)
				}
				serveHalf(w, r, content, time.Unix(1+version.Load(), 0))
			}, func(t *testing.T, a *Archive) {
				var got bytes.Buffer
				err := a.Get(t.Context(), "x", &got)
				if changes && !strings.Contains(fmt.Sprint(err), "was replaced") || !changes && (err != nil || !bytes.Equal(got.Bytes(), content)) {
					t.Errorf("%s, changes %v: %q, %v", scheme, changes, &got, err)
				}
			})
		}
	}
}

func TestSlowResponseOfEachStoreIsNotCutOff(t *testing.T) {
	for scheme, listing := range map[string]string{"s3": "<ListBucketResult/>", "gs": "{}", "azblob": "<EnumerationResults><Blobs/></EnumerationResults>"} {
		withFakeClock(t, scheme, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/xml")
			for range 30 {
				fmt.Fprint(w, " ")
				w.(http.Flusher).Flush()
				time.Sleep(defaultStallTimeout / 2)
			}
			fmt.Fprint(w, listing)
		}, func(t *testing.T, a *Archive) {
			if _, err := a.List(t.Context(), "d"); err != nil {
				t.Errorf("%s: %v", scheme, err)
			}
		})
	}
}

// slowReader pauses before each byte.
type slowReader struct {
	ctx   context.Context
	from  io.Reader
	pause time.Duration
}

func (r slowReader) Read(p []byte) (int, error) {
	time.Sleep(r.pause)
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return iotest.OneByteReader(r.from).Read(p)
}

//simnode:race stores
func TestOnlyWaitingForTheStoreWithoutProgressCounts(t *testing.T) {
	isolate(t)
	t.Setenv("AZURE_STORAGE_SAS_TOKEN", "sig=x")
	synctest.Test(t, func(t *testing.T) {
		const content = "0123456789"
		pause, requests := defaultStallTimeout-time.Second, 0
		a := openAzureWith(t, func(r *http.Request) (*http.Response, error) {
			requests++
			if r.Method == http.MethodPut {
				if _, err := io.Copy(io.Discard, slowReader{r.Context(), r.Body, pause}); err != nil {
					return nil, err
				}
				return &http.Response{StatusCode: http.StatusCreated, Request: r, Body: http.NoBody}, nil
			}
			header := http.Header{"Content-Length": {"10"}, "Last-Modified": {time.Now().UTC().Format(http.TimeFormat)}}
			body := io.NopCloser(slowReader{r.Context(), strings.NewReader(content), pause})
			return &http.Response{StatusCode: http.StatusOK, Request: r, Header: header, Body: body}, nil
		})
		_, err := a.put(t.Context(), "x", 10, true, func(w io.Writer) error {
			_, err := io.Copy(w, slowReader{t.Context(), strings.NewReader(content), time.Hour})
			return err
		})
		must(t, err)
		r, err := a.open(t.Context(), "x")
		must(t, err)
		got, err := io.ReadAll(slowReader{t.Context(), r, time.Hour})
		if must(t, r.Close()); string(got) != content || err != nil || requests != 2 {
			t.Errorf("read %q in %d requests: %v", got, requests, err)
		}

		pause = defaultStallTimeout + time.Second
		if err := a.Put(t.Context(), "x", strings.NewReader(content), 10); !errors.Is(err, ErrStalled) || requests != 2+requestAttempts {
			t.Errorf("after %d requests: %v", requests, err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), defaultStallTimeout*3/2)
		defer cancel()
		if err := a.Put(ctx, "x", strings.NewReader(content), 10); !errors.Is(err, ErrStalled) || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("with the caller's deadline: %v", err)
		}
	})
}

func TestALargeUploadGetsTimeToLeaveTheBuffersOnItsWay(t *testing.T) {
	for _, scheme := range schemes {
		for timeouts, want := range map[time.Duration]error{3: nil, 5: ErrStalled} {
			withFakeClock(t, scheme, func(w http.ResponseWriter, r *http.Request) {
				_, _ = io.Copy(io.Discard, r.Body)
				select {
				case <-time.After(timeouts * defaultStallTimeout):
					confirm(scheme, w)
				case <-r.Context().Done():
				}
			}, func(t *testing.T, a *Archive) {
				const size = 2 << 20
				if err := a.Put(t.Context(), "x", bytes.NewReader(make([]byte, size)), size); !errors.Is(err, want) {
					t.Errorf("%s, a response after %d timeouts: %v", scheme, timeouts, err)
				}
			})
		}
	}
}
