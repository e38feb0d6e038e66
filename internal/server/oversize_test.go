package server

import (
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

type freightParams struct {
	Cargo  int  `default:"0" doc:"bytes in the state of each ship"`
	Sail   bool `default:"false" doc:"the ships change sides"`
	Crates int  `default:"0" doc:"events of 1 kB that each ship sends the other at once"`
	Panic  int  `default:"0" doc:"length of the text with which a ship panics"`
	Name   int  `default:"1" doc:"length of the name of a series"`
}

type ship struct{ Cargo []byte }

// cargoOf returns bytes that cannot be compressed.
func cargoOf(id sim.EntityID, size int) []byte {
	cargo := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{byte(id)}).Read(cargo) // never fails
	return cargo
}

// freight is a model of two ships, one in each half of the space, whose messages have any size.
func freight() sim.Model {
	return sim.Define(sim.Model{Name: "freight"}, func(b *sim.Builder, p *freightParams) error {
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1000, Y: 1}}})
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 1, Speed: 100})
		ships := sim.DefineKind[ship](b, "ship", "")
		crate := sim.DefineEvent[[125]uint64](b, "crate", sim.Planned)
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		ticks := sim.DefineCounter(b, strings.Repeat("n", p.Name), "1", "")
		sim.Handle(ships, crate, func(*sim.Context, *ship, [125]uint64) {})
		sim.Handle(ships, tick, func(c *sim.Context, _ *ship, _ sim.None) {
			ticks.Add(c, 1)
			c.Again(sim.Second)
		})
		sim.OnStart(ships, func(c *sim.Context, s *ship) {
			if p.Panic > 0 {
				panic(strings.Repeat("€", p.Panic))
			}
			s.Cargo = cargoOf(c.Self(), p.Cargo)
			if from := c.Position(); p.Sail {
				c.Publish(sim.Motion{From: from, Vel: sim.Vec{X: 100 - from.X/5}, Stop: sim.Time(10 * sim.Second)})
			}
			for range p.Crates {
				crate.Send(c, 3-c.Self(), sim.Second, [125]uint64{})
			}
			tick.Schedule(c, sim.Second, sim.None{})
		})
		sim.Add(ships, sim.Vec{X: 100}, ship{})
		sim.Add(ships, sim.Vec{X: 900}, ship{})
		b.Results(func(f *sim.Final) (map[string]any, error) {
			var sums string
			sim.Each(f, ships, func(_ sim.EntityID, s *ship) { sums += fmt.Sprint(" ", crc32.ChecksumIEEE(s.Cargo)) })
			return map[string]any{"sums": sums}, nil
		})
		return nil
	})
}

func submitFreight(t *testing.T, c *api.Client, settings string, spec control.Spec) string {
	t.Helper()
	path := file(t, "model: freight\nend: 1 min\n"+settings+"\n")
	bundle, err := scenario.Pack(path, scenario.Options{Models: []sim.Model{freight()}})
	if err != nil {
		t.Fatal(err)
	}
	job, err := c.Submit(patient(t), api.Submission{Name: "s.yaml", Bundle: bundle.Data, Spec: spec})
	if err != nil {
		t.Fatal(err)
	}
	return job
}

//simnode:race
func TestAMessageThatIsTooLargeFailsItsJobAndIsNamed(t *testing.T) {
	t.Parallel()
	nodes := testCluster(t, 2, func(c *Config) { c.Models, c.maxMessage = []sim.Model{freight()}, 512<<10 })
	user := client(t, nodes[0])
	for _, c := range []struct{ params, want string }{
		{"crates: 1000", "cannot send the events and publications of one time slice to node"},
		{"cargo: 600000, sail: true", "cannot send the entities that migrate at"},
		{"cargo: 600000", "cannot send final states to node"},
		{"panic: 30000", "€ [...] €"},
		{"name: 70000", "give the model's series shorter names"},
	} {
		job := submitFreight(t, user, "params: {"+c.params+"}", control.Spec{})
		if p := waitForEnd(t, user, job); p.Phase != control.Failed || !strings.Contains(p.Reason, c.want) {
			t.Errorf("%s: %s: %.400s", c.params, p.Phase, p.Reason)
		}
	}
	job := submitFreight(t, user, "params: {cargo: 400000, sail: true}", control.Spec{})
	if p := waitForEnd(t, user, job); p.Phase != control.Done {
		t.Errorf("the next job: %+v", p)
	}
}

// The ships migrate, are saved and copied, are restored without one node, and end on two.
func TestLargeEntitiesOutliveANode(t *testing.T) {
	tier.Slow(t)
	const cargo = 70 << 20
	nodes := testCluster(t, 3, func(c *Config) { c.Models = []sim.Model{freight()} })
	user := client(t, nodes[0])
	spec := control.Spec{Checkpoints: control.Checkpoints{EverySim: 20 * sim.Second}}
	job := submitFreight(t, user, fmt.Sprintf("pace: 5\nparams: {cargo: %d, sail: true, crates: 70000}", cargo), spec)
	reach(t, user, job, sim.Time(21*sim.Second))
	if err := user.Move(t.Context(), job, control.Paused); err != nil {
		t.Fatal(err)
	}
	committed(t, nodes[0], job, 1)
	if err := nodes[2].Close(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "a recovery", func() bool { return nodes[0].machine.state.Load().Job(job).Restore != nil })
	if err := user.Move(t.Context(), job, control.Running); err != nil {
		t.Fatal(err)
	}
	if p := waitForEnd(t, user, job); p.Phase != control.Done {
		t.Fatalf("%+v", p)
	}
	r, err := user.Results(t.Context(), job)
	if err != nil {
		t.Fatal(err)
	}
	wantParts(t, string(r.Summary), fmt.Sprint(" ", crc32.ChecksumIEEE(cargoOf(1, cargo)), " ", crc32.ChecksumIEEE(cargoOf(2, cargo))))
}
