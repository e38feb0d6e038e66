package command

import (
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/models/vicsek"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

func birdsFile(t *testing.T, params string) session.Options {
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: vicsek\nend: 2 s\nparams: {" + params + "}\n"})
	return session.Options{File: filepath.Join(dir, "s.yaml"), Models: []sim.Model{vicsek.Model()}}
}

func printed(t *testing.T, p *planJSON) string {
	t.Helper()
	var text strings.Builder
	if err := p.print(&text); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func TestPlanCountsAgentsAndNotBlocks(t *testing.T) {
	r := simnode(t.Context(), "plan", "vicsek", "--set", "params.birds=4000", "--end", "2s", "--sample", "1h", "--nodes", "2")
	if r.code != Done || !strings.Contains(r.stdout, "agents     4,000\n") || strings.Contains(r.stdout, "entities") {
		t.Errorf("exit %d\n%s%s", r.code, r.stdout, r.stderr)
	}
}

func TestPlanEstimatesTheMemoryOfASwarmFromItsSetup(t *testing.T) {
	// With the mapped program, such a run has a peak of 0.32 GB, or of 0.19 GB on each of two nodes.
	outline, err := session.LoadOutline(t.Context(), birdsFile(t, "birds: 3000000, side: 55 km"))
	if err != nil {
		t.Fatal(err)
	}
	r := sampledRun{plan: outline, outline: outlineOf(outline.Program), layouts: layoutsOf(outline, 2, 1)}
	if !r.noteUnstarted(&forecast.Unstarted{Reason: node.ErrSampleTooShort, Share: 1}, 0) {
		t.Fatal("a swarm that is too slow for a sample gets no estimate")
	}
	p := r.describeMemory(0, 1e9)
	one, two := float64(p.Layouts[0].Memory), float64(p.Layouts[1].Memory)
	if p.Agents != 3_000_000 || one < 0.24e9 || one > 0.32e9 || two < 0.13e9 || two > 0.18e9 {
		t.Errorf("%d agents take %g and %g bytes", p.Agents, one, two)
	}
	for room, want := range map[uint64]string{1e9: "use a longer --sample", 0.2e9: "at least 2 nodes"} {
		if text := printed(t, r.describeMemory(0, room)); !strings.Contains(text, want) {
			t.Errorf("want %q in\n%s", want, text)
		}
	}
}

func TestPlanScalesUpWhatTheFirstStartHandlersHaveCreated(t *testing.T) {
	file, _ := probeFile(t, "")
	outline, err := session.LoadOutline(t.Context(), session.Options{File: file, Models: []sim.Model{probe()}})
	if err != nil {
		t.Fatal(err)
	}
	r := sampledRun{plan: outline, outline: outlineOf(outline.Program), layouts: layoutsOf(outline, 8, 1)}
	if r.noteUnstarted(&forecast.Unstarted{Reason: node.ErrSampleTooShort, Share: 1}, 0) {
		t.Error("an endless instant counts as a population")
	}
	r.noteUnstarted(&forecast.Unstarted{Reason: footprint.ErrFull, InStart: true, Share: 0.25, Spawned: 1000}, 1e9)
	p := r.describeMemory(0, 2e9)
	if p.Entities != r.outline.entities+4000 || p.Layouts[0].Memory/1e8 != 40 || p.Layouts[p.Recommended].Nodes != 4 {
		t.Errorf("got\n%s", printed(t, p))
	}
}

func TestNothingOnTheSideCreatesAPopulationThatCannotFit(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the free memory is unknown")
	}
	model := sim.Define(sim.Model{Name: "vast"}, func(b *sim.Builder, _ *struct{}) error {
		k := sim.DefineKind[sim.None](b, "source", "")
		sim.OnStart(k, func(*sim.Context, *sim.None) { t.Error("a handler has run") })
		sim.Add(k, sim.Vec{}, sim.None{})
		b.ExpectAgents(1e12, 1000)
		return nil
	})
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: vast\nend: 1 s\n"})
	o := session.Options{File: filepath.Join(dir, "s.yaml"), Models: []sim.Model{model}}
	r := new(sampledRun)
	if sampler, err := r.setUp(t.Context(), o); sampler != nil || r.tooLarge == nil {
		t.Fatalf("plan takes a sample: %v", err)
	}
	setUp := func() (*sim.Program, error) { return sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, 1) }
	_, ofCheck := replicate.Compare(t.Context(), setUp, nil, nil)
	_, ofFork := node.BeginningOf(t.Context(), r.plan.Program)
	for name, err := range map[string]error{"check": ofCheck, "fork": ofFork} {
		if err == nil || !strings.Contains(err.Error(), "the whole model needs about") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
