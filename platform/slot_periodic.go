package platform

import "github.com/simnode/simnode/sim"

// DefinePeriodic declares an event of the part that recurs, and whose period a paced run may make
// up to most times as long. With 0 it never stretches. The handler schedules the next turn. The
// event has a state of its own in each platform of the template.
func DefinePeriodic(
	s *Slot, name string, class sim.Priority, most Stretch, h func(p *Platform, turn Turn),
) *Periodic {
	s.mustBePart("DefinePeriodic")
	var periodic *Periodic
	event := DefineEvent(s, name, class, func(p *Platform, _ sim.None) { h(p, periodic.arrive(p)) })
	periodic = s.template.addPeriodic(s.name+"_turns", event, most)
	return periodic
}
