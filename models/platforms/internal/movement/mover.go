package movement

import (
	"cmp"
	"math"
	"sync"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type moverSettings struct {
	Speed    platform.Number `unit:"m/s" min:"0 m/s" read:"steps" command:"set_speed" doc:"its speed of travel"`
	Altitude platform.Number `unit:"m" min:"-1e9 m" max:"1e9 m" optional:"yes" read:"steps" command:"set_altitude" doc:"the altitude that it climbs to and holds, regardless of the destination's altitude"`
	Climb    float64         `unit:"m/s" above:"0 m/s" max:"3e8 m/s" optional:"yes" doc:"the maximum rate of climb or descent; defaults to its speed"`
	Route    platform.Route  `optional:"yes" doc:"a route to follow from the start"`
	Repeat   string          `default:"once" enum:"once,loop,back_and_forth" doc:"whether and how to repeat that route"`
	Pause    platform.Number `unit:"s" min:"0 s" optional:"yes" read:"use" doc:"how long it waits at each waypoint of follow or wander"`
	Sight    float64         `unit:"m" above:"0 m" optional:"yes" doc:"how far it can see a target; by default unlimited, which makes each region keep a copy of every platform"`
	Review   sim.Duration    `default:"10 s" min:"20 ms" doc:"the maximum time between two checks on a target"`

	limitSettings
	SupplySettings
}

// moverMode is the command that a mover is carrying out.
type moverMode uint8

const (
	modeIdle moverMode = iota
	modeGo
	modeHead
	modeFollow
	modeWander
	modeSweep
	modeSquare
	modeOrbit
	modePursue
	modeIntercept
	modeDock
)

func moverModeNames() []string {
	return []string{"idle", "go", "head", "follow", "wander", "sweep", "square", "orbit", "pursue", "intercept", "dock"}
}

// moverTask is a command and its progress. The commands share its fields to keep it small.
type moverTask struct {
	// To is the end of the leg, or where the target was last seen. In a pattern on a torus, it is
	// not wrapped.
	To sim.Vec
	// Centre is that of a pattern.
	Centre [2]float64
	// Subject is the route, area or target. In a square, it is the number of rings.
	Subject uint64
	// Size is the spacing, radius or distance to stop at; or the pause, if that is not negative.
	Size   float64
	Course float64
	// Step counts the waypoints that have been set out for.
	Step int64
	// Wait is the end of a pause, or of the time in which a target may not have been published.
	Wait   sim.Time
	Mode   moverMode
	Repeat repetition
	// Reverse mirrors a pattern, or turns a route round. In a dock, it marks a command from
	// outside.
	Reverse bool
	// Partial is set if To lies on the way to a waypoint.
	Partial bool
	// Known is set if To is a place to look for the target or, in a route or pattern, the place
	// where that was interrupted. Seen is set once the target was seen.
	Known, Seen bool
}

type moverState struct {
	Task moverTask
	// Altitude is NaN unless it holds one.
	Speed, Altitude float64
	Odometer        Odometer
	Next            sim.Ref
}

func (s *moverState) holds() bool { return !math.IsNaN(s.Altitude) }

type moverArrival struct {
	Target   sim.EntityID `param:"target" doc:"the platform that it has reached, or nobody"`
	Position sim.Vec      `param:"position" doc:"where it has arrived"`
}

type moverWaypoint struct {
	Number   int     `param:"number" doc:"the waypoint's position in the route or pattern, starting at 1"`
	Position sim.Vec `param:"position" doc:"the position of the waypoint"`
}

type moverLoss struct {
	Target   sim.EntityID `param:"target" doc:"the platform"`
	Position sim.Vec      `param:"position" doc:"where the target was last seen or looked for"`
}

type mover struct {
	slot *platform.Slot
	set  *moverSettings
	kinematics.Geometry
	state      platform.State[moverState]
	wake       sim.Event[sim.None]
	arrived    platform.Signal[moverArrival]
	waypoint   platform.Signal[moverWaypoint]
	lost       platform.Signal[moverLoss]
	ends       *platform.MoveEnds
	climbWaits climbWaits
	// supply is nil unless it draws on a store.
	supply *Supply
	// helm is nil unless the mover's turns or acceleration are limited.
	helm *platform.State[helm]
	// interrupted is nil unless the command resume is used. It holds the task that resume takes up.
	interrupted *platform.State[moverTask]
	// outlines holds the *flatOutline of each platform.Area that has been swept. Regions share it.
	outlines sync.Map
	// fastest is the highest speed that the settings and the scripts may ask for. climbs is set if
	// they may set an altitude.
	fastest float64
	climbs  bool
}

func MoverPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "mover", Role: platform.MoverRole, Author: builtin.Author, Version: 1,
		Summary: "moves to positions, follows routes, searches, orbits and chases",
		Doc: "Each command replaces the previous one; the resume command continues an interrupted route or search. Unless " +
			"limits are set, the mover turns and changes speed instantly. Legs are straight: they take the shortest path " +
			"on a torus, and follow great circles on the earth.\n\n" +
			"If an altitude is set, speeds and distances are measured over the ground; 0 m keeps a boat on the water. " +
			"Otherwise, the mover goes to the altitude of its destination or target, and keeps its current altitude in a " +
			"pattern.\n\n" +
			"The mover stands still while it is not working. If a consumption or drain is set, it draws on a " +
			"store. While that is empty, it goes only as fast as the store's inflow allows, and stands if there is none.\n\n" +
			"A process can wait for each command that has an end, as in wait(move.go(site)). The wait is true on arrival. " +
			"Otherwise it.reason is lost, empty, replaced or, if there is nothing to resume, no_way.\n\n" +
			"A chase ends with the arrived or lost event, and the mover then stops. While it cannot see the target, it " +
			"heads for the position passed as \"at\" or, if \"sight\" is set, for the position where it last saw the " +
			"target. If it gets there without seeing the target, the target is lost. Against a target with constant " +
			"velocity, intercept is exact, and the time that pursue takes is within 0.01 % of the time for a smooth " +
			"pursuit curve. Because other platforms are seen one lookahead late, a target that has just turned is reached " +
			"only to within the distance that it covers in two lookaheads plus 40 ms.",
		Example: "{is: mover, speed: 40 kt, altitude: 120 m}",
	}, installMover)
}

func installMover(slot *platform.Slot, set *moverSettings) {
	m := &mover{slot: slot, set: set, Geometry: kinematics.GeometryOf(slot.World()),
		state:    platform.DefineState[moverState](slot),
		arrived:  platform.DefineSignal[moverArrival](slot, "arrived", "it has reached its destination or target, or the end of its route or pattern"),
		waypoint: platform.DefineSignal[moverWaypoint](slot, "waypoint", "it has reached a waypoint of follow, wander, sweep or square"),
		lost:     platform.DefineSignal[moverLoss](slot, "lost", "its target is gone, or cannot be found"),
		fastest:  set.Speed.Highest(), climbs: set.Altitude.Given()}
	m.wake = platform.DefineForecast(slot, "steer", func(p *platform.Platform, _ sim.None) {
		m.state.Of(p).Next = sim.Ref{}
		m.steer(p)
	})
	m.ends = platform.DefineMoveEnds(slot, m.arrived)
	m.ends.TellsFailure(m.lost)
	slot.Provide(m)
	m.declareCommands()
	m.declareAttributes()
	m.checkSettings()
	m.installLimits()
	if set.Altitude.Given() {
		slot.Climbs(set.Altitude.Range())
	} else {
		for _, at := range m.World.Points(set.Route) {
			slot.Climbs(at.Z)
		}
	}
	m.supply = FindSupply(slot, set.SupplySettings, m.steer)
	m.ends.GoesOnWhile(m.supply.Allows)
	slot.Later(m.declareSpeed)
	slot.OnStart(func(p *platform.Platform) {
		s := m.state.Of(p)
		s.Speed = set.Speed.Of(p)
		s.Altitude = math.NaN()
		s.Task.To = p.Position()
		if set.Altitude.Given() {
			s.Altitude = set.Altitude.Of(p)
		}
	})
	// It sets out when all parts have started, since its store may be a later one.
	platform.DefineCommonSignal[sim.None](slot, "start", "").Listen(slot, func(p *platform.Platform, _ *sim.None) {
		if set.Route == 0 || m.state.Of(p).Task.Mode != modeIdle {
			m.steer(p)
			return
		}
		m.begin(p, moverTask{Mode: modeFollow, Subject: uint64(set.Route), Repeat: repetitionOf(set.Repeat), Size: -1})
	})
	slot.OnSwitch(func(p *platform.Platform, _ bool) { m.steer(p) })
	m.followSettings()
	slot.Draw(m.figures)
	m.declareForks()
}

func (m *mover) followSettings() {
	m.slot.Follow("speed", m.set.Speed, func(p *platform.Platform) {
		m.state.Of(p).Speed = m.set.Speed.Of(p)
		m.steer(p)
	})
	m.slot.Follow("altitude", m.set.Altitude, func(p *platform.Platform) {
		m.setAltitude(p, m.set.Altitude.Of(p), 0)
	})
}

func (m *mover) checkSettings() {
	if repeat := m.slot.Setting("repeat"); repeat.Exists() && !m.slot.Setting("route").Exists() {
		repeat.Errorf("add a route, or pass repeat to the follow command", "there is no route to repeat")
	}
	if !m.Flat {
		return
	}
	if low, high := m.set.Altitude.Range(); low != 0 || high != 0 {
		m.slot.Setting("altitude").Errorf(thirdAxisHelp, noThirdAxis)
	}
	if m.set.Climb != 0 {
		m.slot.Setting("climb").Errorf(thirdAxisHelp, noThirdAxis)
	}
}

// headsFor declares the altitudes of a command's destination, unless the mover holds its own.
func (m *mover) headsFor(argument string) func(platform.Use) {
	return func(u platform.Use) {
		if !m.set.Altitude.Given() {
			u.Climbs(m.slot, argument)
		}
	}
}

const noThirdAxis, thirdAxisHelp = "the space has no third axis", "specify three lengths for the space"

func (m *mover) declareSpeed() {
	if m.climbs && !m.Earth && !m.Flat {
		m.slot.Moves(fp.Norm(m.fastest, cmp.Or(m.set.Climb, m.fastest)))
		return
	}
	m.slot.Moves(m.fastest)
}

func (m *mover) Go(p *platform.Platform, to sim.Vec) { m.begin(p, moverTask{Mode: modeGo, To: to}) }
func (m *mover) Stop(p *platform.Platform)           { m.begin(p, moverTask{To: p.Position()}) }

// begin replaces the task.
func (m *mover) begin(p *platform.Platform, task moverTask) {
	m.ends.Replace(p)
	m.interrupt(p)
	t := &m.state.Of(p).Task
	*t = task
	if t.Mode >= modeFollow && t.Mode <= modeOrbit {
		t.To = p.Position()
		if !m.advance(p, t) {
			t.Mode = modeIdle
			m.ends.Arrive(p, 0)
		}
	}
	m.steer(p)
}

// target returns the platform that a task chases, or 0.
func (t *moverTask) target() sim.EntityID {
	if t.Mode < modePursue {
		return 0
	}
	return sim.EntityID(t.Subject)
}

// steer sets the motion that the task needs from here on, and schedules the next call for when that
// motion must change. It may be called at any time.
func (m *mover) steer(p *platform.Platform) {
	s := m.state.Of(p)
	wanted := s.Speed
	isSupplied := m.supply.Allows(p)
	able := m.slot.Working(p) && isSupplied
	if able {
		s.Speed = m.supply.Limit(p, wanted) // until the motion is planned
	}
	if m.helm != nil {
		m.endLeg(p)
	}
	from := m.endClimb(p, s)
	motion, until := sim.At(from), sim.Never
	switch mode := s.Task.Mode; {
	case mode >= modePursue:
		if able {
			motion, until = m.chase(p, s, from)
		}
	case mode == modeHead:
		if able && s.Speed > 0 && m.helm != nil {
			motion, until, _ = m.along(p, s.Task.Course, math.Inf(1), s.Speed, math.Inf(1))
		} else if able && s.Speed > 0 {
			motion, until = m.KeepCourse(from, s.Task.Course, s.Speed, p.Now())
		}
	case mode != modeIdle:
		from = m.passWaypoints(p, s, from)
		motion = sim.At(from)
		if s.Task.Mode == modeIdle || !able {
			break
		}
		if until = s.Task.Wait; until <= p.Now() {
			motion, until = m.limitedLeg(p, s, from)
		}
	}
	if !isSupplied && s.Task.Mode != modeIdle {
		m.ends.Fail(p, s.Task.target(), platform.StoreEmpty)
	}
	if m.helm != nil {
		motion, until = m.brake(p, motion, until)
	}
	if able && s.holds() {
		until = min(until, m.climb(s, &motion, p.Now()))
	}
	s.Speed = wanted
	s.Odometer.move(p, motion)
	if isStalled := !isSupplied && m.slot.Working(p) && s.Task.Mode != modeIdle; isStalled || motion.Moving() {
		m.supply.Draw(p, motion, m.destination(s, s.Task.To), wanted)
	} else {
		m.supply.Rest(p)
	}
	platform.Reschedule(p, m.wake, &s.Next, until)
	m.reviewClimb(p, isSupplied)
}

// maxInstantLegs limits the legs in one instant. It fails a run whose pattern is so small that no
// time passes.
const maxInstantLegs = 1_000_000

// passWaypoints completes the legs at whose end the platform is, and returns its position.
func (m *mover) passWaypoints(p *platform.Platform, s *moverState, from sim.Vec) sim.Vec {
	t := &s.Task
	for n := 0; t.Mode != modeIdle && t.Wait <= p.Now() && m.isAt(s, from, t.To, 1); n++ {
		room, tooFast := m.room(p, s, 0)
		if tooFast {
			break
		}
		if room == 0 { // What is left of the speed would take the mover past its stop.
			h := m.helm.Of(p)
			h.Speed = 0
			h.Final = 0
		}
		from = m.endAtWaypoint(p, s, from)
		if n == maxInstantLegs {
			p.Fail("%s passes more than %d waypoints in one instant: use a larger area or pattern", m.slot, n)
		}
		rejoins := t.Known
		t.Known = false
		if t.Mode != modeGo && t.Mode != modeOrbit && !t.Partial && !rejoins {
			m.waypoint.Raise(p, moverWaypoint{m.waypointNumber(t), from})
		}
		switch {
		case t.Mode == modeGo || (!rejoins && m.goesNowhere(s)) || !m.advance(p, t):
			t.Mode = modeIdle
			m.arrived.Raise(p, moverArrival{Position: from})
			m.ends.Arrive(p, 0)
		case rejoins || (t.Mode != modeFollow && t.Mode != modeWander):
		case t.Size >= 0:
			t.Wait = p.Now().Add(sim.FromSeconds(t.Size))
		default:
			t.Wait = p.Now().Add(m.set.Pause.Duration(p))
		}
	}
	return from
}

// isAt reports whether two positions are equal apart from rounding errors in a position and in the
// time of arrival. roundings is the number of such errors to allow.
func (m *mover) isAt(s *moverState, from, to sim.Vec, roundings float64) bool {
	near := roundings * (1e-6 + fp.Unfused(2e-9*s.Speed) + fp.Unfused(1e-15*(math.Abs(to.X)+math.Abs(to.Y)+math.Abs(to.Z))))
	if s.holds() {
		to.Z = from.Z
	}
	return m.Space.Distance(from, to) <= near && math.Abs(m.Rise(from, to.Z)) <= near
}

func (m *mover) climbRate(s *moverState) float64 { return cmp.Or(m.set.Climb, s.Speed) }

// leg returns the motion to the end of the leg, and the time of arrival.
func (m *mover) leg(s *moverState, from sim.Vec, now sim.Time) (sim.Motion, sim.Time) {
	if s.Speed == 0 {
		return sim.At(from), sim.Never
	}
	to := s.Task.To
	if s.holds() {
		to.Z = from.Z
	}
	motion, rise := m.Space.Toward(from, to, s.Speed, now), math.Abs(m.Rise(from, to.Z))
	if least := rise / m.climbRate(s); least > motion.Stop.Sub(now).Seconds() {
		motion = m.Space.Toward(from, to, cmp.Or(m.Space.Distance(from, to), rise)/least, now)
	}
	return motion, motion.Stop
}

// climb adds to a level motion the climb to the altitude that is held, and returns when that ends.
func (m *mover) climb(s *moverState, motion *sim.Motion, now sim.Time) sim.Time {
	rise, rate := m.Rise(motion.From, s.Altitude), m.climbRate(s)
	if math.Abs(rise) <= levelSlack || rate == 0 {
		return sim.Never
	}
	takes := kinematics.TicksFor(math.Abs(rise) / rate)
	if !motion.Moving() {
		motion.Start, motion.Stop = now, now.Add(takes)
	}
	motion.Vel.Z = rise / takes.Seconds()
	return now.Add(takes)
}
