package main

import (
	"testing"

	"github.com/simnode/simnode/simtest"
)

// The result must be the same in any number of regions, and after a resume.
func TestDeterminism(t *testing.T) {
	simtest.Same(t, model(), "small.yaml", 1, 4)
}

// A citizen rebels only if hardship × (1 − legitimacy) exceeds 0.1.
func TestLegitimacyKeepsThePeace(t *testing.T) {
	most := func(legitimacy float64) float64 {
		params := simtest.Params{"legitimacy": legitimacy}
		return simtest.Run(t, model(), simtest.Scenario{End: "100 s", Params: params}).Number("most_rebels")
	}
	if calm, restless := most(0.91), most(0.8); calm != 0 || restless < 100 {
		t.Errorf("at most %g rebel under a legitimate government, and %g under another", calm, restless)
	}
}
