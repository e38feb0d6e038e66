package stats

import (
	"math"

	"github.com/simnode/simnode/fp"
)

// Difference estimates by how much one mean exceeds another. Its fields are NaN where there are
// too few values.
type Difference struct {
	Mean, StdErr float64
	// Freedom is the number of degrees of freedom of StdErr.
	Freedom float64
}

// Paired returns the difference that follows from the differences within independent pairs.
func Paired(differences Moments) Difference {
	if differences.N == 0 {
		return Difference{math.NaN(), math.NaN(), math.NaN()}
	}
	return Difference{differences.Mean, differences.StdErr(), float64(differences.N - 1)}
}

// Welch returns the mean of a less that of b, for independent samples of any sizes and variances.
func Welch(a, b Moments) Difference {
	if a.N == 0 || b.N == 0 {
		return Paired(Moments{})
	}
	ofA, ofB := a.Variance()/float64(a.N), b.Variance()/float64(b.N)
	d := Difference{a.Mean - b.Mean, math.Sqrt(ofA + ofB), float64(a.N + b.N - 2)}
	if d.StdErr != 0 {
		share := ofA / (ofA + ofB) // the squares of the variances themselves could overflow
		d.Freedom = 1 / (share*share/float64(a.N-1) + (1-share)*(1-share)/float64(b.N-1))
	}
	return d
}

// Interval returns Student's t interval. Both ends are NaN if there are too few values or the
// confidence is outside (0, 1).
func (d Difference) Interval(confidence float64) (low, high float64) {
	if !(d.Freedom > 0) {
		return math.NaN(), math.NaN()
	}
	half := fp.Unfused(critical(studentQuantile(d.Freedom), confidence) * d.StdErr)
	return d.Mean - half, d.Mean + half
}
