package spatial

import "github.com/simnode/simnode/fp"

// Trigonometry of many values at once, with the bits of package fp. The lengths are multiples of quad; a result may be
// written over an argument.

// quad is how many values in double precision one vector instruction computes.
const quad = 4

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
