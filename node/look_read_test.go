package node_test

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func TestReadPositionsEqualThoseOfSingleEntities(t *testing.T) {
	compared := 0
	for seed := range uint64(40) {
		p := drawRecipe(seed).program(t)
		s, err := node.NewStepper(t.Context(), p, nil, nil)
		if err != nil || p.Space.Kind == sim.NoSpace {
			continue
		}
		q := &node.ReadQuestion{Kinds: sim.AnyKind, Attributes: []string{"y", "x"}}
		if p.Space.Kind == sim.Earth {
			q.Attributes = []string{"latitude", "longitude"}
		}
		for step := sim.Time(1); step <= 5 && s.Advance(p.End/7*step) == nil; step++ {
			q.Shown = step == 3
			all, err := s.Look(node.Question{Read: q})
			if err != nil {
				t.Fatal(err)
			}
			x := all.Read
			single, err := s.Look(node.Question{Name: x.IDs})
			if err != nil || len(single.Briefs) != len(x.IDs) || !slices.IsSorted(x.IDs) {
				t.Fatalf("seed %d: entities %v: %v", seed, x.IDs, err)
			}
			for i, b := range single.Briefs {
				if compared++; x.Kinds[i] != b.Kind || x.Values[0][i] != b.Position.Y || x.Values[1][i] != b.Position.X {
					t.Fatalf("seed %d: read kind %d at %v, %v, want %+v", seed, x.Kinds[i], x.Values[1][i], x.Values[0][i], b)
				}
			}
		}
	}
	if compared < 1000 {
		t.Errorf("only %d entities were compared", compared)
	}
}
