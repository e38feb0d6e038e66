package evidence

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

func boxFrom(west, south, east, north float64) sim.Box {
	return sim.Box{Min: sim.Vec{X: west, Y: south}, Max: sim.Vec{X: east, Y: north}}
}

func TestDegreesAreToldFromMetresByTheirValues(t *testing.T) {
	for _, c := range []struct {
		box      sim.Box
		decimals int
		want     bool
	}{
		{boxFrom(8.501, 47.3, 8.6, 47.4), 3, true},
		{boxFrom(8.5, 47.3, 8.6, 47.4), 1, true},
		{boxFrom(190.123, -17, 191, -16), 3, true},
		{boxFrom(0, 0, 1.5, 1.5), 1, false},
		{boxFrom(10, 10, 11, 11), 0, false},
		{boxFrom(10.25, 10, 60, 40), 2, false},
		{boxFrom(8.501, 47.3, 8.6, 470), 3, false},
	} {
		if got := AreDegrees(c.box, c.decimals); got != c.want {
			t.Errorf("features %+v: got %v", c, got)
		}
	}
	for _, c := range []struct {
		centres sim.Box
		side    float64
		want    bool
	}{
		{boxFrom(8, 47, 9, 48), 1.0 / 1200, true},
		{boxFrom(5, 45, 15, 55), 0.25, true},
		{boxFrom(-179.5, -89.5, 179.5, 89.5), 1, true},
		{boxFrom(0.25, 0.25, 50, 50), 0.5, false},
		{boxFrom(-40, -40, 40, 40), 0.5, false},
		{boxFrom(5e5, 5e6, 5e5+9, 5e6+9), 0.05, false},
	} {
		if got := AreCellsDegrees(c.centres, c.side); got != c.want {
			t.Errorf("cells %+v: got %v", c, got)
		}
	}
}
