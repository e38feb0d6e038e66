package lbts

import (
	"fmt"
	"math"
	"time"

	"github.com/simnode/simnode/sim"
)

// CatchUp is how much wall time a run with a Pace may make up for that has fallen behind.
const CatchUp = time.Second

// Pace bounds how far a run may be by the wall time that has passed. It limits speed and is no timetable: a run that
// is slower goes on as fast as it can, and afterwards makes up for CatchUp at most; for time in which it was held, as
// by a pause, it makes up not at all. It only ever holds events back, so that it changes no result.
//
// Wall times are durations since any moment. The zero value bounds nothing.
type Pace struct {
	// factor is how many simulated seconds may pass in a second.
	factor float64
	// line is from plus what may pass in the wall time spent since.
	line, from sim.Time
	spent      time.Duration
	seen       time.Duration
}

// NewPace lets a run that is at a simulated time go on from now with so many simulated seconds a second; 0 bounds
// nothing.
func NewPace(factor float64, at sim.Time, now time.Duration) Pace {
	return Pace{factor: factor, line: at, from: at, seen: now}
}

// Line is the time that the run may not pass at present; Never without a bound.
func (p *Pace) Line() sim.Time {
	if p.factor == 0 {
		return sim.Never
	}
	return p.line
}

// Room is how much simulated time may pass in CatchUp; Forever without a bound.
func (p *Pace) Room() sim.Duration {
	if p.factor == 0 {
		return sim.Forever
	}
	return p.in(CatchUp)
}

func (p *Pace) in(d time.Duration) sim.Duration { return sim.FromSeconds(d.Seconds() * p.factor) }

// Move moves the line on to now, for a run of which every event below reached has run.
func (p *Pace) Move(now time.Duration, reached sim.Time) {
	// A process that was stopped for long has not been slow.
	p.spent += min(max(now-p.seen, 0), CatchUp)
	p.seen = now
	next := p.from.Add(p.in(p.spent))
	if most := reached.Add(p.Room()); next > most {
		p.restart(max(most, p.line))
		return
	}
	p.line = next
}

// Hold lets the time up to now count for nothing.
func (p *Pace) Hold(now time.Duration) { p.seen = now }

// Lift lets the run go on to a time at once, as it must for a cut that has been decided on.
func (p *Pace) Lift(t sim.Time) {
	if t > p.line {
		p.restart(t)
	}
}

func (p *Pace) restart(t sim.Time) { p.line, p.from, p.spent = t, t, 0 }

// Factor returns how many simulated seconds may pass in a second.
func (p *Pace) Factor() float64 { return p.factor }

// CheckPace reports why a number cannot be the factor of a Pace.
func CheckPace(factor float64) error {
	if !(factor >= 0) || math.IsInf(factor, 1) {
		return fmt.Errorf("pace %g: must be positive, or 0 for as fast as possible", factor)
	}
	return nil
}

// Lag measures how late a run with a pace is. The zero value is ready for use.
type Lag struct {
	pace    float64
	seen    time.Duration
	reached sim.Time
	late    time.Duration
}

// Move returns the wall time that the run has lost since its pace was set. The pace of a paused run is 0. A lag below
// a quarter of a second is the jitter of reports, and is returned as 0.
func (l *Lag) Move(now time.Duration, reached sim.Time, pace float64) time.Duration {
	if pace == 0 || pace != l.pace || reached < l.reached {
		l.late = 0
	} else {
		due := min(reached.Sub(l.reached).Seconds()/pace, math.MaxInt32)
		l.late = max(0, l.late+now-l.seen-time.Duration(due*float64(time.Second)))
	}
	l.pace, l.seen, l.reached = pace, now, reached
	if l.late < time.Second/4 {
		return 0
	}
	return l.late
}
