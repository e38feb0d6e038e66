package platforms

import (
	"cmp"
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type limitSettings struct {
	TurnRate     float64         `param:"turn_rate" unit:"deg/s" min:"1e-6 deg/s" max:"1e6 deg/s" optional:"yes" doc:"the fastest that it turns"`
	Bank         float64         `unit:"deg" min:"0.001 deg" max:"89.9 deg" optional:"yes" doc:"the steepest that it banks, which at the speed v gives the radius v² / (g tan bank)"`
	TurnRadius   float64         `param:"turn_radius" unit:"m" min:"1 mm" max:"1e6 m" optional:"yes" doc:"the radius of its tightest turn"`
	Acceleration float64         `unit:"m/s2" min:"1e-6 m/s2" max:"1e6 m/s2" optional:"yes" doc:"the fastest that its speed rises; its deceleration by default"`
	Deceleration float64         `unit:"m/s2" min:"1e-6 m/s2" max:"1e6 m/s2" optional:"yes" doc:"the fastest that its speed falls; its acceleration by default"`
	StartSpeed   platform.Number `param:"start_speed" unit:"m/s" min:"0 m/s" optional:"yes" doc:"with a limit of acceleration, its speed at the start; 0 by default"`
	StartCourse  platform.Number `param:"start_course" unit:"deg" min:"-1e9 deg" max:"1e9 deg" optional:"yes" doc:"with a limit, its course at the start; by default the one that it first needs"`
}

// helm is the smooth motion that a mover with limits has during one leg. The leg has its means.
type helm struct {
	// The leg begins at Since. The course has changed by Turn at Turned, and the speed is Final at
	// Paced, which is 0 while no leg is planned.
	Since, Turned, Paced sim.Time
	// Course is NaN while the mover is free to choose it.
	Course, Turn, Speed, Final float64
}

func (h *helm) mean() float64 { return fp.Unfused((h.Speed + h.Final) / 2) }

const (
	// A leg turns by at most turnStep degrees. chordShare is the ratio of that chord to its arc.
	turnStep, chordShare = 5, 0.9996827203920
	// speedSteps is the number of legs from rest to the highest speed.
	speedSteps = 20
	// turnMargin is how much wider than its turning circle a mover plans a loop, so that a target
	// that moves, or a leg that is cut short, does not force another.
	turnMargin      = 1.2
	standardGravity = 9.80665
)

func (m *mover) installLimits() {
	set := &m.set.limitSettings
	set.Acceleration, set.Deceleration = cmp.Or(set.Acceleration, set.Deceleration), cmp.Or(set.Deceleration, set.Acceleration)
	if set.StartSpeed.Given() && set.Acceleration == 0 {
		m.slot.Setting("start_speed").Warnf("add an acceleration, or remove it", "it has no effect")
	}
	if set.Acceleration > 0 || m.radius(1) > 0 {
		m.helm, m.fastest = new(platform.DefineState[helm](m.slot)), max(m.fastest, set.StartSpeed.Highest())
		m.slot.OnStart(func(p *platform.Platform) {
			h := m.helm.Of(p)
			if h.Course, h.Final = math.NaN(), set.StartSpeed.Of(p); set.StartCourse.Given() {
				h.Course = set.StartCourse.Of(p)
			}
		})
	} else if set.StartCourse.Given() {
		m.slot.Setting("start_course").Warnf("add a limit such as turn_rate, or remove it", "it has no effect")
	}
}

// radius returns that of the tightest turn at a speed, which is 0 without a limit.
func (m *mover) radius(speed float64) float64 {
	radius := m.set.TurnRadius
	if m.set.TurnRate > 0 {
		radius = max(radius, speed/(m.set.TurnRate*radiansPerDegree))
	}
	if sin, cos := fp.Sincos(m.set.Bank * radiansPerDegree); sin > 0 {
		radius = max(radius, speed*speed*cos/(standardGravity*sin))
	}
	return radius
}

// endLeg brings the helm to the present.
func (m *mover) endLeg(p *platform.Platform) {
	h, motion, now := m.helm.Of(p), p.Motion(), p.Now()
	left := func(end sim.Time) float64 { return float64(max(end-now, 0)) / float64(max(end-h.Since, 1)) }
	if first := m.world.Course(motion, h.Since); now > h.Since && motion.Start == h.Since && hasCourse(p) {
		if math.IsNaN(h.Course) {
			h.Course = first
		}
		h.Course += m.world.Course(motion, now) - first // a great circle changes its course
	}
	speed := min(h.Final-fp.Unfused((h.Final-h.Speed)*left(h.Paced)), m.fastest)
	*h = helm{Since: now, Course: math.Mod(h.Course+fp.Unfused(h.Turn*(1-left(h.Turned))), 360), Speed: speed, Final: speed}
}

// pace plans a step toward a speed, such that the mover can stop within room, and returns its
// seconds.
func (m *mover) pace(h *helm, speed, room float64) float64 {
	up, down, v := m.set.Acceleration, m.set.Deceleration, h.Speed
	if up == 0 {
		h.Speed, h.Final = speed, speed
		return math.Inf(1)
	}
	spare, step := room-v*v/(2*down), m.fastest/speedSteps
	if spare < fp.Unfused(1e-6*room)+fp.Unfused(4e-9*v) { // this allows for rounding
		speed = 0
	} else {
		speed = min(speed, math.Sqrt(fp.Unfused(v*v)+2*spare/(1/up+1/down)))
	}
	if h.Final = max(v-step, min(speed, v+step)); h.Final == v {
		return spare / v
	}
	return max((h.Final-v)/up, (v-h.Final)/down)
}

// along returns the next level leg toward a goal at a course and distance, at or beyond which the
// mover must stop within room. It reports whether the leg has that course.
func (m *mover) along(p *platform.Platform, course, distance, speed, room float64) (motion sim.Motion, until sim.Time, straight bool) {
	h, now := m.helm.Of(p), p.Now()
	if h.Turn = math.Remainder(course-h.Course, 360); math.IsNaN(h.Turn) || distance == 0 {
		h.Turn = 0
	}
	if straight = math.Abs(h.Turn) <= turnStep/2.0 || m.radius(1) == 0; straight {
		h.Paced = now.Add(ticksFor(m.pace(h, speed, room)))
		h.Turned = now.Add(ticksFor(math.Abs(h.Turn) * radiansPerDegree * m.radius(h.mean()) / h.mean()))
	} else {
		if m.set.Deceleration > 0 {
			// The speed leaves room to brake after the turn. A bound that changed with every
			// metre would be chased in ever shorter steps.
			speed = min(speed, math.Sqrt(m.set.Deceleration*fp.Pow(2, math.Logb(room))))
		}
		h.Paced = now.Add(ticksFor(m.turn(h, distance, m.pace(h, speed, math.Inf(1)))))
		h.Turned, course = h.Paced, h.Course+fp.Unfused(h.Turn/2)
	}
	motion, until = m.keepCourse(p.Position(), course, h.mean(), now)
	motion, until = renewedAt(motion, min(until, h.Paced), m.world.Lookahead())
	return motion, until, straight
}

// turn cuts the helm's Turn, and its change of speed over some seconds, to those of one leg, and
// returns the seconds of that. The leg is straight while the goal is within the turning circle.
func (m *mover) turn(h *helm, distance, seconds float64) float64 {
	// The circle that touches the course and passes through the goal has the radius fit.
	fit, needed := distance/math.Abs(2*fp.Sin(h.Turn*radiansPerDegree)), 0.995*m.radius(h.Speed)
	if wider := m.radius(h.Final); h.Speed > 0 && wider > m.radius(h.Speed) && turnMargin*wider > fit {
		h.Final, seconds = h.Speed, math.Inf(1)
	}
	if math.Abs(h.Turn) > 90+turnStep {
		needed *= turnMargin
	}
	var whole float64
	for range 2 { // the radius depends on the mean speed, and that on the seconds
		whole = max(chordShare*turnStep*radiansPerDegree*min(m.radius(h.mean()), max(fit, needed))/max(h.mean(), 1e-9), 1e-12)
		if whole < seconds {
			h.Final, seconds = h.Speed+fp.Unfused((h.Final-h.Speed)*(whole/seconds)), whole
		}
	}
	if h.Turn = math.Copysign(turnStep*seconds/whole, h.Turn); fit < needed {
		h.Turn = 0
	}
	return seconds
}

// room returns the way to the next place where the mover must stop, if its waypoint is at a
// distance, and whether the mover is too fast for that.
func (m *mover) room(p *platform.Platform, s *moverState, distance float64) (room float64, tooFast bool) {
	t := s.Task
	if m.set.Deceleration == 0 || t.Mode >= modePursue {
		return math.Inf(1), false
	}
	_, longest := m.set.Pause.Range()
	pauses := (t.Mode == modeFollow || t.Mode == modeWander) && (t.Size > 0 || t.Size < 0 && longest > 0)
	braking := func(speed float64) float64 { return speed * speed / (2 * m.set.Deceleration) }
	room = distance
	for last, n := t.To, 0; !pauses && (t.Mode == modeWander || m.plan(&t)); last, n = t.To, n+1 {
		if room += m.space.Distance(last, t.To); t.Mode == modeWander || room-distance > braking(m.fastest) || n == 1000 {
			return math.Inf(1), false
		}
	}
	return room, braking(m.helm.Of(p).Speed) > fp.Unfused(1.001*room)+1e-3
}

// limitedLeg is leg within the mover's limits, if it has any.
func (m *mover) limitedLeg(p *platform.Platform, s *moverState, from sim.Vec) (sim.Motion, sim.Time) {
	free, arrival := m.leg(s, from, p.Now())
	if m.helm == nil {
		return free, arrival
	}
	cruise, to := m.space.Speed(free), s.Task.To
	if s.holds() {
		to.Z = from.Z
	}
	room, tooFast := m.room(p, s, m.space.Distance(from, to))
	switch {
	case tooFast:
		return free, sim.Never // no leg is planned, so it brakes
	case cruise == 0:
		return free, arrival
	case s.Task.Mode == modeOrbit && m.radius(1) > 0:
		return m.limitedOrbit(p, s, from)
	}
	h, way := m.helm.Of(p), m.level(from, to)
	motion, until, straight := m.along(p, vectorCourse(way), way.Length(), cruise, room)
	if !straight {
		return motion, until
	}
	motion = m.space.Toward(from, to, h.mean(), p.Now())
	motion.Vel.Z = max(-m.climbRate(s), min(motion.Vel.Z, m.climbRate(s)))
	if h.Final == 0 && motion.Stop.Sub(h.Paced) < h.Paced.Sub(p.Now())/100 {
		h.Paced = motion.Stop // it comes to rest at the goal itself
	}
	return motion, min(motion.Stop, h.Paced)
}

// limitedOrbit steers onto the circle, since the mover would loop to pass over each of its corners.
func (m *mover) limitedOrbit(p *platform.Platform, s *moverState, from sim.Vec) (sim.Motion, sim.Time) {
	t, tightest := &s.Task, m.radius(s.Speed)
	centre, radius := m.level(from, sim.Vec{X: t.Centre[0], Y: t.Centre[1]}), max(t.Size, tightest)
	off := 90 - turnStep/2.0 - fp.Atan2(centre.Length()-radius, max(tightest, radius/4))/radiansPerDegree
	if t.Reverse {
		off = -off
	}
	motion, until, _ := m.along(p, vectorCourse(centre)-off, math.Inf(1), s.Speed, math.Inf(1))
	return motion, min(until, p.Now().Add(ticksFor(turnStep*radiansPerDegree*max(radius, centre.Length())/s.Speed)))
}

// brake returns a leg that slows the mover down, unless a leg is planned or the mover is at rest.
func (m *mover) brake(p *platform.Platform, motion sim.Motion, until sim.Time) (sim.Motion, sim.Time) {
	h := m.helm.Of(p)
	if h.Paced != 0 {
		return motion, until
	}
	if h.Speed == 0 || m.set.Deceleration == 0 || p.Aboard() || p.Motion().Moving() && !hasCourse(p) {
		h.Speed, h.Final = 0, 0
		return motion, until
	}
	course := h.Course
	if math.IsNaN(course) {
		course = 0
	}
	motion, end, _ := m.along(p, course, 0, 0, math.Inf(1))
	if h.Final == 0 {
		motion.Stop = end
	}
	return motion, min(until, end)
}
