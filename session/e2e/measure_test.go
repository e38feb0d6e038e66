package e2e

import (
	"math"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// sleepers takes 3 s in its setup and results, and 16 s in the events of 16 independent entities.
func sleepers(b *sim.Builder, _ *struct{}) error {
	time.Sleep(2 * time.Second)
	b.SetLimits(sim.Limits{Lookahead: sim.Second})
	kind := sim.DefineKind[int](b, "sleeper", "")
	nap := sim.DefineEvent[sim.None](b, "nap", sim.Planned)
	naps := sim.DefineCounter(b, "naps", "", "")
	sim.Handle(kind, nap, func(c *sim.Context, _ *int, _ sim.None) {
		time.Sleep(100 * time.Millisecond)
		naps.Add(c, 1)
		c.Again(sim.Second)
	})
	for range 16 {
		nap.Init(b, sim.Add(kind, sim.Vec{}, 0), 0, sim.None{})
	}
	b.Results(func(*sim.Final) (map[string]any, error) {
		time.Sleep(time.Second)
		return nil, nil
	})
	return nil
}

func TestScalingFollowsAmdahlsLawAndSoDoWorkers(t *testing.T) {
	path := filepath.Join(t.TempDir(), "s.yaml")
	if err := os.WriteFile(path, []byte("{model: sleepers, end: 10 s}"), 0o600); err != nil {
		t.Fatal(err)
	}
	run := func(o session.Options) (s *summary.Summary, seconds float64) {
		o.Models = []sim.Model{sim.Define(sim.Model{Name: "sleepers"}, sleepers)}
		o.File = path
		o.Out = t.TempDir()
		o.Regions = 16
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			var err error
			if s, err = session.Start(t.Context(), o).Wait(t.Context()); err != nil {
				t.Fatal(err)
			}
			seconds = time.Since(began).Seconds()
		})
		return s, seconds
	}
	timed, _ := run(session.Options{Scaling: 16})
	// Sleeping looks the same as waiting for a processor.
	if !timed.Scaling.Slowed {
		t.Errorf("got a processor share of %g and no warning, want one", timed.Scaling.ProcessorShare)
	}
	garbage := timed.Scaling.Stages[len(timed.Scaling.Stages)-1] // has the real clock
	for i, cores := range []int{1, 2, 4, 8, 16} {
		want := 3 + 16/float64(cores)
		if got := timed.Scaling.Total.Computed[i] - garbage.Computed[i]; math.Abs(got-want) > 1e-6 {
			t.Errorf("%d cores: computed %g s, want %g s", cores, got, want)
		}
		s, got := run(session.Options{Workers: cores})
		if got < want || got > 1.1*want || s.Digest != timed.Digest {
			t.Errorf("%d workers: got %g s and %s, want %g s and %s", cores, got, s.Digest, want, timed.Digest)
		}
	}
}
