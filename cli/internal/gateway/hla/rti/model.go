package rti

import (
	"math"
	"slices"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fom"
)

// model is a federation's FOM, with look-ups that throw.
type model struct{ *fom.Model }

// A class is held by its handle, since a joiner's modules replace the model and its pointers.
type class struct {
	interaction bool
	// id is 0 for the parent of a root.
	id uint32
}

// pick chooses between the words for the two sorts of class.
func (k class) pick(object, interaction string) string {
	if k.interaction {
		return interaction
	}
	return object
}

func (m model) tree(interaction bool) *fom.Classes {
	if interaction {
		return &m.Interactions
	}
	return &m.Objects
}

func (m model) at(k class) *fom.Class { return m.tree(k.interaction).At(k.id) }

func (m model) checkClass(k class, exception string) class {
	if m.at(k) == nil {
		throw(exception, "no %s class has the handle %d", k.pick("object", "interaction"), k.id)
	}
	return k
}

func (m model) objectClass(h *fedpb.Handle) class {
	return m.checkClass(class{false, h.ID()}, "ObjectClassNotDefined")
}

func (m model) interactionClass(h *fedpb.Handle) class {
	return m.checkClass(class{true, h.ID()}, "InteractionClassNotDefined")
}

func (m model) className(k class) string { return m.at(k).Name }

func (m model) parent(k class) class {
	if p := m.at(k).Parent; p != nil {
		return class{k.interaction, p.Handle}
	}
	return class{}
}

func (m model) derives(k, from class) bool {
	return k.interaction == from.interaction && m.at(k).Is(from.id)
}

// memberName returns "" for what the class does not have.
func (m model) memberName(k class, id uint32) string {
	if member := m.at(k).Member(id); member != nil {
		return member.Name
	}
	return ""
}

func (m model) member(k class, h *fedpb.Handle) uint32 {
	if m.at(k).Member(h.ID()) == nil {
		throw(k.pick("AttributeNotDefined", "InteractionParameterNotDefined"),
			"%s has no %s with the handle %d", m.className(k), k.pick("attribute", "parameter"), h.ID())
	}
	return h.ID()
}

func (m model) attributes(k class, set *fedpb.HandleSet) []uint32 {
	for _, h := range set.GetHandles() {
		m.member(k, h)
	}
	// The copy lets go of the room that repeated handles took.
	return slices.Clone(numbers(set))
}

func (m model) declaredMode(k class, member uint32) mode {
	d := m.at(k).Delivery
	if !k.interaction {
		d = m.at(k).Member(member).Delivery
	}
	return mode{d.TimeStamped, d.Transportation}
}

func (m model) dimension(id uint32) (name string, bound uint32) {
	d := m.Dimensions.At(id)
	require(d != nil, "InvalidDimensionHandle", "no dimension has the handle %d", id)
	return d.Name, uint32(min(d.UpperBound, math.MaxUint32))
}

func (m model) transportationName(h *fedpb.Handle) string {
	t := m.Transportations.At(h.ID())
	require(t != nil, "InvalidTransportationTypeHandle", "no transportation has the handle %d", h.ID())
	return t.Name
}

func (m model) rate(name string) float64 {
	r := m.UpdateRates.Named(name)
	require(r != nil, "InvalidUpdateRateDesignator", "the FOM has no update rate %.256q", name)
	return r.Rate
}

func (m model) enabled(name string) bool { return m.Switch(name).Enabled }
