package sim

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/simnode/simnode/sim/internal/codec"
)

// Limits on the display of a value.
const (
	shownElements = 32   // of a list
	shownDepth    = 6    // of nesting
	shownText     = 1000 // in bytes
)

// valueText is like fmt's %+v, but bounded for any value: a state may be huge, and one with a
// StateCodec may contain itself.
func valueText(v reflect.Value) string { return clipped(string(appendValue(nil, v, shownDepth))) }

func appendValue(dst []byte, v reflect.Value, depth int) []byte {
	if depth == 0 || len(dst) > shownText {
		return append(dst, "…"...)
	}
	if v.CanAddr() { // also that of an unexported field
		v = codec.Value(v.Type(), v.Addr().UnsafePointer())
	}
	if v.CanInterface() && v.Type().Implements(reflect.TypeFor[fmt.Stringer]()) {
		return fmt.Append(dst, v.Interface())
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if v.IsNil() {
			return append(dst, "<nil>"...)
		}
		return appendValue(dst, v.Elem(), depth-1)
	case reflect.Struct:
		return appendItems(dst, "{", "}", v.NumField(), func(dst []byte, i int) []byte {
			return appendValue(append(dst, v.Type().Field(i).Name+":"...), v.Field(i), depth-1)
		})
	case reflect.Array, reflect.Slice:
		if text, ok := textIn(v); ok {
			return append(dst, text...)
		}
		return appendItems(dst, "[", "]", v.Len(), func(dst []byte, i int) []byte { return appendValue(dst, v.Index(i), depth-1) })
	case reflect.Map:
		return appendMap(dst, v, depth)
	}
	return fmt.Append(dst, v)
}

type mapEntry struct {
	key   []byte
	value reflect.Value
}

// sortedEntries orders the entries of a map by the text of their keys.
func sortedEntries(v reflect.Value, depth int) (entries []mapEntry) {
	for key, value := range v.Seq2() {
		entries = append(entries, mapEntry{appendValue(nil, key, depth), value})
	}
	slices.SortFunc(entries, func(a, b mapEntry) int { return bytes.Compare(a.key, b.key) })
	return entries
}

func appendMap(dst []byte, v reflect.Value, depth int) []byte {
	entries := sortedEntries(v, depth-1)
	return appendItems(dst, "map[", "]", len(entries), func(dst []byte, i int) []byte {
		return appendValue(append(append(dst, entries[i].key...), ':'), entries[i].value, depth-1)
	})
}

func appendItems(dst []byte, open, end string, n int, item func(dst []byte, i int) []byte) []byte {
	dst = append(dst, open...)
	for i := range n {
		if i > 0 {
			dst = append(dst, ' ')
		}
		if i == shownElements {
			dst = fmt.Appendf(dst, "and %d more", n-i)
			break
		}
		dst = item(dst, i)
	}
	return append(dst, end...)
}

// textIn returns the printable text that an array or slice of bytes holds before its padding of
// zeros.
func textIn(list reflect.Value) (string, bool) {
	if list.Type().Elem() != reflect.TypeFor[byte]() || (list.Kind() == reflect.Array && !list.CanAddr()) {
		return "", false
	}
	text := bytes.TrimRight(list.Bytes(), "\x00")
	return string(text), !bytes.ContainsFunc(text, func(r rune) bool { return r == utf8.RuneError || !strconv.IsPrint(r) })
}

// clipped returns valid UTF-8 of a length that can be shown.
func clipped(s string) string {
	if len(s) > shownText {
		return strings.ToValidUTF8(s[:shownText], "") + "…"
	}
	return strings.ToValidUTF8(s, "\uFFFD")
}
