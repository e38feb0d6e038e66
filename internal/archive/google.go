//go:build !nocloud

package archive

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"

	"cloud.google.com/go/auth"
	"cloud.google.com/go/auth/credentials"
	"github.com/aws/smithy-go/encoding/httpbinding"
)

// googleKeyVariable holds the key of a service account itself, for pods, which get the keys of a
// Secret as environment variables and not as files.
const googleKeyVariable = "GOOGLE_APPLICATION_CREDENTIALS_JSON"

// googleStore speaks the JSON API of Google Cloud Storage.
type googleStore struct {
	*httpClient
	// objectsURL and uploadURL are the addresses at which objects are read and written.
	objectsURL, uploadURL string
	// login is nil for anonymous access.
	login *googleLogin
}

// googleName returns the name of the object with a key.
func googleName(key string) string {
	return escape(key, func(c byte) bool { return c == '\n' || c == '\r' })
}

// openGoogle opens a bucket of Google Cloud Storage. The URL cannot name an endpoint: the URL may
// come from stored settings, and the endpoint would get the user's token.
func openGoogle(client *httpClient, bucket string, query url.Values) (store, error) {
	anonymous, err := takeSwitch(query, "anonymous", false)
	if err = cmp.Or(err, checkParameters(query, "anonymous")); err != nil {
		return nil, err
	}
	service := "https://storage." + cmp.Or(os.Getenv("GOOGLE_CLOUD_UNIVERSE_DOMAIN"), "googleapis.com")
	if emulator := os.Getenv("STORAGE_EMULATOR_HOST"); emulator != "" {
		u, err := url.Parse(onlyIf(!strings.Contains(emulator, "://"), "http://") + emulator)
		if err != nil {
			return nil, fmt.Errorf("STORAGE_EMULATOR_HOST is not HOST:PORT: %w", err)
		}
		service, anonymous = u.Scheme+"://"+u.Host, true
	}
	objects := "/storage/v1/b/" + url.PathEscape(bucket) + "/o"
	client.explain = explainGoogle
	client.send = (&http.Client{Transport: client.transport, CheckRedirect: keepMethod}).Do
	s := googleStore{
		httpClient: client,
		objectsURL: service + objects,
		uploadURL:  service + "/upload" + objects,
	}
	if !anonymous {
		s.login = new(googleLogin)
	}
	return s, nil
}

// keepMethod refuses a redirect that would turn a write into a GET, whose success would mislead.
func keepMethod(r *http.Request, via []*http.Request) error {
	if r.Method != via[0].Method || len(via) >= 10 {
		return http.ErrUseLastResponse
	}
	return nil
}

// googleLogin finds credentials on first use.
type googleLogin struct {
	mu    sync.Mutex
	found *auth.Credentials
}

func (l *googleLogin) credentials() (_ *auth.Credentials, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	options := &credentials.DetectOptions{Scopes: []string{"https://www.googleapis.com/auth/devstorage.read_write"}}
	switch key := os.Getenv(googleKeyVariable); {
	case l.found != nil:
	case key != "":
		l.found, err = credentials.NewCredentialsFromJSON(credentials.ServiceAccount, []byte(key), options)
	default:
		l.found, err = credentials.DetectDefault(options)
	}
	return l.found, err
}

func (l *googleLogin) token(ctx context.Context) (string, error) {
	found, err := l.credentials()
	if err != nil {
		return "", credentialsError{err}
	}
	token, err := found.Token(ctx)
	if refused, ok := errors.AsType[*auth.Error](err); (ok && refused.Temporary()) || errors.As(err, new(*net.OpError)) {
		return "", err // it is tried again, like a failure of the store
	}
	if err != nil {
		return "", credentialsError{err}
	}
	return token.Value, nil
}

// objectURL returns the address of an object, in which even slashes are escaped.
func (s googleStore) objectURL(key string) string {
	return s.objectsURL + "/" + httpbinding.EscapePath(googleName(key), true)
}

func (s googleStore) head(ctx context.Context, key string) error {
	return s.decode(ctx, request{method: http.MethodGet, url: s.objectURL(key)}, new(struct{}))
}

func (s googleStore) get(ctx context.Context, key string, offset int64) (*download, error) {
	response, err := s.start(ctx, request{
		method: http.MethodGet,
		url:    s.objectURL(key) + "?alt=media",
		header: fields{"Range": rangeFrom(offset)},
	})
	if err != nil {
		return nil, err
	}
	return newDownload(response, offset)
}

func (s googleStore) delete(ctx context.Context, key string) error {
	return s.do(ctx, request{method: http.MethodDelete, url: s.objectURL(key)})
}

// create returns the request that starts an upload of the given kind, with the object's metadata.
func (s googleStore) create(kind string, to target, metadata fields) request {
	metadata["name"], metadata["contentType"] = googleName(to.key), contentType
	body, _ := json.Marshal(metadata) // strings cannot fail
	query := fields{"uploadType": kind, "name": metadata["name"], "ifGenerationMatch": onlyIf(!to.replace, "0")}
	return request{http.MethodPost, s.uploadURL, query, fields{"Content-Type": "application/json"}, body}
}

func (s googleStore) put(ctx context.Context, to target, data []byte) error {
	sum := addToSum(newCRC32C(), data)
	q := s.create("multipart", to, fields{"crc32c": sum})
	boundary := rand.Text()
	head := fmt.Appendf(nil, "--%s\r\nContent-Type: application/json\r\n\r\n%s\r\n--%[1]s\r\nContent-Type: %[3]s\r\n\r\n", boundary, q.body, contentType)
	q.header["Content-Type"], q.body = "multipart/related; boundary="+boundary, slices.Concat(head, data, []byte("\r\n--"+boundary+"--\r\n"))
	_, body, err := s.write(ctx, q)
	if err != nil {
		return err
	}
	return checkCreated(body, sum)
}

// googleWriteAttempts lets a write outlast a failure of half a minute, as Google's own library does.
// Google takes only one write to an object per second, and throttles a bucket whose load rises.
const googleWriteAttempts = 6

// write sends a request of an upload.
func (s googleStore) write(ctx context.Context, q request) (*http.Response, []byte, error) {
	response, body, err := s.call(ctx, q)
	if e, ok := errors.AsType[*storeError](err); ok && !errors.Is(err, ErrStalled) {
		e.attempts = googleWriteAttempts
	}
	return response, body, err
}

// checkCreated checks that the last response of an upload describes an object with the checksum sum.
func checkCreated(body []byte, sum string) error {
	var created struct{ CRC32C string }
	if err := json.Unmarshal(body, &created); err != nil {
		return garbled("it does not describe the new object: %v", err)
	}
	if created.CRC32C != "" && created.CRC32C != sum {
		e := garbled("the new object's checksum is %s instead of %s", created.CRC32C, sum)
		e.transient = false // another attempt would only find that the object exists
		return e
	}
	return nil
}

// begin starts a resumable upload. An unfinished one costs nothing, and expires.
func (s googleStore) begin(ctx context.Context, to target) (*upload, error) {
	response, _, err := s.write(ctx, s.create("resumable", to, fields{}))
	if err != nil {
		return nil, err
	}
	session := response.Header.Get("Location")
	if session == "" {
		return nil, garbled("it contains no upload URL")
	}
	sum, summed := newCRC32C(), 0
	return &upload{parallel: 1, send: func(ctx context.Context, p part) (receipt, error) {
		if p.number > summed { // not for a retry
			sum.Write(p.data)
			summed = p.number
		}
		return receipt{}, s.sendPart(ctx, session, p, addToSum(sum, nil))
	}}, nil
}

// sendPart sends a part until the store has kept all of it. The store passes over bytes that it has
// from an earlier attempt. sum is the checksum of the object up to the part's end.
func (s googleStore) sendPart(ctx context.Context, session string, p part, sum string) error {
	end := p.offset + int64(len(p.data))
	total := cmp.Or(onlyIf(p.last, strconv.FormatInt(end, 10)), "*")
	for from := p.offset; ; {
		header := fields{"Content-Range": fmt.Sprintf("bytes %d-%d/%s", from, end-1, total), "X-Goog-Hash": onlyIf(p.last, "crc32c="+sum)}
		response, body, err := s.write(ctx, request{http.MethodPut, session, nil, header, p.data[from-p.offset:]})
		if status := httpStatus(err); status == http.StatusNotFound || status == http.StatusGone {
			return &storeError{status: http.StatusConflict, text: "the store has lost the upload"}
		}
		if err != nil {
			return err
		}
		if p.last && response.StatusCode != http.StatusPermanentRedirect {
			return checkCreated(body, sum)
		}
		lastKept := int64(-1)
		_, _ = fmt.Sscanf(response.Header.Get("Range"), "bytes=0-%d", &lastKept) // the header is absent if nothing is kept
		switch kept := lastKept + 1; {
		case kept == end && !p.last:
			return nil
		case kept <= from || kept >= end:
			return &storeError{transient: true, text: fmt.Sprintf("the store has kept %d of %d bytes", kept, end)}
		default:
			from = kept
		}
	}
}

func (s googleStore) list(ctx context.Context, l listing) (p page, err error) {
	var answer struct {
		Items []struct {
			Name string
			Size int64 `json:",string"`
		}
		Prefixes      []string
		NextPageToken string
	}
	query := fields{"prefix": googleName(l.prefix), "delimiter": l.delimiter, "pageToken": l.token, "maxResults": strconv.Itoa(l.limit),
		"fields": "items(name,size),prefixes,nextPageToken"}
	err = s.decode(ctx, request{method: http.MethodGet, url: s.objectsURL, query: query}, &answer)
	for _, item := range answer.Items {
		p.objects = append(p.objects, object{unescape(item.Name), item.Size})
	}
	for _, dir := range answer.Prefixes {
		p.dirs = append(p.dirs, unescape(dir))
	}
	p.next = answer.NextPageToken
	return p, err
}

func explainGoogle(e *storeError) *storeError {
	const credentials = "GOOGLE_APPLICATION_CREDENTIALS or " + googleKeyVariable + ", or gcloud auth application-default login"
	switch e.status {
	case http.StatusNotFound: // a missing object is never reported
		e.advice = noSuchBucket
	case http.StatusForbidden:
		e.advice = notAllowed(credentials, "the role Storage Object User on the bucket")
	default:
		e.advice = commonAdvice(e, credentials)
	}
	return e
}
