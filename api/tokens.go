package api

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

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
)

func (r Role) String() string {
	switch r {
	case Public:
		return "public"
	case Read:
		return "read"
	case Operate:
		return "operate"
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
type Tokens struct{ list []token }

type token struct {
	role Role
	sum  [sha256.Size]byte
	line int
}

// LoadTokens reads a file of tokens; see ParseTokens.
func LoadTokens(path string) (*Tokens, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", path)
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
	return t, nil
}

// ParseTokens parses lines of the form "role token". The role is read or operate, and the token has
// 16 to 256 letters, digits and -._~+/=. Blank lines and lines that start with # are ignored. The
// error lists the invalid lines by number, up to a limit, and never quotes them.
func ParseTokens(data []byte) (*Tokens, error) {
	if len(data) > maxTokenFile {
		return nil, fmt.Errorf("more than %d bytes; is this a token file?", maxTokenFile)
	}
	data, err := textfile.Decode(data)
	if err != nil {
		return nil, err
	}
	t := &Tokens{}
	var wrong []string
	lines := bufio.NewScanner(bytes.NewReader(data))
	lines.Buffer(nil, maxTokenFile+1)
	for n := 1; lines.Scan(); n++ {
		words := strings.FieldsFunc(lines.Text(), textfile.IsSpace)
		if len(words) == 0 || strings.HasPrefix(words[0], "#") {
			continue
		}
		if err := t.add(words, n); err != nil {
			wrong = append(wrong, fmt.Sprintf("line %d: %v", n, err))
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
	if len(t.list) == 0 {
		return nil, fmt.Errorf("no tokens found; expected lines such as \"operate TOKEN\"")
	}
	return t, nil
}

// add validates the words of one line and adds its token.
func (t *Tokens) add(words []string, line int) error {
	if len(words) != 2 {
		return fmt.Errorf("%d words; expected a role and a token, such as \"operate TOKEN\"", len(words))
	}
	role := map[string]Role{"read": Read, "operate": Operate}[strings.ToLower(words[0])]
	if role == 0 {
		return fmt.Errorf("the first word is not a role; expected read or operate, then the token")
	}
	text := words[1]
	if len(text) < minToken || len(text) > maxToken || strings.Trim(text, tokenChars) != "" {
		return fmt.Errorf("the token must be %d to %d characters (letters, digits and -._~+/=); generate one with: openssl rand -hex 32", minToken, maxToken)
	}
	sum := sha256.Sum256([]byte(text))
	for _, other := range t.list {
		if other.sum == sum {
			return fmt.Errorf("duplicate of the token on line %d; tokens must be unique", other.line)
		}
	}
	if len(t.list) == maxTokens {
		return fmt.Errorf("more than %d tokens", maxTokens)
	}
	t.list = append(t.list, token{role, sum, line})
	return nil
}

const tokenChars = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~+/="

// role returns the role of a token, or false if t does not hold the token. Its running time does
// not depend on how much of the token matches.
func (t *Tokens) role(text string) (Role, bool) {
	if t == nil {
		return 0, false
	}
	sum := sha256.Sum256([]byte(text))
	found := 0
	for _, k := range t.list {
		same := subtle.ConstantTimeCompare(k.sum[:], sum[:])
		found = subtle.ConstantTimeSelect(same, int(k.role), found)
	}
	return Role(found), found != 0
}

// String returns only the number of tokens.
func (t *Tokens) String() string {
	if t == nil {
		return "no tokens"
	}
	return fmt.Sprintf("%d tokens", len(t.list))
}

// GoString keeps the hashes out of %#v.
func (t *Tokens) GoString() string { return t.String() }
