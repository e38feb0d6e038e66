package platform

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file has what parts declare so that a when rule can follow its work; see rule_repeat.go.

// repeats is what a template's parts have declared for that, and what the compiler has made of it.
type repeats struct {
	// underWay holds the tests of Slot.UnderWay.
	underWay map[*Slot]func(*Platform) bool
	// settings holds what LateChange.AlsoBy was given.
	settings []lateSetting
	children []*countedChild
}

// UnderWay gives the test whether the part is still carrying out a command. A when rule whose work
// includes a command of the part does not run again meanwhile.
func (s *Slot) UnderWay(test func(p *Platform) bool) {
	repeats := &s.template.repeats
	if repeats.underWay == nil {
		repeats.underWay = map[*Slot]func(*Platform) bool{}
	}
	repeats.underWay[s] = test
}

// LateChange is what a command does to a part, in any platform, some time after it is given. If the
// command belongs to the work of a when rule that reads the part, the rule can run again.
type LateChange struct {
	// slot has the command, and name names both.
	slot *Slot
	name string
	// part is the name of the part that is changed.
	part string
	// effects is what DefineLateChange was given.
	effects map[string]float64
	// isLoan is set by Loan, and isOwn by Own.
	isLoan, isOwn bool
	// owners holds the rules that read the part of their own platform, and readers those that read
	// its postings.
	owners, readers []changeFollower
	// tell passes the change on to readers, with the platform that has given the command.
	tell sim.Event[sim.EntityID]
}

// changeFollower is a rule whose work includes the command of a LateChange.
type changeFollower struct {
	*repetition
	// isHome is set if the rule's platform gives the command, and unset if another does.
	isHome bool
	// told is defined only for a reader.
	told sim.Event[sim.None]
}

// DefineLateChange declares that a command changes the numbers of the part with a name. Effects has
// 1 for each attribute that the change raises, and -1 for each that it lowers. With nil, it may
// change any attribute either way.
func DefineLateChange(part string, command *Member, effects map[string]float64) *LateChange {
	s := command.slot
	name := fmt.Sprint(s, ".", command.name, "-", len(command.lateChanges)+1)
	change := &LateChange{slot: s, name: name, part: part, effects: effects}
	command.lateChanges = append(command.lateChanges, change)
	return change
}

// Own says that the changed part is always in the platform that gives the command.
func (c *LateChange) Own() *LateChange {
	c.isOwn = true
	return c
}

// Loan says that the change is undone by the time the command has ended. So a rule does not follow
// the change if its own platform gives the command.
func (c *LateChange) Loan() *LateChange {
	c.isLoan = true
	return c
}

// lateSetting is a setting whose changes have a LateChange.
type lateSetting struct {
	inputs *settingInputs
	change *LateChange
}

// AlsoBy declares that a setting which the part follows causes the change too.
func (c *LateChange) AlsoBy(setting Number) {
	if ins := setting.inputs; ins != nil {
		ins.template.repeats.settings = append(ins.template.repeats.settings, lateSetting{ins, c})
	}
}

// Made is called in the platform whose part has been changed. by has given the command.
func (c *LateChange) Made(p *Platform, by sim.EntityID) {
	for _, owner := range c.owners {
		if owner.template == p.template && owner.isHome == (by == p.ID()) {
			owner.noteChange(p)
		}
	}
	if c.readers != nil {
		c.tell.Schedule(p.context, 0, by)
	}
}

// Begin and End replace Made in a part that changes itself, and knows only later whether it has.
func (c *LateChange) Begin(p *Platform) {
	for _, rep := range c.owners {
		state := rep.state.Of(p)
		state.IsPending = state.HasBegun
	}
}

// End may also be called without Begin.
func (c *LateChange) End(p *Platform, hasChanged bool) {
	for _, rep := range c.owners {
		state := rep.state.Of(p)
		state.ByWork = state.ByWork || (state.IsPending && hasChanged)
		state.IsPending = false
	}
}

func (c *LateChange) isFollowedBy(r *rule) bool {
	isOfRule := func(f changeFollower) bool { return f.rule == r }
	return slices.ContainsFunc(c.owners, isOfRule) || slices.ContainsFunc(c.readers, isOfRule)
}

// addReader lets a rule follow the change in the postings that it reads.
func (c *LateChange) addReader(reader changeFollower, reads []postedRead) {
	compiler := reader.template.compiler
	isSame := func(other changeFollower) bool { return other.rule == reader.rule && other.isHome == reader.isHome }
	if slices.ContainsFunc(c.readers, isSame) {
		return
	}
	if c.readers == nil { // its class lets it follow the review of a queue
		c.tell = defineEvent(compiler, c.name+"-tell", sim.Statistics, c.tellReaders)
	}
	name := fmt.Sprint(c.name, "-told-", len(c.readers)+1)
	reader.told = defineEvent(compiler, name, sim.State, func(p *Platform, _ sim.None) {
		isOfSource := func(read postedRead) (is bool) {
			p.try(func(f *script.Frame) { is = sim.EntityID(read.of.Handle(f)) == p.context.Source() })
			return is
		}
		if slices.ContainsFunc(reads, isOfSource) {
			reader.noteChange(p)
		}
	})
	c.readers = append(c.readers, reader)
}

func (c *LateChange) tellReaders(p *Platform, by sim.EntityID) {
	for _, reader := range c.readers {
		for _, id := range reader.template.news.roll.All(p) {
			if reader.isHome == (id == by) {
				reader.told.Send(p.context, id, p.world.leastDelay, sim.None{})
			}
		}
	}
}
