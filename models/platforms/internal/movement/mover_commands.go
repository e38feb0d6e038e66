package movement

import (
	"cmp"
	"math"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

func (m *mover) declareAttributes() {
	var modes []platform.Text
	for _, name := range moverModeNames() {
		modes = append(modes, m.World.Text(name))
	}
	task := func(p *platform.Platform) *moverTask { return &m.state.Of(p).Task }
	platform.Attribute(m.slot, "idle", "", "whether it has no command to carry out",
		func(p *platform.Platform) bool { return task(p).Mode == modeIdle })
	platform.Attribute(m.slot, "mode", "", "the name of the command that it is carrying out, or idle",
		func(p *platform.Platform) platform.Text { return modes[task(p).Mode] }).Choices(moverModeNames()...)
	platform.Attribute(m.slot, "target", "", "the platform that it is chasing, or nobody",
		func(p *platform.Platform) sim.EntityID { return task(p).target() })
	platform.Attribute(m.slot, "destination", "", "the end of its latest leg, or where it last saw its target",
		func(p *platform.Platform) sim.Vec { return m.destination(m.state.Of(p), task(p).To) })
	platform.Attribute(m.slot, "speed", "m/s", "its speed while moving",
		func(p *platform.Platform) float64 { return m.state.Of(p).Speed })
	DeclareTravelled(m.slot, func(p *platform.Platform) *Odometer { return &m.state.Of(p).Odometer })
}

func (m *mover) declareCommands() {
	type position struct {
		Position sim.Vec `param:"position"`
	}
	type course struct {
		Course float64 `param:"course" unit:"deg" min:"-1e9 deg" max:"1e9 deg" doc:"clockwise from north"`
	}
	goes := platform.Command(m.slot, "go",
		"moves to a position and stops there", func(p *platform.Platform, a position) { m.Go(p, a.Position) })
	m.ends.Add(goes.OnUse(m.headsFor("position")), nil)
	platform.Command(m.slot, "head",
		"holds a course; on the earth, the course is corrected every 10 km", func(p *platform.Platform, a course) {
			m.begin(p, moverTask{Mode: modeHead, Course: a.Course, To: p.Position()})
		})
	m.declareWaypoints()
	m.declarePatterns()
	m.declareChases()
	platform.Command(m.slot, "stop", "stops where it is, and becomes idle", func(p *platform.Platform, _ sim.None) { m.Stop(p) })
	m.declareResume()
	m.declareSetters()
}

func (m *mover) declareSetters() {
	type speed struct {
		Speed float64 `param:"speed" unit:"m/s" min:"0 m/s" doc:"its maximum value must be known before the run"`
	}
	type altitude struct {
		Altitude float64 `param:"altitude" unit:"m" min:"-1e9 m" max:"1e9 m"`
	}
	platform.Command(m.slot, "set_speed",
		"changes its speed without interrupting the current command", func(p *platform.Platform, a speed) {
			m.state.Of(p).Speed = a.Speed
			m.steer(p)
		}).OnUse(func(u platform.Use) { m.fastest = max(m.fastest, u.Highest("speed")) })
	climbs := platform.Command(m.slot, "set_altitude", "climbs or descends to an altitude and holds it, without interrupting the "+
		"current command", func(p *platform.Platform, a altitude) {
		m.setAltitude(p, a.Altitude, p.Caller())
	}).OnUse(func(u platform.Use) {
		u.Climbs(m.slot, "altitude")
		m.climbs = true
		if m.Flat {
			u.Errorf(thirdAxisHelp, noThirdAxis)
		}
	})
	m.declareClimbWaits(climbs)
}

type repeatArgument struct {
	Repeat platform.Text `param:"repeat" default:"once" enum:"once,loop,back_and_forth" doc:"what to do after the last waypoint"`
}

func (m *mover) repetition(a repeatArgument) repetition {
	return repetitionOf(m.World.String(a.Repeat))
}

func endlessIfRepeated(u platform.Use) string {
	if u.Has("repeat") {
		return "leave repeat out"
	}
	return ""
}

func endlessWithoutRadius(u platform.Use) string {
	if !u.Has("radius") {
		return "give it a radius"
	}
	return ""
}

type pauseArgument struct {
	Pause  float64 `param:"pause" unit:"s" min:"0 s" optional:"yes" doc:"overrides the pause setting"`
	Paused bool    `given:"pause"`
}

// size returns the pause as a task holds it.
func (a pauseArgument) size() float64 {
	if !a.Paused {
		return -1
	}
	return a.Pause
}

func (m *mover) declareWaypoints() {
	type follow struct {
		Route platform.Route `param:"route"`
		repeatArgument
		pauseArgument
		Reverse bool `param:"reverse" optional:"yes" doc:"whether to start at the route's last point"`
	}
	type wander struct {
		Area platform.Area `param:"area"`
		pauseArgument
	}
	follows := platform.Command(m.slot, "follow", "moves to each point of a route in turn", func(p *platform.Platform, a follow) {
		m.begin(p, moverTask{Mode: modeFollow, Subject: uint64(a.Route), Repeat: m.repetition(a.repeatArgument), Size: a.size(), Reverse: a.Reverse})
	})
	m.ends.Add(follows.OnUse(m.headsFor("route")), endlessIfRepeated)
	platform.Command(m.slot, "wander", "moves from one random position in an area to the next; its legs may leave a concave area",
		func(p *platform.Platform, a wander) {
			m.begin(p, moverTask{Mode: modeWander, Subject: uint64(a.Area), Size: a.size()})
		})
}

func (m *mover) declarePatterns() {
	type sweep struct {
		Area      platform.Area `param:"area"`
		Spacing   float64       `param:"spacing" unit:"m" min:"1 mm" max:"1e11 m" doc:"the distance between adjacent tracks"`
		Direction float64       `param:"direction" unit:"deg" min:"-1e9 deg" max:"1e9 deg" optional:"yes" doc:"the direction of the tracks; by default north or east, whichever needs fewer tracks"`
		Directed  bool          `given:"direction"`
		repeatArgument
	}
	type square struct {
		Centre  sim.Vec `param:"centre"`
		Spacing float64 `param:"spacing" unit:"m" min:"1 mm" max:"1e11 m" doc:"the distance between adjacent tracks"`
		Radius  float64 `param:"radius" unit:"m" above:"0 m" optional:"yes" doc:"how far from the centre to search; unlimited by default"`
		Course  float64 `param:"course" unit:"deg" min:"-1e9 deg" max:"1e9 deg" optional:"yes" doc:"the course of the first leg; north by default"`
	}
	type orbit struct {
		Centre    sim.Vec `param:"centre"`
		Radius    float64 `param:"radius" unit:"m" min:"1 mm" max:"1e11 m"`
		Clockwise bool    `param:"clockwise" default:"True"`
	}
	sweeps := platform.Command(m.slot, "sweep", "covers an area with parallel tracks, starting at the nearest corner and passing "+
		"within half a spacing of every point; the tracks cross any concave parts",
		func(p *platform.Platform, a sweep) {
			task := moverTask{Mode: modeSweep, Subject: uint64(a.Area), Size: a.Spacing, Course: a.Direction, Repeat: m.repetition(a.repeatArgument)}
			if task, ok := m.laySweep(p, task, a.Directed); ok {
				m.begin(p, task)
			}
		})
	m.ends.Add(sweeps, endlessIfRepeated)
	squares := platform.Command(m.slot, "square",
		"moves to a centre, then searches in an expanding square, turning right", func(p *platform.Platform, a square) {
			if m.tooFine(p, a.Spacing) {
				return
			}
			m.begin(p, moverTask{Mode: modeSquare, Centre: [2]float64{a.Centre.X, a.Centre.Y}, Size: a.Spacing, Course: a.Course,
				Subject: m.squareRings(a.Spacing, cmp.Or(a.Radius, math.Inf(1)))})
		})
	m.ends.Add(squares, endlessWithoutRadius)
	platform.Command(m.slot, "orbit",
		"moves to the nearest point of a circle and follows the circle, in 72 legs that stay within 0.1 % of the radius",
		func(p *platform.Platform, a orbit) {
			if m.tooFine(p, a.Radius) {
				return
			}
			m.begin(p, moverTask{Mode: modeOrbit, Centre: [2]float64{a.Centre.X, a.Centre.Y}, Size: a.Radius,
				Course: m.World.Bearing(a.Centre, p.Position()), Reverse: !a.Clockwise})
		})
}

// finestPattern is the least time, in seconds, in which a mover may cover the radius or spacing of
// a pattern from outside.
const finestPattern = 0.1

// tooFine declines a command from outside the run whose pattern is so fine that its legs would take
// almost no time, and reports whether it has.
func (m *mover) tooFine(p *platform.Platform, size float64) bool {
	fine := p.FromOutside() && size < m.fastest*finestPattern
	if fine {
		p.Decline("%s does not accept a pattern finer than %g m from an external input", m.slot, m.fastest*finestPattern)
	}
	return fine
}

func (m *mover) declareChases() {
	type chase struct {
		Target sim.EntityID `param:"target"`
		At     sim.Vec      `param:"at" optional:"yes" doc:"the position to head for until it sees the target"`
		Known  bool         `given:"at"`
		Within float64      `param:"within" unit:"m" min:"0 m" max:"1e11 m" optional:"yes" doc:"the distance at which it counts as having arrived"`
	}
	type dock struct {
		Carrier sim.EntityID `param:"carrier"`
		At      sim.Vec      `param:"at" optional:"yes" doc:"the position to head for until it sees the carrier"`
		Known   bool         `given:"at"`
	}
	begin := func(p *platform.Platform, mode moverMode, a chase) {
		if !a.Known {
			a.At = p.Position()
		}
		m.begin(p, moverTask{Mode: mode, Subject: uint64(a.Target), To: a.At, Known: a.Known, Size: a.Within,
			Wait: p.Now().Add(m.World.Lookahead()), Reverse: mode == modeDock && p.FromOutside()})
	}
	looks := func(platform.Use) { m.slot.Looks(cmp.Or(m.set.Sight, math.Inf(1))) }
	pursues := platform.Command(m.slot, "pursue", "keeps heading for a platform's current position until it reaches the platform",
		func(p *platform.Platform, a chase) { begin(p, modePursue, a) }).OnUse(looks)
	intercepts := platform.Command(m.slot, "intercept",
		"takes a collision course towards a platform, or pursues the platform while no such course exists",
		func(p *platform.Platform, a chase) { begin(p, modeIntercept, a) }).OnUse(looks)
	docks := platform.Command(m.slot, "dock", "intercepts a carrier and goes aboard", func(p *platform.Platform, a dock) {
		begin(p, modeDock, chase{Target: a.Carrier, At: a.At, Known: a.Known})
	}).OnUse(looks).OnUse(func(u platform.Use) {
		if !m.World.Carried(m.slot.Template()) {
			u.Errorf("list its template under aboard or room in a carrier's template",
				"%s has nowhere to dock: no template carries it", m.slot)
		}
	})
	m.ends.Add(pursues, nil)
	m.ends.Add(intercepts, nil)
	m.ends.Add(docks, nil)
	m.slot.Later(func() {
		m.ends.EndWithBoarding(func(p *platform.Platform) bool { return m.state.Of(p).Task.Mode == modeIdle })
	})
}
