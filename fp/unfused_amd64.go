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
