package simtest_test

import (
	"context"
	"fmt"
	"log"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// A letter travels from office to office by the quickest way.
func Example_network() {
	type letter struct{ To int }
	model := sim.Define(sim.Model{Name: "post"}, func(b *sim.Builder, _ *struct{}) error {
		net, err := sim.DefineNetwork(b, sim.NetworkSpec{Name: "post", Edges: []sim.Edge{
			{From: "Ash", To: "Elm", Delay: 5 * sim.Hour},
			{From: "Ash", To: "Oak", Delay: sim.Hour},
			{From: "Oak", To: "Elm", Delay: 2 * sim.Hour},
		}})
		if err != nil {
			return err
		}
		b.SetLimits(sim.Limits{Lookahead: sim.Hour})
		offices, quickest := sim.DefineKind[sim.None](b, "office", ""), net.Routes(sim.ByDelay)
		for i := range net.Nodes() {
			net.Place(sim.Add(offices, sim.Vec{}, sim.None{}), i)
		}
		arrive := sim.DefineEvent[letter](b, "arrive", sim.Planned)
		sim.Handle(offices, arrive, func(c *sim.Context, _ *sim.None, l letter) {
			here, _ := net.NodeOf(c.Self())
			fmt.Println(net.Name(here), "after", c.Now().Seconds()/3600, "h")
			if arc, ok := quickest.Next(here, l.To); ok {
				arrive.Send(c, net.Entity(arc.To), arc.Delay, l)
			}
		})
		elm, _ := net.Node("Elm")
		arrive.Init(b, net.Entity(0), 0, letter{To: elm})
		return nil
	})
	p, err := sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, sim.Time(sim.Day))
	if err != nil {
		log.Fatal(err)
	}
	if _, err := node.Run(context.Background(), p, node.Options{Regions: 1}); err != nil {
		log.Fatal(err)
	}
	// Output:
	// Ash after 0 h
	// Oak after 1 h
	// Elm after 3 h
}
