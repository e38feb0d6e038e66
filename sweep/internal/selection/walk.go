package selection

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
)

const (
	// roundingShare is the share of their size by which values may differ through rounding alone.
	roundingShare = 1e-12
	// ampleEqualValues is after how many equal values an output is taken for a constant. An outcome
	// of one run in 100 would then have shown, at 95 % (the rule of three).
	ampleEqualValues = 300
	// repeatedLooks allows for the many rounds in which a test can pass by chance. It is the
	// result of trials like those of TestChoiceKeepsItsGuarantee.
	repeatedLooks = 5
)

// side is where a test has found a mean, relative to 0.
type side int

const (
	unknown side = iota
	below
	above
)

// signOf returns the factor that makes lower values the better ones.
func signOf(isHigherBetter bool) float64 {
	if isHigherBetter {
		return -1
	}
	return 1
}

// test returns below if a is better than b or ties with it, and above if it is worse.
func (g Goal) test(a, b Sample, risk float64) side {
	w := newWalk(a.Values, func(i int) float64 {
		if i >= len(b.Values) {
			return math.NaN()
		}
		return b.Values[i]
	})
	w.isExact = a.IsExact && b.IsExact
	if a.Whole > 0 && a.Whole == b.Whole {
		// Shares that differ by Within differ in at least that share of the runs.
		w.leastVariance = varianceOfShare(min(g.Within, a.Whole/2), a.Whole)
	}
	return w.decide(signOf(g.Maximize), g.Within, risk)
}

// test returns below if the limit is kept, and above if it is broken.
func (l Limit) test(s Sample, risk float64) side {
	sign := signOf(l.AtLeast)
	switch infinite := sign * float64(s.Infinite); {
	case infinite > 0:
		return above
	case infinite < 0:
		return below
	}
	w := newWalk(s.Values, func(int) float64 { return l.Bound })
	w.isExact = s.IsExact
	if s.Whole > 0 {
		// This is the variance of the nearest share for which the present verdict would be wrong.
		wrong := l.Bound - math.Copysign(l.Within, w.mean)
		w.leastVariance = varianceOfShare(wrong, s.Whole)
	}
	return w.decide(sign, l.Within, risk)
}

// looksBetter reports whether a has a better mean than b, each over all of its own values.
func (g Goal) looksBetter(a, b Sample) bool {
	x, y := newWalk(a.Values, nil), newWalk(b.Values, nil)
	return signOf(g.Maximize)*(y.mean-x.mean) > max(x.noise, y.noise)
}

// varianceOfShare returns the variance of values that are 0 or whole, and have a given mean.
func varianceOfShare(mean, whole float64) float64 { return max(mean*(whole-mean), 0) }

// walk sums up the differences between some values and their references.
type walk struct {
	values []float64
	// reference is nil for references of 0.
	reference func(int) float64
	// n counts the differences that have a value.
	n        int
	mean     float64
	variance float64
	// noise is by how much differences may vary through rounding alone.
	noise   float64
	isExact bool
	// leastVariance, unless 0, is a variance that needs no observing, as for yes and no.
	leastVariance float64
}

func newWalk(values []float64, reference func(int) float64) walk {
	w := walk{values: values, reference: reference}
	var sum, squares float64
	for i, x := range values {
		if d := w.difference(i); !math.IsNaN(d) {
			w.n++
			sum += d
			w.noise = max(w.noise, roundingShare*math.Abs(x))
		}
	}
	w.mean = sum / float64(w.n)
	for i := range values {
		if off := w.difference(i) - w.mean; !math.IsNaN(off) {
			squares += fp.Unfused(off * off)
		}
	}
	w.variance = squares / float64(w.n-1)
	return w
}

func (w *walk) difference(i int) float64 {
	if w.reference == nil {
		return w.values[i]
	}
	return w.values[i] - w.reference(i)
}

// decide returns the side of the mean times sign. If the true mean is at least within away from 0,
// the probability of ever returning the wrong side is about risk at most.
func (w *walk) decide(sign, within, risk float64) side {
	isDecided := w.n > 0 && w.isExact
	if !isDecided && w.n > 1 {
		isDecided = w.hasLeftTriangle(within, risk) && w.outweighsLongTail(within, risk)
	}
	switch {
	case !isDecided:
		return unknown
	case sign*w.mean > w.noise:
		return above
	}
	return below
}

// hasLeftTriangle reports whether the sum of the differences has left the region in which Kim and
// Nelson continue. The region narrows with every observation, so each test ends.
func (w *walk) hasLeftTriangle(within, risk float64) bool {
	n := float64(w.n)
	hSquared := (n - 1) * (fp.Pow(2*risk, -2/(n-1)) - 1)
	reach := hSquared*max(w.variance, w.leastVariance)/(2*within) - fp.Unfused(within*n/2)
	return n*math.Abs(w.mean) >= reach
}

// outweighsLongTail reports whether the runs are too unlikely for a true mean that is within beyond
// the other side of 0, even if the differences have an exponential tail towards that side.
//
// The triangle assumes normal values. A few runs that have missed a long tail show too low a mean
// and too low a variance at once, and would leave it on the wrong side in up to half of all choices.
// So this is a second condition: the likelihood ratio of a gamma distribution that begins where the
// runs suggest, and whose scale is stretched until it has the wrong mean, must be well below risk.
func (w *walk) outweighsLongTail(within, risk float64) bool {
	shape := 1.0
	if w.leastVariance == 0 {
		unusual := w.countUnusual()
		if unusual == 0 {
			return w.n >= ampleEqualValues
		}
		// This shape has the spread of values that are exponential in that share of the runs.
		share := float64(unusual) / float64(w.n)
		shape = share / (2 - share)
	}
	stretch := 1 + (math.Abs(w.mean)+within)/math.Sqrt(shape*max(w.variance, w.leastVariance))
	// Two observations are spent on the estimates of where the distribution begins and of its scale.
	evidence := float64(w.n-2) * shape * (fp.Log(stretch) - 1 + 1/stretch)
	return evidence >= fp.Log(repeatedLooks/risk)
}

// countUnusual returns how many differences are unlike the commonest one. That is all of them if
// none occurs twice.
func (w *walk) countUnusual() int {
	sorted := make([]float64, 0, w.n)
	for i := range w.values {
		if d := w.difference(i); !math.IsNaN(d) {
			sorted = append(sorted, d)
		}
	}
	slices.Sort(sorted)
	commonest, first := 0, 0
	for i, d := range sorted {
		for d-sorted[first] > w.noise {
			first++
		}
		commonest = max(commonest, i-first+1)
	}
	if commonest == 1 {
		return w.n
	}
	return w.n - commonest
}
