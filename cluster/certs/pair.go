package certs

import (
	"crypto/tls"

	"github.com/simnode/simnode/textfile"
)

// LoadPair is like tls.LoadX509KeyPair, but accepts PEM files in any encoding that an editor may
// have used.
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
