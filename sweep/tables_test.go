package sweep

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// diary writes a random number to a table, and has it as its result. A run fails if it is small.
func diary() sim.Model {
	type params struct {
		Mean float64 `default:"1"`
	}
	type entry struct {
		X     float64 `col:"x"`
		Point int64   `col:"point"`
	}
	return sim.Define(sim.Model{Name: "diary", Version: 1}, func(b *sim.Builder, p *params) error {
		b.SetEnd(sim.Time(sim.Second))
		x := b.Stream("x").Exp(p.Mean)
		kind := sim.DefineKind[entry](b, "writer", "")
		entries := sim.DefineTable[entry](b, "entries", "")
		sim.Add(kind, sim.Vec{}, entry{x, -1})
		sim.OnStart(kind, func(c *sim.Context, s *entry) {
			entries.Write(c, entry{s.X + float64(len(os.Getenv("DIARY_EDIT"))), s.Point})
			if x < p.Mean/4 {
				panic("too small")
			}
		})
		b.Results(func(*sim.Final) (map[string]any, error) { return map[string]any{"x": x}, nil })
		return nil
	})
}

func diarySweep(t *testing.T, section string, set ...string) *Sweep {
	t.Helper()
	return diceSweep(t, "on_error: skip, keep_tables: [entries], "+section, append(set, "model=diary")...)
}

// wantTablesOfRuns checks that the data set in out has exactly the successful runs of runs.parquet.
func wantTablesOfRuns(t *testing.T, out string) {
	t.Helper()
	runs, err := parquet.ReadFile[struct {
		Point       int     `parquet:"point,optional"`
		Replication int     `parquet:"replication,optional"`
		Error       string  `parquet:"error,optional"`
		X           float64 `parquet:"x,optional"`
	}](filepath.Join(out, runsFile))
	check(t, err)
	type entry struct {
		X     float64 `parquet:"x"`
		Point int64   `parquet:"point_2"`
	}
	succeeded := 0
	for _, run := range runs {
		if run.Error != "" {
			continue
		}
		succeeded++
		key := dataset.Key("tables/entries", run.Point, run.Replication)
		got, err := parquet.ReadFile[entry](filepath.Join(out, key))
		if want := []entry{{run.X, -1}}; err != nil || !slices.Equal(got, want) {
			t.Errorf("%s has %v (%v), want %v", key, got, err, want)
		}
	}
	if got := dataset.Keys(out); len(got) != succeeded || succeeded == 0 {
		t.Errorf("got the files %q for %d successful runs", got, succeeded)
	}
}

//simnode:race
func TestTablesAreTheSameFromParts(t *testing.T) {
	// The parts perform more runs than count.
	s, want := diarySweep(t, "until: {output: x, relative: 0.9}, fewest: 8, round: 2"), t.TempDir()
	ran(t, s, Options{Out: want})
	places := []string{t.TempDir(), "file://" + t.TempDir()}
	for i, place := range places {
		ran(t, s, Options{Out: place, Part: Part{i, 2}, Workers: 1})
	}
	parts, err := FindParts(t.Context(), places, testModels())
	check(t, err)
	defer parts.Close()
	for _, scheme := range []string{"", "file://"} {
		out := t.TempDir()
		var last Progress
		_, err = parts.Merge(t.Context(), Options{Out: scheme + out, Progress: func(p Progress) { last = p }})
		check(t, err)
		if last.Reused != last.Done {
			t.Errorf("the merge repeats runs: %+v", last)
		}
		wantTablesOfRuns(t, out)
		sameResults(t, "merged", out, want)
		for _, key := range dataset.Keys(want) {
			if !bytes.Equal(content(t, out, key), content(t, want, key)) {
				t.Errorf("%s differs", key)
			}
		}
	}
}

func TestTablesFollowTheRunsThatCount(t *testing.T) {
	for _, scheme := range tier.Pick([]string{""}, []string{"", "file://"}) {
		out := t.TempDir()
		o := Options{Out: scheme + out, Workers: 1}
		const section = "replications: 6, common: true, vary: {params.mean: [2]}"
		step := func(what string, wantNew int, set ...string) {
			t.Helper()
			if _, p := ran(t, diarySweep(t, section, set...), o); p.Done-p.Reused != wantNew {
				t.Errorf("%s in %s: got %d new runs, want %d", what, o.Out, p.Done-p.Reused, wantNew)
			}
			wantTablesOfRuns(t, out)
		}
		without := diarySweep(t, section, "sweep.keep_tables=[]")
		first, _ := ran(t, without, o)
		step("asking for tables", first.Points[0].N)
		own := filepath.Join(out, dataset.Root, "notes.txt")
		check(t, os.WriteFile(own, nil, 0o600))
		step("fewer replications", 0, "sweep.replications=3")

		stored, _ := filepath.Glob(filepath.Join(out, ledgerDir, tablesDir, "*"))
		// A result may be a link to the ledger's file, and must not change with it.
		damage := func(path string, size int) {
			check(t, errors.Join(os.Remove(path), os.WriteFile(path, make([]byte, size), 0o600)))
		}
		check(t, os.Remove(stored[0]))
		damage(stored[1], 9)
		step("lost files", 2)
		damage(stored[0], len(content(t, "", stored[0])))
		if _, err := diarySweep(t, section).Run(t.Context(), o); err == nil || !strings.Contains(err.Error(), "damaged") {
			t.Errorf("got %v, want an error about the damaged file", err)
		}
		step("a damaged file", 1)
		step("another design", 6+first.Failed, "sweep.vary={params.mean: [1, 2]}")

		o.Fresh = true
		ran(t, without, o)
		if len(dataset.Keys(out)) > 0 || exists(out, ledgerDir, tablesDir, "*") || !exists(own) {
			t.Error("a fresh sweep must remove the kept tables, and nothing of the user's")
		}
	}
}

func TestPartialResultsHaveTheirTables(t *testing.T) {
	out := t.TempDir()
	ran(t, diarySweep(t, "replications: 30", "sweep.keep_tables=[]"), Options{Out: out})
	ran(t, diarySweep(t, "replications: 4"), Options{Out: out})
	s, err := diarySweep(t, "replications: 30", "sweep.on_error=stop").Run(t.Context(), Options{Out: out})
	if s == nil || !s.Partial {
		t.Fatalf("got %+v (%v), want partial results", s, err)
	}
	wantTablesOfRuns(t, out)
}

func TestAnUnknownTableIsRefused(t *testing.T) {
	o := Options{Out: t.TempDir(), Workers: 1}
	_, err := loadDice(t, "keep_tables: [entrys]", "model=diary")
	if !errors.As(err, new(scenario.Problems)) || !strings.Contains(err.Error(), `did you mean "entries"`) {
		t.Errorf("got %v, want a hint", err)
	}
	ran(t, diarySweep(t, "replications: 4"), o)
	wantTablesOfRuns(t, o.Out)
}

func TestAFailingDiskIsNoFailedRun(t *testing.T) {
	pool, dir := diarySweep(t, "replications: 30").NewPool(1, 1), t.TempDir()
	defer pool.Close()
	pool.SetTableDir(dir)
	err := pool.Run(t.Context(), 0, []int{0, 1}, func(Row) error { return os.RemoveAll(dir) })
	if err == nil || !strings.Contains(err.Error(), "replication 1 of point 0 has met a fault of the machine") {
		t.Errorf("got %v, want an error that ends the sweep", err)
	}
}
