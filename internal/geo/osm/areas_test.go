package osm

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// areaOf returns the area of a relation whose members are ways as in drawn. A role beyond the last
// way belongs to a member that the file lacks.
func areaOf(t *testing.T, roles []string, ways ...[]int) Geometry {
	relation := `<relation id="1"><tag k="type" v="multipolygon"/>`
	for i, role := range roles {
		relation += fmt.Sprintf(`<member type="way" ref="%d" role="%s"/>`, i+1, role)
	}
	d := drawn(t, relation+"</relation>", "", ways...)
	return d.RelationGeometry(&d.Relations[0])
}

func square(low, high int) []int {
	return []int{101 * low, 100*high + low, 101 * high, 100*low + high, 101 * low}
}

func TestAreasAreAssembledDespiteMistakes(t *testing.T) {
	lake, island, pond := square(0, 10), square(2, 8), square(4, 5)
	for _, c := range []struct {
		name, roles string
		ways        [][]int
		want        []float64
		flaw        string
	}{
		{"an island without a role", "outer,", [][]int{lake, island}, []float64{64}, ""},
		{"swapped roles", "inner,outer,inner", [][]int{lake, island, pond}, []float64{1, 64}, ""},
		{"one ring with two roles", "inner,outer",
			[][]int{lake[:3], lake[2:]}, []float64{100}, ""},
		{"holes that share a side", "outer,inner,inner",
			[][]int{lake, pond, {504, 604, 605, 505, 504}}, []float64{98}, ""},
		{"a hole on the outline", "outer,inner",
			[][]int{lake, {200, 400, 402, 202, 200}}, []float64{96}, ""},
		{"an outline that goes round its hole", "outer",
			[][]int{slices.Concat(lake, island, []int{0})}, []float64{64}, ""},
		{"a figure of eight", "outer",
			[][]int{{0, 202, 404, 400, 202, 4, 0}}, []float64{4, 4}, ""},
		{"a hole twice", "outer,inner,inner",
			[][]int{lake, pond, {505, 504, 404, 405, 505}}, []float64{99}, repeated},
		{"ways that overlap", "outer,outer", [][]int{lake[:4], lake[2:]}, []float64{100}, repeated},
		{"outlines that cross", "outer,outer",
			[][]int{island, square(3, 9)}, []float64{36, 36}, tangled},
		{"an island in an open outline", "outer,inner,outer",
			[][]int{lake[:4], island, pond}, []float64{1}, unclosed},
		{"an island in a missing outline", "inner,outer", [][]int{island}, nil, ""},
		{"a pond on a missing island", "outer,outer,inner",
			[][]int{lake, pond}, []float64{1, 100}, ""},
		{"an island without a role in a cut area", "outer,,outer",
			[][]int{lake, island}, []float64{64}, ""},
	} {
		roles := strings.Split(c.roles, ",")
		g := areaOf(t, roles, c.ways...)
		got := areas(g.Polygons)
		if !slices.Equal(got, c.want) || g.Flaw != c.flaw || g.Cut != (len(roles) > len(c.ways)) {
			t.Errorf("%s: got %v, %q and Cut %v, want %v and %q",
				c.name, got, g.Flaw, g.Cut, c.want, c.flaw)
		}
	}
}

func TestAnAreaMayEndAtASecondNodeInThePlaceOfItsFirst(t *testing.T) {
	twin := `<node id="6000" lon="0" lat="0"/>`
	d := drawn(t, twin, `<tag k="area" v="yes"/>`, []int{0, 200, 202, 6000})
	if got := areas(d.WayGeometry(&d.Ways[0]).Polygons); !slices.Equal(got, []float64{2}) {
		t.Errorf("got %v, want an area of 2", got)
	}
}

// gridSize is the width of the grid on which random rings lie.
const gridSize = 12

// boxRing returns a ring with a node at every point of the grid that it passes.
func boxRing(west, south, east, north int) []int {
	ring := []int{100*west + south}
	for i, step := range []int{100, 1, -100, -1} {
		for range []int{east - west, north - south}[i%2] {
			ring = append(ring, ring[len(ring)-1]+step)
		}
	}
	return ring
}

// nestedRings fills a box with rings that lie in or beside each other. They may touch, but differ.
func nestedRings(r *rand.Rand, west, south, east, north int) (rings [][]int) {
	if east <= west || north <= south {
		return nil
	}
	switch r.IntN(5) {
	case 0:
		x := west + r.IntN(east-west)
		return append(nestedRings(r, west, south, x, north),
			nestedRings(r, x+r.IntN(2), south, east, north)...)
	case 1:
		y := south + r.IntN(north-south)
		return append(nestedRings(r, west, south, east, y),
			nestedRings(r, west, y+r.IntN(2), east, north)...)
	}
	within := nestedRings(r, west+1, south+r.IntN(2), east-r.IntN(2), north-r.IntN(2))
	return append(within, boxRing(west, south, east, north))
}

// chequered returns random cells, which often touch only at their corners.
func chequered(r *rand.Rand) (rings [][]int) {
	for cell := range 7 * 7 {
		if x, y := cell/7, cell%7; cell == 0 || r.IntN(3) > 0 {
			rings = append(rings, boxRing(x, y, x+1, y+1))
		}
	}
	return rings
}

// covers applies the even-odd rule to rings on the grid, for the middle of a cell.
func covers(rings [][]int, x, y int) (in bool) {
	for _, ring := range rings {
		for i := 1; i < len(ring); i++ {
			low, high := min(ring[i-1], ring[i]), max(ring[i-1], ring[i])
			if high-low == 1 && low%100 == y && low/100 > x {
				in = !in
			}
		}
	}
	return in
}

// covering counts the polygons that cover a position.
func covering(polygons []Polygon, at sim.Vec) (count int) {
	holds := func(ring []sim.Vec) bool { return inside(ring, at) }
	for _, p := range polygons {
		if holds(p[0]) && !slices.ContainsFunc(p[1:], holds) {
			count++
		}
	}
	return count
}

func TestRandomRingsFollowTheEvenOddRule(t *testing.T) {
	for seed, end := tier.CostlySeeds(450); seed < end; seed++ {
		r := rand.New(rand.NewPCG(seed, 0))
		rings := nestedRings(r, 0, 0, gridSize, gridSize)
		if seed%3 == 0 {
			rings = chequered(r)
		}
		var ways [][]int
		var roles []string
		for _, ring := range rings {
			for len(ring) > 1 {
				length := min(2+r.IntN(12), len(ring))
				way := slices.Clone(ring[:length])
				if r.IntN(2) == 0 {
					slices.Reverse(way)
				}
				ways = slices.Insert(ways, r.IntN(len(ways)+1), way)
				roles = append(roles, []string{"outer", "inner", ""}[r.IntN(3)])
				ring = ring[length-1:]
			}
		}
		g := areaOf(t, roles, ways...)
		if g.Flaw != "" && len(rings) > 0 {
			t.Fatalf("seed %d: %s", seed, g.Flaw)
		}
		for cell := range gridSize * gridSize {
			x, y := cell/gridSize, cell%gridSize
			got := covering(g.Polygons, sim.Vec{X: float64(x) + 0.5, Y: float64(y) + 0.5})
			if want := covers(rings, x, y); got > 1 || (got == 1) != want {
				t.Fatalf("seed %d: %d polygons cover the cell %d, %d; the rings cover it: %v",
					seed, got, x, y, want)
			}
		}
		for _, ring := range slices.Concat(g.Polygons...) {
			if !isRing(append(slices.Clone(ring), ring[0])) {
				t.Fatalf("seed %d: the ring %v repeats a vertex", seed, ring)
			}
		}
	}
}
