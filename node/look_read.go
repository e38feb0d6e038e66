package node

import (
	"cmp"
	"encoding/json"
	"slices"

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

func (c *scheduler) read(q *ReadQuestion, t sim.Time) *Readings {
	w := c.w
	gauges := make([][]Gauge, len(q.Attributes))
	for i, name := range q.Attributes {
		gauges[i] = w.gaugesOf(slices.Repeat([]string{name}, len(w.prog.Kinds)))
	}
	x := &Readings{Values: make([]Packed[float64], len(gauges))}
	for _, r := range c.own {
		r.ents.each(func(slot uint32, e *entity) {
			if q.Kinds&^w.tileKinds&(1<<e.kind) == 0 || q.Shown && (r.view == nil || !r.view.shows(slot)) {
				return
			}
			x.IDs, x.Kinds = append(x.IDs, e.id), append(x.Kinds, e.kind)
			for i, byKind := range gauges {
				x.Values[i] = append(x.Values[i], byKind[e.kind](r, slot, t))
			}
		})
	}
	x.sort()
	return x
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
	if slices.IsSorted(x.IDs) {
		return
	}
	order := make([]int, len(x.IDs))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Compare(x.IDs[a], x.IDs[b]) })
	x.IDs, x.Kinds = x.IDs.inOrder(order), x.Kinds.inOrder(order)
	for i, values := range x.Values {
		x.Values[i] = values.inOrder(order)
	}
}

func (p Packed[T]) inOrder(order []int) Packed[T] {
	sorted := make(Packed[T], len(order))
	for i, from := range order {
		sorted[i] = p[from]
	}
	return sorted
}
