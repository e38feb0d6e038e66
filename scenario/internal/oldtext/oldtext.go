// Package oldtext migrates the files of stored work to UTF-8. Releases up to 1.3 guessed the
// encoding of a file, and their work keeps the text that it had. New work is never converted.
package oldtext

import (
	"bytes"
	"cmp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

// wide is an encoding with more than one byte per code unit.
type wide struct {
	encoding.Encoding
	// mark is the byte order mark, which is one code unit long.
	mark string
	// low is the index of the least significant byte in a unit.
	low int
}

// ToUTF8 returns the text that those releases read in data, as UTF-8 without zero bytes.
func ToUTF8(data []byte) []byte {
	if w := findWide(data); w.Encoding != nil {
		whole := len(data) - len(data)%len(w.mark)   // A final Ctrl-Z may be a single byte.
		data, _ = w.NewDecoder().Bytes(data[:whole]) // The decoder replaces what is invalid.
	} else {
		data = fromWindows1252(data)
	}
	// Other bytes were allowed in comments and unused columns. Map replaces the invalid ones.
	return bytes.Map(func(r rune) rune { return cmp.Or(r, utf8.RuneError) }, data)
}

// findWide returns the wide encoding that data begins in. Its Encoding is nil if there is none.
func findWide(data []byte) (best wide) {
	most := 0
	// UTF-32 comes first: its little-endian mark begins with that of UTF-16.
	for _, w := range []wide{
		{utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM), "\xff\xfe\x00\x00", 0},
		{utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM), "\x00\x00\xfe\xff", 3},
		{unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), "\xff\xfe", 0},
		{unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), "\xfe\xff", 1},
	} {
		if bytes.HasPrefix(data, []byte(w.mark)) {
			return w
		}
		if n := w.evidence(data); n > most {
			best, most = w, n
		}
	}
	return best
}

// evidence counts the bytes at the start of data that encode ASCII characters in this encoding. It
// returns 0 if there are too few.
func (w wide) evidence(data []byte) int {
	size := len(w.mark)
	units, ascii := min(len(data), 2048)/size, 0
	for i := range units {
		unit := data[i*size:][:size]
		switch {
		case unit[w.low] != 0 && bytes.Count(unit, []byte{0}) == size-1:
			ascii++
		case ascii == 0 && bytes.IndexByte(unit, '\n') >= 0 && utf8.Valid(data[:i*size]) && i > 2:
			return 0 // The first line is narrow text.
		}
	}
	if ascii < 2 || ascii*4 <= units {
		return 0
	}
	return ascii * size
}

// fromWindows1252 converts the bytes that are not UTF-8. It returns data unchanged if they do not
// look like Western European text: other scripts give long runs of them, and the code pages of DOS
// and the classic Mac put common letters where Windows-1252 has rare signs.
func fromWindows1252(data []byte) []byte {
	const longestRun, rare = 3, "\ufffd‚ƒ†‡ˆ‰Š‹Ž˜›Ÿ¤¦¨¬¯¸ÿ"
	out := make([]byte, 0, len(data)+len(data)/16)
	run, foreign := 0, false
	for rest := data; len(rest) > 0; {
		r, size := utf8.DecodeRune(rest)
		if r == utf8.RuneError && size == 1 {
			r, foreign = charmap.Windows1252.DecodeByte(rest[0]), true
			if r < '\u00a0' || strings.ContainsRune(rare, r) {
				return data
			}
		}
		run += size
		if r < utf8.RuneSelf || r == '\u00a0' {
			run, foreign = 0, false
		}
		if foreign && run > longestRun {
			return data
		}
		out, rest = utf8.AppendRune(out, r), rest[size:]
	}
	return out
}
