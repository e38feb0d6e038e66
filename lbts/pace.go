package lbts

import (
	"fmt"
	"math"
	"time"

	"github.com/simnode/simnode/sim"
)

// CatchUp is the maximum wall time that a paced run may make up for after it has fallen behind.
const CatchUp = time.Second

// Pace caps a run's simulated time by the elapsed wall time. It is a speed limit, not a schedule: a
// run that falls behind runs as fast as it can, and later makes up for at most CatchUp. It never
// makes up for time in which it was held, as in a pause. A Pace only delays events and does not
// affect results.
//
// Wall times are durations since an arbitrary origin. The zero value imposes no cap.
type Pace struct {
	// factor is the maximum number of simulated seconds per second of wall time.
	factor float64
	// line is the cap. It equals from plus the simulated time that the wall time spent allows.
	line, from sim.Time
	spent      time.Duration
	seen       time.Duration
	// restUntil is the wall time before which the run should not be woken for events again.
	restUntil time.Duration
	// lost is the wall time that the run will not make up for.
	lost time.Duration
	// lifted is the time before which events did not have to wait until they were due.
	lifted sim.Time
}

// NewPace returns the pace of a run that is at simulated time at, at the wall time now. The run may
// advance by factor simulated seconds per second. A factor of 0 imposes no cap.
func NewPace(factor float64, at sim.Time, now time.Duration) Pace {
	return Pace{factor: factor, line: at, from: at, seen: now, lifted: at}
}

// Line returns the current cap, or Never if there is none.
func (p *Pace) Line() sim.Time {
	if p.factor == 0 {
		return sim.Never
	}
	return p.line
}

// Room returns the simulated time that may pass in CatchUp, or Forever if there is no cap.
func (p *Pace) Room() sim.Duration {
	if p.factor == 0 {
		return sim.Forever
	}
	return p.in(CatchUp)
}

func (p *Pace) in(d time.Duration) sim.Duration { return sim.FromSeconds(d.Seconds() * p.factor) }

// Move advances the cap to the wall time now. All events before reached have run.
func (p *Pace) Move(now time.Duration, reached sim.Time) { p.move(now, reached, CatchUp) }

// move is Move for a run that may make up for catchUp.
func (p *Pace) move(now time.Duration, reached sim.Time, catchUp time.Duration) {
	gap := max(now-p.seen, 0)
	p.spent += min(gap, catchUp)
	p.lost += max(gap-catchUp, 0)
	p.seen = now
	next := p.from.Add(p.in(p.spent))
	if most := reached.Add(p.in(catchUp)); next > most {
		most = max(most, p.line)
		p.lost += max(now-p.due(most), 0)
		p.restart(most)
		return
	}
	if p.line <= reached && reached < next {
		p.restUntil = now + leastRest
	}
	p.line = next
}

// Hold discards the wall time since the last Move or Hold.
func (p *Pace) Hold(now time.Duration) { p.seen = now }

// Lift raises the cap to t at once, for a cut that has already been decided on.
func (p *Pace) Lift(t sim.Time) {
	if t > p.line {
		p.restart(t)
		p.lifted = t
	}
}

func (p *Pace) restart(t sim.Time) {
	p.line = t
	p.from = t
	p.spent = 0
}

// Factor returns the maximum number of simulated seconds per second of wall time.
func (p *Pace) Factor() float64 { return p.factor }

// CheckPace returns an error if factor is not valid for a Pace.
func CheckPace(factor float64) error {
	if !(factor >= 0) || math.IsInf(factor, 1) {
		return fmt.Errorf("pace %g: must be positive, or 0 for as fast as possible", factor)
	}
	return nil
}

// Lag measures how far a run is behind its pace. The zero value is ready for use.
type Lag struct {
	pace    float64
	seen    time.Duration
	reached sim.Time
	late    time.Duration
}

// Move returns the wall time that the run has lost since its pace was set. The pace of a paused run
// is 0. A lag below a quarter of a second is attributed to the jitter of reports, and is returned
// as 0.
func (l *Lag) Move(now time.Duration, reached sim.Time, pace float64) time.Duration {
	if pace == 0 || pace != l.pace || reached < l.reached {
		l.late = 0
	} else {
		due := min(reached.Sub(l.reached).Seconds()/pace, math.MaxInt32)
		l.late = max(0, l.late+now-l.seen-time.Duration(due*float64(time.Second)))
	}
	l.pace = pace
	l.seen = now
	l.reached = reached
	if l.late < time.Second/4 {
		return 0
	}
	return l.late
}
