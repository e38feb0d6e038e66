//go:build !amd64

package fp

import "math"

// Unfused returns x. Only on amd64 does it keep a product from being fused with an addition.
func Unfused(x float64) float64 { return x }

// Exp returns e**x.
func Exp(x float64) float64 { return math.Exp(x) }

// Pow returns x**y.
func Pow(x, y float64) float64 { return math.Pow(x, y) }

// Sin returns the sine of x radians.
func Sin(x float64) float64 { return math.Sin(x) }

// Cos returns the cosine of x radians.
func Cos(x float64) float64 { return math.Cos(x) }

// Sincos returns Sin(x) and Cos(x).
func Sincos(x float64) (sin, cos float64) { return math.Sincos(x) }

// Asin returns the arcsine of x in radians.
func Asin(x float64) float64 { return math.Asin(x) }

// Acos returns the arccosine of x in radians.
func Acos(x float64) float64 { return math.Acos(x) }

// Atan2 returns the arctangent of y/x in radians, in the quadrant of the point (x, y).
func Atan2(y, x float64) float64 { return math.Atan2(y, x) }

// Erfinv returns the inverse error function of x.
func Erfinv(x float64) float64 { return math.Erfinv(x) }

// LogFactorial returns the natural logarithm of k! for a whole number k >= 0.
func LogFactorial(k float64) float64 {
	lg, _ := math.Lgamma(k + 1)
	return lg
}

// Norm returns the length of the vector (x, y).
func Norm(x, y float64) float64 { return math.Sqrt(x*x + y*y) }
