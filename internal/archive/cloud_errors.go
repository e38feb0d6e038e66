//go:build !nocloud

package archive

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strings"
)

const (
	noSuchBucket = "no such bucket (create it first)"
	coldObject   = "the object is in a storage class that cannot be read; restore it first"
	overloaded   = "the store is overloaded or failing; try again later"
)

// credentialsError means that no credentials could be had, so that the store was not asked.
type credentialsError struct{ error }

func (e credentialsError) Unwrap() error { return e.error }

// urlQuery matches the query of a URL, which may hold a token.
var urlQuery = regexp.MustCompile(`(://[^\s"?]*)\?[^\s"]*`)

// newStoreError returns an error as one line without secrets.
func newStoreError(err error) *storeError {
	text := urlQuery.ReplaceAllString(err.Error(), "$1")
	return &storeError{text: strings.Join(strings.Fields(text), " "), err: err}
}

// knownFailure returns the error of this package or of ctx that an SDK has wrapped in err, or nil
// if err is the SDK's own.
func knownFailure(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if e, ok := errors.AsType[*storeError](err); ok {
		return e
	}
	return nil
}

// refusal returns the error in a response: XML from S3 and Azure, JSON from Google, or anything
// from a proxy.
func refusal(status int, header http.Header, body []byte) *storeError {
	var said struct {
		Code, Message string
		Error         struct{ Message string }
	}
	if said.Code = header.Get("X-Ms-Error-Code"); said.Code == "" { // Azure's body may quote the signature
		_, _ = xml.Unmarshal(body, &said), json.Unmarshal(body, &said)
	}
	return statusError(status, header, said.Code, cmp.Or(said.Message, said.Error.Message))
}

// statusError returns the error for a response that is no success. code and message may be empty.
func statusError(status int, header http.Header, code, message string) *storeError {
	e := newStoreError(fmt.Errorf("HTTP status %d %s %s", status, code, message))
	e.status = status
	e.code = code
	e.retryAfter = retryAfter(header)
	e.transient = status == http.StatusRequestTimeout || status == http.StatusTooManyRequests ||
		(status >= http.StatusInternalServerError && status != http.StatusNotImplemented && status != http.StatusInsufficientStorage)
	return e
}

// holdsError reports whether the body of a response is an error in XML or JSON.
func holdsError(body []byte) bool {
	var said struct{ Error any }
	if json.Unmarshal(body, &said) == nil {
		return said.Error != nil
	}
	return strings.EqualFold(rootElement(body), "Error")
}

// rootElement returns the name of the first element of XML or HTML, or "" if body has none.
func rootElement(body []byte) string {
	decoder := xml.NewDecoder(bytes.NewReader(body))
	decoder.Strict = false
	decoder.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	for {
		token, err := decoder.Token()
		if err != nil {
			return ""
		}
		if element, ok := token.(xml.StartElement); ok {
			return element.Name.Local
		}
	}
}

// garbled returns the error for a successful response that makes no sense. The error is transient,
// since a proxy may have cut the response short.
func garbled(format string, args ...any) *storeError {
	e := newStoreError(fmt.Errorf(format, args...))
	e.advice = "the store's response is invalid; check the store's address and any proxy in between"
	e.transient = true
	return e
}

// commonAdvice returns the advice that is the same for all stores, or "". credentials says where
// those of the store come from.
func commonAdvice(e *storeError, credentials string) string {
	switch {
	case errors.As(e, new(credentialsError)):
		return "no valid credentials found: provide them in " + credentials
	case e.status == http.StatusUnauthorized || e.status == http.StatusForbidden:
		return "the store rejected the credentials from " + credentials
	case e.status == http.StatusConflict:
		return "the store reports a conflict with another request; check that no other run writes here, and try again"
	case e.status == http.StatusTooManyRequests || e.status >= http.StatusInternalServerError:
		return overloaded
	case errors.As(e, new(*tls.CertificateVerificationError)):
		return "the store's certificate is not trusted; check the URL, or set SSL_CERT_FILE to its CA certificate"
	case errors.As(e, new(*net.OpError)), errors.As(e, new(*net.DNSError)):
		return "the store cannot be reached; check the URL and the network"
	}
	return ""
}

// notAllowed is the advice for credentials that are valid but lack a right.
func notAllowed(credentials, rights string) string {
	return "access is denied: the credentials from " + credentials + " need " + rights
}
