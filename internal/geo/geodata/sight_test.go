package geodata

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// hills returns a grid of rolling, rough ground from 0 to about 300 m.
func hills(t testing.TB, r *rand.Rand, columns, rows int, west, south, side float64, earth bool) *Grid {
	var text strings.Builder
	fmt.Fprintf(&text, "ncols %d nrows %d xllcorner %v yllcorner %v cellsize %v\n", columns, rows, west, south, side)
	for j := range rows {
		for i := range columns {
			fmt.Fprintf(&text, "%.1f ", 130*(1+math.Sin(float64(i)/7)*math.Cos(float64(j)/5))+40*r.Float64())
		}
	}
	return mustGrid(t, text.String(), earth)
}

// sampledClearance is the least height of the line of sight above the ground, by brute force.
func sampledClearance(g *Grid, space *spatial.Space, a, b sim.Vec, refraction float64) float64 {
	const samples = 4000
	from, to := sim.Vec{X: a.X, Y: a.Y}, sim.Vec{X: b.X, Y: b.Y}
	m := space.Toward(from, to, 1, 0)
	d := space.Distance(from, to)
	least := math.Inf(1)
	for i := range samples + 1 {
		t := float64(i) / samples
		z := a.Z + (b.Z-a.Z)*t
		if g.earth {
			z -= d * d * t * (1 - t) / (2 * refraction * spatial.EarthRadius)
		}
		least = min(least, z-g.Height(space.Position(m, sim.Time(t*float64(m.Stop)))))
	}
	return least
}

func mustSpace(t testing.TB, earth bool) *spatial.Space {
	spec := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Min: sim.Vec{X: -1e6, Y: -1e6}, Max: sim.Vec{X: 1e6, Y: 1e6}}}
	if earth {
		spec = sim.Space{Kind: sim.Earth, Dims: 3, Bounds: sim.Box{Max: sim.Vec{X: 1, Y: 1}}}
	}
	space, err := spatial.New(spec)
	if err != nil {
		t.Fatal(err)
	}
	return space
}

// Raising both ends by the same height raises the whole line, so the sampled clearance gives the
// height at which Visible must change.
func TestSightEqualsBruteForce(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, c := range []struct {
		columns, rows     int
		west, south, side float64
		earth             bool
	}{
		{70, 45, -300, 50, 30, false}, {1, 9, 0, 0, 30, false},
		{70, 45, 8, 47, 0.005, true}, {64, 33, 179.8, -70, 0.01, true}, {40, 40, 350, 0, 0.01, true},
	} {
		g := hills(t, r, c.columns, c.rows, c.west, c.south, c.side, c.earth)
		space := mustSpace(t, c.earth)
		place := func() sim.Vec {
			u, v := (r.Float64()*1.2-0.1)*float64(c.columns), (r.Float64()*1.2-0.1)*float64(c.rows)
			if r.IntN(3) == 0 { // Lines between centres run along the borders of patches.
				u, v = float64(r.IntN(min(c.columns, 4)))+0.5, float64(r.IntN(c.rows))+0.5
			}
			p := space.Wrap(sim.Vec{X: c.west + u*c.side, Y: c.south + v*c.side})
			p.Z = 400 * r.Float64()
			return p
		}
		for range map[bool]int{true: 20, false: 200}[tier.IsReduced()] {
			a, b := place(), place()
			clearance := sampledClearance(g, space, a, b, 4.0/3)
			for _, margin := range []float64{-0.1, 1.5} { // Samples can only miss ground.
				up := sim.Vec{Z: margin - clearance}
				if got := g.Visible(a.Plus(up), b.Plus(up), 4.0/3); got != (margin > 0) {
					t.Fatalf("%+v: from %v to %v, %v m above the samples: %v", c, a.Plus(up), b.Plus(up), margin, got)
				}
			}
		}
	}
}

func TestARidgeBetweenTheCentresHides(t *testing.T) {
	saddle := mustGrid(t, "ncols 2 nrows 2 xllcenter 0 yllcenter 0 cellsize 1\n100 0\n0 100", false)
	for z, want := range map[float64]bool{49.999: false, 50: true} {
		if got := saddle.Visible(sim.Vec{Z: z}, sim.Vec{X: 1, Y: 1, Z: z}, 1); got != want {
			t.Errorf("at %v m: %v", z, got)
		}
	}
	if foot, top := (sim.Vec{}), (sim.Vec{X: 1, Z: 100}); !saddle.Visible(foot, top, 1) {
		t.Error("the ends of an even slope do not see each other")
	}
}

func TestTheSeaHidesWhatIsBeyondTheRadarHorizon(t *testing.T) {
	// The island in the north keeps the test from ending at the grid's greatest height.
	g := mustGrid(t, "ncols 2 nrows 3 xllcorner -0.1 yllcorner -0.1 cellsize 0.1\n500 -5\n0 0\n0 0", true)
	for metres, want := range map[float64]bool{28404: true, 28406: false, 2e7: false} {
		far := sim.Vec{X: metres / spatial.EarthRadius / degree, Z: 2}
		if got := g.Visible(sim.Vec{Z: 30}, far, 4.0/3); got != want {
			t.Errorf("at %v m: %v", metres, got)
		}
	}
}

func BenchmarkVisible(b *testing.B) {
	r := rand.New(rand.NewPCG(1, 2))
	g := hills(b, r, 600, 600, 8, 47, 1.0/3600, true)
	place := func() sim.Vec { return sim.Vec{X: 8 + r.Float64()/6, Y: 47 + r.Float64()/6, Z: 250 + 100*r.Float64()} }
	for b.Loop() {
		g.Visible(place(), place(), 4.0/3)
	}
}
