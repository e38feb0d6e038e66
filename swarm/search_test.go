package swarm

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

// drawOutlook returns a crowd, at times with strays. Whole coordinates put many pairs exactly at the
// edge of a sight of 5 m.
func drawOutlook(r *rand.Rand) *outlook[float64] {
	s := &Swarm[float64]{layout: layout{axes: make([]axis, 2+r.IntN(2))}}
	s.spec.Terms = []func(Agent[float64]) float64{
		func(a Agent[float64]) float64 { return a.State },
		func(a Agent[float64]) float64 { return 1 / a.State },
	}
	o := new(outlook[float64])
	side, depth := 1+r.IntN(60), 1+30*r.IntN(2)
	for range 1 + r.IntN(300) {
		at := sim.Vec{X: float64(r.IntN(side)), Y: float64(r.IntN(side)), Z: float64(r.IntN(depth))}
		o.agents = append(o.agents, Agent[float64]{Position: at, State: r.NormFloat64()})
	}
	for range r.IntN(3) {
		far := []float64{300, -1e4, 1e17}[r.IntN(3)]
		o.agents[r.IntN(len(o.agents))].Position = sim.Vec{X: far, Y: far, Z: far}
	}
	o.buildIndex(s, 5)
	o.computeTerms(s.spec.Terms, new(uint64))
	return o
}

func TestVectorSearchAndSumsEqualThePortableOnesAndAllPairs(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	folded := 0
	for range 200 {
		o := drawOutlook(r)
		ix := &o.index
		folded += oneIf(ix.mask > 0)
		for self, a := range o.agents {
			var inSight []int32
			sum := 0.0
			for i, other := range o.agents {
				d := other.Position.Plus(a.Position.Times(-1))
				if i != self && square(d.X)+square(d.Y)+square(d.Z)*float64(ix.dims-2) <= 25 {
					inSight = append(inSight, int32(i))
					sum += other.State
				}
			}
			hidden := ix.aim(int32(self), &a.Position, 25)
			want := slices.Clone(ix.found[:ix.searchPortable()])
			got := ix.found[:ix.search()]
			if !slices.Equal(got, want) || !slices.Equal(slices.Sorted(slices.Values(got)), inSight) {
				t.Fatalf("around %v: %v, want %v, and %v in any order", a.Position, got, want, inSight)
			}
			var sums, portable [2]float64
			n, m := ix.sum(ix.dims, ix.dims+1, &sums), ix.sumPortable(ix.dims, ix.dims+1, &portable)
			if sums != portable || n != len(want) || m != n || math.Abs(sums[0]-sum) > 1e-9 {
				t.Fatalf("around %v: %v of %d, want %v of %d, and about %g", a.Position, sums, n, portable, m, sum)
			}
			ix.reveal(hidden)
		}
	}
	if folded < 20 {
		t.Errorf("only %d indexes were folded", folded)
	}
}

func TestStraysDoNotAddCandidatesToACrowd(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, size := range []sim.Vec{{X: 20, Y: 20, Z: 20}, {X: 90, Y: 90}, {Y: 8000}, {Y: 90, Z: 90}} {
		s, o := &Swarm[sim.None]{layout: layout{axes: make([]axis, 3)}}, new(outlook[sim.None])
		for range 20_000 {
			at := sim.Vec{X: size.X * r.Float64(), Y: size.Y * r.Float64(), Z: size.Z * r.Float64()}
			o.agents = append(o.agents, Agent[sim.None]{Position: at})
		}
		candidates := func() (n int) {
			o.buildIndex(s, 1)
			for _, o.index.cell = range o.index.cells {
				for _, row := range o.index.rows {
					from, to := o.index.candidates(row)
					n += to - from
				}
			}
			return n / len(o.agents)
		}
		alone := candidates()
		o.agents[0].Position, o.agents[1].Position = around(sim.Vec{}, 1e5).low, around(sim.Vec{}, 1e5).high
		if withStrays := candidates(); withStrays > alone+len(o.index.rows)*overrun/2 {
			t.Errorf("a crowd of %v has %d candidates each, and %d with two strays", size, alone, withStrays)
		}
	}
}

func TestSkippingEqualsShuffling(t *testing.T) {
	for n := range 400 {
		shuffled, skipped := dice(n), dice(n)
		shuffled.shuffle(make([]int32, n))
		if skipped.skip(n); skipped != shuffled {
			t.Fatalf("after %d elements the dice are %d, want %d", n, skipped, shuffled)
		}
	}
}
