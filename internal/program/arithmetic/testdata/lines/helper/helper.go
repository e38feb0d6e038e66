// Package helper has a path without a dot, like the packages of the standard library.
package helper

type Line struct{ Slope, Offset float64 }

//go:noinline
func (l *Line) At(x float64) float64 {
	return l.Slope*x + l.Offset // want: fuses
}
