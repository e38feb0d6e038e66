package sim

import "math"

// Neighbourhood is the shape of the cells around a cell.
type Neighbourhood struct {
	radius  int
	outline outline
}

type outline uint8

const (
	square outline = iota
	diamond
	disc
	outlines
)

// Moore returns the square of the cells that are at most radius columns and radius rows away.
func Moore(radius int) Neighbourhood { return Neighbourhood{radius, square} }

// VonNeumann returns the diamond of the cells that are at most radius steps away, along columns and
// rows.
func VonNeumann(radius int) Neighbourhood { return Neighbourhood{radius, diamond} }

// Disc returns the cells whose centres are at most radius cells away, like NetLogo's in-radius.
func Disc(radius int) Neighbourhood {
	const coversAll = 2 * MaxCells // its square does not overflow
	return Neighbourhood{min(radius, coversAll), disc}
}

func (n Neighbourhood) mustBeValid() {
	if n.radius < 0 {
		panic(breach("a neighbourhood has the radius %d: it must be 0 or more", n.radius))
	}
}

// has reports whether the neighbourhood includes an offset, which must lie in its square.
func (n Neighbourhood) has(dx, dy int) bool {
	if n.outline == disc {
		return dx*dx+dy*dy <= n.radius*n.radius
	}
	return n.outline == square || max(dx, -dx)+max(dy, -dy) <= n.radius
}

// reach returns how far the neighbourhood extends along the row that is dy rows from its centre.
func (n Neighbourhood) reach(dy int) int {
	switch n.outline {
	case square:
		return n.radius
	case diamond:
		return n.radius - max(dy, -dy)
	}
	dx := int(math.Sqrt(float64(n.radius*n.radius - dy*dy)))
	if !n.has(dx, dy) { // the root of a large number was rounded up
		dx--
	}
	return dx
}
