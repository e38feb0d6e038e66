//go:build !purego

package spatial

import (
	"math"

	"golang.org/x/sys/cpu"
)

// sincosFast and atan2Fast perform the same steps as package fp, on four values at a time. They
// stop at an unusual argument and return the number of values computed.

//go:noescape
func sincosFast(x, sin, cos []float64) int

//go:noescape
func atan2Fast(y, x, angle []float64) int

// hasFastTrig reports whether the processor can run sincosFast and atan2Fast.
func hasFastTrig() bool { return cpu.X86.HasAVX2 }

// trigNumbers are the constants of the assembly, those of the Cephes library (S. Moshier, 1989), in
// the order in which it names them.
//
//lint:ignore U1000 the assembly reads it
var trigNumbers = broadcast(
	math.Copysign(0, -1), 1, 0.5, math.Inf(1),
	1<<29, 4/math.Pi, 7.85398125648498535156e-1, 3.77489470793079817668e-8, 2.69515142907905952645e-15,
	// sine
	1.58962301576546568060e-10, -2.50507477628578072866e-8, 2.75573136213857245213e-6,
	-1.98412698295895385996e-4, 8.33333333332211858878e-3, -1.66666666666666307295e-1,
	// cosine
	-1.13585365213876817300e-11, 2.08757008419747316778e-9, -2.75573141792967388112e-7,
	2.48015872888517045348e-5, -1.38888888888730564116e-3, 4.16666666666665929218e-2,
	// arc tangent: numerator, denominator, ranges
	-8.750608600031904122785e-01, -1.615753718733365076637e+01, -7.500855792314704667340e+01,
	-1.228866684490136173410e+02, -6.485021904942025371773e+01,
	2.485846490142306297962e+01, 1.650270098316988542046e+02, 4.328810604912902668951e+02,
	4.853903996359136964868e+02, 1.945506571482613964425e+02,
	0.66, 2.41421356237309504880, math.Pi/2, 6.123233995736765886130e-17, math.Pi, -1,
)

func broadcast(numbers ...float64) (list [][float64Lanes]float64) {
	for _, x := range numbers {
		list = append(list, [float64Lanes]float64{x, x, x, x})
	}
	return list
}
