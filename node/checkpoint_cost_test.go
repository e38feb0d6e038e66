package node_test

import (
	"context"
	"runtime"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// If a tenth of the 128-byte states change, an incremental checkpoint writes at most 1.5 times
// their size, including random streams, pending events and all other data of the entities.
func TestCheckpointsWriteWhatChanged(t *testing.T) {
	t.Parallel()
	const entities, hot = 20_000, 2_000
	p, err := sim.NewProgram(warmModel(entities, hot), &warm{}, sim.Space{}, 1, sim.Time(200*sim.Second))
	if err != nil {
		t.Fatal(err)
	}
	s := &memoryStore{}
	if _, err := node.RunPatient(context.Background(), p, node.Options{Regions: 4, Workers: 2, Checkpoints: &node.Checkpoints{
		Every: 10 * sim.Second, Number: s.next, Save: func(k *node.Capture, _ []byte) error { return s.save(k, 0, false) },
	}}); err != nil {
		t.Fatal(err)
	}
	if len(s.taken) < 2 {
		t.Fatalf("%d checkpoints", len(s.taken))
	}
	const changed = hot * 128.
	for _, k := range s.taken[1:] {
		ratio := float64(k.bytes()) / changed
		if ratio > 1.5 {
			t.Errorf("checkpoint %d wrote %.2f times what changed", k.number, ratio)
		}
		t.Logf("checkpoint %d at %v: %.2f times what changed", k.number, k.at, ratio)
	}
}

// bytes is the size of what a checkpoint wrote.
func (c *memoryCheckpoint) bytes() (n int) {
	for _, chunks := range c.chunks {
		for _, x := range chunks {
			n += len(x.data)
		}
	}
	return n
}

type heavyState struct{ Words [128]uint64 }

// heavyModel changes one entity per second, one after another, and calls seen before each change.
func heavyModel(entities int, seen func(second int)) sim.Model {
	return sim.Define(sim.Model{Name: "heavy"}, func(b *sim.Builder, p *warm) error {
		p.Limits.Lookahead = sim.Second
		b.SetLimits(p.Limits)
		turn := sim.DefineEvent[sim.None](b, "turn", sim.State)
		k := sim.DefineKind[heavyState](b, "cell", "changes when it is its turn")
		sim.OnStart(k, func(c *sim.Context, _ *heavyState) {
			if c.Self() == 1 {
				turn.Schedule(c, sim.Second, sim.None{})
			}
		})
		sim.Handle(k, turn, func(c *sim.Context, s *heavyState, _ sim.None) {
			seen(int(c.Now() / sim.Time(sim.Second)))
			s.Words[0]++
			turn.Send(c, c.Self()+1, sim.Second, sim.None{})
		})
		noise := sim.NewRand(1, 1) // states that cannot be compressed
		for range entities {
			var s heavyState
			for j := range s.Words {
				s.Words[j] = noise.Uint64()
			}
			sim.Add(k, sim.Vec{}, s)
		}
		return nil
	})
}

// While a checkpoint is being written, memory grows only by the entities that change meanwhile. The
// test blocks the writer until a twentieth of them have changed.
func TestCheckpointMemoryIsWhatChangesMeanwhile(t *testing.T) {
	const entities, before, after = 20_000, 5, 1_010
	live := func() float64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.GC()
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc)
	}
	var least, most float64
	measured := make(chan struct{})
	p, err := sim.NewProgram(heavyModel(entities, func(second int) {
		switch second {
		case before:
			least = live()
		case after:
			most = live()
			close(measured)
		}
	}), &warm{}, sim.Space{}, 1, sim.Time((after+10)*sim.Second))
	if err != nil {
		t.Fatal(err)
	}
	s := &memoryStore{}
	const pace = 1e9 // An unpaced run would wait for the writer at 20 s.
	if _, err := node.RunPatient(context.Background(), p, node.Options{Regions: 1, Workers: 1, Pace: pace, Checkpoints: &node.Checkpoints{
		Every: 10 * sim.Second, Number: s.next, Save: func(k *node.Capture, _ []byte) error {
			<-measured
			return s.save(k, 0, false)
		},
	}}); err != nil {
		t.Fatal(err)
	}
	if len(s.taken) == 0 || s.taken[0].at > sim.Time(10*sim.Second) {
		t.Fatalf("%d checkpoints, not one at 10 s", len(s.taken))
	}
	each := float64(s.taken[0].bytes()) / entities
	grown, touched := most-least, each*(after-10)
	t.Logf("grown by %.0f bytes; what changed is %.0f of %.0f", grown, touched, each*entities)
	if grown < touched/2 || grown > 1.5*touched {
		t.Errorf("memory has grown by %.0f bytes while %.0f changed", grown, touched)
	}
}
