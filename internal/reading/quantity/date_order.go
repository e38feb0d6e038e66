package quantity

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/textfile"
)

// DateOrder says how to read a date that ends with its year. The zero value reads none.
type DateOrder string

// The orders, as a scenario writes them.
const (
	DayFirst   DateOrder = "day first"
	MonthFirst DateOrder = "month first"
)

// yearLast has the groups: the day and the month in either order, the year, and the time.
var yearLast = regexp.MustCompile(
	`^(\d\d?|[A-Za-z]{3,9})(?:[-/. ]|\. )(\d\d?|[A-Za-z]{3,9})(?:[-/. ]|[.,] )(\d{4}|\d\d)(?:(?:[T:]|,? +)(\d.*))?$`)

// EndsWithYear reports whether text looks like a date that has its year after its day and month,
// and whether that year has all its digits.
func EndsWithYear(text string) (ends, hasCentury bool) {
	g := yearLast.FindStringSubmatch(textfile.PlainSpaces(text))
	if g == nil {
		return false, false
	}
	return true, len(g[3]) == 4
}

// YearFirst rewrites a date of this order for ParseDate, and returns any other text as it is. A
// month may have its English name. As in POSIX, a year of two digits lies from 1969 to 2068.
func (o DateOrder) YearFirst(text string) string {
	if o == "" {
		return text
	}
	g := yearLast.FindStringSubmatch(textfile.PlainSpaces(text))
	if g == nil {
		return text
	}
	day, month := g[1], g[2]
	if o == MonthFirst {
		day, month = month, day
	}
	year := g[3]
	if len(year) == 2 && year < "69" {
		year = "20" + year
	} else if len(year) == 2 {
		year = "19" + year
	}
	return strings.TrimSpace(fmt.Sprintf("%s-%02s-%02s %s", year, monthNumber(month), day, g[4]))
}

// monthNumber returns the number of a month that is given by its name, and any other text as it is.
func monthNumber(name string) string {
	for m := time.January; m <= time.December && Digits(name) == 0; m++ {
		if strings.HasPrefix(strings.ToLower(m.String()), strings.ToLower(name)) {
			return strconv.Itoa(int(m))
		}
	}
	return name
}
