package platform

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func (t *template) needRuling() {
	if t.ruling.template == nil {
		t.ruling = State[ruling]{t, t.addField("rules", reflect.TypeFor[ruling]())}
	}
}

// listTested sets t.tested, once t.conditions is complete.
func (t *template) listTested() {
	for _, r := range t.conditions {
		if r.await == nil {
			t.tested = append(t.tested, r)
		}
	}
}

func (t *template) compileRules() {
	for _, d := range t.line {
		for _, node := range d.node.Get("rules").Items() {
			if len(t.rules) == maxRules {
				node.Errorf("merge some", "a template has at most %d rules", maxRules)
				return
			}
			r := &rule{
				node: node,
				name: fmt.Sprintf("%s.rule-%d", t.name, len(t.rules)+1),
				bit:  1 << len(t.rules),
			}
			t.rules = append(t.rules, r)
			before := t.compiler.doc.Problems()
			node.Known(ruleKeyNames()...)
			if node.IsMapping() || !node.Exists() {
				t.compiler.currentRule = r
				r.setLabel(t)
				r.compile(t, t.compiler.doc.Problems() > before)
				r.timeTrigger()
				t.compiler.currentRule = nil
			}
		}
	}
}

// compile compiles the rule. If misspelt is set, the rule has unknown keys, and missing keys are
// not reported.
func (r *rule) compile(t *template, misspelt bool) {
	has := func(key string) bool { return r.node.Get(key).Written() }
	triggers := slices.DeleteFunc([]string{"on", "when", "rate", "at", "every"}, func(key string) bool {
		return !has(key)
	})
	if !has("do") && !has("record") && !misspelt {
		r.node.Errorf("add do, or record", "the rule does nothing")
	}
	switch {
	case len(triggers) == 0 && !misspelt:
		r.node.Errorf("add on, at, every, rate or when", "nothing triggers the rule")
	case len(triggers) > 1 && triggers[0] != "at":
		r.node.Get(triggers[1]).Key().Errorf("for an additional condition, use if",
			"the rule has both %s and %s", triggers[0], triggers[1])
	}
	r.readStretch(t, misspelt)
	switch {
	case has("on"):
		r.compileOn(t)
	case has("when"):
		r.compileWhen(t)
	case has("rate"):
		r.compileRate(t)
	default:
		in := t.scope()
		in.unknownIt = len(triggers) == 0
		if has("every") {
			in.periodic = r
		}
		test := r.compileIf(in)
		if t.compiler.compileTrigger(test, func() { r.compileTimer(t) }) {
			r.at, r.every = nil, nil
			r.leaveWaitsOut()
		}
		r.fire = r.compileBody(t, in, test, r.name)
	}
}

// repeats reports whether a timer fires the rule again and again. r may be nil.
func (r *rule) repeats() bool {
	if r == nil || r.node.Get("once").Written() {
		return false
	}
	return r.node.Get("rate").Written() || r.node.Get("every").Written()
}

func (r *rule) compileIf(in *scope) *script.Expr {
	if node := r.node.Get("if"); node.Written() {
		r.test = in.compiler.scripts.Read(func() *script.Expr {
			test := in.compiler.values.expression(node, in, script.Want{Type: boolType()})
			test.Decides()
			return test
		})
		return r.test.Expr
	}
	return script.ConstantBool(true)
}

// compileTrigger compiles the trigger of a rule; test is the rule's "if" condition. It reports
// whether to leave the trigger out, because the trigger cannot be computed and test is never true.
func (c *compiler) compileTrigger(test *script.Expr, compile func()) (void bool) {
	if c.scripts.If(test, true) == script.Unreachable {
		return c.scripts.Under(script.Unreachable, compile)
	}
	compile()
	return false
}

func (r *rule) compileWhen(t *template) {
	c := t.compiler
	in := t.scope()
	var test *script.Expr
	c.scripts.Under(script.Undecided, func() { test = r.compileIf(t.scope()) })
	in.at = r.node.Get("when")
	in.attributes = &r.attributes
	compile := func() {
		seen := len(t.sightings)
		r.trigger = c.scripts.Read(func() *script.Expr { return c.scripts.Condition(source(in.at), in) })
		r.when = t.afterFirstLook(r.trigger, t.sightings[seen:])
		r.posted = postedReads(t.sightings[seen:])
	}
	if c.values.literal(in.at, boolType()) != nil || c.compileTrigger(test, compile) {
		r.when = script.ConstantBool(false)
	}
	t.needRuling()
	c.scripts.Under(c.scripts.If(r.when, true), func() {
		r.fire = r.compileBody(t, t.scope(), test, r.name)
	})
	t.conditions = append(t.conditions, r)
	c.deferred.last = append(c.deferred.last, func() { r.findRepetition(t) })
}

// compileOn compiles the rule once for each of its signals, since their records differ.
func (r *rule) compileOn(t *template) {
	on := r.node.Get("on")
	if !on.Exists() || (on.IsList() && len(on.Items()) == 0) {
		on.Errorf("write, for example, \"on: start\"", "no event is specified")
	}
	for i, item := range on.Items() {
		in, s := t.scope(), t.signal(item)
		t.compiler.refs.trigger(t, item, s)
		r.triggers = append(r.triggers, s)
		in.unknownIt = s == nil
		if s != nil {
			in.it = s.layout
		}
		fire := r.compileBody(t, in, r.compileIf(in), fmt.Sprint(r.name, strings.Repeat("'", i)))
		if s != nil {
			s.listen(t, listener{ruleRank, fire})
		}
	}
}

// duration compiles the length of a wait.
func (t *template) duration(w *wait, node scenario.Node, in *scope, limits reflect.StructTag) *script.Expr {
	e, law := t.compiler.scripts.Law(func() *script.Expr {
		return t.compiler.values.expression(node, in, script.Want{Type: secondsType()})
	})
	if !e.OK() {
		return w.setLength(e, nil)
	}
	l, _ := t.compiler.common.limitOf(limits, e.Type)
	return w.setLength(t.compiler.common.limited(limits, node, l.postponed(e, t.compiler.scripts.Start(source(node)))), law)
}

// compileBody compiles what happens once the rule is triggered. test is the rule's "if" condition.
func (r *rule) compileBody(t *template, in *scope, test *script.Expr, name string) (act func(*Platform)) {
	c := t.compiler
	var body script.Reading
	var additions []script.Addition
	if node := r.node.Get("once"); node.Written() {
		r.once = c.values.flag(node)
	}
	c.scripts.Under(c.scripts.If(test, true), func() {
		var delay *wait
		body = c.scripts.Read(func() *script.Expr {
			r.changes = c.scripts.Changes(func() {
				additions = c.scripts.Additions(func() { act = r.compileAction(t, in) })
			})
			if node := r.node.Get("after"); node.Written() {
				delay = r.compileDelay(t, name, node, in)
			}
			return nil
		})
		r.reads = body.Names
		act = r.watched(t, act)
		record := in.it
		if in.periodic != nil {
			record = r.definePeriodicTimer(t, slices.Concat(body.Names, r.test.Names))
		}
		if delay != nil {
			act = r.delayed(t, name+"-after", delay, record, timed(r.label, r.countingDelay(-1, act)))
			act = r.countingDelay(1, act)
		}
	})
	if r.once {
		always := act
		t.needRuling()
		act = func(p *Platform) {
			if !r.spent(p) {
				t.ruling.Of(p).Spent |= r.bit
				always(p)
			}
		}
	}
	r.refuseSums(additions)
	if !r.node.Get("if").Written() {
		return timed(r.label, act)
	}
	holds, then := test.Bool, act
	return timed(r.label, func(p *Platform) {
		if holds(&p.frame) {
			then(p)
		}
	})
}

func (r *rule) compileAction(t *template, in *scope) func(*Platform) {
	var steps []func(*script.Frame)
	do := r.node.Get("do")
	if do.IsMapping() {
		do.Errorf("put the script in quotes, or below \"do: |\"",
			"YAML reads the \": \" in this script as the end of a key")
		return nil
	}
	if do.Written() && !do.Exists() {
		do.Errorf("write a script, or remove the line", "has no value")
	}
	for _, node := range do.Items() {
		in.at = node
		steps = append(steps, t.compiler.scripts.Script(source(node), in))
	}
	if record := t.compileRecord(r.node, in); record != nil {
		steps = append(steps, record)
	}
	if len(steps) == 1 {
		step := steps[0]
		return func(p *Platform) { step(&p.frame) }
	}
	return func(p *Platform) {
		for _, step := range steps {
			step(&p.frame)
		}
	}
}

// delayed returns an action that runs act later, with a copy of the record.
func (r *rule) delayed(
	t *template, name string, w *wait, it *script.Layout, act func(*Platform),
) func(*Platform) {
	type payload struct{ It []byte }
	c := t.compiler
	delay := w.length
	size := uintptr(0)
	padding := c.records.padding[it]
	if it != nil {
		size = it.Size
	}
	due := defineEvent(c, name, sim.Planned, func(p *Platform, kept payload) {
		p.frame.It = p.reserve(size)
		copy(unsafe.Slice((*byte)(p.frame.It), size), kept.It)
		act(p)
	})
	prefix := "it."
	if r.periodicTimer != nil {
		prefix = ""
	}
	if it != nil {
		sim.DrawPayload(c.builder, due, func(kept *payload) []sim.Field {
			return inspector{t.world}.recordFields(prefix, it.Fields, unsafe.Pointer(unsafe.SliceData(kept.It)))
		})
	}
	r.delays = append(r.delays, w.movesBy(moveAll(due)))
	return func(p *Platform) {
		switch d := sim.FromSeconds(delay.Number(&p.frame)); {
		case d == 0:
			act(p)
		case p.Now().Add(d) != sim.Never:
			record := unsafe.Slice((*byte)(p.frame.It), size)
			for _, i := range padding {
				record[i] = 0 // it is arbitrary, and payloads are part of the digest
			}
			due.Schedule(p.context, d, payload{record})
		}
	}
}
