package modeltest

import (
	"testing"
	"time"

	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
)

// Elapsed runs a scenario in memory, and returns the time from its first event to its last and its
// digest.
func Elapsed(t testing.TB, v *scenario.Variant, seed, regions, workers int) (time.Duration, uint64) {
	t.Helper()
	p, err := v.Program(uint64(seed), false)
	check(t, err)
	simulation, err := host.New(p)
	check(t, err)
	out, err := simulation.Run(t.Context(), node.Options{Regions: regions, Workers: workers})
	check(t, err)
	return out.Elapsed, out.Digest
}

// AgainstLoops runs a scenario on one core and the same model as plain loops in turn. It reports
// the time of each without setup, and their ratio. setUp returns the function that runs the loops.
func AgainstLoops(b *testing.B, v *scenario.Variant, setUp func(seed int) (run func())) {
	var engine, loops time.Duration
	for seed := 0; b.Loop(); seed++ {
		elapsed, _ := Elapsed(b, v, seed, 1, 1)
		run := setUp(seed)
		start := time.Now()
		run()
		engine, loops = engine+elapsed, loops+time.Since(start)
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(1e3*engine.Seconds()/float64(b.N), "ms")
	b.ReportMetric(1e3*loops.Seconds()/float64(b.N), "loops-ms")
	b.ReportMetric(float64(engine)/float64(loops), "x-loops")
}

// TwoWorkers runs a scenario in one region and on two workers in turn. It reports the time of the
// first and the speedup.
func TwoWorkers(b *testing.B, v *scenario.Variant) {
	var one, two time.Duration
	for seed := 0; b.Loop(); seed++ {
		alone, want := Elapsed(b, v, seed, 1, 1)
		together, digest := Elapsed(b, v, seed, 2, 2)
		one, two = one+alone, two+together
		if digest != want {
			b.Fatalf("digest %x on two workers, %x on one", digest, want)
		}
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(1e3*one.Seconds()/float64(b.N), "ms")
	b.ReportMetric(float64(one)/float64(two), "speedup")
}

// Steps returns the setting that ends a scenario after a number of steps of one second.
func Steps(n int) string { return "end=" + (time.Duration(n) * time.Second).String() }

// AllAtOnce is the setting for that kind of activation.
const AllAtOnce = "params.activation=all-at-once"
