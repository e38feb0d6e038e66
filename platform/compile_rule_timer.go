package platform

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func (r *rule) compileTimer(t *template) {
	if node := r.node.Get("every"); node.Written() {
		r.compileEvery(t, node)
	}
	if node := r.node.Get("at"); node.Written() {
		r.compileAt(t, node)
	}
	r.timer = defineEvent(t.compiler, r.name, sim.Planned, r.onTimer)
}

// leaveWaitsOut is for a timer that never runs.
func (r *rule) leaveWaitsOut() {
	for _, w := range []*wait{r.first, r.period} {
		if w != nil {
			w.laws = nil
		}
	}
	r.first, r.period = nil, nil
}

func (r *rule) compileEvery(t *template, node scenario.Node) {
	r.period = t.newWait(r.name + ".every").movesBy(r.movePeriod)
	period := t.compileLength(node, func() *script.Expr { return t.duration(r.period, node, t.scope(), `above:"0 s"`) })
	r.every = period.expr
	if r.every.Exponential && r.every.Drifts() {
		node.Warn(warning.Refused,
			"give the rule a rate instead: \"rate: demand(now)\" for exponential(1 / demand(now)), or "+
				"\"rate: min(1 / MEAN, HIGHEST)\" for exponential(MEAN)",
			"every is read when a wait begins, so changes in its mean during a long wait are missed")
	}
	e := &recurrence{standby: t.addStandby(period, r.repeat)}
	e.isRandom = period.inputs != nil && period.inputs.draws
	if clock := t.compiler.wallClock(); clock.Changes() && !e.isRandom {
		e.clock = clock
		e.due = State[sim.Duration]{t, t.addField("turn_due", reflect.TypeFor[sim.Duration]())}
	}
	r.recurrence = e
}

func (r *rule) compileAt(t *template, node scenario.Node) {
	c := t.compiler
	written := c.source.resolved(node)
	var text string
	if written.IsText() {
		text = written.Text()
	}
	clock := c.wallClock()
	timeOfDay, _, isTimeOfDay := quantity.ReadClock(text)
	isDaily := r.every != nil && r.every.OK() && r.every.Const && sim.FromSeconds(r.every.Number(nil))%sim.Day == 0
	var at sim.Time
	var isTime bool
	if isTimeOfDay && isDaily { // It has one meaning, even if it is earlier than the start.
		at, isTime = clock.Next(timeOfDay), true
	} else {
		at, isTime = written.Time()
	}
	r.first = t.newWait(r.name + ".at").movesBy(r.moveFirst)
	r.first.isPoint = true
	if isTime && !c.source.isLength(node) {
		r.at = r.first.setLength(script.Constant(secondsType(), at.Seconds()), nil)
	} else {
		r.at = t.duration(r.first, node, t.scope(), `min:"0 s"`)
		r.first.needsRecord = r.every != nil && !r.atIsLikeEvery()
		t.refuseTimesOfDay(node, text)
	}
	if end := c.builder.PeekEnd(); r.at.Const && sim.Time(sim.FromSeconds(r.at.Number(nil))) >= end {
		node.Warn(warning.AfterEnd, "change this time, or the scenario's end",
			"this is not before the end at %v, so the rule never runs", end)
	}
	e := r.recurrence
	switch {
	case e == nil:
		return
	case isTimeOfDay:
		e.isAtClockTime, e.first = true, clock.NextReading(timeOfDay)
	case quantity.LooksLikeDate(text):
		e.isAtClockTime, e.first = true, clock.Read(at)
	}
	if isDaily {
		c.doc.UsesTimeOfDay()
	}
}

var nameInText = regexp.MustCompile(`\b(params\.)?(\w+)`)

// refuseTimesOfDay refuses a formula for a point in time if it uses a param or a variable that is
// written like 14:00, since that is a duration in a formula.
func (t *template) refuseTimesOfDay(node scenario.Node, formula string) {
	c := t.compiler
	if c.wallClock().StartOfDay() == 0 {
		return
	}
	variables := map[string]scenario.Node{}
	for _, e := range t.merged("vars") {
		variables[e.Key] = c.source.resolved(e.Value)
	}
	for _, g := range nameInText.FindAllStringSubmatch(formula, -1) {
		value, isParam := variables[g[2]], g[1] != ""
		if isParam {
			value = c.doc.Section("params").Get(g[2])
		}
		if !value.IsText() {
			continue
		}
		// A param with am or pm has become the time since the start.
		if d, half, isTimeOfDay := quantity.ReadClock(value.Text()); isTimeOfDay && !(half && isParam) {
			node.Warn(warning.Refused,
				fmt.Sprintf(`for a time of day, use "when: time_of_day >= %s"; otherwise write %q`, formula, d.String()),
				"%s is written as a time of day, but a formula counts it from the start", g[0])
		}
	}
}

// compileDelay compiles the key after.
func (r *rule) compileDelay(t *template, name string, node scenario.Node, in *scope) *wait {
	w := t.newWait(name + ".after")
	w.isMany = true
	delay := t.compileLength(node, func() *script.Expr { return t.duration(w, node, in, `min:"0 s"`) })
	if cause := t.compiler.endlessAtTimes(delay); cause != "" && !slices.Contains(r.test.Names, cause) {
		refuseEndless(delay, `to drop the action then, add "if: (`+node.Text()+`) < inf"; `+
			"to put it off, use wait(...) in a process")
	}
	return w
}
