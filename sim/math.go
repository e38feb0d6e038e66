package sim

import "github.com/simnode/simnode/fp"

// Use these functions in a model instead of those of package math: they return the same bits on
// every amd64 and arm64 processor. Special cases are those of package math.

// Exp returns e**x.
func Exp(x float64) float64 { return fp.Exp(x) }

// Pow returns x**y.
func Pow(x, y float64) float64 { return fp.Pow(x, y) }

// Log returns the natural logarithm of x.
func Log(x float64) float64 { return fp.Log(x) }

// Log10 returns the decimal logarithm of x.
func Log10(x float64) float64 { return fp.Log10(x) }

// Hypot returns the length of the vector (x, y).
func Hypot(x, y float64) float64 { return fp.Hypot(x, y) }

// Sin returns the sine of x radians.
func Sin(x float64) float64 { return fp.Sin(x) }

// Cos returns the cosine of x radians.
func Cos(x float64) float64 { return fp.Cos(x) }

// Sincos returns Sin(x) and Cos(x).
func Sincos(x float64) (sin, cos float64) { return fp.Sincos(x) }

// Asin returns the arcsine of x in radians.
func Asin(x float64) float64 { return fp.Asin(x) }

// Acos returns the arccosine of x in radians.
func Acos(x float64) float64 { return fp.Acos(x) }

// Atan2 returns the arctangent of y/x in radians, in the quadrant of the point (x, y).
func Atan2(y, x float64) float64 { return fp.Atan2(y, x) }
