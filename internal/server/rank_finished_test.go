package server

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/saved/rankwork"
	"github.com/simnode/simnode/sim"
)

// henhouse has one result of the given name, or fails to compute it if the name is empty.
func henhouse(result string) []sim.Model {
	type hen struct{ Eggs int }
	setUp := func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		hens := sim.DefineKind[hen](b, "hen", "")
		lay := sim.DefineEvent[sim.None](b, "lay", sim.Planned)
		laid := sim.DefineCounter(b, "laid", "1", "")
		sim.Handle(hens, lay, func(c *sim.Context, s *hen, _ sim.None) {
			s.Eggs++
			laid.Add(c, 1)
			c.Again(sim.Second)
		})
		for range 4 {
			lay.Init(b, sim.Add(hens, sim.Vec{}, hen{}), 0, sim.None{})
		}
		b.Results(func(f *sim.Final) (map[string]any, error) {
			if result == "" {
				return nil, errors.New("no name")
			}
			eggs := 0
			sim.Each(f, hens, func(_ sim.EntityID, s *hen) { eggs += s.Eggs })
			return map[string]any{result: eggs}, nil
		})
		return nil
	}
	return []sim.Model{sim.Define(sim.Model{Name: "henhouse", Version: 1}, setUp)}
}

func (r *ranked) finalEnding() (end rankwork.Ending) {
	data, err := os.ReadFile(filepath.Join(r.archive, rankwork.EndingsDir, rankwork.Finished))
	if err := errors.Join(err, stored.Unseal(rankwork.EndingHeader, data, &end)); err != nil {
		r.Fatal(err)
	}
	return end
}

const otherBuild = "0123456789abcdef"

// disown makes the finished run that of another build, of a release that recorded no programs.
func (r *ranked) disown() {
	path := filepath.Join(r.archive, rankwork.EndingsDir, rankwork.Finished)
	end := r.finalEnding()
	end.Sample.Others = end.Sample.Builds() // those of the checkpoints
	end.Sample.Build = otherBuild
	end.Sample.Commit = ""
	data, err := stored.Seal(rankwork.EndingHeader, &end)
	programs := filepath.Join(r.archive, "ranks", "programs")
	if err := errors.Join(err, os.WriteFile(path, data, 0o666), os.RemoveAll(programs)); err != nil {
		r.Fatal(err)
	}
}

func TestARankGivesAFinishedRunNewResults(t *testing.T) {
	variant(t)
	r := newRanked(t)
	r.options.File = file(t, "model: henhouse\nend: 10 s\nrecord: {level: statistical, report: false}\n")
	r.options.Pace = ""
	r.options.Models = henhouse("eggs")
	r.start("ab", 2)
	first, err := r.wait("a")
	if _, other := r.wait("b"); err != nil || other != nil {
		t.Fatal(err, other)
	}
	r.disown()
	wantStored := func(result string) {
		t.Helper()
		text, err := os.ReadFile(filepath.Join(r.archive, "results", "summary.json"))
		if !bytes.Contains(text, []byte(result)) {
			t.Fatalf("got %s (%v), want %s", text, err, result)
		}
	}

	r.options.ResumeBuild = otherBuild
	r.options.Models = henhouse("")
	r.start("a", 2)
	if _, err := r.wait("a"); err == nil || !strings.Contains(err.Error(), "keeps its stored results") {
		t.Fatalf("got %v, want the model's fault", err)
	}
	wantStored(`"eggs": 40`)

	r.options.Models = henhouse("dozens")
	r.start("ab", 2)
	for _, name := range []string{"a", "b"} {
		s, err := r.wait(name)
		if err != nil || s.Digest != first.Digest || !bytes.Contains(s.Results, []byte("dozens")) {
			t.Fatalf("rank %s: got %+v (%v)", name, s, err)
		}
	}
	wantStored(`"dozens": 40`)
	end := r.finalEnding()
	if by := end.Sample.ResultsBy; by == nil || !end.Sample.HasOwnResults() || end.Sample.IsOwn() {
		t.Errorf("the results are by %+v, and the events by %+v", by, end.Sample)
	}
}
