package platform

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// compileProcesses must follow compileRules, so that an event reaches the rules first.
func (t *template) compileProcesses() {
	for _, d := range t.line {
		key := d.node.Get("process")
		if key.Written() && !key.Exists() {
			key.Errorf("write a script below \"process: |\", or remove the line", "has no value")
		}
		scripts := []scenario.Node{key}
		if !key.IsMapping() {
			scripts = key.Items()
		}
		for _, node := range scripts {
			switch {
			case node.IsMapping():
				node.Errorf("put the script below \"process: |\", or below \"- |\" in a list",
					"YAML reads the \": \" in this script as the end of a key")
			case len(t.processes) == maxProcesses:
				node.Errorf("give some to other templates", "a template has at most %d processes", maxProcesses)
				return
			default:
				var changes []script.Change
				body := t.compiler.scripts.Read(func() *script.Expr {
					changes = t.compiler.scripts.Changes(func() { t.compileProcess(node, len(scripts) > 1) })
					return nil
				})
				pr := t.processes[len(t.processes)-1]
				pr.changes, pr.reads = changes, body.Names
			}
		}
	}
}

func (t *template) compileProcess(node scenario.Node, isInList bool) {
	c := t.compiler
	number := len(t.processes) + 1
	pr := &process{
		rule:  &rule{node: node, name: fmt.Sprintf("%s.process-%d", t.name, number)},
		index: len(t.processes),
		state: State[processState]{t, t.addField(fmt.Sprint("process_", number), reflect.TypeFor[processState]())},
	}
	t.processes = append(t.processes, pr)
	pr.setLabel(t)
	pr.timer = defineEvent(c, pr.name, sim.Planned, timedWith(pr.label, pr.onTimer))
	in := t.scope()
	in.at = node
	c.currentRule = pr.rule
	pr.script = c.scripts.Process(source(node), in, func(w *script.Wait) func(*script.Frame) script.Outcome {
		compiled := pr.compileWait(t, w)
		return func(f *script.Frame) script.Outcome { return pr.begin(platformOf(f), compiled) }
	})
	c.currentRule = nil
	if pr.script == nil {
		pr.waits = nil
		pr.calls = nil
		return
	}
	isOneStep := len(pr.waits) == 0 || pr.waits[0].Text == strings.TrimSpace(node.Text())
	if isInList && isOneStep {
		node.Errorf("write steps that follow each other as the lines of one script, below \"process: |\"",
			"each item of this list is a process of its own, and all begin at the start")
	}
	if slices.ContainsFunc(pr.waits, func(w *processWait) bool { return w.timed >= 0 && len(w.causes) > 1 }) {
		pr.deadline = defineEvent(c, pr.name+"-deadline", sim.Statistics, timedWith(pr.label, pr.onTimer))
	}
	pr.addLocals(t)
	pr.followCommands(t)
	pr.addWithdrawal(t)
	t.isReadAtEnd = t.isReadAtEnd || pr.hasCommands() // for the lines in a warning of deadlock
	c.world.started.s.listen(t, listener{ruleRank, timed(pr.label, pr.start)})
	pr.listen(t)
	pr.watchConditions(t)
}

func (pr *process) compileWait(t *template, call *script.Wait) *processWait {
	w := &processWait{Wait: call, timed: -1, loops: t.compiler.scripts.Loops()}
	pr.waits = append(pr.waits, w)
	for i := range call.Args() {
		pr.isCompilingWait = true
		var c cause
		if call.Args() == 1 {
			c = pr.compileLoneCause(t, w)
		} else {
			c = pr.compileCause(t, call, i)
		}
		pr.isCompilingWait = false
		switch {
		case c.condition != nil:
			w.conditions = append(w.conditions, i)
		case c.event != nil:
			w.events = append(w.events, i)
		case c.duration != nil && w.timed >= 0:
			call.ArgAt(i).Report("write min(a, b)", "a wait takes at most one duration")
		case c.duration != nil:
			w.timed = i
			w.length = c.wait.movesBy(func(p *Platform, to Retime) { pr.moveTimer(p, w, to) })
			w.length.endEndless = func(p *Platform) { pr.endEndless(p, w) }
		}
		w.causes = append(w.causes, c)
	}
	if len(w.causes) == 0 {
		return w
	}
	w.offerRecords()
	for _, i := range w.events {
		e := pr.awaitLastCall(w.causes[i].event)
		if e == nil || !w.IsTested || len(w.causes) > 1 {
			continue
		}
		if e.move != nil {
			e.move.prepare()
		}
		w.IfThwarted = e.done.layout
	}
	pr.reviewCommands(t, w)
	return w
}

// offerRecords tells the script what "it" is after each outcome of the wait.
func (w *processWait) offerRecords() {
	first := w.causes[0]
	switch {
	case first.event != nil:
		w.IfFulfilled = first.event.layout
	case first.ending != nil && first.ending.argument == "":
		w.IfFulfilled = first.ending.done.layout
	}
	switch {
	case len(w.causes) > 1:
	case first.ending != nil && w.IsTested:
		w.IfThwarted = first.ending.done.layout
	default: // the process goes on only if the wait is fulfilled
		w.IfThwarted = w.IfFulfilled
	}
}

// compileCause compiles an argument of a wait. It returns the zero cause after a problem.
func (pr *process) compileCause(t *template, call *script.Wait, i int) cause {
	c, at := t.compiler, call.ArgAt(i)
	name, lastWord := call.Name(i)
	if event := t.signalNamed(name); event != nil {
		c.refs.event(t, name, event, at, lastWord)
		return cause{event: event}
	}
	part, member, _ := strings.Cut(name, ".")
	if slot := t.slotWithSignals(part); slot != nil && !slot.hasMember(member) && !slot.mayLackNames() {
		t.excuseMessage(name)
		at.Report(t.signalHelp(name), "%s has no event or attribute %q", t.name, name)
		return cause{}
	}
	seen := len(t.sightings)
	var law *script.Law
	read := c.scripts.Read(func() (e *script.Expr) {
		e, law = call.Arg(i)
		return e
	})
	switch e := read.Expr; e.Type.Kind {
	case script.Bool:
		return cause{condition: t.afterFirstLook(read, t.sightings[seen:]), reads: read.Names}
	case script.Number:
		notNegative, _ := c.common.limitOf(`min:"0 s"`, e.Type)
		duration := notNegative.enforce(notNegative.postponed(e, at), func(f *script.Frame, problem string) {
			if f == nil { // before the run
				at.Report("limit it, as in max(..., 0 s)", "the duration of the wait: %s", problem)
				return
			}
			at.Fail(f, "the duration of the wait: %s", problem)
		})
		w := t.newWait(fmt.Sprint(pr.name, ".wait-", call.Number))
		w.text = call.Text
		w.readsLocals = slices.Contains(read.Names, "")
		return cause{duration: w.setLength(duration, law), wait: w}
	case script.Action:
		command, _ := e.Command.(*Member)
		if end := command.awaitLastUse(call.Args() == 1); end != nil {
			return cause{command: e, ending: end, slot: command.slot}
		}
		at.Report("write it as a statement of its own, and then wait for a duration, a condition or an event",
			"this has no end that a process could wait for")
	}
	return cause{}
}

// slotWithSignals returns the part of a name, or what stands for the messages from outside, or nil.
func (t *template) slotWithSignals(name string) *Slot {
	if name == outsideName && t.outside != nil {
		return t.outside
	}
	return t.slot(name)
}

func (s *Slot) hasMember(name string) bool {
	return slices.ContainsFunc(s.members, func(m *Member) bool { return m.name == name })
}

// addLocals gives each local that a wait keeps a field of the state.
func (pr *process) addLocals(t *template) {
	for _, w := range pr.waits {
		for _, l := range w.Locals() {
			i := slices.IndexFunc(pr.locals, func(kept keptLocal) bool { return kept.ID == l.ID })
			if i < 0 {
				i = len(pr.locals)
				pr.locals = append(pr.locals, t.addLocal(fmt.Sprintf("process_%d_%s", pr.index+1, l.Name), l))
			}
			w.locals = append(w.locals, pr.locals[i])
		}
	}
}

func (t *template) addLocal(field string, l script.Local) keptLocal {
	if l.Type.Kind != script.Record {
		of := goType(l.Type)
		return keptLocal{Local: l, offset: t.addField(field, of), size: of.Size()}
	}
	return keptLocal{
		Local:   l,
		offset:  t.addField(field, reflect.ArrayOf(l.Type.Words(), reflect.TypeFor[uint64]())),
		size:    l.Type.Layout.Size,
		padding: t.compiler.records.padding[l.Type.Layout],
	}
}

// signals returns those that can end the cause.
func (c *cause) signals() []*signal {
	switch {
	case c.own != nil:
		return c.own.ending.signals()
	case c.event != nil:
		return []*signal{c.event}
	case c.ending != nil:
		return append([]*signal{c.ending.done}, c.ending.refusals...)
	}
	return nil
}

// listen adds one listener for each signal that can end a wait.
func (pr *process) listen(t *template) {
	var listeners []*processListener
	listenerOf := func(s *signal) *processListener {
		l := firstWith(listeners, func(l *processListener) bool { return l.signal == s })
		if l == nil {
			l = &processListener{process: pr, signal: s, byWait: make([][]int, len(pr.waits)+1)}
			listeners = append(listeners, l)
			hear := l.hear
			if s.addressee != nil {
				hear = l.hearOwn
			}
			s.listen(t, listener{ruleRank, timed(pr.label, hear)})
		}
		return l
	}
	for _, w := range pr.waits {
		for i, c := range w.causes {
			for _, s := range c.signals() {
				l := listenerOf(s)
				l.byWait[w.Number] = append(l.byWait[w.Number], i)
				if c.own != nil && !slices.Contains(l.commands, c.own) {
					l.commands = append(l.commands, c.own)
				}
			}
		}
	}
	deferred := &t.compiler.deferred
	deferred.later = append(deferred.later, func() { pr.addInbox(t, listeners) })
}

// watchConditions has the conditions of the current wait tested like that of a rule. The rule has no
// bit, so it fires whenever its condition holds.
func (pr *process) watchConditions(t *template) {
	when := &script.Expr{Type: boolType(), Steady: true, Bool: pr.conditionHolds, Next: pr.nextChange}
	hasConditions := false
	for _, w := range pr.waits {
		for _, i := range w.conditions {
			hasConditions = true
			when.Steady = when.Steady && !w.causes[i].condition.Drifts()
		}
	}
	if !hasConditions {
		return
	}
	pr.when = when
	pr.fire = timed(pr.label, pr.resumeByCondition)
	pr.timeTrigger()
	t.needRuling()
	t.conditions = append(t.conditions, pr.rule)
}

// hasDurations reports whether the process waits for a duration anywhere.
func (pr *process) hasDurations() bool {
	return slices.ContainsFunc(pr.waits, func(w *processWait) bool { return w.timed >= 0 })
}
