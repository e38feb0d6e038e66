package design

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/stats"
)

// MaxSaltelliAxes is the number of dimensions of the largest design for Sobol indices.
const MaxSaltelliAxes = MaxSobolAxes / 2

// Saltelli returns a coordinate in (0, 1) of point i of a design for Sobol indices. Its points come
// in blocks of axes+2: two independent points A and B, and then, for each axis, A with the
// coordinate of B on that axis. It requires 0 <= axis < axes <= MaxSaltelliAxes.
func Saltelli(seed uint64, axes, i, axis int) float64 {
	if member := i % (axes + 2); member == 1 || member == axis+2 {
		axis += axes
	}
	return Sobol(seed, i/(axes+2), axis)
}

// SobolIndices estimates the share of the variance that an axis causes alone, and together with
// others, from the values at whole blocks of Saltelli (Saltelli et al., "Variance based sensitivity
// analysis of model output", 2010). The mean of a result is the index, and its interval is that of
// the delta method for independent blocks. Both are empty if the values at A and B do not vary.
func SobolIndices(blocks [][]float64, axis int) (first, total stats.Moments) {
	mean, varies := meanOfEnds(blocks)
	if !varies {
		return first, total
	}
	var alone, together, variances []float64
	for _, y := range blocks {
		alone = append(alone, firstTerm(y, axis, mean))
		together = append(together, totalTerm(y, axis))
		variances = append(variances, varianceTerm(y, mean))
	}
	return ShareOf(alone, variances), ShareOf(together, variances)
}

// SobolTerms has a term for each block of Saltelli. The mean of the terms estimates a variance.
type SobolTerms struct {
	// All is the variance of the values.
	All []float64
	// LeastLeft is what the total effects of all axes leave of it, and MostLeft what their first-order
	// effects leave. If A and the points that are made from it share a further input, which B does
	// not, then the total effect of that input lies between the two.
	LeastLeft, MostLeft []float64
}

// NewSobolTerms returns the terms for the values at whole blocks.
func NewSobolTerms(blocks [][]float64) (t SobolTerms) {
	mean, _ := meanOfEnds(blocks)
	for _, y := range blocks {
		all := varianceTerm(y, mean)
		least, most := all, all
		for axis := range len(y) - 2 {
			least -= totalTerm(y, axis)
			most -= firstTerm(y, axis, mean)
		}
		t.All = append(t.All, all)
		t.LeastLeft = append(t.LeastLeft, least)
		t.MostLeft = append(t.MostLeft, most)
	}
	return t
}

// meanOfEnds returns the mean of the values at A and B, and whether these differ.
func meanOfEnds(blocks [][]float64) (mean float64, varies bool) {
	var all stats.Moments
	for _, y := range blocks {
		all.Add(y[0])
		all.Add(y[1])
	}
	return all.Mean, all.Max-all.Min > 1e-12*math.Abs(all.Mean)
}

func varianceTerm(y []float64, mean float64) float64 {
	a, b := y[0]-mean, y[1]-mean
	return fp.Unfused((fp.Unfused(a*a) + fp.Unfused(b*b)) / 2)
}

func firstTerm(y []float64, axis int, mean float64) float64 {
	return fp.Unfused((y[1] - mean) * (y[axis+2] - y[0]))
}

func totalTerm(y []float64, axis int) float64 {
	step := y[axis+2] - y[0]
	return fp.Unfused(step * step / 2)
}

// ShareOf estimates the mean of parts as a share of the mean of wholes, which come in pairs. The mean
// of the result is the share, and its interval is that of the delta method for independent pairs.
func ShareOf(parts, wholes []float64) (m stats.Moments) {
	var above, below stats.Moments
	for i := range parts {
		above.Add(parts[i])
		below.Add(wholes[i])
	}
	ratio := above.Mean / below.Mean
	for i := range parts {
		m.Add(ratio + (parts[i]-fp.Unfused(ratio*wholes[i]))/below.Mean)
	}
	return m
}

// Morris returns a coordinate, 0, 1/3, 2/3 or 1, of point i of a screening design (Morris, 1991).
// Its points come in paths of axes+1, which move by 2/3 along each axis in a random order.
func Morris(seed uint64, axes, i, axis int) float64 {
	level, step := morrisMove(seed, axes, i/(axes+1), axis)
	if i%(axes+1) > step {
		level ^= 2
	}
	return float64(level) / 3
}

// morrisMove returns the level at which a path begins on an axis, and the step that changes it.
func morrisMove(seed uint64, axes, path, axis int) (level, step int) {
	order := random(seed, uint64(path), 0)
	return int(random(seed, uint64(path), uint64(axis)+1) % 4), int(permute(order, uint64(axes), uint64(axis)))
}

// MorrisEffect returns the slope along an axis, given the values y at the points of a path. It
// takes the step to be 2/3, so the caller must correct it for values that are rounded or listed.
func MorrisEffect(seed uint64, path int, y []float64, axis int) float64 {
	level, step := morrisMove(seed, len(y)-1, path, axis)
	low, high := y[step], y[step+1]
	if level >= 2 {
		low, high = high, low
	}
	return fp.Unfused((high - low) * 1.5)
}
