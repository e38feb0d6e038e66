// Package orbit reads two-line elements, moves satellites by SGP4, and finds their passes.
//
// The equations and their symbols are from Hoots and Roehrich, "Spacetrack Report No. 3" (1980),
// with the corrections of Vallado, Crawford, Hujsak and Kelso, "Revisiting Spacetrack Report #3"
// (2006), in their improved mode. SGP4 counts in earth radii, minutes and radians.
//
// Products must be added only through sum and poly, which keep the compiler from fusing operations.
// Doubling a product counts as an addition too, since the compiler turns 2*x into x+x.
package orbit

import (
	"errors"
	"math"
	"time"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// The constants of WGS 72, with which elements are fitted.
const (
	earthRadius = 6378135 // m
	kilometre   = 1000.0 / earthRadius
	ke          = 0.07436691613317342 // the square root of GM
	j2          = 0.001082616
	j3          = -0.00000253881
	j4          = -0.00000165597
	earthRate   = 4.37526908801129966e-3
)

const turn, degree = 2 * math.Pi, math.Pi / 180

var errDecayed = errors.New("it has decayed, or its orbit is not an ellipse")

func sum(terms ...float64) (total float64) {
	for _, term := range terms {
		total += fp.Unfused(term)
	}
	return total
}

// poly returns c[0] + c[1] x + c[2] x² + ...
func poly(x float64, c ...float64) (total float64) {
	for i := len(c) - 1; i >= 0; i-- {
		total = fp.Unfused(total*x) + fp.Unfused(c[i])
	}
	return total
}

// reduced takes the whole turns out of an angle, and keeps its sign.
func reduced(angle float64) float64 { return sum(angle, -turn*math.Trunc(angle/turn)) }

func cube(x float64) float64 { return x * x * x }

// shape holds the mean elements besides the size of the orbit, or the rates at which they change.
type shape struct{ eccentricity, inclination, node, perigee, anomaly float64 }

// after returns the elements after they have changed at the given rates for the time t.
func (s shape) after(t float64, rate shape) shape {
	return shape{
		eccentricity: poly(t, s.eccentricity, rate.eccentricity),
		inclination:  poly(t, s.inclination, rate.inclination),
		node:         poly(t, s.node, rate.node),
		perigee:      poly(t, s.perigee, rate.perigee),
		anomaly:      poly(t, s.anomaly, rate.anomaly),
	}
}

// Satellite is a set of elements that is prepared for a run. It never changes, so that a position
// depends only on the elements and the time.
type Satellite struct {
	// Epoch is the epoch of the elements, in seconds since the start of the run.
	Epoch float64
	// sidereal is the angle of the earth at the start of the run.
	sidereal float64
	// initial holds the elements at the epoch, and rate their drift by the earth's oblateness.
	initial, rate shape
	// n is the mean motion by Brouwer's definition, and a the semi-major axis.
	n, a float64
	drag drag
	// deep is nil if the period is below 225 minutes.
	deep *deepSpace
	// handovers lead to the satellite's later sets, in order.
	handovers []handover
	// gone is the second of the run from which the satellite has no position. It may be infinite.
	gone float64
}

// drag holds the coefficients of what the atmosphere does to the elements.
type drag struct {
	// axis and anomaly are polynomials in time.
	axis, anomaly                            [6]float64
	eta, c4, c5, node, perigee, anomalySwing float64
}

// New prepares elements for a run that starts at a date.
func New(el Elements, start time.Time) *Satellite {
	s := &Satellite{
		Epoch:    el.Epoch.Sub(start).Seconds(),
		sidereal: siderealAngle(start),
		initial:  el.shape,
		gone:     math.Inf(1),
	}
	theta := fp.Cos(el.inclination)
	theta2 := theta * theta
	beta2 := sum(1, -el.eccentricity*el.eccentricity)
	beta := math.Sqrt(beta2)
	legendre := poly(theta2, -1, 3)

	// Elements have the mean motion by Kozai's definition.
	a1 := fp.Pow(ke/el.motion, 2.0/3)
	oblate := 0.75 * j2 * legendre / cube(beta)
	a0 := a1 * poly(oblate/(a1*a1), 1, -1.0/3, -1, -134.0/81)
	s.n = el.motion / sum(1, oblate/(a0*a0))
	s.a = fp.Pow(ke/s.n, 2.0/3)

	p2 := s.a * s.a * beta2 * beta2
	first := 1.5 * j2 * s.n / p2
	second := 0.75 * j2 * j2 * s.n / (p2 * p2)
	fourth := -15.0 / 32 * j4 * s.n / (p2 * p2)
	s.rate = shape{
		anomaly: sum(s.n, first/2*beta*legendre, second/16*beta*poly(theta2, 13, -78, 137)),
		perigee: sum(first/2*poly(theta2, -1, 5), second/16*poly(theta2, 7, -114, 395),
			fourth*poly(theta2, 3, -36, 49)),
		node: theta * sum(-first, second/2*poly(theta2, 4, -19), 2*fourth*poly(theta2, 3, -7)),
	}
	if turn/s.n >= 225 {
		s.deep = newDeepSpace(s, el.Epoch)
	}
	s.drag = newDrag(s, el.bStar, -first*theta)
	return s
}

// newDrag computes the coefficients of drag. nodeRate is the drift of the node due to J2 alone.
func newDrag(sat *Satellite, bStar, nodeRate float64) drag {
	a := sat.a
	n := sat.n
	e := sat.initial.eccentricity
	sinI, theta := fp.Sincos(sat.initial.inclination)
	beta2 := sum(1, -e*e)
	legendre := poly(theta*theta, -1, 3)
	perigee := sum(a*(1-e), -1)

	// The density falls with the fourth power of the height above s. A low perigee lowers s.
	s := 1 + min(max(perigee-78*kilometre, 20*kilometre), 78*kilometre)
	xi := 1 / sum(a, -s)
	eta := a * e * xi
	eta2 := fp.Unfused(eta * eta)
	eEta := e * eta
	psi2 := math.Abs(sum(1, -eta*eta))
	density := bStar * fp.Pow((1+120*kilometre-s)*xi, 4)
	scaled := density / fp.Pow(psi2, 3.5)

	// Unlike in the report, the coefficients C include the factor B*.
	c1 := scaled * n * sum(a*sum(1, 1.5*eta2, eEta*sum(4, eta2)),
		0.375*j2*xi/psi2*legendre*poly(eta2, 8, 24, 3))
	oblate := sum(-3*legendre*sum(1, -2*eEta, eta2*poly(eEta, 1.5, -0.5)),
		0.75*sinI*sinI*sum(2*eta2, -eEta*sum(1, eta2))*fp.Cos(2*sat.initial.perigee))
	c4 := 2 * n * scaled * a * beta2 * sum(eta*poly(eta2, 2, 0.5), e*poly(eta2, 0.5, 2),
		-j2*xi/(a*psi2)*oblate)
	d := drag{
		axis:    [6]float64{1, -c1},
		anomaly: [6]float64{2: 1.5 * c1},
		eta:     eta,
		c4:      c4,
		node:    3.5 * beta2 * nodeRate * c1,
	}
	if sat.deep != nil || perigee < 220*kilometre {
		return d
	}
	d.c5 = 2 * scaled * a * beta2 * sum(1, 2.75*sum(eta2, eEta), eEta*eta2)
	if e > 1e-4 {
		d.perigee = -2 * density * xi * j3 / j2 * n * sinI / e * fp.Cos(sat.initial.perigee)
		d.anomalySwing = -2.0 / 3 * density / eEta
	}
	d2 := 4 * a * xi * c1 * c1
	d3 := d2 * xi * c1 / 3 * sum(17*a, s)
	d4 := d2 * xi * xi * c1 * c1 / 6 * a * sum(221*a, 31*s)
	d.axis = [6]float64{1, -c1, -d2, -d3, -d4}
	d.anomaly[3] = poly(c1, d2, 0, 2)
	d.anomaly[4] = sum(3*d3, 12*c1*d2, 10*cube(c1)) / 4
	d.anomaly[5] = poly(c1, sum(3*d4, 6*d2*d2), 12*d3, 30*d2, 0, 15) / 5
	return d
}

// propagate is TEME for the satellite's own set of elements alone.
func (s *Satellite) propagate(seconds float64) (sim.Vec, error) {
	t := (seconds - s.Epoch) / 60
	d := &s.drag
	a := s.a
	m := s.initial.after(t, s.rate)
	m.node = sum(m.node, d.node*t*t)
	if s.deep != nil {
		m, a = s.deep.secular(s, m, t)
	} else if d.c5 != 0 {
		swingNow := cube(poly(fp.Cos(m.anomaly), 1, d.eta))
		swingAtEpoch := cube(poly(fp.Cos(s.initial.anomaly), 1, d.eta))
		swing := sum(swingNow, -swingAtEpoch)
		shift := sum(d.perigee*t, d.anomalySwing*swing)
		m.anomaly += shift
		m.perigee -= shift
		m.eccentricity = sum(m.eccentricity, -d.c5*fp.Sin(m.anomaly), d.c5*fp.Sin(s.initial.anomaly))
	}
	m.eccentricity = sum(m.eccentricity, -d.c4*t)
	m.anomaly = sum(m.anomaly, s.n*poly(t, d.anomaly[:]...))
	// Unlike Vallado's code, reject a negative shrunk: its square would lift a satellite back into
	// orbit long after its decay.
	shrunk := poly(t, d.axis[:]...)
	if shrunk <= 0 || m.eccentricity < -0.001 {
		return sim.Vec{}, errDecayed
	}
	m.eccentricity = max(m.eccentricity, 1e-6)
	if s.deep != nil {
		m = s.deep.periodic(m, t)
	}
	if !(m.eccentricity >= 0 && m.eccentricity < 1 && a > 0) {
		return sim.Vec{}, errDecayed
	}
	return m.position(a * shrunk * shrunk)
}

// position returns the position on an orbit with the semi-major axis a, including the periodic
// effects of the earth's gravity.
func (s shape) position(a float64) (sim.Vec, error) {
	sinI, theta := fp.Sincos(s.inclination)
	sinW, cosW := fp.Sincos(s.perigee)
	e := s.eccentricity
	long := -j3 / j2 * sinI / (a * sum(1, -e*e))
	ax := e * cosW
	ay := sum(e*sinW, long/2)
	beta2 := sum(1, -ax*ax, -ay*ay)
	if beta2 <= 0 {
		return sim.Vec{}, errDecayed
	}
	correction := long / 4 * ax * poly(theta, 3, 5) / max(sum(1, theta), 1.5e-12)
	mean := reduced(sum(s.anomaly, s.perigee, correction))
	sinE, cosE := kepler(mean, ax, ay)
	beta := math.Sqrt(beta2)
	p := a * beta2
	r := a * sum(1, -ax*cosE, -ay*sinE)
	lag := sum(ax*sinE, -ay*cosE) / (1 + beta)
	sinU := a / r * sum(sinE, -ay, -ax*lag)
	cosU := a / r * sum(cosE, -ax, ay*lag)

	sin2U := 2 * fp.Unfused(sinU*cosU)
	cos2U := sum(1, -2*sinU*sinU)
	short := j2 / 2 / (p * p)
	r = sum(r, -1.5*short*r*beta*poly(theta*theta, -1, 3), short/2*p*sinI*sinI*cos2U)
	if !(r >= 1) {
		return sim.Vec{}, errDecayed
	}
	y, x := fp.Sincos(sum(fp.Atan2(sinU, cosU), -short/4*poly(theta*theta, -1, 7)*sin2U))
	y, z := angleOf(sum(-s.inclination, -1.5*short*theta*sinI*cos2U)).rotate(y, 0)
	x, y = angleOf(sum(-s.node, -1.5*short*theta*sin2U)).rotate(x, y)
	return sim.Vec{X: x, Y: y, Z: z}.Times(r * earthRadius), nil
}

// kepler solves Kepler's equation for the sum of the eccentric anomaly and the argument of perigee.
func kepler(mean, ax, ay float64) (sin, cos float64) {
	x := mean
	step := 1.0
	for i := 0; i < 10 && math.Abs(step) >= 1e-12; i++ {
		sin, cos = fp.Sincos(x)
		step = sum(mean, -ay*cos, ax*sin, -x) / sum(1, -ax*cos, -ay*sin)
		x += min(max(step, -0.95), 0.95)
	}
	return sin, cos
}

type angle struct{ sin, cos float64 }

func angleOf(radians float64) (a angle) {
	a.sin, a.cos = fp.Sincos(radians)
	return a
}

// rotate returns the coordinates of a point along axes that are turned by the angle.
func (a angle) rotate(x, y float64) (float64, float64) {
	return sum(x*a.cos, y*a.sin), sum(y*a.cos, -x*a.sin)
}
