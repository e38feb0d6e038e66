package node_test

import (
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// numberedRows returns a sequential program that observes the numbers below count as labelled
// values, a given number of them at each instant.
func numberedRows(t *testing.T, count, perInstant int) *sim.Program {
	setup := func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{})
		b.SetSequential()
		k := sim.DefineKind[int](b, "counter", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		numbers := sim.DefineKeyedSeries(b, sim.SampleSeries, "numbers", "1", "", func(uint64) string { return "all" })
		for range perInstant {
			sim.Add(k, sim.Vec{}, 0)
		}
		sim.OnStart(k, func(c *sim.Context, _ *int) { tick.Schedule(c, sim.Second, sim.None{}) })
		sim.Handle(k, tick, func(c *sim.Context, ticks *int, _ sim.None) {
			numbers.Set(c, 0, float64(*ticks*perInstant+int(c.Self())-1))
			*ticks++
			if *ticks < count/perInstant {
				tick.Schedule(c, sim.Second, sim.None{})
			}
		})
		return nil
	}
	end := sim.Time(count+1) * sim.Time(sim.Second)
	p, err := sim.NewProgram(sim.Define(sim.Model{Name: "numbers"}, setup), &struct{}{}, sim.Space{}, 1, end)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// The rows of one long instant fill several blocks before the sink may have any of them.
//
//simnode:race
func TestSequentialRunsReuseOnlyTheMemoryOfRecordedRows(t *testing.T) {
	const count = 60_000
	spare := new(node.SpareMemory)
	for _, perInstant := range []int{1, 20_000, 3, 2000} {
		next := 0
		sink := sinkFunc(func(obs []sim.Observation) error {
			for i := range obs {
				if _, _, got := obs[i].Labeled(); got != float64(next) && !t.Failed() {
					t.Errorf("%d per instant: row %d has the value %v", perInstant, next, got)
				}
				next++
			}
			return nil
		})
		mustRun(t, numberedRows(t, count, perInstant), node.Options{Sink: sink, Spare: spare})
		if next != count {
			t.Errorf("%d per instant: got %d rows, want %d", perInstant, next, count)
		}
	}
}
