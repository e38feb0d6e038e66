package partition

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/spatial"
	"pgregory.net/rapid"
)

func TestNearReachesExactlyAsFar(t *testing.T) {
	everywhere(t, func(t *rapid.T, s *spatial.Space) {
		m, p := drawMap(t, s), position(t, s)
		for i := range m.Len() {
			r := s.BoxDistance(p, m.Box(i))
			if got := m.Near(p, r, []int{-1}); got[0] != -1 || !slices.Contains(got, i) {
				t.Fatalf("near %v, %v m: %v, without region %d, %v", p, r, got, i, m.Box(i))
			}
		}
		if got := m.Near(p, inf, nil); len(got) != m.Len() {
			t.Fatalf("at any distance from %v: %v of %d", p, got, m.Len())
		}
	})
}

func TestNearAndRegionAllocateNothing(t *testing.T) {
	for name, spec := range specs() {
		m := mustBuild(t, space(t, name), nil, 16)
		if n := testing.AllocsPerRun(10, func() {
			var room [64]int
			for _, r := range [...]float64{0, 20, 3e6} {
				m.Near(spec.Bounds.Min, r, room[:0])
				m.Near(vec(10, 20, 15), r, room[:0])
			}
			m.Region(spec.Bounds.Max)
		}); n > 0 {
			t.Errorf("%s: %v allocations", name, n)
		}
	}
}
