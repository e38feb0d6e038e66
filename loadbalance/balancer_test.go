package loadbalance

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/duty"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
)

// rig simulates the engine. Each entity handles one event per step, which takes a fixed cost
// divided by the speed of its region.
type rig struct {
	*Balancer
	m        *partition.Map
	points   []Point
	speed    []float64
	counters []Counters
	now      time.Duration
	at       sim.Time
	plans    int
	// pause is the time that a change takes, if above a millisecond.
	pause time.Duration
	// duty is the fraction of the time that the first node spends on duties.
	duty float64
}

func newRig(t *testing.T, policy string, nodes []Node, speed []float64, points []Point) *rig {
	p, err := ParsePolicy(policy)
	if err != nil {
		t.Fatal(err)
	}
	r := &rig{Balancer: New(p, nodes, 5, 0), m: bisect(t, sim.Torus, points, len(speed)), points: points, speed: speed, counters: make([]Counters, len(speed))}
	r.Observe(0, 0, r.counters)
	return r
}

func (r *rig) step() {
	const cost, sampled = 20 * time.Microsecond, 7
	longest := time.Duration(0)
	for i, n := range loadsOf(r.m, r.points) {
		c, busy := &r.counters[i], time.Duration(n*float64(cost)/r.speed[i])
		c.Busy, c.Events, c.Entities, longest = c.Busy+busy, c.Events+uint64(n), int(n), max(longest, busy)
	}
	r.counters[0].Duty += duty.Time(r.duty * float64(longest))
	r.now, r.at = r.now+longest, r.at.Add(sim.Second)
	if r.Observe(r.now, r.at, r.counters); !r.Due(r.now, r.at) {
		return
	}
	r.plans++
	samples := make([][]Sample, r.m.Len())
	for i := r.plans % sampled; i < len(r.points); i += sampled {
		region := r.m.Region(r.points[i].Pos)
		samples[region] = append(samples[region], Sample{Pos: r.points[i].Pos, Entities: sampled, Active: true})
	}
	if c := r.Plan(r.now, r.at, r.m, r.counters, samples); c != nil {
		r.m = c.Map
		r.Adopted(r.now, max(r.pause, time.Millisecond), r.counters)
	}
}

func TestSlowNodeGetsLessWork(t *testing.T) {
	for name, c := range map[string]struct{ capacity, speed float64 }{"measured": {0, 0.5}, "given": {0.5, 1}, "given and true": {0.5, 0.5}} {
		r := newRig(t, "auto", []Node{{2, 1, 0}, {2, 1, c.capacity}}, []float64{1, 1, c.speed, c.speed}, scatter(1, 9000, 0, side, 0, side))
		for range 100 {
			r.step()
		}
		if slow := sum(loadsOf(r.m, r.points)[2:]); math.Abs(slow-3000) > 450 || r.plans > 10 || r.Imbalance() > uneven {
			t.Errorf("%s: the slow node has %v of 9000 after %d plans, imbalance %v", name, slow, r.plans, r.Imbalance())
		}
	}
}

func TestDutiesMoveWorkToOtherNodes(t *testing.T) {
	for name, c := range map[string]struct {
		workers    int
		duty, want float64
	}{
		"half of the only worker": {1, 0.5, 3000},
		"half of one of two":      {2, 0.5, 3857},
		"all the time":            {1, 1, 1800},
	} {
		r := newRig(t, "auto", []Node{{2, c.workers, 0}, {2, c.workers, 0}}, equal(4), scatter(1, 9000, 0, side, 0, side))
		r.duty = c.duty
		for range 100 {
			r.step()
		}
		if got := sum(loadsOf(r.m, r.points)[:2]); math.Abs(got-c.want) > 0.1*c.want || r.plans > 10 {
			t.Errorf("%s: the node has %v of 9000 after %d plans, want about %v", name, got, r.plans, c.want)
		}
	}
}

func TestWhenPlansAreMade(t *testing.T) {
	spread, heap := scatter(1, 9000, 0, side, 0, side), scatter(1, 9000, 7, 7, 7, 7)
	two := []Node{{1, 1, 0}, {1, 1, 0}}
	for name, c := range map[string]struct {
		policy      string
		nodes       []Node
		points      []Point
		least, most int
	}{
		"even load":                     {"auto", two, spread, 0, 0},
		"one worker":                    {"auto", []Node{{2, 1, 0}}, heap, 0, 0},
		"off":                           {"off", two, heap, 0, 0},
		"ever rarer when nothing helps": {"auto", two, heap, 5, 12},
		"on schedule":                   {"every=10s", two, spread, 20, 20},
		"at every cut":                  {"every=cut", two, spread, 200, 200},
	} {
		r := newRig(t, c.policy, c.nodes, equal(2), c.points)
		for range 200 {
			r.step()
		}
		if r.plans < c.least || r.plans > c.most {
			t.Errorf("%s: %d plans", name, r.plans)
		}
	}
}

// Every plan finds a slightly better map, but none can divide the heap that limits the run.
func TestWasteThatNoMapAvertsDoesNotHastenPlans(t *testing.T) {
	points, drift := drifting(1)
	copy(points[28_000:], scatter(2, 12_000, 7, 7, 7, 7))
	r := newRig(t, "auto", []Node{{8, 8, 0}}, equal(8), points)
	r.pause = 200 * time.Millisecond
	const steps = 60
	for range steps {
		drift()
		r.step()
	}
	if r.plans > steps/4 {
		t.Errorf("got %d plans in %d steps, want at most a quarter as many", r.plans, steps)
	}
}

// drifting returns 40,000 points, 70% of them in 5 clusters, and a function that moves each cluster
// by a tenth of its standard deviation.
func drifting(seed uint64) (points []Point, drift func()) {
	const clusters, each, deviation = 5, 5600, 50
	r, wrap := sim.NewRand(seed, 2), func(x float64) float64 { return math.Mod(x+side, side) }
	points = scatter(seed, 40_000, 0, side, 0, side)
	var heading [clusters]float64
	for k := range heading {
		x, y := r.Uniform(0, side), r.Uniform(0, side)
		heading[k] = r.Uniform(0, 2*math.Pi)
		for i := range each {
			points[k*each+i].Pos = sim.Vec{X: wrap(r.Normal(x, deviation)), Y: wrap(r.Normal(y, deviation))}
		}
	}
	return points, func() {
		for i := range clusters * each {
			p, h := &points[i].Pos, heading[i/each]
			p.X, p.Y = wrap(p.X+deviation/10*math.Sin(h)), wrap(p.Y+deviation/10*math.Cos(h))
		}
	}
}

// TestDriftingClusters balances 40,000 entities, 70% of them in 5 drifting clusters, in 16 regions,
// with 100 plans for each seed. It prints this table:
//
//	method           largest to mean  moved on average  at most
//	off              4.04             0                 0
//	plain bisection  1.00             26%               88%
//	the balancer     1.07             3.6%              8.3%
func TestDriftingClusters(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	const regions, balances, seeds = 16, 100, 2
	methods := []string{"balancer"}
	if testing.Verbose() {
		methods = []string{"off", "bisection", "balancer"} // the others are only logged
	}
	for _, method := range methods {
		var imbalance, moved []float64
		for seed := range uint64(seeds) {
			points, drift := drifting(seed)
			r, n := newRig(t, "every=cut", []Node{{regions, regions, 0}}, equal(regions), points), float64(len(points))
			for range balances {
				drift()
				before := r.m
				switch method {
				case "bisection":
					r.m = bisect(t, sim.Torus, points, regions)
				case "balancer":
					r.step()
				}
				imbalance, moved = append(imbalance, slices.Max(loadsOf(r.m, points))*regions/n), append(moved, 100*movedBetween(before, r.m, points)/n)
			}
		}
		mean := sum(imbalance) / balances / seeds
		t.Logf("%-9s  largest to mean %.2f  moved %.1f %% on average, %.1f %% at most", method, mean, sum(moved)/balances/seeds, slices.Max(moved))
		if method == "balancer" && (mean > 1.15 || slices.Max(moved) > 10) {
			t.Error("want at most 1.15 and 10 %")
		}
	}
}

func TestParsePolicy(t *testing.T) {
	for text, want := range map[string]Policy{
		"": {Mode: Auto}, "Auto": {Mode: Auto}, "off": {}, "every=cut": {Mode: Periodic}, "by=entities": {Mode: Auto, By: ByEntities{}},
		"every = 2 min, by=Interaction": {Periodic, 2 * sim.Minute, byInteraction{}},
	} {
		if got, err := ParsePolicy(text); got != want || err != nil {
			t.Errorf("%q: %v, %v", text, got, err)
		}
	}
	for _, text := range []string{"on", "every", "every=5", "every=0s", "every=-1s", "by=", "auto,off", "auto,", "off=1"} {
		if _, err := ParsePolicy(text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

// The crowd is elsewhere in each step, so every map that is fitted to it is worse than the first.
func TestBalancingDoesNotChaseACrowdThatJumps(t *testing.T) {
	took := map[string]time.Duration{}
	for _, policy := range []string{"off", "auto"} {
		points := scatter(1, 4000, 0, side, 0, side)
		r := newRig(t, policy, []Node{{16, 16, 0}}, slices.Repeat([]float64{0.1}, 16), points)
		for step := range uint64(400) {
			x, y := float64(step%2)*side/2, float64(step/2%2)*side/2
			copy(points, scatter(step, 3800, x, x+side/2, y, y+side/2))
			r.step()
		}
		took[policy] = r.now
	}
	if took["auto"] > took["off"]*105/100 {
		t.Errorf("the runs took %v", took)
	}
}

func TestALoadThatPassedLongAgoDoesNotDelayBalancing(t *testing.T) {
	r := newRig(t, "auto", []Node{{1, 1, 0}, {1, 1, 0}}, equal(2), scatter(1, 9000, 0, side, 0, side))
	r.speed[0] = 0.5
	for r.plans == 0 {
		r.step()
	}
	r.speed[0] = 1
	for range 500 {
		r.step()
	}
	if r.trial.tested == nil {
		t.Fatal("no trial has stayed open")
	}
	r.speed[1] = 0.5
	for range 100 {
		r.step()
	}
	if r.Imbalance() > uneven {
		t.Errorf("the imbalance is still %v", r.Imbalance())
	}
}
