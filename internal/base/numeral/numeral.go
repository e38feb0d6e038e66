// Package numeral groups and orders numbers that are written as text, and chooses their units.
package numeral

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Group inserts commas between the thousands of a decimal number.
func Group(s string) string {
	start := len(s) - len(strings.TrimPrefix(s, "-"))
	end := strings.Index(s+".", ".")
	for i := end - 3; i > start; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}

// SortedKeys returns the keys of a JSON object: integers in numeric order, then the others as text.
func SortedKeys(m map[string]any) []string { return slices.SortedFunc(maps.Keys(m), compare) }

func compare(a, b string) int {
	m, errM := strconv.ParseInt(a, 10, 64)
	n, errN := strconv.ParseInt(b, 10, 64)
	switch {
	case errM == nil && errN == nil && m != n:
		return cmp.Compare(m, n)
	case errM == nil && errN != nil:
		return -1
	case errM != nil && errN == nil:
		return 1
	}
	return strings.Compare(a, b)
}
