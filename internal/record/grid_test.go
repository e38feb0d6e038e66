package record

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestIterationsGetFinerBinsUnlessTheStateHasPlainOnes(t *testing.T) {
	const end = sim.Time(50 * sim.Hour)
	plain := program(t, end)
	repeated := program(t, end)
	m := sim.Define(sim.Model{Name: "test"}, func(b *sim.Builder, _ *struct{}) error {
		b.DescribeIterations(sim.Iterations{Count: 50, Period: sim.Hour})
		sim.Add(sim.DefineKind[sim.None](b, "radar", ""), sim.Vec{}, sim.None{})
		return nil
	})
	iterated, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, end)
	if err != nil {
		t.Fatal(err)
	}
	repeated.Layout = iterated.Layout
	if got := gridOf(repeated, Options{}).n; got != 17*defaultBins {
		t.Errorf("50 iterations have %d bins, want %d", got, 17*defaultBins)
	}
	for want, p := range map[int]*sim.Program{defaultBins: plain, 17 * defaultBins: repeated} {
		r, _, err := planResume(repeated, Options{}, savedAfter(t, p, nil))
		if err != nil || r.cursor.grid.n != want {
			t.Errorf("a state with %d bins does not keep them: %v", want, err)
		}
	}
}
