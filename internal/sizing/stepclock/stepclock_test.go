package stepclock

import (
	"fmt"
	"math"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/sim"
)

// inSteps returns a program with a total, whose recording is a further phase.
func inSteps(t rapid.TB, phases int, lookahead sim.Duration, hasEvents bool) *sim.Program {
	model := sim.Define(sim.Model{Name: "steps"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSteps(sim.Second, sim.AllAtOnce)
		b.SetLimits(sim.Limits{Lookahead: lookahead})
		sim.DefineStepTotal(b, "sum", "", "")
		sim.DefineClaim(b, "eat")
		for i := range phases {
			sim.DefinePhase(b, fmt.Sprint("phase", i))
		}
		if hasEvents {
			sim.DefineEvent[sim.None](b, "alarm", sim.Planned)
		}
		return nil
	})
	p, err := sim.NewProgram(model, &struct{}{}, sim.Space{}, 1, sim.Time(sim.Minute))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestDoneIsTheShareOfThePhasesThatHaveRun(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		phases, steps := rapid.IntRange(1, 40).Draw(t, "phases"), rapid.IntRange(1, 4).Draw(t, "steps")
		p := inSteps(t, phases, sim.Duration(rapid.Int64Range(1, 1e6).Draw(t, "lookahead")), false)
		c, end := Of(p), sim.Time(steps)*sim.Time(sim.Second)
		for i := range phases * steps {
			at := sim.Time(i/phases) * sim.Time(sim.Second)
			at = at.Add(p.Steps.Phases[i%phases].Offset)
			before, after := c.Done(0, at, end), c.Done(0, at+1, end)
			all := float64(phases * steps)
			if math.Abs(before-float64(i)/all) > 1e-8 || math.Abs(after-float64(i+1)/all) > 1e-8 {
				t.Fatalf("phase %d of %v lies between %v and %v", i, all, before, after)
			}
		}
	})
}

func TestEvenTimeNeverFallsAndStaysInItsStep(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := Of(inSteps(t, rapid.IntRange(0, 9).Draw(t, "phases"), 1, rapid.Bool().Draw(t, "events")))
		at := sim.Time(rapid.Int64Range(0, int64(sim.Never)).Draw(t, "time"))
		later := at.Add(sim.Duration(rapid.Int64Range(0, 2e9).Draw(t, "later")))
		start := at - at%sim.Time(sim.Second)
		if even := c.Even(at); even > c.Even(later) || even < start || even > start.Add(sim.Second) {
			t.Fatalf("%d becomes %d, and %d becomes %d", at, even, later, c.Even(later))
		}
	})
}

func TestEventsBetweenThePhasesHaveHalfOfAStep(t *testing.T) {
	c, end := Of(inSteps(t, 2, 1, true)), sim.Time(sim.Second)
	for at, want := range map[sim.Time]float64{1: 0, 5: 0.25, 9: 0.5, end / 2: 0.75, end: 1} {
		if got := c.Done(0, at, end); math.Abs(got-want) > 1e-8 {
			t.Errorf("%v is done at %v, want %v", got, at, want)
		}
	}
}

func TestWithoutPhasesDoneIsTheShareOfTheTime(t *testing.T) {
	if got := Of(inSteps(t, 0, 1, true)).Done(10, 35, 110); got != 0.25 {
		t.Errorf("got %v", got)
	}
}

func TestTheBatchesOfAPhaseCountAsMuchAsAPhaseWithoutAny(t *testing.T) {
	model := sim.Define(sim.Model{Name: "batches"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSteps(sim.Second, sim.InBatches)
		heat := sim.DefineField(b, "heat", "", sim.Lattice{Width: 8, Height: 8})
		heat.Stencil(sim.DefinePhase(b, "cool"), 1, func(*sim.Context, *sim.Window) float64 { return 0 })
		walkers := sim.DefineKind[sim.None](b, "walker", "")
		sim.OnPhase(walkers, sim.DefinePhase(b, "walk"), func(*sim.Context, *sim.None) {})
		return nil
	})
	end := sim.Time(sim.Second)
	p, err := sim.NewProgram(model, &struct{}{}, sim.Space{}, 1, end)
	if err != nil {
		t.Fatal(err)
	}
	batches := p.Steps.Phases[1:]
	for i, batch := range batches {
		want := 0.5 + 0.5*float64(i)/float64(len(batches))
		if got := Of(p).Done(0, sim.Time(batch.Offset), end); got != want {
			t.Errorf("%v is done before batch %d, want %v", got, i, want)
		}
	}
}
