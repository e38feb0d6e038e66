package node_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// fleet has vans that start together, exchange a few messages at once, and then have an event about
// every hour.
type fleet struct {
	vans, exchanges  int
	start, lookahead sim.Duration
}

func (f fleet) setup(work func()) func(b *sim.Builder) {
	return func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: f.lookahead})
		depots, vans := sim.DefineKind[struct{}](b, "depot", ""), sim.DefineKind[int](b, "van", "")
		opens, answer := sim.DefineEvent[sim.None](b, "opens", sim.Planned), sim.DefineEvent[sim.None](b, "answer", sim.Planned)
		trip := sim.DefineEvent[sim.None](b, "trip", sim.Planned)
		goOn := func(c *sim.Context, left *int) {
			work()
			if *left--; *left >= 0 {
				answer.Schedule(c, f.lookahead, sim.None{})
			} else {
				trip.Schedule(c, c.Rand().ExpDuration(sim.Hour), sim.None{})
			}
		}
		sim.Handle(depots, opens, func(c *sim.Context, _ *struct{}, _ sim.None) {
			for range f.vans {
				sim.Spawn(c, vans, sim.Vec{}, f.exchanges)
			}
		})
		sim.OnStart(vans, goOn)
		sim.Handle(vans, answer, func(c *sim.Context, left *int, _ sim.None) { goOn(c, left) })
		sim.Handle(vans, trip, func(c *sim.Context, left *int, _ sim.None) { goOn(c, left) })
		opens.Init(b, sim.Add(depots, sim.Vec{}, struct{}{}), sim.Time(f.start), sim.None{})
	}
}

func TestSamplerDoesNotTakeTheStartOfAFleetForItsLoad(t *testing.T) {
	const eventTime = 10 * time.Microsecond
	rapid.Check(t, func(r *rapid.T) {
		f := fleet{
			vans: rapid.IntRange(500, 1500).Draw(r, "vans"), exchanges: rapid.IntRange(0, 2).Draw(r, "exchanges"),
			start:     rapid.SampledFrom([]sim.Duration{0, sim.Second, sim.Minute}).Draw(r, "start"),
			lookahead: rapid.SampledFrom([]sim.Duration{0, sim.Millisecond, sim.Second}).Draw(r, "lookahead"),
		}
		burst := time.Duration(f.vans*(1+f.exchanges)) * eventTime
		percent := rapid.IntRange(30, 300).Draw(r, "sample in percent of the burst")
		want := eventsOf(t, sampledProgram(t, sim.Day, f.setup(func() {})))
		var got float64
		var err error
		synctest.Test(t, func(t *testing.T) {
			p := sampledProgram(t, sim.Day, f.setup(func() { time.Sleep(eventTime) }))
			s, failure := sampleOf(t, p, burst*time.Duration(percent)/100)
			if err = failure; err == nil {
				got, _ = s.Events()
			}
		})
		if percent < 110 && errors.Is(err, node.ErrSampleTooShort) {
			return
		}
		if err != nil || got < 0.75*want || got > 1.25*want {
			r.Errorf("%.0f events expected, error %v; the run has %.0f", got, err, want)
		}
	})
}
