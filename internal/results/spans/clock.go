package spans

import (
	"time"

	"github.com/simnode/simnode/internal/reading/wallclock"
	"github.com/simnode/simnode/sim"
)

// Clock tells the date and the time of day in a run. Without a date, a run starts at midnight.
type Clock struct {
	wall  wallclock.Clock
	dated bool
}

// ClockOf returns the clock of a program.
func ClockOf(p *sim.Program) Clock {
	start, err := wallclock.ParseStart(p.Start, p.Offsets)
	if err != nil {
		return Clock{}
	}
	return Clock{wallclock.At(start), true}
}

// HasDate reports whether the run starts on a particular date.
func (c Clock) HasDate() bool { return c.dated }

// At returns what the clock shows at a time of the run, or of an iteration, as if it were UTC.
func (c Clock) At(t sim.Time) time.Time { return c.wall.Shown(t) }

// When is the inverse of At. ok is false for a time that the clocks skip.
func (c Clock) When(shown time.Time) (t sim.Time, ok bool) {
	t = c.wall.When(shown)
	return t, c.At(t).Equal(shown)
}

// SinceMidnight returns what the clock shows at t, counted from the midnight before the start.
func (c Clock) SinceMidnight(t sim.Time) sim.Time { return sim.Time(c.wall.Read(t)) }
