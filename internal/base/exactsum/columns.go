package exactsum

import "math"

// Row is a row of the table that Columns adds up.
type Row [8]float64

// Columns sets sums to the sum of each column, whatever the order of the rows. It first rounds the
// numbers just so far that no addition has to (J. Demmel, H. D. Nguyen, "Fast reproducible
// floating-point summation", ARITH 21, 2013): each of n numbers changes by less than n * 2^-50
// times the largest of its column. A sum is NaN if a number is not finite, or so large that about
// 4n times it is not.
func Columns(sums *Row, rows []Row) {
	if len(rows) == 0 {
		*sums = Row{}
		return
	}
	columns(sums, rows, float64(4*len(rows)))
}

// nan is the one NaN that Columns gives, since processors differ in those that they make.
const nan = 0x7ff8_0000_0000_0001

// columnsPortable adds a bias to each number and takes it off again. That leaves a multiple of half
// the bias's last place, and sums of those are exact up to half the bias.
func columnsPortable(sums *Row, rows []Row, headroom float64) {
	for k := range sums {
		largest := uint64(0)
		for i := range rows {
			largest = max(largest, math.Float64bits(rows[i][k])<<1)
		}
		bias, sum := float64(math.Float64frombits(largest>>1)*headroom), 0.0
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
