// Package wording writes units, counts and lists as a reader would say them.
package wording

import (
	"cmp"
	"fmt"
	"strings"
)

var periods = map[string]string{"s": "second", "min": "minute", "h": "hour", "d": "day"}

// Unit returns the words that follow a number, such as "per day" for 1/d. Only rates change.
func Unit(unit string) string {
	per, isRate := strings.CutPrefix(unit, "1/")
	if !isRate {
		return unit
	}
	return "per " + cmp.Or(periods[per], per)
}

// Counted returns a number with a noun whose plural ends in s, as in "1 node" and "2 nodes".
func Counted[N int | int64](n N, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}

// moreLikeIt is a stored mark, since a warning is stored as one line of text.
const moreLikeIt = " (and %d more like it)"

// MoreLikeIt returns the remark that follows the first of several findings, or "" without others.
func MoreLikeIt(others int) string {
	if others <= 0 {
		return ""
	}
	return fmt.Sprintf(moreLikeIt, others)
}

// Findings returns the number of findings that a text stands for, which is 1 unless it has the
// remark of MoreLikeIt.
func Findings(text string) int {
	start, _, _ := strings.Cut(moreLikeIt, "%d")
	for at := strings.LastIndex(text, start); at >= 0; at = strings.LastIndex(text[:at], start) {
		var others int32
		if _, err := fmt.Sscanf(text[at:], moreLikeIt, &others); err == nil && others > 0 {
			return 1 + int(others)
		}
	}
	return 1
}

// Abridge replaces the items after the first most with one item such as "and 2 more". It does not
// change its argument.
func Abridge(items []string, most int) []string {
	if len(items) <= most {
		return items
	}
	return append(items[:most:most], fmt.Sprintf("and %d more", len(items)-most))
}

// Some lists the first names, and counts the rest, as in "a, b, c, d, e and 2 more".
func Some(names []string) string {
	const most = 5
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}
