package api

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/textfile"
)

// Role is a level of access that a request requires and a client has. Each role includes those
// before it.
type Role byte

const (
	// Public needs no credentials.
	Public Role = iota + 1
	// Read allows reading everything, but no changes.
	Read
	// Operate also allows changes, such as submitting, pausing, resuming and stopping jobs.
	Operate
	// Admin also allows setting the limits for owners, and changing the jobs of others in a cluster
	// that protects them.
	Admin
)

func (r Role) String() string {
	switch r {
	case Public:
		return "public"
	case Read:
		return "read"
	case Operate:
		return "operate"
	case Admin:
		return "admin"
	}
	return "none"
}

// Limits of a token file.
const (
	maxTokenFile = 1 << 20
	maxTokens    = 1000
	minToken     = 16
	maxToken     = 256
	// maxListedErrors is the maximum number of invalid lines that an error lists.
	maxListedErrors = 20
)

// Tokens holds the bearer tokens (RFC 6750) that a server accepts. It stores only their hashes, and
// prints only their count.
type Tokens struct {
	list atomic.Pointer[[]token]
	// path is the file that the tokens come from, or empty.
	path string

	// reading guards the fields below it.
	reading sync.Mutex
	// read is when the file was last read.
	read time.Time
	// trouble is the error of that reading, or empty.
	trouble string
}

type token struct {
	role Role
	name string
	sum  [sha256.Size]byte
	line int
}

// reloadEvery is the longest time for which a Server uses tokens without reading their file again.
const reloadEvery = time.Second

// LoadTokens reads a file of tokens; see ParseTokens. A Server follows the changes of that file.
func LoadTokens(path string) (*Tokens, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	if err := secret.CheckUnwritable(path); err != nil {
		return nil, err
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	data, err := io.ReadAll(io.LimitReader(file, maxTokenFile+1))
	if err != nil {
		return nil, err
	}
	t, err := ParseTokens(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	t.path = path
	return t, nil
}

// reload reads the tokens' file again if that is due. If the file is not valid, the tokens stay as
// they are. It does not wait for another call, so that a disk that hangs holds up only one request.
func (t *Tokens) reload(log *slog.Logger) {
	if t == nil || t.path == "" || !t.reading.TryLock() {
		return
	}
	defer t.reading.Unlock()
	if time.Since(t.read) < reloadEvery {
		return
	}
	now, err := LoadTokens(t.path)
	t.read = time.Now()
	if err != nil {
		if t.trouble != err.Error() {
			t.trouble = err.Error()
			log.Warn("the tokens cannot be reloaded; the previous ones stay valid", "error", err)
		}
		return
	}
	if t.trouble != "" || !slices.Equal(t.all(), now.all()) {
		t.trouble = ""
		t.list.Store(now.list.Load())
		log.Info("tokens reloaded", "tokens", len(now.all()))
	}
}

func (t *Tokens) all() []token {
	if t == nil || t.list.Load() == nil {
		return nil
	}
	return *t.list.Load()
}

// ParseTokens parses lines of the form "role token" or "role token name=NAME". The role is read,
// operate or admin, and the token has 16 to 256 letters, digits and -._~+/=. A word that starts
// with # begins a comment. The error lists the invalid lines by number, up to a limit, and never
// quotes them.
func ParseTokens(data []byte) (*Tokens, error) {
	if len(data) > maxTokenFile {
		return nil, fmt.Errorf("more than %d bytes; is this a token file?", maxTokenFile)
	}
	data, err := textfile.Decode(data)
	if err != nil {
		return nil, err
	}
	var list []token
	var wrong []string
	lines := bufio.NewScanner(bytes.NewReader(data))
	lines.Buffer(nil, maxTokenFile+1)
	for n := 1; lines.Scan(); n++ {
		words := strings.FieldsFunc(lines.Text(), textfile.IsSpace)
		if i := slices.IndexFunc(words, func(w string) bool { return w[0] == '#' }); i >= 0 {
			words = words[:i]
		}
		if len(words) == 0 {
			continue
		}
		if k, err := parseToken(words, n, list); err != nil {
			wrong = append(wrong, fmt.Sprintf("line %d: %v", n, err))
		} else {
			list = append(list, k)
		}
	}
	if err := lines.Err(); err != nil {
		return nil, err
	}
	if more := len(wrong) - maxListedErrors; more > 0 {
		wrong = append(wrong[:maxListedErrors], fmt.Sprintf("and %d more lines", more))
	}
	if len(wrong) > 0 {
		return nil, errors.New(strings.Join(wrong, "; "))
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("no tokens found; expected lines such as \"operate TOKEN\"")
	}
	t := &Tokens{}
	t.list.Store(&list)
	return t, nil
}

// parseToken parses the words of one line. before holds the tokens of the earlier lines.
func parseToken(words []string, line int, before []token) (token, error) {
	k := token{line: line}
	// The name has a prefix so that it cannot swap places with the token, and become one.
	if len(words) == 3 && strings.HasPrefix(words[2], "name=") {
		k.name, words = words[2][len("name="):], words[:2]
		if !validName(k.name) {
			return k, fmt.Errorf("the name must be 1 to %d bytes of printable text", control.MaxUser)
		}
	}
	if len(words) != 2 {
		return k, fmt.Errorf("%d words; expected a role, a token and optionally a name, such as \"operate TOKEN name=alice\"", len(words))
	}
	if k.role = map[string]Role{"read": Read, "operate": Operate, "admin": Admin}[strings.ToLower(words[0])]; k.role == 0 {
		return k, fmt.Errorf("the first word is not a role; expected read or operate (or admin), then the token")
	}
	text := words[1]
	if strings.HasPrefix(text, "name=") {
		return k, fmt.Errorf("the token must come before the name, as in \"operate TOKEN name=alice\"")
	}
	if len(text) < minToken || len(text) > maxToken || strings.Trim(text, tokenChars) != "" {
		return k, fmt.Errorf("the token must be %d to %d characters (letters, digits and -._~+/=); generate one with: openssl rand -hex 32", minToken, maxToken)
	}
	k.sum = sha256.Sum256([]byte(text))
	for _, other := range before {
		if other.sum == k.sum {
			return k, fmt.Errorf("duplicate of the token on line %d; tokens must be unique", other.line)
		}
	}
	if len(before) == maxTokens {
		return k, fmt.Errorf("more than %d tokens", maxTokens)
	}
	return k, nil
}

const tokenChars = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~+/="

// find returns a token, or false if t does not hold it. Its running time does not depend on how
// much of the token matches.
func (t *Tokens) find(text string) (token, bool) {
	list := t.all()
	sum := sha256.Sum256([]byte(text))
	found := -1
	for i := range list {
		found = subtle.ConstantTimeSelect(subtle.ConstantTimeCompare(list[i].sum[:], sum[:]), i, found)
	}
	if found < 0 {
		return token{}, false
	}
	return list[found], true
}

// String returns only the number of tokens.
func (t *Tokens) String() string {
	if t == nil {
		return "no tokens"
	}
	return fmt.Sprintf("%d tokens", len(t.all()))
}

// GoString keeps the hashes out of %#v.
func (t *Tokens) GoString() string { return t.String() }
