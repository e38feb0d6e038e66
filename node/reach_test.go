package node_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func programOf(t testing.TB, end sim.Duration, setup func(b *sim.Builder) error) *sim.Program {
	model := sim.Define(sim.Model{Name: "trial"}, func(b *sim.Builder, _ *struct{}) error { return setup(b) })
	p, err := sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, sim.Time(end))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// towns is a ring of towns of ten nodes, with 1 ms between nodes and 1 s between towns. Tokens walk
// at random. Consecutive IDs are in different towns, and the first towns have a false weight. A few
// entities remove themselves.
func towns(t testing.TB, n int, weight float64, end sim.Duration) *sim.Program {
	return programOf(t, end, func(b *sim.Builder) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Millisecond, LocalSends: true})
		spec := sim.NetworkSpec{Name: "towns", EdgesFrom: "edges"}
		for i := range 10 * n {
			e := sim.Edge{From: fmt.Sprint(i), To: fmt.Sprint((i + 1) % (10 * n)), Delay: sim.Millisecond}
			if i%10 == 9 {
				e.Delay = sim.Second
			}
			spec.Edges = append(spec.Edges, e)
		}
		net, err := sim.DefineNetwork(b, spec)
		if err != nil {
			return err
		}
		k, token := sim.DefineKind[sim.None](b, "place", ""), sim.DefineEvent[sim.None](b, "token", sim.Planned)
		sim.Handle(k, token, func(c *sim.Context, _ *sim.None, _ sim.None) {
			here, _ := net.NodeOf(c.Self())
			arc := oneOf(c.Rand(), net.Arcs(here)...)
			if here%70 == 35 {
				c.Remove()
			}
			token.Send(c, net.Entity(arc.To), arc.Delay+c.Rand().ExpDuration(sim.Millisecond), sim.None{})
		})
		for i := range 10 * n {
			id, at := sim.Add(k, sim.Vec{}, sim.None{}), i%n*10+i/n
			if net.Place(id, at); at < 5*n {
				b.SetWeight(id, weight)
			}
			token.Init(b, id, 0, sim.None{})
		}
		return nil
	})
}

func TestCutEdgesGiveTheLookahead(t *testing.T) {
	t.Parallel()
	want := mustRun(t, towns(t, 4, 1, 20*sim.Second), node.Options{})
	out, err := node.RunInside(t.Context(), towns(t, 4, 1, 20*sim.Second), node.Options{Regions: 4}, func(in node.Inside, _ sim.Time) {
		got := slices.Sorted(slices.Values([]sim.Duration{in.Lookahead(0, 1), in.Lookahead(0, 2), in.Lookahead(0, 3)}))
		if !slices.Equal(got, []sim.Duration{sim.Second, sim.Second, sim.Forever}) {
			t.Errorf("lookaheads from region 0: %v", got)
		}
	})
	if err != nil || out.Digest != want.Digest {
		t.Fatalf("digest %x, want %x: %v", out.Digest, want.Digest, err)
	}
}

func TestNetworkIsBalancedByMigration(t *testing.T) {
	t.Parallel()
	want := mustRun(t, towns(t, 40, 5, 10*sim.Second), node.Options{})
	for mode, fits := range map[loadbalance.Mode]func(int) bool{
		loadbalance.Off:      func(most int) bool { return most >= 140 },
		loadbalance.Periodic: func(most int) bool { return most <= 120 },
	} {
		o := node.Options{Regions: 4, Balance: loadbalance.Policy{Mode: mode, Every: sim.Second, By: loadbalance.ByEntities{}}}
		out, most := mustRun(t, towns(t, 40, 5, 10*sim.Second), o), 0
		for _, r := range out.Regions {
			most = max(most, r.Entities)
		}
		if out.Digest != want.Digest || !fits(most) {
			t.Errorf("mode %d: digest %x, want %x; the largest region has %d of 400 entities", mode, out.Digest, want.Digest, most)
		}
	}
}

func TestSendsToRemovedEntitiesSurviveNewMaps(t *testing.T) {
	t.Parallel()
	want := mustRun(t, towns(t, 40, 1, 8*sim.Second), node.Options{})
	for seed := range uint64(3) {
		out := mustRun(t, towns(t, 40, 1, 8*sim.Second), node.Options{Regions: 16, Balance: erraticPolicy(seed)})
		if out.Digest != want.Digest || out.Dropped != want.Dropped || out.Dropped == 0 || changes(out) == 0 {
			t.Errorf("seed %d: digest %x and %d dropped after %d maps, want %x and %d", seed, out.Digest, out.Dropped, changes(out), want.Digest, want.Dropped)
		}
	}
}

// drones fly over 50 km and see 500 m. Beside them stands a radar with the given range, which is
// declared for its kind alone or for all.
func drones(t testing.TB, n int, radar float64, forAll bool, end sim.Duration) *sim.Program {
	const side, sight, speed = 50_000, 500, 20
	return programOf(t, end, func(b *sim.Builder) error {
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: side, Y: side}}})
		flyers, radars := sim.DefineKind[int](b, "drone", ""), sim.DefineKind[int](b, "radar", "")
		limits := sim.Limits{Lookahead: sim.Second, Range: sight, Speed: 2 * speed}
		if radars.SetRange(radar); forAll {
			limits.Range = radar
		}
		b.SetLimits(limits)
		look := sim.DefineEvent[sim.None](b, "look", sim.Planned)
		sim.Handle(flyers, look, func(c *sim.Context, seen *int, _ sim.None) {
			*seen += len(c.Near(sight, flyers.Set()))
			c.Publish(sim.Motion{Start: c.Now(), Stop: sim.Never, From: c.Position(), Vel: sim.Vec{X: c.Rand().Uniform(-speed, speed), Y: c.Rand().Uniform(-speed, speed)}})
			c.Again(sim.Second)
		})
		sim.Handle(radars, look, func(c *sim.Context, seen *int, _ sim.None) {
			*seen += len(c.Near(radar, flyers.Set()))
			c.Again(10 * sim.Second)
		})
		r := b.Stream("drones")
		for range n {
			look.Init(b, sim.Add(flyers, sim.Vec{X: r.Uniform(0, side), Y: r.Uniform(0, side)}, 0), sim.Time(r.IntN(int64(sim.Second))), sim.None{})
		}
		look.Init(b, sim.Add(radars, sim.Vec{X: 100, Y: 100}, 0), sim.Time(2*sim.Second), sim.None{})
		return nil
	})
}

func TestOnlyTheRegionOfARadarHoldsDistantGhosts(t *testing.T) {
	t.Parallel()
	want := mustRun(t, drones(t, 1000, 250e3, true, 15*sim.Second), node.Options{})
	var shown []int
	out, err := node.RunInside(t.Context(), drones(t, 1000, 250e3, false, 15*sim.Second), node.Options{Regions: 4}, func(in node.Inside, _ sim.Time) {
		shown = slices.Sorted(slices.Values([]int{in.Shown(0), in.Shown(1), in.Shown(2), in.Shown(3)}))
	})
	if err != nil || out.Digest != want.Digest || shown[3] != 1000 || shown[2] > 330 {
		t.Errorf("digest %x, want %x; the regions show %v of 1000 drones: %v", out.Digest, want.Digest, shown, err)
	}
}

// Each plant seeds one child farther on, so the generations soon cover many times the margin. If
// they do so between two cuts, the run must go back. Otherwise the margin must stay narrow.
func TestSpawnRadiusOverGenerations(t *testing.T) {
	t.Parallel()
	plants := func(generation sim.Duration) *sim.Program {
		return programOf(t, 100*generation, func(b *sim.Builder) error {
			b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1000, Y: 10}}})
			b.SetLimits(sim.Limits{Lookahead: sim.Millisecond, Range: 10, Speed: 5, SpawnRadius: 5})
			k, seed := sim.DefineKind[int](b, "plant", ""), sim.DefineEvent[sim.None](b, "seed", sim.Planned)
			sim.OnStart(k, func(c *sim.Context, _ *int) {
				c.Publish(sim.At(c.Position()))
				seed.Schedule(c, generation, sim.None{})
			})
			sim.Handle(k, seed, func(c *sim.Context, seen *int, _ sim.None) {
				*seen = len(c.Near(10, sim.AnyKind))
				sim.Spawn(c, k, sim.Vec{X: c.Position().X + 5}, 0)
			})
			sim.Add(k, sim.Vec{}, 0)
			sim.Add(k, sim.Vec{X: 400}, 0)
			return nil
		})
	}
	for generation, most := range map[sim.Duration]int{sim.Second: 60, 5 * sim.Millisecond: 200} {
		want, shown := mustRun(t, plants(generation), node.Options{}), 0
		out, err := node.RunInside(t.Context(), plants(generation), node.Options{Regions: 2}, func(in node.Inside, _ sim.Time) { shown = in.Shown(0) })
		if err != nil || out.Digest != want.Digest || shown > most || len(out.Warnings) > 0 {
			t.Errorf("every %v: digest %x, want %x; region 0 shows %d plants; warnings %q: %v", generation, out.Digest, want.Digest, shown, out.Warnings, err)
		}
	}
}

// BenchmarkRangeOfAKind reports the processor time of 20,000 drones with a radar of 250 km in four
// regions, relative to that with one of 500 m.
//
// On two EPYC cores, the factor is 1.4 to 1.5 if only the radar's kind has the range, and 2.6 to
// 2.9 if Limits.Range has it. The remaining cost is the radar's queries, and a ghost of every drone
// in the radar's region.
func BenchmarkRangeOfAKind(b *testing.B) {
	var took [3]float64
	for b.Loop() {
		for i, radar := range []float64{500, 250e3, 250e3} {
			took[i] += mustRun(b, drones(b, 20_000, radar, i == 2, 30*sim.Second), node.Options{Regions: 4, Workers: 1}).Elapsed.Seconds()
		}
	}
	b.ReportMetric(took[1]/took[0], "x-own-range")
	b.ReportMetric(took[2]/took[0], "x-common-range")
}

// BenchmarkCutEdges reports the speedup of two workers on a network of towns.
//
// The towns are a ring of 400, with a lookahead of 1 ms and edges of 1 s. On two EPYC cores, the
// speedup is 1.9.
func BenchmarkCutEdges(b *testing.B) {
	var took [2]float64
	for b.Loop() {
		for i := range took {
			took[i] += mustRun(b, towns(b, 400, 1, 100*sim.Second), node.Options{Regions: 1 + i}).Elapsed.Seconds()
		}
	}
	b.ReportMetric(took[0]/took[1], "speedup")
}
