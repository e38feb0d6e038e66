package evidence

import (
	"slices"
	"strings"
)

// labelSort is a sort of number that names something, and is no amount.
type labelSort struct {
	// words are those of its headings.
	words string
	// values matches most of its values.
	values string
}

const years = `(1[789]|2[01])\d\d(\.0)?`

func labels() []labelSort {
	return []labelSort{
		{"code type key zip postcode", `\d+`},
		{"year yr built opened", years},
		{"lat latitude lon lng longitude", `-?\d{1,3}[.,]\d+`},
	}
}

// HoldsLabels reports whether the numbers of a column are IDs, codes, years or coordinates, and so
// do not stand for another column that a table lacks. heading holds the words of c's name, in lower
// case, and other those of the other column's name and default: it may take just such numbers.
func HoldsLabels(c *Column, heading, other []string) bool {
	has := func(list []string, words string) bool {
		return slices.ContainsFunc(strings.Fields(words), func(word string) bool { return slices.Contains(list, word) })
	}
	if has(heading, "id index fid objectid osmid unnamed") {
		return true
	}
	if has(heading, "per") {
		return false // It is a rate, as in calls per year.
	}
	if slices.ContainsFunc(other, whole(years)) {
		other = append(slices.Clip(other), "year")
	}
	all := c.Count(whole(""))
	for _, l := range labels() {
		if has(heading, l.words) && !has(other, l.words) && 2*c.Count(whole(l.values)) > all {
			return true
		}
	}
	return false
}
