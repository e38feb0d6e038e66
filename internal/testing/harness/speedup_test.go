package harness_test

import (
	"flag"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/internal/testing/harness"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

var (
	tableNodes = flag.Int("nodes", 64, "the number of nodes in TestTableOfSpeedups")
	wholeCosts = flag.Bool("whole", false, "give TestTableOfSpeedups the costs of harness.Whole")
)

// TestTableOfSpeedups logs what the protocol allows, for loads whose nodes have equal work. The
// speedups do not depend on the machine. Without flags, it also checks the targets.
//
//	work in a lookahead         64 nodes  with -whole  -nodes 256
//	2 ms, with LocalSends       41        35           145
//	the same with births        41        34           145
//	without either              37        28           112
//	0.2 ms                      17        6.3          28
//	20 ms                       51        49           203
//	a swarm with a total, 2 ms  37        32           118
func TestTableOfSpeedups(t *testing.T) {
	tier.Slow(t)
	const usual, varied = 2 * time.Millisecond, 0.3
	costs := harness.Network()
	if *wholeCosts {
		costs = harness.Whole(50 * sim.Second)
	}
	for _, row := range []struct {
		load
		target float64
	}{
		{load{work: usual, deviation: varied, sends: local}, 40},
		{load{work: usual, deviation: varied, sends: local, births: 0.01}, 40},
		{load{work: usual, deviation: varied, sends: undeclared}, 28},
		{load{work: usual / 10, deviation: varied, sends: local}, 13},
		{load{work: usual * 10, deviation: varied, sends: local}, 50},
		{load{work: usual, isSwarm: true, hasTotal: true}, 36},
	} {
		t.Run(row.String(), func(t *testing.T) {
			speedup := row.run(t, *tableNodes, costs).Speedup
			t.Logf("speedup %.1f", speedup)
			if *tableNodes == 64 && !*wholeCosts && speedup < row.target {
				t.Errorf("want at least %v", row.target)
			}
		})
	}
}

// randomLoad returns a load with 0.2 to 20 ms of work.
func randomLoad(seed uint64) load {
	r := sim.NewRand(seed, 1)
	return load{
		work:       time.Duration(float64(200*time.Microsecond) * sim.Pow(100, r.Float64())),
		deviation:  r.Uniform(0, 0.3),
		sends:      []sends{local, expected, undeclared}[seed%3],
		births:     []float64{0, 0.01}[r.IntN(2)],
		isSwarm:    seed%4 == 3,
		hasTotal:   r.Bernoulli(0.5),
		seed:       seed,
		lookaheads: tier.Sizes(12, 24, 40),
	}
}

// At equal work for each node, more nodes never lower the speedup, plan is within a third of it, and
// the digest is that of one region.
//
//simnode:norace the tests of node and chaos run the same code with less work
func TestRelationsHoldForRandomLoads(t *testing.T) {
	first, end := tier.CostlySeeds(8)
	for seed := first; seed < end; seed++ {
		l, before := randomLoad(seed), 0.0
		for nodes := 2; nodes <= tier.Sizes(8, 16, 32); nodes *= 2 {
			got := l.run(t, nodes, harness.Network())
			planned := l.plannedSpeedup(t, nodes)
			t.Logf("seed %d, %v, %d nodes: speedup %.1f, planned %.1f", seed, l, nodes, got.Speedup, planned)
			// With so little work, the first polls cost more than twice the nodes gain.
			isKnownDip := l.sends == undeclared && !l.isSwarm && nodes == 16 && l.work < 500*time.Microsecond
			if got.Speedup < before && !isKnownDip {
				t.Errorf("seed %d: %d nodes gain %.1f, and half as many %.1f", seed, nodes, got.Speedup, before)
			}
			if !isWithinAThird(planned, got.Speedup) {
				t.Errorf("seed %d: %d nodes gain %.1f, but the plan says %.1f", seed, nodes, got.Speedup, planned)
			}
			one, err := node.Run(t.Context(), l.program(t, nodes, 0, free), node.Options{})
			if err != nil || one.Digest != got.Digest {
				t.Fatalf("seed %d: %d nodes have the digest %x, but one region %+v, %v", seed, nodes, got.Digest, one, err)
			}
			before = got.Speedup
		}
	}
}

// On nodes with several workers, plan is within a third of the speedup too. So is --scaling, which
// knows no network, for one such node. The slow tier has 16 nodes of 16 cores.
//
//simnode:norace the tests of node and chaos run the same code with less work
func TestForecastsHoldForSeveralWorkers(t *testing.T) {
	nodes := tier.Sizes(2, 4, 16)
	first, end := tier.CostlySeeds(8)
	for seed := first; seed < end; seed++ {
		l := randomLoad(seed)
		l.workers = tier.Sizes(4, 4, 16)
		onNodes := l.run(t, nodes, harness.Network()).Speedup
		planned := l.plannedSpeedup(t, nodes)
		onOne := l.run(t, 1, harness.Network()).Speedup
		scaled := l.scaledSpeedup(t)
		t.Logf("seed %d, %v: %d nodes gain %.1f, planned %.1f; one gains %.1f, with --scaling %.1f",
			seed, l, nodes, onNodes, planned, onOne, scaled)
		if !isWithinAThird(planned, onNodes) {
			t.Errorf("seed %d: plan is off by more than a third", seed)
		}
		if !isWithinAThird(scaled, onOne) {
			t.Errorf("seed %d: --scaling is off by more than a third", seed)
		}
	}
}

func isWithinAThird(estimate, speedup float64) bool {
	return estimate >= speedup*2/3 && estimate <= speedup*4/3
}

// scaledSpeedup returns what --scaling computes for the load of one node, on the virtual clock.
func (l load) scaledSpeedup(t *testing.T) (speedup float64) {
	synctest.Test(t, func(t *testing.T) {
		program := l.program(t, 1, 0, func(_ sim.Time, work time.Duration) { time.Sleep(work) })
		ledger := parallel.NewLedger(l.workers)
		o := node.Options{Regions: choice.FirstRegions(program, 1, l.workers), Workers: 1, Ledger: ledger}
		if _, err := node.Run(t.Context(), program, o); err != nil {
			t.Fatal(err)
		}
		work := ledger.Close(0)[0].Total()
		speedup = float64(work) / float64(ledger.Elapsed(parallel.Events, parallel.Scheduler, parallel.Cuts))
	})
	return speedup
}

func free(sim.Time, time.Duration) {}

// plannedSpeedup returns what plan computes from a sample of the load, at the costs of
// harness.Network. The work of the load replaces the processor time that the sample has measured.
func (l load) plannedSpeedup(t *testing.T, nodes int) float64 {
	program := l.program(t, nodes, 0, free)
	sampler, err := node.NewSampler(t.Context(), program, node.Options{})
	if err != nil {
		t.Fatal(err)
	}
	sample, err := sampler.Run(t.Context(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	workers := max(l.workers, 1)
	one := forecast.Layout{Nodes: 1, Workers: 1, Regions: 1}
	all := forecast.Layout{Nodes: nodes, Workers: workers, Regions: choice.FirstRegions(program, nodes, workers)}
	if err := sampler.Divide(t.Context(), all); err != nil {
		t.Fatal(err)
	}
	for i := range sample.Periods {
		p := &sample.Periods[i]
		p.Handlers = time.Duration(p.To.Sub(p.From).Seconds() * float64(nodes*workers) * float64(l.work))
		p.Recording, p.Observations = 0, 0
	}
	network := harness.Network()
	const itemBytes = 110
	costs := choice.Costs{
		Latency: 2 * network.Latency, Message: 2 * network.Message, Report: network.Message,
		Item: time.Duration(2 * itemBytes * network.Byte), Survey: network.Survey,
	}
	return sample.Time(one, costs).Total() / sample.Time(all, costs).Total()
}
