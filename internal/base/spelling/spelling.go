// Package spelling compares names, and suggests the name that a user probably meant.
package spelling

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Help lists the allowed values for a message. It first suggests the one closest to got, if
// any is close.
func Help(got, what string, allowed []string) string {
	list := "allowed: " + List(allowed)
	if len(allowed) == 0 {
		list = "there are no " + what
	}
	return DidYouMean(got, allowed) + list
}

// DidYouMean suggests the value closest to got, followed by a space, or returns "" if none is close.
func DidYouMean(got string, allowed []string) string {
	if near := Nearest(got, allowed); near != "" {
		return fmt.Sprintf("did you mean %q? ", near)
	}
	return ""
}

// List joins values with commas. It quotes those that could not be seen or told apart otherwise.
func List(values []string) string {
	shown := make([]string, len(values))
	for i, v := range values {
		shown[i] = v
		if v == "" || v != strings.TrimSpace(v) || strings.Contains(v, ",") {
			shown[i] = strconv.Quote(v)
		}
	}
	return strings.Join(shown, ", ")
}

// Nearest returns the candidate with the smallest edit distance to word, or "" if none is close.
// Ties go to the earliest candidate.
func Nearest(word string, candidates []string) string {
	if word == "" || len(word) > 64 {
		return ""
	}
	best, bestDistance := "", 1+max(1, utf8.RuneCountInString(word)/3)
	for _, c := range candidates {
		d := Distance([]rune(strings.ToLower(word)), []rune(strings.ToLower(c)))
		if d < bestDistance {
			best, bestDistance = c, d
		}
	}
	return best
}

// Distance counts insertions, deletions, changes and swaps of neighbours (optimal string
// alignment; F. Damerau, "A technique for computer detection and correction of spelling errors",
// 1964).
func Distance(a, b []rune) int {
	before := make([]int, len(b)+1)
	last := make([]int, len(b)+1)
	row := make([]int, len(b)+1)
	for j := range last {
		last[j] = j
	}
	for i := 1; i <= len(a); i++ {
		row[0] = i
		for j := 1; j <= len(b); j++ {
			change := last[j-1]
			if a[i-1] != b[j-1] {
				change++
			}
			row[j] = min(last[j]+1, row[j-1]+1, change)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				row[j] = min(row[j], before[j-2]+1)
			}
		}
		spare := before
		before = last
		last = row
		row = spare
	}
	return last[len(b)]
}
