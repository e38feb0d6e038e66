package lbts

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// drawBoth sets the same lookaheads in an exact and a bounded matrix. Regions lie on a ring, and
// reach some of those up to reach places ahead and behind. Lookahead 0 only leads upwards.
func drawBoth(r *rand.Rand, n, reach int, most sim.Duration) (exact, bounded *Matrix) {
	exact, bounded = NewMatrix(n), NewBounded(n, most)
	for _, k := range r.Perm(n * n) {
		from, to, d := k%n, k/n, sim.Forever
		if away := min((from-to+n)%n, (to-from+n)%n); away <= reach && r.IntN(4) > 0 {
			if d = sim.Duration(1 + r.IntN(40)); from < to && r.IntN(20) == 0 {
				d = 0
			}
		}
		if from != to {
			exact.Set(from, to, min(d, most))
			bounded.Set(from, to, d)
		}
	}
	return exact, bounded
}

func TestBoundedMatrixIsTheExactOneCutOffAtOneValue(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for round, reach := range []int{0, 1, 2, 5, 60, 1, 3, 60} {
		n, most := 129+r.IntN(20), []sim.Duration{sim.Forever, 50}[round/5]
		exact, bounded := drawBoth(r, n, reach, most)
		list := bounded.List()
		listed, paths := FromList(n, list), floyd(exact)
		if err := errors.Join(bounded.Close(), listed.Close()); err != nil {
			t.Fatal(err)
		}
		far := most
		for to := range n {
			row := slices.Delete(slices.Clone(paths[to*n:(to+1)*n]), to, to+1)
			slices.Sort(row)
			far = min(far, row[max(nearest, slices.IndexFunc(row, func(d sim.Duration) bool { return d > 0 }))])
			if got := bounded.Least(to); got != row[0] && got != bounded.sparse.far {
				t.Fatalf("reach %d: the least lookahead to %d is %d, not %d", reach, to, row[0], got)
			}
		}
		for to := range n {
			cycle := sim.Forever
			for from := range n {
				if want := min(paths[to*n+from], far); from != to {
					cycle = min(cycle, want.Add(min(paths[from*n+to], far)))
					if bounded.At(from, to) != want || listed.At(from, to) != want {
						t.Fatalf("reach %d: from %d to %d is %d, and %d as listed, not %d", reach, from, to, bounded.At(from, to), listed.At(from, to), want)
					}
				}
			}
			if bounded.At(to, to) != cycle || cycle == 0 {
				t.Fatalf("reach %d: the cycle of %d is %d, not %d", reach, to, bounded.At(to, to), cycle)
			}
		}
		if least := min(slices.Min(exact.d), most); slices.Min(list) != least || len(list) > 1+2*nearest*n {
			t.Errorf("reach %d: %d entries with a least of %d, not %d", reach, len(list), slices.Min(list), least)
		}
	}
}

func TestSparseLookaheadFollowsTheDefinition(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	p := &plain{t: t, r: r, s: uniform(t, 3, 1)}
	steps := 300
	if testing.Short() {
		steps = 30
	}
	for round, most := range []sim.Duration{sim.Forever, 30, 20, 45} {
		_, m := drawBoth(r, 130, []int{2, 1, 0, 60}[round], most)
		p.reopen(must(m, m.Close()))
		for step := range steps {
			p.check(step == 0)
			for range 1 + r.IntN(8) {
				p.report()
			}
			p.cap = p.s.Floor().Add(sim.Duration(r.IntN(100)))
			p.s.Cap(p.cap)
		}
		eff := p.effective()
		boundOf := m.bounds(eff)
		for i := range eff {
			if got, by := boundOf(i); got != p.bound(eff, i) || got != sim.Never && got != eff[by].Add(m.At(by, i)) {
				t.Fatalf("region %d is held at %v by region %d, by definition at %v", i, got, by, p.bound(eff, i))
			}
		}
		p.reopen(someMatrix(r, 130, 1))
		p.check(true)
	}
}

func TestSparseMatrixRefusesACycleOfZero(t *testing.T) {
	m := NewBounded(200, 5)
	m.Set(7, 150, 0)
	m.Set(150, 7, 0)
	var zero *ZeroCycle
	if err := m.Close(); !errors.As(err, &zero) || !slices.Equal(zero.Regions, []int{7, 150}) {
		t.Errorf("error %v", err)
	}
}

func TestInvalidListsAreRefused(t *testing.T) {
	for want, list := range map[string][]sim.Duration{
		"0 entries": nil, "2 entries": {1, 2}, "must be 0 or more": {-1}, "to itself": {5, sim.Forever, 1}, "regions are 0 to": {5, -7, 1},
	} {
		for _, n := range []int{3, 200} {
			if err := FromList(n, list).Close(); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%v for %d regions: %v", list, n, err)
			}
		}
	}
}

// BenchmarkSparse measures what a coordinator takes for the lookahead of 4,096 regions in a plane.
func BenchmarkSparse(b *testing.B) {
	const side = 64
	m := NewBounded(side*side, sim.Hour)
	for to := range side * side {
		for k := range 81 {
			across, up := k%9-4, k/9-4
			if from := (to/side+up+side)%side*side + (to+across+side)%side; from != to {
				m.Set(from, to, sim.Second+sim.Minute*sim.Duration(max(across, -across, up, -up)-1))
			}
		}
	}
	list := m.List()
	for b.Loop() {
		m := FromList(side*side, list)
		if _, err := New(must(m, m.Close())); err != nil {
			b.Fatal(err)
		}
	}
}
