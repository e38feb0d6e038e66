package fp

import (
	"math"
	"math/rand/v2"
	"testing"
)

func TestLogAndHypotStayThoseOfMath(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	check := func(x float64) {
		if got, want := Log(x), math.Log(x); got != want {
			t.Fatalf("Log(%x) is %x, want %x", x, got, want)
		}
		y := x * r.NormFloat64()
		if got, want := Hypot(x, y), math.Hypot(x, y); got != want {
			t.Fatalf("Hypot(%x, %x) is %x, want %x", x, y, got, want)
		}
	}
	for i := range 2_000_000 {
		check(math.Ldexp(r.Float64(), -i%64))
		check(1 - math.Ldexp(r.Float64(), -i%64))
		check(math.Ldexp(r.Float64(), i%2100-1076))
	}
	for k := -1070; k <= 1024; k++ {
		for _, border := range []float64{math.Sqrt2 / 2, 0.5} {
			for step := range uint64(7) {
				check(math.Float64frombits(math.Float64bits(math.Ldexp(border, k)) + step - 3))
			}
		}
	}
}
