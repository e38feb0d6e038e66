package mapdraw

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

// largestDisc is a diameter in pixels.
const largestDisc = 16

// cell gathers the observations in a square of a map.
type cell struct {
	// x and y are the mean position.
	x, y  float64
	count int
	// sum is the sum of the values, of which there are valued.
	sum    float64
	valued int
}

func (c cell) dot() stroke { return stroke{c.x, c.y, c.x, c.y, 0} }

func (c cell) mean() float64 { return c.sum / float64(c.valued) }

// cells gathers observations in squares whose side is in pixels.
func (t tiling) cells(spots []Spot, side float64) (cells []cell) {
	indexes := map[[2]int]int{}
	perSide := t.share() / (10 * side)
	for _, spot := range spots {
		x, y := t.Project(spot.At)
		square := [2]int{int(x * perSide), int(y * perSide)}
		if _, known := indexes[square]; !known {
			indexes[square] = len(cells)
			cells = append(cells, cell{})
		}
		c := &cells[indexes[square]]
		c.count++
		c.x += (x - c.x) / float64(c.count)
		c.y += (y - c.y) / float64(c.count)
		if !math.IsNaN(spot.Value) {
			c.sum += spot.Value
			c.valued++
		}
	}
	return cells
}

// diameter returns the pixels of a disc that has a share of the area of the largest disc.
func diameter(share float64, smallest int) int {
	if !(share > 0) {
		return smallest
	}
	return max(smallest, int(math.Round(largestDisc*math.Sqrt(min(share, 1)))))
}

// totals draws discs whose areas are the totals of a counter, or else numbers of observations. The
// legend is in pixels.
func (t tiling) totals(o Observed) (discs, legend string) {
	const side, smallest = 8, 3
	cells := t.cells(o.Spots, side)
	lacksAmount := func(s Spot) bool { return math.IsNaN(s.Value) || s.Value < 0 }
	hasAmounts := o.Kind == sim.CounterSeries && !slices.ContainsFunc(o.Spots, lacksAmount)
	total, unit := float64(o.Stats.Count), "observations"
	if hasAmounts {
		total, unit = o.Stats.Sum, o.Unit
	} else if o.Kind == sim.TableSeries {
		unit = "rows"
	}
	amounts := make([]float64, len(cells))
	sampled := 0.0
	for i, c := range cells {
		amounts[i] = float64(c.count)
		if hasAmounts {
			amounts[i] = c.sum
		}
		sampled += amounts[i]
	}
	// A single observation gets a small disc, even if no cell has more.
	most := max(slices.Max(amounts), 8*sampled/float64(len(o.Spots)))
	bySize := make([][]stroke, largestDisc+1)
	for i, c := range cells {
		if amounts[i] > 0 {
			size := diameter(amounts[i]/most, smallest)
			bySize[size] = append(bySize[size], c.dot())
		}
	}
	ink := picture.Category(7)
	for size, dots := range bySize {
		discs += paths([][]stroke{dots}, []picture.Colour{ink}, float64(10*size))
	}
	// A disc stands for the observations that are not in the sample too.
	largest := most * float64(o.Stats.Count) / float64(len(o.Spots))
	label := fmt.Sprintf("= %s; %s in all", withUnit(largest, unit), report.Rounded(total))
	legend = fmt.Sprintf(`<circle cx="8" cy="-4" r="%d" %s fill-opacity="0.65"/>`, largestDisc/2, ink.Fill())
	return `<g stroke-opacity="0.65">` + discs + "</g>", legend + text(22, 0, "", label)
}

// means draws discs whose colours are the means of a sample. The legend is in pixels.
func (t tiling) means(o Observed) (discs, legend string) {
	const side, smallest = largestDisc, 7
	cells := slices.DeleteFunc(t.cells(o.Spots, side), func(c cell) bool { return c.valued == 0 })
	scale := newColourScale(cells)
	most := slices.MaxFunc(cells, func(a, b cell) int { return a.valued - b.valued }).valued
	bySize := make([][colourSteps][]stroke, largestDisc+1)
	for _, c := range cells {
		list := &bySize[diameter(float64(c.valued)/float64(most), smallest)][scale.step(c.mean())]
		*list = append(*list, c.dot())
	}
	for size := largestDisc; size >= smallest; size-- { // no disc hides a smaller one
		discs += paths(bySize[size][:], valueInks(), float64(10*size))
	}
	return discs, scale.legend(o.Unit)
}

const colourSteps = 7

// valueInks returns the colours of the steps of a scale, lowest first.
func valueInks() (inks []picture.Colour) {
	for step := range colourSteps {
		inks = append(inks, picture.Quantity(float64(step)/(colourSteps-1)))
	}
	return inks
}

// colourScale divides the values from low to high into equal steps.
type colourScale struct {
	low, high float64
	// below and above say that some means lie beyond the ends.
	below, above bool
}

// newColourScale returns a scale for the means of cells. It leaves out the extremes, so that a few
// cells do not take most of the colours.
func newColourScale(cells []cell) colourScale {
	means := make([]float64, len(cells))
	for i, c := range cells {
		means[i] = c.mean()
	}
	slices.Sort(means)
	last := len(means) - 1
	extremes := len(means) / 50
	if means[extremes] == means[last-extremes] {
		extremes = 0
	}
	s := colourScale{low: means[extremes], high: means[last-extremes]}
	s.below = means[0] < s.low
	s.above = means[last] > s.high
	return s
}

// isFlat reports whether the ends differ by no more than the rounding of a mean.
func (s colourScale) isFlat() bool { return s.high-s.low <= fp.Unfused(1e-9*math.Abs(s.high)) }

func (s colourScale) step(value float64) int {
	share := (value - s.low) / (s.high - s.low)
	if s.isFlat() || !(share > 0) {
		return 0
	}
	return int(min(share*colourSteps, colourSteps-1))
}

func (s colourScale) legend(unit string) string {
	const side, perLetter = 14, 8 // pixels
	unit, size := numeral.LongerUnit(max(math.Abs(s.low), math.Abs(s.high)), unit)
	inks := valueInks()
	low := "mean " + report.Rounded(s.low/size)
	high := withUnit(s.high/size, unit)
	switch {
	case s.isFlat():
		low, inks = "mean", inks[:1]
	case s.below:
		low = "mean ≤ " + report.Rounded(s.low/size)
	}
	if s.above {
		high = "≥ " + high
	}
	left := perLetter*len([]rune(low)) + 6
	svg := text(left-6, 0, `text-anchor="end"`, low) + text(left+len(inks)*side+6, 0, "", high)
	for i, ink := range inks {
		svg += fmt.Sprintf(`<rect x="%d" y="-9" width="%d" height="10" %s/>`, left+i*side, side, ink.Fill())
	}
	return svg
}

// withUnit formats a number with its unit, unless that is the unit of a plain number.
func withUnit(x float64, unit string) string {
	if unit == "1" {
		unit = ""
	}
	return strings.TrimSpace(report.Rounded(x) + " " + report.Shorten(unit, 16))
}
