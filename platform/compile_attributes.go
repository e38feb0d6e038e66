package platform

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file offers what scripts can read of a platform as the attributes of its kind: to
// participants, to the colours of the live view and to breakpoints.

// attributeList collects the attributes of a template.
type attributeList struct {
	template *template
	list     []sim.Computed[core]
}

// attributes lists the platform's own attributes, its variables, and the attributes of its parts
// and of the services.
func (t *template) attributes() []sim.Computed[core] {
	l := attributeList{template: t}
	always := func(*core) bool { return true }
	started := func(state *core) bool { return state.Started }
	for _, a := range t.ownAttributes() {
		if a.name != "now" && t.variable(a.name) == nil {
			l.addWithDoc(a.name, a.doc, a.compile(t.compiler), always)
		}
	}
	for _, v := range t.vars {
		l.addVariable(v)
	}
	for _, c := range t.carries {
		aboard := func(f *script.Frame) float64 { return float64(*c.aboard(platformOf(f))) }
		l.add("aboard("+t.world.TemplateName(c.of)+")",
			&script.Expr{Type: plainType(), Steady: true, Number: aboard}, started)
	}
	for _, s := range slices.Concat(t.slots, t.compiler.services.slots) {
		if s.template != t && (t.slot(s.name) != nil || t.variable(s.name) != nil) {
			continue // scripts mean the platform's own
		}
		for _, m := range s.members {
			switch name := s.name + "." + m.name; {
			case m.args != nil:
			case m.onDemand && !m.used:
				first := len(l.list)
				l.add(name, m.expr(), started)
				for i := first; i < len(l.list); i++ {
					l.list[i].Read, l.list[i].Text = nil, nil
					l.list[i].Withheld = "the part keeps it only if a script of the template uses " + name
				}
			case s.hasAttributes(m.choices.Texts):
				l.withhold(name,
					"it is a text value: read the attribute of each value, such as "+s.name+"."+m.choices.Texts[0]+", which is 1 or 0")
				l.addText(name, m.expr(), started)
			default:
				l.addWithDoc(name, m.doc, m.expr(), started)
			}
		}
	}
	return l.list
}

// addVariable reads a number without a Platform, since a participant may read it of thousands of
// platforms at every step.
func (l *attributeList) addVariable(v *variable) {
	has := func(state *core) bool { return state.Started || state.Given&v.bit != 0 }
	l.add(v.Name, v.Variable(), has)
	if v.Type.Kind != script.Number {
		return
	}
	l.list[len(l.list)-1].Read = func(_ sim.EntityID, state *core, _ sim.Time) float64 {
		if !has(state) {
			return math.NaN()
		}
		return *(*float64)(unsafe.Add(unsafe.Pointer(state), v.Offset))
	}
}

// hasAttributes reports whether there are names, and each is that of an attribute of the part.
func (s *Slot) hasAttributes(names []string) bool {
	for _, name := range names {
		if !slices.ContainsFunc(s.members,
			func(m *Member) bool { return m.name == name && m.args == nil }) {
			return false
		}
	}
	return len(names) > 0
}

// addWithDoc is add for a value that the manual describes. What follows a semicolon there is for
// the authors of scripts.
func (l *attributeList) addWithDoc(name, doc string, e *script.Expr, has func(*core) bool) {
	first := len(l.list)
	l.add(name, e, has)
	meaning, _, _ := strings.Cut(doc, ";")
	for i := first; i < len(l.list); i++ {
		l.list[i].Doc = cmp.Or(l.list[i].Doc, meaning)
	}
}

// add adds a value, or the numbers that it consists of. They are NaN unless the state has them.
func (l *attributeList) add(name string, e *script.Expr, has func(*core) bool) {
	first := len(l.list)
	l.addValues(name, e, has)
	if !e.Drifts() || e.Type.Kind == script.Record || e.Type.Kind == script.Position { // each part of it says how it drifts
		return
	}
	search := script.Crossing(e)
	for i := first; i < len(l.list); i++ {
		l.list[i].Drifts = true
		if search != nil {
			l.list[i].Crossing = l.template.crossing(search, has)
		}
	}
}

// crossing returns the sim.Computed.Crossing that runs a search outside the platform's events.
func (t *template) crossing(
	search func(*script.Frame, float64) (sim.Time, bool), has func(*core) bool,
) func(sim.EntityID, *core, sim.Time, float64) (sim.Time, bool) {
	return func(id sim.EntityID, state *core, now sim.Time, level float64) (at sim.Time, reaches bool) {
		if !has(state) {
			return sim.Never, false
		}
		t.look(id, state, now, func(p *Platform) { at, reaches = search(&p.frame, level) })
		return at, reaches
	}
}

// ownCrossing returns the sim.Computed.Crossing of a coordinate of the platform's own position.
func (w *World) ownCrossing(axis int) func(sim.EntityID, *core, sim.Time, float64) (sim.Time, bool) {
	return func(_ sim.EntityID, state *core, now sim.Time, level float64) (sim.Time, bool) {
		return w.space.NextLevel(state.Motion, axis, level, now)
	}
}

func (l *attributeList) addValues(name string, e *script.Expr, has func(*core) bool) {
	w := l.template.world
	if isText(e.Type) && name != sideName {
		l.addText(name, e, has)
	}
	switch {
	case e.Type.Kind == script.Number:
		l.offer(name, e.Type.Dim.Unit(), has, e.Number)
	case e.Type.Kind == script.Bool:
		l.offer(name, "", has, func(f *script.Frame) float64 {
			if e.Bool(f) {
				return 1
			}
			return 0
		})
	case e.Type == script.HandleOf(sideName):
		l.offer(name, "", has, func(f *script.Frame) float64 { return float64(e.Handle(f)) })
	case e.Type.Kind == script.Position:
		l.withhold(name, "it is a position: read its coordinates, such as "+name+"."+w.axisNames()[0])
		for axis, coordinate := range w.axisNames() {
			l.add(name+"."+coordinate, l.template.scope().coordinate(e, axis), has)
			if l.template.compiler.ownPositions[e] && !w.isConverted(axis) {
				l.list[len(l.list)-1].Crossing = w.ownCrossing(axis)
			}
		}
	case e.Type.Kind == script.Record:
		l.withhold(name, "it is a record: read its fields, as "+name+".FIELD")
		for _, field := range e.Type.Layout.Fields {
			l.addWithDoc(name+"."+field.Name, field.Doc, e.Field(field), has)
		}
		for _, d := range e.Type.Layout.Derived {
			l.addWithDoc(name+"."+d.Name, d.Doc, d.Get(e, l.template.scope()), has)
		}
	case e.Type.Kind == script.List:
		l.withhold(name, "it is a list: use a rule to copy the values that you need into variables")
	default:
		// The ID of a spawned platform has more digits than a float64.
		l.withhold(name,
			"it is "+e.Type.String()+", and attributes are numbers: use a rule to record it in a table, and read the table")
	}
}

// addText offers a text to the view alone.
func (l *attributeList) addText(name string, e *script.Expr, has func(*core) bool) {
	t := l.template
	read := func(id sim.EntityID, state *core, now sim.Time) (text string, ok bool) {
		if !has(state) {
			return "", false
		}
		t.look(id, state, now, func(p *Platform) { text = t.world.valueText(e, &p.frame) })
		return text, true
	}
	l.list = append(l.list, sim.Computed[core]{Name: name, Text: read})
}

func (l *attributeList) offer(name, unit string, has func(*core) bool, get func(*script.Frame) float64) {
	t := l.template
	l.list = append(l.list,
		sim.Computed[core]{Name: name, Unit: unit,
			Read: func(id sim.EntityID, state *core, now sim.Time) float64 {
				x := math.NaN()
				if has(state) {
					t.look(id, state, now, func(p *Platform) { x = get(&p.frame) })
				}
				return x
			}})
}

func (l *attributeList) withhold(name, reason string) {
	l.list = append(l.list, sim.Computed[core]{Name: name, Withheld: reason})
}
