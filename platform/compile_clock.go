package platform

import (
	"github.com/simnode/simnode/internal/reading/wallclock"
	"github.com/simnode/simnode/internal/rules/script"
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

// wallClock returns the clock of the scenario. Without a start, the run begins at midnight.
func (c *compiler) wallClock() wallclock.Clock {
	start, given := c.doc.Start()
	if !given {
		return wallclock.Clock{}
	}
	return wallclock.At(start)
}

// clock is wallClock for something that recurs with the time of day.
func (c *compiler) clock() script.Clock {
	c.doc.UsesTimeOfDay()
	return script.Clock{Clock: c.wallClock()}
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
