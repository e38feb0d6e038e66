// Adapted from Go's package math. Copyright 2009-2018 The Go Authors. All rights reserved.
// Use of this source code is governed by the BSD-style license in this directory's LICENSE file.
//
// Methods and constants are from the Cephes Math Library Release 2.8, which "may be used freely but it
// comes with no support or guarantee". Copyright 1984, 1987, 1989, 1992, 2000 by Stephen L. Moshier.

package fp

import (
	"math"
	"math/bits"
)

// Sin returns the sine of x radians.
func Sin(x float64) float64 {
	if x == 0 || math.IsNaN(x) {
		return x
	}
	a := math.Abs(x)
	if a >= largeAngle {
		sin, _ := Sincos(x)
		return sin
	}
	quarters, z := reduce(a)
	if x < 0 {
		quarters += 2
	}
	if quarters&1 == 0 {
		return signed(sine(z), quarters)
	}
	return signed(cosine(z), quarters)
}

// Cos returns the cosine of x radians.
func Cos(x float64) float64 {
	a := math.Abs(x)
	if !(a < largeAngle) {
		_, cos := Sincos(x)
		return cos
	}
	quarters, z := reduce(a)
	if quarters&1 == 0 {
		return signed(cosine(z), quarters+1)
	}
	return signed(sine(z), quarters+1)
}

// Sincos returns Sin(x) and Cos(x).
func Sincos(x float64) (sin, cos float64) {
	a := math.Abs(x)
	quarters, z := reduce(a)
	if !(a < largeAngle) {
		if !(a <= math.MaxFloat64) {
			return math.NaN(), math.NaN()
		}
		quarters, z = reduceLarge(a)
	}
	sin, cos = sine(z), cosine(z)
	if quarters&1 == 1 {
		sin, cos = cos, sin
	}
	if math.Signbit(x) {
		sin = -sin
	}
	return signed(sin, quarters), signed(cos, quarters+1)
}

// signed negates x in the second half of a turn.
func signed(x float64, quarters int64) float64 {
	if quarters&2 != 0 {
		return -x
	}
	return x
}

// sine and cosine are valid for |z| <= Pi/4.
func sine(z float64) float64 {
	zz := z * z
	return z + float64(z*zz*poly5(zz,
		1.58962301576546568060e-10, -2.50507477628578072866e-8, 2.75573136213857245213e-6,
		-1.98412698295895385996e-4, 8.33333333332211858878e-3, -1.66666666666666307295e-1))
}

func cosine(z float64) float64 {
	zz := z * z
	return 1 - float64(0.5*zz) + float64(zz*zz*poly5(zz,
		-1.13585365213876817300e-11, 2.08757008419747316778e-9, -2.75573141792967388112e-7,
		2.48015872888517045348e-5, -1.38888888888730564116e-3, 4.16666666666665929218e-2))
}

// largeAngle is where reduce becomes inaccurate.
const largeAngle = 1 << 29

// reduce splits an angle x >= 0 into quarter turns and a remainder in [-Pi/4, Pi/4].
func reduce(x float64) (quarters int64, rest float64) {
	// The sum of a, b and c is Pi/4.
	const (
		a = 7.85398125648498535156e-1
		b = 3.77489470793079817668e-8
		c = 2.69515142907905952645e-15
	)
	quarters = (int64(x*(4/math.Pi)) + 1) >> 1
	y := float64(2 * quarters)
	return quarters, x - float64(y*a) - float64(y*b) - float64(y*c)
}

// reduceLarge is reduce for large, finite angles, by the method of Payne and Hanek (K. C. Ng et
// al., "Argument reduction for huge arguments: good to the last bit", 1992).
func reduceLarge(x float64) (quarters int64, rest float64) {
	const shift, bias = 52, 1023
	fourOverPi := [...]uint64{
		0x0000000000000001, 0x45f306dc9c882a53, 0xf84eafa3ea69bb81, 0xb6c52b3278872083, 0xfca2c757bd778ac3,
		0x6e48dc74849ba5c0, 0x0c925dd413a32439, 0xfc3bd63962534e7d, 0xd1046bea5d768909, 0xd338e04d68befc82,
		0x7323ac7306a673e9, 0x3908bf177bf25076, 0x3ff12fffbc0b301f, 0xde5e2316b414da3e, 0xda6cfd9e4f96136e,
		0x9e8c7ecd3cbfd45a, 0xea4f758fd7cbe2f6, 0x7a0e73ef14a525d4, 0xd7f6bf623f1aba10, 0xac06608df8f6d757,
	}
	mantissa := math.Float64bits(x)&(1<<shift-1) | 1<<shift
	// Multiply by those 192 bits of 4/Pi that put the octant into the top three bits of the
	// product.
	first := math.Float64bits(x)>>shift + 61 - bias - shift
	d, by := fourOverPi[first/64:], first%64
	carried, _ := bits.Mul64(d[2]<<by|d[3]>>(64-by), mantissa)
	hi, lo := bits.Mul64(d[1]<<by|d[2]>>(64-by), mantissa)
	lo, carry := bits.Add64(lo, carried, 0)
	hi += (d[0]<<by|d[1]>>(64-by))*mantissa + carry
	octant := int64(hi >> 61)
	// The other bits are the fraction of an octant.
	hi = hi<<3 | lo>>61
	lead := uint64(bits.LeadingZeros64(hi) + 1)
	fraction := math.Float64frombits((bias-lead)<<shift | (hi<<lead|lo>>(64-lead))>>(64-shift))
	return (octant + 1) >> 1, (fraction - float64(octant&1)) * (math.Pi / 4)
}

// Asin returns the arcsine of x in radians.
func Asin(x float64) float64 {
	sin := math.Abs(x)
	if !(sin <= 1) {
		return math.Asin(x) // NaN
	}
	cos := math.Sqrt(1 - float64(x*x))
	if sin > 0.7 {
		return math.Copysign(math.Pi/2-atan(cos/sin), x)
	}
	return math.Copysign(atan(sin/cos), x)
}

// Acos returns the arccosine of x in radians.
func Acos(x float64) float64 { return math.Pi/2 - Asin(x) }

// Atan2 returns the arctangent of y/x in radians, in the quadrant of the point (x, y).
func Atan2(y, x float64) float64 {
	switch slope := y / x; {
	case slope > 0 && x > 0:
		return atan(slope)
	case slope < 0 && x > 0:
		return -atan(-slope)
	case slope > 0 && x < 0:
		return atan(slope) - math.Pi
	case slope < 0 && x < 0:
		return math.Pi - atan(-slope)
	}
	return math.Atan2(y, x) // NaN or a multiple of Pi/4
}

// atan returns the arctangent of x >= 0.
func atan(x float64) float64 {
	const (
		halfPiLow = 6.123233995736765886130e-17 // Pi/2 minus its float64 value
		steep     = 2.41421356237309504880      // tan(3*Pi/8)
	)
	switch {
	case x <= 0.66:
		return atanSmall(x)
	case x > steep:
		return math.Pi/2 - atanSmall(1/x) + halfPiLow
	}
	return math.Pi/4 + atanSmall((x-1)/(x+1)) + halfPiLow/2
}

// atanSmall is valid for |x| <= 0.66.
func atanSmall(x float64) float64 {
	const (
		p0 = -8.750608600031904122785e-01
		p1 = -1.615753718733365076637e+01
		p2 = -7.500855792314704667340e+01
		p3 = -1.228866684490136173410e+02
		p4 = -6.485021904942025371773e+01
		q0 = 2.485846490142306297962e+01
		q1 = 1.650270098316988542046e+02
		q2 = 4.328810604912902668951e+02
		q3 = 4.853903996359136964868e+02
		q4 = 1.945506571482613964425e+02
	)
	z := float64(x * x)
	p := float64((float64((float64((float64(p0*z)+p1)*z)+p2)*z)+p3)*z) + p4
	return float64(x*(z*p/poly5(z, 1, q0, q1, q2, q3, q4))) + x
}
