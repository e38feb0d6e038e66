package platform

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/simnode/simnode/sim"
)

// OnFork calls f for each platform when a run is forked with a new seed. As with sim.OnFork, f may
// change the part's state, draw, and schedule, cancel and withdraw its events. To look, move or raise
// a signal, it schedules an event with no delay.
func (s *Slot) OnFork(f func(p *Platform)) {
	s.mustBePart("OnFork")
	s.template.forked = append(s.template.forked, f)
}

// Adjustable declares settings that a fork may change, because the part reads them at each use or
// applies them in OnFork. A fork that changes any other setting is refused, but see Slot.Retimes.
func (s *Slot) Adjustable(settings ...string) {
	for _, name := range settings {
		s.mustHaveSetting(name)
	}
	s.adjustable = append(s.adjustable, settings...)
}

// Retime returns the time at which a wait ends in a fork, given its end in the original run.
type Retime func(due sim.Time) sim.Time

// Paused is the Retime for a wait that stands still with some time left, and that would have ended
// if none had been left.
func (to Retime) Paused(p *Platform, left sim.Duration) sim.Duration {
	tick := min(left, 1)
	if left == sim.Forever {
		tick = 0
	}
	due := to(p.Now().Add(left - tick))
	if due == sim.Never {
		return sim.Forever
	}
	return due.Sub(p.Now()) + tick
}

// Retimes declares that a setting is the length of a wait, which begins whenever the part reads the
// setting. A fork calls move to reschedule the end of a wait in progress if the length is random, or
// if the fork has changed it. The rules for a handler of OnFork also apply to move. Without Retimes,
// a fork is refused while a time that was drawn for the setting is running.
func (s *Slot) Retimes(setting string, length Varying, move func(p *Platform, to Retime)) {
	s.mustBePart("Retimes")
	s.mustHaveSetting(setting)
	w := length.value().wait
	if w == nil {
		return
	}
	if s.waits == nil {
		s.waits = map[string]*wait{}
	}
	s.waits[setting] = w.movesBy(move)
}

// Ended tells forks that the wait of a setting with Slot.Retimes is over. It is for a part whose
// event can also stand for another wait.
func (n Number) Ended(p *Platform) { n.wait.forget(p) }

func (s *Slot) mustHaveSetting(name string) {
	isNamed := func(f reflect.StructField) bool { return settingName(f) == name }
	if s.part.settings == nil || !slices.ContainsFunc(settingFields(s.part.settings), isNamed) {
		panic(fmt.Sprintf("it has no setting %q", name))
	}
}
