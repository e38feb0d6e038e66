package node_test

import (
	"errors"
	"fmt"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// slowPhases returns ten steps of a hundred entities, with a phase for each of the wall times.
func slowPhases(t *testing.T, took ...time.Duration) *sim.Program {
	return sampledProgram(t, 10*sim.Second, func(b *sim.Builder) {
		b.SetSteps(sim.Second, sim.AllAtOnce)
		kind := sim.DefineKind[sim.None](b, "sleeper", "")
		for i, d := range took {
			phase := sim.DefinePhase(b, fmt.Sprint("phase", i))
			sim.OnPhase(kind, phase, func(*sim.Context, *sim.None) { time.Sleep(d / 100) })
		}
		for range 100 {
			sim.Add(kind, sim.Vec{}, sim.None{})
		}
	})
}

func TestASampleThatEndsBetweenPhasesExpectsTheEventsOfTheRun(t *testing.T) {
	const each = time.Second
	for _, limit := range []time.Duration{600, 2500, 3500, 4500, 13500} {
		synctest.Test(t, func(t *testing.T) {
			s, err := sampleOf(t, slowPhases(t, each, each, each, each), limit*time.Millisecond)
			if err != nil {
				t.Fatal(err)
			}
			if all, _ := s.Events(); math.Abs(all-4000) > 1 {
				t.Errorf("a sample up to %v expects %.0f events", s.Reached(), all)
			}
		})
	}
}

func TestASampleThatIsCutOffInALongerPhaseIsTooShort(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, err := sampleOf(t, slowPhases(t, 100*time.Millisecond, time.Minute), time.Second)
		if !errors.Is(err, node.ErrSampleTooShort) {
			t.Errorf("got %v", err)
		}
	})
}

func TestProgressWithinAStepIsTheShareOfThePhases(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const each = 10 * time.Second
		began, reports := time.Now(), 0
		_, err := node.Run(t.Context(), slowPhases(t, each, each, each, each), node.Options{
			Progress: func(p node.Progress) {
				reports++
				if want := time.Since(began).Seconds() / 400; p.Done > want+0.001 || p.Done < want-0.026 {
					t.Errorf("%v is done at %v, want about %v", p.Done, p.Now, want)
				}
			},
		})
		if err != nil || reports < 40 {
			t.Errorf("%d reports: %v", reports, err)
		}
	})
}
