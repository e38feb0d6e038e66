// Adapted from Go's package math. Copyright 2009-2018 The Go Authors. All rights reserved.
// Use of this source code is governed by the BSD-style license in this directory's LICENSE file.
//
// LogFactorial derives from FreeBSD's e_lgamma_r.c, which came with this notice:
//
// Copyright (C) 1993 by Sun Microsystems, Inc. All rights reserved.
// Developed at SunPro, a Sun Microsystems, Inc. business.
// Permission to use, copy, modify, and distribute this software is freely granted, provided that this
// notice is preserved.

package fp

import "math"

// Erfinv returns the inverse error function of x (M. Wichura, "Algorithm AS 241: the percentage
// points of the normal distribution", 1988).
func Erfinv(x float64) float64 {
	a := math.Abs(x)
	if a <= 0.85 {
		r := 0.180625 - float64(0.25*x*x)
		p := poly7(r,
			8.8709406962545514830200e2, 1.1819493347062294404278e4, 2.3782041382114385731252e4, 1.6235862515167575384252e4,
			4.8548868893843886794648e3, 6.9706266534389598238465e2, 4.7072688112383978012285e1, 1.1975323115670912564578e0)
		q := poly7(r,
			5.2264952788528545610e3, 2.8729085735721942674e4, 3.9307895800092710610e4, 2.1213794301586595867e4,
			5.3941960214247511077e3, 6.8718700749205790830e2, 4.2313330701600911252e1, 1.0000000000000000000e0)
		return x * p / q
	}
	if !(a < 1) {
		return math.Erfinv(x) // infinite or NaN
	}
	r := math.Sqrt(math.Ln2 - Log(1-a))
	if r <= 5 {
		p := poly7(r-1.6,
			7.74545014278341407640e-4, 2.27238449892691845833e-2, 2.41780725177450611770e-1, 1.27045825245236838258e0,
			3.64784832476320460504e0, 5.76949722146069140550e0, 4.63033784615654529590e0, 1.42343711074968357734e0)
		q := poly7(r-1.6,
			1.4859850019840355905497876e-9, 7.7441459065157709165577218e-4, 2.1494160384252876777097297e-2, 2.0945065210512749128288442e-1,
			9.7547832001787427186894837e-1, 2.3707661626024532365971225e0, 2.9036514445419946173133295e0, 1.4142135623730950488016887e0)
		return math.Copysign(p/q, x)
	}
	p := poly7(r-5,
		2.01033439929228813265e-7, 2.71155556874348757815e-5, 1.24266094738807843860e-3, 2.65321895265761230930e-2,
		2.96560571828504891230e-1, 1.78482653991729133580e0, 5.46378491116411436990e0, 6.65790464350110377720e0)
	q := poly7(r-5,
		2.891024605872965461538222e-15, 2.010321207683943062279931e-7, 2.611088405080593625138020e-5, 1.112800997078859844711555e-3,
		2.103693768272068968719679e-2, 1.936480946950659106176712e-1, 8.482908416595164588112026e-1, 1.414213562373095048801689e0)
	return math.Copysign(p/q, x)
}

// LogFactorial returns the natural logarithm of k! for a whole number k >= 0.
func LogFactorial(k float64) float64 {
	x := k + 1
	switch {
	case x <= 0:
		return math.Inf(1)
	case x < 8:
		factorial := 1.0
		for i := 2.0; i < x; i++ {
			factorial *= i
		}
		return Log(factorial)
	case x >= 1<<58:
		return x * (Log(x) - 1)
	}
	z := 1 / x
	w := 4.18938533204672725052e-01 + float64(z*poly5(z*z,
		-1.63092934096575273989e-03, 8.36339918996282139126e-04, -5.95187557450339963135e-04,
		7.93650558643019558500e-04, -2.77777777728775536470e-03, 8.33333333333329678849e-02))
	return float64((x-0.5)*(Log(x)-1)) + w
}
