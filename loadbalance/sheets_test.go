package loadbalance

import (
	"math"
	"slices"
	"testing"

	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// The first sheet is even but light. The second is heavy, and has all its load in one region.
func TestEachSheetIsBalancedByItself(t *testing.T) {
	s, _ := spatial.New(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 1}}})
	halves, _ := partition.Build(s, nil, 2)
	m, err := partition.Stack([]*partition.Map{halves, halves}, []int{1, 0, 0, 1})
	if err != nil {
		t.Fatal(err)
	}
	var points []Point
	for i := range 100 {
		light, heavy := sim.Vec{X: float64(i) + 0.5}, sim.Vec{X: float64(i) / 5}
		points = append(points, Point{Pos: light, Entities: 1, Weight: 1, Region: m.RegionIn(0, light)},
			Point{Pos: heavy, Entities: 1, Weight: 50, Region: m.RegionIn(1, heavy)})
	}
	capacity, limits := []float64{3, 1, 1, 1}, Limits{Moved: 100}
	c := Shift(m, points, capacity, limits)
	if c == nil || c.Map.Version() != 2 || !slices.Equal(c.Map.Layout(), m.Layout()) {
		t.Fatalf("change %+v", c)
	}
	if at := c.Map.Splits(); at[0].At != 50 || math.Abs(at[1].At-15) > 0.5 || math.Abs(c.Moved-25) > 2 {
		t.Errorf("splits %v move %g entities; want 50, and 15 for three quarters of the load", at, c.Moved)
	}
	for i := range points {
		points[i].Region = c.Map.RegionIn(m.SheetOf(points[i].Region), points[i].Pos)
	}
	if again := Shift(c.Map, points, capacity, limits); again != nil {
		t.Errorf("even sheets change again: %+v", again)
	}
}
