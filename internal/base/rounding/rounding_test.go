package rounding

import (
	"math"
	"math/rand/v2"
	"testing"
)

func TestEdgesAgreeWithComparisons(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for i := range 20_000 {
		x := (r.Float64() - 0.3) * math.Pow10(r.IntN(24)-4)
		if i%3 == 0 {
			x = math.Round(x)
		}
		for _, p := range []Precision{Amount, Time} {
			high, below := p.Highest(x), p.Below(x)
			above := func(y float64) float64 { return math.Nextafter(y, math.Inf(1)) }
			if !p.Equal(x, high) || !p.Less(x, above(high)) || !p.Less(below, x) || !p.AtMost(x, above(below)) {
				t.Fatalf("precision %d puts the edges of %v at %v and %v", p, x, below, high)
			}
		}
	}
}

func TestTicksAndWholeNumbersStayDistinct(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		ticks := float64(r.Int64N(52 * 86400e9))
		if !Time.Less(ticks/1e9, (ticks+1)/1e9) {
			t.Fatalf("%v ns equals the next tick", ticks)
		}
		if n := float64(r.Int64N(1 << 53)); !Amount.Less(n, n+1) || Sum(n, 1) != n+1 {
			t.Fatalf("%v equals the next number", n)
		}
	}
}

// The oracle counts in whole units.
func TestManyStepsLeaveNoError(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, unit := range []float64{1e-3, 1e-6, 0.01, 0.3048, 1 / 3.6, 1852.0 / 3600, 0.45359237, 1.0 / 7, math.Pi} {
		isDecimal := unit != math.Pi
		units := 50_000
		x := float64(units) * unit
		for units > 0 {
			step := 1
			if isDecimal {
				step = min(r.IntN(30)-10, units)
			}
			units -= step
			x = Sum(x, -float64(step)*unit)
			if want := float64(units) * unit; !Amount.Equal(x, want) {
				t.Fatalf("%d units of %v are %v, not %v", units, unit, x, want)
			}
		}
	}
}

func TestQuotientAndRemainderOfMultiples(t *testing.T) {
	for _, unit := range []float64{1e-3, 0.1, 0.3048} {
		for a := -60; a < 200; a++ {
			for b := 1; b < 30; b++ {
				x, y := float64(a)*unit, float64(b)*unit
				whole := math.Floor(float64(a) / float64(b))
				left := (float64(a) - whole*float64(b)) * unit
				for _, p := range []Precision{Amount, Time} {
					if q, r := p.Quotient(x, y), p.Remainder(x, y); math.Floor(q) != whole || !p.Equal(r, left) {
						t.Fatalf("%v / %v gives %v and %v, not %v and %v", x, y, q, r, whole, left)
					}
				}
			}
		}
	}
}
