package node

import (
	"context"
	"runtime"
	"testing"

	"github.com/simnode/simnode/sim"
)

// TestEntityOverhead measures the engine's memory per entity, excluding states, as the difference
// between a million entities and a thousand.
func TestEntityOverhead(t *testing.T) {
	if testing.Short() {
		t.Skip("a million entities")
	}
	square := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1000, Y: 1000}}}
	const few, many = 1000, 1_001_000
	for _, space := range []sim.Space{{}, square} {
		for _, regions := range []int{1, 2} {
			per := float64(heldBy(t, many, space, regions)-heldBy(t, few, space, regions)) / (many - few)
			t.Logf("space %d, %d regions: %.1f bytes per entity", space.Kind, regions, per)
			if per > 100 {
				t.Errorf("space %d, %d regions: %.1f bytes per entity beside its state, more than 100", space.Kind, regions, per)
			}
		}
	}
}

// heldBy returns the bytes that a world with this many entities uses, excluding their states.
func heldBy(t *testing.T, entities int, space sim.Space, regions int) int {
	type state struct{ N uint64 }
	before := heapInUse()
	m := sim.Define(sim.Model{Name: "many"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSpace(space)
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 1, Speed: 1})
		k := sim.DefineKind[state](b, "one", "")
		for i := range entities {
			sim.Add(k, sim.Vec{X: float64(i % 1000), Y: float64(i/1000) * 0.9}, state{1})
		}
		return nil
	})
	p, err := sim.NewProgram(m, &struct{}{}, sim.Space{}, 1, sim.Time(sim.Second))
	if err != nil {
		t.Fatal(err)
	}
	w, err := newWorld(context.Background(), p, Options{Regions: regions, Workers: 1}, nil)
	if err != nil {
		t.Fatal(err)
	}
	held := int(heapInUse()-before) - 8*entities
	runtime.KeepAlive(w)
	runtime.KeepAlive(p)
	return held
}

func heapInUse() uint64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}
