package sensing

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type sensorSettings struct {
	Range platform.Number    `unit:"m" min:"0 m" optional:"yes" read:"steps" doc:"the detection range; required unless it is derived from law, power or passive"`
	Sees  platform.Selection `optional:"yes" doc:"the templates, sides, groups and relations that it can detect; all by default"`

	Sector    float64         `unit:"deg" default:"360 deg" above:"0 deg" max:"360 deg" doc:"the width of the sector that it covers"`
	Direction platform.Number `unit:"deg" default:"0 deg" read:"steps" command:"point" doc:"the direction of the sector's centre, measured clockwise"`
	Relative  bool            `default:"true" doc:"whether the direction is relative to the platform's course (its last course when at rest) instead of north"`

	MinElevation float64 `param:"min_elevation" unit:"deg" min:"-90 deg" max:"90 deg" default:"-90 deg" doc:"the minimum angle above the horizontal that it covers"`
	MaxElevation float64 `param:"max_elevation" unit:"deg" min:"-90 deg" max:"90 deg" default:"90 deg" doc:"the maximum angle above the horizontal that it covers"`

	Every     platform.Number  `unit:"s" above:"0 s" optional:"yes" read:"use" doc:"the time between scans; if omitted, entries and exits are detected at their exact times"`
	Stretch   platform.Stretch `optional:"yes" doc:"the largest factor, from 1 to 1000, by which a paced run that is behind may lengthen the time between scans"`
	First     platform.Number  `unit:"s" min:"0 s" optional:"yes" read:"use" doc:"the time from when it starts working to the first scan; one period by default"`
	LoseAfter platform.Number  `param:"lose_after" min:"1" enum:"never" optional:"yes" read:"use" doc:"the number of consecutive missed scans after which a contact is lost; 1 by default, or 3 with a probability or law"`

	Probability platform.Formula[detection] `min:"0" max:"1" optional:"yes" doc:"the probability that a scan detects the contact \"it\", as in exp(-it.distance / 2 km); multiplied by the probability from a law or radar"`
	Law         string                      `enum:"definite-range,inverse-cube" optional:"yes" doc:"a search law that derives the range and the probability from sweep_width"`
	SweepWidth  float64                     `param:"sweep_width" unit:"m" above:"0 m" optional:"yes" doc:"the effective width of the strip swept in one pass"`
	SweepSpeed  float64                     `param:"sweep_speed" unit:"m/s" above:"0 m/s" optional:"yes" doc:"the speed at which inverse-cube has that sweep width; by default the speed relative to the target, so a target with no relative motion is missed"`

	RangeError   float64 `param:"range_error" unit:"m" min:"0 m" default:"0 m" doc:"the standard deviation of a measured distance"`
	BearingError float64 `param:"bearing_error" unit:"deg" min:"0 deg" default:"0 deg" doc:"the standard deviation of a measured bearing"`
	plotSettings

	Horizon      bool    `default:"false" doc:"whether it is limited by the radar horizon, on an earth with 4/3 of its true radius"`
	Height       float64 `unit:"m" min:"0 m" default:"0 m" doc:"the height of the antenna above its platform, used for the horizon and terrain"`
	TargetHeight float64 `param:"target_height" unit:"m" min:"0 m" default:"0 m" doc:"the height of targets above their positions, used for the horizon and terrain"`
	Terrain      bool    `default:"true" doc:"whether the scenario's terrain, if it has one, hides targets"`
	Visibility   bool    `default:"false" doc:"whether the weather's visibility at the sensor limits the range"`

	radarSettings
}

type sensorState struct {
	Range, Direction float64
	// Held is ordered by ID. Held and Last may have gaps; see sensor_contacts.go.
	Held []heldContact
	// Last has the last detection of each, in that order, if anything reads them.
	Last []keptContact
	// Scanning is set while a scan is scheduled.
	Scanning bool
}

type heldContact struct {
	ID sim.EntityID
	// Missed counts the scans since it was detected, also those that a stretch has skipped.
	Missed int
}

type sensor struct {
	*sensorSettings
	slot                  *platform.Slot
	state                 platform.State[sensorState]
	detected, found, lost contactSignal
	contacts, nearest     *platform.Member
	sight                 lineOfSight
	plotSignals
	// weather is nil unless the visibility counts, and watch is nil if the sensor scans.
	weather platform.Weather
	watch   *platform.Watch
	// A sensor with the setting stretch has turns, and any other that scans has the event scan.
	turns *platform.Periodic
	// period reads the setting every.
	period *platform.Standby
	scan   sim.Event[sim.None]
	// onPeriod holds the functions that each scan tells the time until the next one.
	onPeriod []func(*platform.Platform, sim.Duration)
	// mayReadContacts is set if the probability may read the contacts in the middle of a scan.
	mayReadContacts bool
	// facing is the platform's last motion over the ground, if the sector turns with it.
	facing platform.State[sim.Motion]
	// equation is nil unless the sensor is a radar or passive.
	equation *equation
	drawn    []drawnTarget
	// highest is the greatest known altitude of the sensor's targets, or 0.
	highest float64
	// halfWay is the distance beyond which a ray would lead round the earth or the torus.
	halfWay float64
}

func SensorPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "sensor", Role: platform.SensorRole, Author: builtin.Author, Version: 1,
		Summary: "detects other platforms, either by scanning or at the exact times of entry and exit",
		Doc: "If \"every\" is set, the sensor scans, and misses anything that passes between two scans. Otherwise, it " +
			"finds and loses a platform at the exact tick, including at the horizon and (to within a micrometre) at the " +
			"edge of a sector, and detects it again whenever that platform changes its motion, status or a similar " +
			"property. Probability, inverse-cube, terrain and visibility require scans. On the earth, distances are " +
			"measured over the ground unless the scenario has \"ranges: slant\". Other platforms are seen one lookahead " +
			"late; anything that they do within one lookahead of the sensor's own appearance is seen up to two lookaheads " +
			"late. A sensor that stops working loses all contacts.\n\n" +
			"With a sweep width W, the definite-range law detects everything within W/2. Under the inverse-cube law, a " +
			"scan detects a target at distance r with probability 1 - exp(-W² v T / (8π r³)), where T is the period and v " +
			"is sweep_speed. The range is then 25 W by default, which cuts off 1 % of W.\n\n" +
			"A scan that comes after n periods, because of \"stretch\", stands for n scans: it detects with probability " +
			"1 - (1 - p)ⁿ, and a miss counts n times. It has the false alarms of one scan.\n\n" +
			"If \"power\" is set, the sensor is a radar; if \"passive\" is set, it detects emitters. Both kinds require " +
			"scans, derive their own range, and report each contact's signal-to-noise ratio as snr. A radar also has the " +
			"function range_for(cross_section, probability).\n\n" +
			"Errors are normally distributed and independent. They affect a contact's position and distance, but not its " +
			"speed and course. If a measured distance comes out negative, its absolute value is used, so that the bearing " +
			"stays correct.",
		Example: "{is: sensor, range: 12 NM, sector: 120 deg, every: 5 s, sees: [hostile]}",
	}, installSensor)
}

func installSensor(slot *platform.Slot, set *sensorSettings) {
	s := &sensor{sensorSettings: set, slot: slot, state: platform.DefineState[sensorState](slot)}
	s.detected = s.defineSignal("detected", "it has detected a platform, whether or not that was already a contact")
	s.found = s.defineSignal("found", "it has detected a platform that was not yet a contact")
	s.lost = s.defineSignal("lost", "it has lost a contact; the fields are those of the last detection")
	slot.Provide(s)
	all := platform.Shared[senders](slot)
	all.sensors = append(all.sensors, s)
	s.declareNames()
	s.declarePlots()
	s.findServices()
	s.check()
	s.checkEquation()
	reach := s.lawRange()
	if set.Range.Given() {
		reach = set.Range.Highest()
	}
	if s.hasEquation() {
		s.installEquation()
	}
	s.checkEarth(reach)
	s.checkTorus(reach)
	if slot.LooksAt(s.sight.groundReach(reach), set.Sees); !s.hasEquation() && !strings.Contains(strings.Join(slot.Setting("probability").Words(), ""), ".alt") {
		checkHeights(slot, set.Sees, reach)
	}
	slot.OnStart(func(p *platform.Platform) {
		state := s.state.Of(p)
		state.Range, state.Direction = reach, set.Direction.Of(p)
		if set.Range.Given() {
			state.Range = set.Range.Of(p)
		}
	})
	if s.Sector < 360 && s.Relative {
		s.keepFacing()
	}
	if s.declareFigures(); s.Follows() {
		s.installWatch(s.sight.groundReach(reach))
	} else {
		s.installScans()
	}
	s.followSettings()
	s.declareForks()
}

func (s *sensor) followSettings() {
	s.slot.Follow("range", s.Range, func(p *platform.Platform) {
		s.state.Of(p).Range = s.Range.Of(p)
		s.refresh(p)
	})
	s.slot.Follow("direction", s.Direction, func(p *platform.Platform) {
		s.state.Of(p).Direction = s.Direction.Of(p)
		s.refresh(p)
	})
}

// refresh makes a sensor without scans notice that its cover has changed.
func (s *sensor) refresh(p *platform.Platform) {
	if s.watch != nil {
		s.watch.Refresh(p)
	}
}

// rangeOf returns the range of one platform's sensor. That in the state may be from before a fork
// that has changed the setting.
func (s *sensor) rangeOf(state *sensorState) float64 {
	if !s.Range.Given() {
		return s.lawRange()
	}
	return builtin.Bounded(state.Range, s.Range)
}

func (s *sensor) findServices() {
	s.sight.horizon, s.sight.slant = s.Horizon, s.slot.World().Slant()
	switch {
	case s.Terrain && s.written("terrain"):
		s.sight.terrain, _ = platform.Need[platform.Terrain](s.slot, platform.TerrainRole, "")
	case s.Terrain:
		s.sight.terrain, _ = platform.Find[platform.Terrain](s.slot, platform.TerrainRole, "")
	}
	if s.Visibility {
		s.weather, _ = platform.Need[platform.Weather](s.slot, platform.WeatherRole, "")
	}
}

// reportLowAntenna refuses an antenna at altitude 0 if it can see none of its targets.
func (s *sensor) reportLowAntenna(areAllOnGround bool) {
	code := warning.UnusedInput
	if areAllOnGround {
		code = warning.Refused
	}
	s.slot.Setting("horizon").Warn(code,
		"set the height of the antenna above its platform, as in height: 20 m",
		"an antenna at altitude 0 sees nothing on the ground")
}

func isMover(s *platform.Slot) bool { return s.About().Role == platform.MoverRole }

func (s *sensor) written(setting string) bool { return s.slot.Setting(setting).Exists() }

// check reports settings that are missing, that need scans, or that would do nothing.
func (s *sensor) check() {
	switch {
	case s.written("law") && !s.written("sweep_width"):
		s.slot.Setting("law").Errorf("add one, as in sweep_width: 1 NM", "a law needs a sweep_width")
	case !s.written("law") && s.written("sweep_width"):
		s.slot.Setting("sweep_width").Errorf("add law: inverse-cube or law: definite-range", "a sweep_width needs a law")
	case !s.written("law") && !s.written("range") && !s.hasEquation():
		s.slot.Errorf("add one, as in range: 5 km, or a law with a sweep_width", "%s needs a range", s.slot)
	case s.Law == definiteRange && s.written("range"):
		s.slot.Setting("range").Errorf("remove one of the two", "the definite-range law already determines the range")
	case s.MinElevation > s.MaxElevation:
		s.slot.Setting("min_elevation").Errorf("swap the two", "it is above max_elevation")
	}
	const addScans = "add a period, as in every: 5 s"
	if s.Follows() {
		for _, c := range []struct {
			setting string
			scans   bool
		}{{"probability", s.written("probability")}, {"law", s.Law == inverseCube}, {"visibility", s.Visibility}} {
			if c.scans {
				s.slot.Setting(c.setting).Errorf(addScans, "with this setting, the times of entry and exit cannot be exact")
			}
		}
		if s.written("stretch") {
			s.slot.Setting("stretch").Key().Errorf(addScans+", or remove stretch", "the sensor has no period that could stretch")
		}
		if s.sight.terrain != nil {
			s.slot.Errorf(addScans+", or terrain: false", "with terrain, the times of entry and exit cannot be exact")
		}
	}
	if s.Horizon && s.TargetHeight == 0 && !s.written("height") && !slices.ContainsFunc(s.slot.Parts(""), isMover) {
		s.slot.MeetsOnGround(s.Sees, s.reportLowAntenna)
	}
	warnUnless(s.slot, !s.Follows(), addScans, "first", "lose_after")
	warnUnless(s.slot, s.Sector < 360, "add a sector, as in sector: 90 deg", "direction", "relative")
	warnUnless(s.slot, s.Law == inverseCube, "add law: inverse-cube", "sweep_speed")
	warnUnless(s.slot, s.Horizon || s.sight.terrain != nil, "add horizon: true", "height", "target_height")
}

// checkEarth refuses a long slant range that nothing keeps from passing through the earth.
func (s *sensor) checkEarth(reach float64) {
	if s.sight.slant && reach > 1e6 && !s.written("horizon") && !s.limitsElevation() {
		s.slot.Setting("horizon").Warn(warning.Refused,
			"add horizon: true or a min_elevation or, if that is meant, horizon: false", "%s sees through the earth", s.slot)
	}
}

func (s *sensor) declareNames() {
	type direction struct {
		Direction float64 `param:"direction" unit:"deg"`
	}
	platform.Attribute(s.slot, "range", "m", "its maximum detection range",
		func(p *platform.Platform) float64 { return s.rangeOf(s.state.Of(p)) })
	platform.Attribute(s.slot, "direction", "deg", "the direction of the sector's centre",
		func(p *platform.Platform) float64 { return s.state.Of(p).Direction })
	platform.Attribute(s.slot, "count", "", "the number of contacts",
		s.count)
	const contactsDoc = "its contacts, as last detected or, without scans, in their current state"
	const nearestDoc = "the nearest contact; if there is none, its id is nobody, its distance is inf, and the rest is unknown"
	if s.hasEquation() {
		s.contacts = platform.Attribute(s.slot, "contacts", "", contactsDoc, s.detections).OnDemand()
		s.nearest = platform.Attribute(s.slot, "nearest", "", nearestDoc, func(p *platform.Platform) detection { return s.withSNR(p, s.closest(p)) }).OnDemand()
	} else {
		s.contacts = platform.Attribute(s.slot, "contacts", "", contactsDoc, s.list).OnDemand()
		s.nearest = platform.Attribute(s.slot, "nearest", "", nearestDoc, s.closest).OnDemand()
	}
	s.contacts.Length(s.countLast)
	if s.Follows() {
		s.contacts.Follows(nil)
		s.nearest.Follows(func(p *platform.Platform) sim.Time {
			return p.NextNearer(s.motions(p), func() sim.EntityID { return s.closest(p).ID })
		})
	}
	platform.Function(s.slot, "holds", "", "whether a platform is one of its contacts",
		func(p *platform.Platform, a builtin.Whom) bool { return s.holds(p, a.ID) })
	s.slot.Later(func() { s.expectIfRead(s.slot, "count", "contacts", "nearest", "holds") })
	platform.Command(s.slot, "point", "points the centre of the sector in a direction", func(p *platform.Platform, a direction) {
		s.state.Of(p).Direction = a.Direction
		s.refresh(p)
	}).OnUse(func(u platform.Use) {
		if s.Sector == 360 {
			u.Errorf("add one, as in sector: 90 deg", "%s has no sector to point", s.slot)
		}
	})
}

func (s *sensor) Detected() platform.Signal[platform.Contact] { return s.detected.Signal }
func (s *sensor) Lost() platform.Signal[platform.Contact]     { return s.lost.Signal }
func (s *sensor) Follows() bool                               { return !s.written("every") }

// Found returns the signal of a sensor's new contacts. Only the built-in sensor has one. For any
// other sensor, it returns the signal of all detections.
func Found(s platform.Sensor) platform.Signal[platform.Contact] {
	if builtIn, ok := s.(*sensor); ok {
		return builtIn.found.Signal
	}
	return s.Detected()
}

// detect notes a detection, and raises its signals. For fresh, see keep.
func (s *sensor) detect(p *platform.Platform, state *sensorState, other *sim.Seen, fresh *[]keptContact) {
	at, held := state.find(other.ID)
	keeps := s.contacts.Used() || s.nearest.Used() || s.lost.Heard(p.Template()) || s.equation != nil
	if blurs := s.RangeError > 0 || s.BearingError > 0; keeps || blurs {
		c := p.Contact(other)
		if blurs {
			s.blur(p, &c)
		}
		if !held {
			s.found.raise(p, c, at)
		}
		if s.detected.raise(p, c, at); keeps {
			s.keep(p, state, &c, fresh)
		}
	} else {
		if !held {
			p.RaiseContact(s.found.Signal, other)
		}
		p.RaiseContact(s.detected.Signal, other)
	}
	if held {
		state.Held[at].Missed = 0
	} else {
		s.hold(p, state, at, other.ID)
	}
}

// blur adds the errors of measurement to a contact.
func (s *sensor) blur(p *platform.Platform, c *platform.Contact) {
	w, own := p.World(), p.Position()
	level := sim.Vec{X: own.X, Y: own.Y, Z: c.Position.Z}
	bearing := p.Rand().Normal(w.Bearing(level, c.Position), s.BearingError)
	if s.errsAlongSight() {
		slant, elevation := w.Sight(own, c.Position)
		c.Position = alongSight(w, own, bearing, elevation, s.measured(p, slant))
	} else {
		c.Position = w.Ahead(level, bearing, s.measured(p, w.Space().Distance(level, c.Position)))
	}
	c.Distance = w.Range(own, c.Position)
	if m := &c.Motion; m.Start < c.Time {
		// One that has stopped keeps no velocity, or it would seem to have moved on.
		m.Vel = w.Space().Velocity(*m, c.Time)
		m.Start = c.Time
		m.Stop = max(m.Stop, c.Time)
	}
	c.Motion.From = c.Position
}

// lose forgets the contacts that have been missed at least so many times.
func (s *sensor) lose(p *platform.Platform, state *sensorState, missed int) {
	var snr []float64 // those that stay, found apart so that other sensors pay nothing
	for i := 0; s.equation != nil && i < len(state.Held); i++ {
		if state.Held[i].Missed < missed {
			snr = append(snr, (*s.equation.snr.Of(p))[i])
		}
	}
	s.dropIndex(p, state)
	held := 0
	last := 0
	next := 0
	for i, h := range state.Held {
		kept := next < len(state.Last) && state.Last[next].ID == h.ID
		switch {
		case h.Missed < missed:
			state.Held[held] = h
			held++
			if kept {
				state.Last[last] = state.Last[next]
				last++
			}
		case kept:
			s.lost.raise(p, s.current(p, &state.Last[next]), i)
		case !s.lost.Heard(p.Template()): // but perhaps overheard
			s.lost.Raise(p, platform.Contact{ID: h.ID})
		}
		if kept {
			next++
		}
	}
	state.Held, state.Last = state.Held[:held], state.Last[:last]
	if s.equation != nil {
		*s.equation.snr.Of(p) = snr
	}
}

// current returns what the sensor knows of a contact: without scans, it follows it.
func (s *sensor) current(p *platform.Platform, kept *keptContact) platform.Contact {
	c := platform.Contact(*kept)
	if s.watch != nil {
		c.Time, c.Position = p.Now(), p.World().Space().Position(c.Motion, p.Now())
		c.Distance = p.World().Range(p.Position(), c.Position)
	}
	return c
}
