package session

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// blocksOnNodes returns the options of a saved run on two nodes, whose few entities have states of
// more than the given bytes together. It counts the model's setups.
func blocksOnNodes(t *testing.T, bytes int, setups *int) Options {
	type state struct{ Words [512]uint64 }
	m := sim.Define(sim.Model{Name: "blocks", Version: 1}, func(b *sim.Builder, _ *struct{}) error {
		*setups++
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		k := sim.DefineKind[state](b, "block", "")
		for range bytes/4096 + 1 {
			sim.Add(k, sim.Vec{}, state{})
		}
		return nil
	})
	dir := t.TempDir()
	o := Options{
		Models: []sim.Model{m}, File: filepath.Join(dir, "s.yaml"), Data: filepath.Join(dir, "data"), Out: filepath.Join(dir, "out"), Nodes: 2,
	}
	if err := os.WriteFile(o.File, []byte("model: blocks\nend: 1 s\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return o
}

// openedPlan returns the plan with which a run would start.
func openedPlan(t *testing.T, o Options) *plan.Plan {
	t.Helper()
	o.Notify = func(string) {}
	w := &workspace{Options: o}
	defer w.close()
	if err := w.open(t.Context()); err != nil {
		t.Fatal(err)
	}
	return w.plan
}

func TestNodesTakeNoSampleOfFewButLargeEntities(t *testing.T) {
	setups := 0
	p := openedPlan(t, blocksOnNodes(t, spotcheck.MaxBytes, &setups))
	note, err := p.SpotCheckOn(t.Context(), 2, &spotcheck.Sample{Build: "other"}, false)
	if err != nil || !strings.Contains(note, "has no sample") || p.Brief().Note != note {
		t.Errorf("after another program: %q, %v", note, err)
	}
	if setups != 1 || !p.Program.IsPartial() || !p.Sample().IsOwn() {
		t.Errorf("%d setups, partial %t, sample %+v", setups, p.Program.IsPartial(), p.Sample())
	}
}

func TestAnOutlineRepeatsASampleThatFits(t *testing.T) {
	p := openedPlan(t, blocksOnNodes(t, plan.OutlineBytes, new(int)))
	other := &spotcheck.Sample{Build: "other"}
	other.Start = spotcheck.Start{End: p.Program.End, At: 1, Digest: 1}
	if note, err := p.SpotCheckOn(t.Context(), 2, other, false); !usage.Is(err) {
		t.Errorf("another digest gives %q, %v", note, err)
	}
}

func TestAResumeOnNodesAndItsViewSetUpOutlines(t *testing.T) {
	first := blocksOnNodes(t, plan.OutlineBytes, new(int))
	openedPlan(t, first)
	for _, c := range []struct {
		Options
		nodes int
	}{{Options{}, 2}, {Options{Nodes: 3, Regions: 3, End: "2s"}, 3}, {Options{Regions: 2}, 0}} {
		c.Models, c.Data = first.Models, first.Data
		p := openedPlan(t, c.Options)
		if p.Spec.Nodes != c.nodes || p.Program.IsPartial() != (c.nodes > 0) {
			t.Errorf("for %d nodes: %d, partial %t", c.nodes, p.Spec.Nodes, p.Program.IsPartial())
		}
		source := sourceOf(p, c.Models)
		if described, _, err := source.Outline(); err != nil || !described.IsPartial() {
			t.Error("the view has no outline: ", err)
		}
		if replayed, err := source.Setup(); err != nil || replayed.IsPartial() {
			t.Error("a replay lacks states: ", err)
		}
	}
}

func TestAnOutputDirectoryIsRunAgainWithAllStates(t *testing.T) {
	ctx, o := t.Context(), blocksOnNodes(t, plan.OutlineBytes, new(int))
	o.Data, o.Nodes = "", 0
	if _, err := Start(ctx, o).Wait(ctx); err != nil {
		t.Fatal(err)
	}
	j, err := (&Stored{Models: o.Models, Notify: func(string) {}}).open(ctx, o.Out)
	if err != nil {
		t.Fatal(err)
	}
	j.close()
}
