package e2e

import (
	"reflect"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

type head struct{ Steps int32 }

// whole is what the type that is made at run time equals.
type whole struct {
	Head  head
	Trail []float64
}

// walkers returns a model whose entities walk, grow a slice and spawn. With late, its kind is
// declared by a type that is made at run time.
func walkers(late bool) sim.Model {
	return sim.Define(sim.Model{Name: "walkers"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 100}}})
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Speed: 10})
		step := sim.DefineEvent[sim.None](b, "step", sim.Planned)
		var add func(at sim.Vec, x float64)
		var spawn func(c *sim.Context, x float64)
		walk := func(c *sim.Context, s *whole) {
			s.Trail = append(s.Trail, c.Rand().Float64())
			c.Publish(sim.Motion{Start: c.Now(), Stop: sim.Never, From: c.Position(), Vel: c.Rand().Direction().Times(9)})
			if s.Head.Steps++; s.Head.Steps == 20 {
				spawn(c, s.Trail[0])
			}
			step.Schedule(c, sim.Second, sim.None{})
		}
		if late {
			k := sim.DefineKindOf[head](b, "walker", "", reflect.StructOf(reflect.VisibleFields(reflect.TypeFor[whole]())))
			all := func(s *head) *whole { return (*whole)(unsafe.Pointer(s)) }
			sim.OnStart(k, func(c *sim.Context, s *head) { walk(c, all(s)) })
			sim.Handle(k, step, func(c *sim.Context, s *head, _ sim.None) { walk(c, all(s)) })
			add = func(at sim.Vec, x float64) { sim.AddWith(k, at, func(s *head) { all(s).Trail = []float64{x} }) }
			spawn = func(c *sim.Context, x float64) {
				sim.SpawnWith(c, k, c.Position(), func(s *head) { all(s).Trail = []float64{x} })
			}
		} else {
			k := sim.DefineKind[whole](b, "walker", "")
			sim.OnStart(k, walk)
			sim.Handle(k, step, func(c *sim.Context, s *whole, _ sim.None) { walk(c, s) })
			add = func(at sim.Vec, x float64) { sim.Add(k, at, whole{Trail: []float64{x}}) }
			spawn = func(c *sim.Context, x float64) { sim.Spawn(c, k, c.Position(), whole{Trail: []float64{x}}) }
		}
		for i := range 300 {
			add(sim.Vec{X: float64(i % 100), Y: float64(i / 3)}, float64(i))
		}
		return nil
	})
}

func TestAKindOfALateTypeRunsLikeOneOfTheSameGoType(t *testing.T) {
	digest := func(late bool, regions int) any {
		m := walkers(late)
		p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, sim.Time(50*sim.Second))
		if err != nil {
			t.Fatal(err)
		}
		out, err := node.Run(t.Context(), p, node.Options{Regions: regions, Workers: 1})
		if err != nil {
			t.Fatal(err)
		}
		return out.Digest
	}
	if want := digest(false, 1); digest(true, 1) != want || digest(true, 4) != want {
		t.Error("the digests differ")
	}
}
