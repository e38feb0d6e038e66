package e2e

import (
	"bytes"
	"cmp"
	"errors"
	"iter"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

type entry struct {
	Text   string       `col:"text" size:"12"`
	Number int16        `col:"number"`
	Share  float64      `col:"share" unit:"m"`
	About  sim.EntityID `col:"about"`
}

type diary struct{ Entries []sim.Row[entry] }

// diaries returns a program whose entities make random entries. They go to the table "written" at
// once, and to the table "final" from the states, after edit has seen them.
func diaries(t *testing.T, seed uint64, edit func(rows []sim.Row[entry])) *sim.Program {
	texts := []string{"", "plain", "a,b", `"`, "=1+1", " x", "two\nlines", "Yrjönkatu"}
	model := sim.Define(sim.Model{Name: "diaries"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		b.NameEntities(func(id sim.EntityID) string { return texts[int(id)%len(texts)] })
		kind := sim.DefineKind[diary](b, "diary", "")
		written := sim.DefineTable[entry](b, "written", "")
		final := sim.DefineFinalTable(b, "final", "", func(f *sim.Final) iter.Seq[[]sim.Row[entry]] {
			var rows []sim.Row[entry]
			sim.Each(f, kind, func(_ sim.EntityID, s *diary) { rows = append(rows, s.Entries...) })
			slices.SortStableFunc(rows, func(a, b sim.Row[entry]) int { return cmp.Compare(a.Time, b.Time) })
			edit(rows)
			return slices.Chunk(rows, 1<<(seed%13))
		})
		write := sim.DefineEvent[sim.None](b, "write", sim.Planned)
		sim.OnStart(kind, func(c *sim.Context, _ *diary) { write.Schedule(c, sim.Second, sim.None{}) })
		sim.Handle(kind, write, func(c *sim.Context, s *diary, _ sim.None) {
			r := c.Rand()
			e := entry{texts[r.IntN(int64(len(texts)))], int16(r.IntN(5) - 2), float64(r.IntN(3)) / 3, sim.EntityID(r.IntN(9))}
			s.Entries = append(s.Entries, sim.Row[entry]{Time: c.Now(), Entity: c.Self(), Row: e})
			written.Write(c, e)
			if final.IsWatched(c) {
				final.Announce(c, e)
			}
			c.Again(sim.Second.Mul(int64(1 + r.IntN(3))))
		})
		for i := range 60 {
			sim.Add(kind, sim.Vec{X: float64(i)}, diary{})
		}
		return nil
	})
	space := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 60, Y: 1}}}
	p, err := sim.NewProgram(model, model.NewParams(), space, seed, sim.Time(100*sim.Second))
	if err != nil {
		t.Fatal(err)
	}
	p.WarmUp = sim.Time(sim.Second.Mul(int64(seed % 3 * 10)))
	return p
}

func openDiaries(t *testing.T, p *sim.Program, resumable bool) (s *host.Simulation, dir string) {
	o := record.Options{Level: record.Statistical, CSV: true, Parquet: true, Dir: t.TempDir(), Resumable: resumable}
	s, err := host.Open(p, o, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	return s, o.Dir
}

func expectEqualTables(t *testing.T, r *record.Recorder, dir string) {
	t.Helper()
	for _, ext := range []string{".csv", ".parquet"} {
		want, err := os.ReadFile(filepath.Join(dir, "written"+ext))
		got, err2 := os.ReadFile(filepath.Join(dir, "final"+ext))
		if err := cmp.Or(err, err2); err != nil || !bytes.Equal(got, want) {
			t.Errorf("final%s differs from the table that was written: %v", ext, err)
		}
	}
	if got, want := r.Stats(1), r.Stats(0); got.Count != want.Count || !slices.Equal(got.Bins, want.Bins) || got.Count == 0 {
		t.Errorf("got the statistics %v, want %v", got, want)
	}
}

//simnode:race
func TestFinalTableEqualsOneThatIsWritten(t *testing.T) {
	for seed, end := tier.Seeds(13); seed < end; seed++ {
		s, dir := openDiaries(t, diaries(t, seed, func([]sim.Row[entry]) {}), seed%2 == 0)
		s.Recorder.SetWorkers(t.Context(), 1+int(seed%4))
		if _, err := s.Complete(t.Context(), node.Options{Regions: 1 + int(seed%3)}); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		expectEqualTables(t, s.Recorder, dir)
	}
}

func TestAnnouncedRowsReachOnlyParticipants(t *testing.T) {
	p := diaries(t, 1, func([]sim.Row[entry]) {})
	p.Journal = p.Journal.Open(0)
	p.Journal.Extend(nil, p.End)
	s, dir := openDiaries(t, p, true)
	stepped, err := s.InSteps(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := stepped.Run(p.End, nil); err != nil {
		t.Fatal(err)
	}
	if got, want := s.Recorder.Recent(1, 0), s.Recorder.Recent(0, 0); !reflect.DeepEqual(got, want) || len(got.Times) == 0 {
		t.Errorf("got %d announced rows, want the %d that were written", len(got.Times), len(want.Times))
	}
	if _, err := stepped.Finish(); err != nil {
		t.Fatal(err)
	}
	expectEqualTables(t, s.Recorder, dir)
}

func TestBadFinalRowsFailTheRunAndLeaveNoFile(t *testing.T) {
	for want, edit := range map[string]func(rows []sim.Row[entry]){
		"in order":        func(rows []sim.Row[entry]) { rows[900].Time = 0 },
		"before 1m40s":    func(rows []sim.Row[entry]) { rows[len(rows)-1].Time = sim.Time(100 * sim.Second) },
		"not valid UTF-8": func(rows []sim.Row[entry]) { rows[900].Row.Text = "\xff" },
		"holds 12 bytes":  func(rows []sim.Row[entry]) { rows[900].Row.Text = "thirteen byte" },
		"panic: oops":     func([]sim.Row[entry]) { panic("oops") },
	} {
		s, dir := openDiaries(t, diaries(t, 7, edit), false)
		_, err := s.Complete(t.Context(), node.Options{Regions: 1})
		if !errors.As(err, new(*record.RowsError)) || !strings.Contains(err.Error(), want) {
			t.Errorf("got the error %v, want one with %q", err, want)
		}
		left, _ := filepath.Glob(filepath.Join(dir, "final*"))
		if len(left) > 0 || !slices.Contains(s.Recorder.Outputs(), "written.csv") {
			t.Errorf("%s: the files %v are left, and %v are complete", want, left, s.Recorder.Outputs())
		}
	}
}
