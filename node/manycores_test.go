package node_test

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/internal/testing/harness"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// The tests of many cores run the real engine on the clock of synctest, where only sleeps take time.
// Their speedups therefore do not depend on the machine. Locks and caches cost nothing.

// tolls holds the nanoseconds that BenchmarkTolls has measured on a Xeon.
var tolls = node.Tolls{Cut: 1_400_000, Survey: 800, Move: 6000, Ghost: 260, Sample: 1700}

// run runs a load with the layout that it gets without flags. It returns the handlers' time.
func (l workload) run(t *testing.T, mode loadbalance.Mode, ledger *parallel.Ledger) (float64, *node.Outcome) {
	var work atomic.Int64
	p := l.program(t, &work)
	o := node.Options{
		Regions: choice.FirstRegions(p, 1, l.Workers), ChooseRegions: true, Workers: l.Workers,
		Balance: loadbalance.Policy{Mode: mode}, Ledger: ledger,
	}
	if !l.TollFree {
		o = tolls.On(o)
	}
	out, err := node.Run(t.Context(), p, o)
	if err != nil {
		t.Fatal(err)
	}
	return float64(work.Load()), out
}

func (l workload) speedup(t *testing.T, mode loadbalance.Mode) (speedup float64, out *node.Outcome) {
	synctest.Test(t, func(t *testing.T) {
		work, outcome := l.run(t, mode, nil)
		speedup, out = work/float64(outcome.Elapsed), outcome
	})
	return speedup, out
}

// computedSpeedup returns what --scaling computes.
func (l workload) computedSpeedup(t *testing.T) (speedup float64) {
	synctest.Test(t, func(t *testing.T) {
		ledger := parallel.NewLedger(l.Workers)
		work, _ := l.run(t, loadbalance.Auto, ledger)
		estimates := ledger.Close(0)
		speedup = work / float64(estimates[len(estimates)-2].Total())
	})
	return speedup
}

// Since locks and caches cost nothing, the speedups are upper bounds. In the slow tier, even events
// of 0.1 s gain 15.8 on 16 workers. On 64, events of 20 ms with a hot spot gain 41 to 45, and
// events of 50 µs with a moving one gain 29. A hot spot has 5% of the entities, at 20 times the
// cost.
func TestManyCoresAreBalanced(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		load  workload
		least float64
	}{
		"slow events":   {workload{Workers: 16, Entities: 2048, Cost: 100 * ms, Seconds: 20}, 15},
		"slow hot spot": {workload{Workers: 64, Entities: 2048, Cost: 20 * ms, Seconds: 40, Heat: 20}, 28},
		"large":         {workload{Workers: 64, Entities: 200_000, Cost: ms / 20, Seconds: 20, Heat: 20, Lap: 100}, 30},
		"spawned":       {workload{Workers: 16, Entities: 2000, Cost: ms, Seconds: 60, Births: 1, NoSpace: true}, 14},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "large" {
				tier.Slow(t)
			} else if name != "slow events" {
				tier.Full(t)
			}
			tolled, _ := c.load.speedup(t, loadbalance.Auto)
			c.load.TollFree = true
			free, _ := c.load.speedup(t, loadbalance.Auto)
			t.Logf("speedup %.1f, and %.1f with tolls", free, tolled)
			if free < c.least || tolled < 0.8*c.least {
				t.Errorf("want at least %v, and four fifths of that", c.least)
			}
		})
	}
}

// eachWorkload tests random loads. SIMNODE_SEEDS chooses others.
func eachWorkload(t *testing.T, test func(*testing.T, workload)) {
	first, end := tier.Seeds(7)
	for seed := first; seed < end; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			if slices.Contains([]uint64{0, 1, 6}, seed) { // these take three quarters of the time
				tier.Slow(t)
			}
			test(t, drawWorkload(seed))
		})
	}
}

func TestManyCoresWithRandomLoads(t *testing.T) {
	tier.Full(t)
	eachWorkload(t, func(t *testing.T, l workload) {
		off, want := l.speedup(t, loadbalance.Off)
		auto, got := l.speedup(t, loadbalance.Auto)
		computed := l.computedSpeedup(t)
		t.Logf("off %.2f, auto %.2f with %d maps, computed %.2f: %v", off, auto, changes(got), computed, l)
		compareOutcomes(t, "balanced", got, want)
		if auto*1.05 < off {
			t.Error("balancing loses more than 5 %")
		}
		if computed < auto*2/3 || computed > auto*4/3 {
			t.Error("--scaling is off by more than a third")
		}
	})
}

func TestManyCoresOnNodes(t *testing.T) {
	tier.Full(t)
	eachWorkload(t, func(t *testing.T, l workload) {
		off, auto := l.speedupOnNodes(t, "off"), l.speedupOnNodes(t, "auto")
		t.Logf("off %.2f, auto %.2f: %v", off, auto, l)
		if auto*1.05 < off {
			t.Error("balancing loses more than 5 %")
		}
	})
}

func TestManyCoresOnNodesLeaveAFastHotSpotAlone(t *testing.T) {
	tier.Full(t)
	for _, cost := range []time.Duration{time.Millisecond, 100 * time.Millisecond} {
		l := workload{Workers: 32, Entities: 880, Seconds: 20, Cost: cost, Heat: 20, Lap: 20, Publishes: true}
		if off, auto := l.speedupOnNodes(t, "off"), l.speedupOnNodes(t, "auto"); auto*1.05 < off {
			t.Errorf("events of %v: speedup %.2f, but %.2f without balancing", cost, auto, off)
		}
	}
}

// Until the first cut, a third of the entities are in the region of their parent.
func TestManyCoresOnNodesWaitForChildrenToDisperse(t *testing.T) {
	tier.Full(t)
	l := drawWorkload(134)
	if off, auto := l.speedupOnNodes(t, "off"), l.speedupOnNodes(t, "auto"); auto*1.05 < off {
		t.Errorf("speedup %.2f, but %.2f without balancing", auto, off)
	}
}

func TestManyCoresKeepUpWithSteadyBirths(t *testing.T) {
	l := workload{
		Workers: 32, Entities: 964, Seconds: 40, Cost: 10 * time.Millisecond, Heat: 5, Lap: 100,
		Births: 1, BirthSeconds: 10, Irregular: true, NoSpace: true,
	}
	if computed := l.computedSpeedup(t); computed < 12 {
		t.Errorf("speedup %.1f, want about 14", computed)
	}
}

func BenchmarkTolls(b *testing.B) {
	l := workload{Entities: 100_000, Seconds: 5, Publishes: true}
	for b.Loop() {
		measured, err := node.MeasureTolls(b.Context(), l.program(b, new(atomic.Int64)), 128)
		if err != nil {
			b.Fatal(err)
		}
		b.Logf("%+v", measured)
	}
}

// speedupOnNodes divides the workers among four members, whose messages take no time.
func (l workload) speedupOnNodes(t *testing.T, balance string) float64 {
	const nodes = 4
	var work atomic.Int64
	costs := harness.Costs{Cut: tolls.Cut, Survey: tolls.Survey, Sample: tolls.Sample}
	costs.FrameByte, costs.ParcelByte = 1, harness.Whole(0).ParcelByte
	result := harness.Run(t, harness.Job{
		Nodes: nodes, Workers: l.Workers / nodes, Balance: balance, Costs: costs,
		Program: func(int, harness.Pay) *sim.Program { return l.program(t, &work) },
	})
	return float64(work.Load()) / float64(result.Elapsed)
}
