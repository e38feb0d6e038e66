package platform

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file refuses a gauge whose level several platforms set. Each may mean a level of its own,
// or all may mean one shared level, and nothing in a scenario tells which.

// setter is a call that sets the level of a gauge.
type setter struct {
	template *template
	at       script.Place
	// tests holds the conditions of the call.
	tests []script.Test
	label callLabel
	// isTimed is set if time alone triggers the call's rule, so that every platform runs the rule.
	isTimed bool
	// isUnreachable is set if the params rule the call out. It still gets a state, since a fork may
	// change those.
	isUnreachable bool
	// state is defined only if the run must find out which platforms make the call.
	state State[setLevel]
}

// setLevel counts how often a call has set a level in a platform, and has the key of the last one.
// It is no part of the digest, for which it must have no padding.
type setLevel struct {
	Calls, Key uint64
}

// noteSetter remembers a call and returns it, unless it is clear that it replaces no other
// platform's own level.
func (s *scope) noteSetter(o *series, call *setter, value script.Reading) *setter {
	c := s.compiler
	isOwn := func(name string) bool { return name != "parent" && s.template.owns(name) }
	isCommon := !value.Const && !value.NeedsEvent() && !slices.ContainsFunc(value.Names, isOwn)
	namesOwner := o.label == platformType() || (o.labeled() && call.label.NeedsEvent())
	if isCommon || namesOwner {
		return nil
	}
	call.isUnreachable = c.scripts.Guard == script.Unreachable
	call.tests = slices.Clone(c.scripts.Tests)
	if r := c.currentRule; r != nil {
		isPeriodic := r.every != nil && r.every.Const && r.at == nil
		call.isTimed = isPeriodic || c.runsAtStart(s.template)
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
	return call
}

// owns reports whether a name can have another value in each platform of the template.
func (t *template) owns(name string) bool {
	if name == "now" || name == "nobody" {
		return false
	}
	return t.variable(name) != nil || t.slot(name) != nil || isOwnName(name) ||
		slices.ContainsFunc(functions(), func(f function) bool { return f.name == name })
}

// mayPickOne reports whether a test may hold for just one platform of the template, since it reads
// something that tells the platforms apart.
func (t *template) mayPickOne(test script.Test) bool {
	return slices.ContainsFunc(test.Names, func(name string) bool {
		if v := t.variable(name); v != nil {
			return !v.assigned
		}
		if part := t.slot(name); part != nil {
			return part.Uses("key") // that of a recorded track
		}
		return name == "self" || name == "name" || name == "side"
	})
}

// isMadeByAll reports whether the call is taken to run in every platform of its template. That
// refuses platforms that come and go before the run.
func (s *setter) isMadeByAll() bool {
	t := s.template
	if s.isUnreachable {
		return false
	}
	if t.spawnedOften && t.removes {
		return !slices.ContainsFunc(s.tests, t.mayPickOne)
	}
	return s.isTimed && len(s.tests) == 0
}

// hasTooFewLabels reports whether the call's label has fewer values than its template has platforms.
func (s *setter) hasTooFewLabels() bool {
	platforms := s.template.count
	if s.template.spawnedOften {
		platforms = max(platforms, 2)
	}
	bounds := s.label.Bounds
	return bounds != nil && bounds[1]-bounds[0]+1 < float64(platforms)
}

// checkSetters refuses a gauge at once if several platforms set one of its levels. If only the run
// can tell, it makes the run check the platforms at its end.
func (w *World) checkSetters(o *series) {
	sure := map[uint64][]*template{}
	for _, s := range o.setters {
		t := s.template
		if !s.isMadeByAll() {
			continue
		}
		if o.labeled() && !s.label.Const {
			if s.hasTooFewLabels() {
				o.refuseSharing(s)
				return
			}
			continue
		}
		key := s.label.key(nil)
		if t.count > 0 && !slices.Contains(sure[key], t) {
			sure[key] = append(sure[key], t)
		}
		if t.count > 1 || t.spawnedOften || len(sure[key]) > 1 {
			o.refuseSharing(s)
			return
		}
	}
	if count, areSpawned := o.countSetters(); count < 2 && !areSpawned {
		return
	}
	// Earlier work is not refused, and its checkpoints lack the states or the series of this check.
	if w.compiler.doc.Predates(ruleset.Release14) {
		return
	}
	for _, s := range o.setters {
		s.template.isReadAtEnd = true
		s.template.setters = append(s.template.setters, s)
	}
	removed := w.countRemovedSetters(o)
	w.reviews = append(w.reviews, func(f *sim.Final) { w.reviewSetters(f, o, removed) })
}

// countRemovedSetters declares a series that counts, for each level of a gauge, the platforms that
// had set it and were removed. It returns nil if none can be. The series is a gauge, so that the
// warm-up counts too.
func (w *World) countRemovedSetters(o *series) *sim.KeyedSeries {
	var templates []*template
	for _, s := range o.setters {
		if s.template.mayBeRemoved() && !slices.Contains(templates, s.template) {
			templates = append(templates, s.template)
		}
	}
	if templates == nil || w.compiler.doc.Predates(ruleset.Release15) {
		return nil
	}
	name := func(key uint64) string { return cmp.Or(w.levelText(o, key), o.name) }
	series := "removed_setters." + o.name
	removed := sim.DefineKeyedSeries(w.compiler.builder, sim.GaugeSeries, series, "",
		"the removed platforms that had set the gauge "+o.name, name)
	w.compiler.outputs.describeCheck(series, "Removed platforms that had set "+o.name)
	for _, t := range templates {
		w.removed.s.listen(t, listener{overhearRank, func(p *Platform) {
			p.AtEnd(func() { // other rules may yet set the gauge
				for _, key := range o.levelsSetBy(p) {
					removed.Add(p.context, key, 1)
				}
			})
		}})
	}
	return &removed
}

// mayBeRemoved reports whether a script, a carrier or a part may remove the template's platforms.
func (t *template) mayBeRemoved() bool {
	c := t.compiler
	isCarried := t.ride.template != nil || c.world.Carried(t.handle)
	mayEndOnItsWay := c.world.replay != nil || t.orbits()
	return t.removes || t.spawned || t.accepts != nil || isCarried || mayEndOnItsWay ||
		c.hasPart("effector") || c.hasPart("aggregate")
}

// levelText returns the label of a level, or "" if the gauge has only one.
func (w *World) levelText(o *series, key uint64) string {
	if !o.labeled() {
		return ""
	}
	return w.labelText(o, key)
}

// levelsSetBy returns the keys of the levels that the platform's calls have set last.
func (o *series) levelsSetBy(p *Platform) (keys []uint64) {
	for _, s := range o.setters {
		if s.template != p.template {
			continue
		}
		if level := s.state.Of(p); level.Calls > 0 && !slices.Contains(keys, level.Key) {
			keys = append(keys, level.Key)
		}
	}
	return keys
}

func (o *series) refuseSharing(s *setter) {
	s.at.Warn(warning.Refused, o.sharingHelp(),
		"several platforms set the gauge %s, and each replaces what the others have set", o.name)
}

// reviewSetters refuses a gauge if two platforms have set one level. removed may be nil.
func (w *World) reviewSetters(f *sim.Final, o *series, removed *sim.KeyedSeries) {
	first := map[uint64]sim.EntityID{}
	for _, s := range o.setters {
		var one, other sim.EntityID
		s.template.each(f, func(p *Platform) {
			switch level := s.state.Of(p); {
			case other != 0 || level.Calls == 0:
			case first[level.Key] == 0:
				first[level.Key] = p.ID()
			case first[level.Key] != p.ID():
				one = first[level.Key]
				other = p.ID()
			}
		})
		if other != 0 {
			f.Warn(warning.Refused, o.name,
				"%v: %s and %s have both set the gauge %s, and each replaces what the other has set: %s",
				s.at, w.Describe(f, one), w.Describe(f, other), o.name, o.sharingHelp())
			return
		}
	}
	if removed == nil {
		return
	}
	for _, level := range removed.Of(f).ByLabel {
		if level.Last > 1 || first[level.Key] != 0 {
			f.Warn(warning.Refused, o.name,
				"%v: several platforms have set the gauge %s, and each replaces what the others have set: %s",
				o.setters[0].at, o.name, o.sharingHelp())
			return
		}
	}
}

// countSetters returns how many listed platforms may set the gauge, and whether spawned ones may.
func (o *series) countSetters() (count int, areSpawned bool) {
	var templates []*template
	for _, s := range o.setters {
		if !slices.Contains(templates, s.template) {
			templates = append(templates, s.template)
			count += s.template.count
			areSpawned = areSpawned || s.template.spawned
		}
	}
	return count, areSpawned
}

// sharingHelp advises label=self only where that gives few enough labels.
func (o *series) sharingHelp() string {
	const handOn = "; if they hand one level on, write label=nobody in each call"
	byChange := "to add up their levels, give each change as in gauge(" + o.name + ", by=new - old)"
	switch count, areSpawned := o.countSetters(); {
	case o.labeled():
		return byChange + "; if they hand one level on, let a single platform set it"
	case count > maxLabels || areSpawned:
		return byChange + handOn
	}
	return "to add up their levels, write label=self in each call" + handOn
}
