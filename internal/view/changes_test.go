package view

import (
	"fmt"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestAChangeWithinAListNamesItsItem(t *testing.T) {
	type berth struct {
		Load float64 `unit:"t"`
		Ship sim.EntityID
	}
	type port struct {
		Berths      []berth
		Grows, Long []int
	}
	b := watch(t, custom(sim.Space{}, sim.Minute, func(b *sim.Builder) {
		kind, dock := sim.DefineKind[port](b, "port", ""), sim.DefineEvent[sim.None](b, "dock", sim.Planned)
		sim.Handle(kind, dock, func(_ *sim.Context, s *port, _ sim.None) {
			s.Berths[1], s.Grows, s.Long[0], s.Long[99] = berth{5, 2}, append(s.Grows, 1), 1, 1
		})
		id := sim.Add(kind, sim.Vec{}, port{Berths: make([]berth, 3), Long: make([]int, 100)})
		sim.Add(kind, sim.Vec{}, port{})
		dock.Init(b, id, seconds(1), sim.None{})
	}), 1)
	b.goTo(seconds(2))
	got := ""
	for _, c := range ask[Causes](b, "causes", "time=1s&done=1").Events[0].Changes {
		got += fmt.Sprintf("%s %.3s%s; ", c.After.Name, c.After.Value, c.After.Unit)
	}
	if want := "Berths[1].Load 5t; Berths[1].Ship 2; Grows [1]; Long [1 ; "; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if linked := ask[Entity](b, "entity", "id=1").Linked; len(linked) != 1 || linked[0].ID != 2 {
		t.Errorf("the list refers to %v", linked)
	}
}
