package certs

import (
	"crypto/tls"

	"github.com/simnode/simnode/internal/formats/secret"
)

// LoadPair is like tls.LoadX509KeyPair, but accepts PEM files in any encoding that an editor may
// have used. It refuses files that other users can write.
func LoadPair(certFile, keyFile string) (tls.Certificate, error) {
	cert, err := secret.ReadFile(certFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := secret.ReadFile(keyFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair(cert, key)
}
