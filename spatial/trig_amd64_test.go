//go:build !purego

package spatial

import (
	"math"
	"testing"

	"github.com/simnode/simnode/fp"
)

func TestFastTrigMatchesScalar(t *testing.T) {
	if !hasFastTrig() {
		t.Skip("the processor lacks AVX2")
	}
	var x, sin, cos, angle [1024]float64
	for i := range x {
		x[i] = float64(i)/151 - 3.3
	}
	sincosAll(x[:], sin[:], cos[:])
	atan2All(sin[:], cos[:], angle[:])
	for i := range x {
		s, c := fp.Sincos(x[i])
		if sin[i] != s || cos[i] != c || s != fp.Sin(x[i]) || angle[i] != fp.Atan2(s, c) {
			t.Fatalf("trig_amd64.s and package fp differ at %v", x[i])
		}
		if s *= smallSine; fp.Asin(s) != fp.Atan2(s, math.Sqrt(1-fp.Unfused(s*s))) {
			t.Fatalf("trig_amd64.s and package fp differ at %v", x[i])
		}
	}
}
