package movement

import (
	"maps"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/geo/orbit"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type orbiterSettings struct {
	Tolerance float64 `unit:"m" default:"100 m" min:"1 m" max:"100 km" doc:"how far its legs may deviate from the orbit"`
}

// These constants bound the duration of a leg. The lower bound lets a leg bridge the small
// discontinuities of SGP4.
const (
	shortestLeg = sim.Time(sim.Second)
	longestLeg  = sim.Time(10 * sim.Minute)
)

type orbiter struct {
	set   *orbiterSettings
	fleet orbit.Fleet
	// renew begins the next leg. Its payload is the duration to try first.
	renew   sim.Event[sim.Time]
	decayed platform.Signal[sim.None]
}

type moment struct {
	Time float64 `param:"time" unit:"s" min:"-1e9 s" max:"1e9 s" doc:"the time since the start of the run, such as now"`
}

type inertial struct {
	X float64 `param:"x" unit:"m" doc:"towards the mean equinox"`
	Y float64 `param:"y" unit:"m" doc:"90 degrees east of the x axis"`
	Z float64 `param:"z" unit:"m" doc:"towards the north pole"`
}

func OrbiterPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "orbiter", Role: platform.MoverRole, Author: builtin.Author, Version: 1,
		Summary: "moves a satellite using the SGP4 model",
		Doc: "The orbit is defined by the \"elements\" or \"walker\" key of the platform's entry. The platform follows the " +
			"orbit in straight legs. It cannot be steered, and keeps moving while the part is not working.",
		Example: "{is: orbiter, tolerance: 1 km}",
	}, installOrbiter)
}

func installOrbiter(slot *platform.Slot, set *orbiterSettings) {
	o := &orbiter{
		set:   set,
		fleet: *platform.Shared[orbit.Fleet](slot),
		decayed: platform.DefineSignal[sim.None](slot, "decayed",
			"its date of decay has passed, or SGP4 gives no further positions for it, and it is removed"),
	}
	o.renew = platform.DefineEvent(slot, "leg", sim.System, o.fly)
	if !kinematics.GeometryOf(slot.World()).Earth {
		slot.Errorf(`add "space: {kind: earth}"`, "a satellite requires the earth as its space")
	}
	slot.Provide(o)
	slot.Moves(orbit.Fastest)
	slot.OnStart(func(p *platform.Platform) { o.fly(p, longestLeg) })
	platform.Attribute(slot, "position", "", "its exact position",
		func(p *platform.Platform) sim.Vec {
			at, _ := o.of(p).Position(p.Now()) // fly removes the platform before SGP4 fails
			return at
		}).Drifts()
	platform.Attribute(slot, "epoch", "s", "the epoch of the elements with which it begins, relative to the start of the run",
		func(p *platform.Platform) float64 { return o.of(p).Epoch })
	platform.Function(slot, "teme", "", "its position at any time, in the inertial frame of SGP4",
		func(p *platform.Platform, m moment) inertial {
			at, err := o.of(p).TEME(m.Time)
			if err != nil {
				p.Fail("%s has no position at %g s: %v", slot, m.Time, err)
			}
			return inertial(at)
		})
}

func (o *orbiter) of(p *platform.Platform) orbit.Member { return satellite(p, o.fleet, p.ID()) }

const otherOrbit = "platform %d is not on one of the scenario's orbits: satellites cannot be spawned, and a fork cannot " +
	"change their orbits"

func satellite(p *platform.Platform, fleet orbit.Fleet, id sim.EntityID) orbit.Member {
	if fleet[id].Satellite == nil {
		p.Fail(otherOrbit, id)
	}
	return fleet[id]
}

// Go and Stop do nothing, since a satellite cannot be steered.
func (o *orbiter) Go(*platform.Platform, sim.Vec) {}
func (o *orbiter) Stop(*platform.Platform)        {}

// fly begins a leg that stays within the tolerance, halving span as often as needed. A leg's error
// grows with the square of its duration.
func (o *orbiter) fly(p *platform.Platform, span sim.Time) {
	for ; ; span /= 2 {
		span = min(max(span/orbit.Tick*orbit.Tick, shortestLeg), longestLeg)
		motion, stray := o.leg(p, span)
		switch {
		case stray <= 0.95*o.set.Tolerance || (span == shortestLeg && !math.IsInf(stray, 1)):
			p.Move(motion)
			growth := min(0.95*math.Sqrt(o.set.Tolerance/stray), 2)
			o.renew.ScheduleAt(p.Context(), p.Now()+span, sim.Time(float64(span)*growth))
			return
		case span == shortestLeg:
			at, err := o.of(p).Position(p.Now())
			if err == nil && p.World().Space().Distance(at, p.Position()) > 100 {
				p.Fail(otherOrbit, p.ID())
			}
			o.decayed.Raise(p, sim.None{})
			p.Remove()
			return
		}
	}
}

// leg returns a motion to the satellite's position after span, and how far the motion strays from
// the orbit. stray is infinite if SGP4 fails. The motion has no stop, because other platforms see
// the next leg only after a delay.
func (o *orbiter) leg(p *platform.Platform, span sim.Time) (motion sim.Motion, stray float64) {
	w, from := p.World(), p.Position()
	to, err := o.of(p).Position(p.Now() + span)
	speed := w.Space().Distance(from, to) / span.Seconds()
	motion = w.Heading(from, w.Bearing(from, to), speed, p.Now())
	motion.Vel.Z = (to.Z - from.Z) / span.Seconds()
	for t := p.Now() + span/4; t < p.Now()+span && err == nil; t += span / 4 {
		var exact sim.Vec
		exact, err = o.of(p).Fixed(t)
		flown, _ := orbit.Cartesian(w.Space().Position(motion, t))
		stray = max(stray, flown.Plus(exact.Times(-1)).Length())
	}
	if err != nil || motion.Vel.Y > orbit.Fastest {
		return motion, math.Inf(1)
	}
	return motion, stray
}

type passesSettings struct {
	Elevation float64            `unit:"deg" default:"0 deg" min:"-90 deg" max:"90 deg" doc:"the minimum elevation above the horizon"`
	OffNadir  float64            `param:"off_nadir" unit:"deg" default:"180 deg" above:"0 deg" max:"180 deg" doc:"the maximum angle, seen from the satellite, between the platform and the earth's centre"`
	Sees      platform.Selection `optional:"yes" doc:"the satellites that it watches; all by default"`
}

type passesState struct {
	Sky []followed
	// Motion is the platform's motion for which the stretches in Sky were computed.
	Motion sim.Motion
	Count  int
	// Set is when the last pass ended, or 0.
	Set sim.Time
	// Longest and Uncovered are the maximum and the sum of the gaps that have ended since Began.
	Began              sim.Time
	Longest, Uncovered sim.Duration
	Wake               sim.Ref
}

// openGap returns how long no satellite has been in view.
func (s *passesState) openGap(now sim.Time) sim.Duration {
	if s.Count > 0 {
		return 0
	}
	return now.Sub(max(s.Set, s.Began))
}

// followed is a satellite that a platform watches. The satellite is passing while it is in view,
// exists and matches the setting sees.
type followed struct {
	ID      sim.EntityID
	Stretch orbit.Stretch
	Rose    sim.Time
	// Highest is the greatest elevation that the pass reached before the current stretch.
	Highest float64
	Passing bool
}

type pass struct {
	ID       sim.EntityID  `param:"id" doc:"the satellite"`
	Name     platform.Text `param:"name" doc:"its name"`
	Highest  float64       `param:"highest" unit:"deg" doc:"the maximum elevation of the pass"`
	Duration sim.Duration  `param:"duration" doc:"the duration of the pass"`
	InView   int           `param:"in_view" doc:"the number of satellites in view after this event"`
}

type revisit struct {
	Gap sim.Duration `param:"gap" doc:"how long no satellite was in view"`
}

type passes struct {
	slot       *platform.Slot
	set        *passesSettings
	fleet      orbit.Fleet
	state      platform.State[passesState]
	wake       sim.Event[sim.None]
	rose, sunk platform.Signal[pass]
	revisited  platform.Signal[revisit]
}

func PassesPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "passes", Author: builtin.Author, Version: 1,
		Summary: "reports the exact times at which satellites rise and set",
		Doc: "The times are computed to the millisecond, directly from SGP4 and the WGS 84 ellipsoid, ignoring refraction " +
			"and terrain. When a satellite rises, \"highest\" and \"duration\" are predicted up to one day ahead. If a " +
			"satellite in view is removed or no longer matches \"sees\", it sets within a minute. The results include " +
			"longest_gap and coverage, both of which count the gaps at the start and end of the run.",
		Example: "{is: passes, elevation: 10 deg}",
	}, installPasses)
}

func installPasses(slot *platform.Slot, set *passesSettings) {
	w := &passes{
		slot:  slot,
		set:   set,
		fleet: *platform.Shared[orbit.Fleet](slot),
		state: platform.DefineState[passesState](slot),
		rose: platform.DefineSignal[pass](slot, "rose",
			"a satellite has come into view, or is in view at the start"),
		sunk: platform.DefineSignal[pass](slot, "set", "a satellite has gone out of view"),
		revisited: platform.DefineSignal[revisit](slot, "revisited",
			"a gap between two passes, with no satellite in view, has ended"),
	}
	w.wake = platform.DefineEvent(slot, "look", sim.Interaction,
		func(p *platform.Platform, _ sim.None) {
			w.state.Of(p).Wake = sim.Ref{}
			w.update(p)
		})
	var sky []followed
	for _, id := range slices.Sorted(maps.Keys(w.fleet)) {
		if t := platform.Template(w.fleet[id].Template); t == slot.Template() {
			slot.Errorf("add this part to a platform on the ground, at sea or in the air",
				"a satellite cannot watch passes")
		} else if slot.World().Includes(set.Sees, t) {
			sky = append(sky, followed{ID: id})
		}
	}
	if sky == nil {
		slot.Setting("sees").Warn(warning.UnusedInput,
			"list some under platforms, with elements or walker",
			"%s has no satellite to watch", slot)
	}
	slot.Looks(math.Inf(1))
	slot.OnStart(func(p *platform.Platform) {
		*w.state.Of(p) = passesState{Sky: slices.Clone(sky), Began: p.Now()}
	})
	slot.OnChange(w.update) // a start is a change too
	slot.OnSwitch(func(p *platform.Platform, _ bool) { w.update(p) })
	platform.Attribute(slot, "count", "", "the number of satellites in view", func(p *platform.Platform) int {
		return w.state.Of(p).Count
	})
	empty := func(p *platform.Platform) float64 { return float64(1 - min(w.state.Of(p).Count, 1)) }
	platform.Attribute(slot, "gap", "s", "how long no satellite has been in view",
		func(p *platform.Platform) float64 {
			return empty(p) * p.Now().Sub(max(w.state.Of(p).Set, p.Since())).Seconds()
		}).Linear(empty)
	slot.Titles(
		sim.ResultTitle{Result: "coverage", Title: "Share of the time with a satellite in view", Rank: 1,
			Better: sim.HigherIsBetter},
		sim.ResultTitle{Result: "longest_gap", Title: "Longest time without a satellite", Rank: 2,
			Better: sim.LowerIsBetter})
	slot.Outcome("longest_gap", "s", func(p *platform.Platform, end sim.Time) float64 {
		return max(w.state.Of(p).Longest, w.state.Of(p).openGap(end)).Seconds()
	})
	slot.Outcome("coverage", "", func(p *platform.Platform, end sim.Time) float64 {
		s := w.state.Of(p)
		return 1 - float64(s.Uncovered+s.openGap(end))/float64(max(end.Sub(s.Began), 1))
	})
}

// update raises the signals that are due, and schedules the next update.
func (w *passes) update(p *platform.Platform) {
	s := w.state.Of(p)
	working := w.slot.Working(p)
	index := sim.Memo[skyIndex](p.Context(), w)
	turned := s.Motion != p.Motion()
	if turned {
		index.complete = false
	}
	anew := !index.complete
	due := index.takeDue(p, len(s.Sky), working)
	next := index.ends.Next(func(i int) sim.Time { return s.Sky[i].Stretch.Until })
	for _, i := range due {
		f := &s.Sky[i]
		oldEnd := f.Stretch.Until
		if oldEnd <= p.Now() || turned {
			w.follow(p, f, s.Motion)
		}
		next = min(next, f.Stretch.Until)
		inView := f.Stretch.InView
		index.setInView(i, inView)
		passing := inView && working && index.isChosen(p, f.ID, w.set.Sees)
		if passing != f.Passing {
			w.toggle(p, s, f)
		}
		if anew || f.Stretch.Until != oldEnd {
			index.ends.Add(i, f.Stretch.Until)
		}
		if f.Stretch.InView != inView { // toggle ran less than a tick after a rise or set
			index.complete = false
		}
	}
	if working && len(index.inView) > 0 {
		next = min(next, nextMultiple(p.Now(), sim.Minute))
	}
	index.outlook = index.outlookNow(p, working)
	s.Motion = p.Motion()
	platform.Reschedule(p, w.wake, &s.Wake, next)
}

// nextMultiple returns the first multiple of a duration after t. Such round times let one event
// check many satellites.
func nextMultiple(t sim.Time, of sim.Duration) sim.Time { return (t - t%sim.Time(of)).Add(of) }

// follow ends a satellite's current stretch and finds the next one. before is the platform's motion
// during the stretch that ends.
func (w *passes) follow(p *platform.Platform, f *followed, before sim.Motion) {
	find := func(m sim.Motion, from, limit sim.Time) orbit.Stretch {
		fixed, up := orbit.Cartesian(m.From)
		path := func(sim.Time) (sim.Vec, sim.Vec) { return fixed, up }
		if m.Moving() {
			path = func(t sim.Time) (sim.Vec, sim.Vec) {
				return orbit.Cartesian(p.World().Space().Position(m, t))
			}
		}
		target := satellite(p, w.fleet, f.ID).Satellite
		return orbit.NewSight(target, path, w.set.Elevation, w.set.OffNadir).Follow(from, limit)
	}
	if f.Passing && p.Now() < f.Stretch.Until {
		f.Stretch = find(before, f.Stretch.From, p.Now())
	}
	f.Highest = max(f.Highest, f.Stretch.Highest)
	limit := nextMultiple(p.Now(), sim.Hour)
	f.Stretch = find(p.Motion(), p.Now(), limit)
	if f.Stretch.InView && f.Stretch.Until == limit {
		f.Stretch = find(p.Motion(), p.Now(), p.Now().Add(24*sim.Hour))
	}
}

// toggle begins or ends a pass.
func (w *passes) toggle(p *platform.Platform, s *passesState, f *followed) {
	if f.Stretch.From != p.Now() {
		w.follow(p, f, p.Motion())
	}
	name := platform.Text(w.fleet[f.ID].Name)
	f.Passing = !f.Passing
	if !f.Passing {
		s.Count--
		s.Set = p.Now()
		w.sunk.Raise(p, pass{f.ID, name, f.Highest, p.Now().Sub(f.Rose), s.Count})
		return
	}
	s.Longest = max(s.Longest, s.openGap(p.Now()))
	s.Uncovered += s.openGap(p.Now())
	s.Count++
	f.Rose = p.Now()
	f.Highest = -90
	w.rose.Raise(p, pass{f.ID, name, f.Stretch.Highest, f.Stretch.Until.Sub(p.Now()), s.Count})
	if s.Count == 1 && s.Set > 0 && s.Set < p.Now() {
		w.revisited.Raise(p, revisit{p.Now().Sub(s.Set)})
	}
}
