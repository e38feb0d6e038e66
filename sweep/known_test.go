package sweep

import (
	"fmt"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/simnode/simnode/internal/base/tier"
)

func shipped(t testing.TB, name string, spec Spec) *Sweep {
	t.Helper()
	spec.Name = filepath.Join("..", "scenarios", name+".yaml")
	s, err := Load(t.Context(), spec, testModels())
	check(t, err)
	return s
}

func (e Estimate) covers(x float64) bool {
	return float64(e.Interval[0]) <= x && x <= float64(e.Interval[1])
}

func TestRTS79(t *testing.T) {
	tier.Slow(t)
	result, _ := ran(t, shipped(t, "grid-rts79", Spec{}), Options{})
	lole := result.Points[0].Outputs["lole"]
	if !lole.covers(9.394) || lole.Interval[1] > 1.05*lole.Mean {
		t.Errorf("lole %v after %d runs, want 9.394 to 5 %%", lole.Estimate, lole.N)
	}
}

type knownAnswer struct {
	scenario, output string
	replications     int
	value            float64
}

func knownAnswers() []knownAnswer {
	return []knownAnswer{{"queue-mm1", "in_system", 10, 4}, {"epidemic-town", "no_spread", 100, 1.0 / 3}}
}

// covered returns how many of the sweeps with seeds 1 to n give an interval that contains the true
// value.
func (k knownAnswer) covered(t testing.TB, n int) int {
	// As in a worker process, ballast spares each run its own garbage collections.
	defer runtime.KeepAlive(make([]byte, 128<<20))
	var count atomic.Int64
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for seed := 1; seed <= n; seed++ {
		s := shipped(t, k.scenario, Spec{Seed: fmt.Sprint(seed), Replications: k.replications})
		group.Go(func() error {
			sum, r := s.newTally(), &replicator{Sweep: s}
			for i := range k.replications {
				sum.add(r.run(t.Context(), Row{Replication: i}))
			}
			if sum.outputs[k.output].estimate(0.95).covers(k.value) {
				count.Add(1)
			}
			return nil
		})
	}
	check(t, group.Wait())
	return int(count.Load())
}

// Even with an exact interval, the count is outside 93 to 97 for a quarter of all sets of seeds. If
// a change to a model moves the count, BenchmarkCoverage distinguishes chance from a bug.
func TestCoverage(t *testing.T) {
	tier.Slow(t)
	for _, k := range knownAnswers() {
		n := k.covered(t, 100)
		if t.Logf("%s: %d of 100", k.scenario, n); n < 93 || n > 97 {
			t.Errorf("%s: %d of 100 intervals have the true value, want 93 to 97", k.scenario, n)
		}
	}
}

func BenchmarkCoverage(b *testing.B) {
	for _, k := range knownAnswers() {
		b.Run(k.scenario, func(b *testing.B) { b.ReportMetric(100*float64(k.covered(b, b.N))/float64(b.N), "%covered") })
	}
}
