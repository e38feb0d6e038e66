// Adapted from Go's package math. Copyright 2009-2018 The Go Authors. All rights reserved.
// Use of this source code is governed by the BSD-style license in this directory's LICENSE file.
//
// The exponential is that of Naoki Shibata's public-domain library SLEEF ("Efficient evaluation methods
// of elementary functions suitable for SIMD computation", 2010).

package fp

import "math"

// Exp returns e**x. On processors without the instruction, math.FMA computes the same bits in
// software.
func Exp(x float64) float64 {
	const (
		ln2High   = 0.69314718055966295651160180568695068359375
		ln2Low    = 0.28235290563031577122588448175013436025525412068e-12
		overflow  = 7.09782712893384e+02
		underflow = -746
		rounder   = 0x1.8p52 // adding it leaves no fraction
	)
	switch {
	case math.IsNaN(x):
		return x
	case x > overflow:
		return math.Inf(1)
	case x < underflow:
		return 0
	}
	k := float64(x*math.Log2E) + rounder - rounder
	x = math.FMA(k, -ln2Low, math.FMA(k, -ln2High, x)) / 16
	p := math.FMA(x, 1.0/40320, 1.0/5040)
	p = math.FMA(x, p, 1.0/720)
	p = math.FMA(x, p, 1.0/120)
	p = math.FMA(x, p, 1.0/24)
	p = math.FMA(x, p, 1.0/6)
	p = math.FMA(x, p, 0.5)
	x = float64(x * math.FMA(x, p, 1))
	// Square 1+x four times, which undoes the division by 16.
	x = float64(x * (x + 2))
	x = float64(x * (x + 2))
	x = float64(x * (x + 2))
	return scale(math.FMA(x, x+2, 1), int(k))
}

// scale returns x * 2**k, with the overflow and underflow of math.Exp.
func scale(x float64, k int) float64 {
	switch {
	case k < -1075:
		return 0
	case k < -1022:
		return x * twoTo(k+1022) * 0x1p-1022
	}
	return x * twoTo(k)
}

// twoTo returns 2**k for k from -1022 to 1023, and infinity for 1024.
func twoTo(k int) float64 { return math.Float64frombits(uint64(k+1023) << 52) }

// Pow returns x**y.
func Pow(x, y float64) float64 {
	whole, fraction := math.Modf(math.Abs(y))
	if x < 0 && x >= -math.MaxFloat64 && math.Abs(y) == 0.5 {
		return math.Float64frombits(0xfff8 << 48) // the sign of a computed NaN varies
	}
	if !(fraction > 0 && x > 0 && x <= math.MaxFloat64) || math.Abs(y) == 0.5 {
		return math.Pow(x, y) // these cases need no exponential
	}
	if fraction > 0.5 {
		fraction--
		whole++
	}
	// The result is a * 2**ae. The whole power is multiplied in by repeated squaring.
	a, ae := Exp(fraction*Log(x)), 0
	x, xe := math.Frexp(x)
	for i := int64(whole); i != 0; i >>= 1 {
		if xe < -1<<12 || 1<<12 < xe {
			ae += xe // far out of range already
			break
		}
		if i&1 == 1 {
			a *= x
			ae += xe
		}
		x, xe = float64(x*x), xe<<1
		if x < 0.5 {
			x += x
			xe--
		}
	}
	if y < 0 {
		a, ae = 1/a, -ae
	}
	return math.Ldexp(a, ae)
}
