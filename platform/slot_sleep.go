package platform

import "slices"

// SleepsAfter reports whether no script of a platform can run between a command of the part and
// one of the signals that end it. That holds if all parts of the template are of this kind, all rules
// are on the start or on those signals, and each signal leads to at most one such command. It also
// holds if the only script is a process that waits for nothing but those signals after each command.
// The part then need not be told of anything in between. It is for Slot.Later.
func (s *Slot) SleepsAfter(command string, endings ...string) bool {
	t, w := s.template, s.compiler.world
	if t.guests != nil || t.accepts != nil || t.inputs != nil || w.replay != nil || w.boarding != nil {
		return false
	}
	if len(t.processes) > 1 || (t.processes != nil && t.rules != nil) {
		return false
	}
	waking := []*signal{w.started.s, w.removed.s}
	var commanding []*signal
	for _, o := range t.slots {
		if o.part.Name != s.part.Name || o.broken {
			return false
		}
		for _, sig := range o.signals {
			if slices.Contains(endings, sig.name) {
				waking = append(waking, sig)
			}
		}
		for _, use := range firstWith(o.members, func(m *Member) bool { return m.name == command }).uses {
			if slices.Contains(waking, use.awaits) {
				continue
			}
			if t.processes != nil || slices.Contains(commanding, use.trigger) {
				return false
			}
			commanding = append(commanding, use.trigger)
		}
	}
	isOther := func(sig *signal) bool { return !slices.Contains(waking, sig) }
	return !slices.ContainsFunc(t.rules, func(r *rule) bool {
		return r.triggers == nil || r.delays != nil || slices.ContainsFunc(r.triggers, isOther)
	})
}
