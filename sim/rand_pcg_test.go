package sim

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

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
}
