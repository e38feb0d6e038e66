package scenario

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestASetupIsReusedUntilMoreThanTheSeedChanges(t *testing.T) {
	type row struct {
		Size int `col:"size"`
	}
	type params struct {
		Rows  []row `param:"rows" table:"yes"`
		Extra int   `param:"extra" default:"0"`
	}
	setups := 0
	model := sim.Define(sim.Model{Name: "kept", Version: 1}, func(b *sim.Builder, _ *params) error {
		setups++
		sim.Add(sim.DefineKind[towerState](b, "thing", ""), sim.Vec{}, towerState{})
		b.SetReusable()
		return nil
	})
	dir := t.TempDir()
	write := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	cache := new(TableCache)
	expect := func(what string, wantSetups int, o Options) {
		t.Helper()
		o.Models = []sim.Model{model}
		want, wantAsRun := mustLoadAsRun(t, filepath.Join(dir, "a.yaml"), o)
		setups, o.Cache = 0, cache
		got, gotAsRun := mustLoadAsRun(t, filepath.Join(dir, "a.yaml"), o)
		if setups != wantSetups {
			t.Errorf("%s: %d setups, want %d", what, setups, wantSetups)
		}
		_, gotText := writeAsRun(t, gotAsRun)
		_, wantText := writeAsRun(t, wantAsRun)
		if got.Hash != want.Hash || got.Program.Seed != want.Program.Seed || gotText != wantText {
			t.Errorf("%s: it differs from a new scenario:\n%s\nwant\n%s", what, gotText, wantText)
		}
	}
	write("a.yaml", "model: kept\nseed: 9\nend: 1 s\nparams: {rows: rows.csv}\n")
	write("rows.csv", "size\n1\n")
	expect("the first", 1, Options{Seed: "1"})
	expect("another seed", 0, Options{Seed: "2"})
	expect("the seed of the file", 1, Options{})
	expect("another parameter", 1, Options{Seed: "2", Set: []string{"params.extra=1"}})
	expect("another end", 1, Options{Seed: "2", End: "2 s"})
	expect("the first again", 0, Options{Seed: "3"})
	write("rows.csv", "size\n2\n")
	expect("an edited table", 1, Options{Seed: "3"})
	write("a.yaml", "model: kept\nseed: 9\nend: 3 s\nparams: {rows: rows.csv}\n")
	expect("an edited scenario", 1, Options{Seed: "3"})
	expect("no further edit", 0, Options{Seed: "4"})
}
