package simtest_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/simtest"
)

// storing returns a model whose entities blink, and store what read returns at each tick.
func storing(read func(c *sim.Context) int64) sim.Model {
	return sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 100}}})
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 10})
		k := sim.DefineKind[state](b, "lamp", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.OnStart(k, func(c *sim.Context, _ *state) { tick.Schedule(c, sim.Second, sim.None{}) })
		sim.Handle(k, tick, func(c *sim.Context, s *state, _ sim.None) {
			s.Ticks = read(c)
			if c.Rand().Bernoulli(0.5) {
				c.Publish(sim.At(c.Position()))
			} else {
				c.Hide()
			}
			c.Again(sim.Second)
		})
		for i := range 10 {
			sim.Add(k, sim.Vec{X: float64(10 * i), Y: 50}, state{})
		}
		return nil
	})
}

func TestSameFindsAResultThatDependsOnAMemoOrARevision(t *testing.T) {
	file := filepath.Join(t.TempDir(), "s.yaml")
	if err := os.WriteFile(file, []byte("model: m\nend: 20 s\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	for name, read := range map[string]func(*sim.Context) int64{
		"memo": func(c *sim.Context) int64 {
			calls := sim.Memo[int64](c, "calls")
			*calls++
			return *calls
		},
		"revision": func(c *sim.Context) int64 { return int64(c.Revision(sim.AnyKind)) },
	} {
		l := &listener{TB: t}
		simtest.Same(l, storing(read), file)
		if !strings.Contains(l.said, "leaves its state as") || !strings.Contains(l.said, "a memo") {
			t.Errorf("%s: got %q, want a difference in a state, with memos among the causes", name, l.said)
		}
	}
}
