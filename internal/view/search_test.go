package view

import (
	"fmt"
	"net/url"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// yard has entities without labels, with numbers as labels and with labels that differ in case, a
// spawned one, and two swarms with the same kind of agents.
func yard(b *sim.Builder) {
	b.SetSteps(sim.Second, sim.AllAtOnce)
	carts := sim.DefineKind[sim.None](b, "cart", "")
	sim.OnStart(carts, func(c *sim.Context, _ *sim.None) {
		if c.Self() == 1 {
			sim.Spawn(c, carts, sim.Vec{}, sim.None{})
		}
	})
	for range 12 {
		sim.Add(carts, sim.Vec{}, sim.None{})
	}
	gates := sim.DefineKind[int](b, "gate", "")
	sim.OnStart(gates, func(*sim.Context, *int) {})
	labels := []string{"14", "13", "North", "north"}
	sim.Draw(gates, sim.Style[int]{Label: func(_ sim.EntityID, i *int) string { return labels[*i] }})
	for i := range labels {
		sim.Add(gates, sim.Vec{}, i)
	}
	for _, name := range []string{"pond", "lake"} {
		fish := swarm.Kind[int]{Name: "fish", Count: 2, Step: func(*swarm.Turn[int], *swarm.Agent[int]) {}}
		if _, err := swarm.Define(b, swarm.Spec[int]{Name: name, Kinds: []swarm.Kind[int]{fish}, Sight: 1, Blocks: 4}); err != nil {
			panic(err)
		}
	}
}

func TestEveryNameThatIsShownFindsItsEntity(t *testing.T) {
	plane := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 300, Y: 300}}}
	inYard := watch(t, custom(plane, 20*sim.Second, yard), 2)
	for b, kinds := range map[*bench]map[string]int{
		inYard:     {"cart": 13, "gate": 4, "fish": 4},
		harbour(t): {"boat": 2, "dinghy": 2},
	} {
		b.goTo(min(seconds(100), b.prog.End-1))
		for kind, count := range kinds {
			found := ask[Found](b, "search", "text="+kind).Entities
			if len(found) != count {
				t.Fatalf("the search for %s finds %+v, want %d", kind, found, count)
			}
			for _, e := range found {
				expectFoundByName(b, e)
			}
		}
	}
	inYard.refuses("named", "name=NORTH", `2 entities match "NORTH"`)
	inYard.refuses("named", "name=fish+1", `as in "pond 1": pond 1, lake 1`)
	inYard.refuses("named", "name=gate+1", `no entity has "gate 1"`)
	if events := ask[Events](inYard, "events", "from=0s&text=cart+1"); events.Count != 1 {
		t.Errorf("cart 1 has the events %+v, want its start, and not those of cart 10", events.Events)
	}
}

func TestNamesakesAreListedWithTheirIDs(t *testing.T) {
	depot := func(b *sim.Builder) {
		buses := sim.DefineKind[int](b, "bus", "")
		sim.OnStart(buses, func(*sim.Context, *int) {})
		sim.Draw(buses, sim.Style[int]{Label: func(_ sim.EntityID, i *int) string { return []string{"", "1"}[*i] }})
		sim.Add(buses, sim.Vec{}, 0)
		sim.Add(buses, sim.Vec{}, 1)
	}
	plane := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 300, Y: 300}}}
	watch(t, custom(plane, sim.Second, depot), 1).refuses("named", "name=bus+1", "bus 1 (ID 1), bus 1 (ID 2)")
}

func expectFoundByName(b *bench, e Brief) {
	name := url.QueryEscape(e.Name)
	if card := ask[Entity](b, "entity", fmt.Sprint("id=", uint64(e.ID))); card.Name != e.Name {
		b.t.Errorf("the card of %q says %q", e.Name, card.Name)
	}
	if got := ask[Brief](b, "named", "name="+name); got.ID != e.ID {
		b.t.Errorf("%q means %+v, want %+v", e.Name, got, e)
	}
	if must(b.program())(b.t).isAgent(e.ID) {
		return
	}
	isOwn := func(o Occurrence) bool { return o.Entity == e.ID && o.Name == e.Name }
	if events := ask[Events](b, "events", "from=0s&text="+name).Events; !slices.ContainsFunc(events, isOwn) {
		b.t.Errorf("the filter %q finds %+v, want the events of %d", e.Name, events, e.ID)
	}
}
