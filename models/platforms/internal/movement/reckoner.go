package movement

import (
	"cmp"
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type reckonerSettings struct {
	MaxSpeed    float64         `param:"max_speed" unit:"m/s" above:"0 m/s" max:"1e8 m/s" doc:"the maximum plausible speed; higher speeds are reduced to this value"`
	Every       sim.Duration    `default:"1 min" min:"1 ms" doc:"the interval at which it draws errors, counted from the last report"`
	SpeedError  platform.Number `param:"speed_error" min:"-1e9" max:"1e9" optional:"yes" read:"use" doc:"the relative change in speed at each draw, such as normal(0, 0.1)"`
	CourseError platform.Number `param:"course_error" unit:"deg" min:"-1e9 deg" max:"1e9 deg" optional:"yes" read:"use" doc:"the change in course at each draw"`
	ReportError float64         `param:"report_error" unit:"m" min:"1 mm" max:"1e9 m" default:"10 m" doc:"for the deviated event: the standard deviation of a reported position on each axis, unless the report specifies one"`
	Drift       float64         `unit:"m/s" min:"0 m/s" max:"1e8 m/s" default:"0 m/s" doc:"for the deviated event: the standard deviation, on each axis, of the mean velocity until the next report"`
	Sigmas      float64         `above:"0" default:"3" doc:"the number of standard deviations above which a report raises the deviated event"`
}

// fix is a report of a position.
type fix struct {
	At            sim.Vec
	Speed, Course float64
	Time          sim.Time
}

// fullFix is a report of the command update. A platform starts from it, so it has Key and Keeper.
type fullFix struct {
	Fix        fix
	Climb, Key float64
	Side       platform.Side
	Keeper     int64
}

type reckonerState struct {
	Key  float64
	Last fix
	// Speed and Course are those of Last, with the errors so far. Draw is the time of the next.
	Speed, Course float64
	Draw          sim.Time
	Next          sim.Ref
	// Keeper counts from 1 in reckoner.keepers. It is 0 if no traffic keeps the platform.
	Keeper int64
}

// reckoners holds the reckoner of each template that has one.
type reckoners [64]*reckoner

type reckoner struct {
	slot *platform.Slot
	set  *reckonerSettings
	kinematics.Geometry
	state       platform.State[reckonerState]
	fixed       sim.Event[fix]
	wake, leave sim.Event[sim.None]
	reported    platform.Signal[reckoning]
	// keepers holds the events that tell each traffic part of a platform that is gone.
	keepers []sim.Event[trafficKey]
	// full is nil until takeUpdates. Its state is zero unless the last report was an update.
	full     *platform.State[fullFix]
	updated  sim.Event[fullFix]
	deviated platform.Signal[deviation]
	// stated is nil until takeErrors. It holds the errors that the last two reports state, or 0.
	stated *platform.State[[2]float64]
	states sim.Event[float64]
}

type deviation struct {
	Position  sim.Vec `param:"position" doc:"the reported position"`
	Predicted sim.Vec `param:"predicted" doc:"the position predicted from the previous report, without random errors"`
	Error     float64 `param:"error" unit:"m" doc:"the distance between the two"`
	Deviation float64 `param:"deviation" doc:"that distance in standard deviations, based on the errors of both reports and the drift"`
}

type reckoning struct {
	Position sim.Vec `param:"position" doc:"the reported position"`
	Error    float64 `param:"error" unit:"m" doc:"how far the platform was from that position; 0 for the first report"`
}

// catchUp is how many times faster than max_speed a platform goes to where a report puts it. The
// engine's limits allow no jump.
const catchUp = 2

func ReckonerPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "reckoner", Role: platform.MoverRole, Author: builtin.Author, Version: 1,
		Summary: "follows the reports forwarded by a traffic part, using dead reckoning",
		Doc: "The reckoner keeps the speed, course and climb rate of the last report. Platforms cannot jump, so after a " +
			"report it catches up with the reported motion at twice max_speed. Its errors accumulate between reports. They " +
			"are drawn as time passes, so each fork of a run gets different errors. It cannot be steered, and stands still " +
			"while it is not working.",
		Example: "{is: reckoner, max_speed: 60 kt, course_error: \"normal(0 deg, 10 deg)\"}",
	}, installReckoner)
}

func installReckoner(slot *platform.Slot, set *reckonerSettings) {
	slot.Adjustable("report_error", "drift", "sigmas")
	if set.SpeedError.Given() || set.CourseError.Given() { // otherwise no draw is pending
		slot.Adjustable("speed_error", "course_error")
	}
	r := &reckoner{slot: slot, set: set, Geometry: kinematics.GeometryOf(slot.World()),
		state:    platform.DefineState[reckonerState](slot),
		reported: platform.DefineSignal[reckoning](slot, "reported", "a report has arrived, including the first"),
		deviated: platform.DefineSignal[deviation](slot, "deviated",
			"a report is further from the predicted position than the errors can explain")}
	platform.Shared[reckoners](slot)[slot.Template()] = r
	r.fixed = platform.DefineEvent(slot, "report", sim.Interaction, func(p *platform.Platform, f fix) {
		if r.compare(p, f); r.full != nil {
			*r.full.Of(p) = fullFix{}
		}
		r.follow(p, f)
	})
	r.wake = platform.DefineEvent(slot, "reckon", sim.Interaction, func(p *platform.Platform, _ sim.None) {
		r.state.Of(p).Next = sim.Ref{}
		r.reckon(p)
	})
	r.leave = platform.DefineEvent(slot, "leave", sim.Interaction, func(p *platform.Platform, _ sim.None) {
		r.state.Of(p).Keeper = 0
		p.Remove()
	})
	platform.Attribute(slot, "key", "", "the key of its reports", func(p *platform.Platform) float64 { return r.state.Of(p).Key })
	platform.Attribute(slot, "age", "", "the time since its last report", func(p *platform.Platform) sim.Duration {
		return p.Now().Sub(r.state.Of(p).Last.Time)
	}).Linear(func(*platform.Platform) float64 { return 1 })
	platform.Attribute(slot, "speed", "m/s", "the speed used for dead reckoning, even while it is catching up",
		func(p *platform.Platform) float64 { return r.state.Of(p).Speed })
	platform.Attribute(slot, "max_speed", "m/s", "the maximum plausible speed",
		func(*platform.Platform) float64 { return set.MaxSpeed })
	platform.DefineCommonSignal[sim.None](slot, "removed", "").Listen(slot, func(p *platform.Platform, _ *sim.None) {
		if s := r.state.Of(p); s.Keeper > 0 && int(s.Keeper) <= len(r.keepers) {
			r.keepers[s.Keeper-1].Send(p.Context(), p.Parent(), r.World.Lookahead(), trafficKey{s.Key})
		}
	})
	slot.Provide(r)
	slot.Moves(catchUp * set.MaxSpeed)
	slot.OnStart(func(p *platform.Platform) {
		if s := r.state.Of(p); s.Keeper > 0 {
			r.follow(p, s.Last)
		} else if u := r.lastUpdate(p); u.Keeper > 0 {
			s.Key, s.Keeper = u.Key, u.Keeper
			r.update(p, u)
		}
	})
	slot.OnSwitch(func(p *platform.Platform, _ bool) { r.reckon(p) })
}

// takeUpdates declares what the command update needs.
func (r *reckoner) takeUpdates() {
	if r.full == nil {
		r.full = new(platform.DefineState[fullFix](r.slot))
		r.updated = platform.DefineEvent(r.slot, "update", sim.Interaction, func(p *platform.Platform, u fullFix) {
			r.compare(p, u.Fix)
			r.update(p, u)
		})
	}
}

// takeErrors declares what the command measure needs. An error comes just before its report.
func (r *reckoner) takeErrors() {
	if r.stated == nil {
		r.stated = new(platform.DefineState[[2]float64](r.slot))
		r.states = platform.DefineEvent(r.slot, "error", sim.Interaction, func(p *platform.Platform, next float64) {
			*r.stated.Of(p) = [2]float64{r.stated.Of(p)[1], next}
		})
	}
}

// compare raises deviated if a report is too far from the position that the previous report
// predicts.
func (r *reckoner) compare(p *platform.Platform, f fix) {
	if !r.deviated.Heard(p.Template()) {
		return
	}
	last, stated := r.state.Of(p).Last, [2]float64{}
	if r.stated != nil {
		stated = *r.stated.Of(p)
	}
	forecast := r.World.Heading(last.At, last.Course, min(last.Speed, r.set.MaxSpeed), last.Time)
	forecast.Vel.Z = r.lastUpdate(p).Climb
	predicted, spread := r.Space.Position(forecast, f.Time), fp.Norm(cmp.Or(stated[0], r.set.ReportError), cmp.Or(stated[1], r.set.ReportError))
	off, spread := r.Space.Distance(predicted, f.At), fp.Norm(spread, r.set.Drift*f.Time.Sub(last.Time).Seconds())
	if off/spread > r.set.Sigmas {
		r.deviated.Raise(p, deviation{f.At, predicted, off, off / spread})
	}
}

func (r *reckoner) lastUpdate(p *platform.Platform) fullFix {
	if r.full == nil {
		return fullFix{}
	}
	return *r.full.Of(p)
}

func (r *reckoner) update(p *platform.Platform, u fullFix) {
	speed := fp.Norm(u.Fix.Speed, u.Climb)
	if r.Flat {
		u.Climb = 0
	} else if share := r.set.MaxSpeed / speed; share < 1 {
		u.Fix.Speed, u.Climb = u.Fix.Speed*share, u.Climb*share
	}
	*r.full.Of(p) = u
	p.SetSide(u.Side)
	r.follow(p, u.Fix)
}

// Go does nothing, since a reckoner cannot be steered.
func (r *reckoner) Go(*platform.Platform, sim.Vec) {}

// Stop switches it off.
func (r *reckoner) Stop(p *platform.Platform) { r.slot.SetOn(p, false) }

// follow sets out for where it can meet the reported motion.
func (r *reckoner) follow(p *platform.Platform, f fix) {
	s := r.state.Of(p)
	from := p.Position()
	now := p.Now()
	s.Last = f
	s.Speed = min(f.Speed, r.set.MaxSpeed)
	s.Course = f.Course
	s.Draw = f.Time.Add(r.set.Every)
	reported, fast := r.World.Heading(f.At, s.Course, s.Speed, f.Time), catchUp*r.set.MaxSpeed
	u := r.lastUpdate(p)
	reported.Vel.Z = u.Climb
	to := r.Space.Position(reported, now)
	if r.Earth && u.Keeper > 0 && r.slot.Working(p) {
		// The altitude may jump, and must: the way over the ground can be too short to climb on.
		from.Z = to.Z
		p.Move(sim.At(from))
	}
	r.reported.Raise(p, reckoning{f.At, r.Space.Distance(from, to)})
	if from == to || !r.slot.Working(p) {
		r.reckon(p)
		return
	}
	// Each iteration at least halves the error of the time of the meeting.
	for range 20 {
		to = r.Space.Position(reported, now.Add(sim.FromSeconds(r.Space.Distance(from, to)/fast)))
	}
	motion := r.Space.Toward(from, to, fast, now)
	p.Move(motion)
	platform.Reschedule(p, r.wake, &s.Next, max(motion.Stop, now))
}

// reckon sets the motion from the platform's present position.
func (r *reckoner) reckon(p *platform.Platform) {
	s := r.state.Of(p)
	errs := r.set.SpeedError.Given() || r.set.CourseError.Given()
	if errs && s.Speed > 0 && p.Now() >= s.Draw {
		s.Speed = max(0, min(s.Speed+fp.Unfused(s.Speed*r.set.SpeedError.Of(p)), r.set.MaxSpeed))
		s.Course, s.Draw = math.Mod(s.Course+r.set.CourseError.Of(p), 360), p.Now().Add(r.set.Every)
	}
	motion, until := sim.At(p.Position()), sim.Never
	if s.Speed > 0 && r.slot.Working(p) {
		motion, until = r.KeepCourse(p.Position(), s.Course, s.Speed, p.Now())
		if errs {
			until = min(until, s.Draw)
		}
	}
	if climb := r.lastUpdate(p).Climb; climb != 0 && r.slot.Working(p) {
		if s.Speed == 0 {
			motion = r.World.Heading(p.Position(), s.Course, 0, p.Now())
		}
		motion.Vel.Z = climb
	}
	p.Move(motion)
	platform.Reschedule(p, r.wake, &s.Next, until)
}
