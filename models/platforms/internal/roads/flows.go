package roads

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// Section is a cross-section of some roads, at which vehicles are counted during a window. The
// window starts and ends with an interval.
type Section struct {
	// Roads lists the links of each road that the section crosses, in one direction. The busiest
	// link stands for its road.
	Roads [][]int32
	Window
}

// Flow is the number of vehicles that have passed a section.
type Flow struct {
	Vehicles float64
	// Least is what Vehicles would be if the quietest link stood for each road.
	Least float64
}

// Flows returns the flow of each section in the last iteration.
func (t *Traffic) Flows(f *sim.Final, sections ...Section) []Flow {
	all := t.tallies(f)
	var tallies []tally
	flows := make([]Flow, len(sections))
	for i, s := range sections {
		for _, road := range s.Roads {
			var passed []float64
			for _, link := range road {
				tallies = all.ofLink(tallies, link)
				passed = append(passed, t.leftWithin(tallies, s.Window))
			}
			flows[i].Vehicles += slices.Max(passed)
			flows[i].Least += slices.Min(passed)
		}
	}
	return flows
}

// leftWithin returns the number of vehicles that have left a link within a window.
func (t *Traffic) leftWithin(tallies []tally, w Window) (vehicles float64) {
	for interval, one := range tallies {
		if w.contains(t.windowOf(interval).From) {
			vehicles += float64(one.Left)
		}
	}
	return t.scaledUp(vehicles)
}
