package sim

import (
	"math"
	"runtime"
)

// logOfUniform is math.Log, bit for bit, for a result of openUnit. On amd64 it saves that function's
// special cases and its call of assembly. The method and the coefficients are those of fdlibm's log.
func logOfUniform(x float64) float64 {
	if runtime.GOARCH != "amd64" {
		return math.Log(x)
	}
	// x is (1+f) 2^k, with 1+f above the root of 1/2 and at most that of 2.
	const aboveRoot = 0x3fe6a09e667f3bce
	exponent := int64(math.Float64bits(x)-aboveRoot) >> 52
	f, k := math.Float64frombits(math.Float64bits(x)-uint64(exponent<<52))-1, float64(exponent)
	s := f / (2 + f)
	s2 := s * s
	s4 := s2 * s2
	// The conversions keep the products from being fused.
	odd := float64(s4*1.479819860511658591e-01) + 1.818357216161805012e-01
	odd = float64(s4*odd) + 2.857142874366239149e-01
	odd = float64(s4*odd) + 6.666666666666735130e-01
	even := float64(s4*1.531383769920937332e-01) + 2.222219843214978396e-01
	even = float64(s4*even) + 3.999999999940941908e-01
	rest, half := float64(s2*odd)+float64(s4*even), float64(0.5*f*f)
	const ln2High, ln2Low = 6.93147180369123816490e-01, 1.90821492927058770002e-10
	return float64(k*ln2High) - (half - (float64(s*(half+rest)) + float64(k*ln2Low)) - f)
}
