// Package codepage reads text in the code page that its file states.
package codepage

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"

	"github.com/simnode/simnode/textfile"
)

// distinctive matches the part of a name such as ANSI 1251 or ISO-8859-2 that all spellings share.
var distinctive = regexp.MustCompile(`(?i)koi8.?[ru]|utf.?8|8859\D?\d+|\d{3,}`)

// Key returns the same text for all spellings of a code page's name, and "" for no such name.
func Key(name string) string {
	separators := strings.NewReplacer("-", "", "_", "", " ", "")
	return separators.Replace(strings.ToLower(distinctive.FindString(name)))
}

// Find returns the single-byte code page with a key, or nil.
func Find(key string) encoding.Encoding {
	for _, e := range charmap.All {
		if key != "" && Key(fmt.Sprint(e)) == key {
			return e
		}
	}
	return nil
}

var declaredEncoding = regexp.MustCompile(`^\s*<\?xml\s[^>]*encoding\s*=\s*["']([^"']*)`)

// DecodeXML is textfile.Decode for a file that may be XML, whose declaration may state a code page.
// Valid UTF-8 stays as it is, since editors convert a file without changing its declaration.
func DecodeXML(data []byte) ([]byte, error) {
	head := data[:min(len(data), 256)]
	if declared := declaredEncoding.FindSubmatch(head); declared != nil && !utf8.Valid(data) {
		key := Key(string(declared[1]))
		if key == "88591" || strings.EqualFold(string(declared[1]), "latin1") {
			key = "1252" // Windows writes this superset under the name of Latin-1.
		}
		if page := Find(key); page != nil {
			data, _ = page.NewDecoder().Bytes(data) // Each byte has a character.
		}
	}
	// Decode refuses XML by its declaration, in which a tab means the same as a space.
	if start := []byte("<?xml "); bytes.Contains(head, start) {
		data = bytes.Replace(data, start, []byte("<?xml\t"), 1)
	}
	return textfile.Decode(data)
}
