package e2e

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// farm returns a model whose hens lay an egg each minute. finish declares its results.
func farm(finish func(b *sim.Builder, eggs func(*sim.Final) int)) sim.Model {
	type hen struct{ Eggs int }
	return sim.Define(sim.Model{Name: "farm", Version: 1}, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		hens := sim.DefineKind[hen](b, "hen", "")
		lay := sim.DefineEvent[sim.None](b, "lay", sim.Planned)
		laid := sim.DefineCounter(b, "laid", "1", "")
		sim.Handle(hens, lay, func(c *sim.Context, s *hen, _ sim.None) {
			s.Eggs++
			laid.Add(c, 1)
			c.Again(sim.Minute)
		})
		lay.Init(b, sim.Add(hens, sim.Vec{}, hen{}), 0, sim.None{})
		finish(b, func(f *sim.Final) (eggs int) {
			sim.Each(f, hens, func(_ sim.EntityID, s *hen) { eggs += s.Eggs })
			return eggs
		})
		return nil
	})
}

// counting gives a farm one result and one file, which have the same name.
func counting(name string) sim.Model {
	return farm(func(b *sim.Builder, eggs func(*sim.Final) int) {
		b.Results(func(f *sim.Final) (map[string]any, error) { return map[string]any{name: eggs(f)}, nil })
		b.File(name+".csv", func(_ *sim.Final, w io.Writer) error {
			_, err := io.WriteString(w, name)
			return err
		})
	})
}

// project is a folder with a scenario, a run directory and an output directory.
type project struct {
	*testing.T
	dir string
}

func newProject(t *testing.T) project {
	t.Parallel()
	p := project{t, filepath.Join(t.TempDir(), "first")}
	check(t, os.Mkdir(p.dir, 0o777))
	const text = "model: farm\nend: 1 h\nrecord: {level: statistical, report: false}\n"
	check(t, os.WriteFile(p.path("s.yaml"), []byte(text), 0o666))
	_, err := p.run(counting("eggs"), session.Options{File: p.path("s.yaml"), Out: p.path("out/s")})
	check(t, err)
	return p
}

func (p project) path(name string) string { return filepath.Join(p.dir, name) }

func (p project) run(m sim.Model, o session.Options) (*summary.Summary, error) {
	o.Models = []sim.Model{m}
	o.Data = p.path("data")
	return session.Start(p.Context(), o).Wait(p.Context())
}

func (p project) read(name string) string {
	data, _ := os.ReadFile(p.path(name))
	return string(data)
}

// disown makes the finished run that of another build.
func (p project) disown() {
	const header = "simnode run, end, sha256 "
	var end map[string]any
	check(p.T, stored.Unseal(header, []byte(p.read("data/end")), &end))
	sample := end["sample"].(map[string]any)
	sample["build"] = "other"
	delete(sample, "commit")
	data, err := stored.Seal(header, end)
	check(p.T, errors.Join(err, os.WriteFile(p.path("data/end"), data, 0o666)))
}

func wantResult(t *testing.T, s *summary.Summary, err error, want string) {
	t.Helper()
	check(t, err)
	if got := bytes.Join(bytes.Fields(s.Results), nil); string(got) != want {
		t.Fatalf("got the results %s, want %s", got, want)
	}
}

func TestAFinishedRunGetsNewResultsAndKeepsThemIfThoseFail(t *testing.T) {
	p := newProject(t)
	p.disown()
	before, series := p.read("out/s/summary.json"), p.read("out/s/series.csv")
	broken := farm(func(b *sim.Builder, _ func(*sim.Final) int) {
		b.File("late.csv", func(*sim.Final, io.Writer) error { panic("a fault") })
	})
	_, err := p.run(broken, session.Options{})
	if err == nil || !strings.Contains(err.Error(), "keeps its stored results") {
		t.Fatalf("got %v, want the model's fault", err)
	}
	if p.read("out/s/summary.json") != before || p.read("out/s/eggs.csv") != "eggs" {
		t.Fatal("the stored results have changed")
	}

	for range 2 {
		s, err := p.run(counting("most"), session.Options{})
		wantResult(t, s, err, `{"most":60}`)
		note := "(build " + version.Build() + ") has computed only the results"
		if !strings.Contains(before, s.Digest) || !strings.Contains(strings.Join(s.Warnings, ""), note) {
			t.Errorf("got digest %s and the warnings %q after %s", s.Digest, s.Warnings, before)
		}
	}
	if !strings.Contains(p.read("out/s/summary.json"), `"most": 60`) {
		t.Error("summary.json lacks the new result")
	}
	if p.read("out/s/most.csv") != "most" || p.read("out/s/eggs.csv") != "" {
		t.Error("the model's files are not those of the new program")
	}
	if series == "" || p.read("out/s/series.csv") != series {
		t.Error("the recorded series have changed")
	}
	s, err := p.run(counting("most"), session.Options{End: "2 h"})
	wantResult(t, s, err, `{"most":120}`)
}

func TestAMovedOrCopiedProjectUsesItsOwnOutput(t *testing.T) {
	first := newProject(t)
	before := first.read("out/s/summary.json")
	second := project{t, first.path("../deeper/second")}
	check(t, os.CopyFS(second.dir, os.DirFS(first.dir)))
	s, err := second.run(counting("eggs"), session.Options{End: "2 h"})
	wantResult(t, s, err, `{"eggs":120}`)

	third := project{t, first.path("../third")}
	check(t, os.Rename(second.dir, third.dir))
	s, err = third.run(counting("eggs"), session.Options{End: "3 h"})
	wantResult(t, s, err, `{"eggs":180}`)
	if !strings.Contains(third.read("out/s/summary.json"), `"eggs": 180`) {
		t.Error("the moved project lacks its results")
	}

	bare := project{t, first.path("../bare")}
	check(t, os.CopyFS(bare.path("data"), os.DirFS(first.path("data"))))
	_, err = bare.run(counting("eggs"), session.Options{End: "2 h"})
	if !usage.Is(err) || !strings.Contains(err.Error(), "--out") {
		t.Errorf("a copy without results: got %v, want a refusal", err)
	}
	s, err = bare.run(counting("eggs"), session.Options{End: "2 h", Out: bare.path("own")})
	wantResult(t, s, err, `{"eggs":120}`)
	if first.read("out/s/summary.json") != before {
		t.Error("a copy has written into the results of the original")
	}
}
