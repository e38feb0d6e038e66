package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// Platforms see each other only from one lookahead after the start. This file keeps scripts from
// taking the empty space before that time for a fact.

// sighting is a place where a script reads the contacts of a sensor.
type sighting struct {
	sensor *Slot
	// rule is nil outside rules and processes.
	rule *rule
	// posted is set in place of both where a script reads the posting of another platform.
	posted *postedRead
}

// noteIfSighting is called for each member that a script names.
func (m *Member) noteIfSighting() {
	s := m.slot
	tellsContacts := slices.Contains([]string{"count", "contacts", "nearest", "holds"}, m.name)
	if s.part.Role == SensorRole && tellsContacts {
		s.template.sightings = append(s.template.sightings, sighting{sensor: s, rule: s.compiler.currentRule})
	}
}

// watchOf returns the watch of a part, or nil. A sensor has one unless it scans.
func (t *template) watchOf(s *Slot) *Watch {
	return firstWith(t.watches, func(w *Watch) bool { return w.slot == s })
}

// afterFirstLook returns a condition that is false until the sensors that it reads have all had
// their first look. Otherwise eye.count == 0 would be true at the start of every run.
func (t *template) afterFirstLook(condition script.Reading, sightings []sighting) *script.Expr {
	condition.Expr = t.followPostings(condition.Expr, sightings)
	var watches []*Watch
	for _, s := range sightings {
		if w := t.watchOf(s.sensor); w != nil {
			watches = append(watches, w)
		}
	}
	if watches == nil || !condition.OK() || condition.Const {
		return condition.Expr
	}
	world := t.world
	isBlind := func(f *script.Frame) bool {
		mayLack := func(w *Watch) bool { return w.mayLackContacts(platformOf(f)) }
		return f.Now <= sim.Time(world.lookahead) && slices.ContainsFunc(watches, mayLack)
	}
	plain := condition.Expr
	holds := func(f *script.Frame) bool { return !isBlind(f) && plain.Bool(f) }
	next := func(f *script.Frame) sim.Time {
		switch {
		case isBlind(f) && (f.Fails(plain) || plain.Bool(f)): // as eye.contacts[0] does
			return sim.Time(world.lookahead + 1)
		case plain.Drifts():
			return plain.Next(f)
		}
		return sim.Never
	}
	return &script.Expr{Type: plain.Type, Bool: withoutExpected(holds), Next: withoutExpected(next)}
}

// withoutExpected hides Watch.Expected from a condition, whose rule should get the true motions.
func withoutExpected[T any](compute func(*script.Frame) T) func(*script.Frame) T {
	return func(f *script.Frame) T {
		p := platformOf(f)
		p.waitsForLook = true
		value := compute(f)
		p.waitsForLook = false
		return value
	}
}

// runsOnlyAtStart reports whether a rule acts only in the event start. r may be nil.
func (r *rule) runsOnlyAtStart(w *World) bool {
	return r != nil && len(r.triggers) == 1 && r.triggers[0] == w.started.s && r.delays == nil
}

// refuseBlindStarts refuses a sensor whose only use is that listed platforms read it at their start.
func (c *compiler) refuseBlindStarts() {
	for _, t := range c.world.templates {
		for _, sensor := range t.slots {
			r := t.onlyReaderAtStart(sensor)
			if r == nil || t.spawned {
				continue
			}
			const text = "%s has not looked yet when the platform starts, so this rule misses its contacts"
			if t.watchOf(sensor) == nil {
				r.node.Get("on").Warn(warning.Refused,
					"replace \"on: start\" with \"on: "+sensor.name+".scanned, once: true\"", text, sensor.name)
			} else if !c.world.instant && t.watchOf(sensor).missesAtStart() {
				r.node.Get("on").Warn(warning.Refused,
					"add \"after: "+c.world.lookahead.Mul(2).String()+"\" to the rule", text, sensor.name)
			}
		}
	}
}

// missesAtStart reports whether the watch may find others than the platforms that it expects.
func (w *Watch) missesAtStart() bool {
	world := w.slot.template.world
	isListed := func(t *template) bool {
		return slices.ContainsFunc(world.listings, func(l listing) bool { return l.template == t })
	}
	return slices.ContainsFunc(world.templates, func(t *template) bool {
		return world.Includes(w.zone.Whom, t.handle) && (t.spawned || !isListed(t))
	})
}

// onlyReaderAtStart returns a rule on start that reads the contacts of a built-in sensor, unless
// anything else reads them or listens to the sensor.
func (t *template) onlyReaderAtStart(sensor *Slot) (reader *rule) {
	isHeard := func(s *signal) bool { return len(s.listeners[t.number]) > 0 }
	if sensor.part.Name != "sensor" || slices.ContainsFunc(sensor.signals, isHeard) {
		return nil
	}
	for _, s := range t.sightings {
		if s.sensor != sensor {
			continue
		}
		if !s.rule.runsOnlyAtStart(t.world) {
			return nil
		}
		reader = s.rule
	}
	return reader
}

// asksOfParent reports whether the scripts of t may look at a parent with the given template.
func (t *template) asksOfParent(parent *template) bool {
	return t.readsParent && len(t.glances) > 0 && slices.Contains(t.parents, parent)
}

// expects reports whether a watch of t reads how the platforms of another template start.
func (t *template) expects(other *template) bool {
	return slices.ContainsFunc(t.watches, func(w *Watch) bool {
		return w.expects && t.world.Includes(w.zone.Whom, other.handle)
	})
}

// keepIfSeen keeps how the platforms of a batch start, if a sensor or children that they spawn at
// once may look at them, and reports whether it did.
func (ros *roster) keepIfSeen(b *batch) bool {
	w := ros.world
	looks := func(t *template) bool {
		return (t.asksOfParent(b.template) && b.public.Name == 0) || t.expects(b.template)
	}
	if w.instant || b.mayStartLate() || !slices.ContainsFunc(w.templates, looks) {
		return false
	}
	w.listings = append(w.listings, newListing(b.template, b.first, b.positions, b.publicOf))
	return true
}
