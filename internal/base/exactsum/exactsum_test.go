package exactsum

import (
	"math"
	"math/big"
	"math/rand/v2"
	"testing"
)

func TestSumIsRoundedOnceInAnyOrder(t *testing.T) {
	for seed := range uint64(3000) {
		r := rand.New(rand.NewPCG(seed, 0))
		centre, spread := r.IntN(2200)-1150, 1<<r.IntN(12)
		list := make([]float64, r.IntN(30))
		exact := new(big.Float).SetPrec(2200)
		for i := range list {
			// Short mantissas make ties and cancellations likely.
			mantissa := float64(r.Int64N(1<<(1+r.IntN(53)))) * float64(1-2*r.IntN(2))
			list[i] = max(-math.MaxFloat64, min(math.Ldexp(mantissa, centre+r.IntN(spread)), math.MaxFloat64))
			exact.Add(exact, big.NewFloat(list[i]))
		}
		want, _ := exact.Float64()
		var whole Sum
		var parts [2]Sum
		for i, j := range r.Perm(len(list)) {
			whole.Add(list[i])
			parts[r.IntN(2)].Add(list[j])
		}
		if got := whole.Value(); got != want {
			t.Fatalf("the sum of %x is %x, not %x", list, got, want)
		}
		parts[0].Merge(&parts[1])
		whole.Normalize()
		if whole != parts[0] {
			t.Fatalf("the sum of %x depends on the order", list)
		}
	}
}

func TestDigitsDoNotOverflow(t *testing.T) {
	const x = 1<<53 - 1
	var s Sum
	s.Add(x)
	for i := range s.digit {
		s.digit[i] *= maxPending - 1
	}
	s.pending = maxPending - 1
	s.Add(x)
	if got := s.Value(); got != x*maxPending || s.pending != 0 {
		t.Errorf("the sum is %v with %d pending, not %v with none", got, s.pending, float64(x*maxPending))
	}
}
