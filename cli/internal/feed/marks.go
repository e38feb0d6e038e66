package feed

import (
	"fmt"
	"regexp"
	"strings"
)

// Unless commas separate the cells, both a point and a comma are decimal marks. A table decides by
// all its cells whether 1.500 is thousands; a feed knows only the lines so far.

var (
	// markedNumber matches a number with one mark, and perhaps a unit.
	markedNumber = regexp.MustCompile(`^[+-]?\d*([.,])\d+([^\d.,:][^.,]*)?$`)
	// maybeThousands matches those of them whose mark may separate thousands.
	maybeThousands = regexp.MustCompile(`^[+-]?[1-9]\d{0,2}[.,]\d{3}($|[^\deE])`)
)

// checkMarks refuses a number whose mark probably separates thousands, and names one whose mark
// may.
func (p *player) checkMarks(s *stream, number int, cells []cell) error {
	var doubtful []string
	for _, c := range cells {
		text, _ := c.value.(string)
		if !strings.ContainsAny(text, ".,") || !p.mapping.holdsNumbers(c.column) {
			continue
		}
		if maybeThousands.MatchString(text) {
			doubtful = append(doubtful, text)
		} else if g := markedNumber.FindStringSubmatch(text); g != nil && !strings.Contains(s.marks, g[1]) {
			s.marks += g[1]
		}
	}
	for _, text := range doubtful {
		switch mark := text[strings.IndexAny(text, ".,")]; {
		case s.marks == "":
			p.sayOnce("thousands", "%s: %.40q is read as a decimal fraction: write thousands without a separator", whereIs(s.peer, number), text)
		case strings.IndexByte(s.marks, mark) < 0:
			return fmt.Errorf("%.40q is ambiguous, since other numbers have the decimal mark %q: write thousands without a separator", text, s.marks)
		}
	}
	return nil
}

// holdsNumbers reports whether a column gives the time or a numeric field.
func (m *mapping) holdsNumbers(heading string) bool {
	list, _ := m.meanings(heading)
	for _, c := range list {
		if f := m.fields[c.field]; c.field == "time" || (f != nil && isNumeric(f)) {
			return true
		}
	}
	return false
}
