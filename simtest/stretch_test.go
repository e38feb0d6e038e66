package simtest_test

import (
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/simnode/simnode/internal/run/compare"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/simtest"
)

type patrol struct {
	Turn sim.Turn
	Sum  int64
}

// stretching returns a model that calls late in each turn that a stretch has put off.
func stretching(late func(s *patrol)) sim.Model {
	about := sim.Model{Name: "m", Summary: "stretches", Doc: "A model for tests.", Source: "none", Check: "none", Version: 1}
	return sim.Define(about, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		k := sim.DefineKind[patrol](b, "patrol", "looks round")
		look := sim.DefineEvent[sim.None](b, "look", sim.Planned)
		looks := sim.DefinePeriodic(k, look, 4, func(s *patrol) *sim.Turn { return &s.Turn })
		sim.OnStart(k, func(c *sim.Context, s *patrol) { looks.Schedule(c, s, sim.Second) })
		sim.Handle(k, look, func(c *sim.Context, s *patrol, _ sim.None) {
			if s.Turn.Since() > sim.Second {
				late(s)
			}
			looks.Schedule(c, s, sim.Second)
		})
		for range 8 {
			sim.Add(k, sim.Vec{}, patrol{})
		}
		return nil
	})
}

func TestSameAlsoComparesStretchedRuns(t *testing.T) {
	file := filepath.Join(t.TempDir(), "s.yaml")
	if err := os.WriteFile(file, []byte("model: m\nend: 1 min\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	simtest.Same(t, stretching(func(s *patrol) { s.Sum++ }), file, 1, 3)

	var shared atomic.Int64
	for want, late := range map[string]func(s *patrol){
		"the runs first differ": func(s *patrol) { s.Sum = shared.Add(1) },
		"too late":              func(*patrol) { panic("too late") },
	} {
		_, err := compare.Runs(t.Context(), func() (*sim.Program, error) {
			s, err := scenario.Load(file, scenario.Options{Models: []sim.Model{stretching(late)}})
			if err != nil {
				return nil, err
			}
			return s.Program, nil
		}, []int{1, 3}, nil)
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "only if the run stretches") {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
