package feed

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/reading/wallclock"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// stamp is the time that a line names.
type stamp struct {
	// Nanoseconds count from 1970 for a date, and otherwise from the source's own beginning.
	Nanoseconds int64 `json:"ns"`
	IsDate      bool  `json:"date,omitempty"`
}

// earliestUnixTime is in 2001. A longer duration is taken for the time since 1970.
const earliestUnixTime = 1e9 * sim.Second

// parseStamp reads a date, a Unix time, a time of day or a duration. unit is that of a bare number,
// or empty.
func (c *clock) parseStamp(text, unit string) (stamp, error) {
	_, notBare := strconv.ParseFloat(text, 64)
	if date, ok := scenario.ParseTimestamp(text, c.start); ok && (notBare != nil || unit == "") {
		if date.Year() < 1900 || date.Year() > 2150 {
			return stamp{}, fmt.Errorf("its time %.40q is not between the years 1900 and 2150", text)
		}
		return stamp{date.UnixNano(), true}, nil
	}
	d, assumed, err := scenario.ParseInputTime(text, unit, c.start)
	if err != nil && assumed != "" {
		return stamp{}, err
	}
	if err != nil || d > 6*earliestUnixTime {
		return stamp{}, fmt.Errorf("its time %.40q is not an ISO date, Unix time or duration; "+
			"for a number, write time=COLUMN:%s, and %s", text, units.Blank, quantity.NewMeasure("s").BlankHelp())
	}
	c.assumed = assumed
	return stamp{int64(d), d >= earliestUnixTime}, nil
}

// clock maps the times of lines to simulated time.
type clock struct {
	// origin is that of the Spec. start is the scenario's, or zero.
	origin string
	start  time.Time
	// zero is the stamp of simulated time 0. It is nil until a line or the wall clock sets it.
	zero *stamp
	// assumed says what had to be assumed to read the last duration, or is empty.
	assumed string
}

func newClock(origin, start, offsets string) (*clock, error) {
	c := &clock{origin: origin}
	if start == "" {
		return c, nil
	}
	var err error
	c.start, err = wallclock.ParseStart(start, offsets)
	return c, err
}

// followsScenario reports whether times can be mapped without looking at a first line or a clock.
func (c *clock) followsScenario() bool { return c.origin == "" || c.origin == "start" }

// anchor lets a stamp stand for a simulated time.
func (c *clock) anchor(s stamp, at sim.Time) {
	c.zero = &stamp{s.Nanoseconds - int64(at), s.IsDate}
}

// timeOf returns the simulated time of a line, which is negative before the start. If the origin is
// the first line, and this is it, that is first.
func (c *clock) timeOf(text, unit string, first sim.Time) (sim.Time, error) {
	s, err := c.parseStamp(text, unit)
	switch {
	case err != nil:
		return 0, err
	case c.followsScenario() && !s.IsDate:
		return sim.Time(s.Nanoseconds), nil
	case c.followsScenario() && !c.start.IsZero():
		return sim.Time(min(time.Unix(0, s.Nanoseconds).Sub(c.start), time.Duration(sim.Never-1))), nil
	case c.origin == "start":
		return 0, errors.New("its time is a date, but the scenario has no start: add one, or use origin=first")
	case c.zero == nil:
		c.anchor(s, first)
	case c.zero.IsDate != s.IsDate:
		return 0, fmt.Errorf("its time %.40q cannot be compared with the origin: one is a date, and the other a duration", text)
	}
	return sim.Time(min(time.Unix(0, s.Nanoseconds).Sub(time.Unix(0, c.zero.Nanoseconds)), time.Duration(sim.Never-1))), nil
}

// StepWall is the wall time of a step of a paced run.
const StepWall = 100 * time.Millisecond

// PacedStep returns the simulated time that passes in StepWall.
func PacedStep(pace float64) sim.Duration { return max(sim.FromSeconds(pace*StepWall.Seconds()), 1) }

// Lead returns how long before the end of a step the next one should begin, so that a paced run
// does not wait between the two. It is 0 without a pace, and for a step that is too short for that.
func Lead(pace float64, step sim.Duration) sim.Duration {
	if lead := sim.FromSeconds(lbts.Notice.Seconds() * pace); lead <= step/2 {
		return lead
	}
	return 0
}

// NextOnGrid returns the first multiple of step after t, but at most end.
func NextOnGrid(t sim.Time, step sim.Duration, end sim.Time) sim.Time {
	return min((t - t%sim.Time(step)).Add(step), end)
}
