// Package textfile reads user-supplied files: tables, scenarios, patterns, settings, tokens and
// keys. Whichever editor, spreadsheet or shell saved a file, its parser sees UTF-8 with line feeds,
// and line numbers match those in the editor.
package textfile

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/transform"

	"github.com/simnode/simnode/internal/base/bytesize"
)

// maxSmall bounds the files that ReadFile accepts.
const maxSmall = 4 << 20

// ReadFile reads and decodes a small file, such as settings or a key. Errors name the path.
func ReadFile(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	data, err := io.ReadAll(io.LimitReader(file, maxSmall+1))
	if err != nil {
		return nil, err
	}
	if len(data) > maxSmall {
		return nil, fmt.Errorf("%s is larger than %s; is it the right file?", path, bytesize.MiB(maxSmall))
	}
	if data, err = Decode(data); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return data, nil
}

// Decode returns the text of a file in UTF-8, or in UTF-16 with a byte order mark, as UTF-8 with
// line feeds. It drops byte order marks, a final Ctrl-Z and a Markdown code fence around the text.
// Workbooks, archives and other well-known formats are refused by name, and all other encodings
// with an *EncodingError. Decode never modifies data.
func Decode(data []byte) ([]byte, error) {
	if err := checkFormat(data); err != nil {
		return nil, err
	}
	text, _, err := transform.Bytes(toUTF8(), data)
	if err != nil {
		return nil, err
	}
	text = plainLineEnds(bytes.TrimRight(bytes.TrimLeft(text, byteOrderMark), "\x1a"))
	if err := checkUTF8(text, 1); err != nil {
		return nil, err
	}
	return unfence(text), nil
}

func plainLineEnds(data []byte) []byte {
	// CR CR LF is CRLF written in text mode on Windows; a mark after a line end comes from joining
	// files.
	for _, end := range []string{"\r\r\n", "\r\n", "\r", "\n" + byteOrderMark} {
		if bytes.Contains(data, []byte(end)) {
			data = bytes.ReplaceAll(data, []byte(end), []byte("\n"))
		}
	}
	return data
}

// unfence empties the lines of a code fence that was copied along with the text.
func unfence(data []byte) []byte {
	inner, closed := bytes.CutSuffix(bytes.TrimSpace(data), []byte("\n```"))
	if !closed || !bytes.HasPrefix(data, []byte("```")) {
		return data
	}
	return data[bytes.IndexByte(data, '\n') : len(inner)+1]
}

// DecodeYAML is Decode for YAML. Text copied from a web page has no-break spaces where YAML needs
// plain ones; they are replaced in indentation, around a key and before a comment, but not inside
// values.
func DecodeYAML(data []byte) ([]byte, error) {
	data, err := Decode(data)
	if err != nil || !bytes.ContainsFunc(data, func(r rune) bool { return plainSpace(r) != r }) {
		return data, err
	}
	layout := regexp.MustCompile(`(?m)^[\p{Zs}-]*(\w+\p{Zs}*:\p{Zs}*)?|\p{Zs}+(#\p{Zs}|$)`)
	return layout.ReplaceAllFunc(data, func(b []byte) []byte { return bytes.Map(plainSpace, b) }), nil
}

// PlainSpaces replaces no-break and other typographic spaces with plain ones.
func PlainSpaces(s string) string { return strings.Map(plainSpace, s) }

func plainSpace(r rune) rune {
	if r > unicode.MaxASCII && unicode.Is(unicode.Zs, r) {
		return ' '
	}
	return r
}

// IsSpace reports whether r is white space or one of the invisible marks that come with copied
// text.
func IsSpace(r rune) bool {
	return unicode.IsSpace(r) || (r > unicode.MaxASCII && strings.ContainsRune("\u200b\u200e\u200f\u202a\u202c\u202d\u2060\ufeff", r))
}
