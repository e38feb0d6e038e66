package platform

import (
	"math"
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file finds what the work of a when rule can change of its condition; see rule_repeat.go.

// watched returns the action of a rule, such that it is compared with what when rules read.
func (r *rule) watched(t *template, act func(*Platform)) func(*Platform) {
	if !t.hasWhenRule() {
		return act
	}
	own := func(p *Platform) {
		if r.repetition != nil {
			r.repetition.act(p, act)
		} else {
			act(p)
		}
	}
	return func(p *Platform) { runAsWork(p, r.workOf, own) }
}

// countingDelay wraps the action of a rule with after, so that the waits are counted. by is 1 where
// a wait begins, and -1 where it ends.
func (r *rule) countingDelay(by int32, act func(*Platform)) func(*Platform) {
	return func(p *Platform) {
		for _, delays := range r.delayCounts {
			*delays.Of(p) += by
		}
		act(p)
	}
}

func (t *template) hasWhenRule() bool {
	for _, d := range t.line {
		for _, node := range d.node.Get("rules").Items() {
			if node.Get("when").Written() {
				return true
			}
		}
	}
	return false
}

// repeatFinder compiles the repetition of one rule.
type repeatFinder struct {
	*repetition
	leaning script.Leaning
}

// findRepetition sets r.repetition if the rule can run again. It needs all scripts of the scenario.
func (r *rule) findRepetition(t *template) {
	c := t.compiler
	if r.when.Const || !r.when.OK() || r.once || c.doc.Failed() {
		return
	}
	f := repeatFinder{&repetition{rule: r, template: t}, c.scripts.LeaningOf(source(r.node.Get("when")), t.scope())}
	work := c.chainOf(t, r)
	var writers []*link
	outlasts := false
	for _, l := range work.links {
		changesAtOnce := l.isHome && f.watchChanges(l)
		changesLate := f.watchLateChanges(l)
		if changesAtOnce && !l.isAction() {
			l.rule.workOf = append(l.rule.workOf, f.repetition)
		}
		if changesLate || (changesAtOnce && !l.isAction()) {
			writers = append(writers, l)
			outlasts = true
		}
	}
	if f.names == nil {
		return
	}
	r.repetition = f.repetition
	c.builder.Dropped("field late_changes of kind " + t.name) // which release 1.4 has stored
	if hasErrands := f.findErrands(work.links[0]); !outlasts && !hasErrands {
		return
	}
	c.builder.Uses(feature.RuleWork)
	f.state = State[sequel]{t, t.addField("sequel", reflect.TypeFor[sequel]())}
	f.follow(work.leadingTo(writers))
	// It comes last, so that it sees the work that other conditions begin.
	t.conditions = append(t.conditions, &rule{when: &script.Expr{Type: boolType(), Steady: true, Bool: f.hasEnded}, fire: f.conclude})
}

// counts reports whether a change of an amount by a script lets the rule run again. What other
// scripts do counts only if it may end the condition, so that an alarm is not repeated for what it
// stirs up.
func (f repeatFinder) counts(l *link, amount string, by float64) bool {
	return l.isAction() || f.leaning.MayEnd(amount, by)
}

// watchChanges adds what a script in the rule's platform changes at once, and the condition reads.
// It reports whether there is such a thing.
func (f repeatFinder) watchChanges(l *link) bool {
	t, trigger := f.template, f.rule.trigger
	before := len(f.amounts)
	for _, name := range trigger.Names {
		changes := slices.DeleteFunc(slices.Clone(l.rule.changes), func(c script.Change) bool {
			return c.Name != name
		})
		mayLeaveTrue := func(c script.Change) bool {
			if !l.isAction() { // a constant would be the same the next time
				return c.Set == nil && f.counts(l, name, c.By)
			}
			is, known := t.valueAfter(c, trigger)
			return is || !known
		}
		if t.slot(name) != nil || !slices.ContainsFunc(changes, mayLeaveTrue) {
			continue
		}
		if v := t.variable(name); v != nil && v.initial.OK() {
			f.add(name, v.fingerprint(changes))
		} else if isOwnName(name) {
			f.add(name, fingerprintOf(t.scope().own(name)))
		}
	}
	for _, attribute := range f.numbers() {
		name := attribute.slot.name + "." + attribute.name
		adds := func(u command) bool {
			isOfPart := u.member.slot == attribute.slot && u.changesEachTime()
			return isOfPart && (u.member.adds || l.isAction()) && f.counts(l, name, u.step())
		}
		if slices.ContainsFunc(l.commands, adds) {
			f.add(name, fingerprintOf(attribute.expr()))
		}
	}
	if l.rule.spawns != nil && t.carries != nil && slices.Contains(trigger.Names, "aboard") {
		f.add("the number aboard", t.cargoFingerprint)
	}
	return len(f.amounts) > before
}

// numbers returns the attributes of parts that the condition reads, and that are numbers.
func (f repeatFinder) numbers() []*Member {
	return slices.DeleteFunc(slices.Clone(f.rule.attributes), func(m *Member) bool {
		return m.args != nil || m.result.Kind != script.Number
	})
}

// lateChanges returns those that a script may cause each time it runs.
func (l *link) lateChanges() (changes []*LateChange) {
	for _, u := range l.commands {
		for _, c := range u.member.lateChanges {
			if u.changesEachTime() && !(c.isLoan && l.isHome) {
				changes = append(changes, c)
			}
		}
	}
	for _, setting := range l.template.repeats.settings {
		if slices.ContainsFunc(setting.inputs.list, l.rule.recomputes) {
			changes = append(changes, setting.change)
		}
	}
	return changes
}

// recomputes reports whether the script gives a computed value to a variable that a setting reads.
func (r *rule) recomputes(input settingInput) bool {
	isOfVariable := func(c script.Change) bool { return c.Name == input.variable.Name && c.Set == nil }
	return input.variable != nil && slices.ContainsFunc(r.changes, isOfVariable)
}

// watchLateChanges joins the late changes that a script makes to what the condition reads, and
// reports whether there is one.
func (f repeatFinder) watchLateChanges(l *link) (found bool) {
	follower := changeFollower{repetition: f.repetition, isHome: l.isHome}
	for _, c := range l.lateChanges() {
		counts := func(part *Slot, attribute string) bool {
			name := part.name + "." + attribute
			by, isChanged := c.effects[attribute]
			isChanged = (isChanged || c.effects == nil) && part.name == c.part && (l.isHome || !c.isOwn)
			if !isChanged || !f.counts(l, name, by) {
				return false
			}
			f.names = append(f.names, name)
			found = true
			return true
		}
		for _, m := range f.numbers() {
			if counts(m.slot, m.name) && !slices.Contains(c.owners, follower) {
				c.owners = append(c.owners, follower)
				f.rest.addPart(m.slot)
			}
		}
		reads := slices.DeleteFunc(slices.Clone(f.rule.posted), func(read postedRead) bool {
			return c.isOwn || !counts(read.postings[0].slot, read.postings[0].name)
		})
		if len(reads) > 0 {
			c.addReader(follower, reads)
		}
	}
	return found
}

// findErrands makes the rule wait for the late changes of its action, and reports whether it has
// any.
func (f repeatFinder) findErrands(action *link) bool {
	changes := action.lateChanges()
	for _, c := range changes {
		if test := f.template.repeats.underWay[c.slot]; test != nil {
			f.errands = append(f.errands, test)
		}
	}
	return changes != nil
}

// follow lets the rule wait for the scripts that lead to a change.
func (f repeatFinder) follow(path []*link) {
	for _, l := range path {
		switch {
		case l.isHome:
			f.rest.add(l, path)
			if m := l.sharedAnswer(path); m != nil {
				f.doubt = "other scripts send the message " + m.Name + " too"
			}
		case !l.mayActRepeatedly(path):
		case l.isSpawned:
			f.countChildren(l.template, path)
		default:
			f.doubt = l.rule.node.Path() + " may make several changes for one run of the rule"
		}
	}
}

// add makes the parts, the waits and the process of a script count as work.
func (w *work) add(l *link, path []*link) {
	t, r := l.template, l.rule
	for _, u := range l.commands {
		// The action's commands would be declined if the rule ran again too early.
		if l.isAction() || l.goesOnWith(u, path) {
			w.addPart(u.member.slot)
		}
	}
	if r.delays != nil && !l.isAction() {
		if w.delays.template == nil {
			w.delays = State[int32]{t, t.addField("delays", reflect.TypeFor[int32]())}
		}
		r.delayCounts = append(r.delayCounts, w.delays)
	}
	if pr := l.process; pr != nil {
		w.tests = append(w.tests, func(p *Platform) bool {
			at := pr.current(p)
			return at != nil && (!l.isHome || !slices.Contains(l.entries, at))
		})
	}
	if r.repeats() {
		w.tests = append(w.tests, func(*Platform) bool { return true })
	}
}

func (w *work) addPart(s *Slot) {
	if test := s.template.repeats.underWay[s]; test != nil {
		w.tests = append(w.tests, test)
	} else if s.moves {
		w.tests = append(w.tests, func(p *Platform) bool { return p.core.Motion.Moving() && p.core.Motion.Stop > p.Now() })
	}
}

// countChildren lets the rule wait until the platforms of a template that its platform has spawned
// have been removed, or have nothing more to do.
func (f repeatFinder) countChildren(t *template, path []*link) {
	c, parent := t.compiler, f.template
	isKnown := func(child *countedChild) bool { return child.template == t && child.of == f.repetition }
	if slices.ContainsFunc(parent.repeats.children, isKnown) {
		return
	}
	child := &countedChild{template: t, of: f.repetition}
	parent.repeats.children = append(parent.repeats.children, child)
	for _, l := range path {
		if l.template == t && !l.isHome {
			child.work.add(l, path)
		}
	}
	c.limits.sends = SendsAnywhere
	child.hasTold = State[bool]{t, t.addField("has_told", reflect.TypeFor[bool]())}
	// Its class lets it follow the child's last request or message.
	child.ended = defineEvent(c, f.rule.name+"-"+t.name+"-ended", sim.Statistics, func(p *Platform, _ sim.None) {
		// A run of release 1.4 has not counted its children.
		if p.template == parent && f.state.Of(p).Children > 0 {
			f.state.Of(p).Children--
		}
	})
	t.needRuling()
	t.conditions = append(t.conditions, &rule{when: script.ConstantBool(false), await: func(p *Platform) {
		if !child.work.isUnderWay(p) {
			child.tellParent(p)
		}
	}})
	t.world.removed.s.listen(t, listener{overhearRank, child.tellParent})
}

// isComputed reports whether an argument can differ from one call to the next.
func (u Use) isComputed() bool {
	for _, value := range u.values {
		if !value.Const && !value.Lasting {
			return true
		}
	}
	return false
}

func (rep *repetition) add(name string, fingerprint func(*script.Frame) uint64) {
	rep.names = append(rep.names, name)
	rep.amounts = append(rep.amounts, fingerprint)
}

func (t *template) cargoFingerprint(f *script.Frame) (sum uint64) {
	for _, load := range t.carries {
		sum = mix(sum, uint64(*load.aboard(platformOf(f))))
	}
	return sum
}

// fingerprintOf compiles the fingerprint of a number or a handle.
func fingerprintOf(e *script.Expr) func(*script.Frame) uint64 {
	if e.Type.Kind == script.Handle {
		return e.Handle
	}
	return func(f *script.Frame) uint64 { return math.Float64bits(e.Number(f)) }
}

// fingerprint compiles the fingerprint of a variable, to which an action makes some changes.
func (v *variable) fingerprint(changes []script.Change) func(*script.Frame) uint64 {
	if v.list == nil {
		size := goType(v.Type).Size()
		return func(f *script.Frame) uint64 { return mixBytes(unsafe.Add(f.Self, v.Offset), size) }
	}
	list := v.Variable().List
	_, size := v.Type.Element()
	mayKeepLength := slices.ContainsFunc(changes, func(c script.Change) bool {
		return c.By == 0 || (c.By < 0) != (changes[0].By < 0)
	})
	// Going through the elements each time would make emptying a long list take quadratic time.
	if !mayKeepLength {
		size = 0
	}
	return func(f *script.Frame) uint64 {
		first, n := list(f)
		return mix(mixBytes(first, uintptr(n)*size), uint64(n))
	}
}
