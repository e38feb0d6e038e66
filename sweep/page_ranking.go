package sweep

import (
	"fmt"
	"math"
	"strconv"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/record/report"
)

// rankingPlot draws a dot and an interval in each row of a ranking: the difference from the
// baseline, or the mean if there is no baseline. Positions are percentages of the plot's width, so
// the plot fits any screen while its text keeps its size.
type rankingPlot struct {
	Ticks []rankingTick
	// Bars has an entry for each row, which is nil if the row has no estimate.
	Bars []*rankingBar
}

type rankingTick struct {
	At, Label  string
	IsBaseline bool
}

type rankingBar struct{ Low, Mean, High string }

// plotted returns the low end, the middle and the high end of what is drawn for a row.
func (r *ranking) plotted(row rankedRow) (low, mean, high float64) {
	e := row.output.Estimate
	if d := row.output.Difference; d != nil {
		e = Estimate{Mean: d.Mean, Interval: d.Joint}
	} else if r.DifferenceHeading != "" {
		return 0, 0, 0
	}
	if !finite(float64(e.Interval[1] - e.Interval[0])) {
		return float64(e.Mean), float64(e.Mean), float64(e.Mean)
	}
	return float64(e.Interval[0]), float64(e.Mean), float64(e.Interval[1])
}

// Plot returns nil if the values leave nothing to draw.
func (r *ranking) Plot() *rankingPlot {
	const (
		margin     = 7 // percent of the width on each side, for half a label
		mostLabels = 5
		steps      = 4
	)
	least := math.Inf(1)
	most := math.Inf(-1)
	if r.DifferenceHeading != "" {
		least = 0
		most = 0
	}
	for _, row := range r.Rows {
		if low, mean, high := r.plotted(row); finite(mean) {
			least = min(least, low, mean)
			most = max(most, high, mean)
		}
	}
	span := most - least
	if !(span < 1e300) || span <= max(1e-9*math.Abs(most), 1e-300) {
		return nil
	}
	step, _ := strconv.ParseFloat(roundNumber(span/steps), 64)
	first := math.Floor(least / step)
	last := math.Ceil(most / step)
	position := func(x float64) string {
		share := (x/step - first) / (last - first)
		return fmt.Sprintf("%.1f%%", margin+fp.Unfused(share*(100-2*margin)))
	}
	plot := &rankingPlot{}
	for i := int64(first); i <= int64(last); i++ {
		value := float64(i) * step
		tick := rankingTick{At: position(value), IsBaseline: i == 0 && r.DifferenceHeading != ""}
		if last-first < mostLabels || i%2 == 0 {
			tick.Label = report.Number(value)
		}
		plot.Ticks = append(plot.Ticks, tick)
	}
	for _, row := range r.Rows {
		var bar *rankingBar
		if low, mean, high := r.plotted(row); finite(mean) {
			bar = &rankingBar{Low: position(low), Mean: position(mean), High: position(high)}
		}
		plot.Bars = append(plot.Bars, bar)
	}
	return plot
}
