package node

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/sim"
)

//simnode:race
func TestAStepperIsPreemptedAfterALateStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s *Stepper
		m := sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, _ *struct{}) error {
			k := sim.DefineKind[int](b, "k", "")
			sim.OnStart(k, func(*sim.Context, *int) {
				if time.Sleep(preemptAfter + 1); s.r.events == 1 {
					s.r.sliceEnd.Store(singleRegionBudget) // as a worker does that starts only now
				}
			})
			for range 10 {
				sim.Add(k, sim.Vec{}, 0)
			}
			return nil
		})
		p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, 9)
		if err != nil {
			t.Fatal(err)
		}
		if s, err = NewStepper(t.Context(), p, nil, nil); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Run(p.End, nil); err != nil || s.Events() != 2 {
			t.Errorf("a time slice has %d slow events, want 2: %v", s.Events(), err)
		}
	})
}
