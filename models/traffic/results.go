package traffic

import (
	"math"

	"github.com/simnode/simnode/sim"
)

// tally is what a junction has measured.
type tally struct {
	Steps int64
	// Moved is in cells.
	Moved int64
	Trips int64
	// TripSteps is the sum of the trips' durations.
	TripSteps int64
}

func (t *traffic) measures(c *sim.Context) bool { return c.Now() >= sim.Time(t.Warmup) }

func (s *junction) vehicles() (n int) {
	for _, a := range s.Approaches {
		n += len(a.Vehicles)
	}
	return n
}

// results leaves out the means of nothing.
func (t *traffic) results(f *sim.Final) (map[string]any, error) {
	var all tally
	var cells int64
	sim.Each(f, t.junctions, func(_ sim.EntityID, s *junction) {
		m := s.Measured
		all = tally{m.Steps, all.Moved + m.Moved, all.Trips + m.Trips, all.TripSteps + m.TripSteps}
		for _, a := range s.Approaches {
			cells += int64(t.lanes[a.Lane].cells)
		}
	})
	f.WholeRun() // sinceWarmUp corrects the states
	if own := sim.Time(t.Warmup); f.LaterWarmUp("params.warmup", own) > own {
		all = t.sinceWarmUp(f, all.Steps)
	}
	vehicles := t.vehiclesIn(cells)
	results := map[string]any{"cells": cells, "vehicles": vehicles, "density": float64(vehicles) / float64(cells)}
	mean := func(name string, sum, count float64) {
		if count > 0 {
			results[name] = sum / count
		}
	}
	moved, steps := float64(all.Moved), float64(all.Steps)
	mean("flow", moved, steps*float64(cells))
	mean("speed", moved, steps*float64(vehicles))
	mean("speed_km_h", moved*cellLength*3.6, steps*float64(vehicles))
	if len(t.Roads) > 0 {
		results["trips"], results["unreachable"] = all.Trips, t.unreachable.Of(f).Sum
		mean("trip_s", float64(all.TripSteps), float64(all.Trips))
	}
	return results, nil
}

// sinceWarmUp returns the tally of all junctions since the scenario's warm-up, which is later than
// the model's own. The junctions have measured the given number of steps since the model's own.
func (t *traffic) sinceWarmUp(f *sim.Final, measured int64) tally {
	stepsBefore := func(d sim.Duration) int64 { return int64((d + sim.Second - 1) / sim.Second) }
	between := stepsBefore(sim.Duration(f.WarmUp())) - stepsBefore(t.Warmup)
	trips := t.trip.Of(f)
	return tally{
		Steps:     max(measured-between, 0),
		Moved:     int64(t.moved.Of(f).Sum),
		Trips:     trips.Count,
		TripSteps: int64(trips.Sum),
	}
}

const densityDoc = "share of the lane's cells that hold a vehicle"

func (t *traffic) draw(b *sim.Builder) {
	sim.Draw(t.junctions, sim.Style[junction]{
		Label: func(id sim.EntityID, _ *junction) string {
			node, _ := t.net.NodeOf(id)
			return t.net.Name(node)
		},
		Derived: map[string]func(*junction) float64{"vehicles": func(s *junction) float64 { return float64(s.vehicles()) }},
	})
	b.DescribeAttribute("vehicles", "1", "vehicles on the lanes that lead to the junction")
	sim.DrawEdges(t.net, t.junctions, sim.EdgeStyle[junction]{
		Name:   "density",
		Doc:    densityDoc,
		Max:    1,
		Entity: func(a sim.Arc) sim.EntityID { return t.net.Entity(a.To) },
		Value:  t.density,
	})
	if t.net.HasPositions() {
		t.net.MapHistory(t.lastDensities)
	}
	b.Plot("Cells moved", "moved")
}

// lastDensities returns, for each road, the density of its fuller lane in the last step.
func (t *traffic) lastDensities(f *sim.Final) sim.EdgeHistory {
	densities := make([]float32, len(t.net.Edges()))
	sim.Each(f, t.junctions, func(_ sim.EntityID, s *junction) {
		for _, a := range s.Approaches {
			road := a.Lane / 2
			density := float32(len(a.Vehicles)) / float32(t.lanes[a.Lane].cells)
			densities[road] = max(densities[road], density)
		}
	})
	return sim.EdgeHistory{
		Name:   "density",
		Doc:    densityDoc,
		Max:    1,
		Start:  max(f.End.Add(-sim.Second), 0),
		Every:  sim.Second,
		Values: [][]float32{densities},
	}
}

// density returns the share of a lane's cells that hold a vehicle, or NaN against a one-way road.
func (t *traffic) density(a sim.Arc, end *junction) float64 {
	l := t.lanes[t.laneOf(a)]
	if l.cells == 0 || l.unused {
		return math.NaN()
	}
	return float64(len(t.approachOf(end, t.laneOf(a)).Vehicles)) / float64(l.cells)
}
