package scenario

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

func TestMistakesInAModelsSpaceNameTheModel(t *testing.T) {
	path := filepath.Join(writeFiles(t, map[string]string{"s.yaml": "model: m\nend: 1 s\n"}), "s.yaml")
	square := sim.Box{Max: sim.Vec{X: 10, Y: 10}}
	const invalid = "model: model m uses an invalid space: "
	for space, want := range map[sim.Space]string{
		{Kind: sim.Earth}:                                              "",
		{Kind: sim.Earth, Dims: 3}:                                     "",
		{Kind: sim.Earth, Bounds: square}:                              "",
		{Kind: sim.Earth, Dims: 2}:                                     invalid + "dims",
		{Kind: sim.Earth, Bounds: sim.Box{Max: sim.Vec{X: 360, Y: 1}}}: invalid + "bounds.x",
		{Kind: sim.Plane, Bounds: square}:                              invalid + "dims",
		{Kind: sim.Plane, Dims: 3, Bounds: square}:                     invalid + "bounds.z",
		{Kind: sim.Torus, Dims: 2, Bounds: square}:                     invalid + "periodic",
		{Kind: 9}:                 invalid + "kind",
		{Dims: 2, Bounds: square}: "call SetSpace",
		{Kind: sim.Torus, Dims: 2, Bounds: square, Periodic: [3]bool{true}}: "model: in the space that model m sets, range",
	} {
		for _, computes := range []bool{false, true} {
			m := sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, _ *struct{}) error {
				b.SetSpace(space)
				b.SetLimits(sim.Limits{Range: 6})
				if _, err := spatial.New(b.Space()); err != nil && computes {
					return err
				}
				sim.Add(sim.DefineKind[sim.None](b, "buoy", ""), sim.Vec{}, sim.None{})
				return nil
			})
			_, err := Load(path, Options{Models: []sim.Model{m}})
			if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("%+v, with spatial.New %t: %v, want %q", space, computes, err, want)
			}
		}
	}
}
