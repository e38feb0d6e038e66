package vicsek_test

import (
	"fmt"
	"math"
	"math/cmplx"
	"math/rand/v2"
	"testing"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/models/vicsek"
)

const birds, side, sight, speed, steps = 150, 300, 50, 10, 100

// orderOfAllPairs is the model as a plain loop. The noise is in degrees.
func orderOfAllPairs(r *rand.Rand, noise float64) float64 {
	var at, heading [birds]complex128
	for i := range birds {
		at[i] = side * complex(r.Float64(), r.Float64())
		heading[i] = cmplx.Rect(1, 2*math.Pi*r.Float64())
	}
	shortWay := func(d float64) float64 { return d - side*math.Floor(d/side+0.5) }
	var mean complex128
	for range steps {
		sums := heading
		for i := range birds {
			for k := range i {
				if x, y := shortWay(real(at[i]-at[k])), shortWay(imag(at[i]-at[k])); x*x+y*y <= sight*sight {
					sums[i] += heading[k]
					sums[k] += heading[i]
				}
			}
		}
		mean = 0
		for i, sum := range sums {
			heading[i] = cmplx.Rect(1, cmplx.Phase(sum)+noise*math.Pi/180*r.NormFloat64())
			at[i] += speed * heading[i]
			mean += heading[i] / birds
		}
	}
	return cmplx.Abs(mean)
}

func TestOrderGivesWayToNoiseAsInAPlainLoop(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for _, c := range []struct {
		noise, least, most float64
		isFast             bool
	}{{10, 0.9, 1, false}, {60, 0.3, 0.7, false}, {60, 0.3, 0.7, true}, {120, 0, 0.15, false}} {
		v := modeltest.Open(t, vicsek.Model(), "vicsek", modeltest.Steps(steps), fmt.Sprint("params.birds=", birds),
			fmt.Sprintf("params.side=%d m", side), fmt.Sprintf("params.noise=%g deg", c.noise), fmt.Sprint("params.fast=", c.isFast))
		var got, want stats.Moments
		for seed := range 12 {
			results, _ := modeltest.Run(t, v, seed, 1)
			got.Add(results["order"].(float64))
			want.Add(orderOfAllPairs(r, c.noise))
		}
		t.Logf("noise %g deg: order %.3f, and %.3f in the loop", c.noise, got.Mean, want.Mean)
		modeltest.SameMean(t, "order", &got, &want)
		if got.Mean < c.least || got.Mean > c.most {
			t.Errorf("the order is %.2f, want %g to %g", got.Mean, c.least, c.most)
		}
	}
}

func TestAFlockThatEndsInASkippedStepStillCountsItsNeighbours(t *testing.T) {
	set := []string{"params.birds=500", "params.side=500 m", "params.stretch=4", modeltest.Stretched(t, 4)}
	ending := func(steps int) map[string]any {
		return modeltest.SameInRegions(t, modeltest.Open(t, vicsek.Model(), "vicsek", append(set, modeltest.Steps(steps))...))
	}
	ran, skipped := ending(9), ending(11)
	if ran["in_sight"] != skipped["in_sight"] || ran["order"] != skipped["order"] || ran["in_sight"].(float64) < 10 {
		t.Errorf("the results are %v after step 8, and %v after two skipped steps", ran, skipped)
	}
}
