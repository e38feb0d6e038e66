package movement

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type drifterSettings struct {
	Current platform.Number `unit:"m/s" min:"0 m/s" optional:"yes" read:"steps" doc:"the speed of a steady drift, added to the weather's current"`
	Toward  platform.Number `unit:"deg" min:"-1e9 deg" max:"1e9 deg" optional:"yes" read:"steps" doc:"the direction of that drift"`
	Leeway  platform.Number `min:"0" max:"1" optional:"yes" read:"steps" doc:"the fraction of the wind velocity added to its drift, such as 0.03"`
	Spread  float64         `unit:"m/s" min:"0 m/s" max:"3e8 m/s" optional:"yes" doc:"the maximum speed of the random drift"`
	Every   sim.Duration    `default:"10 min" min:"1 ms" doc:"how often it draws a new random drift and reads the weather at its new position"`
	Weather string          `optional:"yes" doc:"the weather service, if there are several"`
}

type drifterState struct {
	// Own and Random are velocities to the east and north.
	Own, Random [2]float64
	Leeway      float64
	// Renew is when Random is drawn again.
	Renew    sim.Time
	Odometer Odometer
	Next     sim.Ref
}

type drifter struct {
	slot *platform.Slot
	set  *drifterSettings
	kinematics.Geometry
	// weather may be nil.
	weather platform.Weather
	state   platform.State[drifterState]
	wake    sim.Event[sim.None]
}

func DrifterPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "drifter", Role: platform.MoverRole, Author: builtin.Author, Version: 1,
		Summary: "drifts with the current and the wind",
		Doc: "The drifter's velocity is the sum of its own current, the current of the weather service (if any), its " +
			"leeway times the wind, and a random velocity drawn uniformly from a disc. After n periods, the random part " +
			"has displaced it along each axis with a standard deviation of spread × every × √n / 2. It cannot be steered, " +
			"and stands still while it is not working.",
		Example: "{is: drifter, current: 0.5 kt, toward: 70 deg}",
	}, installDrifter)
}

func installDrifter(slot *platform.Slot, set *drifterSettings) {
	d := &drifter{slot: slot, set: set, Geometry: kinematics.GeometryOf(slot.World()),
		state: platform.DefineState[drifterState](slot)}
	d.wake = platform.DefineEvent(slot, "drift", sim.Interaction, func(p *platform.Platform, _ sim.None) {
		d.state.Of(p).Next = sim.Ref{}
		d.drift(p)
	})
	slot.Provide(d)
	DeclareTravelled(slot, func(p *platform.Platform) *Odometer { return &d.state.Of(p).Odometer })
	switch current, toward := slot.Setting("current"), slot.Setting("toward"); {
	case current.Exists() && !toward.Exists():
		current.Errorf("add one, such as \"toward: 70 deg\"", "the current has no direction")
	case toward.Exists() && !current.Exists():
		toward.Errorf("add one, such as \"current: 0.5 kt\"", "a direction is set, but there is no current")
	}
	find, fastest := platform.Find[platform.Weather], set.Current.Highest()+set.Spread
	if set.Leeway.Given() {
		find = platform.Need[platform.Weather]
	}
	if d.weather, _ = find(slot, platform.WeatherRole, "weather"); d.weather != nil {
		wind, current := d.weather.Strongest()
		fastest += current + fp.Unfused(set.Leeway.Highest()*wind)
	}
	slot.Moves(fastest)
	slot.OnStart(func(p *platform.Platform) {
		s, speed := d.state.Of(p), set.Current.Of(p)
		own := kinematics.CourseVector(set.Toward.Of(p), speed)
		s.Own, s.Leeway = [2]float64{own.X, own.Y}, set.Leeway.Of(p)
		d.drift(p)
	})
	slot.OnSwitch(func(p *platform.Platform, _ bool) { d.drift(p) })
	d.followSettings()
}

// followSettings changes the speed and the direction of the current apart, so that a step of one
// does not draw the other again.
func (d *drifter) followSettings() {
	own := func(p *platform.Platform) sim.Vec {
		s := d.state.Of(p)
		return sim.Vec{X: s.Own[0], Y: s.Own[1]}
	}
	setOwn := func(p *platform.Platform, course, speed float64) {
		velocity := kinematics.CourseVector(course, speed)
		d.state.Of(p).Own = [2]float64{velocity.X, velocity.Y}
		d.drift(p)
	}
	d.slot.Follow("current", d.set.Current, func(p *platform.Platform) {
		course := kinematics.VectorCourse(own(p))
		if own(p).Length() == 0 { // slack water has lost its direction
			course = d.set.Toward.Of(p)
		}
		setOwn(p, course, d.set.Current.Of(p))
	})
	d.slot.Follow("toward", d.set.Toward, func(p *platform.Platform) {
		setOwn(p, d.set.Toward.Of(p), own(p).Length())
	})
	d.slot.Follow("leeway", d.set.Leeway, func(p *platform.Platform) {
		d.state.Of(p).Leeway = d.set.Leeway.Of(p)
		d.drift(p)
	})
}

// IsDrifter reports whether a mover is the built-in drifter, which Stop switches off.
func IsDrifter(m platform.Mover) bool {
	_, drifts := m.(*drifter)
	return drifts
}

// Go does nothing, since a drifter cannot be steered.
func (d *drifter) Go(*platform.Platform, sim.Vec) {}

// Stop switches it off.
func (d *drifter) Stop(p *platform.Platform) { d.slot.SetOn(p, false) }

// drift sets the motion, and waits for when it must change.
func (d *drifter) drift(p *platform.Platform) {
	s, from := d.state.Of(p), p.Position()
	motion, until := sim.At(from), sim.Never
	if d.slot.Working(p) {
		var velocity sim.Vec
		if velocity, until = d.velocity(p, s, from); velocity != (sim.Vec{}) {
			var renew sim.Time
			motion, renew = d.KeepCourse(from, kinematics.VectorCourse(velocity), velocity.Length(), p.Now())
			until = min(until, renew)
		}
	}
	s.Odometer.move(p, motion)
	platform.Reschedule(p, d.wake, &s.Next, until)
}

// velocity returns the level velocity, and until when it holds.
func (d *drifter) velocity(p *platform.Platform, s *drifterState, at sim.Vec) (sim.Vec, sim.Time) {
	if d.weather == nil && d.set.Spread == 0 {
		return sim.Vec{X: s.Own[0], Y: s.Own[1]}, sim.Never
	}
	if p.Now() >= s.Renew {
		s.Renew = p.Now().Add(d.set.Every)
		if d.set.Spread > 0 {
			v := kinematics.CourseVector(p.Rand().Uniform(0, 360), d.set.Spread*math.Sqrt(p.Rand().Float64()))
			s.Random = [2]float64{v.X, v.Y}
		}
	}
	velocity := sim.Vec{X: s.Own[0] + s.Random[0], Y: s.Own[1] + s.Random[1]}
	if d.weather == nil {
		return velocity, s.Renew
	}
	c := d.weather.At(at, p.Now())
	velocity = velocity.Plus(c.Current).Plus(c.Wind.Times(s.Leeway))
	velocity.Z = 0
	if c.Until <= p.Now() {
		return velocity, s.Renew
	}
	return velocity, min(s.Renew, c.Until)
}
