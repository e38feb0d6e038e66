package node_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// talkers returns a program whose entities pass a small and a large payload around, and log before
// and after they observe.
func talkers(t *testing.T, details bool) *sim.Program {
	const entities = 4
	p, err := sim.NewProgram(sim.Define(sim.Model{Name: "talkers"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		k := sim.DefineKind[int](b, "talker", "")
		small, large := sim.DefineEvent[int8](b, "small", sim.Planned), sim.DefineEvent[[5]sim.EntityID](b, "large", sim.Planned)
		heard := sim.DefineCounter(b, "heard", "", "")
		sim.OnStart(k, func(c *sim.Context, _ *int) { small.Send(c, c.Self()%entities+1, sim.Second, -7) })
		sim.Handle(k, small, func(c *sim.Context, _ *int, n int8) {
			c.Logf("got %d", n)
			heard.Add(c, 1)
			c.Logf("from %d", c.Source())
			large.Send(c, c.Source(), sim.Second, [5]sim.EntityID{4: c.Self()})
		})
		sim.Handle(k, large, func(*sim.Context, *int, [5]sim.EntityID) {})
		for range entities {
			sim.Add(k, sim.Vec{}, 0)
		}
		return nil
	}), &struct{}{}, sim.Space{}, 1, sim.Time(3*sim.Second))
	if err != nil {
		t.Fatal(err)
	}
	p.TraceDetails = details
	return p
}

// detailsOfOne keeps the details of the events of entity 1.
type detailsOfOne []string

func (d *detailsOfOne) Observe(obs []sim.Observation) error {
	for _, o := range obs {
		if payload, log := o.Details(); o.Series == sim.TraceSeries && o.Entity == 1 {
			*d = append(*d, fmt.Sprintf("%s|%s", payload, log))
		}
	}
	return nil
}

func TestTraceDetails(t *testing.T) {
	untraced := mustRun(t, talkers(t, true), node.Options{})
	for details, want := range map[bool][]string{false: {"|", "|", "|"}, true: {"|", "-7|got -7\nfrom 4", "[0,0,0,0,2]|"}} {
		for _, regions := range []int{1, 3} {
			var got detailsOfOne
			out := mustRun(t, talkers(t, details), node.Options{Regions: regions, Trace: true, Sink: &got})
			if !slices.Equal(got, want) || out.Digest != untraced.Digest {
				t.Errorf("%d regions: got %q and digest %x, want %q and %x", regions, got, out.Digest, want, untraced.Digest)
			}
		}
	}
}
