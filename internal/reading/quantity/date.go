package quantity

import (
	"cmp"
	"regexp"
	"strings"
	"time"

	"github.com/simnode/simnode/textfile"
)

// DateHelp says how a date is written.
const DateHelp = `expected an ISO date such as "2024-01-31", "2024-01-31 06:00" or "2024-01-31 06:00-05:00"`

// DatePattern matches the dates that ParseDate reads. It ignores the name of a zone after an
// offset, as Go and Java write it. Its groups are the date, the hours and minutes, the seconds, AM
// or PM, and the zone.
const DatePattern = `^(\d{4}-\d\d?-\d\d?|\d{4}/\d\d?/\d\d?)(?:[Tt ](\d\d?:\d\d)(:\d\d(?:[.,]\d+)?)?(?: ?((?i:[ap]\.?m\.?)))? ?` +
	`(?:([Zz]|UTC|GMT|(?:UTC|GMT)?[-+]\d\d(?::?\d\d)?)(?: [A-Z][A-Za-z]{2,4}| [-+]\d{2,4}|\[[\w/+-]+\])?(?: m=[-+][\d.]+)?)?)?$`

var (
	datePattern = regexp.MustCompile(DatePattern)
	datePrefix  = regexp.MustCompile(`^\d{4}-\d\d-\d\d|^(19|20)\d\d/\d\d?/\d\d?($|[T ]\d)`)
)

// LooksLikeDate reports whether text starts like a date, valid or not.
func LooksLikeDate(text string) bool { return datePrefix.MatchString(text) }

// ParseDate reads a date that begins with its year, and may have a time. zoned reports whether the
// text gives its offset from UTC. Otherwise the date is in UTC.
func ParseDate(text string) (date time.Time, zoned, ok bool) {
	if len(text) < len("2006/1/2") || (text[4] != '-' && text[4] != '/') {
		return date, false, false
	}
	if date, zoned, ok = parseISODate(text); ok {
		return date, zoned, true
	}
	return parseAnyDate(text)
}

// parseISODate is a faster ParseDate for what most logs hold: 2024-01-31 06:00, with or without a
// T, seconds, and Z or an offset such as +01:00.
func parseISODate(text string) (date time.Time, zoned, ok bool) {
	const toMinutes, toSeconds = len("2006-01-02 15:04"), len(time.DateTime)
	if len(text) < toMinutes || Digits(text[len("2006-01-02 "):]) != 2 {
		return date, false, false
	}
	layout := "2006-01-02 15:04:05Z07:00"
	if text[len(time.DateOnly)] == 'T' {
		layout = time.RFC3339
	}
	rest := text[toMinutes:]
	zoned = strings.ContainsAny(rest, "Z+-")
	switch hasSeconds := strings.HasPrefix(rest, ":"); {
	case hasSeconds && !zoned:
		layout = layout[:toSeconds]
	case !zoned:
		layout = layout[:toMinutes]
	case !hasSeconds:
		layout = layout[:toMinutes] + layout[toSeconds:]
	}
	date, err := time.ParseInLocation(layout, text, time.UTC)
	return date, zoned, err == nil
}

func parseAnyDate(text string) (date time.Time, zoned, ok bool) {
	g := datePattern.FindStringSubmatch(textfile.PlainSpaces(text))
	if g == nil {
		return date, false, false
	}
	zoned = g[5] != ""
	offset := "+0000"
	if zoned {
		signed := cmp.Or(strings.TrimLeft(g[5], "ZzUTCGM"), "+00")
		offset = (strings.ReplaceAll(signed, ":", "") + "00")[:len("+0000")]
	}
	if strings.HasSuffix(text, " UTC") && zoned && offset[1:] != "0000" {
		return date, false, false // The offset and the name disagree.
	}
	layout := "2006-1-2 15:04:05"
	clock := cmp.Or(g[2], "00:00") + cmp.Or(g[3], ":00")
	if g[4] != "" {
		layout = "2006-1-2 3:04:05pm"
		clock += clockSuffix(g[4])
	}
	day := strings.ReplaceAll(g[1], "/", "-")
	date, err := time.ParseInLocation(layout+"-0700", day+" "+clock+offset, time.UTC)
	return date, zoned, err == nil
}
