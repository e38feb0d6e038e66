package simtest_test

import (
	"reflect"
	"testing"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/simtest"
)

// countWhere lets entities 1 to 3 publish the attributes that of gives them, and entity 4 those of
// another type. It returns how many of them entity 5 counts whose field X is from low to high.
func countWhere[X any](t *testing.T, of func(id int) X, low, high float64) (count int) {
	type attributes struct {
		Before uint8
		X      X
	}
	model := sim.Define(sim.Model{Name: "test"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 9, Y: 9}}})
		b.SetLimits(sim.Limits{Range: 9})
		b.SetSteps(sim.Second, sim.AllAtOnce)
		public, other := sim.DefinePublic[attributes](b), sim.DefinePublic[[2]int64](b)
		x, kind := public.Field(b, "X"), sim.DefineKind[sim.None](b, "post", "")
		sim.OnStart(kind, func(c *sim.Context, _ *sim.None) {
			if at := sim.At(c.Position()); c.Self() == 4 {
				other.Publish(c, at, [2]int64{-1, -1})
			} else {
				public.Publish(c, at, attributes{255, of(int(c.Self()))})
			}
		})
		sim.OnPhase(kind, sim.DefinePhase(b, "look"), func(c *sim.Context, _ *sim.None) {
			if c.Self() == 5 {
				count = c.CountNear(9, sim.AnyKind, x.Between(low, high))
			}
		})
		for i := range 5 {
			sim.Add(kind, sim.Vec{X: float64(i)}, sim.None{})
		}
		return nil
	})
	simtest.Run(t, model, simtest.Scenario{End: "1 s"})
	return count
}

func TestConditionsReadEachTypeOfField(t *testing.T) {
	got := []int{
		countWhere(t, func(id int) bool { return id == 1 }, 1, 1),
		countWhere(t, func(id int) int8 { return int8(-id) }, -2, -1),
		countWhere(t, func(id int) uint16 { return uint16(20_000 * id) }, 40_000, 70_000),
		countWhere(t, func(id int) float32 { return float32(id) / 2 }, 1.5, 2),
		countWhere(t, func(id int) sim.EntityID { return sim.EntityID(id) }, 0, 2), // entity 4 counts as 0
		countWhere(t, func(id int) float64 { return float64(id) }, 3, 1),
	}
	if want := []int{1, 2, 2, 1, 3, 0}; !reflect.DeepEqual(got, want) {
		t.Errorf("got the counts %v, want %v", got, want)
	}
}
