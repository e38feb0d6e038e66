package streets

import (
	"cmp"
	"regexp"
)

var (
	earlierTime = regexp.MustCompile(
		`(?:time|fftt)[ _]*[(\[](s|sec|seconds|h|hr|hrs|hour|hours)[)\]]`)
	earlierLength = regexp.MustCompile(
		`length[ _]*[(\[](ft|feet|mi|mile|miles|km|m|meters|metres)[)\]]`)
)

// earlierHeadings reduces the head of a TNTP file to what earlier programs read there: some units
// of time and length, and no names of columns. Times were minutes by default.
func earlierHeadings(head string) string {
	return cmp.Or(earlierTime.FindString(head), "time (min)") + earlierLength.FindString(head)
}
