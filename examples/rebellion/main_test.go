package main

import (
	"fmt"
	"math"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

var activations = []sim.Activation{sim.OneAfterAnother, sim.InBatches, sim.AllAtOnce}

// rebelsByStep collects the model's only series.
type rebelsByStep []float64

func (r *rebelsByStep) Observe(list []sim.Observation) error {
	for _, o := range list {
		*r = append(*r, o.Value)
	}
	return nil
}

func run(t testing.TB, how sim.Activation, side, steps int, seed uint64) (*node.Outcome, []float64) {
	p := &params{Side: side, Legitimacy: 0.82, Activation: how}
	prog, err := sim.NewProgram(model(), p, sim.Space{}, seed, sim.Time(sim.Second.Mul(int64(steps))))
	if err != nil {
		t.Fatal(err)
	}
	var rebels rebelsByStep
	out, err := node.Run(t.Context(), prog, node.Options{Sink: &rebels})
	if err != nil {
		t.Fatal(err)
	}
	return out, rebels
}

// estimate is a mean over runs, with the half-width of its 95% interval.
type estimate struct{ mean, half float64 }

func (e estimate) String() string { return fmt.Sprintf("%.1f ± %.1f", e.mean, e.half) }

func (e estimate) agreesWith(other estimate) bool {
	return math.Abs(e.mean-other.mean) < 2*math.Hypot(e.half, other.half)
}

// measure estimates the calm steps between two outbursts of over 50 rebels, and the rebels in a
// step. It leaves out the first 100 steps.
func measure(runs int, rebelsOf func(seed uint64) []float64) (wait, rebels estimate) {
	var waits, means []float64
	for seed := range uint64(runs) {
		steps := rebelsOf(seed + 1)[100:]
		var calm, outbursts, sum float64
		for i, n := range steps {
			sum += n
			if n <= 50 {
				calm++
			} else if i > 0 && steps[i-1] <= 50 {
				outbursts++
			}
		}
		waits, means = append(waits, calm/outbursts), append(means, sum/float64(len(steps)))
	}
	return estimateOf(waits), estimateOf(means)
}

func estimateOf(values []float64) (e estimate) {
	n, squares := float64(len(values)), 0.0
	for _, v := range values {
		e.mean += v / n
	}
	for _, v := range values {
		squares += (v - e.mean) * (v - e.mean)
	}
	e.half = 2 * math.Sqrt(squares/(n-1)/n)
	return e
}

func TestRandomOrderAndBatchesAgreeWithAPlainLoop(t *testing.T) {
	runs, steps := tier.Pick(4, 6), 400
	wantWait, wantRebels := measure(runs, func(seed uint64) []float64 { return newPlainTown(40, seed).run(steps) })
	for _, how := range activations {
		wait, rebels := measure(runs, func(seed uint64) []float64 {
			_, rebels := run(t, how, 40, steps, seed)
			return rebels
		})
		if agrees := wait.agreesWith(wantWait) && rebels.agreesWith(wantRebels); agrees != (how != sim.AllAtOnce) {
			t.Errorf("%s: a wait of %v and %v rebels, where the loop has %v and %v", how, wait, rebels, wantWait, wantRebels)
		}
	}
}

// BenchmarkAgreement gives the figures of the guide to grids, from 50 runs of 1,000 steps.
func BenchmarkAgreement(b *testing.B) {
	runs, steps := 50, 1000
	if testing.Short() {
		runs, steps = 2, 200
	}
	for b.Loop() {
		wait, rebels := measure(runs, func(seed uint64) []float64 { return newPlainTown(40, seed).run(steps) })
		b.Logf("loop: a wait of %v, %v rebels", wait, rebels)
		for _, how := range activations {
			wait, rebels := measure(runs, func(seed uint64) []float64 {
				_, rebels := run(b, how, 40, steps, seed)
				return rebels
			})
			b.Logf("%s: a wait of %v, %v rebels", how, wait, rebels)
		}
	}
}

// BenchmarkAgainstLoop runs the model on one core and the plain loop in turn, without their setup.
// It reports the median ratio of their times.
func BenchmarkAgainstLoop(b *testing.B) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	for _, side := range []int{40, 600} {
		steps := max(40, 1_600_000/(side*side))
		if testing.Short() {
			steps = 1
		}
		for _, how := range activations {
			b.Run(fmt.Sprint(how, "/", side), func(b *testing.B) {
				var ratios []float64
				for seed := uint64(1); b.Loop(); seed++ {
					out, _ := run(b, how, side, steps, seed)
					town, start := newPlainTown(side, seed), time.Now()
					town.run(steps)
					ratios = append(ratios, out.Elapsed.Seconds()/time.Since(start).Seconds())
				}
				slices.Sort(ratios)
				b.ReportMetric(0, "ns/op")
				b.ReportMetric(ratios[len(ratios)/2], "x-loop")
			})
		}
	}
}
