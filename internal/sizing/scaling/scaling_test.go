package scaling

import (
	"fmt"
	"math"
	"runtime"
	"runtime/debug"
	"testing"
	"time"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/nodeloop"
	"github.com/simnode/simnode/sim"
)

// measured returns the setting for a million birds on each node, each of which sees ten others and
// turns once a second. The costs are those that these benchmarks gave:
//
//	go test ./examples/flock -run XXX -bench Member -benchtime 1x      # the engine
//	go test ./cluster/transport -run XXX -bench RoundTrip/TLS -cpu 1   # four ends of messages
//	go test ./node -run XXX -bench 'BenchmarkMove$'
//	go test ./node ./record -run XXX -bench 'ObservationFrames|Job/sample' -cpu 1
func measured(nodes int) Setting {
	// The cut was measured after 5 s. It counts twice, for the birds that stray in the time left.
	// Moves are as many as if all birds flew straight. The deviation between nodes is assumed. The
	// engine's costs at 1,024 nodes also stand for 64 and 256.
	f := Flock{
		Lookahead: 100 * sim.Millisecond, CutEvery: 37 * sim.Second, Alone: 4164 * time.Millisecond, Slowdown: 1.199, FrameBytes: 13.37e6,
		Cut: 2 * 640 * time.Millisecond, Moves: 22_000, MoveOut: 10 * time.Nanosecond, MoveIn: 95 * time.Nanosecond,
		NodeDeviation: 0.02, StepDeviation: 0.2912,
	}
	switch {
	case nodes == 2:
		f.CutEvery = 26 * sim.Second
		f.Slowdown = 1.118
		f.FrameBytes = 7.049e6
		f.Alone = 3722 * time.Millisecond
		f.Cut = 2 * 426 * time.Millisecond
		f.StepDeviation = 0.08701
	case nodes > control.MaxRegions/2:
		f.CutEvery = 49 * sim.Second
		f.Slowdown = 1.194
		f.FrameBytes = 17.62e6
		f.Alone, f.StepDeviation = 3786*time.Millisecond, 0.07555
		f.Cut, f.Moves = 2*652*time.Millisecond, 20_000
	}
	// Each turn of a bird is one value of a sample.
	recording := Recording{
		Observations: 1e6, Bytes: 10.65, Cores: 16,
		Encode: 51 * time.Nanosecond, Merge: 304 * time.Nanosecond, Measure: 155 * time.Nanosecond,
	}
	return Setting{
		Flock: f, Nodes: nodes, Latency: 100 * time.Microsecond, Message: 11600 * time.Nanosecond, Byte: 1.4,
		ReportEvery: control.ReportEvery(nodes), Steps: 10, Seed: 1, Recording: recording,
	}
}

func run(t testing.TB, s Setting) Result {
	t.Helper()
	r, err := Run(s)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// ideal returns a setting in which nothing but the events takes time, a tenth of a second for each
// simulated one.
func ideal(nodes int) Setting {
	f := Flock{Lookahead: 100 * sim.Millisecond, CutEvery: sim.Second, Alone: 100 * time.Millisecond, Slowdown: 1}
	return Setting{Flock: f, Nodes: nodes, ReportEvery: control.ReportEvery(nodes), Steps: 10}
}

func TestEachCostLowersTheEfficiencyAsExpected(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Setting)
		want   float64
	}{
		"none":            {func(*Setting) {}, 1},
		"a slower engine": {func(s *Setting) { s.Slowdown = 1.25 }, 0.8},
		"a cut":           {func(s *Setting) { s.Cut = s.Alone }, 0.5},
		"moves to and from 8 peers": {func(s *Setting) {
			s.Moves = 1000
			s.MoveOut = s.Alone / 32_000
			s.MoveIn = 3 * s.Alone / 32_000
		}, 0.5},
		"frames": {func(s *Setting) { s.FrameBytes, s.Byte = 1e8, 0.5 }, 0.5},
	} {
		s := ideal(9)
		c.change(&s)
		if got := run(t, s).Efficiency; math.Abs(got-c.want) > 0.03 {
			t.Errorf("%s: efficiency %.3f, expected %v", name, got, c.want)
		}
	}
}

func TestRecordingLowersTheEfficiencyAsExpected(t *testing.T) {
	const each = 100 * time.Microsecond // as long as the event that makes the observation
	for costs, want := range map[Recording]float64{
		{Encode: each}:             0.5,
		{Measure: each / 10}:       1,
		{Measure: each, Cores: 3}:  1.0 / 9,
		{Merge: each, Cores: 3}:    3.0 / 9,
		{Bytes: 100_000, Cores: 3}: 3.0 / 9,
	} {
		s := ideal(9)
		s.Byte = 1
		s.Recording = costs
		s.Recording.Observations = 1000
		if got := run(t, s).Efficiency; math.Abs(got/want-1) > 0.05 {
			t.Errorf("%+v: efficiency %.3f, expected %.3f", costs, got, want)
		}
	}
}

func TestLatencyBeyondALookaheadSetsTheSpeed(t *testing.T) {
	s := ideal(9)
	s.Latency, s.Steps = 50*time.Millisecond, 40
	// A report and a grant let a member advance by half a lookahead to a whole one.
	if got := run(t, s).Second; got < 19*s.Latency || got > 44*s.Latency {
		t.Errorf("a second takes %v at a latency of %v", got, s.Latency)
	}
}

func TestTheCoordinatorIsChargedSerially(t *testing.T) {
	s := ideal(25)
	s.Message = 200 * time.Microsecond
	r := run(t, s)
	if most := 1 / s.Message.Seconds(); r.Messages > 1.1*most || r.Busy < 0.9 || r.Efficiency > 0.8 {
		t.Errorf("%+v, although the coordinator can take only %v messages a second", r, most)
	}
	if again := run(t, s); again != r {
		t.Errorf("%+v, and then %+v", r, again)
	}
}

func TestRarerReportsRelieveABusyCoordinator(t *testing.T) {
	s := ideal(25)
	s.Steps = 3
	s.Alone = time.Second
	s.Message = 300 * time.Microsecond
	often := run(t, s)
	s.ReportEvery = control.ReportEvery(1024)
	if rare := run(t, s); often.Efficiency > 0.8*rare.Efficiency {
		t.Errorf("%+v, and with reports every %v %+v", often, s.ReportEvery, rare)
	}
}

func TestRelaysRelieveABusyCoordinator(t *testing.T) {
	s := ideal(100)
	s.Steps, s.Message = 3, 50*time.Microsecond
	direct := run(t, s)
	s.Relays = nodeloop.Relays{Group: 10, Hold: time.Millisecond}
	if relayed := run(t, s); direct.Efficiency > 0.8*relayed.Efficiency {
		t.Errorf("%+v, and with relays %+v", direct, relayed)
	}
}

// BenchmarkFlock simulates the weak scaling of the flock. 4,096 nodes take minutes and 5 GB.
//
//	go test ./internal/sizing/scaling -run XXX -bench Flock -benchtime 1x
//
// Nodes advance on grants alone, and nothing is balanced. Each row is of one seed:
//
//	nodes  efficiency  unhindered  recording, s/s  a cut, s  coordinator busy
//	2      0.85        0.85        0.35            0.9       1%
//	64     0.37        0.67        11              1.5       59%
//	256    0.09        0.66        45              2.1       66%
//	1,024  0.02        0.65        179             4.5       49%
//	4,096  0.005       0.64        717             14        55%
//
// The recorder's time grows with the nodes, and sets the speed from about 35 on.
//
// At 1,024 nodes, a member with its ghosts takes 1.2 times as long as one region (BenchmarkMember
// in examples/flock). The protocol, cuts and variation leave 0.78 of that speed. A message costs
// 11.6 µs at each end (BenchmarkRoundTrip/TLS), and the coordinator and the relays also pay the
// processor time of their code. A migration costs every other node 95 ns (BenchmarkMove in node).
// Nodes vary by an assumed 2%. Steps vary as they did in BenchmarkMember, noise included: by 29% in
// the three middle rows, and 8 to 9% in the others. Two real nodes reach 0.75 to 0.83 with a flock
// of 400,000.
func BenchmarkFlock(b *testing.B) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(5 << 30))
	for _, nodes := range []int{2, 64, 256, 1024, 4096} {
		if testing.Short() && nodes > 2 {
			break
		}
		b.Run(fmt.Sprintf("nodes=%d", nodes), func(b *testing.B) {
			s := measured(nodes)
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			s.Clock = threadClock
			var r Result
			for b.Loop() {
				r = run(b, s)
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(r.Efficiency, "efficiency")
			b.ReportMetric(r.Unhindered, "unhindered")
			b.ReportMetric(r.Recording.Seconds(), "recording-s/s")
			b.ReportMetric(r.Unhindered*s.Slowdown, "of-the-engine's")
			b.ReportMetric(r.Second.Seconds(), "s/s")
			b.ReportMetric(r.Pause.Seconds(), "s/cut")
			b.ReportMetric(r.Start.Seconds(), "s/start")
			b.ReportMetric(r.Messages, "messages/s")
			b.ReportMetric(r.Busy, "coordinator-busy")
		})
	}
}
