package sweep

import (
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"

	"gonum.org/v1/gonum/optimize"

	"github.com/simnode/simnode/internal/base/tier"
)

// Stored fits hold the points of gonum's optimiser, also where losses are equal or unbounded.
func TestSimplexTriesThePointsOfGonum(t *testing.T) {
	if runtime.GOARCH != "amd64" {
		t.Skip("gonum fuses multiplications and additions on other processors")
	}
	const points = 300
	for seed := range tier.Pick[uint64](48, 400) {
		random := rand.New(rand.NewPCG(seed, 0))
		start := make([]float64, 1+seed%16)
		for i := range start {
			start[i] = 3 * random.Float64()
		}
		roughness := []float64{0, 0.1, 10}[random.IntN(3)]
		step := []float64{1e-12, 0.05, 1}[random.IntN(3)]
		loss := func(at []float64) (sum float64) {
			for i, a := range at {
				sum += float64(i+1)*(a-1)*(a-1) + roughness*math.Sin(1000*a)
			}
			if at[0] > 2.8 {
				return math.MaxFloat64
			}
			return step * math.Round(sum/step)
		}
		var got, want [][]float64
		problem := optimize.Problem{Func: func(at []float64) float64 { want = append(want, slices.Clone(at)); return loss(at) }}
		settings := &optimize.Settings{FuncEvaluations: points, Converger: optimize.NeverTerminate{}}
		if _, err := optimize.Minimize(problem, start, settings, &optimize.NelderMead{SimplexSize: 0.3}); err != nil {
			t.Fatal(err)
		}
		x := newSimplex(start, 0.3, func(at []float64) vertex { got = append(got, at); return vertex{at, loss(at)} })
		for len(got) < points {
			x.step()
		}
		for i := range points {
			if !slices.Equal(got[i], want[i]) {
				t.Fatalf("seed %d: point %d is %v, want %v", seed, i, got[i], want[i])
			}
		}
	}
}
