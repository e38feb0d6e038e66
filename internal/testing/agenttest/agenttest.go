// Package agenttest has a swarm with every type of column, and compares its files with Swarm.All.
package agenttest

import (
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

type params struct {
	Cells  int  `default:"300" doc:"cells at the start"`
	Broken bool `default:"false" doc:"makes the attribute panic"`
}

type state struct {
	Small   int8
	Short   uint16
	Count   uint32
	Signed  int64
	Bits    uint64
	Flag    bool
	Mass    float32 `unit:"kg"`
	Born    sim.Time
	Home    struct{ X float64 } `unit:"m"`
	Markers [2]int16
}

type (
	cell = swarm.Agent[state]
	turn = swarm.Turn[state]
)

// Columns names the columns of the model's files.
const Columns = "time_s time_ns id kind x_m y_m z_m Small Short Count Signed Bits Flag Mass_kg " +
	"Born_s Home_X_m Markers[0] Markers[1] half"

// Model returns the model "cells", whose agents jump between blocks, divide, change their kind and
// die. Its result "rows" lists the final agents as Read does, without the time.
func Model() sim.Model {
	return sim.Define(sim.Model{Name: "cells", Summary: "every type of column", Version: 1}, setup)
}

func setup(b *sim.Builder, p *params) error {
	b.SetSpace(sim.Space{Kind: sim.Torus, Dims: 3, Periodic: [3]bool{true, true, true},
		Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 100, Z: 100}}})
	b.SetSteps(sim.Second, sim.AllAtOnce)
	b.AllowSpeculation()
	kinds := []swarm.Kind[state]{{Name: "young", Count: p.Cells, Step: live}, {Name: "old, grey", Step: live}}
	half := func(a cell) float64 {
		if p.Broken {
			panic("no half")
		}
		return a.Position.X / 2
	}
	cells, err := swarm.Define(b, swarm.Spec[state]{Name: "cells", Sight: 5, Blocks: 27, Kinds: kinds,
		Attributes: map[string]func(cell) float64{"half": half}})
	b.Results(func(f *sim.Final) (map[string]any, error) {
		var rows []string
		for a := range cells.All(f) {
			s, at := a.State, a.Position
			rows = append(rows, rowOf(a.ID(), kinds[a.Kind()].Name, at.X, at.Y, at.Z, s.Small, s.Short,
				s.Count, s.Signed, s.Bits, s.Flag, s.Mass, float64(s.Born)/1e9, s.Home.X, s.Markers[0],
				s.Markers[1], at.X/2))
		}
		return map[string]any{"rows": strings.Join(rows, "\n")}, nil
	})
	return err
}

func live(t *turn, a *cell) {
	r := t.Rand()
	bits := r.Uint64()
	if bits%16 == 0 {
		bits = math.MaxUint64
	}
	a.State = state{int8(bits), uint16(bits), uint32(bits), int64(bits), bits, bits%3 == 0,
		float32(r.Exp(1)), t.Context().Now(), a.State.Home, [2]int16{int16(bits), int16(t.CountNear())}}
	a.State.Home.X = a.Position.X
	a.Position = a.Position.Plus(sim.Vec{X: r.Normal(0, 20), Y: r.Normal(0, 20), Z: r.Normal(0, 20)})
	switch r.Uint64() % 10 {
	case 0:
		t.Spawn(0, a.Position, a.State)
	case 1:
		t.Become(1)
	case 2:
		t.Remove()
	}
}

func rowOf(values ...any) string {
	var texts []string
	for _, v := range values {
		texts = append(texts, fmt.Sprint(v))
	}
	return strings.Join(texts, "|")
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Scenario writes a scenario of the model with further lines, and returns its path.
func Scenario(t testing.TB, lines string) string {
	path := filepath.Join(t.TempDir(), "cells.yaml")
	check(t, os.WriteFile(path, []byte("model: cells\n"+lines+"\n"), 0o666))
	return path
}

// Want returns the sorted rows that the files of a scenario should have for some times, in seconds.
// It takes them from Swarm.All, in a run that ends at each.
func Want(t testing.TB, file string, seconds ...float64) (rows []string) {
	t.Helper()
	for _, s := range seconds {
		at := sim.Time(sim.FromSeconds(s))
		loaded, err := scenario.Load(file, scenario.Options{Models: []sim.Model{Model()}})
		check(t, err)
		loaded.Program.End = max(at, 1) // the agents are created at time 0
		simulation, err := host.New(loaded.Program)
		check(t, err)
		out, err := simulation.Complete(t.Context(), node.Options{})
		check(t, err)
		results, err := loaded.Program.Results(simulation.Final(out))
		check(t, err)
		for row := range strings.SplitSeq(results["rows"].(string), "\n") {
			rows = append(rows, rowOf(s, int64(at), row))
		}
	}
	slices.Sort(rows)
	return rows
}

// Read returns the sorted rows of all files in the swarm's directory below out, whatever their names.
func Read(t testing.TB, out string) []string {
	t.Helper()
	return ReadTable(t, out, "cells", Columns)
}

// ReadTable is Read for any table, whose files must have the given columns.
func ReadTable(t testing.TB, out, table, columns string) (rows []string) {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(out, "agents", table, "*"))
	check(t, err)
	for _, path := range paths {
		rows = append(rows, readFile(t, path, columns)...)
	}
	slices.Sort(rows)
	return rows
}

func readFile(t testing.TB, path, columns string) (rows []string) {
	t.Helper()
	file, err := os.Open(path)
	check(t, err)
	defer file.Close()
	in := parquet.NewReader(file)
	var names []string
	for _, f := range in.Schema().Fields() {
		names = append(names, f.Name())
	}
	if got := strings.Join(names, " "); got != columns {
		t.Fatalf("%s has the columns %s", path, got)
	}
	read := make([]parquet.Row, in.NumRows())
	for rest := read; len(rest) > 0; {
		n, err := in.ReadRows(rest)
		if rest = rest[n:]; err != io.EOF || len(rest) > 0 {
			check(t, err)
		}
	}
	for _, row := range read {
		var values []any
		for i, v := range row {
			values = append(values, valueOf(v, in.Schema().Fields()[i].Type()))
		}
		rows = append(rows, rowOf(values...))
	}
	return rows
}

func valueOf(v parquet.Value, t parquet.Type) any {
	isUnsigned := strings.HasSuffix(t.String(), ",false)")
	switch kind := v.Kind(); {
	case kind == parquet.Double:
		return v.Double()
	case kind == parquet.Float:
		return v.Float()
	case kind == parquet.Int32 && isUnsigned:
		return v.Uint32()
	case kind == parquet.Int64 && isUnsigned:
		return v.Uint64()
	}
	return v.String()
}

// Compare fails the test unless the files below out have exactly the rows that are wanted.
func Compare(t testing.TB, out string, want []string) {
	t.Helper()
	CompareRows(t, Read(t, out), want)
}

// CompareRows fails the test at the first row that differs.
func CompareRows(t testing.TB, got, want []string) {
	t.Helper()
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			t.Fatalf("%d rows instead of %d; row %d is\n%s, not\n%s", len(got), len(want), i, got[i], want[i])
		}
	}
	if len(got) != len(want) {
		t.Fatalf("%d rows instead of %d", len(got), len(want))
	}
}
