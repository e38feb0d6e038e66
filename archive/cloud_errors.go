//go:build !nocloud

package archive

import (
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"regexp"
	"strings"
)

// sdkAttempts is how often an SDK sends a request that fails on the network or with a status 5xx.
const sdkAttempts = 3

const (
	noSuchBucket = "no such bucket (create it first)"
	wrongClock   = "the store finds this machine's clock wrong; set it"
)

// credentialsError means that an SDK could not get a token, so that the store was not asked.
type credentialsError struct{ error }

func (e credentialsError) Unwrap() error { return e.error }

// urlQuery matches the query of a URL, which may hold a token.
var urlQuery = regexp.MustCompile(`(://[^\s"?]*)\?[^\s"]*`)

// newStoreError returns an SDK's error as one line without secrets.
func newStoreError(err error) *storeError {
	text := urlQuery.ReplaceAllString(err.Error(), "$1")
	return &storeError{text: strings.Join(strings.Fields(text), " "), err: err}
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
		return "the store is overloaded or failing; try again later"
	case errors.As(e, new(*tls.CertificateVerificationError)):
		return "the store's certificate is not trusted; check the URL, or name its authority in SSL_CERT_FILE"
	case errors.As(e, new(*net.OpError)), errors.As(e, new(*net.DNSError)):
		return "the store cannot be reached; check the URL and the network"
	}
	return ""
}

// notAllowed is the advice for credentials that are valid but lack a right.
func notAllowed(credentials, rights string) string {
	return "access is denied: the credentials from " + credentials + " need " + rights
}
