package spatial

import "github.com/simnode/simnode/fp"

// This file computes trigonometric functions of many values at once, bit-identical to package fp.
// Slice lengths are multiples of float64Lanes. A result may overwrite an argument.

// float64Lanes is how many values in double precision one vector instruction computes.
const float64Lanes = 4

func sincosAll(x, sin, cos []float64) {
	for i := sincosFast(x, sin, cos); i < len(x); i++ {
		sin[i], cos[i] = fp.Sincos(x[i])
	}
}

func atan2All(y, x, angle []float64) {
	for i := atan2Fast(y, x, angle); i < len(y); i++ {
		angle[i] = fp.Atan2(y[i], x[i])
	}
}
