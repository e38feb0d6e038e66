package platform

import (
	"cmp"
	"math"
	"reflect"
	"regexp"
	"slices"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
)

// Standby declares that a setting is the length of a wait, which the part reads with Standby.Length.
// If that is inf, again is called once the setting has changed. again begins the wait anew, unless
// the part has no more use for it.
func (s *Slot) Standby(setting string, length Number, again func(p *Platform)) *Standby {
	s.mustBePart("Standby")
	s.mustHaveSetting(setting)
	if length.inputs != nil {
		length.inputs.hasStandby = true
	}
	return s.template.addStandby(length, timed(s.label(), again))
}

// addStandby adds a condition that calls again, if the scenario turns out to need one.
func (t *template) addStandby(length Number, again func(*Platform)) *Standby {
	s := &Standby{length: length}
	c := t.compiler
	c.deferred.later = append(c.deferred.later, func() {
		if !length.Changes() || length.inputs.isFollowed || !math.IsInf(length.high, 1) {
			return
		}
		s.isBlind = !length.canBeFollowed() || !c.mentionsInf()
		if s.isBlind {
			return
		}
		c.builder.Uses(feature.EndlessWait)
		s.state = State[standbyState]{t, t.addField("standby", reflect.TypeFor[standbyState]())}
		changed := &script.Expr{Type: boolType(), Steady: !length.drifts(), Bool: s.hasChanged, Next: s.nextChange}
		if changed.Drifts() {
			length.expr.Await()
		}
		t.needRuling()
		t.conditions = append(t.conditions, &rule{when: changed, fire: func(p *Platform) {
			*s.state.Of(p) = standbyState{}
			again(p)
		}})
	})
	return s
}

// compileLength compiles the length of a wait that is no setting, and notes its inputs.
func (t *template) compileLength(node scenario.Node, compile func() *script.Expr) Number {
	c := t.compiler
	inputs := &settingInputs{template: t}
	outer, outerDraws := c.settingInputs, c.scripts.HasDrawn
	c.settingInputs = inputs
	c.scripts.HasDrawn = false
	read := c.scripts.Read(compile)
	inputs.names = read.Names
	inputs.drifts = read.Drifts()
	inputs.draws = c.scripts.HasDrawn
	c.settingInputs = outer
	c.scripts.HasDrawn = outerDraws || inputs.draws
	n := Number{expr: read.Expr, node: &node}
	if read.Type.Kind == script.Number && !read.Const {
		n.inputs = inputs
		n.low, n.high = read.Range()
	}
	return n
}

var infWord = regexp.MustCompile(`(?i)\binf(inity)?\b`)

// mentionsInf reports whether inf is written anywhere in the scenario or in its lookup tables. Other
// scenarios do not pay for standbys.
func (c *compiler) mentionsInf() bool {
	var mentions func(node scenario.Node) bool
	mentions = func(node scenario.Node) bool {
		switch {
		case node.IsMapping():
			return slices.ContainsFunc(node.Entries(), func(e scenario.Entry) bool { return mentions(e.Value) })
		case node.IsList():
			return slices.ContainsFunc(node.Items(), mentions)
		}
		return node.IsText() && infWord.MatchString(node.Text())
	}
	return c.names.endlessTables != nil || slices.ContainsFunc(keyNames(sectionKeys()), func(key string) bool {
		return slices.ContainsFunc(c.source.sections(key), mentions)
	})
}

// endlessAtTimes returns the table, or the word inf, that makes a length infinite at some times of
// the run but not at others. It returns "" if there is none.
func (c *compiler) endlessAtTimes(length Number) string {
	if length.inputs == nil || !length.expr.Drifts() || !length.expr.Clocked || !math.IsInf(length.high, 1) {
		return ""
	}
	for _, name := range length.inputs.names {
		if name == "inf" || slices.Contains(c.names.endlessTables, name) {
			return name
		}
	}
	return ""
}

// refuseEndless refuses a delay that is inf for a while. What it delays may be meant to be dropped,
// or to wait for the delay to become finite.
func refuseEndless(length Number, help string) {
	length.node.Warn(warning.Refused, help,
		"this is inf at some times, and a delay that begins then would not end when it is finite again")
}

// compileLoneCause compiles the only argument of a wait. If that is a duration which is inf for a
// while, the wait begins again when the duration changes.
func (pr *process) compileLoneCause(t *template, w *processWait) (only cause) {
	length := t.compileLength(pr.node, func() *script.Expr {
		only = pr.compileCause(t, w.Wait, 0)
		return cmp.Or(only.duration, script.Failed())
	})
	if length.inputs == nil || slices.Contains(length.inputs.names, "it") {
		return only
	}
	duration := new(*only.duration)
	only.duration = duration
	standby := t.addStandby(length, func(p *Platform) { pr.waitAgain(p, w) })
	standby.restore = w.restoreLocals
	c := t.compiler
	c.deferred.later = append(c.deferred.later, func() {
		// Other waits keep their speed.
		if standby.state.template != nil || (standby.isBlind && c.mentionsInf()) {
			duration.Number = func(f *script.Frame) float64 { return standby.seconds(platformOf(f)) }
		}
	})
	return only
}
