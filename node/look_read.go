package node

import (
	"cmp"
	"encoding/json"
	"math"
	"math/bits"
	"slices"
	"strings"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// ReadQuestion asks for attributes of all entities of some kinds. Tiles are left out, and so are
// entities that are not there yet. An entity that holds agents gives those instead, which count as
// not published.
type ReadQuestion struct {
	// Kinds may also hold kinds of agents, which are numbered after those of entities.
	Kinds sim.KindSet
	// Attributes are names as for NewGauge.
	Attributes []string
	// Shown omits the entities that have not published, or have hidden since.
	Shown bool
	// Published adds Labels, and six lists after those of the attributes: X, Y and Z of the
	// position, and of the velocity in the form of sim.Motion. No attribute can hide these.
	Published bool `json:",omitempty"`
}

// Readings holds attributes of entities, in the order of their IDs. An agent may have the same ID
// as an entity or as an agent of another swarm, and they are then in the order of their kinds.
type Readings struct {
	IDs   Packed[sim.EntityID]
	Kinds Packed[uint16]
	// Values has a list for each attribute, with NaN for an entity that lacks it.
	Values []Packed[float64]
	// Labels holds the label that its kind's style gives each entity, if the question has
	// Published.
	Labels []string `json:",omitempty"`
}

// publishedLists is how many lists ReadQuestion.Published adds.
const publishedLists = 6

// Packed is a list of numbers. It is marshalled as raw memory, like Dots.
type Packed[T sim.EntityID | uint16 | float64] []T

// MarshalJSON implements json.Marshaler.
func (p Packed[T]) MarshalJSON() ([]byte, error) { return json.Marshal(memoryOf(p)) }

// UnmarshalJSON implements json.Unmarshaler.
func (p *Packed[T]) UnmarshalJSON(text []byte) (err error) {
	*p, err = unmarshalMemory[T](text, "numbers")
	return err
}

// reading holds the buffers of reads, since a controller asks the same at every step.
type reading struct {
	attributes []string
	// readers has an entry for each kind, which is nil until that is read.
	readers []*kindReader
	// found is in the order of regions, kinds and slots.
	found Readings

	slots     []uint32
	handles   []spatial.Handle
	positions []sim.Vec
	order     idOrder
}

func (c *scheduler) read(q *ReadQuestion, t sim.Time) *Readings {
	w, g := c.w, &c.reading
	if g.readers == nil || !slices.Equal(g.attributes, q.Attributes) {
		g.attributes, g.readers = slices.Clone(q.Attributes), make([]*kindReader, len(w.prog.Kinds))
		g.found.Values = make([]Packed[float64], len(q.Attributes)+publishedLists)
	}
	g.found.Values = g.found.Values[:len(q.Attributes)]
	if q.Published {
		g.found.Values = g.found.Values[:len(q.Attributes)+publishedLists]
	}
	g.found.IDs = g.found.IDs[:0]
	g.found.Kinds = g.found.Kinds[:0]
	g.found.Labels = g.found.Labels[:0]
	for i, values := range g.found.Values {
		g.found.Values[i] = values[:0]
	}
	for _, r := range c.own {
		if r.ents.byKind == nil {
			r.ents.indexKinds(len(r.kinds))
		}
		for kind := range r.ents.byKind {
			if w.declared.Agents[kind] != nil {
				if !q.Shown {
					g.addAgents(r, uint16(kind), q)
				}
			} else if q.Kinds&^w.tileKinds&(1<<kind) != 0 {
				if g.add(r, uint16(kind), q.Shown, t); q.Published {
					g.addPublished(r, t)
				}
			}
		}
	}
	return g.found.sorted(&g.order)
}

// add reads a region's entities of one kind.
func (g *reading) add(r *region, kind uint16, shown bool, t sim.Time) {
	x := &g.found
	g.slots = g.slots[:0]
	mayBeAbsent := r.world.declared.Absences[kind] != nil
	for w, set := range r.ents.byKind[kind] {
		for ; set != 0; set &= set - 1 {
			slot := uint32(w<<6 + bits.TrailingZeros64(set))
			if mayBeAbsent && r.isAbsent(r.ents.at(slot)) {
				continue
			}
			if !shown || (r.view != nil && r.view.shows(slot)) {
				g.slots = append(g.slots, slot)
			}
		}
	}
	for _, slot := range g.slots {
		x.IDs, x.Kinds = append(x.IDs, r.ents.at(slot).id), append(x.Kinds, kind)
	}
	if g.readers[kind] == nil {
		g.readers[kind] = newKindReader(r.world.prog, kind, g.attributes)
	}
	k := g.readers[kind]
	if k.placed {
		g.locate(r.view, t)
	}
	for j, values := range x.Values[:len(g.attributes)] {
		for i, slot := range g.slots {
			switch {
			case k.gauges[j] != nil:
				values = append(values, k.gauges[j](r, slot, t))
			case k.axes[j] == 0:
				values = append(values, g.positions[i].X)
			case k.axes[j] == 1:
				values = append(values, g.positions[i].Y)
			case k.axes[j] == 2:
				values = append(values, g.positions[i].Z)
			default:
				values = append(values, math.NaN())
			}
		}
		x.Values[j] = values
	}
}

// addPublished adds the labels, positions and velocities of g.slots.
func (g *reading) addPublished(r *region, t sim.Time) {
	lists := g.found.Values[len(g.attributes):]
	for _, slot := range g.slots {
		var at, v sim.Vec
		if r.view != nil {
			at = r.view.position(slot, t)
			if r.view.published(slot) {
				v = r.world.space.Velocity(r.view.latest(slot), t)
			}
		}
		for i, x := range [publishedLists]float64{at.X, at.Y, at.Z, v.X, v.Y, v.Z} {
			lists[i] = append(lists[i], x)
		}
		e := r.ents.at(slot)
		g.found.Labels = append(g.found.Labels, r.world.prog.Kinds[e.kind].TrackLabel(e.id, r.kinds[e.kind].store.At(e.state)))
	}
}

// locate sets g.positions to those of g.slots. The scene computes its share in batches.
func (g *reading) locate(v *view, t sim.Time) {
	inScene := func(slot uint32) bool { return v.published(slot) && v.inScene(slot) }
	g.handles = g.handles[:0]
	for _, slot := range g.slots {
		if inScene(slot) {
			g.handles = append(g.handles, v.own(slot).handle)
		}
	}
	g.positions = slices.Grow(g.positions[:0], len(g.slots))[:len(g.slots)]
	n := len(g.handles)
	if n > 0 {
		v.scene.Positions(g.handles, t, g.positions)
	}
	// The computed positions move to their final indexes, the last first, until no gap is left.
	for i := len(g.slots) - 1; i >= n; i-- {
		if slot := g.slots[i]; inScene(slot) {
			n--
			g.positions[i] = g.positions[n]
		} else {
			g.positions[i] = v.position(slot, t)
		}
	}
}

// kindReader says how the attributes of one kind are read.
type kindReader struct {
	// gauges has nil for a coordinate, and for an attribute that the kind lacks.
	gauges []Gauge
	// axes has the number of a coordinate, or -1.
	axes   []int
	placed bool
}

func newKindReader(p *sim.Program, kind uint16, names []string) *kindReader {
	k := &kindReader{}
	for _, name := range names {
		gauge, axis := NewGauge(p, kind, name), slices.Index(coordinates(p.Space), strings.ToLower(name))
		if _, own := modelAttribute(p, kind, name); axis >= 0 && !own {
			gauge, k.placed = nil, true
		} else {
			axis = -1
		}
		k.gauges, k.axes = append(k.gauges, gauge), append(k.axes, axis)
	}
	return k
}

// merge adds y, the readings of another process, to x and returns the sum. x may be nil.
func (x *Readings) merge(y *Readings) *Readings {
	if x == nil {
		return y
	}
	x.IDs, x.Kinds = append(x.IDs, y.IDs...), append(x.Kinds, y.Kinds...)
	x.Labels = append(x.Labels, y.Labels...)
	for i := range min(len(x.Values), len(y.Values)) {
		x.Values[i] = append(x.Values[i], y.Values[i]...)
	}
	return x.sorted(new(idOrder))
}

// sorted returns a copy in the order of the IDs.
func (x *Readings) sorted(o *idOrder) *Readings {
	order := o.of(x.IDs)
	for i := 1; i < len(order); i++ {
		for j := i; j > 0 && x.IDs[order[j]] == x.IDs[order[j-1]] && x.Kinds[order[j]] < x.Kinds[order[j-1]]; j-- {
			order[j], order[j-1] = order[j-1], order[j]
		}
	}
	y := &Readings{IDs: x.IDs.inOrder(order), Kinds: x.Kinds.inOrder(order)}
	for _, values := range x.Values {
		y.Values = append(y.Values, values.inOrder(order))
	}
	if len(x.Labels) == len(order) {
		for _, from := range order {
			y.Labels = append(y.Labels, x.Labels[from])
		}
	}
	return y
}

func (p Packed[T]) inOrder(order []uint32) Packed[T] {
	sorted := make(Packed[T], len(order))
	for i, from := range order {
		sorted[i] = p[from]
	}
	return sorted
}

// idOrder sorts IDs into about as many buckets as there are IDs. Those of the scenario are
// consecutive and spawned ones are hashes, so most buckets get hardly more than one.
type idOrder struct{ order, ends []uint32 }

// of returns the indices of ids in their order. They are valid until the next call.
func (o *idOrder) of(ids []sim.EntityID) []uint32 {
	if len(ids) == 0 {
		return nil
	}
	least := slices.Min(ids)
	span := uint64(slices.Max(ids) - least)
	shift := max(0, bits.Len64(span)-bits.Len(uint(len(ids))))
	o.order = slices.Grow(o.order[:0], len(ids))[:len(ids)]
	o.ends = append(o.ends[:0], make([]uint32, span>>shift+2)...)
	for _, id := range ids {
		o.ends[(id-least)>>shift+1]++
	}
	for i := 1; i < len(o.ends); i++ {
		o.ends[i] += o.ends[i-1]
	}
	for i, id := range ids {
		end := &o.ends[(id-least)>>shift]
		o.order[*end] = uint32(i)
		*end++
	}
	start := uint32(0)
	for _, end := range o.ends {
		if end-start > 1 {
			slices.SortFunc(o.order[start:end], func(a, b uint32) int { return cmp.Compare(ids[a], ids[b]) })
		}
		start = end
	}
	return o.order
}
