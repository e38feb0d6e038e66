package movement

import (
	"cmp"
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type limitSettings struct {
	TurnRate     float64         `param:"turn_rate" unit:"deg/s" min:"1e-6 deg/s" max:"1e6 deg/s" optional:"yes" doc:"the maximum rate of turn"`
	Bank         float64         `unit:"deg" min:"0.001 deg" max:"89.9 deg" optional:"yes" doc:"the maximum bank angle; at speed v, the turn radius is v² / (g tan bank)"`
	TurnRadius   float64         `param:"turn_radius" unit:"m" min:"1 mm" max:"1e6 m" optional:"yes" doc:"the minimum turn radius"`
	Acceleration float64         `unit:"m/s2" min:"1e-6 m/s2" max:"1e6 m/s2" optional:"yes" doc:"the maximum acceleration; defaults to the deceleration"`
	Deceleration float64         `unit:"m/s2" min:"1e-6 m/s2" max:"1e6 m/s2" optional:"yes" doc:"the maximum deceleration; defaults to the acceleration"`
	StartSpeed   platform.Number `param:"start_speed" unit:"m/s" min:"0 m/s" optional:"yes" read:"initial" doc:"its initial speed, if acceleration is limited; 0 by default"`
	StartCourse  platform.Number `param:"start_course" unit:"deg" min:"-1e9 deg" max:"1e9 deg" optional:"yes" read:"initial" doc:"its initial course, if a limit is set; defaults to the first course that it needs"`
}

// helm describes how the course and speed of a mover with limits change during one leg. The
// published leg is straight, with the mean course and the mean speed.
type helm struct {
	// Since is the time at which the leg begins.
	Since sim.Time
	// Turned is the time at which the course has changed by Turn.
	Turned sim.Time
	// Paced is the time at which the speed reaches Final. It is 0 while no leg is planned.
	Paced sim.Time
	// Course is the course at Since, or NaN while the mover is free to choose it.
	Course float64
	Turn   float64
	// Speed and Final are the speeds at Since and at Paced.
	Speed, Final float64
}

func (h *helm) mean() float64 { return fp.Unfused((h.Speed + h.Final) / 2) }

const (
	// turnStep is the greatest turn in one leg, in degrees.
	turnStep = 5
	// chordShare is the ratio of chord to arc for a turn by turnStep.
	chordShare = 0.9996827203920
	// speedSteps is the number of legs from rest to the highest speed.
	speedSteps = 20
	// deadAstern is the angle within which a goal counts as right behind. The mover then turns to
	// the right, and not to the side that rounding picks.
	deadAstern = 1e-4
	// sameSpeed is the share by which a speed may change at once. The speed that a climb allows is
	// computed anew for each leg, and a leg for each error of rounding would never end.
	sameSpeed = 1e-5
	// turnMargin is the factor by which a mover plans a loop wider than its turning circle, so that
	// a moving target or an interrupted leg does not force a second loop.
	turnMargin      = 1.2
	standardGravity = 9.80665
)

func (m *mover) installLimits() {
	set := &m.set.limitSettings
	set.Acceleration = cmp.Or(set.Acceleration, set.Deceleration)
	set.Deceleration = cmp.Or(set.Deceleration, set.Acceleration)
	if set.StartSpeed.Given() && set.Acceleration == 0 {
		m.slot.Setting("start_speed").Warn(warning.UnusedInput,
			"add an acceleration, or remove it", "it has no effect")
	}
	if set.Acceleration > 0 || m.radius(1) > 0 {
		m.helm = new(platform.DefineState[helm](m.slot))
		m.fastest = max(m.fastest, set.StartSpeed.Highest())
		m.slot.OnStart(func(p *platform.Platform) {
			h := m.helm.Of(p)
			h.Final = set.StartSpeed.Of(p)
			h.Course = math.NaN()
			if set.StartCourse.Given() {
				h.Course = set.StartCourse.Of(p)
			}
		})
	} else if set.StartCourse.Given() {
		m.slot.Setting("start_course").Warn(warning.UnusedInput,
			"add a limit such as turn_rate, or remove it",
			"it has no effect")
	}
}

// radius returns the radius of the tightest turn at a speed, or 0 if turns are not limited.
func (m *mover) radius(speed float64) float64 {
	radius := m.set.TurnRadius
	if m.set.TurnRate > 0 {
		radius = max(radius, speed/(m.set.TurnRate*kinematics.RadiansPerDegree))
	}
	if sin, cos := fp.Sincos(m.set.Bank * kinematics.RadiansPerDegree); sin > 0 {
		radius = max(radius, speed*speed*cos/(standardGravity*sin))
	}
	return radius
}

// endLeg ends the current leg, and leaves the present course and speed in the helm.
func (m *mover) endLeg(p *platform.Platform) {
	h := m.helm.Of(p)
	motion := p.Motion()
	now := p.Now()
	left := func(end sim.Time) float64 {
		return float64(max(end-now, 0)) / float64(max(end-h.Since, 1))
	}
	first := m.World.Course(motion, h.Since)
	if now > h.Since && motion.Start == h.Since && kinematics.HasCourse(p) {
		if math.IsNaN(h.Course) {
			h.Course = first
		}
		h.Course += m.World.Course(motion, now) - first // a great circle changes its course
	}
	speed := min(h.Final-fp.Unfused((h.Final-h.Speed)*left(h.Paced)), m.fastest)
	turned := fp.Unfused(h.Turn * (1 - left(h.Turned)))
	*h = helm{Since: now, Course: math.Mod(h.Course+turned, 360), Speed: speed, Final: speed}
}

// pace plans one step toward a speed, such that the mover can still stop within room metres. It
// returns the duration of the step in seconds.
func (m *mover) pace(h *helm, speed, room float64) float64 {
	up := m.set.Acceleration
	down := m.set.Deceleration
	v := h.Speed
	if up == 0 {
		h.Speed, h.Final = speed, speed
		return math.Inf(1)
	}
	spare := room - v*v/(2*down) // the room beyond the braking distance
	step := m.fastest / speedSteps
	if spare < fp.Unfused(1e-6*room)+fp.Unfused(4e-9*v) { // this allows for rounding
		speed = 0
	} else if peak := math.Sqrt(fp.Unfused(v*v) + 2*spare/(1/up+1/down)); peak < speed {
		speed = peak
	} else if math.Abs(speed-v) < sameSpeed*v {
		h.Speed = speed
		v = speed
	}
	h.Final = max(v-step, min(speed, v+step))
	if h.Final == v {
		return spare / v
	}
	return max((h.Final-v)/up, (v-h.Final)/down)
}

// along returns the next level leg toward a goal at a course and distance. The mover must be able
// to stop within room metres. straight is false if the leg is part of a turn toward the goal.
func (m *mover) along(
	p *platform.Platform, course, distance, speed, room float64,
) (motion sim.Motion, until sim.Time, straight bool) {
	h, now := m.helm.Of(p), p.Now()
	h.Turn = math.Remainder(course-h.Course, 360)
	if math.IsNaN(h.Turn) || distance == 0 {
		h.Turn = 0
	}
	if h.Turn < deadAstern-180 {
		h.Turn += 360
	}
	straight = math.Abs(h.Turn) <= turnStep/2.0 || m.radius(1) == 0
	if straight {
		h.Paced = now.Add(kinematics.TicksFor(m.pace(h, speed, room)))
		arc := math.Abs(h.Turn) * kinematics.RadiansPerDegree * m.radius(h.mean())
		h.Turned = now.Add(kinematics.TicksFor(arc / h.mean()))
	} else {
		if m.set.Deceleration > 0 {
			// Limit the speed so that the mover can brake after the turn. The room is rounded down
			// to a power of two, since a limit that changed with every metre would lead to ever
			// shorter legs.
			rounded := fp.Pow(2, math.Logb(room))
			speed = min(speed, math.Sqrt(m.set.Deceleration*rounded))
		}
		seconds := m.pace(h, speed, math.Inf(1))
		seconds = m.turn(h, distance, seconds)
		h.Paced = now.Add(kinematics.TicksFor(seconds))
		h.Turned = h.Paced
		course = h.Course + fp.Unfused(h.Turn/2)
	}
	motion, until = m.KeepCourse(p.Position(), course, h.mean(), now)
	motion, until = kinematics.RenewedAt(motion, min(until, h.Paced), m.World.Lookahead())
	return motion, until, straight
}

// turn reduces the helm's turn and change of speed to what fits into one leg, and returns the leg's
// duration in seconds. The argument seconds is how long the whole change of speed would take. The
// leg is straight while the goal lies within the turning circle.
func (m *mover) turn(h *helm, distance, seconds float64) float64 {
	// fit is the radius of the circle that is tangent to the course and passes through the goal.
	fit := distance / math.Abs(2*fp.Sin(h.Turn*kinematics.RadiansPerDegree))
	needed := 0.995 * m.radius(h.Speed)
	wider := m.radius(h.Final)
	if h.Speed > 0 && wider > m.radius(h.Speed) && turnMargin*wider > fit {
		h.Final = h.Speed
		seconds = math.Inf(1)
	}
	if math.Abs(h.Turn) > 90+turnStep {
		needed *= turnMargin
	}
	var whole float64 // the duration of a turn by turnStep
	// Iterate, since the radius depends on the mean speed, which depends on the duration.
	for range 2 {
		radius := min(m.radius(h.mean()), max(fit, needed))
		chord := chordShare * turnStep * kinematics.RadiansPerDegree * radius
		whole = max(chord/max(h.mean(), 1e-9), 1e-12)
		if whole < seconds {
			h.Final = h.Speed + fp.Unfused((h.Final-h.Speed)*(whole/seconds))
			seconds = whole
		}
	}
	h.Turn = math.Copysign(turnStep*seconds/whole, h.Turn)
	if fit < needed {
		h.Turn = 0
	}
	return seconds
}

// room returns the distance to the next place where the mover must stop, and whether the mover is
// too fast to stop there. distance is the distance to the current waypoint.
func (m *mover) room(
	p *platform.Platform, s *moverState, distance float64,
) (room float64, tooFast bool) {
	t := s.Task
	if m.set.Deceleration == 0 || t.Mode >= modePursue {
		return math.Inf(1), false
	}
	_, longest := m.set.Pause.Range()
	hasPause := t.Size > 0 || (t.Size < 0 && longest > 0)
	pauses := (t.Mode == modeFollow || t.Mode == modeWander) && hasPause
	braking := func(speed float64) float64 { return speed * speed / (2 * m.set.Deceleration) }
	room = distance
	last := t.To
	for n := 0; !pauses && (t.Mode == modeWander || m.plan(&t)); n++ {
		room += m.Space.Distance(last, t.To)
		last = t.To
		if t.Mode == modeWander || room-distance > braking(m.fastest) || n == 1000 {
			return math.Inf(1), false
		}
	}
	return room, braking(m.helm.Of(p).Speed) > fp.Unfused(1.001*room)+1e-3
}

// limitedLeg is like leg, but respects the mover's limits, if it has any.
func (m *mover) limitedLeg(p *platform.Platform, s *moverState, from sim.Vec) (sim.Motion, sim.Time) {
	free, arrival := m.leg(s, from, p.Now())
	if m.helm == nil {
		return free, arrival
	}
	cruise := m.Space.Speed(free)
	to := s.Task.To
	if s.holds() {
		to.Z = from.Z
	}
	room, tooFast := m.room(p, s, m.Space.Distance(from, to))
	switch {
	case tooFast:
		return free, sim.Never // no leg is planned, so the mover brakes
	case cruise == 0:
		return free, arrival
	case s.Task.Mode == modeOrbit && m.radius(1) > 0:
		return m.limitedOrbit(p, s, from)
	}
	h := m.helm.Of(p)
	way := m.Level(from, to)
	motion, until, straight := m.along(p, kinematics.VectorCourse(way), way.Length(), cruise, room)
	if !straight {
		return motion, until
	}
	motion = m.Space.Toward(from, to, h.mean(), p.Now())
	motion.Vel.Z = max(-m.climbRate(s), min(motion.Vel.Z, m.climbRate(s)))
	if h.Final == 0 && motion.Stop.Sub(h.Paced) < h.Paced.Sub(p.Now())/100 {
		h.Paced = motion.Stop // come to rest exactly at the goal
	}
	return motion, min(motion.Stop, h.Paced)
}

// limitedOrbit steers the mover onto the circle of an orbit. If the mover followed the usual
// polygon, it would have to loop in order to pass over each corner.
func (m *mover) limitedOrbit(
	p *platform.Platform, s *moverState, from sim.Vec,
) (sim.Motion, sim.Time) {
	t := &s.Task
	tightest := m.radius(s.Speed)
	centre := m.Level(from, sim.Vec{X: t.Centre[0], Y: t.Centre[1]})
	radius := max(t.Size, tightest)
	inward := fp.Atan2(centre.Length()-radius, max(tightest, radius/4)) / kinematics.RadiansPerDegree
	off := 90 - turnStep/2.0 - inward
	if t.Reverse {
		off = -off
	}
	motion, until, _ := m.along(p, kinematics.VectorCourse(centre)-off, math.Inf(1), s.Speed, math.Inf(1))
	arc := turnStep * kinematics.RadiansPerDegree * max(radius, centre.Length())
	return motion, min(until, p.Now().Add(kinematics.TicksFor(arc/s.Speed)))
}

// brake returns a leg that slows the mover down, unless a leg is planned or the mover is at rest.
func (m *mover) brake(
	p *platform.Platform, motion sim.Motion, until sim.Time,
) (sim.Motion, sim.Time) {
	h := m.helm.Of(p)
	if h.Paced != 0 {
		return motion, until
	}
	if h.Speed == 0 || m.set.Deceleration == 0 || p.Aboard() || (p.Motion().Moving() && !kinematics.HasCourse(p)) {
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
