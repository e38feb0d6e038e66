package geodata

import (
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// maxCrossings bounds the borders that one search passes. Only a motion that laps a torus or the
// earth for ever reaches it.
const maxCrossings = 1 << 12

// Area is the union of shapes, each without its holes. The border of a shape belongs to it, and the
// border of a hole to the hole. Shapes may touch or overlap.
type Area struct {
	pieces  []piece
	locator Locator
}

// piece is a shape with holes.
type piece struct {
	outline *spatial.Shape
	holes   []*spatial.Shape
	// locator finds the holes.
	locator Locator
}

// newArea returns the area of polygons, each of which has an outline and then its holes.
func newArea(space *spatial.Space, polygons [][]*spatial.Shape) Area {
	pieces := make([]piece, len(polygons))
	for i, shapes := range polygons {
		holes := shapes[1:]
		locator := NewLocator(space, len(holes), func(hole int) sim.Box { return holes[hole].Bounds() })
		pieces[i] = piece{shapes[0], holes, locator}
	}
	return Area{pieces, NewLocator(space, len(pieces), func(i int) sim.Box { return pieces[i].outline.Bounds() })}
}

// Contains reports whether p is in the area.
func (a Area) Contains(p sim.Vec) bool {
	return a.locator.Any(p, func(i int) bool { return a.pieces[i].contains(p) })
}

func (p *piece) contains(at sim.Vec) bool {
	return p.outline.Contains(at) && !p.locator.Any(at, func(i int) bool { return p.holes[i].Contains(at) })
}

// NextEnter returns the first tick at or after from at which m is in the area, or sim.Never. It is
// as exact as spatial.Shape.NextEnter.
func (a Area) NextEnter(m sim.Motion, from sim.Time) sim.Time {
	return a.locator.earliest(m, from, sim.Never, func(i int) sim.Time { return a.pieces[i].nextEnter(m, from) })
}

func (p *piece) nextEnter(m sim.Motion, from sim.Time) sim.Time {
	for range maxCrossings {
		entered := p.outline.NextEnter(m, from)
		if entered == sim.Never {
			return entered
		}
		from = p.locator.advance(m, entered, func(i int, t sim.Time) sim.Time { return p.holes[i].NextLeave(m, t) })
		if from == entered || from == sim.Never {
			return from
		}
	}
	return sim.Never
}

// NextLeave returns the first tick at or after from at which m is outside the area, or sim.Never.
func (a Area) NextLeave(m sim.Motion, from sim.Time) sim.Time {
	for range maxCrossings {
		before := from
		from = a.locator.advance(m, from, func(i int, t sim.Time) sim.Time { return a.pieces[i].nextLeave(m, t) })
		if from == before || from == sim.Never || len(a.pieces) == 1 {
			return from
		}
	}
	return sim.Never
}

func (p *piece) nextLeave(m sim.Motion, from sim.Time) sim.Time {
	left := p.outline.NextLeave(m, from)
	return p.locator.earliest(m, from, left, func(i int) sim.Time { return p.holes[i].NextEnter(m, from) })
}
