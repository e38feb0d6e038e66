package loadbalance

import (
	"math"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

const side = 1000

// bisect partitions a square by plain recursive bisection.
func bisect(t *testing.T, kind sim.SpaceKind, points []Point, regions int) *partition.Map {
	wraps := kind == sim.Torus
	space, err := spatial.New(sim.Space{Kind: kind, Dims: 2, Periodic: [3]bool{wraps, wraps}, Bounds: sim.Box{Max: sim.Vec{X: side, Y: side}}})
	if err != nil {
		t.Fatal(err)
	}
	var list []partition.Point
	for _, p := range points {
		list = append(list, partition.Point{Pos: p.Pos, Weight: 1})
	}
	m, err := partition.Build(space, list, regions)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// scatter returns n points of weight 1 in a rectangle.
func scatter(seed uint64, n int, x0, x1, y0, y1 float64) (points []Point) {
	r := sim.NewRand(seed, 1)
	for range n {
		points = append(points, Point{Pos: sim.Vec{X: x0 + r.Float64()*(x1-x0), Y: y0 + r.Float64()*(y1-y0)}, Entities: 1, Weight: 1})
	}
	return points
}

func loadsOf(m *partition.Map, points []Point) []float64 {
	loads := make([]float64, m.Len())
	for _, p := range points {
		loads[m.Region(p.Pos)] += p.Weight
	}
	return loads
}

func movedBetween(a, b *partition.Map, points []Point) (n float64) {
	for _, p := range points {
		if a.Region(p.Pos) != b.Region(p.Pos) {
			n += p.Entities
		}
	}
	return n
}

// settle calls Shift until the map is stable, and checks each change against brute force.
func settle(t *testing.T, m *partition.Map, points []Point, capacity []float64, limits Limits) *partition.Map {
	for range 200 {
		for i := range points {
			points[i].Region = m.Region(points[i].Pos)
		}
		c := Shift(m, points, capacity, limits)
		if c == nil {
			return m
		}
		if moved := movedBetween(m, c.Map, points); moved != c.Moved || moved == 0 || moved > limits.Moved && c.Before < largeGain*c.After {
			t.Fatalf("%v entities move, the limit is %v: %v, %v to %v", moved, limits.Moved, c.Moved, c.Before, c.After)
		}
		m = c.Map
	}
	t.Fatal("the map never comes to rest")
	return nil
}

func equal(n int) []float64 { return slices.Repeat([]float64{1}, n) }

// Shift converges from a map built for other points, with capacities that are unequal or 0.
func TestShiftReachesAnyCapacities(t *testing.T) {
	t.Parallel()
	for seed := range tier.Pick[uint64](10, 100) {
		r, capacity := sim.NewRand(seed, 3), []float64{1}
		for range 1 + r.IntN(11) {
			capacity = slices.Insert(capacity, int(r.IntN(2)), []float64{0, 0.5, 1, 1, 3}[r.IntN(5)])
		}
		m := bisect(t, []sim.SpaceKind{sim.Plane, sim.Torus}[seed%2], scatter(1, 100, 0, side, 0, side), len(capacity))
		x, y := r.Uniform(1, 700), r.Uniform(1, 700)
		points := scatter(seed, 1000, x, x+299, y, y+299)
		for i, load := range loadsOf(settle(t, m, points, capacity, Limits{Moved: 100}), points) {
			if share := 1000 * capacity[i] / sum(capacity); load > (1+tolerance)*share+2*min(share, 1) {
				t.Fatalf("seed %d: region %d has %v, its share is %v", seed, i, load, share)
			}
		}
	}
}

func TestShiftLeavesAlone(t *testing.T) {
	even := scatter(1, 1000, 0, side, 0, side)
	m := bisect(t, sim.Torus, even, 8)
	for name, points := range map[string][]Point{
		"even load": even, "nothing": nil, "no load": {{Entities: 5}}, "NaN": {{Entities: 1, Weight: math.NaN()}},
		"all in one place": scatter(1, 100, 7, 7, 7, 7), "within the tolerance": append(scatter(2, 5, 0, 9, 0, 9), even...),
	} {
		if c := Shift(m, points, equal(8), Limits{Moved: 1000}); c != nil {
			t.Errorf("%s: %v entities move", name, c.Moved)
		}
	}
	if Shift(m, even, make([]float64, 8), Limits{Moved: 1000}) != nil {
		t.Error("a change without any capacity")
	}
}

func TestCrowdInOneRegionIsSplitDownToTheMargin(t *testing.T) {
	m, crowd := bisect(t, sim.Torus, scatter(1, 1000, 0, side, 0, side), 16), scatter(2, 1600, 100, 140, 100, 140)
	for margin, most := range map[float64]float64{2: 110, 30: 800} {
		got := settle(t, m, crowd, equal(16), Limits{Moved: 160, Margin: 2 * margin})
		for i, load := range loadsOf(got, crowd) {
			if b := got.Box(i); load > most || load > 0 && min(b.Max.X-b.Min.X, b.Max.Y-b.Min.Y) < margin {
				t.Errorf("margin %v: region %d has %v in %v", margin, i, load, b)
			}
		}
	}
}

func TestFarOffMapCatchesUpInOneStep(t *testing.T) {
	m, crowd := bisect(t, sim.Torus, scatter(1, 1000, 0, side, 0, side), 8), scatter(2, 800, 10, 200, 10, 200)
	if c := Shift(m, crowd, equal(8), Limits{Moved: 64, CatchUp: 800}); c.Leap || c.After > 1+tolerance {
		t.Errorf("%v to %v, leap: %v", c.Before, c.After, c.Leap)
	}
}

func TestQueueAlongTheBorderChangesItsAxis(t *testing.T) {
	m, queue := bisect(t, sim.Plane, scatter(1, 100, 0, side, 0, 10), 2), scatter(2, 100, 200, 200, 0, side)
	if loads := loadsOf(settle(t, m, queue, equal(2), Limits{Moved: 10}), queue); loads[0] != 50 {
		t.Errorf("loads %v", loads)
	}
}

func TestTiesRepelBorders(t *testing.T) {
	group := scatter(2, 40, 498, 502, 0, 10)
	for i := range group {
		group[i].Ties = 39
	}
	points := slices.Concat(scatter(1, 1000, 0, 500, 0, 10), scatter(3, 1000, 500, side, 0, 10), group)
	m := bisect(t, sim.Plane, points, 2)
	before, after := loadsOf(m, group), loadsOf(settle(t, m, points, equal(2), Limits{Moved: 200, Margin: 8}), group)
	if slices.Min(before) == 0 || slices.Min(after) > 0 {
		t.Errorf("the group is divided %v before and %v after", before, after)
	}
}
