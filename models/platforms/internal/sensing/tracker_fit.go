package sensing

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// lineFit fits a steady motion to positions by weighted least squares. Unlike an alpha-beta filter,
// it takes them at any intervals and in any order, as several sensors and late reports give them.
type lineFit struct {
	// Latest is the time of the latest position, which has the weight 1. Lag is how many seconds
	// the mean time is before that.
	Latest sim.Time
	Lag    float64
	Mean   sim.Vec
	// These are the sums of the weights, of the squared times from the mean, and of the products of
	// those times and the metres east, north and up from the mean.
	Weight, Squares float64
	Products        sim.Vec
}

// leastWeight lets the last two positions give a velocity, however far apart in time they are.
const leastWeight = 1e-6

func (f *lineFit) add(w *platform.World, at sim.Vec, when sim.Time, memory sim.Duration) {
	if f.Weight == 0 {
		*f = lineFit{Latest: when, Mean: at, Weight: 1}
		return
	}
	after := when.Sub(f.Latest).Seconds()
	weight, since := max(fp.Exp(-math.Abs(after)/memory.Seconds()), leastWeight), after+f.Lag
	if after > 0 {
		f.Weight = fp.Unfused(f.Weight * weight)
		f.Squares = fp.Unfused(f.Squares * weight)
		f.Products = f.Products.Times(weight)
		f.Latest = when
		f.Lag = since
		weight = 1
	}
	way, share := offsetBetween(w, f.Mean, at), weight/(f.Weight+weight)
	f.Squares += fp.Unfused(f.Weight * share * since * since)
	f.Products = f.Products.Plus(way.Times(f.Weight * share * since))
	f.Weight, f.Lag = f.Weight+weight, f.Lag-fp.Unfused(share*since)
	f.Mean = w.Space().Position(steadyMotion(w, f.Mean, way.Times(share), 0), sim.Time(sim.Second))
}

// motion returns the fitted motion. While all positions are of one time, it keeps the velocity of
// the earlier estimate.
func (f *lineFit) motion(w *platform.World, earlier sim.Motion) sim.Motion {
	space := w.Space()
	if f.Squares == 0 {
		return sim.Motion{Start: f.Latest, Stop: sim.Never, From: f.Mean, Vel: space.Velocity(earlier, f.Latest)}
	}
	return steadyMotion(w, f.Mean, f.Products.Times(1/f.Squares), f.Latest.Add(-sim.FromSeconds(f.Lag)))
}

// offsetBetween returns the metres east, north and up from one position to another.
func offsetBetween(w *platform.World, from, to sim.Vec) sim.Vec {
	up := to.Z - from.Z
	to.Z = from.Z
	sin, cos := fp.Sincos(w.Bearing(from, to) * (math.Pi / 180))
	return sim.Vec{X: sin, Y: cos}.Times(w.Space().Distance(from, to)).Plus(sim.Vec{Z: up})
}

// steadyMotion returns the motion with a velocity east, north and up.
func steadyMotion(w *platform.World, from, velocity sim.Vec, start sim.Time) sim.Motion {
	m := w.Heading(from, fp.Unfused(fp.Atan2(velocity.X, velocity.Y)*(180/math.Pi)), fp.Norm(velocity.X, velocity.Y), start)
	m.Vel.Z = velocity.Z
	return m
}
