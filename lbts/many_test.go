package lbts

import (
	"math"
	"math/big"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
	"pgregory.net/rapid"
)

// floyd is the oracle for many regions (R. W. Floyd, "Algorithm 97: shortest path", 1962).
func floyd(m *Matrix) []sim.Duration {
	d, n := slices.Clone(m.d), m.n
	for k := range n {
		for to := range n {
			for from := range n {
				d[to*n+from] = min(d[to*n+from], d[k*n+from].Add(d[to*n+k]))
			}
		}
	}
	return d
}

func TestShortenEqualsFloyd(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(1, 24).Draw(t, "regions")
		m := NewMatrix(n)
		region, least := rapid.IntRange(0, n-1), rapid.Int64Range(0, 3).Draw(t, "least")
		delay := rapid.OneOf(rapid.Int64Range(least, 12), rapid.Int64Min(least))
		for range n * rapid.IntRange(0, n).Draw(t, "ways") {
			if from, to := region.Draw(t, "from"), region.Draw(t, "to"); from != to {
				m.Set(from, to, sim.Duration(delay.Draw(t, "delay")))
			}
		}
		want := floyd(m)
		if m.shorten(); !slices.Equal(m.d, want) {
			t.Fatalf("%v, by Floyd %v", m.d, want)
		}
	})
}

// squares returns the lookahead of a side × side grid of square regions, each 1 km wide.
func squares(side int) *Matrix {
	apart := func(a, b int) float64 { return 1000 * float64(max(a-b-1, b-a-1, 0)) }
	gap := func(i, j int) float64 { return math.Hypot(apart(i%side, j%side), apart(i/side, j/side)) }
	return spatialMatrix(side*side, sim.Second, gap, 100.1, 0, 31.7)
}

func TestManyRegionsAreClosedInFewSteps(t *testing.T) {
	m := squares(20)
	want := floyd(m)
	if rows := m.shorten(); rows > m.n*m.n/8 || !slices.Equal(m.d, want) {
		t.Errorf("%d rows read for each of %d regions; as by Floyd: %v", rows/m.n, m.n, slices.Equal(m.d, want))
	}
	if n := testing.AllocsPerRun(1, func() { squares(20) }); n > float64(m.n*m.n) {
		t.Errorf("%v allocations for %d regions", n, m.n)
	}
}

// exactTravel is travel in rational arithmetic.
func exactTravel(gap, rng, slack, speed float64) sim.Duration {
	rat := func(x float64) *big.Rat { return new(big.Rat).SetFloat64(x) }
	way := rat(gap)
	way.Sub(way, rat(rng)).Sub(way, rat(slack)).Sub(way, rat(slack))
	if way.Sign() <= 0 {
		return 0
	}
	way.Quo(way, rat(speed)).Mul(way, new(big.Rat).SetInt64(int64(sim.Second)))
	ticks := new(big.Int).Quo(way.Num(), way.Denom())
	if !ticks.IsInt64() {
		return sim.Forever
	}
	return sim.Duration(ticks.Int64())
}

func TestTravelIsNeverTooLongAndHardlyTooShort(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		number := rapid.OneOf(rapid.Float64Range(1e-3, 1e7), rapid.Float64Range(math.SmallestNonzeroFloat64, math.MaxFloat64))
		rng, slack, speed := number.Draw(t, "range"), number.Draw(t, "slack"), number.Draw(t, "speed")
		atTick := rng + 2*slack + speed*float64(rapid.Int64Range(0, 1e15).Draw(t, "ticks"))/1e9
		for _, gap := range []float64{number.Draw(t, "gap"), atTick, math.Nextafter(atTick, 0), atTick + speed/2e9} {
			if !finite(gap) {
				continue
			}
			got, want := travel(gap, rng, slack, speed), exactTravel(gap, rng, slack, speed)
			isUsual := gap > 1e-100 && gap < 1e100
			if got > want || (isUsual && got < exactTravel(gap*(1-1e-13), rng, slack, speed)) {
				t.Fatalf("gap %v: %d ticks, exactly %d", gap, got, want)
			}
		}
	})
}
