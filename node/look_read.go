package node

import (
	"cmp"
	"encoding/json"
	"math"
	"math/bits"
	"slices"
	"strings"

	"github.com/simnode/simnode/sim"
)

// ReadQuestion asks for attributes of all entities of some kinds. Tiles are left out.
type ReadQuestion struct {
	Kinds sim.KindSet
	// Attributes are names as for NewGauge.
	Attributes []string
	// Shown omits the entities that have not published, or have hidden since.
	Shown bool
}

// Readings holds attributes of entities, in the order of their IDs.
type Readings struct {
	IDs   Packed[sim.EntityID]
	Kinds Packed[uint16]
	// Values has a list for each attribute, with NaN for an entity that lacks it.
	Values []Packed[float64]
}

// Packed is a list of numbers. It is marshalled as raw memory, like Dots.
type Packed[T sim.EntityID | uint16 | float64] []T

// MarshalJSON implements json.Marshaler.
func (p Packed[T]) MarshalJSON() ([]byte, error) { return json.Marshal(memoryOf(p)) }

// UnmarshalJSON implements json.Unmarshaler.
func (p *Packed[T]) UnmarshalJSON(text []byte) (err error) {
	*p, err = unmarshalMemory[T](text, "numbers")
	return err
}

// readee is an entity that a ReadQuestion asks for, and its index in some list.
type readee struct {
	id sim.EntityID
	at uint64
}

func (c *scheduler) read(q *ReadQuestion, t sim.Time) *Readings {
	w := c.w
	list := c.reading.list[:0]
	for i, r := range c.own {
		r.eachOf(q.Kinds&^w.tileKinds, func(slot uint32) {
			if !q.Shown || r.view != nil && r.view.shows(slot) {
				list = append(list, readee{r.ents.at(slot).id, uint64(i)<<32 | uint64(slot)})
			}
		})
	}
	c.reading.list = list
	list = sortedByID(list)
	x := &Readings{IDs: make(Packed[sim.EntityID], len(list)), Kinds: make(Packed[uint16], len(list))}
	for range q.Attributes {
		x.Values = append(x.Values, make(Packed[float64], len(list)))
	}
	readers := c.reading.readersOf(q.Attributes, len(w.prog.Kinds))
	for i, e := range list {
		r, slot := c.own[e.at>>32], uint32(e.at)
		kind := r.ents.at(slot).kind
		if x.IDs[i], x.Kinds[i] = e.id, kind; readers[kind] == nil {
			readers[kind] = newKindReader(w.prog, kind, q.Attributes)
		}
		readers[kind].read(x.Values, i, r, slot, t)
	}
	return x
}

// eachOf calls f for the slots of some kinds, without touching the entities of others.
func (r *region) eachOf(kinds sim.KindSet, f func(slot uint32)) {
	if r.ents.byKind == nil {
		r.ents.indexKinds(len(r.kinds))
	}
	for kind, slots := range r.ents.byKind {
		for w := 0; kinds&(1<<kind) != 0 && w < len(slots); w++ {
			for set := slots[w]; set != 0; set &= set - 1 {
				f(uint32(w<<6 + bits.TrailingZeros64(set)))
			}
		}
	}
}

// reading is what one read leaves for the next, since a controller asks the same at every step.
type reading struct {
	list       []readee
	attributes []string
	readers    []*kindReader
}

// readersOf returns a reader for each kind, or nil where none has been made yet.
func (g *reading) readersOf(attributes []string, kinds int) []*kindReader {
	if g.readers == nil || !slices.Equal(g.attributes, attributes) {
		g.attributes, g.readers = slices.Clone(attributes), make([]*kindReader, kinds)
	}
	return g.readers
}

// kindReader reads attributes of one kind. It computes a position once for all its coordinates.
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
		if _, own := p.Attribute(kind, name); axis >= 0 && !own {
			gauge, k.placed = nil, true
		} else {
			axis = -1
		}
		k.gauges, k.axes = append(k.gauges, gauge), append(k.axes, axis)
	}
	return k
}

func (k *kindReader) read(into []Packed[float64], i int, r *region, slot uint32, t sim.Time) {
	// The first is what an axis of -1 reads.
	at := [4]float64{math.NaN()}
	if k.placed {
		p := r.view.position(slot, t)
		at[1], at[2], at[3] = p.X, p.Y, p.Z
	}
	for j, gauge := range k.gauges {
		if gauge != nil {
			into[j][i] = gauge(r, slot, t)
		} else {
			into[j][i] = at[k.axes[j]+1]
		}
	}
}

// sortedByID is a radix sort, which for thousands of entities takes a fraction of the time of one
// by comparison. It overwrites list.
func sortedByID(list []readee) []readee {
	if slices.IsSortedFunc(list, func(a, b readee) int { return cmp.Compare(a.id, b.id) }) {
		return list
	}
	const digit, mask = 11, 1<<11 - 1
	var differing sim.EntityID
	for _, e := range list {
		differing |= e.id ^ list[0].id
	}
	other := make([]readee, len(list))
	for shift := 0; differing>>shift != 0; shift += digit {
		if differing>>shift&mask == 0 {
			continue
		}
		var starts [mask + 2]uint32
		for _, e := range list {
			starts[e.id>>shift&mask+1]++
		}
		for i := range mask {
			starts[i+1] += starts[i]
		}
		for _, e := range list {
			at := &starts[e.id>>shift&mask]
			other[*at] = e
			*at++
		}
		list, other = other, list
	}
	return list
}

// merge adds y, the readings of another process, to x and returns x. If x is nil, it returns y.
func (x *Readings) merge(y *Readings) *Readings {
	if x == nil {
		return y
	}
	x.IDs, x.Kinds = append(x.IDs, y.IDs...), append(x.Kinds, y.Kinds...)
	for i := range min(len(x.Values), len(y.Values)) {
		x.Values[i] = append(x.Values[i], y.Values[i]...)
	}
	x.sort()
	return x
}

func (x *Readings) sort() {
	order := make([]readee, len(x.IDs))
	for i, id := range x.IDs {
		order[i] = readee{id, uint64(i)}
	}
	order = sortedByID(order)
	x.IDs, x.Kinds = x.IDs.inOrder(order), x.Kinds.inOrder(order)
	for i, values := range x.Values {
		x.Values[i] = values.inOrder(order)
	}
}

func (p Packed[T]) inOrder(order []readee) Packed[T] {
	sorted := make(Packed[T], len(order))
	for i, from := range order {
		sorted[i] = p[from.at]
	}
	return sorted
}
