package node_test

import (
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// hatchery sets up 40 hens and 10 eggs, which are kept apart. Each kind spawns the other, and half
// of the children publish.
func hatchery(t *testing.T, space sim.Space, keep sim.Keep) *sim.Program {
	m := sim.Define(sim.Model{Name: "hatchery"}, func(b *sim.Builder, _ *struct{}) error {
		if b.SetLimits(sim.Limits{Lookahead: sim.Second}); space.Kind != sim.NoSpace {
			b.SetSpace(space)
			b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 5, Speed: 1})
		}
		kinds := []sim.Kind[int64]{sim.DefineKind[int64](b, "hen", ""), sim.DefineKind[int64](b, "egg", "")}
		breed := sim.DefineEvent[sim.None](b, "breed", sim.Planned)
		for i, k := range kinds {
			sim.OnStart(k, func(c *sim.Context, _ *int64) {
				if breed.Schedule(c, c.Rand().ExpDuration(20*sim.Second), sim.None{}); space.Kind != sim.NoSpace && c.Rand().Bernoulli(0.5) {
					c.Publish(walk(c, 0.7, 0.7))
				}
			})
			sim.Handle(k, breed, func(c *sim.Context, generation *int64, _ sim.None) {
				var here sim.Vec
				if space.Kind != sim.NoSpace {
					here = c.Position()
				}
				if sim.Spawn(c, kinds[1-i], here, *generation+1); *generation > 0 {
					c.Remove()
				}
			})
		}
		r := b.Stream("places")
		for i := range 50 {
			sim.Add(kinds[i%5/4], at(r.Uniform(0, 500), r.Uniform(0, 500)), 0)
		}
		return nil
	})
	p, err := sim.NewProgramWith(m, m.NewParams(), sim.Space{}, 1, sim.Time(200*sim.Second), keep, declared.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	p.Apart = []sim.Apart{{Kinds: 1 << 1}}
	return p
}

func TestEntitiesAreInTheirOwnRegionsAfterEveryCut(t *testing.T) {
	for _, space := range []sim.Space{{}, torus(500, 500)} {
		want := mustRun(t, hatchery(t, space, nil), node.Options{})
		for _, policy := range []loadbalance.Policy{{}, erraticPolicy(1)} {
			cuts := 0
			out, err := node.RunInside(t.Context(), hatchery(t, space, nil), node.Options{Regions: 5, Balance: policy}, func(in node.Inside, at sim.Time) {
				if !in.Reshaped {
					return
				}
				if n := in.Sheets(); at < want.End && (n[0][1] > 0 || n[1][0] > 0 || n[0][0] < 40 || n[1][1] < 10) {
					t.Errorf("space %v at %v: hens and eggs by sheet: %v", space.Kind, at, n)
				}
				cuts++
			})
			if err != nil || out.Digest != want.Digest || cuts < 10 || out.Migrated < 100 || (changes(out) > 0) != (policy.Mode != loadbalance.Off) {
				t.Fatalf("space %v: %v, %d cuts, outcome %+v, want digest %x", space.Kind, err, cuts, out, want.Digest)
			}
		}
	}
}

func TestAMemberSetsUpOnlyTheEntitiesOfItsSheets(t *testing.T) {
	for _, space := range []sim.Space{{}, torus(500, 500)} {
		o := node.PartOptions{Owner: []int{0, 1, 1, 2}, Sheets: []int{0, 1, 1, 0}, Me: 1}
		keep, err := o.Share(t.Context(), hatchery(t, space, func(sim.EntityID, uintptr) bool { return false }))
		if err != nil {
			t.Fatal(err)
		}
		for id := sim.EntityID(1); id <= 50; id++ {
			if egg := id%5 == 0; keep(id, 8) != egg {
				t.Errorf("space %v: entity %d is an egg: %t, and kept: %t", space.Kind, id, egg, !egg)
			}
		}
		if _, err := node.NewPart(t.Context(), hatchery(t, space, keep), o); err != nil {
			t.Error(err)
		}
	}
}

// watched returns a program of n walkers, which look at their neighbours and publish a new course
// every second; 50,000 have ten neighbours each. Sixteen sensors, evenly spread, scan over a third
// of the width every ten seconds.
func watched(b *testing.B, n int) *sim.Program {
	const side, sight = 10_000, 3500
	m := sim.Define(sim.Model{Name: "watched"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSpace(torus(side, side))
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 80, Speed: 2})
		walkers, sensors := sim.DefineKind[int](b, "walker", ""), sim.DefineKind[int](b, "sensor", "")
		sensors.SetRange(sight)
		step := sim.DefineEvent[sim.None](b, "step", sim.Planned)
		sim.Handle(walkers, step, func(c *sim.Context, met *int, _ sim.None) {
			*met += len(c.Near(80, sim.AnyKind))
			c.Publish(walk(c, c.Rand().Uniform(-1, 1), c.Rand().Uniform(-1, 1)))
			c.Again(sim.Second)
		})
		sim.Handle(sensors, step, func(c *sim.Context, seen *int, _ sim.None) {
			*seen += len(c.Near(sight, sim.AnyKind))
			c.Again(10 * sim.Second)
		})
		r := b.Stream("places")
		for range n {
			step.Init(b, sim.Add(walkers, at(r.Uniform(0, side), r.Uniform(0, side)), 0), 0, sim.None{})
		}
		for i := range 16 {
			id := sim.Add(sensors, at((float64(i%4)+0.5)*side/4, (float64(i/4)+0.5)*side/4), 0)
			step.Init(b, id, sim.Time(i)*sim.Time(10*sim.Second)/16, sim.None{})
		}
		return nil
	})
	p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, sim.Time(20*sim.Second))
	if err != nil {
		b.Fatal(err)
	}
	return p
}

// BenchmarkSensorsApart runs the same model with its sensors among the walkers, where every region
// needs ghosts of nearly all walkers, and in a region of their own. Both have two workers and the
// four regions that those get by default. It reports the medians of the ratios of their speeds, and
// of that to one region.
//
// On two EPYC cores, the ratios are 1.0 to 1.1, and 1.0 to 1.25.
func BenchmarkSensorsApart(b *testing.B) {
	n := 50_000
	if testing.Short() {
		n = 1000
	}
	run := func(regions int, apart []sim.Apart) (time.Duration, uint64) {
		p := watched(b, n)
		p.Apart = apart
		out := mustRun(b, p, node.Options{Regions: regions, Workers: 2, Balance: loadbalance.Policy{Mode: loadbalance.Auto}})
		return out.Elapsed, out.Digest
	}
	var overTogether, overOne []float64
	for b.Loop() {
		one, want := run(1, nil)
		together, first := run(4, nil)
		apart, second := run(4, []sim.Apart{{Kinds: 1 << 1, Regions: 1}})
		if first != want || second != want {
			b.Fatalf("digests %x and %x, want %x", first, second, want)
		}
		overTogether = append(overTogether, together.Seconds()/apart.Seconds())
		overOne = append(overOne, one.Seconds()/apart.Seconds())
	}
	slices.Sort(overTogether)
	slices.Sort(overOne)
	b.ReportMetric(overTogether[len(overTogether)/2], "x-together")
	b.ReportMetric(overOne[len(overOne)/2], "x-one-region")
}
