package design

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/simnode/simnode/internal/base/stats"
)

// ishigami returns the Ishigami function, with a 7 and b 0.1, at blocks of points.
func ishigami(blocks, size int, at func(i, axis int) float64) [][]float64 {
	values := make([][]float64, blocks)
	for i := range blocks * size {
		x := func(axis int) float64 { return math.Pi * (2*at(i, axis) - 1) }
		values[i/size] = append(values[i/size], math.Sin(x(0))*(1+0.1*math.Pow(x(2), 4))+7*math.Pow(math.Sin(x(1)), 2))
	}
	return values
}

func ishigamiIndices() [][2]float64 {
	return [][2]float64{{0.3139, 0.5576}, {0.4424, 0.4424}, {0, 0.2437}}
}

// The largest error of the six indices is 0.0004.
func TestSobolIndicesOfIshigami(t *testing.T) {
	blocks := ishigami(8192, 5, func(i, axis int) float64 { return Saltelli(1, 3, i, axis) })
	for axis, want := range ishigamiIndices() {
		first, total := SobolIndices(blocks, axis)
		if t.Logf("%.4f %.4f", first.Mean, total.Mean); math.Abs(first.Mean-want[0]) > 0.005 || math.Abs(total.Mean-want[1]) > 0.005 {
			t.Errorf("axis %d: want %v", axis, want)
		}
	}
}

func TestIntervalsOfIndicesHoldForRandomBlocks(t *testing.T) {
	const trials = 200
	covered, r := 0, rand.New(rand.NewPCG(1, 2))
	for range trials {
		seed := r.Uint64()
		// A shift of its own makes each block random.
		blocks := ishigami(256, 5, func(i, axis int) float64 { return Saltelli(seed+uint64(i/5), 3, i%5, axis) })
		for axis, want := range ishigamiIndices() {
			first, total := SobolIndices(blocks, axis)
			for k, m := range []stats.Moments{first, total} {
				if low, high := m.Interval(0.95); low < want[k] && want[k] < high {
					covered++
				}
			}
		}
	}
	share := float64(covered) / (6 * trials)
	if t.Log(share); share < 0.92 || share > 0.98 {
		t.Error("want about 0.95")
	}
}

func TestMorrisEffectsOfIshigami(t *testing.T) {
	paths := ishigami(4000, 4, func(i, axis int) float64 { return Morris(1, 3, i, axis) })
	// These are the means over all pairs of the four levels.
	for axis, want := range []float64{7.704, 7.875, 6.249} {
		var size stats.Moments
		for i, y := range paths {
			size.Add(math.Abs(MorrisEffect(1, i, y, axis)))
		}
		if math.Abs(size.Mean-want) > 0.001+3*size.StdErr() {
			t.Errorf("axis %d: %v, want %v", axis, size.Mean, want)
		}
	}
}
