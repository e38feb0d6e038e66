package crs

import (
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/formats/flaw"
)

// This file brings several files onto one plane. A conversion stands for the plane of its results.

// IsPlaced reports whether the results are on a plane whose place on the earth is known. c may be
// nil.
func (c *Conversion) IsPlaced() bool { return c != nil && c.toEarth != nil }

// IsFromProjection reports whether the conversion changes coordinates that are lengths.
func (c *Conversion) IsFromProjection() bool { return c.From != Degrees && !c.IsIdentity() }

// Agrees reports whether two conversions onto a plane put a place at the same coordinates, within
// the accuracy of datum shifts. It also reports true if one of them is not placed.
func (c *Conversion) Agrees(other *Conversion) bool {
	const metres = 10
	if !c.IsPlaced() || !other.IsPlaced() {
		return true
	}
	x, y := other.toEarth.inverse(c.toEarth.forward(c.x, c.y))
	return fp.Norm(x-c.x, y-c.y) < metres
}

// Onto returns the conversion of c's results onto another plane, or nil if the two agree.
func (c *Conversion) Onto(plane *Conversion) *Conversion {
	if c.Agrees(plane) {
		return nil
	}
	return &Conversion{
		Plane:   plane.Plane,
		steps:   append(slices.Clip(c.toEarth), plane.toEarth.reversed()),
		toEarth: plane.toEarth,
	}
}

// Then returns the conversion that applies c and then next, or c if next is nil. Its warning
// replaces that of c, unless that one refuses.
func (c *Conversion) Then(next *Conversion) *Conversion {
	if next == nil {
		return c
	}
	both := &Conversion{
		Plane:   next.Plane,
		From:    c.From,
		steps:   slices.Concat(c.steps, next.steps),
		toEarth: next.toEarth,
	}
	both.x, both.y = next.Forward(c.x, c.y)
	switch {
	case c.Warning != nil && c.Warning.Refuses:
		both.Warning = c.Warning
	case !(both.Stretch(both.x, both.y) <= MaxStretch):
		both.Warning = flaw.New("set space: {kind: earth}",
			"the file is too far from the other maps to share their plane, %s", next.Plane).Refusing()
	default:
		both.Warning = flaw.New("specify other positions in the same metre coordinates, or set space: {kind: earth}",
			"the coordinates are converted to metres of %s, which all maps share, "+
				"and in which the centre of the data is %.0f, %.0f", next.Plane, both.x, both.y)
	}
	return both
}
