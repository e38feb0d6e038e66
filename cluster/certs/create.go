package certs

import (
	"cmp"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Validity periods of the certificates that Create generates. Apple's systems refuse a server's
// certificate that is valid for more than 825 days.
const (
	CAValidity   = 10 * 365 * 24 * time.Hour
	NodeValidity = 2 * 365 * 24 * time.Hour
	// skew is how far a certificate is backdated, so that machines with slow clocks accept it.
	skew = time.Hour
)

// Names of the CA's files in the directory that Create writes.
const (
	CAFile    = "ca.pem"
	CAKeyFile = "ca-key.pem"
)

// The common name of the CA that Create generates, and the organization of all its certificates.
const (
	caName       = "simnode CA"
	organization = "simnode"
)

// CertFile returns the file name that Create uses for a node's certificate.
func CertFile(node string) string { return node + ".pem" }

// KeyFile returns the file name that Create uses for a node's key.
func KeyFile(node string) string { return node + "-key.pem" }

var nodeName = regexp.MustCompile(`^[A-Za-z0-9]([A-Za-z0-9._-]{0,62}[A-Za-z0-9])?$`)

// Create writes certificates for the named nodes to dir. They are signed by the CA in dir, which is
// created if there is none. Each certificate is valid for its node's name, for hosts (the names or
// IP addresses at which nodes are reached), and for localhost, 127.0.0.1 and ::1. A host that is
// the name of a certificate in dir goes into that certificate alone. After an error, the files
// created so far remain, and all of them are complete.
//
// Create also writes certificates for users. A user's certificate
// serves only a client: it is valid for no node and no host.
func Create(dir string, nodes, users, hosts []string) error {
	names := slices.Concat(nodes, users)
	if err := check(dir, names, hosts); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	ca, key, err := authority(dir)
	if err != nil {
		return err
	}
	shared := append([]string{"localhost", "127.0.0.1", "::1"}, sharedHosts(dir, names, hosts)...)
	for i, name := range names {
		var validFor []string
		if i < len(nodes) {
			validFor = append([]string{name}, shared...)
		}
		if err := issue(dir, name, validFor, ca, key); err != nil {
			return fmt.Errorf("certificate of %q: %w", name, err)
		}
	}
	return nil
}

// sharedHosts returns the hosts that are not among names, and have no certificate in dir.
func sharedHosts(dir string, names, hosts []string) []string {
	return slices.DeleteFunc(slices.Clone(hosts), func(host string) bool {
		_, missing := os.Lstat(filepath.Join(dir, CertFile(host)))
		return missing == nil || slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, host) })
	})
}

// check validates the arguments of Create before anything is written.
func check(dir string, names, hosts []string) error {
	if len(names) == 0 {
		return errors.New("no node name given; specify at least one")
	}
	for i, name := range names {
		if !nodeName.MatchString(name) {
			return fmt.Errorf("node name %q: use at most 64 letters, digits, '.', '-' and '_', "+
				"starting and ending with a letter or digit", name)
		}
		if name == "ca" || slices.Contains(names[:i], name) {
			return fmt.Errorf("node name %q is taken", name)
		}
		for _, file := range []string{CertFile(name), KeyFile(name)} {
			path := filepath.Join(dir, file)
			if _, err := os.Lstat(path); err == nil {
				return fmt.Errorf("%s already exists; move it away to generate a new one", path)
			}
		}
	}
	for _, host := range hosts {
		if net.ParseIP(host) == nil && !nodeName.MatchString(host) {
			return fmt.Errorf("host %q is neither an IP address nor a host name (without a port)", host)
		}
	}
	return nil
}

// authority loads the CA in dir, or creates one.
func authority(dir string) (*x509.Certificate, *ecdsa.PrivateKey, error) {
	certPath, keyPath := filepath.Join(dir, CAFile), filepath.Join(dir, CAKeyFile)
	_, errCert := os.Lstat(certPath)
	_, errKey := os.Lstat(keyPath)
	if errors.Is(errCert, fs.ErrNotExist) && errors.Is(errKey, fs.ErrNotExist) {
		return createCA(certPath, keyPath)
	}
	pair, err := LoadPair(certPath, keyPath)
	if err != nil {
		return nil, nil, fmt.Errorf("the CA in %s cannot be used (%s and %s are both needed to sign): %w", dir, CAFile, CAKeyFile, err)
	}
	key, ok := pair.PrivateKey.(*ecdsa.PrivateKey)
	if !ok || !pair.Leaf.IsCA {
		return nil, nil, fmt.Errorf("%s is not a CA with an ECDSA key", certPath)
	}
	if time.Now().After(pair.Leaf.NotAfter) {
		return nil, nil, fmt.Errorf("%s expired on %s; create a new CA in another directory", certPath, pair.Leaf.NotAfter.Format(time.DateOnly))
	}
	return pair.Leaf, key, nil
}

func createCA(certPath, keyPath string) (*x509.Certificate, *ecdsa.PrivateKey, error) {
	template, key, err := template(caName, CAValidity)
	if err != nil {
		return nil, nil, err
	}
	template.IsCA = true
	template.BasicConstraintsValid = true
	template.MaxPathLenZero = true
	template.KeyUsage = x509.KeyUsageCertSign | x509.KeyUsageCRLSign
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		return nil, nil, err
	}
	ca, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, nil, err
	}
	return ca, key, writePair(certPath, keyPath, der, key)
}

// issue writes the certificate of a node that is reached at hosts or, without hosts, of a user.
func issue(dir, name string, hosts []string, ca *x509.Certificate, caKey *ecdsa.PrivateKey) error {
	template, key, err := template(name, NodeValidity)
	if err != nil {
		return err
	}
	if template.NotAfter.After(ca.NotAfter) {
		template.NotAfter = ca.NotAfter
	}
	template.KeyUsage = x509.KeyUsageDigitalSignature
	template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
	if len(hosts) > 0 {
		template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
	}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else if !slices.Contains(template.DNSNames, host) {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, ca, &key.PublicKey, caKey)
	if err != nil {
		return err
	}
	return writePair(filepath.Join(dir, CertFile(name)), filepath.Join(dir, KeyFile(name)), der, key)
}

func template(name string, valid time.Duration) (*x509.Certificate, *ecdsa.PrivateKey, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127))
	if err != nil {
		return nil, nil, err
	}
	now := time.Now()
	return &x509.Certificate{
		SerialNumber: serial,
		Subject:      pkix.Name{CommonName: name, Organization: []string{organization}},
		NotBefore:    now.Add(-skew),
		NotAfter:     now.Add(valid),
	}, key, nil
}

// writePair writes a certificate and its key to new files. The key comes first, because a
// certificate without its key would be useless.
func writePair(certPath, keyPath string, der []byte, key *ecdsa.PrivateKey) error {
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return err
	}
	if err := writeNew(keyPath, 0o600, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER})); err != nil {
		return err
	}
	if err := writeNew(certPath, 0o644, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})); err != nil {
		return errors.Join(err, os.Remove(keyPath))
	}
	return nil
}

// writeNew atomically creates a file, which must not exist yet.
func writeNew(path string, mode os.FileMode, data []byte) error {
	f, err := os.CreateTemp(filepath.Dir(path), ".new-*") // mode 0600
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	if err = f.Chmod(mode); err == nil {
		_, err = f.Write(data)
	}
	if err == nil {
		err = f.Sync()
	}
	if err := cmp.Or(err, f.Close()); err != nil {
		return err
	}
	return os.Link(f.Name(), path) // fails if path exists
}
