package transport

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"

	"github.com/simnode/simnode/cluster/certs"
)

// errCertificate means that a certificate does not carry the name of the node that presents it.
var errCertificate = errors.New("certificate of another node")

// tlsConfigs derives the TLS configurations for listening and dialling from base. It keeps the
// certificates, CAs and certificate callbacks (use GetCertificate and GetClientCertificate for
// rotation), and overrides the minimum version, client authentication and verification.
func tlsConfigs(base *tls.Config) (server, client *tls.Config, err error) {
	if base == nil {
		return nil, nil, nil
	}
	hasOwn := len(base.Certificates) > 0 || (base.GetCertificate != nil && base.GetClientCertificate != nil)
	if !hasOwn || base.RootCAs == nil || base.ClientCAs == nil {
		return nil, nil, errors.New("transport: TLS between nodes needs a certificate, RootCAs and ClientCAs")
	}
	server = base.Clone()
	server.MinVersion = tls.VersionTLS13
	server.ClientAuth = tls.RequireAndVerifyClientCert
	server.GetConfigForClient = nil
	client = base.Clone()
	client.MinVersion = tls.VersionTLS13
	// A node is identified by its name, not by its host, so the standard host name check does not
	// apply. VerifyConnection verifies the chain, and checkPeerName the node's name after the
	// preambles.
	client.InsecureSkipVerify = true
	client.VerifyConnection = func(state tls.ConnectionState) error {
		return verifyChain(state, base)
	}
	return server, client, nil
}

// verifyChain checks that the listener's certificate was issued by one of the CAs.
func verifyChain(state tls.ConnectionState, base *tls.Config) error {
	if len(state.PeerCertificates) == 0 {
		return errors.New("the peer presented no certificate")
	}
	options := x509.VerifyOptions{Roots: base.RootCAs, Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}}
	if base.Time != nil {
		options.CurrentTime = base.Time()
	}
	for _, c := range state.PeerCertificates[1:] {
		options.Intermediates.AddCert(c)
	}
	_, err := state.PeerCertificates[0].Verify(options)
	return err
}

// verifyName checks that a verified certificate is a node's, and carries the node's name.
func verifyName(state tls.ConnectionState, name string) error {
	if certs.IsClientOnly(state.PeerCertificates[0]) {
		return fmt.Errorf("%w: the peer claims to be node %q, but its certificate allows only client authentication", errCertificate, name)
	}
	names := certs.Names(state.PeerCertificates[0])
	if slices.Contains(names, name) {
		return nil
	}
	return fmt.Errorf("%w: the node claims to be %q, but its certificate is for %q", errCertificate, name, names)
}
