package netdraw

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// Point is a place on the map.
type Point struct{ X, Y float64 }

func pointOf(v sim.Vec) Point { return Point{v.X, v.Y} }

func (p Point) vec() sim.Vec          { return sim.Vec{X: p.X, Y: p.Y} }
func (p Point) plus(q Point) Point    { return Point{p.X + q.X, p.Y + q.Y} }
func (p Point) minus(q Point) Point   { return Point{p.X - q.X, p.Y - q.Y} }
func (p Point) times(f float64) Point { return Point{fp.Unfused(p.X * f), fp.Unfused(p.Y * f)} }
func (p Point) norm() float64         { return fp.Norm(p.X, p.Y) }

func direction(angle float64) Point {
	sin, cos := fp.Sincos(angle)
	return Point{cos, sin}
}

// seed returns the place of seed i in a sunflower, whose seeds are about one unit from each other
// and from the centre.
func seed(i int) Point {
	const goldenAngle = math.Pi * (3 - 2.2360679774997896)
	return direction(fp.Unfused(float64(i) * goldenAngle)).times(seedRadius(i))
}

func seedRadius(i int) float64 { return fp.Unfused(0.6 * math.Sqrt(float64(i+3))) }

type box struct{ low, high Point }

func emptyBox() box {
	return box{Point{math.Inf(1), math.Inf(1)}, Point{math.Inf(-1), math.Inf(-1)}}
}

func (b box) empty() bool { return b.low.X > b.high.X }
func (b box) size() Point { return b.high.minus(b.low) }

func (b box) with(points ...Point) box {
	for _, p := range points {
		b = box{Point{min(b.low.X, p.X), min(b.low.Y, p.Y)}, Point{max(b.high.X, p.X), max(b.high.Y, p.Y)}}
	}
	return b
}

func (b box) grown(margin float64) box {
	return box{b.low.minus(Point{margin, margin}), b.high.plus(Point{margin, margin})}
}
