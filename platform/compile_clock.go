package platform

import (
	"time"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

const weekdayName = "weekday"

// clockAttributes are names that every platform has, unless the scenario or a script uses them for
// something of its own.
func clockAttributes() []attribute {
	return []attribute{
		{"time_of_day", "the time since midnight, in the time zone of the scenario's start",
			func(c *compiler) *script.Expr { return c.clock().TimeOfDay() }},
		{weekdayName, "Mon, Tue, Wed, Thu, Fri, Sat or Sun; the scenario needs a start",
			func(c *compiler) *script.Expr {
				return c.clock().Weekday(func(day string) uint64 { return uint64(c.names.text(day)) })
			}},
	}
}

// clock returns the clock of the scenario. Without a start, the run begins at midnight.
func (c *compiler) clock() script.Clock {
	start, given := c.doc.Start()
	if !given {
		return script.Clock{}
	}
	year, month, day := start.Date()
	return script.Clock{
		StartOfDay: sim.Duration(start.Sub(time.Date(year, month, day, 0, 0, 0, 0, start.Location()))),
		FirstDay:   int(start.Weekday()+7-time.Monday) % 7,
	}
}

// lacksWeekday reports whether a name would be the weekday if the scenario had a start.
func (c *compiler) lacksWeekday(name string) bool {
	return name == weekdayName && !c.doc.Section("start").Exists()
}

// clockAttribute compiles one of clockAttributes, or returns nil.
func (s *scope) clockAttribute(name string) *script.Expr {
	for _, a := range clockAttributes() {
		if a.name == name && s.template != nil && !s.compiler.lacksWeekday(name) {
			e := s.compiler.noteAttribute(name, a.compile(s.compiler))
			e.Yields = true
			return e
		}
	}
	return nil
}
