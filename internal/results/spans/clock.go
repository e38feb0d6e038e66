package spans

import (
	"time"

	"github.com/simnode/simnode/sim"
)

// Clock tells the date and the time of day in a run. Without a date, a run starts at midnight.
type Clock struct {
	// start is what a clock in the scenario's time zone shows at time 0, as if it were UTC.
	start time.Time
	dated bool
}

// ClockOf returns the clock of a program.
func ClockOf(p *sim.Program) Clock {
	start, err := time.Parse(time.RFC3339, p.Start)
	if err != nil {
		return Clock{}
	}
	_, offset := start.Zone()
	return Clock{start.UTC().Add(time.Duration(offset) * time.Second), true}
}

// HasDate reports whether the run starts on a particular date.
func (c Clock) HasDate() bool { return c.dated }

// At returns what the clock shows at a time of the run, or of an iteration.
func (c Clock) At(t sim.Time) time.Time { return c.start.Add(time.Duration(t)) }

// SinceMidnight returns the time from the midnight before the start until t.
func (c Clock) SinceMidnight(t sim.Time) sim.Time {
	return t.Add(sim.Duration(c.start.Sub(c.start.Truncate(24 * time.Hour))))
}
