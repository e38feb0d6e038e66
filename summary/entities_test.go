package summary

import (
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func TestACrowdOfEntitiesIsDrawnLikeASwarm(t *testing.T) {
	type person struct{ Group int8 }
	for people, want := range map[int]string{
		10:     "",
		400:    "All 400 agents",
		30_000: "of the 30,000 agents",
	} {
		m := sim.Define(sim.Model{Name: "town"}, func(b *sim.Builder, _ *struct{}) error {
			b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 200, Y: 200}}})
			b.SetLimits(sim.Limits{Lookahead: sim.Second})
			kind := sim.DefineKind[person](b, "person", "")
			sim.Draw(kind, sim.Style[person]{Colour: "Group"})
			for i := range people {
				sim.Add(kind, sim.Vec{X: float64(i % 200), Y: float64(i / 200)}, person{int8(i % 2)})
			}
			return nil
		})
		var pictures []string
		for _, regions := range []int{1, 3} {
			p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, sim.Time(sim.Second))
			if err != nil {
				t.Fatal(err)
			}
			out, err := node.Run(t.Context(), p, node.Options{Regions: regions})
			if err != nil {
				t.Fatal(err)
			}
			maps, err := entityMaps(out.Final(nil))
			if err != nil || (len(maps) == 0) != (want == "") {
				t.Fatalf("%d people have %d maps: %v", people, len(maps), err)
			}
			for _, m := range maps {
				if !strings.Contains(m.Caption, want) || !strings.Contains(string(m.SVG), "colour: Group") {
					t.Errorf("the map of %d people lacks their colours, or says %q", people, m.Caption)
				}
				pictures = append(pictures, string(m.SVG))
			}
		}
		if len(slices.Compact(pictures)) > 1 {
			t.Errorf("the map of %d people depends on the regions", people)
		}
	}
}
