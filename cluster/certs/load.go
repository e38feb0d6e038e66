package certs

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/formats/secret"
)

// checkEvery is the minimum interval between checks for changed files. There is no timer: the files
// are checked when their content is needed.
const checkEvery = time.Second

// Files holds a node's CA, certificate and key, and reloads them when their files change.
type Files struct {
	ca, cert, key string
	changed       func(error)

	mu      sync.Mutex
	current *material
	raw     [3][]byte
	// failed is the content that could not be loaded at the last attempt, or nil.
	failed  *[3][]byte
	checked time.Time
}

// material is the parsed content of the files.
type material struct {
	pair  tls.Certificate
	roots *x509.CertPool
	// expiring is the certificate of the chain that expires first.
	expiring *x509.Certificate
}

// Load reads the CA, certificate and key of a node.
//
// If changed is not nil, it is called with nil when changed files have been loaded, and with an
// error when they could not be. It runs during a connection's handshake, and must not block or use
// the Files.
func Load(caFile, certFile, keyFile string, changed func(error)) (*Files, error) {
	f := &Files{ca: caFile, cert: certFile, key: keyFile, changed: changed}
	current, raw, err := f.read()
	if err != nil {
		return nil, err
	}
	f.current = current
	f.raw = raw
	f.checked = time.Now()
	return f, nil
}

// Config returns a TLS configuration for both ends of a connection. A server requires and verifies
// a client certificate. A client must clone the configuration, and set ServerName to the name or
// address that the server's certificate must have.
//
// The certificate and key follow changes of their files, but the CA is fixed at the time of the
// call. To follow changes of the CA too, call Config for every accepted connection (see
// tls.Config.GetConfigForClient) and every dial.
func (f *Files) Config() *tls.Config {
	roots := f.latest().roots
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		RootCAs:    roots,
		ClientCAs:  roots,
		ClientAuth: tls.RequireAndVerifyClientCert,
		// A resumed session would not be verified against the current CA.
		SessionTicketsDisabled: true,
		GetCertificate:         func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return &f.latest().pair, nil },
		GetClientCertificate:   func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &f.latest().pair, nil },
	}
}

// latest returns the content of the files, after reloading them if the last check is older than
// checkEvery.
func (f *Files) latest() *material {
	f.mu.Lock()
	defer f.mu.Unlock()
	if now := time.Now(); now.Sub(f.checked) >= checkEvery {
		f.checked = now
		f.reload()
	}
	return f.current
}

func (f *Files) reload() {
	current, raw, err := f.read()
	if same(raw, f.raw) || (err != nil && f.failed != nil && same(raw, *f.failed)) {
		return
	}
	if err != nil {
		f.failed = &raw
	} else {
		f.current = current
		f.raw = raw
		f.failed = nil
	}
	if f.changed != nil {
		f.changed(err)
	}
}

func same(a, b [3][]byte) bool { return slices.EqualFunc(a[:], b[:], bytes.Equal) }

// read parses and checks the CA, certificate and key. It also returns the bytes that it read, even
// after an error.
func (f *Files) read() (*material, [3][]byte, error) {
	var raw [3][]byte
	for i, path := range []string{f.ca, f.cert, f.key} {
		b, err := secret.ReadFile(path)
		if err != nil {
			return nil, raw, err
		}
		raw[i] = b
	}
	m := &material{roots: x509.NewCertPool()}
	if !m.roots.AppendCertsFromPEM(raw[0]) {
		return nil, raw, fmt.Errorf("%s contains no certificate", f.ca)
	}
	var err error
	if m.pair, err = tls.X509KeyPair(raw[1], raw[2]); err != nil {
		return nil, raw, fmt.Errorf("%s with %s: %w", f.cert, f.key, err)
	}
	leaf := m.pair.Leaf
	if now := time.Now(); now.After(leaf.NotAfter) || now.Before(leaf.NotBefore) {
		return nil, raw, fmt.Errorf("%s is only valid from %s to %s; %s", f.cert, leaf.NotBefore.Format(time.DateTime), leaf.NotAfter.Format(time.DateTime), renewal)
	}
	chains, err := verifiedChains(m.pair, m.roots, x509.ExtKeyUsageAny)
	if err != nil {
		return nil, raw, fmt.Errorf("%s is not signed by %s: %w", f.cert, f.ca, err)
	}
	m.expiring = firstToExpire(chains)
	return m, raw, nil
}

// firstToExpire returns the certificate that ends the validity of the chain that lasts longest.
func firstToExpire(chains [][]*x509.Certificate) *x509.Certificate {
	byEnd := func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }
	var firsts []*x509.Certificate
	for _, chain := range chains {
		firsts = append(firsts, slices.MinFunc(chain, byEnd))
	}
	return slices.MaxFunc(firsts, byEnd)
}

func intermediates(pair tls.Certificate) *x509.CertPool {
	pool := x509.NewCertPool()
	for _, der := range pair.Certificate[1:] {
		if c, err := x509.ParseCertificate(der); err == nil {
			pool.AddCert(c)
		}
	}
	return pool
}
