package sweep

import (
	"math"
	"slices"

	"github.com/simnode/simnode/sim"
)

// maxUnbeaten is the length of Summary.Unbeaten at which the search ends, since it compares each
// point with all that it has found.
const maxUnbeaten = 1000

// scoredPoint has the means of a point in the answers that say what is better. A lower score is
// better, and a missing value is the worst.
type scoredPoint struct {
	point  int
	scores []float64
}

// scoresOf returns nil if the point has no value in any of the answers.
func scoresOf(all observations, answers []sim.ResultTitle) []float64 {
	var scores []float64
	for _, answer := range answers {
		units := all[answer.Result].settled().units
		switch {
		case units.N == 0 || !finite(units.Mean):
			scores = append(scores, math.Inf(1))
		case answer.Better == sim.HigherIsBetter:
			scores = append(scores, -units.Mean)
		default:
			scores = append(scores, units.Mean)
		}
	}
	if !slices.ContainsFunc(scores, finite) {
		return nil
	}
	return scores
}

// beats reports whether a point is better than another in some answer, and worse in none.
func (p scoredPoint) beats(other scoredPoint) bool {
	for i, score := range p.scores {
		if score > other.scores[i] {
			return false
		}
	}
	return !slices.Equal(p.scores, other.scores)
}

// unbeaten returns Summary.Unbeaten. It sorts the points, so that none can beat an earlier one.
func unbeaten(points []scoredPoint) (numbers []int) {
	slices.SortStableFunc(points, func(a, b scoredPoint) int { return slices.Compare(a.scores, b.scores) })
	var found []scoredPoint
	for _, p := range points {
		if len(found) == maxUnbeaten {
			break
		}
		if !slices.ContainsFunc(found, func(earlier scoredPoint) bool { return earlier.beats(p) }) {
			found = append(found, p)
			numbers = append(numbers, p.point)
		}
	}
	return numbers
}

// listedUnbeaten returns those of Unbeaten that a table of decision has room for, evenly spread.
func (s *Summary) listedUnbeaten() []int { return spread(s.Unbeaten, mostUnbeaten) }
