package platform

import (
	"unsafe"

	"github.com/simnode/simnode/internal/reading/wallclock"
	"github.com/simnode/simnode/sim"
)

// This file has the timer of a rule with the key at or every.

// recurrence is what a rule with the key every needs for its later turns.
type recurrence struct {
	standby *Standby
	// isRandom is set if the period is drawn, so that the turns have no phase.
	isRandom bool
	// isAtClockTime is set if the key at is a time of day or a date, and first is then its reading.
	isAtClockTime bool
	first         sim.Duration
	// clock and due are set only if the clocks change. due is the reading that the pending turn is
	// for, which the clocks may skip.
	clock wallclock.Clock
	due   State[sim.Duration]
}

// followsClock reports whether turns with a period keep their times of day when the clocks change.
func (e *recurrence) followsClock(period sim.Duration) bool {
	isShift := e.isAtClockTime && period > sim.Hour && sim.Day%period == 0
	return e.due.template != nil && (isShift || period%sim.Day == 0)
}

func (r *rule) startTimer(p *Platform) {
	if r.at == nil {
		if r.every != nil {
			r.repeat(p)
		}
		return
	}
	at := sim.Time(sim.FromSeconds(r.at.Number(&p.frame)))
	e := r.recurrence
	switch {
	case at >= p.Now():
		if e != nil && e.due.template != nil {
			*e.due.Of(p) = e.readingOf(at)
		}
		r.fireAt(p, at)
	case r.every == nil:
	case e.isRandom:
		r.repeat(p)
	default:
		r.joinTurns(p, at)
	}
}

// readingOf returns the reading for which the key at has given a time.
func (e *recurrence) readingOf(at sim.Time) sim.Duration {
	if e.isAtClockTime {
		return e.first
	}
	return e.clock.Read(at)
}

// joinTurns sets the timer of a platform that has started after the first turn to the next one.
func (r *rule) joinTurns(p *Platform, at sim.Time) {
	e := r.recurrence
	period := max(e.standby.Length(p), 1)
	// after returns the earliest of first plus whole periods that is later than past.
	after := func(past, first sim.Time) sim.Time {
		return past.Add(period - max(past.Sub(first), 0)%period)
	}
	switch past := p.Now() - 1; {
	case period == sim.Forever:
	case e.followsClock(period):
		first := sim.Time(e.readingOf(at))
		due := sim.Duration(after(max(sim.Time(e.clock.Read(past)), first), first))
		if e.clock.Reach(0, due) <= past { // The clocks repeat a reading whose turn is over.
			due += period
		}
		*e.due.Of(p) = due
		r.fireAt(p, e.clock.Reach(p.Now(), due))
	default:
		r.fireAt(p, after(past, at))
	}
}

// fireAt sets the timer to a time that no stretch changes.
func (r *rule) fireAt(p *Platform, at sim.Time) {
	switch {
	case at == sim.Never:
	case r.periodicTimer != nil:
		r.periodicTimer.Start(p, at.Sub(p.Now()))
	default:
		r.timer.ScheduleAt(p.context, at, sim.None{})
	}
}

func (r *rule) repeat(p *Platform) {
	e := r.recurrence
	period := max(e.standby.Length(p), 1)
	at := p.Now().Add(period)
	if e.followsClock(period) {
		at = e.nextByClock(p, period)
	}
	switch {
	case at == sim.Never:
	case r.periodicTimer != nil:
		r.periodicTimer.Schedule(p, at.Sub(p.Now()))
	default:
		r.timer.ScheduleAt(p.context, at, sim.None{})
	}
}

// nextByClock returns the time at which the clock shows a period more than at this turn.
func (e *recurrence) nextByClock(p *Platform, period sim.Duration) sim.Time {
	due := e.due.Of(p)
	if e.clock.Reach(0, *due) != p.Now() || *due == 0 { // no reading was set for this turn
		*due = e.clock.Read(p.Now())
	}
	*due = sim.Duration(sim.Time(*due).Add(period))
	return e.clock.Reach(p.Now()+1, *due)
}

// turnRecord is the record of a rule with a periodicTimer. Scripts know its field without "it".
type turnRecord struct {
	Elapsed sim.Duration `param:"elapsed"`
}

// onTimer handles the event of the timer.
func (r *rule) onTimer(p *Platform, _ sim.None) {
	if r.periodicTimer != nil {
		p.frame.It = p.reserve(unsafe.Sizeof(turnRecord{}))
		*(*turnRecord)(p.frame.It) = turnRecord{r.periodicTimer.arrive(p).Since}
	}
	r.fire(p)
	if r.every != nil && !r.spent(p) {
		r.repeat(p)
	}
}
