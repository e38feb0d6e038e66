package node_test

import (
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
)

// walkers returns a program of n entities that publish a new course every second.
func walkers(b *testing.B, n int) *sim.Program {
	const side = 10_000
	type walker struct{ Steps int64 }
	model := sim.Define(sim.Model{Name: "walkers"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSpace(torus(side, side))
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 10, Speed: 2})
		kind, step := sim.DefineKind[walker](b, "walker", ""), sim.DefineEvent[sim.None](b, "step", sim.Planned)
		sim.Handle(kind, step, func(c *sim.Context, w *walker, _ sim.None) {
			w.Steps++
			c.Publish(sim.Motion{From: c.Position(), Vel: at(c.Rand().Uniform(-1, 1), c.Rand().Uniform(-1, 1)), Start: c.Now(), Stop: sim.Never})
			c.Again(sim.Second)
		})
		r := sim.NewRand(1, 1)
		for range n {
			step.Init(b, sim.Add(kind, at(r.Uniform(0, side), r.Uniform(0, side)), walker{}), 0, sim.None{})
		}
		return nil
	})
	p, err := sim.NewProgram(model, &struct{}{}, sim.Space{}, 1, sim.Time(5*sim.Second))
	if err != nil {
		b.Fatal(err)
	}
	return p
}

// BenchmarkBalancePause measures the pause for the balancer's largest change of map, with a million
// entities on four members. The members run one after another on one thread, so the pause of a real
// cluster is estimated as the sum of the slowest member's time in each of the two steps.
//
// On two EPYC cores the estimate is about 60 ms, without sampling, the network and the log. Four
// processes that share those cores pause for about 0.4 s with a million people of the crowd model.
func BenchmarkBalancePause(b *testing.B) {
	n := 1_000_000
	if testing.Short() {
		n = 10_000
	}
	const cut = sim.Time(5 * sim.Second)
	c := newTestClusterWith(b, 1, 4, 2, func() *sim.Program { return walkers(b, n) }, &tape{}, func(_ int, o *node.PartOptions) { o.Trace = false })
	m := c.run().Map
	slowest := func(step func(i int, p *node.Part)) (longest time.Duration) {
		for i, p := range c.parts {
			started := time.Now()
			step(i, p)
			longest = max(longest, time.Since(started))
		}
		return longest
	}
	var pauses []time.Duration
	for round := 0; b.Loop(); round++ {
		m = lopsided(c, m, cut, round)
		encoded, _ := m.MarshalBinary()
		parcels := make([][][]byte, len(c.parts))
		pauses = append(pauses, slowest(func(i int, p *node.Part) {
			c.must(p.Remap(encoded))
			out, err := p.Cut(cut)
			c.must(err)
			parcels[i] = out
		})+slowest(func(i int, p *node.Part) {
			for from := range parcels {
				if from != i {
					c.must(p.TakeParcel(from, parcels[from][i]))
				}
			}
			_, err := p.EndCut()
			c.must(err)
		}))
	}
	slices.Sort(pauses)
	b.ReportMetric(pauses[len(pauses)/2].Seconds()*1000, "median-ms")
	b.ReportMetric(pauses[len(pauses)-1].Seconds()*1000, "longest-ms")
}

// lopsided returns the map that the balancer plans when one member, a different one in each round,
// has become slow.
func lopsided(c *testCluster, m *partition.Map, cut sim.Time, round int) *partition.Map {
	nodes := slices.Repeat([]loadbalance.Node{{Regions: 2, Workers: 1}}, len(c.parts))
	nodes[round%len(nodes)].Capacity = 0.3
	var counters []loadbalance.Counters
	var samples [][]loadbalance.Sample
	for _, p := range c.parts {
		counters, samples = append(counters, p.Counters()...), append(samples, p.Samples(cut)...)
	}
	balancer := loadbalance.New(loadbalance.Policy{Mode: loadbalance.Periodic, By: loadbalance.ByEntities{}}, nodes, c.shape.Margin, 0)
	balancer.Observe(0, 0, counters)
	return balancer.Plan(time.Second, cut, m, counters, samples).Map
}
