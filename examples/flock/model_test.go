package main

import (
	"testing"

	"github.com/simnode/simnode/simtest"
)

// The result must be the same in any number of regions, and after a resume.
func TestDeterminism(t *testing.T) {
	simtest.Same(t, model(), "small.yaml", 1, 4, 8)
}

func TestNoiseKeepsBirdsFromAligning(t *testing.T) {
	order := func(noise string) float64 {
		params := simtest.Params{"birds": 100, "side": "200 m", "noise": noise}
		return simtest.Run(t, model(), simtest.Scenario{End: "2 min", Params: params}).Number("order")
	}
	if calm, noisy := order("5 deg"), order("180 deg"); calm < 0.9 || noisy > 0.3 {
		t.Errorf("the order is %.2f with little noise, and %.2f with much", calm, noisy)
	}
}
