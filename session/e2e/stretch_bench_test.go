package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// spin computes for a number of rounds.
func spin(rounds int) uint64 {
	x := uint64(1)
	for range rounds {
		x = x*6364136223846793005 + x>>33
	}
	return x
}

// BenchmarkBurst runs 2,000 boats at pace 1 on one worker, which they keep half busy. From 2 s to
// 10 s each turn costs ten times as much. The lag is that of each turn behind the first.
func BenchmarkBurst(b *testing.B) {
	const boats, probe, limit = 2000, 100_000_000, 500 * time.Millisecond
	from, to := seconds(2), seconds(10)
	began := time.Now()
	sink := spin(probe)
	rounds := int(probe / time.Since(began).Seconds() * 0.5 / (10 * boats))
	for b.Loop() {
		var origin time.Time
		var before, worst, back time.Duration
		model := patrol(boats, func(now sim.Time) {
			if origin.IsZero() {
				origin = time.Now().Add(-time.Duration(now))
			}
			if sink += spin(rounds); from <= now && now < to {
				sink += spin(9 * rounds)
			}
			lag := time.Since(origin) - time.Duration(now)
			if worst = max(worst, lag); now < from {
				before = worst
			}
			if lag >= limit {
				back = time.Since(origin) - time.Duration(from)
			}
		})
		file, out := filepath.Join(b.TempDir(), "s.yaml"), b.TempDir()
		check(b, os.WriteFile(file, []byte("model: patrol\npace: 1\nend: 14 s\n"), 0o600))
		o := session.Options{Models: []sim.Model{model}, File: file, Workers: 1, Out: out}
		_, err := session.Start(b.Context(), o).Wait(b.Context())
		check(b, err)
		table, err := os.ReadFile(filepath.Join(out, "inputs.csv"))
		check(b, err)
		b.Logf("%s", table)
		rows := strings.Fields(string(table))
		var last float64
		if _, err := fmt.Sscanf(rows[len(rows)-1], "%g,", &last); err != nil || !strings.HasSuffix(rows[len(rows)-1], ",1") {
			b.Errorf("the stretch has not returned to 1")
		}
		b.ReportMetric(before.Seconds(), "s-lag-before")
		b.ReportMetric(worst.Seconds(), "s-worst-lag")
		b.ReportMetric(back.Seconds(), "s-until-back")
		b.ReportMetric(last-to.Seconds(), "s-until-unstretched")
	}
	if sink == 0 {
		b.Log("the work was optimised away")
	}
}
