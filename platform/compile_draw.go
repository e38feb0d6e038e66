package platform

import (
	"fmt"
	"reflect"
	"slices"
	"sync"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// draw tells the live view and the report how to show the scenario.
func (c *compiler) draw() {
	w := c.world
	var style sim.Style[core]
	c.builder.DrawEntityLabels(w.entityName)
	c.builder.DrawValues(func(fields []sim.Field, value any) []sim.Field {
		pointer := reflect.ValueOf(value)
		return inspector{w}.withNames(fields, "", pointer.Type().Elem(), pointer.UnsafePointer())
	})
	c.builder.DefineTexts(c.names.allTexts)
	if len(w.sides.names) > 0 {
		style.Colour = sideName
		c.builder.DrawCategories(sideName, sideColours(w.sides.names)...)
		w.sides.describe(c.builder)
	}
	for _, t := range w.templates {
		style.Label = func(id sim.EntityID, state *core) string {
			if id >= firstSpawnedID && state.Public.Name == 0 {
				return t.name + " " + spawnedName(uint64(id))
			}
			return w.String(Text(state.Public.Name))
		}
		if t.spawned { // tables and errors then need names too
			c.builder.NameEntities(w.entityName)
		}
		sim.Draw(t.kind, style)
		sim.DefineAttributes(t.kind, t.attributes()...)
		details := t.details()
		sim.DrawDetails(t.kind, details)
		sim.DrawChild(t.kind, func(child *core) []sim.Field { return details(0, child, 0)[0].Fields })
		if slices.ContainsFunc(t.slots, func(s *Slot) bool { return s.figures != nil }) {
			sim.DrawFigures(t.kind, t.drawFigures)
		}
	}
	c.drawPlaces()
	c.builder.DrawScenery(sync.OnceValues(w.scenery))
}

// drawPlaces draws the areas, routes and places of the scenario.
func (c *compiler) drawPlaces() {
	drawn := map[[2]string]bool{}
	draw := func(name string, f sim.Figure) {
		// A shape that is written inline is named after its path, and is read again for each
		// template that inherits the shape.
		if script.IsWord(name) {
			f.Name = name
		}
		if key := [2]string{f.Layer, fmt.Sprint(name, f.Points[0])}; !drawn[key] {
			drawn[key] = true
			c.builder.Draw(f)
		}
	}
	for _, a := range c.world.areas {
		if a.name != everywhereName && len(a.outline) > 0 {
			draw(a.name, sim.Figure{
				Shape:  sim.AreaFigure,
				Layer:  "areas",
				Points: a.outline[0],
				Holes:  a.outline[1:],
			})
		}
	}
	for _, r := range c.world.routes {
		if len(r.points) > 1 {
			draw(r.name, sim.Figure{Shape: sim.LineFigure, Layer: "routes", Points: r.points})
		} else if len(r.points) == 1 {
			draw(r.name, sim.Figure{Shape: sim.PointFigure, Layer: "routes", Points: r.points})
		}
	}
	for _, name := range c.names.declared {
		if e := c.names.places[name]; e != nil && e.Const {
			draw(name, sim.Figure{Shape: sim.PointFigure, Layer: "places", Points: []sim.Vec{e.Vec(nil)}})
		}
	}
}

// details compiles the function of sim.DrawDetails. It has a group for the platform, and one for
// each part and process.
func (t *template) details() func(sim.EntityID, *core, sim.Time) []sim.DetailGroup {
	var own []detail
	for _, a := range t.ownAttributes() {
		if !slices.Contains([]string{"now", "self", "name"}, a.name) {
			own = append(own, detail{a.name, a.compile(t.compiler)})
		}
	}
	attributes := make([][]detail, len(t.slots))
	for i, s := range t.slots {
		for _, m := range s.members {
			if m.args == nil && !m.standard && (m.used || !m.onDemand) {
				attributes[i] = append(attributes[i], detail{m.name, m.expr()})
			}
		}
	}
	return func(id sim.EntityID, state *core, now sim.Time) (groups []sim.DetailGroup) {
		t.look(id, state, now, func(p *Platform) {
			groups = append(groups, sim.DetailGroup{Fields: t.ownFields(p, own)})
			for i, s := range t.slots {
				groups = append(groups, sim.DetailGroup{Name: s.name, Fields: s.fields(p, attributes[i])})
			}
			for _, pr := range t.processes {
				groups = append(groups, pr.details(p))
			}
		})
		return groups
	}
}
