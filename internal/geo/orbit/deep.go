package orbit

import (
	"math"
	"time"

	"github.com/simnode/simnode/fp"
)

// deepSpace holds the perturbations of a high orbit by the sun, the moon and a resonance with the
// earth.
type deepSpace struct {
	bodies [2]body
	// rate is the drift of the elements caused by both bodies.
	rate shape
	// resonance is nil unless the period is about a day, or half a day in an eccentric orbit.
	resonance *resonance
}

// body is the sun or the moon.
type body struct {
	// These fields describe the body's orbit around the earth.
	anomaly, motion, eccentricity float64
	// waves holds the amplitudes of the terms in f₂, f₃ and sin f. Their node is multiplied by the
	// sine of the inclination, and their perigee includes the node's share.
	waves [3]shape
}

// direction is a unit vector, relative to the satellite's orbit. (a1, a2) is its component in the
// orbit's plane, measured from the node, and (x1, x3) is the same measured from the perigee. out is
// perpendicular to the plane.
type direction struct{ a1, a2, x1, x3, out float64 }

func newDeepSpace(s *Satellite, epoch time.Time) *deepSpace {
	day := daysSince2000(epoch) + 36525 // since noon of 31 December 1899
	ecliptic := angle{0.39785416, 0.91744867}
	node := angleOf(s.initial.node)

	// The moon's orbit turns around the ecliptic's pole, and is needed relative to the equator.
	lunarNode := reduced(poly(day, 4.5236020, -9.2422029e-4))
	lunarPerigee := poly(day, 5.8351514, 0.0019443680)
	onEcliptic := angleOf(lunarNode)
	var tilt, onEquator, between angle
	tilt.cos = poly(onEcliptic.cos, 0.91375164, -0.03568096)
	tilt.sin = math.Sqrt(sum(1, -tilt.cos*tilt.cos))
	onEquator.sin = 0.089683511 * onEcliptic.sin / tilt.sin
	onEquator.cos = math.Sqrt(sum(1, -onEquator.sin*onEquator.sin))
	between.cos, between.sin = onEquator.rotate(node.cos, node.sin)
	arc := fp.Atan2(ecliptic.sin*onEcliptic.sin/tilt.sin,
		sum(onEquator.cos*onEcliptic.cos, ecliptic.cos*onEquator.sin*onEcliptic.sin))

	d := &deepSpace{bodies: [2]body{
		{
			anomaly:      reduced(poly(day, 6.2565837, 0.017201977)),
			motion:       1.19459e-5,
			eccentricity: 0.01675,
		},
		{
			anomaly:      reduced(sum(4.7199672, 0.22997150*day, -lunarPerigee)),
			motion:       1.5835218e-4,
			eccentricity: 0.05490,
		},
	}}
	sun := d.bodies[0].pull(s, 2.9864797e-6, angle{-0.98088458, 0.1945905}, ecliptic, node)
	perigee := angleOf(sum(lunarPerigee, arc, -lunarNode))
	moon := d.bodies[1].pull(s, 4.7968065e-7, perigee, tilt, between)
	d.rate = sun.after(1, moon)
	if i := s.initial.inclination; min(i, math.Pi-i) < 5.2359877e-2 {
		d.rate.node = 0
	} else {
		d.rate.node /= fp.Sin(i)
		d.rate.perigee = sum(d.rate.perigee, -fp.Cos(i)*d.rate.node)
	}
	d.resonance = newResonance(s, s.rate.after(1, d.rate), siderealAngle(epoch))
	return d
}

// pull sets the waves of a body, and returns the drift that the body causes. perigee and
// inclination describe the body's orbit, and node is the angle from the body's node to the
// satellite's.
func (b *body) pull(s *Satellite, strength float64, perigee, inclination, node angle) (rate shape) {
	e := s.initial.eccentricity
	w := angleOf(s.initial.perigee)
	k := strength / s.n
	e2 := e * e
	beta := math.Sqrt(sum(1, -e*e))
	toward := func(x, y float64) (d direction) {
		d.a1, d.a2 = node.rotate(x, y*inclination.cos)
		d.a2, d.out = angleOf(s.initial.inclination).rotate(d.a2, y*inclination.sin)
		d.x1, d.x3 = w.rotate(d.a1, d.a2)
		return d
	}
	// The Z coefficients of Spacetrack Report No. 3 are values of this bilinear form. Its arguments
	// are p, the direction to the body's perigee, and q, which is a quarter of a turn further.
	form := func(u, v direction) shape {
		z3 := sum(12*u.x1*v.x1, -3*u.x3*v.x3)
		return shape{
			eccentricity: -15 * e * k * beta * u.x1 * v.x3,
			inclination:  k / beta * v.out * sum(3*u.a1, 12*e2*u.x1*w.cos, 3*e2*u.x3*w.sin),
			node:         k / beta * v.out * sum(3*u.a2, 12*e2*u.x1*w.sin, -3*e2*u.x3*w.cos),
			perigee:      k * beta * z3,
			anomaly:      -k * sum(6*u.a1*v.a1, 6*u.a2*v.a2, sum(1, e2)*z3),
		}
	}
	p := toward(perigee.cos, perigee.sin)
	q := toward(-perigee.sin, perigee.cos)
	constant := shape{perigee: -6 * k * beta, anomaly: k * poly(e2, 14, 6)}
	b.waves[0] = shape{}.after(2, form(p, q)).after(2, form(q, p))
	b.waves[1] = shape{}.after(2, form(q, q)).after(-2, form(p, p))
	b.waves[2] = shape{}.after(3*b.eccentricity, constant)
	return shape{}.after(b.motion, form(p, p)).after(b.motion, form(q, q)).after(b.motion, constant)
}

// secular adds the drift caused by the bodies and the resonance. It also returns the semi-major
// axis.
func (d *deepSpace) secular(s *Satellite, m shape, t float64) (shape, float64) {
	r := d.resonance
	m = m.after(t, d.rate)
	if r == nil {
		return m, s.a
	}
	now := r.at(t)
	m.anomaly = now.longitude - r.offset(m, poly(t, r.sidereal, earthRate))
	return m, fp.Pow(ke/now.motion, 2.0/3)
}

// periodic adds the waves of the bodies.
func (d *deepSpace) periodic(m shape, t float64) shape {
	var by shape
	for i := range d.bodies {
		b := &d.bodies[i]
		mean := poly(t, b.anomaly, b.motion)
		sin, cos := fp.Sincos(sum(mean, 2*b.eccentricity*fp.Sin(mean)))
		by = by.after(sum(sin*sin/2, -0.25), b.waves[0])
		by = by.after(-sin*cos/2, b.waves[1])
		by = by.after(sin, b.waves[2])
	}
	inclination := m.inclination + by.inclination
	sin, cos := fp.Sincos(inclination)
	if inclination >= 0.2 {
		by.node /= sin
	} else { // Lyddane's form does not divide by a small sine.
		by.node = fp.Atan2(by.node, sum(sin, by.inclination*cos))
		by.perigee = sum(by.perigee, -by.inclination*reduced(m.node)*sin)
	}
	by.perigee = sum(by.perigee, -cos*by.node)
	return m.after(1, by)
}

// resonanceStep is the step, in minutes, by which a resonance is integrated from the epoch.
const resonanceStep = 720

// resonance is the pull of the earth's uneven mass on an orbit that keeps step with its rotation.
type resonance struct {
	// nodes and perigees are the coefficients of the node and the perigee in the resonant
	// longitude.
	nodes, perigees float64
	terms           []harmonic
	// These values apply at the epoch. drift is the rate of the longitude minus the mean motion.
	sidereal, perigee, perigeeRate, drift float64
	// initial is the state at the epoch, and mark is the state at the last step before the run
	// starts. Integrating from mark saves time and changes no result.
	initial, mark resonant
}

// harmonic adds amplitude × sin(perigees ω + longitudes λ − phase) to dn/dt.
type harmonic struct{ amplitude, perigees, longitudes, phase float64 }

// resonant is the state of a resonance.
type resonant struct{ t, longitude, motion float64 }

func newResonance(s *Satellite, rate shape, sidereal float64) *resonance {
	r := &resonance{sidereal: sidereal, perigee: s.initial.perigee, perigeeRate: s.rate.perigee}
	e := s.initial.eccentricity
	i := angleOf(s.initial.inclination)
	k := 3 * s.n * s.n
	switch {
	case s.n > 0.0034906585 && s.n < 0.0052359877:
		r.nodes = 1
		r.perigees = 1
		r.terms = dailyTerms(k, s.a, e*e, i)
	case s.n >= 8.26e-3 && s.n <= 9.24e-3 && e >= 0.5:
		r.nodes = 2
		r.terms = halfDailyTerms(k, s.a, e, i)
	default:
		return nil
	}
	r.drift = sum(rate.anomaly, r.offset(rate, earthRate), -s.n)
	r.initial = resonant{0, reduced(s.initial.anomaly + r.offset(s.initial, sidereal)), s.n}
	r.mark = r.at(math.Trunc(-s.Epoch/60/resonanceStep) * resonanceStep)
	return r
}

// offset returns the resonant longitude less the mean anomaly.
func (r *resonance) offset(m shape, sidereal float64) float64 {
	return sum(r.nodes*sum(m.node, -sidereal), r.perigees*m.perigee)
}

func (r *resonance) at(t float64) resonant {
	x := r.initial
	if r.mark.t != 0 && t/r.mark.t >= 1 {
		x = r.mark
	}
	for math.Abs(t-x.t) >= resonanceStep {
		x = r.step(x, math.Copysign(resonanceStep, t))
	}
	return r.step(x, t-x.t)
}

func (r *resonance) step(x resonant, dt float64) resonant {
	var pull, slope float64
	perigee := poly(x.t, r.perigee, r.perigeeRate)
	speed := x.motion + r.drift
	for _, h := range r.terms {
		sin, cos := fp.Sincos(sum(h.perigees*perigee, h.longitudes*x.longitude, -h.phase))
		pull = sum(pull, h.amplitude*sin)
		slope = sum(slope, h.longitudes*h.amplitude*cos)
	}
	return resonant{
		t:         x.t + dt,
		longitude: poly(dt, x.longitude, speed, pull/2),
		motion:    poly(dt, x.motion, pull, slope*speed/2),
	}
}

// dailyTerms returns the harmonics of an orbit with a period of one day. As in halfDailyTerms, each
// amplitude is the product of a coefficient of the earth's gravity, a function F of the inclination
// and a function G of the eccentricity.
func dailyTerms(k, a, e2 float64, i angle) []harmonic {
	c := sum(1, i.cos)
	f311 := sum(0.9375*i.sin*i.sin*poly(i.cos, 1, 3), -0.75*c)
	g310 := poly(e2, 1, 2)
	g200 := poly(e2, 1, -2.5, 0.8125)
	g300 := poly(e2, 1, -6, 6.60937)
	return []harmonic{
		{k / cube(a) * 2.1460748e-6 * f311 * g310, 0, 1, 0.13130908},
		{2 * k / (a * a) * 1.7891679e-6 * 0.75 * c * c * g200, 0, 2, 2 * 2.8843198},
		{3 * k / cube(a) * 2.2123015e-7 * 1.875 * cube(c) * g300, 0, 3, 3 * 0.37448087},
	}
}

func halfDailyTerms(k, a, e float64, i angle) []harmonic {
	g211 := poly(e, 3.616, -13.247, 16.29)
	g310 := poly(e, -19.302, 117.39, -228.419, 156.591)
	g322 := poly(e, -18.9068, 109.7927, -214.6334, 146.5816)
	g410 := poly(e, -41.122, 242.694, -471.094, 313.953)
	g422 := poly(e, -146.407, 841.88, -1629.014, 1083.435)
	g520 := poly(e, -532.114, 3017.977, -5740.032, 3708.276)
	g521 := poly(e, -822.71072, 4568.6173, -8491.4146, 5337.524)
	g532 := poly(e, -853.666, 4690.25, -8624.77, 5341.4)
	g533 := poly(e, -919.2277, 4988.61, -9064.77, 5542.21)
	if e > 0.65 {
		g211 = poly(e, -72.099, 331.819, -508.738, 266.724)
		g310 = poly(e, -346.844, 1582.851, -2415.925, 1246.113)
		g322 = poly(e, -342.585, 1554.908, -2366.899, 1215.972)
		g410 = poly(e, -1052.797, 4758.686, -7193.992, 3651.957)
		g422 = poly(e, -3581.69, 16178.11, -24462.77, 12422.52)
		g520 = poly(e, 1464.74, -4664.75, 3763.64)
	}
	if e >= 0.7 {
		g521 = poly(e, -51752.104, 218913.95, -309468.16, 146349.42)
		g532 = poly(e, -40023.88, 170470.89, -242699.48, 115605.82)
		g533 = poly(e, -37995.78, 161616.52, -229838.2, 109377.94)
	}
	if e > 0.715 {
		g520 = poly(e, -5149.66, 29936.92, -54087.36, 31324.56)
	}
	s := i.sin
	s2 := i.sin * i.sin
	c := i.cos
	f220 := 0.75 * poly(c, 1, 2, 1)
	f522 := 9.84375 * s * sum(s2*poly(c, 1, -2, -5), 0.33333333*poly(c, -2, 4, 6))
	f523 := s * sum(4.92187512*s2*poly(c, -2, -4, 10), 6.56250012*poly(c, 1, 2, -3))
	k22 := 1.7891679e-6 * k / (a * a)
	k32 := 3.7393792e-7 * k / cube(a)
	k44 := 2 * 7.3636953e-9 * k / fp.Pow(a, 4)
	k52 := 1.1428639e-7 * k / fp.Pow(a, 5)
	k54 := 2 * 2.1765803e-9 * k / fp.Pow(a, 5)
	return []harmonic{
		{k22 * f220 * poly(e-0.64, -0.306, -0.44), 2, 1, 5.7686396},
		{k22 * 1.5 * s2 * g211, 0, 1, 5.7686396},
		{k32 * 1.875 * s * poly(c, 1, -2, -3) * g310, 1, 1, 0.95240898},
		{k32 * -1.875 * s * poly(c, 1, 2, -3) * g322, -1, 1, 0.95240898},
		{k44 * 35 * s2 * f220 * g410, 2, 2, 1.8014998},
		{k44 * 39.375 * s2 * s2 * g422, 0, 2, 1.8014998},
		{k52 * f522 * g520, 1, 1, 1.0508330},
		{k52 * f523 * g532, -1, 1, 1.0508330},
		{k54 * 29.53125 * s * poly(c, 2, -8, -12, 8, 10) * g521, 1, 2, 4.4108898},
		{k54 * 29.53125 * s * poly(c, -2, -8, 12, 8, -10) * g533, -1, 2, 4.4108898},
	}
}
