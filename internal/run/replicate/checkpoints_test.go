package replicate_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/sim"
)

// inLegs runs a replication with stops, after each of which it continues from its last checkpoint.
// A leg that leaves no checkpoint makes the next one longer. It returns the number of checkpoints.
func inLegs(t *testing.T, setup replicate.Setup, o replicate.Options, leg time.Duration) (replicate.Result, int) {
	t.Helper()
	dir, last, taken := t.TempDir(), "", 0
	save := func(_ sim.Time, write func(string) error) {
		path := filepath.Join(dir, fmt.Sprint(taken))
		if write(path) == nil {
			last = path
			taken++
		}
	}
	for {
		ctx, stop := context.WithTimeout(t.Context(), leg)
		o.Checkpoints = &replicate.Checkpoints{From: last, Due: func() bool { return true }, Save: save}
		r, err := replicate.Run(ctx, setup, o)
		stop()
		if !errors.Is(err, context.DeadlineExceeded) {
			check(t, err)
			return r, taken
		}
		if last == o.Checkpoints.From || taken > 3 {
			leg += leg / 4
		}
	}
}

// wantUndisturbed compares a replication that is stopped again and again with one that is not.
func wantUndisturbed(t *testing.T, setup replicate.Setup, o replicate.Options, table string) {
	t.Helper()
	o.Seed = 7
	path := filepath.Join(t.TempDir(), "table.parquet")
	o.Tables = &replicate.Tables{Paths: map[string]string{table: path}}
	describe := func(r replicate.Result) (string, []byte) {
		early := r.Early
		r.Early = nil
		content, err := os.ReadFile(path)
		if table != "" {
			check(t, err)
		}
		return fmt.Sprintf("%+v\n%+v", r, early), content
	}
	began := time.Now()
	r, err := replicate.Run(t.Context(), setup, o)
	check(t, err)
	want, wantTable := describe(r)
	leg := time.Since(began) / 4
	for taken := 0; taken == 0; leg = leg/2 + time.Microsecond {
		r, taken = inLegs(t, setup, o, leg)
		if got, gotTable := describe(r); got != want || !bytes.Equal(gotTable, wantTable) {
			t.Fatalf("after %d checkpoints, the table has %d bytes of %d, and the result is\n%.2000s\nnot\n%.2000s",
				taken, len(gotTable), len(wantTable), got, want)
		}
	}
}

//simnode:race
func TestAReplicationContinuesFromItsCheckpoints(t *testing.T) {
	const many = "{model: clocks, end: 2000 s, params: {clocks: 10}, record: {by_label: [sides, draws]}}"
	early := sim.Time(1500 * sim.Second)
	t.Run("tables and curves", func(t *testing.T) {
		wantUndisturbed(t, load(t, many), replicate.Options{Early: early}, "log")
	})
	t.Run("fork", func(t *testing.T) {
		s := newStudy(t, many)
		o := replicate.Options{From: s.snapshot(100 * sim.Second), Antithetic: true, Early: early}
		wantUndisturbed(t, s.with("params.step=2", "warm_up=200 s").setup(), o, "log")
	})
	t.Run("regions", func(t *testing.T) {
		wantUndisturbed(t, load(t, crowd, "end=60 s"), replicate.Options{Regions: 3}, "")
	})
}

func TestAContinuedTableHasMoreRowsThanResultsCanRead(t *testing.T) {
	tier.Full(t)
	setup := load(t, "{model: clocks, end: 25000 s, params: {clocks: 10, quirk: unread}}")
	wantUndisturbed(t, setup, replicate.Options{}, "log")
}
