package platform

import (
	"math"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// Standby reads the length of a wait that may be inf for a while, as the time between buses is at
// night. Such a wait begins again when its length changes.
type Standby struct {
	length Number
	// state is declared only if the length may be inf and may change.
	state State[standbyState]
	// isBlind is set if the length may change at times that are not known.
	isBlind bool
	// restore, unless nil, prepares the frame for reading the length.
	restore func(*Platform)
}

type standbyState struct {
	// IsOn is set from when the length is read as inf until it differs from Length.
	IsOn   bool
	Length settingSample
}

// Length reads the length for a wait that begins now.
func (s *Standby) Length(p *Platform) sim.Duration { return sim.FromSeconds(s.seconds(p)) }

func (s *Standby) seconds(p *Platform) float64 {
	seconds := s.length.Of(p)
	isEndless := math.IsInf(seconds, 1)
	switch {
	case isEndless && s.isBlind:
		p.Fail("%s: the wait is infinite, and it is not known when that changes; "+
			"limit it with min(...), or take it from a variable that starts as inf and that a rule sets",
			s.length.node.Where())
	case s.state.template == nil:
	case isEndless:
		*s.state.Of(p) = standbyState{IsOn: true, Length: s.length.sample(p)}
	default:
		*s.state.Of(p) = standbyState{}
	}
	return seconds
}

// isOn also prepares the frame.
func (s *Standby) isOn(p *Platform) bool {
	isOn := s.state.Of(p).IsOn
	if isOn && s.restore != nil {
		s.restore(p)
	}
	return isOn
}

func (s *Standby) hasChanged(f *script.Frame) bool {
	p := platformOf(f)
	return s.isOn(p) && !s.state.Of(p).Length.leadsTo(s.length.sample(p))
}

func (s *Standby) nextChange(f *script.Frame) sim.Time {
	next := sim.Never
	if p := platformOf(f); s.isOn(p) {
		p.try(func(f *script.Frame) { next = s.length.expr.Next(f) })
	}
	return next
}

// waitAgain reads the duration of a wait again, if the process is still at that wait.
func (pr *process) waitAgain(p *Platform, w *processWait) {
	if pr.current(p) != w {
		return
	}
	w.restoreLocals(p)
	length := pr.giveCommands(p, w)
	if pr.works == nil || !pr.beginsPaused(p, w, length) {
		Reschedule(p, pr.timer, &pr.state.Of(p).Timer, p.Now().Add(length))
	}
}
