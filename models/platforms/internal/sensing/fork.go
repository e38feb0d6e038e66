package sensing

import (
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file declares how parts adjust their states and pending events at a fork.

func (s *sensor) declareForks() {
	s.slot.Adjustable("sees", "sector", "min_elevation", "max_elevation", "lose_after", "probability",
		"sweep_width", "sweep_speed", "range_error", "bearing_error", "false_alarms",
		"horizon", "height", "target_height", "pulses", "swerling", "pfa")
	if s.hasEquation() {
		s.slot.Adjustable(budgetSettings()...)
	}
	if _, fixed := s.Range.Fixed(); fixed { // see rangeOf
		s.slot.Adjustable("range")
	}
	if _, isFixed := s.First.Fixed(); !isFixed {
		s.slot.Retimes("first", s.First, s.retimeScan)
	}
	// Only a random period has a record that tells its scan from a first scan with a delay.
	_, latest := s.First.Range()
	if _, isFixed := s.Every.Fixed(); !isFixed || latest == 0 {
		s.slot.Retimes("every", s.Every, s.retimeScan)
	}
}

func (s *sensor) retimeScan(p *platform.Platform, to platform.Retime) {
	if !s.state.Of(p).Scanning {
		return
	}
	if s.turns != nil {
		s.turns.Start(p, to(s.turns.Due(p)).Sub(p.Now()))
		return
	}
	due := sim.Never
	for _, was := range s.scan.Withdraw(p.Context()) {
		due = was.At
	}
	s.scan.ScheduleAt(p.Context(), to(due), sim.None{})
}

// budgetSettings lists the settings of radars and radios that only decide whether a signal is
// strong enough.
func budgetSettings() []string {
	return []string{
		"power", "gain", "noise_figure", "temperature", "losses", "threshold", "sensitivity",
	}
}

func (r *radio) declareForks() {
	r.slot.Adjustable("delay", "loss", "hops")
	if !r.wired() {
		r.slot.Adjustable("range", "horizon", "antenna")
	}
	if r.hasPower() {
		r.slot.Adjustable(budgetSettings()...)
	}
}
