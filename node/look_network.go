package node

import (
	"encoding/json"
	"sync"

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

// arcStates returns the states of those of the given arcs whose entities are in this process.
func (w *world) arcStates(arcs [][]uint32) (states ArcStates) {
	networks, index := w.prog.DrawnNetworks(), uint32(0)
	for i, n := range networks[:min(len(networks), len(arcs))] {
		edges := n.Edges()
		for _, number := range arcs[i] {
			if index++; n.Style == nil || int(number/2) >= len(edges) {
				continue
			}
			a := edges[number/2]
			if number%2 == 1 {
				a.From, a.To = a.To, a.From
			}
			r, slot := w.locate(n.Holder(a))
			if r == nil || r.ents.at(slot).kind != n.Style.Kind {
				continue
			}
			value, broken := n.Style.Read(a, r.kinds[n.Style.Kind].store.At(r.ents.at(slot).state))
			state := ArcState{Index: index - 1, Value: float32(value)}
			if broken {
				state.Broken = 1
			}
			states = append(states, state)
		}
	}
	return states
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
	b := w.pmap.DrawBox(region)
	if w.prog.Space.Kind == sim.Earth && netdraw.Space(w.prog) != w.prog.Space {
		whole := w.pmap.Box(region)
		b.Min.X, b.Min.Y = max(whole.Min.X, -180), max(whole.Min.Y, -90)
		b.Max.X, b.Max.Y = min(whole.Max.X, 180), min(whole.Max.Y, 90)
	}
	return b
}
