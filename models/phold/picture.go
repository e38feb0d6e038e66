package phold

import (
	"fmt"
	"math"

	"gonum.org/v1/plot/plotter"

	"github.com/simnode/simnode/record/report"
	"github.com/simnode/simnode/sim"
)

// pictures draws how many entities handled how many events.
func pictures(f *sim.Final, k sim.Kind[State]) ([]sim.Picture, error) {
	bars, each := histogram(f, k)
	var marks []report.Mark
	for _, b := range bars {
		marks = append(marks, report.Mark{X: (b.Min + b.Max) / 2, Y: b.Weight, Width: float64(each)})
	}
	chart := report.Chart{
		Title: "Events per entity", Caption: "Distribution of events handled per entity.",
		X: report.Axis{Label: "events handled"}, Y: report.Axis{Label: "entities"}, Shape: report.Bars, Curves: []report.Curve{{Marks: marks}},
	}
	if each > 1 {
		chart.Caption += fmt.Sprintf(" Each bar covers %d event counts.", each)
	}
	p, err := chart.Picture("events-per-entity")
	return []sim.Picture{p}, err
}

// histogram counts the entities by the events that they handled, in at most 40 bars, each for the
// same whole number of counts and centred on them.
func histogram(f *sim.Final, k sim.Kind[State]) (bars []plotter.HistogramBin, each int64) {
	const most = 40
	least, greatest := int64(math.MaxInt64), int64(0)
	sim.Each(f, k, func(_ sim.EntityID, s *State) { least, greatest = min(least, s.Count), max(greatest, s.Count) })
	least = min(least, greatest)
	each = (greatest-least)/most + 1
	for from := least; from <= greatest; from += each {
		bars = append(bars, plotter.HistogramBin{Min: float64(from) - 0.5, Max: float64(from+each) - 0.5})
	}
	sim.Each(f, k, func(_ sim.EntityID, s *State) { bars[(s.Count-least)/each].Weight++ })
	return bars, each
}
