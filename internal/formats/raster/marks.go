package raster

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/formats/asciigrid"
	"github.com/simnode/simnode/internal/formats/flaw"
)

// This file finds the cells without data that a file does not declare. The test would belong to
// package evidence, but package sim, which reads fields, lies below that.

// extreme is less than the size of the largest float32, however a program has rounded it.
const extreme = 3.4e38

// isUsualMark reports whether programs write a value for missing data.
func isUsualMark(x float64) bool {
	switch x {
	case -999, -9999, -32767, -32768, -99999, -999999:
		return true
	}
	return math.Abs(x) >= extreme && !math.IsInf(x, 0)
}

// standsApart reports whether a usual mark means missing data, given the least of all other
// values. Among depths of 9,900 m, -9999 is one more depth.
func standsApart(mark, least float64) bool { return mark > 0 || least > 0.9*mark }

// removeMarks replaces the marks of missing data by NaN.
func removeMarks(cells []float64) {
	if !slices.ContainsFunc(cells, isUsualMark) {
		return
	}
	least := math.Inf(1)
	for _, x := range cells {
		if x < least && !isUsualMark(x) {
			least = x
		}
	}
	for i, x := range cells {
		if isUsualMark(x) && standsApart(x, least) {
			cells[i] = math.NaN()
		}
	}
}

// readText is text.ReadValues, except that a mark of missing data is a hole. Only a file with such
// a value is read twice.
func readText(
	text *asciigrid.Reader, take func(asciigrid.Cell) (float64, *flaw.Flaw),
) ([]float64, *flaw.Flaw) {
	fromStart := *text
	least := math.NaN()
	return text.ReadValues(func(c asciigrid.Cell) (float64, *flaw.Flaw) {
		if !c.Hole && isUsualMark(c.Value) {
			if math.IsNaN(least) {
				least = leastOf(fromStart)
			}
			c.Hole = standsApart(c.Value, least)
		}
		return take(c)
	})
}

// leastOf returns the least value that is no usual mark. The caller's own reading meets any flaw.
func leastOf(text asciigrid.Reader) float64 {
	least := math.Inf(1)
	_, _ = text.ReadValues(func(c asciigrid.Cell) (float64, *flaw.Flaw) {
		if !c.Hole && !isUsualMark(c.Value) {
			least = min(least, c.Value)
		}
		return 0, nil
	})
	return least
}
