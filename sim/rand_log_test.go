package sim

import (
	"math"
	"testing"
)

func TestLogOfUniformStaysThatOfMath(t *testing.T) {
	check := func(x float64) {
		if got, want := logOfUniform(x), math.Log(x); got != want {
			t.Fatalf("the logarithm of %x is %x, want %x", x, got, want)
		}
	}
	r := NewRand(1, 1)
	for i := range 2_000_000 {
		check(openUnit(r.Uint64() >> (i % 64)))
		check(openUnit(^(r.Uint64() >> (i % 64))))
	}
	for k := range 53 {
		for _, border := range []float64{math.Sqrt2 / 2, 0.5} {
			for step := range uint64(7) {
				check(math.Float64frombits(math.Float64bits(math.Ldexp(border, -k)) + step - 3))
			}
		}
	}
}
