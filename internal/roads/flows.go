package roads

import (
	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// Section is a cross-section of some roads, at which vehicles are counted during a window. The
// window starts and ends with an interval.
type Section struct {
	Links []int32
	// Weights holds the factor by which the vehicles that leave each link count.
	Weights []float64
	Window
}

// Flows returns the vehicles that have passed each section in the last iteration.
func (t *Traffic) Flows(f *sim.Final, sections ...Section) []float64 {
	byLink, _ := t.tallies(f)
	flows := make([]float64, len(sections))
	for i, s := range sections {
		for k, link := range s.Links {
			vehicles := 0
			for interval, one := range byLink[link] {
				if s.contains(t.windowOf(interval).From) {
					vehicles += int(one.Left)
				}
			}
			flows[i] += fp.Unfused(s.Weights[k] * float64(vehicles))
		}
	}
	return flows
}

// windowOf returns the window of an interval.
func (t *Traffic) windowOf(interval int) Window {
	from := sim.Time(t.Interval.Mul(int64(interval)))
	return Window{from, from.Add(t.Interval)}
}
