// Package resultpath looks up results by their paths. A path joins the keys of a result with dots,
// as in wait.of.red.mean.
package resultpath

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	// ByLabel is the key under which a series holds the results of each label.
	ByLabel = "of"
	// AnyLabel takes the place of the label in a path that applies to every label.
	AnyLabel = "(any)"
)

// Find returns the key of a map that applies to a path: the path itself, or else the path with
// AnyLabel in place of its label.
func Find[T any](in map[string]T, path string) (key string, found bool) {
	const separator = "." + ByLabel + "."
	series, _, hasLabel := strings.Cut(path, separator)
	_, found = in[path]
	if found || !hasLabel {
		return path, found
	}
	key = series + separator + AnyLabel
	_, found = in[key]
	if found {
		return key, true
	}
	// A label may contain dots, so only the last word can be the name of a statistic.
	key += path[strings.LastIndex(path, "."):]
	_, found = in[key]
	return key, found
}

// percentilePattern matches p05, p90 and p999, but not p5 and p100, which would be misread.
var percentilePattern = regexp.MustCompile(`^p(\d\d|\d\d+[1-9])$`)

// Percentile returns the probability that the name of a statistic stands for. The digits of a name
// such as p90 are the decimals of the probability.
func Percentile(name string) (p float64, ok bool) {
	if name == "median" {
		return 0.5, true
	}
	if !percentilePattern.MatchString(name) {
		return 0, false
	}
	p, _ = strconv.ParseFloat("0."+name[1:], 64)
	return p, true
}

// Column returns the name of the column for a path or another name. Characters that could confuse a
// CSV or Parquet reader become underscores.
func Column(name string) string {
	name = cmp.Or(name, "column")
	return strings.Map(func(r rune) rune {
		if r == utf8.RuneError || unicode.IsSpace(r) || unicode.IsControl(r) || strings.ContainsRune(",;\"'`\\.", r) {
			return '_'
		}
		return r
	}, name)
}
