package node

import (
	"encoding/json"
	"sync"
	"unsafe"

	"github.com/simnode/simnode/internal/geo/netdraw"
	"github.com/simnode/simnode/sim"
)

// ArcState is the state of an arc that a FrameQuestion names.
type ArcState struct {
	// Index counts through the lists of FrameQuestion.Arcs.
	Index uint32
	// Value is NaN if the arc has none.
	Value float32
	// Broken is 1 or 0.
	Broken uint32
}

// ArcStates is marshalled as raw memory, like Dots.
type ArcStates []ArcState

// MarshalJSON implements json.Marshaler.
func (s ArcStates) MarshalJSON() ([]byte, error) { return json.Marshal(memoryOf(s)) }

// UnmarshalJSON implements json.Unmarshaler.
func (s *ArcStates) UnmarshalJSON(text []byte) (err error) {
	*s, err = unmarshalMemory[ArcState](text, "arcs")
	return err
}

// ArcNumber identifies an arc.
type ArcNumber struct {
	// Network is an index in sim.Program.Networks.
	Network int
	// Arc is numbered as in FrameQuestion.Arcs.
	Arc uint32
}

// ArcDetails is what sim.EdgeStyle.Details says of an arc.
type ArcDetails struct {
	ArcNumber
	sim.DetailGroup
}

// arcStates returns the states of those of the given arcs whose entities are in this process.
func (w *world) arcStates(arcs [][]uint32, t sim.Time) (states ArcStates) {
	networks, index := w.prog.DrawnNetworks(), uint32(0)
	for i, n := range networks[:min(len(networks), len(arcs))] {
		for _, number := range arcs[i] {
			index++
			a, holder := w.holderOf(n, number)
			if holder == nil {
				continue
			}
			value, broken := n.Style.Read(a, holder)
			state := ArcState{Index: index - 1, Value: float32(value)}
			if broken || (n.Style.Closed != nil && n.Style.Closed(a, t)) {
				state.Broken = 1
			}
			states = append(states, state)
		}
	}
	return states
}

// arcDetails is like arcStates for the details of arcs.
func (w *world) arcDetails(arcs []ArcNumber, t sim.Time) (list []ArcDetails) {
	for _, number := range arcs {
		if number.Network < 0 || number.Network >= len(w.prog.Networks) {
			continue
		}
		n := w.prog.DrawnNetworks()[number.Network]
		if a, holder := w.holderOf(n, number.Arc); holder != nil && n.Style.Details != nil {
			list = append(list, ArcDetails{number, n.Style.Details(a, holder, t)})
		}
	}
	return list
}

// holderOf returns an arc and the state of its entity. The state is nil unless this process has it.
func (w *world) holderOf(n sim.DrawnNetwork, number uint32) (a sim.Arc, state unsafe.Pointer) {
	if n.Style == nil || int(number/2) >= len(n.Edges()) {
		return a, nil
	}
	a = n.Edges()[number/2]
	if number%2 == 1 {
		a.From, a.To = a.To, a.From
	}
	r, slot := w.locate(n.Holder(a))
	if r == nil || r.ents.at(slot).kind != n.Style.Kind {
		return a, nil
	}
	return a, r.kinds[n.Style.Kind].store.At(r.ents.at(slot).state)
}

// lazyLayout is where entities are drawn. It is computed by the first look that needs it.
type lazyLayout struct {
	once sync.Once
	sim.Layout
}

// layout returns the space of the map and, unless they are drawn where they are or by ID, the
// places of the entities. It reads no entity, so regions may run meanwhile.
func (w *world) layout() *sim.Layout {
	l := &w.drawn
	l.once.Do(func() {
		if l.Space, l.Place = netdraw.Space(w.prog), w.prog.Layout.Place; l.Space.Kind == sim.NoSpace && l.Place == nil {
			d := netdraw.New(w.prog, w.scenarioEntities, nil)
			l.Space, l.Place = d.Space, d.Place
		}
	})
	return &l.Layout
}

// drawnBox returns the box of a region in the live view. If the map has bounds of its own, clipping
// is left to the page, because those across the antimeridian can cut a region in two.
func (w *world) drawnBox(region int) sim.Box {
	b := w.placement.Map.DrawBox(region)
	if w.prog.Space.Kind == sim.Earth && netdraw.Space(w.prog) != w.prog.Space {
		whole := w.placement.Map.Box(region)
		b.Min.X, b.Min.Y = max(whole.Min.X, -180), max(whole.Min.Y, -90)
		b.Max.X, b.Max.Y = min(whole.Max.X, 180), min(whole.Max.Y, 90)
	}
	return b
}
