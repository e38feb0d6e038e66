package summary

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Printable makes text safe for a terminal. Control characters other than newline and tab,
// bidirectional overrides and bytes that are not UTF-8 become Go escapes such as \x1b. Applying it
// twice changes nothing more.
func Printable(text string) string {
	var b strings.Builder
	for len(text) > 0 {
		r, size := utf8.DecodeRuneInString(text)
		char := text[:size]
		if isControl(r) || (r == utf8.RuneError && size == 1) {
			char = strings.Trim(strconv.Quote(char), `"`)
		}
		b.WriteString(char)
		text = text[size:]
	}
	return b.String()
}

func isControl(r rune) bool {
	return (unicode.IsControl(r) && r != '\n' && r != '\t') || (r >= '\u202a' && r <= '\u202e') || (r >= '\u2066' && r <= '\u2069')
}

// oneLine is like Printable, but also escapes newlines, so that a name or value cannot start a new
// line.
func oneLine(text string) string { return strings.ReplaceAll(Printable(text), "\n", `\n`) }

// escapeJSON escapes the control characters that encoding/json lets through, such as DEL and
// U+009B.
func escapeJSON(data []byte) []byte {
	if !slices.ContainsFunc(data, func(b byte) bool { return b > '~' }) {
		return data // encoding/json has escaped the other control characters of ASCII
	}
	out := make([]byte, 0, len(data))
	for _, r := range string(data) {
		if isControl(r) {
			out = fmt.Appendf(out, `\u%04x`, r)
		} else {
			out = utf8.AppendRune(out, r)
		}
	}
	return out
}

// OneLine is like Printable, but also escapes newlines and tabs, for text that came over the
// network.
func OneLine(s string) string {
	if !strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return s
	}
	quoted := strconv.Quote(s)
	return strings.ReplaceAll(quoted[1:len(quoted)-1], `\"`, `"`)
}
