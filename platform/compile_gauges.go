package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/internal/warning"
	"github.com/simnode/simnode/sim"
)

// This file warns of a gauge whose level several platforms set. Each may mean a level of its own,
// or all may mean one shared level, and nothing in a scenario tells which.

// setter is a call that sets the level of a gauge.
type setter struct {
	template *template
	at       script.Place
	// tests holds the conditions of the call.
	tests []script.Test
	label callLabel
}

// noteSetter remembers a call, unless it is clear that it replaces no other platform's own level.
func (s *scope) noteSetter(o *series, call setter, value script.Reading) {
	c := s.compiler
	isCommon := !value.Const && !value.NeedsEvent() && !slices.ContainsFunc(value.Names, s.template.owns)
	namesOwner := o.label == platformType() || (o.labeled() && call.label.NeedsEvent())
	if isCommon || namesOwner || c.scripts.Guard == script.Unreachable {
		return
	}
	call.tests = slices.Clone(c.scripts.Tests)
	if r := c.currentRule; r != nil {
		for _, test := range []script.Reading{r.trigger, r.test} {
			if test.Expr != nil {
				call.tests = append(call.tests, script.Test{Reading: test, Is: true})
			}
		}
	}
	o.setters = append(o.setters, call)
	if len(o.setters) == 1 {
		c.deferred.last = append(c.deferred.last, func() { c.world.checkSetters(o) })
	}
}

// owns reports whether a name can have another value in each platform of the template.
func (t *template) owns(name string) bool {
	if name == "now" || name == "nobody" {
		return false
	}
	return t.variable(name) != nil || t.slot(name) != nil || isOwnName(name) ||
		slices.ContainsFunc(functions(), func(f function) bool { return f.name == name })
}

func isIdentity(name string) bool { return name == "self" || name == "name" || name == "side" }

// tellsApart reports whether a name identifies or classifies a platform, rather than describing its
// current activity.
func (t *template) tellsApart(name string) bool {
	if v := t.variable(name); v != nil {
		return !v.assigned
	}
	if part := t.slot(name); part != nil {
		return part.Uses("key") // that of a recorded track
	}
	return isIdentity(name)
}

// chooses reports whether a test holds for some platforms throughout, and never for the others.
func (t *template) chooses(test script.Test) bool {
	changes := func(name string) bool { return t.owns(name) && !t.tellsApart(name) }
	return !test.NeedsEvent() && !test.Drifts &&
		slices.ContainsFunc(test.Names, t.tellsApart) && !slices.ContainsFunc(test.Names, changes)
}

// checkSetters warns at once if several platforms are certain to set one level of a gauge.
// Otherwise it makes the run check the platforms at its end.
func (w *World) checkSetters(o *series) {
	var setters []setter
	sure := map[uint64][]*template{}
	for _, s := range o.setters {
		t := s.template
		mayChooseOne := func(test script.Test) bool {
			return !t.chooses(test) && slices.ContainsFunc(test.Names, isIdentity)
		}
		if slices.ContainsFunc(s.tests, mayChooseOne) || (t.count == 0 && !t.spawned) {
			continue
		}
		s.tests = slices.DeleteFunc(s.tests, func(test script.Test) bool { return !t.chooses(test) })
		setters = append(setters, s)
		if len(s.tests) > 0 || (o.labeled() && !s.label.Const) {
			continue
		}
		key := s.label.key(nil)
		if t.count > 0 && !slices.Contains(sure[key], t) {
			sure[key] = append(sure[key], t)
		}
		if t.count > 1 || t.spawnedOften || len(sure[key]) > 1 {
			s.at.Warn(warning.SharedGauge, o.sharingHelp(),
				"several platforms set the gauge %s, and each replaces what the others have set", o.name)
			return
		}
	}
	for _, s := range setters {
		s.template.isReadAtEnd = true
	}
	w.reviews = append(w.reviews, func(f *sim.Final) { w.reviewSetters(f, o, setters) })
}

// reviewSetters warns if two of the platforms that exist at the end set one level.
func (w *World) reviewSetters(f *sim.Final, o *series, setters []setter) {
	first := map[uint64]sim.EntityID{}
	for _, s := range setters {
		var one, other sim.EntityID
		s.template.each(f, func(p *Platform) {
			if other != 0 {
				return
			}
			switch key, sets := s.keyIn(p, f.End); {
			case !sets:
			case first[key] == 0:
				first[key] = p.ID()
			case first[key] != p.ID():
				one, other = first[key], p.ID()
			}
		})
		if other != 0 && f.Measured.Stats(o.index(f)).Count > 0 {
			f.Warn(warning.SharedGauge, o.name,
				"%s: %s and %s both set this gauge, and each replaces what the other has set: %s",
				o.name, w.Describe(f, one), w.Describe(f, other), o.sharingHelp())
			return
		}
	}
}

// keyIn returns the key of the level that the call would set in a platform, if it can run there.
func (s setter) keyIn(p *Platform, now sim.Time) (key uint64, sets bool) {
	p.suppose(now, func(f *script.Frame) {
		fails := func(test script.Test) bool { return test.Bool(f) != test.Is }
		if !slices.ContainsFunc(s.tests, fails) {
			key = s.label.key(f)
			sets = true
		}
	})
	return key, sets
}

// sharingHelp advises label=self only where that gives few enough labels.
func (o *series) sharingHelp() string {
	var templates []*template
	count := 0
	for _, s := range o.setters {
		if !slices.Contains(templates, s.template) {
			templates = append(templates, s.template)
			count += s.template.count
		}
	}
	help := "to add up their levels, write label=self in each call"
	if o.labeled() || count > maxLabels ||
		slices.ContainsFunc(templates, func(t *template) bool { return t.spawned }) {
		help = "to add up their levels, give each change as in gauge(" + o.name + ", by=new - old)"
	}
	return help + "; if they hand one level on, list " + warning.SharedGauge + " under accept_warnings"
}
