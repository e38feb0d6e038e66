package platform

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// A fork's scenario is compared with the original, value by value. A change is refused unless the
// value is known to take effect, so that a new section, key or setting is safe by default.

// effect is what a change of a value does in a fork. If the two scenarios give a value different
// effects, the lesser effect applies.
type effect uint8

const (
	// noEffect: the checkpoint holds what was made of the value.
	noEffect effect = iota
	// ifRetimed: the change takes effect if the waits that are under way can be moved.
	ifRetimed
	// onSpawned: the value is read when a platform starts, and more of them may start.
	onSpawned
	// onNextUse: the value is read each time that it is needed.
	onNextUse
)

// forkValue is a value of a scenario, as a fork sees it.
type forkValue struct {
	node   scenario.Node
	effect effect
	// waits holds the waits whose length is this value, in the platforms of template.
	waits    []*wait
	template *template
	// course is empty unless the value is a process. A fork must not change it.
	course string
}

// prepareHelp names the original run, since a fork cannot add a rule with a timer.
const prepareHelp = "for a change that a rule can make, repeat the original run with a rule after the " +
	"checkpoint's time, such as {at: 2 h, do: x = params.later}, and vary params.later in its forks"

// forkPlanner implements sim.ForkPlanner. It changes nothing, since runs may share it.
type forkPlanner struct {
	source    *sources
	templates []*template
	services  *template
}

func (f *forkPlanner) Plan(original sim.ForkPlanner, at sim.Time) (plan sim.ForkPlan, _ error) {
	was := original.(*forkPlanner)
	now := f
	before := was.forkValues(at)
	after := now.forkValues(at)
	addMissing(before, after)
	addMissing(after, before)
	compared := newComparison(was.source, now.source)
	for _, path := range slices.Sorted(maps.Keys(after)) {
		causes := compared.causes(before[path].node, after[path].node)
		if len(causes) == 0 {
			continue
		}
		plan.Changed = distinct(append(plan.Changed, causes...))
		name := changeName(causes, path)
		if err := planChange(&plan, name, before[path], after[path]); err != nil {
			return plan, err
		}
		if missed := compared.missedWaits(before[path], after[path]); at > 0 && missed != nil {
			plan.Warnings = append(plan.Warnings, warning.Markf(warning.ForkInPart, name,
				"the change to %s applies only in part: %s goes on with the old value wherever it is in progress: "+
					"make the length a fixed time, or a distribution of params alone, or sweep from the start",
				name, strings.Join(missed, " or ")))
		}
	}
	if len(plan.Changed) == 0 {
		return plan, nil
	}
	for i, t := range now.templates {
		if i < len(was.templates) && !t.hasStateOf(was.templates[i]) {
			return plan, fmt.Errorf("after changing %s, the platforms of %s need different states from "+
				"those in the checkpoint: keep the scenario unchanged, or sweep from the start",
				strings.Join(plan.Changed, ", "), t.name)
		}
		if i < len(was.templates) && !t.drawsLike(was.templates[i]) {
			return plan, fmt.Errorf("after changing %s, a random wait of %s is no longer random, so all forks would "+
				"share those in progress: write a fixed time as uniform(TIME, TIME), or sweep from the start",
				strings.Join(plan.Changed, ", "), t.name)
		}
		for _, watch := range t.watches {
			plan.Adapters = append(plan.Adapters, t.adapter(watch.reviewNow))
		}
	}
	return plan, nil
}

// addMissing adds an empty value for each path that only the other scenario has. The effect of the
// other scenario's value then decides.
func addMissing(values, other map[string]forkValue) {
	for path := range other {
		if _, ok := values[path]; !ok {
			values[path] = forkValue{effect: onNextUse}
		}
	}
}

// changeName names the causes of a change. It adds path if the causes lie outside the value at that
// path.
func changeName(causes []string, path string) string {
	name := wording.Some(causes)
	if strings.HasPrefix(name, path) {
		return name
	}
	return name + " (in " + path + ")"
}

// planChange adds to a plan what the change of one value needs.
func planChange(plan *sim.ForkPlan, name string, was, now forkValue) error {
	if was.course != now.course {
		return fmt.Errorf("a fork cannot change %s: the platforms in the checkpoint wait at the lines of the old "+
			"process: keep its text and vary the params that it uses, or sweep from the start", name)
	}
	retimed := 0
	for i := range min(len(was.waits), len(now.waits)) {
		if adapt := now.waits[i].adapterFrom(was.waits[i]); adapt != nil {
			plan.Adapters = append(plan.Adapters, now.template.adapter(adapt))
			retimed++
		}
	}
	effect := min(was.effect, now.effect)
	isRefused := effect == noEffect || (effect == ifRetimed && retimed == 0)
	switch {
	case isRefused && was.node.Exists() != now.node.Exists():
		return fmt.Errorf("a fork cannot change %s: it can be neither added nor removed after the "+
			"start: undo that, or sweep from the start; %s", name, prepareHelp)
	case effect == noEffect:
		return fmt.Errorf("a fork cannot change %s: the states in the checkpoint were computed from "+
			"the old value: keep it, or sweep from the start; %s", name, prepareHelp)
	case isRefused:
		return fmt.Errorf("a fork cannot change %s: a wait in progress can only become random, or "+
			"change from one fixed and finite length to another: keep the value, or sweep from the start", name)
	}
	return nil
}

// missedWaits names the waits of a changed value that the change may not reach while they are in
// progress.
func (c *comparison) missedWaits(was, now forkValue) (names []string) {
	isChanged := func(text string) bool { return len(c.causes(was.node.With(text), now.node.With(text))) > 0 }
	for i := range min(len(was.waits), len(now.waits)) {
		if w := now.waits[i]; w.missesChange(was.waits[i], isChanged) {
			names = append(names, cmp.Or(w.text, "the wait"))
		}
	}
	return distinct(names)
}

func (t *template) adapter(adapt func(*Platform)) sim.ForkHandler {
	return sim.ForkHandler{Kind: t.kind.Number(), Run: func(c *sim.Context, state unsafe.Pointer) {
		t.runAtFork(c, (*core)(state), adapt)
	}}
}

// hasStateOf reports whether the states of another template have the same meaning in t.
func (t *template) hasStateOf(other *template) bool {
	sameName := func(a, b *Slot) bool { return a.name == b.name }
	sameField := func(a, b reflect.StructField) bool { return a.Name == b.Name && a.Type == b.Type }
	return slices.EqualFunc(t.fields[:t.digestedFields], other.fields[:other.digestedFields], sameField) &&
		slices.EqualFunc(t.slots, other.slots, sameName) &&
		slices.EqualFunc(t.announced, other.announced, sameName)
}

// drawsLike reports whether each random length of another template is still random, if t has it.
func (t *template) drawsLike(other *template) bool {
	for _, was := range other.waits {
		now := firstWith(t.waits, func(w *wait) bool { return w.id == was.id })
		for i, l := range was.laws {
			if now != nil && isRandom(l) && i < len(now.laws) && !isRandom(now.laws[i]) {
				return false
			}
		}
	}
	return true
}

// forkValues returns the values of the scenario by path, for a fork at a time.
func (f *forkPlanner) forkValues(at sim.Time) map[string]forkValue {
	values := map[string]forkValue{}
	for _, section := range append(keyNames(sectionKeys()), "start") {
		switch section {
		case "include", "tables", "functions": // these count where they are used
		case "results":
			values[section] = forkValue{node: f.source.doc.Section(section), effect: onNextUse}
		case "services":
			f.services.addSettings(values, section)
		case "templates":
			for _, t := range f.templates {
				t.addValues(values, at)
			}
		default:
			addEach(values, section, f.source.sections(section), noEffect)
		}
	}
	return values
}

// addEach adds what several files, or several ancestors, have written for one key.
func addEach(values map[string]forkValue, path string, nodes []scenario.Node, e effect) {
	for _, node := range nodes {
		if node.Exists() {
			values[path] = forkValue{node: node, effect: e}
			path += "'"
		}
	}
}

func (t *template) addValues(values map[string]forkValue, at sim.Time) {
	for _, key := range templateKeyNames() {
		path := "templates." + t.name + "." + key
		var inherited []scenario.Node
		for _, d := range t.line {
			inherited = append(inherited, d.node.Get(key))
		}
		switch key {
		case "doc", "extends": // what is inherited is compared instead
		case "parts":
			t.addSettings(values, path)
		case "rules":
			for i, r := range t.rules {
				for _, e := range r.node.Entries() {
					values[fmt.Sprintf("%s[%d].%s", path, i, e.Key)] = r.forkValue(t, e, at)
				}
			}
		case "process":
			for i, pr := range t.processes {
				values[fmt.Sprintf("%s[%d]", path, i)] = pr.forkValue(t)
			}
		case "vars":
			for _, e := range t.merged(key) {
				values[path+"."+e.Key] = forkValue{node: e.Value, effect: t.effectOfVariable(e.Value)}
			}
		case "cross_section", "accepts":
			addEach(values, path, inherited, onNextUse)
		default:
			addEach(values, path, inherited, noEffect)
		}
	}
}

// effectAtStart returns the effect of a value that is read when a platform starts.
func (t *template) effectAtStart() effect {
	if t.spawned && t.count == 0 {
		return onSpawned
	}
	return noEffect
}

func (t *template) effectOfVariable(initial scenario.Node) effect {
	if initial.IsText() {
		return t.effectAtStart()
	}
	return noEffect // such as the order of a list
}

func (t *template) addSettings(values map[string]forkValue, path string) {
	for _, s := range t.slots {
		nodes := map[string]scenario.Node{"is": s.Setting("is"), "enabled": s.settingOr("enabled", "true")}
		for _, f := range settingFields(s.part.settings) {
			nodes[settingName(f)] = s.settingOr(settingName(f), f.Tag.Get("default"))
		}
		for name, node := range nodes {
			v := forkValue{node: node, template: t}
			if w := s.waits[name]; w != nil {
				v.effect = ifRetimed
				v.waits = []*wait{w}
			}
			if slices.Contains(s.adjustable, name) {
				v.effect = onNextUse
			}
			if s.follows(name) {
				v.effect = noEffect // the next step has been scheduled
			}
			values[path+"."+s.name+"."+name] = v
		}
	}
}

// settingOr returns a setting or, if it is missing, a default that is not empty.
func (s *Slot) settingOr(name, otherwise string) scenario.Node {
	node := s.Setting(name)
	if node.Exists() || otherwise == "" {
		return node
	}
	return node.With(otherwise)
}

// forkValue describes one key of the rule, for a fork at a time.
func (r *rule) forkValue(t *template, key scenario.Entry, at sim.Time) forkValue {
	v := forkValue{node: key.Value, template: t}
	switch key.Key {
	case "at":
		if r.at != nil && (r.at.Const || r.first.isRandom()) && !r.atHasPassed(at) {
			v.effect = ifRetimed
			v.waits = []*wait{r.first}
		}
	case "every":
		if r.repeatsAt(at) || r.at.Const || r.period.isRandom() {
			v.effect = ifRetimed
			v.waits = []*wait{r.period}
		}
	case "after":
		v.effect = r.effectOfBody(t, at)
		if v.effect == onNextUse {
			v.waits = r.delays
		}
	case "on", "when", "rate", "if", "do", "record", "columns", "tolerance":
		v.effect = r.effectOfBody(t, at)
	}
	return v
}

// effectOfBody tells whether the rule can still be triggered at or after a time.
func (r *rule) effectOfBody(t *template, at sim.Time) effect {
	hasTimer := r.node.Get("at").Written() || r.node.Get("every").Written()
	switch {
	case slices.Equal(r.node.Get("on").Words(), []string{"start"}):
		return t.effectAtStart()
	case hasTimer && cmp.Or(r.at, r.every) == nil: // compileTrigger has left the timer out
		return noEffect
	case hasTimer && r.every == nil && r.repeatsAt(at):
		return noEffect
	}
	return onNextUse
}

// forkValue describes the process for a fork, which can change only what its text refers to.
func (pr *process) forkValue(t *template) forkValue {
	v := forkValue{node: pr.node, template: t, effect: onNextUse, course: pr.node.Text()}
	if len(pr.waits) == 0 {
		v.effect = t.effectAtStart()
		return v
	}
	for _, w := range pr.waits {
		if w.length != nil {
			v.waits = append(v.waits, w.length)
		}
		v.course += fmt.Sprint(w.timed, w.conditions) // a param may be a duration or a condition
	}
	for _, l := range pr.locals {
		v.course += l.Type.String()
	}
	return v
}
