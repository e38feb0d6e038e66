package sim

import (
	"math"
	"unsafe"
)

// EdgeStyle says how the live view shows the state of a network's edges. Each direction of an edge
// has its own state, which is read from an entity. It affects no result, and every field is
// optional.
type EdgeStyle[S any] struct {
	// Entity returns the entity of the scenario that holds the state of an arc, or 0 if none does.
	// The default is the first entity at the node that the arc leaves, if that is of the given
	// kind. It is also called once for each arc at the end of setup.
	Entity func(a Arc) EntityID
	// Value is the quantity that colours an arc, or NaN if the arc has none.
	Value func(a Arc, s *S) float64
	// Name, Unit and Doc describe Value in the legend.
	Name, Unit, Doc string
	// Max, if above 0, makes Value a load from 0 to Max, as of a road: the scale of colours is fixed,
	// arcs with little load recede, and one-way edges have no arrows.
	Max float64
	// Broken reports whether nothing can pass an arc, which is then dashed and in the alarm colour.
	Broken func(a Arc, s *S) bool
	// Closed is like Broken, for an arc that is closed at times that setup knows.
	Closed func(a Arc, at Time) bool
	// Details returns the name and the fields that a click on an arc shows. It must not change the
	// state. If s is nil, as for a recording, it returns only what never changes.
	Details func(a Arc, s *S, now Time) DetailGroup
}

// DrawEdges gives the edges of a network a state, from entities of kind k. Without it, the live
// view draws them as plain lines.
func DrawEdges[S any](n *Network, k Kind[S], s EdgeStyle[S]) {
	if k.b.mustBeInSetup("DrawEdges"); n == nil {
		k.b.faultf("DrawEdges has no network: call it after DefineNetwork")
	}
	style := &NetworkStyle{Name: s.Name, Unit: s.Unit, doc: s.Doc, Max: s.Max, Kind: k.id, entity: s.Entity}
	if s.Value != nil {
		style.value = func(a Arc, state unsafe.Pointer) float64 { return s.Value(a, (*S)(state)) }
	}
	if s.Broken != nil {
		style.broken = func(a Arc, state unsafe.Pointer) bool { return s.Broken(a, (*S)(state)) }
	}
	style.Closed = s.Closed
	if s.Details != nil {
		style.Details = func(a Arc, state unsafe.Pointer, now Time) DetailGroup {
			return s.Details(a, (*S)(state), now).limited(maxDetails)
		}
	}
	if !(s.Max >= 0 && finite(s.Max)) {
		k.b.errorf("DrawEdges: Max is %g, but must be 0 or more, and finite", s.Max)
	}
	layout := &k.b.prog.Layout
	if layout.edgeStyles == nil {
		layout.edgeStyles = map[*Network]*NetworkStyle{}
	}
	layout.edgeStyles[n] = style
}

// NetworkStyle is an EdgeStyle without its type. It is for engines.
type NetworkStyle struct {
	Name, Unit string
	Max        float64
	Kind       uint16
	// Closed and Details may be nil.
	Closed  func(Arc, Time) bool
	Details func(Arc, unsafe.Pointer, Time) DetailGroup

	doc    string
	entity func(Arc) EntityID
	value  func(Arc, unsafe.Pointer) float64
	broken func(Arc, unsafe.Pointer) bool
}

// Read returns the value of an arc, or NaN, and whether it is broken. state is of kind s.Kind.
func (s *NetworkStyle) Read(a Arc, state unsafe.Pointer) (value float64, broken bool) {
	if value = math.NaN(); s.value != nil {
		value = s.value(a, state)
	}
	return value, s.broken != nil && s.broken(a, state)
}

// ChoosesEntities reports whether the style has an Entity function.
func (s *NetworkStyle) ChoosesEntities() bool { return s.entity != nil }

// DrawnNetwork is a network with what the live view needs to draw it. It is for engines.
type DrawnNetwork struct {
	*Network
	Title string
	// Space is NetworkSpec.Space, or that of the run.
	Space Space
	// Style is nil if the edges have no state.
	Style *NetworkStyle
}

// DrawnNetworks returns the networks in the order in which they were declared.
func (p *Program) DrawnNetworks() (list []DrawnNetwork) {
	for _, n := range p.Networks {
		list = append(list, DrawnNetwork{n, n.name, n.space, p.Layout.edgeStyles[n]})
	}
	return list
}

// Holder returns the entity that holds the state of an arc, or 0. The network must have a style.
func (n DrawnNetwork) Holder(a Arc) EntityID {
	if n.Style.entity == nil {
		return n.Entity(a.From)
	}
	return n.Style.entity(a)
}

// checkEdgeStyles runs after setup, since styles may name entities that are added later.
func (b *Builder) checkEdgeStyles() {
	p := b.prog
	for _, n := range p.DrawnNetworks() {
		switch {
		case n.Style == nil:
		case n.Style.value != nil && n.Style.Name == "":
			b.faultf("style of network %s: its Value has no Name for the legend", n.Title)
		case n.Style.entity == nil && p.Placed != n.Network:
			b.faultf("style of network %s: no entities are placed on it: give the style an Entity", n.Title)
		case n.Style.entity != nil:
			b.checkHolders(n)
		}
	}
}

func (b *Builder) checkHolders(n DrawnNetwork) {
	p := b.prog
	for node := range n.Nodes() {
		for _, a := range n.Arcs(node) {
			id := n.Holder(a)
			if id != 0 && (id > EntityID(len(p.EntityKind)) || p.EntityKind[id-1] != n.Style.Kind) {
				b.faultf("style of network %s: the edge from %s to %s has entity %d, which is not of kind %s",
					n.Title, n.Name(a.From), n.Name(a.To), id, p.Kinds[n.Style.Kind].Name)
				return
			}
		}
	}
}
