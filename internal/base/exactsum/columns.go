package exactsum

import "math"

// Row is a row of the table that Columns adds up.
type Row [8]float64

// Columns sets sums to the sum of each column. The result does not depend on the order of the rows,
// because the numbers are first rounded just enough to make every addition exact (J. Demmel, H. D.
// Nguyen, "Fast reproducible floating-point summation", ARITH 21, 2013). Each of n numbers changes
// by less than n * 2^-50 times the largest in its column. A sum is NaN if a number is not finite,
// or would overflow when multiplied by about 4n.
func Columns(sums *Row, rows []Row) {
	if len(rows) == 0 {
		*sums = Row{}
		return
	}
	columns(sums, rows, float64(4*len(rows)))
}

// nan is the only NaN that Columns returns, since processors generate NaNs with different bits.
const nan = 0x7ff8_0000_0000_0001

// columnsPortable rounds each number by adding a bias and subtracting it again. The result is a
// multiple of half the bias's last place, and sums of such multiples are exact up to half the bias.
func columnsPortable(sums *Row, rows []Row, headroom float64) {
	for k := range sums {
		largest := uint64(0)
		for i := range rows {
			largest = max(largest, math.Float64bits(rows[i][k])<<1)
		}
		bias := float64(math.Float64frombits(largest>>1) * headroom)
		sum := 0.0
		if largest != 0 {
			for i := range rows {
				sum += (rows[i][k] + bias) - bias
			}
		}
		if sum-sum != 0 {
			sum = math.Float64frombits(nan)
		}
		sums[k] = sum
	}
}
