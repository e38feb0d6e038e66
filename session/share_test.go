package session

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/sim"
)

func TestAShareMustRepeatTheSetupOfItsOutline(t *testing.T) {
	file := filepath.Join(t.TempDir(), "s.yaml")
	if err := os.WriteFile(file, []byte("model: m\nend: 1 s\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	var last byte
	m := sim.Define(sim.Model{Name: "m", Version: 1}, func(b *sim.Builder, _ *struct{}) error {
		k := sim.DefineKind[[1024]byte](b, "k", "")
		sim.OnStart(k, func(*sim.Context, *[1024]byte) {})
		for range plan.OutlineBytes / 1024 {
			sim.Add(k, sim.Vec{}, [1024]byte{})
		}
		sim.Add(k, sim.Vec{}, [1024]byte{last})
		return nil
	})
	p, err := PackOutline(t.Context(), Options{File: file, Models: []sim.Model{m}})
	if err != nil {
		t.Fatal(err)
	}
	few := func(id sim.EntityID, _ uintptr) bool { return id < 10 }
	if err := p.SetUpShare(t.Context(), few); err != nil {
		t.Fatal(err)
	}
	last++
	if err := p.SetUpShare(t.Context(), few); err == nil ||
		!strings.Contains(err.Error(), "a second setup produced different states") {
		t.Errorf("with a change in a state that is left out: %v", err)
	}
}

func TestTheFirstSetupOfAMemberHasItsShare(t *testing.T) {
	o, dir := blocksOnNodes(t, plan.OutlineBytes, new(int)), t.TempDir()
	parent, err := PackOutline(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if err := parent.WriteRegions(t.Context(), dir, 2, sim.Team{}); err != nil {
		t.Fatal(err)
	}
	last := sim.EntityID(len(parent.Program.EntityKind))
	for name, c := range map[string]struct {
		job               control.Job
		hasFirst, hasLast bool
	}{
		"the parent's regions": {control.Job{Owner: []int{0, 1}}, false, true},
		"other regions":        {control.Job{Owner: []int{0, 0, 1}}, true, true},
	} {
		p, err := plan.Unpacker{}.UnpackFor(plan.Member{Job: &c.job, Index: 1, RegionsIn: dir}, parent.Bundle, o.Models)
		if err != nil {
			t.Fatal(err)
		}
		if p.Program.HasState(1) != c.hasFirst || p.Program.HasState(last) != c.hasLast {
			t.Errorf("%s: first state %t, last %t", name, p.Program.HasState(1), p.Program.HasState(last))
		}
	}
}
