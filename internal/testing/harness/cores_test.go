package harness_test

import (
	"testing"
	"time"

	"github.com/simnode/simnode/internal/testing/harness"
	"github.com/simnode/simnode/sim"
)

//simnode:norace the tests of node and chaos run the same code with less work
func TestLinksAndTheRecorderLeaveTheMessageLoopOfSeveralWorkersFree(t *testing.T) {
	costs := harness.Network()
	costs.Survey = 0
	costs.RecordedByte = 100
	for _, workers := range []int{1, 4} {
		r := load{workers: workers, work: time.Millisecond, sends: local, lookaheads: 4}.run(t, 2, costs)
		got := r.Spent[r.Recorder]
		if got.Messages == 0 || got.Recording == 0 {
			t.Fatalf("%d workers: the recorder's node has spent %+v, want time for messages and recording", workers, got)
		}
		want := harness.Spent{Recorder: got.Recording}
		if workers == 1 {
			want = harness.Spent{Loop: got.Messages + got.Recording}
		}
		if got.Loop != want.Loop || got.Recorder != want.Recorder {
			t.Errorf("%d workers: the loop takes %v and the recorder %v, want %v and %v",
				workers, got.Loop, got.Recorder, want.Loop, want.Recorder)
		}
	}
}

// No node has more time than its cores, and no number of cores speeds up the recorder.
//
//simnode:norace the tests of node and chaos run the same code with less work
func TestARunWaitsForItsBusiestNodeAndGoroutine(t *testing.T) {
	l := load{workers: 4, work: 10 * time.Millisecond, sends: local, lookaheads: 4}
	for _, eachByte := range []float64{5_000, 50_000} {
		costs := harness.Network()
		costs.RecordedByte = eachByte
		r := l.run(t, 2, costs)
		spent := r.Spent[r.Recorder]
		least := max(spent.Recorder, spent.Total()/time.Duration(l.workers))
		if took := r.Elapsed + r.Ending; took < least || took > least*4/3 {
			t.Errorf("%v ns for each byte: the run takes %v, want a little more than %v", eachByte, took, least)
		}
	}
}

// The first horizon is one tick wide, so the first bounds end inside the buckets of all regions.
//
//simnode:norace the tests of node and chaos run the same code with less work
func TestAllWorkersShareTheFirstEvents(t *testing.T) {
	const nodes, workers, entities, work = 2, 8, 320, 10 * time.Millisecond
	model := func(pay harness.Pay) sim.Model {
		return sim.Define(sim.Model{Name: "start"}, func(b *sim.Builder, _ *struct{}) error {
			b.SetLimits(sim.Limits{Lookahead: sim.Second})
			kind := sim.DefineKind[int32](b, "starter", "")
			sim.OnStart(kind, func(c *sim.Context, _ *int32) { pay(c.Now(), work) })
			for range entities {
				sim.Add(kind, sim.Vec{}, 0)
			}
			return nil
		})
	}
	r := harness.Run(t, harness.Job{
		Nodes: nodes, Workers: workers, Balance: "off", Costs: harness.Network(),
		Program: func(_ int, pay harness.Pay) *sim.Program {
			p, err := sim.NewProgram(model(pay), &struct{}{}, sim.Space{}, 1, sim.Time(10*sim.Second))
			if err != nil {
				t.Error(err)
			}
			return p
		},
	})
	if even := entities * work / (nodes * workers); r.Elapsed > 2*even {
		t.Errorf("the run takes %v, but each worker's share takes %v", r.Elapsed, even)
	}
}
