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

// Retimes declares that a setting is the length of a wait. A fork calls move to reschedule the end
// of a wait in progress in two cases: the length is exponential and is therefore drawn again, or
// the fork has changed one fixed length to another. The rules for a handler of OnFork also apply to
// move.
func (s *Slot) Retimes(setting string, length Number, move func(p *Platform, to Retime)) {
	s.mustBePart("Retimes")
	s.mustHaveSetting(setting)
	if length.expr == nil {
		return
	}
	if s.waits == nil {
		s.waits = map[string]*wait{}
	}
	s.waits[setting] = s.template.addWait(length.expr, move)
}

// Redraws is for an argument of a command that is the length of a wait. If all uses of the command
// draw the argument from one exponential distribution, Redraws returns its mean, and the part must
// draw such waits anew in OnFork. Otherwise it returns 0. Call it in Slot.Later.
func (s *Slot) Redraws(command *Member, argument string) sim.Duration {
	mean := commonMean(command.uses, argument)
	for _, use := range command.uses {
		switch {
		case mean > 0:
			s.compiler.noteRedrawn(use.values[argument])
		case use.rule != nil && use.Has(argument):
			use.rule.passesKeptWait = true
		}
	}
	return mean
}

// commonMean returns the mean of an argument that has one exponential distribution in all uses, or 0.
func commonMean(uses []Use, argument string) (mean sim.Duration) {
	for i, use := range uses {
		length := use.values[argument]
		if length == nil || length.Memoryless == nil {
			return 0
		}
		own := sim.FromSeconds(length.Memoryless.Mean)
		if own <= 0 || own == sim.Forever || (i > 0 && own != mean) {
			return 0
		}
		mean = own
	}
	return mean
}

func (s *Slot) mustHaveSetting(name string) {
	isNamed := func(f reflect.StructField) bool { return settingName(f) == name }
	if s.part.settings == nil || !slices.ContainsFunc(settingFields(s.part.settings), isNamed) {
		panic(fmt.Sprintf("it has no setting %q", name))
	}
}
