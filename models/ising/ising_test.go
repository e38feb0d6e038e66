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
