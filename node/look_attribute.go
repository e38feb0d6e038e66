package node

import (
	"math"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// Gauge reads an attribute of an entity. It returns NaN if the entity has no such attribute.
type Gauge func(r *region, slot uint32, t sim.Time) float64

// coordinates names the axes of a space.
func coordinates(s sim.Space) []string {
	switch s.Kind {
	case sim.NoSpace:
		return nil
	case sim.Earth:
		return []string{"longitude", "latitude", "altitude"}
	}
	return []string{"x", "y", "z"}[:s.Dims]
}

// modelAttribute is Program.Attribute, except that the short name of a published field does not
// hide a coordinate: public.X is often part of a heading.
func modelAttribute(p *sim.Program, kind uint16, name string) (sim.Attribute, bool) {
	a, ok := p.Attribute(kind, name)
	if a.Public && slices.Contains(coordinates(p.Space), strings.ToLower(name)) {
		return sim.Attribute{}, false
	}
	return a, ok
}

// Attributes lists the attribute names of a kind: first the model's, then the engine's built-in
// ones. A kind that holds agents has theirs.
func Attributes(p *sim.Program, kind uint16) (names []string) {
	if table := p.Declared().Agents[kind]; table != nil {
		return agentAttributes(table)
	}
	for _, a := range p.Attributes(kind) {
		names = append(names, a.Name)
	}
	engine := coordinates(p.Space)
	if engine != nil {
		engine = append(engine, "speed")
	}
	for _, name := range append(engine, "region") {
		if _, shadowed := modelAttribute(p, kind, name); !shadowed {
			names = append(names, name)
		}
	}
	return names
}

// NewGauge returns a Gauge for the named attribute of a kind, or nil if there is none. The name is
// case-insensitive.
func NewGauge(p *sim.Program, kind uint16, name string) Gauge {
	if a, ok := modelAttribute(p, kind, name); ok {
		return modelGauge(p, kind, a)
	}
	name = strings.ToLower(name)
	switch axis := slices.Index(coordinates(p.Space), name); {
	case axis >= 0:
		return func(r *region, slot uint32, t sim.Time) float64 {
			at := r.view.position(slot, t)
			return [3]float64{at.X, at.Y, at.Z}[axis]
		}
	case name == "speed" && p.Space.Kind != sim.NoSpace:
		return speedOf
	case name == "region":
		return func(r *region, _ uint32, _ sim.Time) float64 { return float64(r.id) }
	}
	return nil
}

func modelGauge(p *sim.Program, kind uint16, a sim.Attribute) Gauge {
	if read := p.Kinds[kind].Reader(a.Name); read != nil {
		return func(r *region, slot uint32, t sim.Time) float64 {
			e := r.ents.at(slot)
			return read(e.id, r.kinds[e.kind].store.At(e.state), t)
		}
	}
	if !a.Public {
		return func(r *region, slot uint32, _ sim.Time) float64 {
			e := r.ents.at(slot)
			return a.Read(r.kinds[e.kind].store.At(e.state))
		}
	}
	public := new(sim.Body) // allocated once, since it escapes to the heap
	readers := p.PublicReaders(a)
	return func(r *region, slot uint32, _ sim.Time) float64 {
		if r.view == nil || !r.view.shows(slot) {
			return math.NaN()
		}
		var publicType uint16
		if publicType, *public = r.view.latestPublic(slot); readers[publicType] == nil {
			return math.NaN()
		}
		return readers[publicType](unsafe.Pointer(public))
	}
}

func speedOf(r *region, slot uint32, t sim.Time) float64 {
	if !r.view.published(slot) {
		return 0
	}
	if m := r.view.latest(slot); t < m.Stop {
		return r.world.space.Speed(m)
	}
	return 0
}

// gaugesOf returns, for each kind, a Gauge for the attribute names[kind], or one that returns NaN
// if there is no such attribute.
func (w *world) gaugesOf(names []string) []Gauge {
	list := make([]Gauge, len(w.prog.Kinds))
	for kind := range list {
		if kind < len(names) && names[kind] != "" {
			list[kind] = NewGauge(w.prog, uint16(kind), names[kind])
		}
		if list[kind] == nil {
			list[kind] = func(*region, uint32, sim.Time) float64 { return math.NaN() }
		}
	}
	return list
}
