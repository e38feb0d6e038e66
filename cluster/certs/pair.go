package certs

import (
	"crypto/tls"

	"github.com/simnode/simnode/textfile"
)

// LoadPair is tls.LoadX509KeyPair for PEM files in any encoding that an editor may have saved them in.
func LoadPair(certFile, keyFile string) (tls.Certificate, error) {
	cert, err := textfile.ReadFile(certFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := textfile.ReadFile(keyFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair(cert, key)
}
