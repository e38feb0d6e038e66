package phold

import (
	"fmt"
	"math"

	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/sim"
)

// pictures draws how many entities handled how many events.
func pictures(f *sim.Final, k sim.Kind[State]) ([]sim.Picture, error) {
	bars, each := histogram(f, k)
	chart := report.Chart{
		Title: "Events per entity", Caption: "Distribution of events handled per entity.",
		X: report.Axis{Label: "events handled"}, Y: report.Axis{Label: "entities"}, Shape: report.Bars, Curves: []report.Curve{{Marks: bars}},
	}
	if each > 1 {
		chart.Caption += fmt.Sprintf(" Each bar covers %d event counts.", each)
	}
	p, err := chart.Picture("events-per-entity")
	return []sim.Picture{p}, err
}

// histogram counts the entities by the events that they handled, in at most 40 bars, each for the
// same whole number of counts and centred on them.
func histogram(f *sim.Final, k sim.Kind[State]) (bars []report.Mark, each int64) {
	const most = 40
	least, greatest := int64(math.MaxInt64), int64(0)
	entities := map[int64]int{}
	sim.Each(f, k, func(_ sim.EntityID, s *State) { entities[s.Count]++ })
	for count := range entities {
		least, greatest = min(least, count), max(greatest, count)
	}
	least = min(least, greatest)
	each = (greatest-least)/most + 1
	for from := least; from <= greatest; from += each {
		bars = append(bars, report.Mark{X: float64(2*from+each-1) / 2, Width: float64(each)})
	}
	for count, n := range entities {
		bars[(count-least)/each].Y += float64(n)
	}
	return bars, each
}
