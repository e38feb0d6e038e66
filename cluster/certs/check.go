package certs

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"time"
)

// Verify checks that a certificate is currently valid, is signed by one of the roots, and allows
// the given usage.
func Verify(pair tls.Certificate, roots *x509.CertPool, usage x509.ExtKeyUsage) error {
	_, err := verifiedChains(pair, roots, usage)
	return err
}

func verifiedChains(pair tls.Certificate, roots *x509.CertPool, usage x509.ExtKeyUsage) ([][]*x509.Certificate, error) {
	if len(pair.Certificate) == 0 {
		return nil, errors.New("the certificate is empty")
	}
	leaf, err := x509.ParseCertificate(pair.Certificate[0])
	if err != nil {
		return nil, err
	}
	return leaf.Verify(x509.VerifyOptions{
		Roots: roots, Intermediates: intermediates(pair), KeyUsages: []x509.ExtKeyUsage{usage},
	})
}

// Names returns the node names that a certificate is valid for. A certificate from Create is valid
// for its common name alone, because its DNS names include hosts that other certificates share. Any
// other certificate is valid for its DNS names or, if it has none, for its common name.
func Names(c *x509.Certificate) []string {
	created := c.Issuer.CommonName == caName && slices.Equal(c.Subject.Organization, []string{organization})
	if created || len(c.DNSNames) == 0 {
		return []string{c.Subject.CommonName}
	}
	return c.DNSNames
}

// IsClientOnly reports whether a certificate is restricted to purposes other than server
// authentication. Such a certificate belongs to a user, and no node may present it.
func IsClientOnly(c *x509.Certificate) bool {
	uses := c.ExtKeyUsage
	return len(uses) > 0 && !slices.Contains(uses, x509.ExtKeyUsageServerAuth) && !slices.Contains(uses, x509.ExtKeyUsageAny)
}

// CheckNode returns an error if other nodes would reject the certificate from a node with the given
// name.
func (f *Files) CheckNode(name string) error {
	m := f.latest()
	if names := Names(m.pair.Leaf); !slices.Contains(names, name) {
		return fmt.Errorf("certificate %s is for %q, but this node is named %q", f.cert, names, name)
	}
	for _, usage := range []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth} {
		if err := Verify(m.pair, m.roots, usage); err != nil {
			return fmt.Errorf("certificate %s must allow both server and client authentication: %w", f.cert, err)
		}
	}
	return nil
}

// Expires returns when other nodes stop accepting the certificate, because it or a certificate of
// its CAs expires.
func (f *Files) Expires() time.Time { return f.latest().expiring.NotAfter }

// CheckExpiry returns an error if a certificate of the chain expires within 30 days.
func (f *Files) CheckExpiry() error {
	m := f.latest()
	end := m.expiring.NotAfter
	if time.Until(end) >= 30*24*time.Hour {
		return nil
	}
	what := "certificate " + f.cert
	if !m.expiring.Equal(m.pair.Leaf) {
		what = fmt.Sprintf("the CA %q of %s", m.expiring.Subject.CommonName, what)
	}
	return fmt.Errorf("%s expires on %s; %s", what, end.Format(time.DateOnly), renewal)
}

// renewal says how to get a new certificate.
const renewal = "generate a new one (simnode certs) or, on Kubernetes, renew the Secret"
