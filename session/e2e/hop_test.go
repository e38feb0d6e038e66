package e2e

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// hoppers returns a model of 500 agents that jump 9 m every 5 s from the first minute on, without
// declaring a hop. starts counts the start events that this process handles.
func hoppers(starts *atomic.Int64) sim.Model {
	return sim.Define(sim.Model{Name: "hoppers", Summary: "jump on a torus", Version: 1}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSpace(sim.Space{Kind: sim.Torus, Dims: 2, Periodic: [3]bool{true, true}, Bounds: sim.Box{Max: sim.Vec{X: 200, Y: 200}}})
		b.SetLimits(sim.Limits{Lookahead: 100 * sim.Millisecond, Range: 5, Speed: 2})
		k, hop := sim.DefineKind[sim.None](b, "agent", ""), sim.DefineEvent[sim.None](b, "hop", sim.Planned)
		seen := sim.DefineSample(b, "seen", "", "neighbours")
		sim.OnStart(k, func(c *sim.Context, _ *sim.None) {
			starts.Add(1)
			c.Publish(sim.At(c.Position()))
			hop.Schedule(c, sim.Duration(c.Rand().IntN(5))*sim.Second, sim.None{})
		})
		sim.Handle(k, hop, func(c *sim.Context, _ *sim.None, _ sim.None) {
			if at := c.Position(); c.Now() >= sim.Time(sim.Minute) {
				east, north := sim.Sincos(c.Rand().Uniform(0, 7))
				c.Publish(sim.At(sim.Vec{X: at.X + 9*east, Y: at.Y + 9*north}))
			}
			seen.Observe(c, float64(len(c.Near(5, sim.AnyKind))))
			c.Again(5 * sim.Second)
		})
		r := b.Stream("places")
		for range 500 {
			sim.Add(k, sim.Vec{X: r.Uniform(0, 200), Y: r.Uniform(0, 200)}, sim.None{})
		}
		return nil
	})
}

func TestLongJumpsGiveOneAnswerInEveryBackend(t *testing.T) {
	tier.Full(t)
	file := filepath.Join(t.TempDir(), "s.yaml")
	check(t, os.WriteFile(file, []byte("model: hoppers\nend: 2 min\nrecord: {level: raw, report: false}\n"), 0o666))
	run := func(o session.Options) (result []string, starts int64) {
		var counted atomic.Int64
		o.Models, o.File, o.Out = []sim.Model{hoppers(&counted)}, file, t.TempDir()
		r := session.Start(t.Context(), o)
		if o.Data != "" { // so that there is a checkpoint to roll back to
			until(t, r, func(p session.Progress) bool { return p.Now > 0 })
			_, err := r.Save(t.Context())
			check(t, err)
			check(t, r.SetPace(t.Context(), 0))
		}
		s, err := r.Wait(t.Context())
		check(t, err)
		if isDivided := o.Regions != 1; strings.Contains(s.Limit.Rollback, "an entity jumps 9 m") != isDivided {
			t.Errorf("%d regions and %d nodes: the cause of a rollback is %q", o.Regions, o.Nodes, s.Limit.Rollback)
		}
		events, err := os.ReadFile(filepath.Join(o.Out, "events.csv"))
		check(t, err)
		return []string{s.Digest, strings.Join(s.Warnings, "\n"), string(events)}, counted.Load()
	}
	want, once := run(session.Options{Regions: 1, Data: t.TempDir(), Pace: "0.001"})
	if !strings.HasSuffix(want[1], "declare Hop: 9 [speed: Limits.Hop]") {
		t.Errorf("warnings: %s", want[1])
	}
	for name, c := range map[string]struct {
		session.Options
		starts int64
	}{
		"from the start":    {session.Options{Regions: 8}, 1000},
		"from a checkpoint": {session.Options{Regions: 4, Data: t.TempDir(), Pace: "0.001"}, once},
		"on nodes":          {session.Options{Nodes: 2}, 0},
	} {
		if got, starts := run(c.Options); !slices.Equal(got, want) || starts != c.starts {
			t.Errorf("%s: %d starts, want %d; results %.200q, want %.200q", name, starts, c.starts, got, want)
		}
	}
}

func TestAWrongHintIsNamedInTheSummary(t *testing.T) {
	model := sim.Define(sim.Model{Name: "posts", Summary: "posts that move", Version: 1}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1000, Y: 1000}}})
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 50, Speed: 2})
		posts, scan := sim.DefineKind[sim.None](b, "post", ""), sim.DefineEvent[sim.None](b, "scan", sim.Planned)
		posts.ExpectWatching()
		sim.OnStart(posts, func(c *sim.Context, _ *sim.None) { scan.Schedule(c, sim.Minute, sim.None{}) })
		sim.Handle(posts, scan, func(c *sim.Context, _ *sim.None, _ sim.None) { c.Publish(sim.At(c.Position())) })
		for i := range 10 {
			sim.Add(posts, sim.Vec{X: 100 * float64(i)}, sim.None{})
		}
		return nil
	})
	file := filepath.Join(t.TempDir(), "s.yaml")
	check(t, os.WriteFile(file, []byte("model: posts\nend: 2 min\n"), 0o666))
	for regions, want := range map[int]string{1: "", 2: "at 1m, event scan of kind post does more than the hint ExpectWatching allows"} {
		o := session.Options{Models: []sim.Model{model}, File: file, Out: t.TempDir(), Regions: regions}
		s, err := session.Start(t.Context(), o).Wait(t.Context())
		check(t, err)
		if s.Limit.Rollback != want {
			t.Errorf("%d regions: the cause of a rollback is %q, want %q", regions, s.Limit.Rollback, want)
		}
	}
}
