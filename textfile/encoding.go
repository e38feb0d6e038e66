package textfile

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

const byteOrderMark = "\ufeff"

// toUTF8 converts UTF-16 that has a byte order mark, and passes all other bytes on unchanged, so
// that checkUTF8 sees them.
func toUTF8() transform.Transformer { return unicode.BOMOverride(transform.Nop) }

// EncodingError is the error for a file that is not UTF-8 text. Its encoding cannot be known.
type EncodingError struct {
	// Line and Column count from 1.
	Line, Column int
	// Byte is the first one that is zero or is not valid UTF-8.
	Byte byte
}

func (e *EncodingError) Error() string {
	return fmt.Sprintf("line %d: %s; %s", e.Line, e.Problem(), e.Remedy())
}

// Problem says what is wrong, without the line.
func (e *EncodingError) Problem() string {
	if e.Byte == 0 {
		return "the text has a zero byte, as in UTF-16 without a byte order mark"
	}
	return fmt.Sprintf("byte 0x%02x is not valid UTF-8", e.Byte)
}

// Remedy says how to mend the file.
func (e *EncodingError) Remedy() string {
	example := "WINDOWS-1252"
	if e.Byte == 0 {
		example = "UTF-16LE"
	}
	return "save the file as UTF-8, or convert it with iconv -f ENCODING -t UTF-8, " +
		"where ENCODING is that of the file, such as " + example
}

// checkUTF8 returns an *EncodingError unless text is UTF-8 without zero bytes. The text has line
// feeds, and begins on firstLine of its file.
func checkUTF8(text []byte, firstLine int) error {
	if utf8.Valid(text) && bytes.IndexByte(text, 0) < 0 {
		return nil
	}
	e := &EncodingError{Line: firstLine, Column: 1}
	for {
		r, size := utf8.DecodeRune(text)
		switch {
		case r == 0, r == utf8.RuneError && size == 1:
			e.Byte = text[0]
			return e
		case r == '\n':
			e.Line++
			e.Column = 1
		default:
			e.Column++
		}
		text = text[size:]
	}
}
