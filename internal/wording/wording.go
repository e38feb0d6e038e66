// Package wording writes units and lists as a reader would say them.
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

// Some lists the first names, and counts the rest, as in "a, b, c, d, e and 2 more".
func Some(names []string) string {
	const most = 5
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}
