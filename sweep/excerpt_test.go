package sweep

import (
	"bytes"
	"context"
	"runtime"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/summary"
)

// madeUpDrive completes a sweep of dice without running it.
func madeUpDrive(t *testing.T, section string) *Drive {
	ledger, closeFiles := NewScratchLedger(t.TempDir(), nil)
	t.Cleanup(closeFiles)
	d := &Drive{Sweep: diceSweep(t, section), Ledger: ledger}
	d.Runner = func(_ context.Context, point int, replications []int, done func(Row) error) error {
		for _, i := range replications {
			check(t, done(Row{Point: point, Replication: i, Outputs: map[string]any{
				"rising": float64(point + i), "mixed": float64((point*7919 + 500 + i) % 1009), "same": 1.0,
				"high": (point+i)%3 == 0, "spike": float64(map[int]int{1201: 1}[point] * (2*i - 1)),
			}}))
		}
		return nil
	}
	check(t, d.Run(t.Context()))
	return d
}

func TestBriefSummaryGivesTheSameFiles(t *testing.T) {
	tier.Full(t)
	d := madeUpDrive(t, "replications: 2, vary: {params.mean: {from: 1, to: 900, step: 1}, end: [1 s, 2 s, 3 s]}")
	var texts [2]bytes.Buffer
	dirs := []string{t.TempDir(), t.TempDir()}
	for i, dir := range dirs {
		d.Brief = i == 1
		s, err := d.Write(t.Context(), dir)
		check(t, err)
		check(t, s.Print(&texts[i], "text"))
		if whole, _ := summary.Encode(s); bytes.Equal(whole, content(t, dir, summary.File)) == d.Brief {
			t.Errorf("brief %v: summary.json must be the whole summary, and no brief one", d.Brief)
		}
	}
	sameResults(t, "brief", dirs[1], dirs[0])
	if texts[0].String() != texts[1].String() {
		t.Errorf("got %s, want %s", &texts[1], &texts[0])
	}
}

func TestPointsAreSmallAndPlanned(t *testing.T) {
	tier.Full(t)
	const points = 10_000
	live := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	before := live()
	d := madeUpDrive(t, "replications: 1, vary: {params.mean: {from: 1, to: 10000, step: 1}}")
	d.Brief = true
	s, err := d.Write(t.Context(), t.TempDir())
	check(t, err)
	each := (live() - before) / points
	runtime.KeepAlive([]any{d, s})
	if each > 1000 { // garbage may double it
		t.Errorf("a point keeps %d bytes", each)
	}
	million := diceSweep(t, "replications: 1, vary: {params.mean: {from: 1, to: 1000000, step: 1}}")
	plan, err := million.Plan(t.Context(), Options{Workers: 1}, time.Minute)
	if check(t, err); summary.PeakRSS() > 0 && (plan.Memory < 1e6*each || plan.Memory > 2e9) {
		t.Errorf("%d bytes are planned for a million points of %d", plan.Memory, each)
	}
}
