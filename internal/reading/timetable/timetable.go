// Package timetable reads days and hours as people write them in rotas and surveys, such as
// "Mon-Fri 06:00-14:00" or "Sat, Sun 9 am to 5 pm".
package timetable

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/textfile"
)

// Week is the period of entries that have days.
const Week = 7 * sim.Day

// Days is a set of the days of the week. Bit 0 stands for Monday.
type Days uint8

// EveryDay has all seven days.
const EveryDay Days = 1<<7 - 1

// Has reports whether the set has the day that lies so many days after a Monday.
func (d Days) Has(day int) bool { return d&(1<<(day%7)) != 0 }

// Entry is some days, a time of day or a range of times, or both.
type Entry struct {
	// Days holds the days on which the entry starts. It is empty if the text names none.
	Days    Days
	HasTime bool
	// From is the time since midnight.
	From sim.Duration
	// Length is 0 unless the entry is a range of times.
	Length sim.Duration
}

const (
	clock   = `(\d[\d:.]*(?: ?[ap]\.?m\.?)?|noon|midnight)`
	maxText = 200
)

var (
	dash = regexp.MustCompile(` ?(?:[-‐‑‒–—−~]+|\.\.+|\b(?:to|until|till|through|thru)\b) ?`)
	// Groups: the days, the start, the day of the end, and the end.
	entryPattern = regexp.MustCompile(`^(\D*?)[ ,:]*(?:` + clock + `(?:-(?:([a-z.]+) )?` + clock + `)?)?$`)
	// Groups: the hour and the minutes of 6, 6.30 or 0630.
	plainClock = regexp.MustCompile(`^(\d\d?)(?:\.?(\d\d))?$`)
	// vagueClock matches a time that may be on a clock of 12 hours or of 24.
	vagueClock = regexp.MustCompile(`^([1-9]|1[0-2])([:.]\d\d)*$`)
	// joinedClocks matches a range as DTALite writes it: 0700_0800.
	joinedClocks = regexp.MustCompile(`^\d{4}_\d{4}$`)
	daysComma    = regexp.MustCompile(`(?:[ ,;/&+]|\band\b)+`)
)

func normalize(text string) string {
	if joinedClocks.MatchString(text) {
		return strings.Replace(text, "_", "-", 1)
	}
	words := strings.FieldsFunc(strings.ToLower(text), textfile.IsSpace)
	return dash.ReplaceAllString(strings.Join(words, " "), "-")
}

// IsRange reports whether text has the form of a range of times, whether or not Parse accepts it.
func IsRange(text string) bool {
	g := entryPattern.FindStringSubmatch(normalize(text))
	return g != nil && g[4] != ""
}

// Parse reads an entry. A range whose end is not after its start runs over midnight.
func Parse(text string) (e Entry, _ *flaw.Flaw) {
	invalid := flaw.New(`write, for example, "6:00", "06:00-14:00", "Fri 6 pm" or "Mon-Fri 22:00-06:00"`,
		"%s is not a valid time of the week or of the day", flaw.Quote(text))
	g := entryPattern.FindStringSubmatch(normalize(text))
	if g == nil || g[1]+g[2] == "" || len(text) > maxText {
		return e, invalid
	}
	e.Days = readDays(g[1])
	if e.Days == 0 && g[1] != "" {
		return e, invalid
	}
	if g[2] == "" {
		return e, nil
	}
	from, ok := readClock(g[2])
	if !ok {
		return e, invalid
	}
	e.HasTime = true
	e.From = from
	if g[4] == "" {
		return e, nil
	}
	until, ok := readClock(g[4])
	if !ok {
		return e, invalid
	}
	if g[3] != "" {
		first, last := dayOf(g[1]), dayOf(g[3])
		if first < 0 || last < 0 {
			return e, invalid
		}
		e.Length = cmp.Or(wrap(sim.Duration(last-first)*sim.Day+until-from, Week), Week)
		return e, nil
	}
	return e.withEnd(text, g[2], g[4])
}

// withEnd completes a range between two valid times of day.
func (e Entry) withEnd(text, start, end string) (Entry, *flaw.Flaw) {
	const halfDay = sim.Day / 2
	until, _ := readClock(end)
	_, endHasHalf, _ := quantity.ReadClock(end)
	e.Length = cmp.Or(wrap(until-e.From, sim.Day), sim.Day)
	switch {
	case e.Length <= halfDay:
	case endHasHalf && vagueClock.MatchString(start): // 1-5 pm
		e.From = wrap(e.From+halfDay, sim.Day)
		e.Length -= halfDay
	case vagueClock.MatchString(end) && (e.From < 13*sim.Hour || strings.Contains(start, "p")):
		return e, flaw.New("add am or pm to both times, or write them as in 09:00-17:00",
			"%s is ambiguous: it may last %v or %v", flaw.Quote(text), e.Length-halfDay, e.Length)
	}
	return e, nil
}

// wrap returns d modulo a period, from 0 on.
func wrap(d, period sim.Duration) sim.Duration { return (d%period + period) % period }

func readClock(text string) (sim.Duration, bool) {
	switch g := plainClock.FindStringSubmatch(text); {
	case text == "noon":
		text = "12:00"
	case text == "midnight":
		text = "0:00"
	case g != nil:
		text = g[1] + ":" + cmp.Or(g[2], "00")
	}
	d, _, ok := quantity.ReadClock(text)
	return d, ok
}

// readDays returns the days of a list such as "mon-wed, fri", or none if the list is invalid.
func readDays(text string) (days Days) {
	for _, item := range daysComma.Split(strings.ReplaceAll(text, "every day", "daily"), -1) {
		switch item {
		case "daily", "everyday":
			item = "mon-sun"
		case "weekday", "weekdays":
			item = "mon-fri"
		case "weekend", "weekends":
			item = "sat-sun"
		}
		from, to, isRange := strings.Cut(item, "-")
		if !isRange {
			to = from
		}
		first, last := dayOf(from), dayOf(to)
		if first < 0 || last < 0 {
			return 0
		}
		for i := range (last-first+7)%7 + 1 {
			days |= 1 << ((first + i) % 7)
		}
	}
	return days
}

// dayOf returns 0 for "mo", "mon." or "mondays", and so on, and -1 for a name that is not a day.
func dayOf(name string) int {
	const days = "mondays tuesdays wednesdays thursdays fridays saturdays sundays"
	name = strings.TrimSuffix(name, ".")
	return slices.IndexFunc(strings.Fields(days), func(day string) bool {
		return len(name) >= 2 && strings.HasPrefix(day, name)
	})
}
