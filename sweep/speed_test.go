package sweep

import (
	"fmt"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/simnode/simnode/summary"
)

// BenchmarkOverhead sweeps b.N runs that each compute for 10 ms of wall time, and reports the
// overhead per run: setup, engine, pipes, ledger and tables.
//
// The main process peaks at 48 MB for 1,000 runs, and at 54 MB for 10,000. One series over time
// adds 14 MB to 40,000 runs of a small epidemic, and 18 MB to 160,000.
func BenchmarkOverhead(b *testing.B) {
	const work = 10 * time.Millisecond
	for _, workers := range []int{1, 2} {
		b.Run(fmt.Sprint(workers, "-workers"), func(b *testing.B) {
			ran(b, diceSweep(b, fmt.Sprint("replications: ", b.N), fmt.Sprint("params.work=", work)), Options{Workers: workers})
			b.ReportMetric(1000*(float64(workers)*b.Elapsed().Seconds()/float64(b.N)-work.Seconds()), "ms-besides")
			b.ReportMetric(float64(summary.PeakRSS())/1e6, "peak-MB")
		})
	}
}

// BenchmarkTwoWorkers alternates between one sweep on two workers and two concurrent sweeps of half
// the size, and compares them.
func BenchmarkTwoWorkers(b *testing.B) {
	runs := 1000
	if testing.Short() {
		runs = 4
	}
	var took [3]time.Duration
	for b.Loop() {
		for sweeps := 1; sweeps <= 2; sweeps++ {
			var group errgroup.Group
			s, began := shipped(b, "queue-mm1", Spec{End: "6 h", Replications: runs / sweeps}), time.Now()
			for range sweeps {
				group.Go(func() error {
					_, err := s.Run(b.Context(), Options{Out: b.TempDir(), Workers: 2 / sweeps})
					return err
				})
			}
			check(b, group.Wait())
			took[sweeps] += time.Since(began)
		}
	}
	b.ReportMetric(took[2].Seconds()/took[1].Seconds(), "x-independent")
}
