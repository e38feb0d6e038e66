package textfile

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"pgregory.net/rapid"
)

func TestEveryEncodingGivesTheSameText(t *testing.T) {
	encodings := []encoding.Encoding{
		unicode.UTF8, unicode.UTF8BOM, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
	}
	rapid.Check(t, func(t *rapid.T) {
		pick := func(list ...string) string { return rapid.SampledFrom(list).Draw(t, "form") }
		want := rapid.StringMatching(`([aéЖ京一😀]{0,3}[a-z,]{3,9}\n{1,2}){1,5}x?`).Draw(t, "text")
		text := pick("", byteOrderMark) + strings.ReplaceAll(want, "\n", pick("\n", "\r", "\r\n", "\r\r\n")) + pick("", "\x1a")
		data, err := rapid.SampledFrom(encodings).Draw(t, "encoding").NewEncoder().Bytes([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if got, err := Decode(data); err != nil || string(got) != want {
			t.Fatalf("%q: got %q, %v", data, got, err)
		}
	})
}

func TestDecodeYAML(t *testing.T) {
	for data, want := range map[string]string{
		"```yaml\na: 1\n```\n":             "\na: 1\n",
		"\u00a0 a:\u00a0b\u00a0c\u00a0# d": "  a: b\u00a0c # d",
	} {
		if got, err := DecodeYAML([]byte(data)); err != nil || string(got) != want {
			t.Errorf("%q: got %q, %v", data, got, err)
		}
	}
}

func TestRefusalsNameFileAndCause(t *testing.T) {
	path := filepath.Join(t.TempDir(), "f")
	for data, want := range map[string]string{
		"PK\x03\x04[Content_Types].xml": ".xlsx", "PK\x03\x04opendocument.spreadsheet": ".ods", "PK\x03\x04": "zip",
		"\xd0\xcf\x11\xe0": ".xls", "\x1f\x8b": "gzip", `{\rtf1`: "RTF", "\n<!DOCTYPE html>": "web page",
		"a\r\nb\rGy\xf5r": "line 3: byte 0xf5", "\ufeffZ\xfcrich": "line 1: byte 0xfc", "# \xcc\xee\n": "iconv",
		"a\x00\n\x00": "line 1: the text has a zero byte", "\xff\xfe\x00\x00a\x00\x00\x00": "zero byte",
		"name: abc\nb\x00\r\x00\n\x00":  "line 2: the text has a zero byte",
		strings.Repeat("a", maxSmall+1): "larger than",
	} {
		if err := os.WriteFile(path, []byte(data), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := ReadFile(path); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), path) {
			t.Errorf("%.40q: got %v, want %s", data, err, want)
		}
	}
}

func TestExpandHome(t *testing.T) {
	t.Setenv("HOME", "/h")
	t.Setenv("USERPROFILE", "/h")
	for path, want := range map[string]string{"~": "/h", "~/a": "/h/a", "./~/a": "./~/a", "~old.csv": "~old.csv", "": ""} {
		if got, err := ExpandHome(path); err != nil || got != want {
			t.Errorf("%q: got %q, %v", path, got, err)
		}
	}
	t.Setenv("HOME", "")
	t.Setenv("USERPROFILE", "")
	if got, err := ExpandHome("~/a"); err == nil {
		t.Errorf("without a home directory: got %q", got)
	}
}

func FuzzDecode(f *testing.F) {
	for _, s := range []string{"a\r\nb\r\x1a", "\xff\xfea\x00", "\x00\x00\x00a\x00\x00\x00b", "caf\xe9", "```\n```", "a:\u00a0b"} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		before := bytes.Clone(data)
		text, _ := DecodeYAML(data)
		if !bytes.Equal(data, before) || bytes.ContainsRune(text, '\r') || len(text) > 3*len(data) {
			t.Fatalf("%q gives %q", before, text)
		}
	})
}
