package platform

import "github.com/simnode/simnode/sim"

// Any part can be switched off and can fail. What that means is up to the part, which asks Working
// and is told of changes by OnSwitch.

// Working reports whether the part is on and has not failed, and its platform is not hidden. A part
// that moves its platform also rests while that is aboard another.
func (s *Slot) Working(p *Platform) bool {
	return (p.core.Off|p.core.Failed)&s.bit == 0 && !p.core.Hidden && !(s.moves && p.Aboard())
}

// On reports whether the part is switched on, whether or not it has failed.
func (s *Slot) On(p *Platform) bool { return p.core.Off&s.bit == 0 && !p.core.Hidden }

// Failed reports whether the part has failed and is not repaired yet.
func (s *Slot) Failed(p *Platform) bool { return p.core.Failed&s.bit != 0 }

// OnSwitch calls f when Working changes. It is not called at the start, when the part may be off.
func (s *Slot) OnSwitch(f func(p *Platform, working bool)) {
	s.switched = append(s.switched, timedWith(s.label(), f))
}

// OnOffOrFailed is like OnSwitch, but also calls f when a part fails while it is off, and the like.
func (s *Slot) OnOffOrFailed(f func(p *Platform)) {
	s.OnSwitch(func(p *Platform, _ bool) { f(p) })
	s.offOrFailed = append(s.offOrFailed, timed(s.label(), f))
}

// SetOn switches the part on or off.
func (s *Slot) SetOn(p *Platform, on bool) { s.setBit(p, &p.core.Off, !on) }

// SetFailed makes the part fail, or repairs it.
func (s *Slot) SetFailed(p *Platform, failed bool) {
	if s.Failed(p) == failed {
		return
	}
	s.setBit(p, &p.core.Failed, failed)
	if failed {
		s.failed.Raise(p, sim.None{})
	} else {
		s.repaired.Raise(p, sim.None{})
	}
}

func (s *Slot) setBit(p *Platform, bits *uint32, set bool) {
	worked := s.Working(p)
	*bits &^= s.bit
	if set {
		*bits |= s.bit
	}
	if s.Working(p) != worked {
		s.tellSwitch(p, !worked)
	} else if !worked {
		for _, f := range s.offOrFailed {
			f(p)
		}
	}
}

func (s *Slot) tellSwitch(p *Platform, working bool) {
	for _, f := range s.switched {
		f(p, working)
	}
}

// addSwitches declares the names that every part has.
func (s *Slot) addSwitches() {
	Attribute(s, "working", "", "whether it is on and has not failed", s.Working)
	Command(s, "switch_on", "switches it on", func(p *Platform, _ sim.None) { s.SetOn(p, true) })
	Command(s, "switch_off", "switches it off", func(p *Platform, _ sim.None) { s.SetOn(p, false) })
	Command(s, "fail", "makes it fail", func(p *Platform, _ sim.None) { s.SetFailed(p, true) })
	Command(s, "repair", "repairs it", func(p *Platform, _ sim.None) { s.SetFailed(p, false) })
	s.failed = DefineSignal[sim.None](s, "failed", "it has failed")
	KeepWhile(s.failed, s.Failed)
	s.repaired = DefineSignal[sim.None](s, "repaired", "it has been repaired")
	s.repaired.KeepUntil(s.failed)
	for _, m := range s.members {
		m.standard = true
	}
	for _, sig := range s.signals {
		sig.standard = true
	}
}

// Hide makes the platform dormant: nobody sees it, and none of its parts is working.
func (p *Platform) Hide() { p.setHidden(true) }

// Show ends Hide.
func (p *Platform) Show() { p.setHidden(false) }

// Hidden reports whether the platform is dormant.
func (p *Platform) Hidden() bool { return p.core.Hidden }

func (p *Platform) setHidden(hidden bool) {
	if p.core.Hidden == hidden {
		return
	}
	if p.core.Shown != p.Now() {
		p.core.Generation = 0
	}
	p.core.Hidden = hidden
	p.core.Shown = p.Now()
	p.changed = true
	for _, s := range p.template.slots {
		if (p.core.Off|p.core.Failed)&s.bit == 0 && !(s.moves && p.Aboard()) {
			s.tellSwitch(p, !hidden)
		}
	}
	for _, s := range p.template.guests {
		s.tellSwitch(p, !hidden)
	}
}
