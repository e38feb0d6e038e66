package sensing

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

func TestAVicinityHoldsAllWithinItsRadiusAndFewOthers(t *testing.T) {
	bounds := sim.Box{Min: sim.Vec{X: -180, Y: -90}, Max: sim.Vec{X: 180, Y: 90}}
	r := rand.New(rand.NewPCG(1, 2))
	points := make([]sim.Vec, 300)
	for i := range points {
		points[i] = sim.Vec{X: 360*r.Float64() - 180, Y: 180*r.Float64() - 90}
	}
	slices.SortFunc(points, func(a, b sim.Vec) int { return cmp.Compare(a.X, b.X) })
	for _, spec := range []sim.Space{
		{Kind: sim.Plane, Dims: 2, Bounds: bounds},
		{Kind: sim.Torus, Dims: 2, Bounds: bounds, Periodic: [3]bool{true, true}},
		{Kind: sim.Earth, Dims: 3, Bounds: bounds},
	} {
		space, err := spatial.New(spec)
		if err != nil {
			t.Fatal(err)
		}
		g := &kinematics.Geometry{Space: space, Earth: spec.Kind == sim.Earth}
		kept := 0
		for _, centre := range points {
			small := vicinityOf(g, centre, space.Distance(sim.Vec{}, sim.Vec{Y: 5}))
			for i, at := range points {
				v := vicinityOf(g, centre, space.Distance(centre, at))
				first, end := v.x.among(len(points), func(j int) float64 { return points[j].X })
				if v.y.excludes(at.Y) || v.x.excludes(at.X) || i < first || i >= end {
					t.Fatalf("%v: %v around %v lacks %v", spec.Kind, v, centre, at)
				}
				if !small.x.excludes(at.X) && !small.y.excludes(at.Y) {
					kept++
				}
			}
		}
		if kept > 5*len(points) {
			t.Errorf("%v: small vicinities keep %d pairs, want at most %d",
				spec.Kind, kept, 5*len(points))
		}
	}
}
