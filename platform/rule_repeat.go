package platform

import (
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// A when rule runs again if its action, or the work that the action has begun, has changed what its
// condition reads, and the condition is still true. For that, the rule is rearmed: it forgets that
// its condition has been true, so that the next test of the conditions finds it to have become
// true.
//
// The compiler finds the scripts that the work consists of (compile_rule_chain.go). The run
// compares what the condition reads before and after each of them, so other changes do not count.

// maxRepeats limits how often the rules of a platform run again in one event.
const maxRepeats = 100_000

// repetition holds what a rule needs in order to run again.
type repetition struct {
	rule     *rule
	template *template
	// amounts give a fingerprint of each thing that the condition reads and the work can change.
	amounts []func(*script.Frame) uint64
	// names lists those things, for messages.
	names []string

	// state is defined only if the work can outlast the action.
	state State[sequel]
	// errands holds the tests whether the action's own commands with a LateChange are under way.
	errands []func(*Platform) bool
	// rest is the work in the rule's platform.
	rest work
	// doubt is empty unless a change cannot be told from others, and then says why.
	doubt string
}

// sequel is what has become of the work that a rule has last begun.
type sequel struct {
	// HasBegun is set from the action until the rule is rearmed, or its condition is false.
	HasBegun bool
	// ByAction and ByWork tell what has changed something that the condition reads.
	ByAction, ByWork bool
	// IsPending is set between LateChange.Begin and LateChange.End.
	IsPending bool
	// Children counts the spawned platforms that are at work and may make several changes.
	Children int32
}

// work is the part of a rule's work that one platform does.
type work struct {
	// tests holds a function for each part and process that takes part.
	tests []func(*Platform) bool
	// delays counts the waits of after. It is defined only if a rule with that key takes part.
	delays State[int32]
}

func (w *work) isUnderWay(p *Platform) bool {
	return anyHolds(p, w.tests) || (w.delays.template != nil && *w.delays.Of(p) > 0)
}

func anyHolds(p *Platform, tests []func(*Platform) bool) bool {
	return slices.ContainsFunc(tests, func(test func(*Platform) bool) bool { return test(p) })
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

// act runs the rule's own action.
func (rep *repetition) act(p *Platform, action func(*Platform)) {
	before := rep.fingerprint(p)
	if rep.state.template == nil {
		action(p)
		if rep.fingerprint(p) != before {
			rep.rearm(p)
		}
		return
	}
	state := rep.state.Of(p)
	*state = sequel{HasBegun: true, Children: state.Children}
	action(p)
	state.ByAction = rep.fingerprint(p) != before
	if state.ByAction && rep.isDue(p) {
		rep.rearm(p)
	}
}

// runAsWork runs a script that is part of the work of some rules.
func runAsWork(p *Platform, of []*repetition, run func(*Platform)) {
	if len(of) == 0 {
		run(p)
		return
	}
	before := of[0].fingerprint(p)
	runAsWork(p, of[1:], run)
	if of[0].fingerprint(p) != before {
		of[0].noteChange(p)
	}
}

func (rep *repetition) noteChange(p *Platform) {
	state := rep.state.Of(p)
	state.ByWork = state.HasBegun
}

// isDue reports whether a change is complete. That of the action does not wait for the rest of the
// work, so that a rule which takes its own share of a backlog can begin several works side by side.
func (rep *repetition) isDue(p *Platform) bool {
	state := rep.state.Of(p)
	if state.IsPending || !(state.ByAction || state.ByWork) || anyHolds(p, rep.errands) {
		return false
	}
	return state.ByAction || (state.Children == 0 && !rep.rest.isUnderWay(p))
}

func (rep *repetition) isHolding(p *Platform) bool {
	return p.template.ruling.Of(p).Holding&rep.rule.bit != 0
}

// hasEnded is the condition on which conclude runs.
func (rep *repetition) hasEnded(f *script.Frame) bool {
	p := platformOf(f)
	return rep.state.Of(p).HasBegun && (!rep.isHolding(p) || rep.isDue(p))
}

func (rep *repetition) conclude(p *Platform) {
	if rep.doubt != "" && rep.isHolding(p) && !rep.state.Of(p).ByAction {
		p.Fail("%s: %s has changed and the condition is still true, but %s, so it is not known whether the rule is "+
			"to run again: write a process instead, as in \"while true: wait(CONDITION); ACTION; wait(...)\", whose "+
			"last wait is for the end of the work, or for \"not (CONDITION)\" to act only once",
			rep.rule.node.Where(), rep.names[0], rep.doubt)
	}
	rep.rearm(p)
}

func (rep *repetition) rearm(p *Platform) {
	if rep.isHolding(p) {
		p.template.ruling.Of(p).Holding &^= rep.rule.bit
		p.rearmed |= rep.rule.bit
	}
	if rep.state.template != nil {
		*rep.state.Of(p) = sequel{Children: rep.state.Of(p).Children}
	}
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

// countedChild is a template whose platforms count as the work of a rule of their parent.
type countedChild struct {
	template *template
	of       *repetition
	work     work
	// hasTold is set once the platform has told its parent that its work has ended.
	hasTold State[bool]
	ended   sim.Event[sim.None]
}

// countChild is called for each platform that p spawns.
func (p *Platform) countChild(t *template) {
	for _, child := range p.template.repeats.children {
		if child.template == t {
			child.of.state.Of(p).Children++
		}
	}
}

func (child *countedChild) tellParent(p *Platform) {
	if hasTold := child.hasTold.Of(p); !*hasTold && p.Parent() != 0 {
		*hasTold = true
		child.ended.Send(p.context, p.Parent(), p.world.lookahead, sim.None{})
	}
}
