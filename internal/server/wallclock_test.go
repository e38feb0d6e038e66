package server

import (
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

type beat struct {
	sim.Clock
	node string
}

// beating returns a model whose wall-clock events block until the test receives them or ends.
func beating(t *testing.T, node string, beats chan<- beat) sim.Model {
	return sim.Define(sim.Model{Name: "beating"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Hour})
		k, tick := sim.DefineKind[int](b, "ticker", ""), sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.Handle(k, tick, func(c *sim.Context, _ *int, _ sim.None) { c.Again(sim.Hour) })
		for range 4 {
			tick.Init(b, sim.Add(k, sim.Vec{}, 0), 0, sim.None{})
		}
		b.OnWallClock(time.Millisecond, func(c sim.Clock) {
			select {
			case beats <- beat{c, node}:
			case <-t.Context().Done():
			}
		})
		return nil
	})
}

//simnode:race
func TestWallClockContinuesWhileAJobIsPaused(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	beats := make(chan beat)
	nodes := testCluster(t, 2, func(c *Config) { c.Models = []sim.Model{beating(t, c.Name, beats)} })
	c := client(t, nodes[0])
	bundle, err := scenario.Pack(file(t, "model: beating\nend: 1 d\n"), scenario.Options{Models: []sim.Model{beating(t, "client", beats)}})
	must(err)
	job, err := c.Submit(t.Context(), api.Submission{Name: "s.yaml", Bundle: bundle.Data, Spec: control.Spec{Values: setting.Values{Pace: "2"}}})
	must(err)
	heard := map[string]bool{}
	until := func(fits func(sim.Clock) bool) {
		t.Helper()
		for late := time.After(patience); ; {
			select {
			case b := <-beats:
				if heard[b.node] = true; fits(b.Clock) {
					return
				}
			case <-late:
				t.Fatal("no such wall-clock event")
			}
		}
	}
	until(func(c sim.Clock) bool { return c.Now > 0 && c.Pace == 2 && !c.Paused })
	// Events may run before the log says that the job does.
	poll(func() bool {
		err = c.Move(t.Context(), job, control.Paused)
		return err == nil
	})
	must(err)
	for range 3 {
		until(func(c sim.Clock) bool { return c.Paused && c.Behind == 0 })
	}
	must(c.SetPace(t.Context(), job, 0))
	must(c.Move(t.Context(), job, control.Running))
	if p := waitForEnd(t, c, job); p.Phase != control.Done || len(heard) != 1 {
		t.Errorf("called on %v; the job ended as %+v", heard, p)
	}
}
