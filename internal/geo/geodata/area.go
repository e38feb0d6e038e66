package geodata

import (
	"slices"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// maxCrossings bounds the borders that one search passes. Only a motion that laps a torus or the
// earth for ever reaches it.
const maxCrossings = 1 << 12

// Area is the union of shapes, each without its holes. The border of a shape belongs to it, and the
// border of a hole to the hole. Shapes may touch or overlap.
type Area []Piece

// Piece is a shape with holes.
type Piece struct {
	Outline *spatial.Shape
	Holes   []*spatial.Shape
}

// Contains reports whether p is in the area.
func (a Area) Contains(p sim.Vec) bool {
	holds := func(s *spatial.Shape) bool { return s.Contains(p) }
	return slices.ContainsFunc(a, func(piece Piece) bool { return holds(piece.Outline) && !slices.ContainsFunc(piece.Holes, holds) })
}

// NextEnter returns the first tick at or after from at which m is in the area, or sim.Never. It is
// as exact as spatial.Shape.NextEnter.
func (a Area) NextEnter(m sim.Motion, from sim.Time) sim.Time {
	first := sim.Never
	for _, piece := range a {
		first = min(first, piece.nextEnter(m, from))
	}
	return first
}

func (p Piece) nextEnter(m sim.Motion, from sim.Time) sim.Time {
	for range maxCrossings {
		entered := p.Outline.NextEnter(m, from)
		from = entered
		for i := 0; i < len(p.Holes) && from != sim.Never; i++ {
			from = p.Holes[i].NextLeave(m, from)
		}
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
		for _, piece := range a {
			if from = piece.nextLeave(m, from); from == sim.Never {
				return from
			}
		}
		if from == before || len(a) == 1 {
			return from
		}
	}
	return sim.Never
}

func (p Piece) nextLeave(m sim.Motion, from sim.Time) sim.Time {
	first := p.Outline.NextLeave(m, from)
	for i := 0; i < len(p.Holes) && first > from; i++ {
		first = min(first, p.Holes[i].NextEnter(m, from))
	}
	return first
}
