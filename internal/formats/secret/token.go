package secret

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/simnode/simnode/textfile"
)

// validToken admits only characters that an address can hold as they are.
var validToken = regexp.MustCompile(`^[A-Za-z0-9._~-]{16,256}$`)

// TokenFile returns the path of the file with the user's token, or "" if the user has no home.
func TokenFile() string {
	dir, err := os.UserConfigDir()
	if err != nil {
		return ""
	}
	return filepath.Join(dir, "simnode", "token")
}

// ReadToken returns the user's token, or "" if there is no file to read. It refuses a file that is
// open to other users.
func ReadToken() (string, error) {
	path := TokenFile()
	data, err := textfile.ReadFile(path)
	if err != nil {
		return "", nil
	}
	const remedy = "delete the file, and the next server that you start creates a new token"
	if mode, open := grants(path, othersAny); open {
		return "", fmt.Errorf("your token in %s is open to other users (mode %04o): %s", path, mode, remedy)
	}
	token := strings.TrimSpace(string(data))
	if !validToken.MatchString(token) {
		return "", fmt.Errorf("%s holds no token of 16 to 256 letters and digits: %s", path, remedy)
	}
	return token, nil
}

// NoToken starts the advice for a user without HasToken.
const NoToken = "your configuration directory cannot hold a private token"

// HasToken reports whether the user's clients can read the user's token.
func HasToken() bool {
	token, _ := ReadToken() // a file that is refused holds none
	return token != ""
}

// ServerToken returns the user's token, which it creates if there is none. If no private file can
// hold the token, as in a container without a home or on a share whose files all have one mode,
// each call returns a new one.
func ServerToken() (string, error) { return serverToken(os.CreateTemp) }

// errFixedModes means that a file which was created as private is open to other users.
var errFixedModes = errors.New("the file system has no private files")

// createTemp is os.CreateTemp, or a stand-in for another file system.
type createTemp func(dir, pattern string) (*os.File, error)

func serverToken(newFile createTemp) (string, error) {
	if token, _ := ReadToken(); token != "" {
		return token, nil
	}
	fresh := rand.Text()
	if err := create(TokenFile(), fresh, newFile); errors.Is(err, errFixedModes) {
		return fresh, nil // a file that is there is open too, and deleting it would not help
	}
	// Whatever create has returned, another server may have been faster.
	if token, err := ReadToken(); token != "" || err != nil {
		return token, err
	}
	return fresh, nil
}

// create writes a file that must not exist. No reader sees the file before it is complete.
func create(path, token string, newFile createTemp) error {
	if path == "" {
		return errors.New("no home directory")
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	temp, err := newFile(filepath.Dir(path), "token-*")
	if err != nil {
		return err
	}
	defer os.Remove(temp.Name())
	if _, open := grants(temp.Name(), othersAny); open {
		return errors.Join(errFixedModes, temp.Close())
	}
	_, err = temp.WriteString(token + "\n")
	if err := errors.Join(err, temp.Sync(), temp.Close()); err != nil {
		return err
	}
	return os.Link(temp.Name(), path)
}

// Derive returns 32 bytes that only the holders of a secret can compute, and that do not reveal it.
// Each list of words gives other bytes.
func Derive(secret []byte, words ...string) []byte {
	mac := hmac.New(sha256.New, secret)
	for _, word := range words {
		fmt.Fprintf(mac, "%d:%s", len(word), word)
	}
	return mac.Sum(nil)
}
