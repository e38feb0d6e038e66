package airspace

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/geo/worldmap"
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
		all = append(all, points...)
		if !distant(m.net.place(r.origin)) && !distant(m.net.place(r.destination)) {
			most = append(most, points...)
		}
	}
	for _, a := range m.radar {
		points := m.radarEdge(a)
		all = append(all, points...)
		if !distant(m.net.place(a)) {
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

// fitView gives the live view the bounds of airports and routes if the model's own space goes the
// wrong way round the earth. That space cannot change, because stored runs are checked against it.
func (m *airspace) fitView(b *sim.Builder) {
	space := b.Space()
	if space.Bounds != m.net.bounds() || space.Bounds.Max.X-space.Bounds.Min.X <= 180 {
		return
	}
	places := slices.Clone(m.net.pos)
	for i := range m.net.routes {
		places = append(places, m.greatCircle(int32(i))...)
	}
	top := space.Bounds.Max.Z
	space.Bounds = worldmap.Bounds(places, 1)
	space.Bounds.Max.Z = top
	b.DrawIn(space, func(sim.EntityID) sim.Vec { return sim.Vec{} }) // entities have their own places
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

// regionBoxes returns those of a run. If its space may go the wrong way round the earth, the outer
// ones are continued to the antimeridian, where they meet.
func regionBoxes(f *sim.Final) []sim.Box {
	boxes, bounds := slices.Clone(f.Regions), f.Program.Space.Bounds
	for i := 0; i < len(boxes) && bounds.Max.X-bounds.Min.X > 180; i++ {
		if boxes[i].Min.X == bounds.Min.X {
			boxes[i].Min.X = -180
		}
		if boxes[i].Max.X == bounds.Max.X {
			boxes[i].Max.X = 180
		}
	}
	return boxes
}

// borders returns the lines at which regions meet. The outer sides of the boxes are no borders,
// since the regions go on beyond them.
func borders(boxes []sim.Box) (lines [][]sim.Vec) {
	const steps = 24
	add := func(from sim.Vec, east, north float64) {
		line := make([]sim.Vec, steps+1)
		for i := range line {
			line[i] = sim.Vec{X: from.X + east*float64(i)/steps, Y: from.Y + north*float64(i)/steps}
		}
		lines = append(lines, line)
	}
	for _, b := range boxes {
		adjoins := func(west sim.Box) bool { return west != b && math.Mod(west.Max.X-b.Min.X, 360) == 0 }
		if b.Max.X-b.Min.X < 360 && slices.ContainsFunc(boxes, adjoins) {
			add(b.Min, 0, b.Max.Y-b.Min.Y)
		}
		if slices.ContainsFunc(boxes, func(south sim.Box) bool { return south.Max.Y == b.Min.Y }) {
			add(b.Min, b.Max.X-b.Min.X, 0)
		}
	}
	return lines
}
