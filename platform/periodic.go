package platform

import "github.com/simnode/simnode/sim"

// Stretch is a setting: the largest factor by which a paced run that is behind may lengthen a
// period. It is a whole number from 1 to sim.MaxStretch, or 0 if it was left out.
type Stretch int

// Periodic schedules an event of a part that recurs, and whose period may stretch. Its methods are
// those of sim.Periodic, for the platforms of the part's template.
type Periodic struct {
	state State[turnState]
	// periodic is set once the template has a kind.
	periodic sim.Periodic[core]
}

// Turn describes one time that a platform handles a periodic event.
type Turn struct {
	// Since is the time since the last turn, as in sim.Turn.Since.
	Since sim.Duration
	// Periods is the number of periods that the turn stands for. It is 1 unless the run stretches.
	Periods int
}

type turnState struct {
	Turn sim.Turn
	// Due is the time of the pending turn without any stretch.
	Due sim.Time
	// Period is 0 for a turn that Start has scheduled.
	Period  sim.Duration
	Pending bool
}

// Start schedules a turn after exactly d, in place of any pending one.
func (e *Periodic) Start(p *Platform, d sim.Duration) {
	e.state.Of(p).await(p.Now().Add(d), 0)
	e.periodic.Start(p.context, p.core, d)
}

// Schedule schedules the next turn in place of any pending one. It comes after one period, or after
// several while the run stretches.
func (e *Periodic) Schedule(p *Platform, period sim.Duration) {
	e.state.Of(p).await(p.Now().Add(period), period)
	e.periodic.Schedule(p.context, p.core, period)
}

// Stop cancels the pending turn, if there is one.
func (e *Periodic) Stop(p *Platform) {
	e.state.Of(p).Pending = false
	e.periodic.Stop(p.context, p.core)
}

// Due returns the time that the pending turn would have without any stretch, or sim.Never if there
// is none. That time may have passed. For Slot.Retimes, give it to the Retime, and call Start.
func (e *Periodic) Due(p *Platform) sim.Time {
	if s := e.state.Of(p); s.Pending {
		return s.Due
	}
	return sim.Never
}

func (s *turnState) await(due sim.Time, period sim.Duration) {
	s.Due = due
	s.Period = period
	s.Pending = true
}

// arrive begins a turn.
func (e *Periodic) arrive(p *Platform) Turn {
	s := e.state.Of(p)
	s.Pending = false
	turn := Turn{Since: s.Turn.Since(), Periods: 1}
	if s.Period > 0 {
		turn.Periods += int(p.Now().Sub(s.Due) / s.Period)
	}
	return turn
}
