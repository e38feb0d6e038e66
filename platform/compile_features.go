package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/sim"
)

// reportFeatures tells the builder what the scenario uses, so that its stored work is computed
// again only after a correction of one of those features. The readers of files report their own.
func (c *compiler) reportFeatures() {
	w := c.world
	c.builder.Uses(feature.Platforms)
	c.builder.Uses(c.scripts.Features...)
	c.usesIf(c.wallClock().StartOfDay() > 0, feature.LateStart)
	c.usesIf(w.space.Spec().Kind == sim.Torus, feature.Torus)
	c.usesIf(w.earth, feature.Earth)
	c.usesIf(!w.earth, feature.Plane)
	c.usesIf(w.instant, feature.NoLookahead)
	c.usesIf(!w.instant && w.lookahead < defaultLookahead, feature.ShortLookahead)
	c.usesIf(!c.doc.Section("lookahead").Exists(), feature.DefaultLookahead)
	c.usesIf(c.stops, feature.Stop)
	c.usesIf(w.machines != nil, feature.TimeShares)
	for _, t := range w.templates {
		t.reportFeatures()
	}
	for _, s := range c.services.slots {
		s.reportFeatures()
	}
}

func (t *template) reportFeatures() {
	c := t.compiler
	c.usesIf(t.spawned, feature.Spawn)
	c.usesIf(t.spawnedFrom>>t.number&1 != 0, feature.Fertile)
	c.usesIf(len(t.watchers) > 0 || len(t.watches) > 0, feature.Watcher)
	c.usesIf(t.readsParent && len(t.glances) > 0, feature.ParentLook)
	c.usesIf(len(t.tested) > 0, feature.Condition)
	c.usesIf(!slices.Equal(t.slots, t.startOrder), feature.SettingAfterEvents)
	for _, r := range t.rules {
		c.usesIf(r.when != nil && r.await == nil, feature.When)
		c.usesIf(r.every != nil, feature.Every)
		c.usesIf(r.at != nil, feature.At)
	}
	for _, pr := range t.processes {
		c.builder.Uses(feature.Process)
		c.usesIf(pr.awaitsEvent(func(*signal) bool { return true }), feature.EventWait)
		c.usesIf(pr.works != nil, feature.PausingWork)
	}
	for _, s := range t.slots {
		s.reportFeatures()
	}
}

// reportFeatures reports the part, and those of its settings, members and events that are used.
func (s *Slot) reportFeatures() {
	c := s.compiler
	c.builder.Uses(s.part.Name)
	c.usesIf(len(s.followed) > 0, feature.SettingOverTime)
	c.usesIf(s.labelling != nil && s.Listed() > maxLabels, feature.ManyLabels)
	for _, setting := range s.settings {
		c.builder.Uses(s.part.Name + "." + setting.Key)
	}
	for _, m := range s.members {
		c.usesIf(m.used, s.part.Name+"."+m.name)
	}
	hasAny := func(listeners []listener) bool { return len(listeners) > 0 }
	for _, event := range s.signals {
		c.usesIf(slices.ContainsFunc(event.listeners[:], hasAny), s.part.Name+"."+event.name)
	}
}

func (c *compilation) usesIf(isUsed bool, name string) {
	if isUsed {
		c.builder.Uses(name)
	}
}

// hasPart reports whether any template has a part, or the scenario a service, of the given name.
func (c *compiler) hasPart(name string) bool {
	isNamed := func(s *Slot) bool { return s.part.Name == name }
	has := func(t *template) bool { return slices.ContainsFunc(t.slots, isNamed) }
	return has(c.services) || slices.ContainsFunc(c.world.templates, has)
}
