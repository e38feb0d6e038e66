package record

import (
	"math"
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// byFractions returns the sum, mean and variance of values, each rounded once.
func byFractions(values []float64) (sum, mean, variance float64) {
	n := int64(len(values))
	total, squares := new(big.Rat), new(big.Rat)
	for _, v := range values {
		total.Add(total, new(big.Rat).SetFloat64(v))
	}
	exactMean := new(big.Rat).Quo(total, big.NewRat(n, 1))
	for _, v := range values {
		deviation := new(big.Rat).Sub(new(big.Rat).SetFloat64(v), exactMean)
		squares.Add(squares, deviation.Mul(deviation, deviation))
	}
	sum, _ = total.Float64()
	mean, _ = exactMean.Float64()
	variance, _ = squares.Quo(squares, big.NewRat(max(n-1, 1), 1)).Float64()
	return sum, mean, variance
}

func TestExactSumsRoundOnce(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	for name, draw := range map[string]func() float64{
		"normal":        random.NormFloat64,
		"close":         func() float64 { return 1e15 + random.Float64() },
		"ties":          func() float64 { return 1<<52 + float64(random.IntN(4)) },
		"whole":         func() float64 { return float64(random.IntN(5) - 2) },
		"past a window": func() float64 { return math.Ldexp(random.NormFloat64(), random.IntN(70)) },
		"any":           func() float64 { return math.Ldexp(random.NormFloat64(), random.IntN(1500)-1080) },
		"subnormal":     func() float64 { return math.Ldexp(random.Float64(), -1010-random.IntN(50)) },
		"far from 1":    func() float64 { return math.Ldexp(random.NormFloat64(), 730+random.IntN(2)*-1480) },
		"small":         func() float64 { return math.Ldexp(random.NormFloat64(), -725) },
		"large":         func() float64 { return math.Ldexp(random.NormFloat64(), 870) },
		"tiny squares":  func() float64 { return math.Ldexp(random.Float64(), -520) },
		"largest":       func() float64 { return -math.MaxFloat64 },
	} {
		for range tier.Pick(10, 40) {
			const bins = 4
			info := &sim.SeriesInfo{Kind: sim.SampleSeries}
			m := newMeter(info, newGrid(bins, bins), 0)
			var all []float64
			wantBins := make([]float64, bins)
			for bin := range bins {
				values := make([]float64, 1+random.IntN(8))
				for i := range values {
					values[i] = draw()
					m.observe(&sim.Observation{Value: values[i]}, bin, true)
				}
				_, wantBins[bin], _ = byFractions(values)
				all = append(all, values...)
				if random.IntN(3) == 0 {
					saved := m.save(nil)
					m = newMeter(info, newGrid(bins, bins), 0)
					m.load(newReader(saved), 0)
				}
			}
			st := m.stats(bins)
			sum, mean, variance := byFractions(all)
			if st.Sum != sum || st.Mean != mean || st.Variance != variance || !slices.Equal(st.Bins, wantBins) {
				t.Fatalf("%s: %v give %+v; want %v, %v, %v and the bins %v", name, all, st, sum, mean, variance, wantBins)
			}
		}
	}
}

func TestExactSumsMakeRoomBeforeTheyOverflow(t *testing.T) {
	var sums exactSums
	sums.add(1)
	sums.squares[2] = math.MaxUint64
	want := sums.long()
	want.add(255)
	want.total.terms = maxTerms
	want.add(255)
	var other exactSums
	other.add(1)
	want.add(1)
	full := sums
	full.merge(&other)
	full.add(255)
	full.add(255)
	sums.add(255)
	sums.add(255)
	sums.merge(&other)
	for _, got := range []*longSums{sums.long(), full.long()} {
		if !slices.Equal(got.save(nil), want.save(nil)) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

func TestClosedBinsTakeAFewBytes(t *testing.T) {
	const bins = 1000
	s := newMeter(&sim.SeriesInfo{Kind: sim.SampleSeries}, newGrid(2*bins, 2*bins), 0).(*sample)
	random := rand.New(rand.NewPCG(5, 6))
	for i := range 10 * bins {
		s.add(random.ExpFloat64(), i/10*2, true)
	}
	if size := len(s.sums.closed); size > 16*bins {
		t.Errorf("%d bins with values, and as many without, take %d bytes", bins, size)
	}
}

func TestQuantilesOfFewValuesAreThoseOfTheSortedValues(t *testing.T) {
	random := rand.New(rand.NewPCG(7, 8))
	for range 200 {
		var q quantiles
		distinct := 1 << random.IntN(14)
		for range 1 + random.IntN(1<<random.IntN(13)) {
			q.add(float64(random.IntN(distinct)))
		}
		sorted := slices.Sorted(slices.Values(q.exact))
		for i, got := range q.values() {
			if want := q.at(sorted, ranks()[i]); got != want {
				t.Fatalf("%d values: quantile %v is %v, want %v", q.n, ranks()[i], got, want)
			}
		}
	}
}
