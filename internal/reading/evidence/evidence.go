// Package evidence tests a reader's defaults against what a file itself says.
//
// The rule: before a default applies, test it against the rows. If the rows contradict the default,
// use them where they have one meaning, and otherwise refuse with the line that settles the matter.
// Test values, and not only headings. A test that can be wrong about a correct file needs a simple
// way to say that the file is right, such as ignore in a mapping.
//
// All such tests are here, as pure functions and as tables of [Clue]. The package reads no file and
// knows no scenario: a reader collects each [Column], asks, and words the refusal. Each subject has
// a file:
//
//   - grids.go: the lengths of power lines, and the steps of hourly profiles
//   - labels.go: the extra numbers of any table that are no amounts
//   - matrices.go: the sides, totals, headings and sorts of rows of matrices of trips
//   - periods.go: the headings, numbering and lengths of the periods of matrices and counts
//   - orbits.go: the model behind the elements of satellites, and their dates of decay
//   - links.go: the directions, units and capacities in tables of links
//   - maps.go: the coordinates of maps and positions, and the sea beside a terrain
//   - roads.go: the properties of roads that are drawn as lines
//   - tracks.go: the times, ground and positions of recordings; tracks_pace.go: their gaps and
//     errors; tracks_speeds.go: the units of their speeds
package evidence

import (
	"regexp"
	"slices"
	"strings"
)

// Topic is what a default decides. Its text completes "the column seems to give".
type Topic string

// Clue describes a column that speaks about a topic. A column fits if it has a value and passes
// all tests that are set. The patterns are regular expressions, and ignore case.
type Clue struct {
	About Topic
	// Name matches a part of the column's name, from which spaces and "_-." are removed.
	Name string
	// All matches each whole value.
	All string
	// Most matches the whole value in more than half of the rows that have one.
	Most string
	// Some holds patterns that each match at least one whole value.
	Some []string
	// Unless holds patterns of values that agree with the default or mean something else. A column
	// does not fit if one of the patterns matches all of its values.
	Unless []string
	// MaxValues is the most different values that the column may have.
	MaxValues int
}

// Clues is the table of a subject.
type Clues []Clue

// Find returns the columns that fit any clue about a topic, in their order.
func (clues Clues) Find(about Topic, columns []*Column) (found []*Column) {
	var tests []func(*Column) bool
	for _, clue := range clues {
		if clue.About == about {
			tests = append(tests, clue.test())
		}
	}
	for _, c := range columns {
		if slices.ContainsFunc(tests, func(fits func(*Column) bool) bool { return fits(c) }) {
			found = append(found, c)
		}
	}
	return found
}

// test compiles the clue.
func (clue Clue) test() func(*Column) bool {
	name := regexp.MustCompile("(?i)" + clue.Name)
	all, most := whole(clue.All), whole(clue.Most)
	var some, unless []func(string) bool
	for _, pattern := range clue.Some {
		some = append(some, whole(pattern))
	}
	for _, pattern := range clue.Unless {
		unless = append(unless, whole(pattern))
	}
	return func(c *Column) bool {
		hasTooMany := clue.MaxValues > 0 && len(c.rows) > clue.MaxValues
		if len(c.rows) == 0 || hasTooMany || !name.MatchString(withoutPunctuation(c.Name)) {
			return false
		}
		listed := c.Count(whole(""))
		return c.Count(all) == listed && 2*c.Count(most) > listed &&
			!slices.ContainsFunc(some, func(is func(string) bool) bool { return c.Count(is) == 0 }) &&
			!slices.ContainsFunc(unless, func(is func(string) bool) bool { return c.Count(is) == listed })
	}
}

// whole returns a test of whole values. Every value passes that of an empty pattern.
func whole(pattern string) func(value string) bool {
	if pattern == "" {
		return func(string) bool { return true }
	}
	return regexp.MustCompile("(?is)^(?:" + pattern + ")$").MatchString
}

func withoutPunctuation(name string) string {
	return strings.Map(func(c rune) rune {
		if strings.ContainsRune(" _-.", c) {
			return -1
		}
		return c
	}, name)
}
