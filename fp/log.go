package fp

import "math"

// logSeries holds the coefficients of Log, and is never written. An amd64 processor adds a variable
// straight from memory, while the compiler loads a constant with an instruction of its own.
var logSeries = [...]float64{
	6.666666666666735130e-01,
	3.999999999940941908e-01,
	2.857142874366239149e-01,
	2.222219843214978396e-01,
	1.818357216161805012e-01,
	1.531383769920937332e-01,
	1.479819860511658591e-01,
}

// Log returns the natural logarithm of x. The method and the coefficients are those of fdlibm. Like
// math.Log on amd64, it returns about -709 for all subnormal numbers, which are below 2.3e-308.
func Log(x float64) float64 {
	const (
		infinity  = 0x7ff0000000000000
		aboveRoot = 0x3fe6a09e667f3bce // the first number above the square root of 1/2
		ln2High   = 6.93147180369123816490e-01
		ln2Low    = 1.90821492927058770002e-10
	)
	bits := math.Float64bits(x)
	if bits-1 >= infinity-1 { // x is not both positive and finite
		switch {
		case x == 0:
			return math.Inf(-1)
		case x > 0:
			return x
		}
		return math.NaN()
	}
	// Write x as (1+f) 2^k, with sqrt(1/2) < 1+f <= sqrt(2).
	exponent := int64(bits-aboveRoot) >> 52
	f := math.Float64frombits(bits-uint64(exponent<<52)) - 1
	k := float64(exponent)
	// log(1+f) is 2 atanh(s), whose series is summed as two polynomials in s^4.
	s := f / (2 + f)
	s2 := s * s
	s4 := s2 * s2
	odd := float64(s4*logSeries[6]) + logSeries[4]
	odd = float64(s4*odd) + logSeries[2]
	odd = float64(s4*odd) + logSeries[0]
	even := float64(s4*logSeries[5]) + logSeries[3]
	even = float64(s4*even) + logSeries[1]
	rest := float64(s2*odd) + float64(s4*even)
	half := float64(0.5 * f * f)
	return float64(k*ln2High) - (half - (float64(s*(half+rest)) + float64(k*ln2Low)) - f)
}

// Log10 returns the decimal logarithm of x.
func Log10(x float64) float64 { return float64(Log(x) * (1 / math.Ln10)) }
