package replicate_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// save runs a scenario with seed 7 until it has a checkpoint at 5 s.
func save(t *testing.T, text, archive string) (dir string) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "run")
	r := session.Start(t.Context(), session.Options{
		Models: allModels(), File: scenarioFile(t, text), Seed: "7", End: "3 h", Pace: "50", Regions: 2, Data: dir, Out: t.TempDir(),
		Checkpoints: saved.Policy{EverySim: 5 * sim.Second, Keep: 10000, Archive: archive},
	})
	check(t, r.Follow(t.Context(), func(session.Progress) {
		if c, _ := r.Checkpoint(t.Context()); c != nil {
			check(t, r.Stop(t.Context()))
		}
	}))
	_, err := r.Wait(t.Context())
	wantError(t, err, "resume with")
	return dir
}

func snapshot(t *testing.T, where string) *replicate.Snapshot {
	t.Helper()
	data, err := packCheckpoint(t.Context(), where, 1)
	check(t, err)
	s, err := replicate.Unpack(data, scenario.InPlace)
	check(t, err)
	return s
}

//simnode:race
func TestForks(t *testing.T) {
	from := snapshot(t, save(t, clocks, ""))
	t.Run("streams", func(t *testing.T) {
		setup := load(t, clocks, "params.step=10")
		original := run(t, setup, replicate.Options{Seed: 7})
		a, b := run(t, setup, replicate.Options{From: from}), run(t, setup, replicate.Options{From: from, Seed: 1})
		if a.World != original.World || b.World != a.World || a.Own == b.Own || a.Child == b.Child {
			t.Errorf("forks %s and %s of %s: want one world and different draws", a.Results, b.Results, original.Results)
		}
		if m := run(t, setup, replicate.Options{From: from, Antithetic: true}); m.World != a.World || !near(a.Own+m.Own, 1) || !near(a.Child+m.Child, 1) {
			t.Errorf("%s does not mirror %s", m.Results, a.Results)
		}
		if level := a.Series["level"].Last; level != 55 || a.Logged != 55 {
			t.Errorf("level %g and rows of %g, want 5 steps of 1 and 5 of 10", level, a.Logged)
		}
	})
	t.Run("statistics", func(t *testing.T) {
		for _, end := range []string{"end=7 s", "end=1000 s"} {
			// The fork keeps the intervals of its original, which ends at 3 h.
			whole := run(t, load(t, clocks, end, "record.interval=37.5 s"), replicate.Options{})
			fork := run(t, load(t, clocks, end), replicate.Options{From: from})
			if fork.Timeline.Span != whole.Timeline.Span {
				t.Errorf("%s: the bins span %v, want %v", end, fork.Timeline.Span, whole.Timeline.Span)
			}
			for _, name := range []string{"level", "sides", "ticks", "log"} {
				want, got := whole.Series[name], fork.Series[name]
				if !slices.Equal(got.Bins, want.Bins) {
					t.Errorf("%s, %s: bins %v, want %v", end, name, got.Bins, want.Bins)
				}
				if got.Bins, want.Bins = nil, nil; fmt.Sprint(got) != fmt.Sprint(want) {
					t.Errorf("%s, %s: got %+v, want %+v", end, name, got, want)
				}
			}
		}
	})
	t.Run("early series", func(t *testing.T) {
		for _, o := range []replicate.Options{{}, {From: from}} {
			long := load(t, clocks, "end=1000 s")
			short, whole := run(t, load(t, clocks, "end=7 s"), o), run(t, long, o)
			o.Early = short.End
			both := run(t, long, o)
			for name, want := range short.Series {
				if got := both.Early.Series[name]; fmt.Sprint(got.Bins) != fmt.Sprint(want.Bins) {
					t.Errorf("fork %v, %s: bins %v, want %v", o.From != nil, name, got.Bins, want.Bins)
				}
			}
			if fmt.Sprint(both.Series) != fmt.Sprint(whole.Series) {
				t.Errorf("fork %v: the series of the whole run have changed", o.From != nil)
			}
		}
	})
	t.Run("splitting", func(t *testing.T) {
		for level, want := range map[float64]float64{55: 1, 56: 0} {
			if got := run(t, load(t, clocks, "params.step=10"), replicate.Options{From: from, Split: levels("level", 2, 20, level)}); got.Probability != want {
				t.Errorf("level %g: %s", level, got.Results)
			}
		}
	})
	t.Run("refusals", func(t *testing.T) {
		for set, want := range map[string]string{
			"model=queue": "model clocks, not queue", "end=5 s": "later end", "params.clocks=2": "entities was 1 and is now 2",
			"params.lookahead=2 s": "lookahead", "params.quirk=kind": "kinds", "params.quirk=series": "number of series",
		} {
			wantError(t, from.Check(load(t, clocks, set)), want)
		}
		wantError(t, from.Check(func(seed uint64, antithetic bool) (*sim.Program, error) {
			p, err := load(t, clocks)(seed, antithetic)
			p.Model.Version++
			return p, err
		}), "version 1")
	})
}

func TestForksDoNotDependOnRegions(t *testing.T) {
	for _, text := range []string{queue, crowd} {
		setup, o := load(t, text), replicate.Options{From: snapshot(t, save(t, text, "")), Antithetic: true}
		one := run(t, setup, o)
		o.Regions = 5
		if five := run(t, setup, o); fmt.Sprint(one) != fmt.Sprint(five) {
			t.Errorf("%s: %x %s in one region, %x %s in five", text, one.Digest, one.Results, five.Digest, five.Results)
		}
	}
}

func TestPack(t *testing.T) {
	archive := t.TempDir()
	dir := save(t, clocks, archive)
	local, err := packCheckpoint(t.Context(), dir, 0)
	check(t, err)
	archived, err := packCheckpoint(t.Context(), archive, 0)
	check(t, err)
	if !bytes.Equal(local, archived) {
		t.Error("the run directory and its archive give different bytes")
	}
	_, err = replicate.Unpack(local[:len(local)-1], scenario.InPlace)
	wantError(t, err, "damaged")
	_, err = packCheckpoint(t.Context(), dir, 1<<40)
	wantError(t, err, "available: 1")
	_, err = packCheckpoint(t.Context(), t.TempDir(), 0)
	wantError(t, err, "contains no run")
}

// packCheckpoint returns a copy of a checkpoint, as a sweep stores it. Number 0 is the newest.
func packCheckpoint(ctx context.Context, where string, number uint64) ([]byte, error) {
	image, err := saved.Choice{Number: number}.StreamImage(ctx, where, nil)
	if err != nil {
		return nil, err
	}
	file, err := os.CreateTemp("", "checkpoint")
	if err != nil {
		return nil, err
	}
	defer os.Remove(file.Name())
	defer file.Close()
	if _, err := replicate.WriteImage(file, image, image.Restore().Regions); err != nil {
		return nil, err
	}
	return os.ReadFile(file.Name())
}
