package view

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestTownsWithoutASpaceAreDrawnOnTheEarth(t *testing.T) {
	b := watch(t, example("epidemic-world", shipped()["epidemic-world"]), 2)
	b.goTo(sim.Time(sim.Hour))
	if space := ask[About](b, "about", "").Space; space.Kind != "earth" || space.Bounds[0] > -100 {
		t.Errorf("%+v", space)
	}
	found := ask[Found](b, "search", "text=tokyo").Entities
	if len(found) != 1 || int(found[0].Position[0]) != 139 || int(found[0].Position[1]) != 35 {
		t.Errorf("%+v", found)
	}
	if pairs := ask[Closest](b, "closest", "limit=1").Pairs; len(pairs) != 1 || pairs[0].Distance > 50e3 {
		t.Errorf("%+v", pairs)
	}
}
