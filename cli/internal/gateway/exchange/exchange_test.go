package exchange_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// pondModel declares what the manual asks of a model in Go. It keeps one duck.
func pondModel() sim.Model {
	type update struct {
		Kind  string `enum:"duck"`
		Key   int64
		At    sim.Vec
		Gone  bool
		Speed float64 `min:"1"`
		Side  string  `enum:"wild"`
	}
	// X and Speed hide the engine's attributes.
	type duck struct {
		Key, Side   int64
		X, Y, Speed float64
	}
	type pond struct{ Duck sim.EntityID }
	return sim.Define(sim.Model{Name: "pond", Summary: "takes a duck", Version: 1}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 100}}})
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Speed: 10, Range: 10, SpawnRadius: 200})
		ponds := sim.DefineKind[pond](b, "pond", "")
		ducks := sim.DefineKind[duck](b, "duck", "")
		public := sim.DefinePublic[sim.None](b)
		leave := sim.DefineEvent[sim.None](b, "leave", sim.Planned)
		sim.Handle(ponds, sim.DefineInput[update](b, "visit", ""), func(c *sim.Context, s *pond, u update) {
			if u.Gone {
				leave.Send(c, s.Duck, sim.Second, sim.None{})
			} else {
				s.Duck = sim.Spawn(c, ducks, u.At, duck{u.Key, 4, u.At.X, u.At.Y, u.Speed})
			}
		})
		sim.OnStart(ducks, func(c *sim.Context, s *duck) {
			public.Publish(c, sim.Motion{Start: c.Now(), Stop: sim.Never, From: sim.Vec{X: s.X, Y: s.Y}, Vel: sim.Vec{X: s.Speed}}, sim.None{})
		})
		sim.Handle(ducks, leave, func(c *sim.Context, _ *duck, _ sim.None) { c.Remove() })
		sim.Draw(ducks, sim.Style[duck]{Label: func(sim.EntityID, *duck) string { return "Jemima" }})
		b.DrawCategories("side", sim.Category{Value: 4, Name: "wild", Colour: "green"})
		sim.Add(ponds, sim.Vec{}, pond{})
		return nil
	})
}

func TestAModelInGoTakesAnEntityAndPublishesIt(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, file := t.Context(), filepath.Join(t.TempDir(), "pond.yaml")
	must(os.WriteFile(file, []byte("model: pond\nend: 1 min"), 0o600))
	run := session.Start(ctx, session.Options{Models: []sim.Model{pondModel()}, File: file, Out: t.TempDir(), Record: "off",
		Participants: []participant.Terms{{Name: "p"}}})
	c, err := session.Join(ctx, run, "p")
	must(err)
	inlets, err := exchange.Connect(ctx, c)
	must(err)
	if len(inlets) != 1 || inlets[0].KindName != "duck" {
		t.Fatalf("the inlets are %v", inlets)
	}
	r := exchange.NewReader(c.Description, "x")
	after := func(in participant.Input) []exchange.Entity {
		c.Send(in)
		step, err := c.AdvanceTo(ctx, c.Now().Add(10*sim.Second), r.Question)
		must(err)
		if step.Refused != nil {
			t.Fatal(step.Refused)
		}
		list, err := r.Entities(step.Read)
		must(err)
		return list
	}
	s := exchange.State{Side: "wild", Position: sim.Vec{X: 5, Y: 7}, Velocity: sim.Vec{X: 2}}
	got := after(inlets[0].Report(-exchange.MaxKey, s))
	s.Position.X += 20
	if len(got) != 1 || got[0] != (exchange.Entity{State: s, ID: got[0].ID, Kind: 1, Name: "Jemima", Key: -exchange.MaxKey}) {
		t.Errorf("after the report, the run has %+v", got)
	}
	if got = after(inlets[0].Drop(-exchange.MaxKey)); len(got) != 0 {
		t.Errorf("after the drop, the run has %+v", got)
	}
	_, err = c.Leave(ctx)
	must(err)
	_, err = run.Wait(ctx)
	must(err)
}
