package sim

import (
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/base/declared"
)

// Style says how the live view shows the entities of a kind. It affects no result, and every field
// is optional.
type Style[S any] struct {
	// Label names an entity for people, such as "ATL to LAX". It must not change the state.
	Label func(id EntityID, s *S) string
	// Derived are attributes computed from the state. Its numeric and boolean fields are attributes
	// anyway, which their tags unit and doc describe; see also Builder.DescribeAttribute.
	Derived map[string]func(s *S) float64
	// Colour and Size name the attributes that the live view uses initially.
	Colour, Size string
	// Side draws each entity as a square with this side in metres, like a cell of a grid, instead
	// of a dot. A cell whose colour attribute is 0 is empty, and is not drawn.
	Side float64
	// Ring is the radius of its range ring in metres; the default is Limits.Range.
	Ring float64
	// Hidden leaves the kind off the map until the user asks for it.
	Hidden bool
	// Internal is like Hidden, and also leaves the kind out of the legend. It is for entities that
	// stand for nothing in the world, such as one that adds up results.
	Internal bool
}

// Draw sets the style of a kind.
func Draw[S any](k Kind[S], s Style[S]) {
	info := k.b.prog.Kinds[k.id]
	info.Style = KindStyle{
		Colour: s.Colour, Size: s.Size, Side: s.Side, Ring: s.Ring,
		Hidden: s.Hidden || s.Internal, internal: s.Internal,
		figures: info.Style.figures, details: info.Style.details, computed: info.Style.computed,
	}
	if label := s.Label; label != nil {
		info.Style.label = func(id EntityID, state unsafe.Pointer) string { return label(id, (*S)(state)) }
	}
	for name, derive := range s.Derived {
		if derive == nil {
			k.b.faultf("style of kind %s: derived attribute %q has no function", info.Name, name)
		}
		info.Style.derived = append(info.Style.derived, Attribute{Name: name, Read: func(state unsafe.Pointer) float64 { return derive((*S)(state)) }})
	}
	slices.SortFunc(info.Style.derived, func(a, b Attribute) int { return strings.Compare(a.Name, b.Name) })
	if !(s.Side >= 0 && finite(s.Side) && s.Ring >= 0 && finite(s.Ring)) {
		k.b.errorf("style of kind %s: side %g m and ring %g m must be 0 or more, and finite", info.Name, s.Side, s.Ring)
	}
}

// Layout is where the live view draws the entities of a model that has no space.
type Layout struct {
	Space Space
	Place func(id EntityID) Vec

	edgeStyles map[*Network]*NetworkStyle
	figures    []Figure
	scenery    declared.Scenery[Figure]
	named      []NamedAttribute
	described  []Attribute
	baseMap    BaseMap
	terrain    *Terrain
	iterations []Iterations
	values     valueStyle
	// texts returns the sorted list of Builder.DefineTexts. It is nil without that call.
	texts func() []string
}

// DrawIn makes the live view draw each entity at the given position instead of by ID or on its
// network. The positions affect only the drawing, not queries or regions. In a run that has a
// space, entities are drawn where they are.
func (b *Builder) DrawIn(s Space, place func(id EntityID) Vec) {
	low, high := s.Bounds.Min, s.Bounds.Max
	if s.Kind == NoSpace || s.Kind > Earth || place == nil || !finite(high.X-low.X) || !finite(high.Y-low.Y) {
		b.faultf("DrawIn needs a plane, a torus or the earth with finite bounds, and a function")
	}
	b.prog.Layout.Space, b.prog.Layout.Place = s.withDefaults(), place
}

// DrawnSpace returns the space of the live view's map.
func (p *Program) DrawnSpace() Space {
	if p.Space.Kind != NoSpace {
		return p.Space
	}
	return p.Layout.Space
}

// Plot is a chart of several series over simulated time, on one axis.
type Plot struct {
	Title string `json:"title"`
	// Series are the names of counters, gauges, samples or tables.
	Series []string `json:"series"`
}

// Plot adds a chart of the named series to the live view and the report.
func (b *Builder) Plot(title string, series ...string) {
	b.prog.Plots = append(b.prog.Plots, Plot{title, slices.Clone(series)})
}

// checkDrawing runs after setup, since styles and plots may name what is declared later.
func (b *Builder) checkDrawing() {
	p := b.prog
	b.checkEdgeStyles()
	b.checkNamedAttributes()
	for _, plot := range p.Plots {
		if len(plot.Series) == 0 {
			b.faultf("plot %q has no series", plot.Title)
		}
		for _, name := range plot.Series {
			if !slices.ContainsFunc(p.Series, func(s *SeriesInfo) bool { return s.Name == name }) {
				b.faultf("plot %q: series %q is not declared", plot.Title, name)
			}
		}
	}
	for i, k := range p.Kinds {
		for _, name := range []string{k.Style.Colour, k.Style.Size} {
			if name != "" && !p.hasAttribute(uint16(i), name) {
				b.faultf("style of kind %s: it has no attribute %q: specify a numeric field of its state, or add it to Derived",
					k.Name, name)
			}
		}
	}
}

func (p *Program) hasAttribute(kind uint16, name string) bool {
	if k := p.Kinds[kind]; k.hasDirectAttribute(name) || (k.agents != nil && k.agents.Has(name)) {
		return true
	}
	_, ok := p.Attribute(kind, name)
	return ok
}

// hasDirectAttribute finds the common attributes without listing them all, which would slow every
// run of a sweep.
func (k *KindInfo) hasDirectAttribute(name string) bool {
	if slices.ContainsFunc(k.Style.derived, func(a Attribute) bool { return a.Name == name }) || k.Reader(name) != nil {
		return true
	}
	if k.Style.computed != nil || k.codec.Type.Kind() != reflect.Struct {
		return false
	}
	f, ok := k.codec.Type.FieldByName(name)
	return ok && len(f.Index) == 1 && name != "_" && numberReader(f.Type) != nil
}
