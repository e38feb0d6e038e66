package textfile

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/simnode/simnode/internal/base/tier"
)

func streamed(data []byte, limit int64) (text []byte, err error) {
	s, err := NewStream(io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data))), limit)
	if err != nil {
		return nil, err
	}
	for next := s.Pieces(); err == nil; {
		var piece []byte
		piece, err = next()
		text = append(text, piece...)
	}
	if err != io.EOF {
		return nil, err
	}
	return text, nil
}

func TestStreamGivesWhatDecodeGives(t *testing.T) {
	// Each file has its end, which decides, in another piece than its start.
	long := func(line string) string { return strings.Repeat(line, pieceSize/len(line)+9) }
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(long("é,\U0001f600\r\n"))
	var packed bytes.Buffer
	z, _ := gzip.NewWriterLevel(&packed, gzip.BestSpeed)
	_, _ = io.WriteString(z, long("a,b\r\n"))
	if err := errors.Join(err, z.Close()); err != nil {
		t.Fatal(err)
	}
	files := map[string]string{
		"short":             "```\na\r\n```",
		"Macintosh":         long("é,b\r") + "\x1a",
		"Windows-1252":      long("a,b\r\n") + "\xc9,c\r\n",
		"another code page": "\xc9\n" + long("a,b\n") + "\xe0\xe1\xe2\xe3\xe4",
		"one line":          long("京"),
		"UTF-16":            wide,
		"UTF-16 and Ctrl-Z": wide + "\x1a",
		"UTF-16, cut short": wide[:len(wide)-1],
		"ends in UTF-16":    long("a\n") + "b\x00\r\x00\n\x00",
		"gzip":              packed.String(),
		"gzip, cut short":   packed.String()[:packed.Len()-3],
		"PDF":               "%PDF-" + long("a\n"),
	}
	for shift := range 10 {
		if shift == 0 || !tier.IsReduced() {
			files[fmt.Sprint("joined files, ", shift)] = "\ufeff" + strings.Repeat("x", shift) + long("\ufeffé,b\r\r\n")
		}
	}
	for name, file := range files {
		want, wantErr := Gunzip([]byte(file), 1<<30)
		if wantErr == nil {
			want, wantErr = Decode(want)
		}
		got, err := streamed([]byte(file), 1<<30)
		if fmt.Sprint(err) != fmt.Sprint(wantErr) || err == nil && !bytes.Equal(got, want) {
			t.Errorf("%s: %d bytes and %v, want %d bytes and %v", name, len(got), err, len(want), wantErr)
		}
	}
	if _, err := streamed(packed.Bytes(), pieceSize); !errors.Is(err, ErrTooLarge) {
		t.Errorf("beyond the limit: %v", err)
	}
}
