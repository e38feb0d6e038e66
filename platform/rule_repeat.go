package platform

import (
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
)

// A when rule runs again if its action has changed what its condition reads, and the condition is
// still true. For that, the rule is rearmed: it forgets that its condition has been true, so that
// the next test of the conditions finds it to have become true.

// maxRepeats limits how often the rules of a platform run again in one event.
const maxRepeats = 100_000

// repetition holds what a rule needs in order to run again.
type repetition struct {
	// amounts give a fingerprint of each thing that the condition reads and the action can change.
	amounts []func(*script.Frame) uint64
	// names lists those things, for the message about a rule that never ends.
	names []string
	// isAwaiting is set if the action gives a command with a LateChange.
	isAwaiting bool
}

// lateChanges is the state of the rules whose commands are under way. Its fields have a bit for
// each rule.
type lateChanges struct {
	// Awaiting is set until the command has ended, and Changed if the rule is then to run again
	// because of what the rest of its action has changed.
	Awaiting, Changed uint64 `default:""`
}

// mix adds a word to a fingerprint. A change of a single word always changes the result.
func mix(sum, word uint64) uint64 {
	sum = (sum ^ word) * 0x9e3779b97f4a7c15
	return sum ^ sum>>32
}

func mixBytes(first unsafe.Pointer, size uintptr) (sum uint64) {
	for _, b := range unsafe.Slice((*byte)(first), size) {
		sum = mix(sum, uint64(b)+1)
	}
	return sum
}

func (rep *repetition) fingerprint(p *Platform) (sum uint64) {
	for _, amount := range rep.amounts {
		sum = mix(sum, amount(&p.frame))
	}
	return sum
}

// actAndRearm runs the rule's action, and rearms the rule if that has changed what it reads.
func (r *rule) actAndRearm(p *Platform, act func(*Platform)) {
	before := r.repetition.fingerprint(p)
	p.acting = r.bit
	act(p)
	p.acting = 0
	if r.repetition.fingerprint(p) == before {
		return
	}
	if r.repetition.isAwaiting {
		if late := p.template.late.Of(p); late.Awaiting&r.bit != 0 {
			late.Changed |= r.bit
			return
		}
	}
	p.rearm(r.bit)
}

func (p *Platform) rearm(rules uint64) {
	p.template.ruling.Of(p).Holding &^= rules
	p.rearmed |= rules
}

// countRepeat is called before a rule runs again. A repeat begins a new chain of signals, since
// working off a backlog may take far more steps than a chain can have.
func (p *Platform) countRepeat(r *rule) {
	p.rearmed &^= r.bit
	p.depth = 0
	p.repeats++
	if p.repeats > maxRepeats {
		p.Fail("%s: this rule has run %d times at one instant, because it changes %s and leaves its "+
			"condition true: make its action end the condition, move the test of %[3]s to \"if\", or "+
			"add \"once: true\"", r.node.Where(), maxRepeats, r.repetition.names[0])
	}
}

// LateChange is what commands do to a part of their platform some time after they are given. A when
// rule that gives such a command runs again only once the command has ended.
type LateChange struct {
	// part is the name of the part that is changed.
	part string
	// awaiting has a bit for each rule that gives one of the commands and can run again, and
	// reading for those among them whose condition reads the part.
	awaiting, reading uint64
}

// DefineLateChange declares that commands change the numbers of the part with a name.
func DefineLateChange(part string, commands ...*Member) *LateChange {
	change := &LateChange{part: part}
	for _, m := range commands {
		m.lateChange = change
	}
	return change
}

// lateSetting is a setting whose changes have a LateChange.
type lateSetting struct {
	inputs *settingInputs
	change *LateChange
}

// AlsoBy declares that a setting which the part follows causes the change too.
func (c *LateChange) AlsoBy(setting Number) {
	if ins := setting.inputs; ins != nil {
		ins.template.lateSettings = append(ins.template.lateSettings, lateSetting{ins, c})
	}
}

// IsAwaited reports whether Begin and End matter to any rule. It is for handlers and Slot.Later.
func (c *LateChange) IsAwaited() bool { return c.awaiting != 0 }

// Begin is called by a command whose change is under way.
func (c *LateChange) Begin(p *Platform) {
	if rule := p.acting & c.awaiting; rule != 0 {
		p.template.late.Of(p).Awaiting |= rule
	}
}

// End is called when no command is under way any more. hasChanged says whether the part has changed.
func (c *LateChange) End(p *Platform, hasChanged bool) {
	if c.awaiting == 0 {
		return
	}
	late := p.template.late.Of(p)
	ended := late.Awaiting & c.awaiting
	again := late.Changed
	if hasChanged {
		again |= c.reading
	}
	p.rearm(ended & again)
	late.Awaiting &^= ended
	late.Changed &^= ended
}
