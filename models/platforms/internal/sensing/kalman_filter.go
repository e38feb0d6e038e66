package sensing

import (
	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// matrix acts on horizontal vectors: its rows and columns are east and north.
type matrix [2][2]float64

func diagonal(east, north float64) matrix { return matrix{{east, 0}, {0, north}} }

// rotation turns a vector clockwise by an angle in degrees.
func rotation(angle float64) matrix {
	sin, cos := fp.Sincos(angle * kinematics.RadiansPerDegree)
	return matrix{{cos, sin}, {-sin, cos}}
}

// plus returns a + factor b.
func (a matrix) plus(factor float64, b matrix) matrix {
	for i := range 4 {
		a[i/2][i%2] += fp.Unfused(factor * b[i/2][i%2])
	}
	return a
}

func (a matrix) times(b matrix) (c matrix) {
	for i := range 4 {
		c[i/2][i%2] = fp.Unfused(a[i/2][0]*b[0][i%2]) + fp.Unfused(a[i/2][1]*b[1][i%2])
	}
	return c
}

func (a matrix) of(v sim.Vec) sim.Vec {
	return sim.Vec{X: a[0][0], Y: a[1][0]}.Times(v.X).Plus(sim.Vec{X: a[0][1], Y: a[1][1]}.Times(v.Y))
}

func (a matrix) transposed() matrix { return matrix{{a[0][0], a[1][0]}, {a[0][1], a[1][1]}} }
func (a matrix) trace() float64     { return a[0][0] + a[1][1] }

func (a matrix) inverse() matrix {
	determinant := fp.Unfused(a[0][0]*a[1][1]) - fp.Unfused(a[0][1]*a[1][0])
	return matrix{}.plus(1/determinant, matrix{{a[1][1], -a[0][1]}, {-a[1][0], a[0][0]}})
}

// through returns the covariance of m*v, where v is a vector with covariance a.
func (a matrix) through(m matrix) matrix { return m.times(a).times(m.transposed()) }

// normalised returns the square of an error in units of the covariance a.
func (a matrix) normalised(e sim.Vec) float64 { return kinematics.ScalarProduct(e, a.inverse().of(e)) }

// estimate is a Kalman filter for horizontal motion at constant velocity. Its vectors and matrices
// use the east and north axes at the estimated position, so the filter works anywhere on the earth.
type estimate struct {
	Time               sim.Time
	Position, Velocity sim.Vec
	// PP, PV and VV are the blocks of the covariance of position and velocity.
	PP, PV, VV matrix
}

// shift moves the position by way. On the earth, it also rotates the velocity and covariance to
// match the direction of north at the new position.
func (e *estimate) shift(g *kinematics.Geometry, way sim.Vec) {
	motion := g.WithVelocity(e.Position, way, 0)
	end := sim.Time(sim.Second)
	e.Position = g.Space.Position(motion, end)
	if g.Earth && motion.Moving() {
		turn := rotation(g.World.Course(motion, end) - motion.Vel.X)
		e.Velocity = turn.of(e.Velocity)
		e.PP = e.PP.through(turn)
		e.PV = e.PV.through(turn)
		e.VV = e.VV.through(turn)
	}
}

// predict advances the estimate to a time. The acceleration is white noise, whose density is in m²/s³.
func (e *estimate) predict(g *kinematics.Geometry, to sim.Time, density float64) {
	dt := to.Sub(e.Time).Seconds()
	noise := diagonal(density, density)
	e.PP = e.PP.plus(dt, e.PV).plus(dt, e.PV.transposed()).plus(dt*dt, e.VV).plus(dt*dt*dt/3, noise)
	e.PV = e.PV.plus(dt, e.VV).plus(dt*dt/2, noise)
	e.VV = e.VV.plus(dt, noise)
	e.Time = to
	e.shift(g, e.Velocity.Times(dt))
}

// update corrects the estimate with a measured position. noise is the measurement's covariance.
func (e *estimate) update(g *kinematics.Geometry, measured sim.Vec, noise matrix) {
	e.Position.Z = measured.Z
	offset := g.Offset(e.Position, measured)
	weight := e.PP.plus(1, noise).inverse()
	gain := e.PP.times(weight)
	velocityGain := e.PV.transposed().times(weight)
	// This is 1 - gain, without the loss of digits that a precise plot would cause.
	rest := noise.times(weight)
	e.VV = e.VV.plus(-1, velocityGain.times(e.PV))
	e.VV[1][0] = e.VV[0][1]
	e.PP, e.PV = e.PP.through(rest).plus(1, noise.through(gain)), rest.times(e.PV)
	e.Velocity = e.Velocity.Plus(velocityGain.of(offset))
	e.shift(g, gain.of(offset))
}

// nees returns the normalised estimation error squared (NEES) for the given errors in position and
// velocity.
func (e *estimate) nees(position, velocity sim.Vec) float64 {
	follows := e.PV.transposed().times(e.PP.inverse())
	left := e.VV.plus(-1, follows.times(e.PV))
	return e.PP.normalised(position) + left.normalised(velocity.Plus(follows.of(position).Times(-1)))
}

// plotErrors are the variances of a sensor's distance in m², and of its bearing in rad².
type plotErrors struct {
	distance, bearing float64
	alongSight        bool
}

// leastVariance, in m², keeps the covariance of a sensor without errors invertible.
const leastVariance = 1e-4

func errorsOf(s *sensor) plotErrors {
	bearing := min(s.BearingError*kinematics.RadiansPerDegree, 1)
	return plotErrors{fp.Unfused(s.RangeError * s.RangeError), fp.Unfused(bearing * bearing), s.errsAlongSight()}
}

// levelled returns the errors over the ground, which is where the filter works.
func (r plotErrors) levelled(g *kinematics.Geometry, sensor, target sim.Vec) plotErrors {
	if r.alongSight {
		_, elevation := g.World.Sight(target, sensor)
		share := fp.Cos(elevation * kinematics.RadiansPerDegree)
		if g.Earth {
			share /= 1 + target.Z/spatial.EarthRadius
		}
		r.distance = fp.Unfused(r.distance * share * share)
	}
	return r
}

// unbiased returns the corrected position of a plot. Errors of bearing spread plots over an arc, whose
// mean is nearer to the sensor than the target is.
func (r plotErrors) unbiased(g *kinematics.Geometry, sensor, plot sim.Vec) sim.Vec {
	outward := g.Level(plot, sensor).Times(-r.bearing / 2)
	return g.Space.Position(g.WithVelocity(plot, outward, 0), sim.Time(sim.Second))
}

// covariance returns the covariance of a plot, given the offset from the plot to the sensor.
// doubt is the variance of the direction of that offset, in rad².
func (r plotErrors) covariance(sensor sim.Vec, doubt float64) matrix {
	across := fp.Unfused((kinematics.ScalarProduct(sensor, sensor) + r.distance) * r.bearing)
	along := r.distance + fp.Unfused(across*(fp.Unfused(r.bearing/2)+doubt))
	return diagonal(across+leastVariance, along+leastVariance).through(rotation(kinematics.VectorCourse(sensor)))
}

// expected returns the covariance of a plot at a prediction, and whether the prediction has a
// better bearing than a plot. If so, the filter uses this covariance, since the covariance at the
// plot depends on the plot's own error, which would bias the filter.
func (r plotErrors) expected(sensor sim.Vec, prediction matrix) (noise matrix, better bool) {
	side := sim.Vec{X: sensor.Y, Y: -sensor.X}.Unit()
	doubt := kinematics.ScalarProduct(side, prediction.of(side)) / kinematics.ScalarProduct(sensor, sensor)
	return r.covariance(sensor, doubt), doubt < r.bearing
}
