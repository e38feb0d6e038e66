package sim

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/units"
)

// DescribeAttribute gives an attribute a unit and a meaning, in all kinds and swarms that have it.
// It is for those that a function computes: a field of a state has the tags unit and doc. The live
// view and the report show both in their legends, and colour an angle on a cyclic scale. Conditions
// convert to the unit, which is "1" for a plain number. No output file changes.
func (b *Builder) DescribeAttribute(attribute, unit, doc string) {
	b.mustBeInSetup("DescribeAttribute")
	layout := &b.prog.Layout
	if layout.descriptionOf(attribute) >= 0 {
		b.faultf("attribute %s is described twice", attribute)
	}
	layout.described = append(layout.described, Attribute{Name: attribute, Unit: unit, doc: doc})
}

// SetUnit gives the field's values a unit, for the legends of the live view and the report.
func (f *CellField) SetUnit(unit string) {
	f.mustBeInSetup("SetUnit")
	f.b.prog.Kinds[f.kind].Style.derived[0].Unit = unit
}

// descriptionOf returns the index of an attribute in l.described, or -1.
func (l *Layout) descriptionOf(attribute string) int {
	return slices.IndexFunc(l.described, func(d Attribute) bool {
		return strings.EqualFold(d.Name, attribute) || strings.EqualFold(publicPrefix+d.Name, attribute)
	})
}

// describe adds what Builder.DescribeAttribute has said about an attribute.
func (l *Layout) describe(a *Attribute) {
	if i := l.descriptionOf(a.Name); i >= 0 {
		a.Unit = cmp.Or(l.described[i].Unit, a.Unit)
		a.doc = cmp.Or(l.described[i].doc, a.doc)
	}
}

// Legend describes a kind for the live view and the report. It is for engines.
func (p *Program) Legend(kind uint16) declared.Legend {
	meanings := map[string]declared.Meaning{}
	for _, a := range p.shownAttributes(kind) {
		meanings[a.Name] = declared.Meaning{Unit: a.Unit, Doc: a.doc, Turn: fullTurn(a)}
	}
	return declared.Legend{Internal: p.Kinds[kind].Style.internal, Meanings: meanings}
}

// Meaning describes the value that colours the edges. Its scale is never cyclic.
func (s *NetworkStyle) Meaning() declared.Meaning {
	return declared.Meaning{Unit: s.Unit, Doc: s.doc}
}

// shownAttributes lists the attributes that the live view offers. Those of agents have no Read.
func (p *Program) shownAttributes(kind uint16) (list []Attribute) {
	table := p.Kinds[kind].agents
	if table == nil {
		return p.Attributes(kind)
	}
	for _, c := range table.Columns()[1:] { // the first is the ID
		a := Attribute{Name: c.Name, Unit: c.Unit, doc: c.Doc}
		p.Layout.describe(&a)
		list = append(list, a)
	}
	return list
}

// fullTurn returns declared.Meaning.Turn. Coordinates are places rather than directions, and a cyclic scale
// would paint a whole country in one colour.
func fullTurn(a Attribute) float64 {
	last := strings.ToLower(a.Name[strings.LastIndex(a.Name, ".")+1:])
	if slices.Contains([]string{"latitude", "longitude", "lat", "lon"}, last) {
		return 0
	}
	switch cmp.Or(units.Spelled(a.Unit), a.Unit) {
	case "deg", "°":
		return 360
	case "rad":
		return 2 * math.Pi
	}
	return 0
}
