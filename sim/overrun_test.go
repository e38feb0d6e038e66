package sim_test

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestLatestEndExtendsOnlyTheEndOfTheModel(t *testing.T) {
	model := sim.Define(sim.Model{Name: "late"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetEnd(10)
		b.SetLatestEnd(35)
		sim.Add(sim.DefineKind[struct{ N int64 }](b, "thing", ""), sim.Vec{}, struct{ N int64 }{})
		return nil
	})
	for _, c := range []struct{ given, reached, end, horizon sim.Time }{
		{sim.Never, 0, 40, 10},
		{sim.Never, 10, 40, 10},
		{sim.Never, 11, 40, 20},
		{sim.Never, sim.Never, 40, 40},
		{25, 0, 25, 25},
	} {
		p, err := sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, c.given)
		if err != nil {
			t.Fatal(err)
		}
		if got := p.Horizon(c.reached); p.End != c.end || got != c.horizon {
			t.Errorf("%+v: got the end %v and the horizon %v", c, p.End, got)
		}
	}
}
