package sensing

import (
	"math"

	"github.com/simnode/simnode/fp"
)

// detector is a square-law detector that adds up N pulses.
//
// In units of the noise of one pulse, that sum is a gamma variate of the shape N + k. For a steady
// target, k is Poisson with the mean N × SNR, which gives Marcum's Q function. Swerling's targets
// draw that mean from a gamma distribution, so that k is negative binomial. The series over k is
// exact, and ends where the sum can no longer stay below the threshold.
type detector struct {
	pulses float64
	// shape is the shape parameter of the target's gamma distribution, or 0 for a steady target.
	shape float64
	// below holds, for each k, the probability that the sum stays below the threshold.
	below []float64
}

func newDetector(swerling, pulses int, falseAlarm float64) detector {
	n := float64(pulses)
	poisson := func(j int, mean float64) float64 {
		return fp.Exp(fp.Unfused(float64(j)*fp.Log(mean)) - mean - fp.LogFactorial(float64(j)))
	}
	threshold := boundary(0, n+n+100, 60, func(t float64) bool {
		above := 0.0
		for j := range pulses {
			above += poisson(j, t)
		}
		return above > falseAlarm
	})
	d := detector{pulses: n, shape: [...]float64{0, 1, n, 2, 2 * n}[swerling]}
	terms := int(max(threshold-n, 0)+fp.Unfused(10*math.Sqrt(threshold))) + 30
	d.below = make([]float64, terms)
	sum := 0.0
	for k := terms - 1; k >= 0; k-- {
		sum += poisson(pulses+k, threshold)
		d.below[k] = sum
	}
	return d
}

// probability returns the probability of detection, given the mean signal-to-noise ratio of one
// pulse.
func (d detector) probability(snr float64) float64 {
	mean := fp.Unfused(d.pulses * min(snr, 1e100))
	miss := 0.0
	weight := fp.Exp(-mean)
	if d.shape > 0 {
		weight = fp.Pow(1+mean/d.shape, -d.shape)
	}
	for k, below := range d.below {
		miss += fp.Unfused(weight * below)
		weight *= mean / float64(k+1)
		if d.shape > 0 {
			weight *= (d.shape + float64(k)) / (d.shape + mean)
		}
	}
	return max(1-miss, 0)
}

// needs returns the signal-to-noise ratio that gives a probability of detection.
func (d detector) needs(probability float64) float64 {
	tooWeak := func(decibels float64) bool {
		return d.probability(fromDecibels(decibels)) < probability
	}
	return fromDecibels(boundary(-100, 200, 50, tooWeak))
}

// boundary finds by bisection where a condition stops holding, given that it holds at low and not
// at high.
func boundary(low, high float64, steps int, holds func(float64) bool) float64 {
	for range steps {
		if middle := fp.Unfused((low + high) / 2); holds(middle) {
			low = middle
		} else {
			high = middle
		}
	}
	return low
}
