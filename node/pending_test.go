package node

import (
	"context"
	"math"
	"runtime"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

func TestSentIsAQueue(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := newSentQueue()
		for _, n := range rapid.SliceOf(rapid.IntRange(-3*sentPageSize, 4*sentPageSize)).Draw(t, "pushes and pops") {
			for range n {
				p := s.push()
				p.seq = s.tail - 1
			}
			for ; n < 0 && s.head < s.tail; n++ {
				s.pop()
			}
			for n := s.head; n < s.tail; n++ {
				if got := s.at(n).seq; got != n {
					t.Fatalf("number %d is %d", n, got)
				}
			}
		}
	})
}

// TestPublisherOverhead measures the engine's memory for an entity that queries and publishes once
// a second, excluding its state and its pending event.
func TestPublisherOverhead(t *testing.T) {
	tier.Slow(t)
	const entities = 200_000
	plane := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 14000, Y: 14000}}}
	earth := sim.Space{Kind: sim.Earth, Dims: 3, Bounds: sim.Box{Max: sim.Vec{X: 0.125, Y: 0.125}}}
	for _, c := range []struct {
		name    string
		space   sim.Space
		regions int
		// extra is the altitude and the attribute.
		extra, most float64
	}{{"plane", plane, 1, 0, 250}, {"plane", plane, 4, 0, 280}, {"earth, with altitude and attributes", earth, 1, 1, 350}} {
		before := heapInUse()
		m := sim.Define(sim.Model{Name: "many"}, func(b *sim.Builder, _ *struct{}) error {
			b.SetSpace(c.space)
			b.SetLimits(sim.Limits{Lookahead: 100 * sim.Millisecond, Range: 50, Speed: 15})
			k, turn, public := sim.DefineKind[uint64](b, "one", ""), sim.DefineEvent[sim.None](b, "turn", sim.Planned), sim.DefinePublic[float64](b)
			sim.Handle(k, turn, func(x *sim.Context, _ *uint64, _ sim.None) {
				east, north := math.Sincos(float64(len(x.Near(50, sim.AnyKind))))
				public.Publish(x, sim.Motion{Start: x.Now(), Stop: sim.Never, From: x.Position(), Vel: sim.Vec{X: 10 * east, Y: 10 * north}}, c.extra)
				x.Again(sim.Second)
			})
			r, side := b.Stream("places"), c.space.Bounds.Max.X
			for range entities {
				turn.Init(b, sim.Add(k, sim.Vec{X: side * r.Float64(), Y: side * r.Float64(), Z: c.extra}, 0), sim.Time(r.IntN(1e9)), sim.None{})
			}
			return nil
		})
		p, err := sim.NewProgram(m, &struct{}{}, sim.Space{}, 1, sim.Time(5*sim.Second))
		if err != nil {
			t.Fatal(err)
		}
		run, err := prepare(context.Background(), p, Options{Regions: c.regions})
		if err == nil {
			_, err = run.runToEnd(context.Background(), Options{Regions: c.regions})
		}
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range run.w.rs {
			r.queue, r.msg = nil, nil // events are not counted here
		}
		held := int(heapInUse()-before) - 8*entities
		runtime.KeepAlive(run)
		per := float64(held) / entities
		t.Logf("%s, %d regions: %.0f bytes per entity", c.name, c.regions, per)
		if per > c.most {
			t.Errorf("more than %.0f", c.most)
		}
	}
}
