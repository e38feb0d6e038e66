package api

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"

	"github.com/simnode/simnode/cluster/certs"
)

// Unreachable is the error for a node that did not respond, or with which TLS failed.
type Unreachable struct {
	Address string
	Err     error
	tls     *tls.Config
}

func (c *Client) unreachable(node *endpoint, err error) *Unreachable {
	if u, ok := errors.AsType[*url.Error](err); ok {
		err = u.Err
	}
	return &Unreachable{node.address, err, c.options.TLS}
}

func (u *Unreachable) Error() string {
	const check = "check --ca, --cert and --key"
	var name x509.HostnameError
	var untrusted *tls.CertificateVerificationError
	switch {
	case errors.Is(u.Err, errSpeaksTLS):
		return fmt.Sprintf("the node at %s %v: pass the cluster's CA certificate with --ca (or SIMNODE_CA)", u.Address, u.Err)
	case errors.Is(u.Err, errSilent):
		return fmt.Sprintf("the node at %s %v; check its machine and the network, or specify another node with --cluster",
			u.Address, u.Err)
	case errors.Is(u.Err, http.ErrSchemeMismatch):
		return fmt.Sprintf("the node at %s does not use TLS: omit https://, --ca, --cert and --key (and SIMNODE_CA, SIMNODE_CERT and SIMNODE_KEY), or start the node with certificates", u.Address)
	case errors.As(u.Err, &name):
		return fmt.Sprintf("the node at %s has a certificate for another host: %v; use an address that it lists, or issue a new one with simnode certs --host %s", u.Address, name, name.Host)
	case errors.As(u.Err, &untrusted):
		return fmt.Sprintf("the certificate of the node at %s is not trusted: %v; %s", u.Address, untrusted.Err, check)
	case u.tls == nil || isDialError(u.Err):
		return fmt.Sprintf("cannot reach a node at %s: %v; is a node running there? set its API address (--api, not --bind) with --cluster or SIMNODE_CLUSTER", u.Address, u.Err)
	}
	return fmt.Sprintf("cannot reach a node at %s: %v%s; %s, and http:// or https:// in the address", u.Address, u.Err, certificateNote(u.tls), check)
}

// Misconfigured reports whether the node responded, but disagrees with the client about TLS.
// Retrying does not help then.
func (u *Unreachable) Misconfigured() bool {
	return errors.Is(u.Err, errSpeaksTLS) || errors.Is(u.Err, http.ErrSchemeMismatch) || errors.As(u.Err, new(*tls.CertificateVerificationError))
}

func (u *Unreachable) Unwrap() error { return u.Err }

func isUnreachable(err error) bool { return errors.As(err, new(*Unreachable)) }

func isDialError(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "dial"
}

// certificateNote returns a clause that says what is wrong with the client's own certificate, if
// anything. The node cannot be relied on for that: under TLS 1.3 its rejection often arrives as a
// broken connection.
func certificateNote(config *tls.Config) string {
	if config == nil || len(config.Certificates) == 0 {
		return ""
	}
	if err := certs.Verify(config.Certificates[0], config.RootCAs, x509.ExtKeyUsageClientAuth); err != nil {
		return fmt.Sprintf("; the client certificate is not valid for this CA: %v", err)
	}
	return ""
}
