package evidence

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/reading/timetable"
	"github.com/simnode/simnode/sim"
)

// TimeHeading is what a heading says about the periods in its column.
type TimeHeading struct {
	// Column is start, hour, period, time or end.
	Column string
	// Unit is that of its plain numbers, or empty.
	Unit string
}

// TimeColumns lists the columns that can give the start of a period, the surest first.
func TimeColumns() []string { return []string{"start", "hour", "period", "time"} }

var (
	inBrackets  = regexp.MustCompile(`^(.*?) ?[(\[](.*)[)\]]$`)
	timeHeading = regexp.MustCompile(`^(?:` +
		`(?P<start>(?:time|period|interval)?(?:start|begin)(?:time|t)?|depart(?:ure)?(?:time)?|fromtime|timefrom)|` +
		`(?P<end>(?:time|period|interval)?(?:end|until)(?:time|t)?|totime|timeto)|` +
		`(?P<period>(?:time|demand)?(?:period|interval|slot|slice|bin)|timeofday|tod)|(?P<time>time|datetime|timestamp)` +
		`)(?P<unit>s|secs?|seconds?|mins?|minutes?|h|hr|hours?)?$`)
	hourHeading = regexp.MustCompile(`^(?:hour|hr|hourofday|(?:depart|departure|dep)hour)$`)
)

// ReadTimeHeading reads a heading such as "Hour", "start_time" or "end (min)".
func ReadTimeHeading(heading string) (h TimeHeading, ok bool) {
	name := strings.ToLower(heading)
	if g := inBrackets.FindStringSubmatch(name); g != nil {
		name, h.Unit = g[1], g[2]
	}
	switch name = withoutPunctuation(name); {
	case hourHeading.MatchString(name):
		return TimeHeading{"hour", "h"}, true
	case name == "hourbeginning", name == "hourstart":
		return TimeHeading{"start", "h"}, true
	case name == "hourending", name == "hourend":
		return TimeHeading{"end", "h"}, true
	}
	for i, part := range timeHeading.FindStringSubmatch(name) {
		switch group := timeHeading.SubexpNames()[i]; {
		case part == "" || group == "":
		case group != "unit":
			h.Column = group
		case h.Unit == "":
			h.Unit = part
		}
	}
	return h, h.Column != ""
}

var periodHeading = regexp.MustCompile(`(?i)^(?:(?:hour|hr|h)[ _]?(\d.*)|(?:(?:trips|volume|demand)[ _])(\d.*[-_:].*)|(\d\d?) ?h|(\d.*))$`)

// PeriodHeadings returns the periods that the headings of a wide matrix name, as in h7, 07:00 or
// 0700_0800, and "" for the other headings. It returns nil if there are no such columns.
func PeriodHeadings(headings []string) []string {
	periods := make([]string, len(headings))
	var found, bare []string
	for i, heading := range headings {
		g := periodHeading.FindStringSubmatch(heading)
		if g == nil {
			continue
		}
		text := g[1] + g[2] + g[3] + g[4]
		if e, problem := timetable.Parse(text); problem != nil || !e.HasTime {
			continue
		}
		periods[i] = text
		found = append(found, text)
		if quantity.Digits(heading) == len(heading) {
			bare = append(bare, text)
		}
	}
	// Plain numbers may also be years, or classes of vehicles, which are counted from 1.
	isLong := func(text string) bool { return len(text) > 2 }
	switch {
	case len(bare) == 0 && len(found) > 0:
	case len(found) < 2, slices.ContainsFunc(bare, isLong) && !AreClockDigits(bare, false):
		return nil
	case slices.Contains(bare, "1") && !slices.Contains(bare, "0") && !slices.Contains(bare, "24"):
		return nil
	}
	return periods
}

var clockDigits = regexp.MustCompile(`^(?:(?:[01]?\d|2[0-4])?[0-5][059]|[05])$`)

// AreClockDigits tests whether plain numbers are times of day such as 0730. Without a leading zero
// they could be seconds or minutes, unless they are said to be hours.
func AreClockDigits(values []string, areHours bool) bool {
	isSure := func(v string) bool { return (len(v) == 4 && v[0] == '0') || (areHours && len(v) > 2 && v != "100") }
	isOther := func(v string) bool { return !clockDigits.MatchString(v) }
	return slices.ContainsFunc(values, isSure) && !slices.ContainsFunc(values, isOther)
}

// FirstHour tests the default that numbered hours are counted from 0, so that 7 begins at 07:00. It
// returns the number of the hour after midnight. isClear is false if that may be 0 or 1.
func FirstHour(values []string) (first int, isClear bool) {
	var hours []float64
	for _, v := range values {
		hour, err := strconv.ParseFloat(v, 64)
		if err != nil {
			return 0, true
		}
		hours = append(hours, hour)
	}
	if len(hours) == 0 {
		return 0, true
	}
	switch least, last := slices.Min(hours), slices.Max(hours); {
	case least == 1 && last == 24:
		return 1, true
	case least >= 1 && last == 24, least == 1 && last > 24:
		return 0, false
	}
	return 0, true
}

// PeriodLength tests the default that a period without an end lasts an hour, by the starts of all
// periods. isClear is false if they leave gaps that the periods may or may not fill.
func PeriodLength(starts []sim.Time, areHours bool) (length sim.Duration, isClear bool) {
	starts = slices.Compact(slices.Sorted(slices.Values(starts)))
	step := sim.Forever
	for i := 1; i < len(starts); i++ {
		step = min(step, starts[i].Sub(starts[i-1]))
	}
	if step <= sim.Hour || len(starts) < 2 {
		return min(step, sim.Hour), true
	}
	dividesDay := len(starts) > 2 && step == sim.Day/sim.Duration(len(starts))
	return sim.Hour, areHours && !dividesDay
}
