package fp

import "math"

// Unfused returns the product x, and keeps the compiler from fusing it with an addition that
// follows.
func Unfused(x float64) float64 { return float64(x) }

// poly5 evaluates a polynomial of degree 5 by Horner's rule.
func poly5(x, c5, c4, c3, c2, c1, c0 float64) float64 {
	return float64((float64((float64((float64((float64(c5*x)+c4)*x)+c3)*x)+c2)*x)+c1)*x) + c0
}

// poly7 evaluates a polynomial of degree 7 by Horner's rule.
func poly7(x, c7, c6, c5, c4, c3, c2, c1, c0 float64) float64 {
	return float64((float64(poly5(x, c7, c6, c5, c4, c3, c2)*x)+c1)*x) + c0
}

// Norm returns the length of the vector (x, y).
func Norm(x, y float64) float64 { return math.Sqrt(float64(x*x) + float64(y*y)) }

// Hypot is like Norm, but avoids overflow and underflow in the squares. The results of the two
// functions can differ in their last bits.
func Hypot(x, y float64) float64 {
	long, short := math.Abs(x), math.Abs(y)
	if long < short {
		long, short = short, long
	}
	switch {
	case long > math.MaxFloat64 || short > math.MaxFloat64:
		return math.Inf(1)
	case math.IsNaN(long) || math.IsNaN(short):
		return math.NaN()
	case long == 0:
		return 0
	}
	ratio := short / long
	return float64(long * math.Sqrt(1+float64(ratio*ratio)))
}

// Int64 returns x without its fraction. For NaN and for numbers out of range, where int64(x)
// depends on the architecture, it returns math.MinInt64.
func Int64(x float64) int64 {
	if math.Abs(x) < 1<<63 {
		return int64(x)
	}
	return math.MinInt64
}
