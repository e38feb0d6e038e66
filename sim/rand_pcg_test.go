package sim

import (
	"bytes"
	"math"
	"math/rand/v2"
	"testing"
)

func TestOpenUnitIsTheMiddleOfItsPart(t *testing.T) {
	r := NewRand(1, 1)
	for i := range 100_000 {
		small := r.Uint64() >> (i % 65)
		for _, x := range []uint64{small, ^small} {
			if got, want := openUnit(x), (float64(x>>12)+0.5)*0x1p-52; got != want {
				t.Fatalf("openUnit(%#x) is %x, want %x", x, got, want)
			}
		}
	}
}

func TestRandIsTheStandardPCGOrItsMirror(t *testing.T) {
	plain, saved := NewRand(3, 5), (&Program{Seed: 3, Antithetic: true}).Stream(5)
	var mirrored Rand
	var standard rand.PCG
	if standard.UnmarshalBinary(plain.AppendState(nil)) != nil || mirrored.LoadState(saved.AppendState(nil)) != nil {
		t.Fatal("a state does not load")
	}
	for i := range 1000 {
		if want := standard.Uint64(); plain.Uint64() != want || mirrored.Uint64() != ^want {
			t.Fatalf("draw %d differs", i)
		}
	}
	if want, _ := standard.MarshalBinary(); !bytes.Equal(plain.AppendState(nil), want) {
		t.Error("the encoded states differ")
	}
	tail := func(r *Rand) float64 { return math.Exp(-r.ExpDuration(Second).Seconds()) }
	if plain.IntN(10)+mirrored.IntN(10) != 9 || math.Abs(tail(&plain)+tail(&mirrored)-1) > 1e-8 {
		t.Error("integers or durations are not mirrored")
	}
}
