package settings

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cluster/certs"
	"github.com/simnode/simnode/internal/formats/secret"
)

// Certs loads the files named by the settings ca, cert and key. It returns nil if those settings
// are not given.
func (r *Reader) Certs() *certs.Files {
	ca := r.Text("ca", "")
	cert := r.Text("cert", "")
	key := r.Text("key", "")
	if ca == "" || cert == "" || key == "" {
		if ca+cert+key != "" {
			r.Fail(errors.New("--ca, --cert and --key must be used together; simnode certs generates them"))
		}
		return nil
	}
	return read(r, "cert", nil, func(string) (*certs.Files, error) { return certs.Load(ca, cert, key, nil) })
}

// GossipKey reads the gossip key from the file that a setting names, or else from the environment
// variable that holds the key itself. No error includes the key.
func (r *Reader) GossipKey(name string, variable Value) []byte {
	if _, inFile := r.Values[name]; !inFile && variable.Text != "" {
		key, err := decodeKey(variable.Text)
		if err != nil {
			r.Fail(variable.Wrap(err))
		}
		return key
	}
	return read(r, name, nil, func(file string) ([]byte, error) {
		if variable.Text != "" {
			return nil, fmt.Errorf("%s is also set: specify the key only once", variable.From)
		}
		data, err := secret.ReadFile(file)
		if err != nil {
			return nil, err
		}
		return decodeKey(string(data))
	})
}

func decodeKey(text string) ([]byte, error) {
	key, err := base64.StdEncoding.DecodeString(strings.TrimSpace(text))
	if n := len(key); err != nil || (n != 16 && n != 24 && n != 32) {
		return nil, errors.New(`invalid gossip key: expected 16, 24 or 32 bytes in base64, as printed by "openssl rand -base64 32"`)
	}
	return key, nil
}

// Tokens loads the API tokens from the file that a setting names.
func (r *Reader) Tokens(name string) *api.Tokens {
	return read(r, name, nil, func(file string) (*api.Tokens, error) {
		tokens, err := api.LoadTokens(file)
		if errors.Is(err, fs.ErrNotExist) {
			err = fmt.Errorf("%s does not exist", file)
		}
		return tokens, err
	})
}

// OpenSecrets returns a warning for each of the named settings whose file all users can read. Such
// files are not refused, because Kubernetes and Docker mount secrets that way by default.
func (r *Reader) OpenSecrets(names ...string) (warnings []error) {
	for _, name := range names {
		if err := secret.CheckPrivate(r.Values[name].Text); err != nil {
			warnings = append(warnings, r.Values[name].Wrap(err))
		}
	}
	return warnings
}
