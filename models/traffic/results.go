package traffic

import (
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
	sim.Each(f, t.junctions, func(_ sim.EntityID, s *junction) {
		m := s.Measured
		all = tally{m.Steps, all.Moved + m.Moved, all.Trips + m.Trips, all.TripSteps + m.TripSteps}
	})
	results := map[string]any{"cells": t.cells, "vehicles": t.vehicles, "density": float64(t.vehicles) / float64(t.cells)}
	mean := func(name string, sum, count float64) {
		if count > 0 {
			results[name] = sum / count
		}
	}
	moved, steps := float64(all.Moved), float64(all.Steps)
	mean("flow", moved, steps*float64(t.cells))
	mean("speed", moved, steps*float64(t.vehicles))
	mean("speed_km_h", moved*cellLength*3.6, steps*float64(t.vehicles))
	if len(t.Roads) > 0 {
		results["trips"], results["unreachable"] = all.Trips, t.unreachable.Of(f).Sum
		mean("trip_s", float64(all.TripSteps), float64(all.Trips))
	}
	return results, nil
}

func (t *traffic) draw(b *sim.Builder) {
	node := func(id sim.EntityID) int {
		node, _ := t.net.NodeOf(id)
		return node
	}
	sim.Draw(t.junctions, sim.Style[junction]{
		Label:   func(id sim.EntityID, _ *junction) string { return t.net.Name(node(id)) },
		Derived: map[string]func(*junction) float64{"vehicles": func(s *junction) float64 { return float64(s.vehicles()) }},
		Size:    "vehicles",
	})
	b.Plot("Cells moved", "moved")
	if !t.net.HasPositions() {
		return
	}
	low, high := t.net.Position(0), t.net.Position(0)
	for i := range t.net.Nodes() {
		at := t.net.Position(i)
		low, high = sim.Vec{X: min(low.X, at.X), Y: min(low.Y, at.Y)}, sim.Vec{X: max(high.X, at.X), Y: max(high.Y, at.Y)}
	}
	margin := max(high.X-low.X, high.Y-low.Y, 100) / 20
	bounds := sim.Box{Min: sim.Vec{X: low.X - margin, Y: low.Y - margin}, Max: sim.Vec{X: high.X + margin, Y: high.Y + margin}}
	b.DrawIn(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: bounds}, func(id sim.EntityID) sim.Vec { return t.net.Position(node(id)) })
}
