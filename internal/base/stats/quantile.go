package stats

import (
	"math"

	"github.com/simnode/simnode/fp"
)

// These quantiles are computed here because gonum's differ between architectures. Equation numbers
// are those of Abramowitz and Stegun, "Handbook of Mathematical Functions".

// normalQuantile returns the p-quantile of the standard normal distribution, for p in [0.5, 1].
func normalQuantile(p float64) float64 { return fp.Unfused(math.Sqrt2 * fp.Erfinv(2*(p-0.5))) }

// studentQuantile returns the quantile function, for p in [0.5, 1], of Student's t distribution
// with nu degrees of freedom.
func studentQuantile(nu float64) func(p float64) float64 {
	return func(p float64) float64 {
		t := normalQuantile(p)
		switch {
		case p == 1:
			return t
		case nu > 3000:
			return nearlyNormal(t, nu)
		}
		// The distribution function is concave here, so Newton's method rises to the root.
		for {
			step := newtonStep(t, nu, p)
			t += step
			if !(step > 1e-10*t) {
				return t
			}
		}
	}
}

// nearlyNormal turns the normal quantile z into Student's, for a large nu (26.7.5).
func nearlyNormal(z, nu float64) float64 {
	square := z * z
	return z * polynomial(1/nu,
		polynomial(square, 79, 776, 1482, -1920, -945)/92160,
		polynomial(square, 3, 19, 17, -15)/384,
		polynomial(square, 5, 16, 3)/96,
		polynomial(square, 0.25, 0.25),
		1)
}

// newtonStep returns (p - F(t)) / f(t) for Student's distribution function F and density f. Both
// the mass between 0 and t and the mass beyond t are f(t) times a series (26.5.4).
func newtonStep(t, nu, p float64) float64 {
	square := fp.Unfused(t * t)
	half := fp.Unfused(nu / 2)
	density := gammaRatio(half) / math.Sqrt(nu*math.Pi) * fp.Exp(-(half+0.5)*logOfOnePlus(square/nu))
	if square < min(nu, 9) {
		return (p-0.5)/density - fp.Unfused(t*hypergeometric(half+0.5, 1.5, square/(nu+square)))
	}
	return t*hypergeometric(half+0.5, half+1, nu/(nu+square))/nu - (1-p)/density
}

// hypergeometric returns Gauss's series F(a, 1; c; x) for positive a and c, and x in [0, 1).
func hypergeometric(a, c, x float64) float64 {
	sum, term := 1.0, 1.0
	for n := 0.0; term > 1e-17*sum; n++ {
		term = term * x * (a + n) / (c + n)
		sum += term
	}
	return sum
}

// gammaRatio returns Γ(a + 1/2) / Γ(a), by Stirling's series once a is large enough for it.
func gammaRatio(a float64) float64 {
	ratio := 1.0
	for ; a > 0 && a < 30; a++ {
		ratio *= a / (a + 0.5)
	}
	series := polynomial(1/(a*a), 17.0/14336, -1.0/640, 1.0/192, -1.0/8) / a
	return ratio * math.Sqrt(a) * fp.Exp(series)
}

// logOfOnePlus returns log(1 + x), corrected for the rounding of the sum.
func logOfOnePlus(x float64) float64 {
	sum := 1 + x
	return fp.Log(sum) + (x-(sum-1))/sum
}

// polynomial evaluates a polynomial whose coefficients start with the highest power.
func polynomial(x float64, coefficients ...float64) (y float64) {
	for _, c := range coefficients {
		y = fp.Unfused(y*x) + c
	}
	return y
}
