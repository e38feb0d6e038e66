package node_test

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// sentries holds the declarations of a model in which event watch only watches.
type sentries struct {
	kind       sim.Kind[int64]
	watch, act sim.Event[sim.None]
}

// sentryProgram returns a model whose entities watch every second and publish every minute. From the
// tenth second on, they also do what the two functions say, unless those are nil.
func sentryProgram(t *testing.T, watching, blind func(*sim.Context, *sentries)) *sim.Program {
	model := sim.Define(sim.Model{Name: "sentries"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1000, Y: 10}}})
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 50, Speed: 1e-3})
		b.AllowSpeculation()
		m := &sentries{kind: sim.DefineKind[int64](b, "sentry", "")}
		m.watch, m.act = sim.DefineEvent[sim.None](b, "watch", sim.State), sim.DefineEvent[sim.None](b, "act", sim.Planned)
		m.kind.SetWatching(m.watch)
		sim.OnStart(m.kind, func(c *sim.Context, _ *int64) {
			[]sim.Event[sim.None]{m.watch, m.act}[c.Self()%2].Schedule(c, sim.FromSeconds(1+c.Rand().Float64()), sim.None{})
		})
		sim.Handle(m.kind, m.watch, func(c *sim.Context, seen *int64, _ sim.None) {
			*seen += int64(len(c.Near(50, sim.AnyKind)))
			if watching != nil && c.Now() > sim.Time(10*sim.Second) {
				watching(c, m)
			}
			c.Again(sim.Second)
		})
		sim.Handle(m.kind, m.act, func(c *sim.Context, _ *int64, _ sim.None) {
			c.Publish(sim.At(c.Position()))
			if blind != nil && c.Now() > sim.Time(10*sim.Second) {
				blind(c, m)
			}
			c.Again(c.Rand().ExpDuration(20 * sim.Second))
		})
		for i := range 100 {
			sim.Add(m.kind, sim.Vec{X: 10 * float64(i)}, 0)
		}
		return nil
	})
	p, err := sim.NewProgram(model, &struct{}{}, sim.Space{}, 1, sim.Time(10*sim.Minute))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestBreachesOfWatchingNameTheEventInEveryLayout(t *testing.T) {
	type deed = func(*sim.Context, *sentries)
	for _, c := range []struct {
		want            string
		watching, blind deed
	}{
		{"event watch is declared to only watch, so it cannot publish", func(c *sim.Context, _ *sentries) { c.Publish(sim.At(c.Position())) }, nil},
		{"so it cannot hide", func(c *sim.Context, _ *sentries) { c.Hide() }, nil},
		{"so it cannot remove", func(c *sim.Context, _ *sentries) { c.Remove() }, nil},
		{"so it cannot spawn", func(c *sim.Context, m *sentries) { sim.Spawn(c, m.kind, c.Position(), 0) }, nil},
		{"so it cannot schedule event act", func(c *sim.Context, m *sentries) { m.act.Schedule(c, sim.Second, sim.None{}) }, nil},
		{"so it cannot schedule event act", func(c *sim.Context, m *sentries) { m.act.Send(c, c.Self(), sim.Second, sim.None{}) }, nil},
		{"event watch sent to entity 1", func(c *sim.Context, m *sentries) { m.watch.Send(c, 1, sim.Second, sim.None{}) }, nil},
		{"event act sent to entity 2", nil, func(c *sim.Context, m *sentries) { m.act.Send(c, 2, sim.Second, sim.None{}) }},
		{"event act makes a query", nil, func(c *sim.Context, _ *sentries) { c.Near(1, sim.AnyKind) }},
		{"event act makes a query", nil, func(c *sim.Context, _ *sentries) { c.Nearest(1, sim.AnyKind) }},
		{"event act makes a query", nil, func(c *sim.Context, _ *sentries) { c.CountNear(1, sim.AnyKind) }},
		{"event act makes a query", nil, func(c *sim.Context, _ *sentries) { c.See(2) }},
	} {
		_, one := node.Run(t.Context(), sentryProgram(t, c.watching, c.blind), node.Options{})
		if one == nil || !strings.Contains(one.Error(), c.want) {
			t.Errorf("got %v, want %q", one, c.want)
			continue
		}
		for _, sync := range []lbts.Sync{lbts.Conservative, lbts.Speculative} {
			_, err := node.Run(t.Context(), sentryProgram(t, c.watching, c.blind), node.Options{Regions: 4, Sync: sync})
			if err == nil || err.Error() != one.Error() {
				t.Errorf("%v regions fail with %v, and one region with %v", sync, err, one)
			}
		}
	}
}

// Some region publishes several times in each lookahead. So only running ahead can save frames.
func TestRunningAheadSavesFrames(t *testing.T) {
	const lookaheads = 600
	program := func() *sim.Program { return sentryProgram(t, nil, nil) }
	frames := 0
	c := newTestClusterWith(t, 1, 2, 1, program, &tape{}, func(_ int, o *node.PartOptions) { o.Window = 256 })
	c.keep = func(sort string, _ []byte) {
		if sort == "events" {
			frames++
		}
	}
	if got, want := c.run(), mustRun(t, program(), node.Options{}); got.Digest != want.Digest {
		t.Errorf("digest %x, and %x in one region", got.Digest, want.Digest)
	}
	if frames > lookaheads/10 {
		t.Errorf("%d frames in %d lookaheads", frames, lookaheads)
	}
}

// After a takeover, no cut may fall before a promise, since it could bring the region earlier events.
func TestHeldMemberHasReachedItsPromises(t *testing.T) {
	program := func() *sim.Program { return sentryProgram(t, nil, nil) }
	c := newTestClusterWith(t, 1, 2, 1, program, &tape{}, func(_ int, o *node.PartOptions) { o.Window = 256 })
	checks := 0
	c.also = append(c.also, func() bool {
		checks++
		p := c.parts[checks%2]
		p.Hold(true)
		if reached := p.Speculated().Reached; reached < p.LatestPromise() {
			t.Fatalf("a member has reached %v, but promised %v", reached, p.LatestPromise())
		}
		p.Hold(false)
		return checks < 2000
	})
	c.run()
}
