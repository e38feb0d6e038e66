package node_test

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func TestAWarningOfALateCallSurvivesACheckpoint(t *testing.T) {
	program := func() *sim.Program {
		return steppedProgram(t, 4, func(b *sim.Builder) {
			k := sim.DefineKind[int](b, "clerk", "")
			sim.Add(k, sim.Vec{}, 0)
			sim.OnPhase(k, sim.DefinePhase(b, "act"), func(c *sim.Context, _ *int) {
				if c.Step() == 1 {
					b.Stream("noise")
				}
			})
		})
	}
	first, err := node.NewStepper(t.Context(), program(), nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	const cut = sim.Time(3 * sim.Second)
	for now, _ := first.Now(); now < cut; now, _ = first.Now() {
		if _, err := first.Run(cut, nil); err != nil {
			t.Fatal(err)
		}
	}
	image, err := first.Image()
	if err != nil {
		t.Fatal(err)
	}
	out, err := node.Run(t.Context(), program(), node.Options{Restore: image.Restore()})
	if err != nil || len(out.Warnings) != 1 || !strings.Contains(out.Warnings[0], "Builder.Stream") {
		t.Errorf("got %+v and %v", out, err)
	}
}
