package node

import (
	"context"
	"runtime"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// TestEntityOverhead measures the engine's memory per entity, excluding states, as the difference
// between a million entities and a thousand.
func TestEntityOverhead(t *testing.T) {
	tier.Full(t)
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

// A run's peak memory is at most what it allocates, whenever the garbage collector runs.
func TestBytesAllocatedForEachEntity(t *testing.T) {
	tier.Full(t)
	if testing.Short() {
		t.Skip("a million entities")
	}
	const entities = 1 << 20
	m := sim.Define(sim.Model{Name: "many"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: 100 * sim.Millisecond})
		k := sim.DefineKind[uint64](b, "one", "")
		wake := sim.DefineEvent[sim.None](b, "wake", sim.Planned)
		sim.Handle(k, wake, func(*sim.Context, *uint64, sim.None) {})
		sim.OnStart(k, func(c *sim.Context, _ *uint64) {
			wake.Schedule(c, sim.Second+c.Rand().ExpDuration(sim.Second), sim.None{})
		})
		for range entities {
			sim.Add(k, sim.Vec{}, 0)
		}
		return nil
	})
	p, err := sim.NewProgram(m, &struct{}{}, sim.Space{}, 1, sim.Time(sim.Millisecond))
	if err != nil {
		t.Fatal(err)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	if _, err := Run(t.Context(), p, Options{}); err != nil {
		t.Fatal(err)
	}
	runtime.ReadMemStats(&after)
	// A header and an event take 64 bytes each, and sorting the start events 16.
	if got := (after.TotalAlloc - before.TotalAlloc) / entities; got > 160 {
		t.Errorf("the run has allocated %d bytes for each entity, want at most 160", got)
	}
}

func heapInUse() uint64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}
