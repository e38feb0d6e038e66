package e2e

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/sim"
)

func runStretched(t testing.TB, steps int, changes []sim.Input, setup func(b *sim.Builder)) *sim.Final {
	t.Helper()
	f, err := trySteps(t, 1, steps, setup, changes...)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func stretchedBy(factor int) []sim.Input { return []sim.Input{journal.Stretch(0, factor)} }

// someStretches returns changes at the starts of steps, between their phases, and later.
func someStretches(r *sim.Rand, steps int) (changes []sim.Input) {
	for range 1 + r.IntN(15) {
		at := sim.Second.Mul(r.IntN(int64(steps))) + pick(r, 0, 0, 3, sim.Second/2)
		changes = append(changes, journal.Stretch(sim.Time(at), pick(r, 1, 2, 3, 4, 5, 7, 100)))
	}
	return changes
}

// inMidStep makes the entities of a kind call h in the middle of each step, skipped or not.
func inMidStep(b *sim.Builder, k sim.Kind[body], h func(c *sim.Context)) {
	tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
	sim.OnStart(k, func(c *sim.Context, _ *body) { tick.Schedule(c, sim.Second/2, sim.None{}) })
	sim.Handle(k, tick, func(c *sim.Context, _ *body, _ sim.None) {
		h(c)
		c.Again(sim.Second)
	})
}

func TestTheTimesSinceTheLastStepAddUpAndPhasesAreSkippedTogether(t *testing.T) {
	activations(t, func(t *testing.T, how sim.Activation) {
		const steps = 40
		for seed := range uint64(30) {
			r := new(sim.NewRand(seed, 1))
			most, events := pick(r, 2, 5, 9), 0
			var ran [2][]int64
			runStretched(t, steps, someStretches(r, steps), func(b *sim.Builder) {
				b.AllowSkippedSteps(most)
				k := bodies(b, how, 1)
				inMidStep(b, k, func(*sim.Context) { events++ })
				for i, name := range []string{"first", "second"} {
					covered := sim.Duration(0)
					sim.OnPhase(k, sim.DefinePhase(b, name), func(c *sim.Context, _ *body) {
						since := c.SinceLastStep()
						if covered += since; covered != sim.Second.Mul(c.Step()+1) || since > wholeSeconds(most) {
							t.Errorf("seed %d: %v up to step %d, of which %v since the last", seed, covered, c.Step(), since)
						}
						ran[i] = append(ran[i], c.Step())
					})
				}
			})
			if !slices.Equal(ran[0], ran[1]) || len(ran[0]) < steps/most || events != steps {
				t.Fatalf("seed %d: the phases ran in steps %v, and there were %d events", seed, ran, events)
			}
		}
	})
}

// stepSums is a step total by brute force.
type stepSums struct {
	// open is the sum for the step that is running, or for the next one that will.
	open float64
	// closed holds the sum of each step that has run and ended.
	closed map[int64]float64
	// last is that of the latest of those steps.
	last float64
	// ranIn is the latest step that has run.
	ranIn int64
}

// check compares the total with the sums.
func (s *stepSums) check(t *testing.T, c *sim.Context, total *sim.Total) {
	want := s.open
	if s.ranIn != c.Step() {
		want = s.last
	}
	if read, previous := total.Read(c).Sum, total.Previous(c).Sum; read != want || previous != s.last {
		t.Errorf("step %d: Read gives %g and Previous %g, want %g and %g", c.Step(), read, previous, want, s.last)
	}
}

func TestAStepTotalLosesNothingAndShowsNoZeroForASkippedStep(t *testing.T) {
	activations(t, func(t *testing.T, how sim.Activation) {
		const steps = 30
		for seed := range uint64(60) {
			r := new(sim.NewRand(seed, 2))
			want := stepSums{closed: map[int64]float64{}}
			var total *sim.Total
			add := func(c *sim.Context, probability float64) {
				if v := float64(1 + r.IntN(1000)); r.Bernoulli(probability) {
					total.Add(c, v)
					want.open += v
				}
			}
			inPhases, inEvents := pick(r, 0.3, 1), pick(r, 0, 0.3, 1)
			f := runStretched(t, steps, someStretches(r, steps), func(b *sim.Builder) {
				k := bodies(b, how, 1)
				b.AllowSkippedSteps(pick(r, 2, 6))
				total = sim.DefineStepTotal(b, "sum", "1", "")
				sim.OnPhase(k, sim.DefinePhase(b, "add"), func(c *sim.Context, _ *body) {
					want.ranIn = c.Step()
					want.check(t, c, total)
					add(c, inPhases)
				})
				inMidStep(b, k, func(c *sim.Context) {
					want.check(t, c, total)
					if add(c, inEvents); want.ranIn == c.Step() {
						want.closed[c.Step()] = want.open
						want.last, want.open = want.open, 0
					}
				})
			})
			if got := total.Of(f).Sum; got != want.last {
				t.Errorf("the total ends as %g, want %g", got, want.last)
			}
			for step, got := range f.Measured.Stats(0).Bins {
				if sum, hasRun := want.closed[int64(step)]; (hasRun && got != sum) || hasRun == math.IsNaN(got) {
					t.Errorf("the timeline has %g for step %d, want %g (it has run: %t)", got, step, sum, hasRun)
				}
			}
			if bins := len(f.Measured.Stats(0).Bins); t.Failed() || bins != steps {
				t.Fatalf("seed %d, with %d rows", seed, bins)
			}
		}
	})
}

// A point of mass 1 spreads to a variance of share × steps cells², summed over the axes.
func TestDiffusionDecayAndRegrowthKeepTheirRatesWhenStepsAreSkipped(t *testing.T) {
	const steps, side, share, decay = 13, 31, 0.2, 0.05
	for _, factor := range []int{1, 3, 4} {
		var flat, deep, grass *sim.CellField
		f := runStretched(t, steps, stretchedBy(factor), func(b *sim.Builder) {
			deep = sim.DefineField3(b, "deep", "", sim.Lattice3{Width: side, Height: side, Depth: side})
			flat = sim.DefineField(b, "flat", "", sim.Lattice{Width: side, Height: side})
			grass = sim.DefineField(b, "grass", "", sim.Lattice{Width: 1, Height: 1})
			atCentre := func(x, y, z int) float64 { return map[bool]float64{true: 1}[x == side/2 && y == x && z == x] }
			flat.Fill(func(c sim.Cell) float64 { return atCentre(c.X, c.Y, c.Y) })
			deep.Fill3(func(c sim.Cell3) float64 { return atCentre(c.X, c.Y, c.Z) })
			phase := sim.DefinePhase(b, "spread")
			flat.DiffuseAndDecay(phase, share, decay)
			deep.DiffuseAndDecay(phase, share, decay)
			grass.Regrow(1, 100)
			bodies(b, sim.AllAtOnce, 1)
			b.AllowSkippedSteps(5)
		})
		for dims, values := range map[int][]float64{2: flat.Of(f).Values, 3: deep.Of3(f).Values} {
			mass, variance := 0.0, 0.0
			for i, v := range values {
				mass += v
				for range dims {
					variance += v * math.Pow(float64(i%side-side/2), 2)
					i /= side
				}
			}
			if math.Abs(mass-math.Pow(1-decay, steps)) > 1e-9 || math.Abs(variance/mass-share*steps) > 1e-9 {
				t.Errorf("stretch %d, %d dimensions: mass %g with a variance of %g", factor, dims, mass, variance/mass)
			}
		}
		if got := grass.Of(f).Values[0]; got != steps {
			t.Errorf("stretch %d: the grass has grown to %g in %d s", factor, got, steps)
		}
	}
}

func TestAStepMayMoveAnEntityAsFarAsTheSkippedOnesWouldHave(t *testing.T) {
	for _, c := range []struct {
		excess    float64
		isAllowed bool
	}{{0, true}, {0.6, false}} {
		f, err := trySteps(t, 1, 9, func(b *sim.Builder) {
			b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 100}}})
			b.SetLimits(sim.Limits{Range: 1, Speed: 1})
			b.AllowSkippedSteps(6)
			k := bodies(b, sim.AllAtOnce, 1)
			inMidStep(b, k, func(c *sim.Context) { c.Publish(sim.At(c.Position())) }) // so it has not rested
			sim.OnPhase(k, sim.DefinePhase(b, "move"), func(ctx *sim.Context, _ *body) {
				way := ctx.SinceLastStep().Seconds() + c.excess*float64(ctx.Step()/8)
				ctx.Publish(sim.At(ctx.Position().Plus(sim.Vec{X: way})))
			})
		}, stretchedBy(4)...)
		if !c.isAllowed {
			if err == nil || !strings.Contains(err.Error(), "more than the declared speed") {
				t.Errorf("a jump beyond the speed ends with %v", err)
			}
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		if at, _ := f.Positions(1); at.X != 9 || f.Program.Limits.Hop != 6 {
			t.Errorf("the entity ends at %v, with a hop of %g m", at, f.Program.Limits.Hop)
		}
	}
}

func TestStepsAreSkippedOnlyIfTheModelAllowsIt(t *testing.T) {
	for _, allow := range []func(*sim.Builder){func(*sim.Builder) {}, func(b *sim.Builder) { b.AllowSkippedSteps(1) }} {
		turns := 0
		runStretched(t, 10, stretchedBy(5), func(b *sim.Builder) {
			allow(b)
			sim.OnPhase(bodies(b, sim.AllAtOnce, 1), sim.DefinePhase(b, "count"), func(c *sim.Context, _ *body) {
				if c.SinceLastStep() == sim.Second {
					turns++
				}
			})
		})
		if turns != 10 {
			t.Errorf("%d turns of a second in 10 steps", turns)
		}
	}
}

func TestSetupRefusesSkippedStepsThatCannotBeRight(t *testing.T) {
	for want, setup := range map[string]func(*sim.Builder){
		"use a factor from 1 to 1000": func(b *sim.Builder) {
			bodies(b, sim.AllAtOnce, 1)
			b.AllowSkippedSteps(0)
		},
		"AllowSkippedSteps twice": func(b *sim.Builder) {
			bodies(b, sim.AllAtOnce, 1)
			b.AllowSkippedSteps(2)
			b.AllowSkippedSteps(3)
		},
		"AllowSkippedSteps needs steps": func(b *sim.Builder) { b.AllowSkippedSteps(2) },
		"a stretch of the steps of at most 3, or divide": func(b *sim.Builder) {
			sim.DefineField(b, "heat", "", sim.Lattice{Width: 4, Height: 4}).Diffuse(sim.DefinePhase(b, "spread"), 0.3)
			bodies(b, sim.AllAtOnce, 1)
			b.AllowSkippedSteps(4)
		},
	} {
		if _, err := trySteps(t, 1, 1, setup); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
