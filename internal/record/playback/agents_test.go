package playback

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestTheRecordedAnglesOfAgentsAreCyclic(t *testing.T) {
	var f File
	f.Limits = sim.Limits{Lookahead: sim.Second, Range: 1}
	for _, name := range []string{"birds", "fish"} {
		f.Kinds = append(f.Kinds, kind{Name: name, Units: map[string]string{"heading": "deg"},
			Agents: &heldAgents{Kinds: []string{"young " + name}, Attributes: []string{"Heading"}}})
	}
	space := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 9, Y: 9}}}
	p, err := sim.NewProgram(sim.Define(sim.Model{Name: "m"}, f.setUp), new(sim.None), space, 1, sim.Time(sim.Second))
	if err != nil {
		t.Fatal(err)
	}
	for i, k := range p.Kinds {
		if m := p.Legend(uint16(i)).Meanings["Heading"]; m.Unit != "deg" || m.Turn != 360 {
			t.Errorf("the heading of %s means %+v", k.Name, m)
		}
	}
}
