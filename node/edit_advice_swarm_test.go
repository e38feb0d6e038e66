package node_test

import (
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// sea declares a swarm whose agents have the state S.
func sea[S any](blocks int) part {
	return func(b *sim.Builder) {
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 10, Y: 10}}})
		b.SetSteps(4*sim.Second, sim.AllAtOnce)
		cured(1)(b) // its events let a checkpoint fall between the steps
		spec := swarm.Spec[S]{Name: "sea", Sight: 1, Blocks: blocks}
		spec.Kinds = []swarm.Kind[S]{{Name: "fish", Count: 9}}
		if _, err := swarm.Define(b, spec); err != nil {
			panic(err)
		}
	}
}

func adviceOnSwarms() []advised {
	type (
		fish    struct{ Shape, Sum float64 }
		shorter struct{ Sum float64 }
		homing  struct{ Home sim.Vec }
		tagged  struct {
			Shape float64 `default:"2"`
			Sum   float64
			Home  sim.Vec `default:""`
		}
	)
	convert := func(b *sim.Builder) { sim.Convert(b, "kind sea", "sum", func(fish, *shorter) {}) }
	return []advised{
		{advice: "field Shape of swarm sea is new and would start from zero, since OnStart, Start",
			was: sea[shorter](0), now: sea[fish](0), remedies: []part{sea[tagged](0)}},
		{advice: "field Home of swarm sea has new parts that would start from zero: tag it `default:\"\"` if",
			was: sea[sim.None](0), now: sea[homing](0), remedies: []part{sea[struct {
				Home sim.Vec `default:""`
			}](0)}},
		{advice: "sim.Convert cannot convert the agents of swarm sea",
			was: sea[fish](0), now: parts(sea[shorter](0), convert),
			remedies: []part{parts(sea[shorter](0), dropped("field Shape of swarm sea"))}},
		{advice: "swarm sea was stored with other sights, claims or Spec.Blocks",
			was: sea[fish](0), now: sea[fish](swarm.Dividing), remedies: []part{sea[fish](0)}},
	}
}
