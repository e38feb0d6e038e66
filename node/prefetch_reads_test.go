package node

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

// Entities pass on events with any index, and are sometimes removed while events are on their way.
func TestExpectedReadsChangeNoResult(t *testing.T) {
	type lookup struct{ Hops, Index int32 }
	digest := func(hint bool, regions int) uint64 {
		model := sim.Define(sim.Model{Name: "reads"}, func(b *sim.Builder, _ *struct{}) error {
			b.SetLimits(sim.Limits{Lookahead: sim.Second})
			kind := sim.DefineKind[int32](b, "reader", "")
			read := sim.DefineEvent[lookup](b, "read", sim.State)
			start := sim.DefineEvent[sim.None](b, "start", sim.State)
			pass := func(c *sim.Context, s *int32, l lookup) {
				*s += l.Hops
				to := sim.EntityID(1 + c.Rand().IntN(pipelineFrom))
				index := int32(c.Rand().IntN(1<<32) - 1<<31)
				read.Send(c, to, sim.Second+c.Rand().ExpDuration(sim.Second), lookup{l.Hops + 1, index})
				if c.Rand().IntN(20) == 0 {
					c.Remove()
				}
			}
			sim.Handle(kind, read, pass)
			sim.Handle(kind, start, func(c *sim.Context, s *int32, _ sim.None) { pass(c, s, lookup{}) })
			sim.OnStart(kind, func(c *sim.Context, _ *int32) { start.Schedule(c, sim.Second, sim.None{}) })
			if hint {
				for _, table := range [][]int64{nil, make([]int64, 10)} {
					sim.ExpectRead(b, read, table, func(l *lookup) *int32 { return &l.Index })
				}
			}
			for range pipelineFrom {
				sim.Add(kind, sim.Vec{}, 0)
			}
			return nil
		})
		p, err := sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, sim.Time(20*sim.Second))
		if err != nil {
			t.Fatal(err)
		}
		out, err := Run(t.Context(), p, Options{Regions: regions, Workers: 1})
		if err != nil {
			t.Fatal(err)
		}
		return out.Digest
	}
	want := digest(false, 1)
	for _, regions := range []int{1, 3} {
		if got := digest(true, regions); got != want {
			t.Errorf("in %d regions, the digest is %x with the hint, and %x without", regions, got, want)
		}
	}
}
