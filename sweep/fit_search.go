package sweep

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
)

// search is one descent by the method of Nelder and Mead. Its coordinates are angles, whose cosines
// give a position, so that it cannot leave the ranges and can still reach their ends.
type search struct {
	// angles has the points tried so far, in order.
	angles [][]float64
	// losses has the loss at each of them.
	losses []float64
	// points has their numbers in the sweep.
	points []int
}

func newSearch(point int, at []float64, loss float64) *search {
	angles := make([]float64, len(at))
	for i, u := range at {
		angles[i] = fp.Acos(1 - fp.Unfused(2*u))
	}
	return &search{[][]float64{angles}, []float64{loss}, []int{point}}
}

// next adds a point and returns its position. The caller then adds its loss. The descent is not kept
// between calls: it goes through the known losses again, which costs far less than a run.
func (s *search) next() (at []float64) {
	asked := 0
	try := func(angles []float64) vertex {
		if asked++; asked <= len(s.losses) {
			return vertex{angles, min(s.losses[asked-1], math.MaxFloat64)}
		}
		if at == nil {
			s.angles = append(s.angles, angles)
			for _, a := range angles {
				at = append(at, (1-fp.Cos(a))/2)
			}
		}
		return vertex{angles, 0}
	}
	for x := newSimplex(s.angles[0], 0.3, try); at == nil; {
		x.step()
	}
	return at
}

// settled reports whether the last points, as many as two simplexes have, are all within tolerance
// of the very last. A position changes at most half as fast as its angle.
func (s *search) settled(tolerance float64) bool {
	last := s.angles[len(s.angles)-1]
	from := len(s.angles) - 2*(len(last)+1)
	return from >= 0 && !slices.ContainsFunc(s.angles[from:], func(angles []float64) bool {
		return farthest(angles, last) > 2*tolerance
	})
}

// farthest returns the largest difference of a coordinate.
func farthest(a, b []float64) (d float64) {
	for i := range a {
		d = max(d, math.Abs(a[i]-b[i]))
	}
	return d
}
