package spatial

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/tier"
)

// These tests compare the assembly with the Go code that it replaces.

func TestSiftEqualsPortable(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 3000 {
		g := &cells{blocks: make([]block, 5), depths: make([]depth, 5)}
		for slot := range 5 * lanes {
			b, d, i := &g.blocks[slot/lanes], &g.depths[slot/lanes], slot%lanes
			for _, x := range []*float32{&b.x[i], &b.y[i], &b.vx[i], &b.vy[i], &b.until[i], &d.z[i], &d.vz[i]} {
				*x = r.Float32()
			}
			b.handle[i] = Handle(r.IntN(20))
		}
		s := sieve{x: r.Float32(), y: r.Float32(), z: r.Float32(), t: r.Float32() / 4, squared: pick(r, r.Float32()/2, float32(inf)), self: 3, hasZ: r.IntN(2) == 0}
		s.squaredX, s.squaredY = r.Float32(), r.Float32()
		var ranges []slotRange
		for i := range 3 {
			a, b := r.Uint32N(5*lanes+1), r.Uint32N(5*lanes+1)
			ranges, s.period[i] = append(ranges, slotRange{min(a, b), max(a, b)}), pick(r, 1, float32(inf))
		}
		var handles [2][16 * lanes]Handle
		var squares [2][16 * lanes]float32
		got, want := sift(&s, g, ranges, handles[0][:], squares[0][:]), siftPortable(&s, g, ranges, handles[1][:], squares[1][:])
		if !slices.Equal(handles[0][:got], handles[1][:want]) || !slices.Equal(squares[0][:got], squares[1][:want]) {
			t.Fatalf("%+v in %v: %v, want %v", s, ranges, squares[0][:got], squares[1][:want])
		}
	}
}

func TestCandidatesAreSorted(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for n := range 300 {
		for _, values := range []int{1, 3, 1000} {
			c := candidates{squares: make([]float32, 0, n+pick(r, 0, lanes))}
			for i := range n {
				c.add(Handle(i), float64(r.IntN(values)))
			}
			want := slices.Clone(c.handles)
			slices.SortStableFunc(want, func(a, b Handle) int { return int(c.squares[a] - c.squares[b]) })
			if got := c.sorted(); !slices.Equal(got, want) {
				t.Fatalf("%v: %v", c.squares, got)
			}
		}
	}
}

func TestTrigEqualsMath(t *testing.T) {
	if !hasFastTrig() {
		t.Skip("not used with this processor or compiler")
	}
	r := rand.New(rand.NewPCG(1, 2))
	draw := func() float64 {
		edge := pick(r, 0, 1, 0.66, 2.41421356237309504880, float64(r.IntN(20))*math.Pi/4, 1<<29, inf)
		x := pick(r, r.Float64(), r.Float64(), 7*r.Float64(), 1, math.Ldexp(r.Float64(), r.IntN(90)-60),
			pick(r, edge, math.Nextafter(edge, 0), math.Nextafter(edge, inf), math.Float64frombits(r.Uint64())))
		return pick(r, x, -x)
	}
	same := func(a, b float64) bool { return math.Float64bits(a) == math.Float64bits(b) || a != a && b != b }
	for range tier.Pick(50_000, 500_000) {
		var x, y, sin, cos, angle [float64Lanes]float64
		for i := range float64Lanes {
			x[i], y[i] = draw(), draw()
		}
		sincosAll(x[:], sin[:], cos[:])
		atan2All(y[:], x[:], angle[:])
		for i := range float64Lanes {
			if s, c := fp.Sincos(x[i]); !same(sin[i], s) || !same(cos[i], c) || !same(angle[i], fp.Atan2(y[i], x[i])) {
				t.Fatalf("x %v, y %v: sine %v, cosine %v, angle %v", x[i], y[i], sin[i], cos[i], angle[i])
			}
		}
	}
}
