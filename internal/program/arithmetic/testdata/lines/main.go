// Command lines marks each line that a scan must find.
package main

import (
	"math"
	"math/rand/v2"

	"lines/helper"
)

var (
	x, y, z   float64
	small     float32
	ratio     complex128
	random    = rand.New(rand.NewPCG(1, 2))
	functions = []func(float64) float64{math.Floor, math.Tanh}

	curve interface{ At(float64) float64 } = &helper.Line{}
)

func inlined(a float64) float64 {
	return z - a*y // want: fuses
}

func main() {
	println(float64(x*y) + z)
	println(math.Sqrt(x), math.Mod(x, y), math.Remainder(x, y), math.Round(x), math.Max(x, y))
	println(x*y + z)         // want: fuses
	println(x/2 - z)         // want: fuses
	println(small*small + 1) // want: fuses
	product := x * z
	println(product + y) // want: fuses
	println(inlined(x))
	println(math.Sqrt(-math.Log(x))) // want: calls math.Log,
	println(math.Exp(x))             // want: calls math.Exp,
	println(math.Exp(y))             // want: calls math.Exp,
	println(math.Hypot(x, y))        // want: calls math.Hypot,
	println(math.Pow(x, y))          // want: calls math.Pow,
	println(1 / ratio)               // want: calls runtime.complex128div,
	println(random.NormFloat64())    // want: calls math/rand/v2.(*Rand).NormFloat64,
	println(functions[int(x)](y), curve.At(x))
}
