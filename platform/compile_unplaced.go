package platform

import (
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file refuses platforms that are at 0°, 0° on the earth only for lack of a place, if it
// matters where they are, or where those are that they spawn beside them.

// lacksPlace reports whether the platforms of an entry are on the earth, and nothing says where.
func (ros *roster) lacksPlace(b *batch) bool {
	return ros.world.earth && len(b.positions) > 0 && !b.givesPlace()
}

// givesPlace reports whether an entry says where its platforms are.
func (b *batch) givesPlace() bool {
	isWritten := func(key string) bool { return b.node.Get(key).Written() }
	return slices.ContainsFunc([]string{"at", "in", "table", "tracks", "elements", "walker"}, isWritten)
}

// mayMeanOrigin reports whether a scenario may be a sketch around 0°, 0°: that is in its space, and
// its positions are not all far from there.
func (ros *roster) mayMeanOrigin() bool {
	const far = 2e6 // m
	w := ros.world
	box := ros.extent.box
	nearest := sim.Vec{X: min(max(0, box.Min.X), box.Max.X), Y: min(max(0, box.Min.Y), box.Max.Y)}
	isNear := w.space.Distance(sim.Vec{}, nearest) < far
	return isNear && w.Contains(Area(1), sim.Vec{})
}

// refuseUnplaced needs all parts and scripts.
func (ros *roster) refuseUnplaced() {
	const help = `add a place, as in "at: {lat: 40 deg, lon: -74 deg}" or "in: AREA"`
	for _, b := range ros.batches {
		if !ros.lacksPlace(b) {
			continue
		}
		if ros.usedAsPlaces[b.first] && !ros.mayMeanOrigin() {
			b.node.Warn(warning.Refused, help,
				"a script uses this platform's position, but the entry does not say where on the earth it is")
			continue
		}
		family := b.template.withOffspringBeside()
		i := slices.IndexFunc(family, func(t *template) bool { return ros.needOfPlace(t) != "" })
		if i == 0 {
			b.node.Warn(warning.Refused, help,
				"%s %s, but the entry does not say where on the earth it starts",
				b.template.name, ros.needOfPlace(b.template))
		} else if i > 0 {
			b.node.Warn(warning.Refused, help+", or give spawn one with at=",
				"%s %s and starts where %s is, but the entry does not say where on the earth that is",
				family[i].name, ros.needOfPlace(family[i]), b.template.name)
		}
	}
}

// needOfPlace says why it matters where the platforms of a template start, or returns "".
func (ros *roster) needOfPlace(t *template) string {
	visitsIt := func(child *template) bool {
		return child.prospect.usesPositionOfParent && slices.Contains(child.parents, t)
	}
	switch {
	case slices.ContainsFunc(t.slots, func(s *Slot) bool { return s.part.Role == MoverRole }):
		return "has a mover"
	case ros.mayMeanOrigin():
		return ""
	case t.looks.value > 0:
		return "has a part with a range"
	case t.prospect.usesPosition:
		return "uses its position"
	case slices.ContainsFunc(t.world.templates, visitsIt):
		return "spawns platforms that use its position"
	}
	return ""
}

// withOffspringBeside returns the template, and all whose platforms can start where one of its is.
func (t *template) withOffspringBeside() []*template {
	family := []*template{t}
	for i := 0; i < len(family); i++ {
		for _, child := range family[i].prospect.beside {
			if !slices.Contains(family, child) {
				family = append(family, child)
			}
		}
	}
	return family
}

// spawnsBeside notes that the templates in the part's settings start near its platform.
func (s *Slot) spawnsBeside() {
	c := s.compiler
	for _, f := range settingFields(s.part.settings) {
		node := s.Setting(settingName(f))
		if f.Type != reflect.TypeFor[Template]() || !node.IsText() {
			continue
		}
		name := c.source.resolved(node).Text()
		if child := firstWith(c.world.templates, func(t *template) bool { return t.name == name }); child != nil {
			s.template.prospect.beside = append(s.template.prospect.beside, child)
		}
	}
}

// notePlaceName is called for each attribute of its own platform that a script names.
func (s *scope) notePlaceName(name string, e *script.Expr) {
	p := &s.template.prospect
	p.usesPosition = p.usesPosition || name == "position"
	if name == "parent" {
		p.parentNames = append(p.parentNames, e)
	}
}

// usesPositionUnless is for a call that stands for its own platform if an argument is left out.
func (s *scope) usesPositionUnless(c *script.Call, argument string) {
	if s.template != nil && !c.Has(argument) {
		s.template.prospect.usesPosition = true
	}
}

// usesPositionOf notes that a script depends on where a platform is, if that is a known one.
func (s *scope) usesPositionOf(platform *script.Expr) {
	if platform.Const {
		s.compiler.roster.usedAsPlaces[sim.EntityID(platform.Handle(nil))] = true
	} else if s.template != nil && slices.Contains(s.template.prospect.parentNames, platform) {
		s.template.prospect.usesPositionOfParent = true
	}
}
