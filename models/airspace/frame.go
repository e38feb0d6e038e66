package airspace

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/models/internal/worldmap"
	"github.com/simnode/simnode/sim"
)

// frame returns a map of the airports and routes. It omits the outermost fiftieth of the movements
// on each side if those few distant airports would shrink the rest by a third.
func (m *airspace) frame() *worldmap.Map {
	const tail = 0.02
	middle, _ := worldmap.Longitudes(m.net.pos)
	lon := func(p sim.Vec) float64 { return math.Remainder(p.X-middle, 360) }
	lat := func(p sim.Vec) float64 { return p.Y }
	west, east := m.net.quantile(lon, tail), m.net.quantile(lon, 1-tail)
	south, north := m.net.quantile(lat, tail), m.net.quantile(lat, 1-tail)
	distant := func(p sim.Vec) bool { return lon(p) < west || lon(p) > east || p.Y < south || p.Y > north }
	all, most := slices.Clone(m.net.pos), slices.DeleteFunc(slices.Clone(m.net.pos), distant)
	for i := range m.net.routes {
		r, points := &m.net.routes[i], m.greatCircle(int32(i))
		if all = append(all, points...); !distant(m.net.place(r.origin)) && !distant(m.net.place(r.destination)) {
			most = append(most, points...)
		}
	}
	for _, a := range m.radar {
		points := m.radarEdge(a)
		if all = append(all, points...); !distant(m.net.place(a)) {
			most = append(most, points...)
		}
	}
	whole := worldmap.Fit(all)
	if len(most) > 0 {
		if part := worldmap.Fit(most); part.Radius > 1.5*whole.Radius {
			return part
		}
	}
	return whole
}

// quantile returns the q-quantile of at over the airports, weighted by their movements.
func (pl *airportSet) quantile(at func(sim.Vec) float64, q float64) float64 {
	order := make([]int, len(pl.pos))
	total := int64(0)
	for i := range order {
		order[i] = i
		total += pl.movements[i]
	}
	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(at(pl.pos[i]), at(pl.pos[j])) })
	left := int64(q * float64(total))
	for _, i := range order {
		if left -= pl.movements[i]; left < 0 {
			return at(pl.pos[i])
		}
	}
	return at(pl.pos[order[len(order)-1]])
}

// boxEdge returns points around a box of longitude and latitude, in 24 steps per side.
func boxEdge(b sim.Box) []sim.Vec {
	const steps = 24
	dx, dy := (b.Max.X-b.Min.X)/steps, (b.Max.Y-b.Min.Y)/steps
	corners := [5]sim.Vec{b.Min, {X: b.Max.X, Y: b.Min.Y}, b.Max, {X: b.Min.X, Y: b.Max.Y}, b.Min}
	signs := [4]sim.Vec{{X: dx}, {Y: dy}, {X: -dx}, {Y: -dy}}
	var out []sim.Vec
	for i, s := range signs {
		for k := range steps {
			out = append(out, sim.Vec{X: corners[i].X + fp.Unfused(s.X*float64(k)), Y: corners[i].Y + fp.Unfused(s.Y*float64(k))})
		}
	}
	return append(out, b.Min)
}
