package ising

import (
	"math"
	"testing"

	"github.com/simnode/simnode/models/internal/modeltest"
)

func TestMagnetisationIsOnsagers(t *testing.T) {
	const temperature = 2.0
	want := math.Pow(1-math.Pow(math.Sinh(2/temperature), -4), 1.0/8)
	results, _ := modeltest.Run(t, modeltest.Open(t, Model(), "ising", "params.side=64", "end=600 s"), 1, 1)
	got := results["magnetisation"].(float64)
	t.Logf("magnetisation %.4f", got)
	if !(math.Abs(got-want) < 0.01) {
		t.Errorf("want %.4f", want)
	}
}

func TestEitherSynchronizationGivesTheSameMagnetisation(t *testing.T) {
	results := modeltest.SameInRegions(t, modeltest.Open(t, Model(), "ising", "params.side=48", "end=80 s"))
	if got := results["magnetisation"].(float64); !(math.Abs(got-0.9113) < 0.04) {
		t.Errorf("got magnetisation %.4f, want 0.9113 ± 0.04", got)
	}
}
