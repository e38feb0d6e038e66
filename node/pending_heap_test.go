package node

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestLookingAheadKeepsPublicationsInOrder(t *testing.T) {
	order := func(a, b publication) int {
		return cmp.Or(cmp.Compare(a.visible, b.visible), cmp.Compare(a.seq, b.seq))
	}
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		var h publicationHeap
		var want, all []publication
		for range 1000 {
			switch n := random.Uint64N(40); {
			case n < 10+seed:
				p := publication{visible: sim.Time(random.IntN(50)), seq: random.Uint64()}
				at, _ := slices.BinarySearchFunc(want, p, order)
				want = slices.Insert(want, at, p)
				h.push(&p)
			case n%3 == 0:
				if ok := h.lookAhead(4); ok != (len(want) >= 4) || ok && *h.ahead(3) != want[3] {
					t.Fatalf("seed %d: the fourth of %d publications is wrong", seed, len(want))
				}
			case len(want) > 0:
				if h.next() != want[0].visible || *h.first() != want[0] {
					t.Fatalf("seed %d: the first is %v, want %v", seed, *h.first(), want[0])
				}
				h.pop()
				want = want[1:]
			case h.next() != sim.Never:
				t.Fatalf("seed %d: an empty heap has a publication at %v", seed, h.next())
			}
		}
		h.each(func(p *publication) { all = append(all, *p) })
		if slices.SortFunc(all, order); !slices.Equal(all, want) {
			t.Fatalf("seed %d: each gives %d publications, which are not the %d that are left", seed, len(all), len(want))
		}
	}
}
