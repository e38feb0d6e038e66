package exactsum

import (
	"math"
	"math/rand/v2"
	"testing"
)

func TestColumnsAreAccurateAndTheSameInAnyOrderOnAnyProcessor(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	odd := []float64{math.NaN(), math.Inf(1), math.Inf(-1), math.MaxFloat64, 1, math.Copysign(0, -1)}
	for range 2000 {
		rows := make([]Row, r.IntN(1<<r.IntN(8)))
		for i := range rows {
			rows[i] = Row{r.NormFloat64(), 1 - r.Float64()/1e9, math.Ldexp(r.NormFloat64(), r.IntN(80)), r.Float64() * 1e-308,
				-r.Float64(), odd[5], odd[r.IntN(len(odd))], math.Float64frombits(r.Uint64())}
		}
		var sums, shuffled Row
		n := float64(len(rows))
		Columns(&sums, rows)
		r.Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
		columnsPortable(&shuffled, rows, 4*n)
		for k, sum := range sums {
			if math.Float64bits(sum) != math.Float64bits(shuffled[k]) {
				t.Fatalf("column %d of %v rows: %v, but %v in another order", k, n, sum, shuffled[k])
			}
		}
		for k, sum := range sums[:6] {
			exact, largest := Sum{}, 0.0
			for _, row := range rows {
				exact.Add(row[k])
				largest = max(largest, math.Abs(row[k]))
			}
			if !(math.Abs(sum-exact.Value()) <= n*n*0x1p-50*largest) {
				t.Fatalf("column %d of %v rows: %v, want %v", k, n, sum, exact.Value())
			}
		}
	}
}
