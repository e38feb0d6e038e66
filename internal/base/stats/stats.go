package stats

import (
	"math"
	"strconv"

	"github.com/simnode/simnode/fp"
)

// Moments summarizes a stream of values in constant memory, by Welford's method. The zero value is
// ready to use.
type Moments struct {
	N              int
	Mean, Min, Max float64
	squares        float64 // the sum of squared deviations from Mean
}

// Add includes x. The last bits of the results depend on the order of the values.
func (m *Moments) Add(x float64) {
	if m.N == 0 {
		m.Min, m.Max = x, x
	}
	m.N++
	m.Min, m.Max = min(m.Min, x), max(m.Max, x)
	d := x - m.Mean
	m.Mean += d / float64(m.N)
	m.squares += fp.Unfused(d * (x - m.Mean))
}

// Variance returns the unbiased sample variance, or NaN for fewer than two values.
func (m *Moments) Variance() float64 {
	if m.N < 2 {
		return math.NaN()
	}
	return m.squares / float64(m.N-1)
}

// StdErr returns the standard error of the mean, or NaN for fewer than two values.
func (m *Moments) StdErr() float64 { return math.Sqrt(m.Variance() / float64(m.N)) }

// Interval returns Student's t interval for the mean of independent values. Both ends are NaN for
// fewer than two values or a confidence outside (0, 1).
func (m *Moments) Interval(confidence float64) (low, high float64) {
	return Paired(*m).Interval(confidence)
}

// CutAtZero returns the low end of the interval of a mean, raised to 0 if the least of the values
// behind that mean is not negative. Student's interval of a rare count would reach below 0.
func CutAtZero(low, least float64) float64 {
	if low < 0 && least >= 0 {
		return 0
	}
	return low
}

// Wilson returns the score interval for a proportion p observed in n trials. Both ends are NaN
// unless p is in [0, 1], n is positive and the confidence is in (0, 1).
func Wilson(p, n, confidence float64) (low, high float64) {
	if !(p >= 0 && p <= 1 && n > 0) {
		return math.NaN(), math.NaN()
	}
	z := critical(normalQuantile, confidence)
	k := z * z / (2 * n)
	// This form of the lower root does not cancel, so the ends 0 and 1 are exact.
	lower := func(p float64) float64 {
		return p * p / (p + k + math.Sqrt(k*(k+fp.Unfused(2*p*(1-p)))))
	}
	return lower(p), 1 - lower(1-p)
}

// Quantile returns the p-quantile of values in ascending order, interpolated as by R's type 7,
// NumPy and DuckDB's quantile_cont. It returns NaN if there are no values or p is outside [0, 1].
func Quantile(sorted []float64, p float64) float64 {
	if len(sorted) == 0 || !(p >= 0 && p <= 1) {
		return math.NaN()
	}
	whole, fraction := math.Modf(fp.Unfused(p * float64(len(sorted)-1)))
	i := int(whole)
	if fraction == 0 || sorted[i] == sorted[i+1] {
		return sorted[i]
	}
	return sorted[i] + fp.Unfused(fraction*(sorted[i+1]-sorted[i]))
}

// critical returns the two-sided critical value of a symmetric distribution, to ten digits.
func critical(quantile func(p float64) float64, confidence float64) float64 {
	if !(confidence > 0 && confidence < 1) {
		return math.NaN()
	}
	text := strconv.FormatFloat(quantile((1+confidence)/2), 'e', 9, 64)
	x, _ := strconv.ParseFloat(text, 64) // FormatFloat's output always parses
	return x
}
