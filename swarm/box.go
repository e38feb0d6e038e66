package swarm

import "github.com/simnode/simnode/sim"

// box includes its low sides, and excludes its high sides.
type box struct{ low, high sim.Vec }

// around returns the box that reaches from a position by a distance along each axis.
func around(at sim.Vec, distance float64) box { return box{at, at}.grown(distance) }

func (b *box) contains(at *sim.Vec) bool {
	return at.X >= b.low.X && at.X < b.high.X && at.Y >= b.low.Y && at.Y < b.high.Y &&
		at.Z >= b.low.Z && at.Z < b.high.Z
}

// encloses reports whether the box contains all of another, with its high sides.
func (b *box) encloses(other *box) bool { return b.contains(&other.low) && b.contains(&other.high) }

func (b *box) overlaps(other *box) bool {
	return b.low.X <= other.high.X && other.low.X <= b.high.X &&
		b.low.Y <= other.high.Y && other.low.Y <= b.high.Y &&
		b.low.Z <= other.high.Z && other.low.Z <= b.high.Z
}

// grown returns the box with a margin, which may be negative.
func (b box) grown(margin float64) box {
	by := sim.Vec{X: margin, Y: margin, Z: margin}
	return box{b.low.Plus(by.Times(-1)), b.high.Plus(by)}
}

func (b box) shifted(by sim.Vec) box { return box{b.low.Plus(by), b.high.Plus(by)} }

// joined returns the smallest box that holds both.
func (b box) joined(other box) box {
	low, high := coordinates(b.low), coordinates(b.high)
	for i := range low {
		low[i] = min(low[i], coordinates(other.low)[i])
		high[i] = max(high[i], coordinates(other.high)[i])
	}
	return box{vec(low), vec(high)}
}

// clipped returns the part of the box that lies in another.
func (b box) clipped(other box) box {
	low, high := coordinates(b.low), coordinates(b.high)
	for i := range low {
		low[i] = max(low[i], coordinates(other.low)[i])
		high[i] = min(high[i], coordinates(other.high)[i])
	}
	return box{vec(low), vec(high)}
}

// halves returns the parts of the box below and above a coordinate.
func (b box) halves(axis int, at float64) (below, above box) {
	low, high := coordinates(b.low), coordinates(b.high)
	low[axis], high[axis] = at, at
	return box{b.low, vec(high)}, box{vec(low), b.high}
}

func coordinates(v sim.Vec) [3]float64 { return [3]float64{v.X, v.Y, v.Z} }

func vec(x [3]float64) sim.Vec { return sim.Vec{X: x[0], Y: x[1], Z: x[2]} }
