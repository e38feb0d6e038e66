package idmap

import (
	"math/rand/v2"
	"testing"
)

func TestMapEqualsGoMap(t *testing.T) {
	for seed := range uint64(50) {
		r := rand.New(rand.NewPCG(seed, 0))
		// Few distinct low bits make long runs, which also wrap around the end of the table.
		keys := make([]uint64, 1+r.IntN(200))
		for i := range keys {
			keys[i] = uint64(i+1)<<32 - r.Uint64N(1+seed)
		}
		var m Map
		want := map[uint64]uint64{}
		for range 3000 {
			key := keys[r.IntN(len(keys))]
			switch op := r.IntN(500); {
			case op == 0:
				m.Clear()
				clear(want)
			case op < 200:
				m.Delete(key)
				delete(want, key)
			default:
				_, had := want[key]
				if want[key] = r.Uint64(); m.Set(key, want[key]) == had {
					t.Fatalf("seed %d: Set(%x) reports a new key: %t", seed, key, had)
				}
			}
			key = keys[r.IntN(len(keys))]
			value, had := want[key]
			if got, ok := m.Get(key); got != value || ok != had || m.n != len(want) {
				t.Fatalf("seed %d: key %x has %d, %t among %d; want %d, %t among %d", seed, key, got, ok, m.n, value, had, len(want))
			}
		}
		if _, ok := m.Get(0); ok {
			t.Errorf("seed %d: key 0 is present", seed)
		}
	}
}
