package airspace

import (
	"fmt"
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// Params are the parameters of the model.
type Params struct {
	Traffic        float64      `param:"traffic" default:"1" above:"0" max:"1000" fork:"yes" doc:"scale factor of every departure rate"`
	Radars         int          `param:"radars" default:"40" min:"0" doc:"number of radars, placed at the busiest airports; ties are broken by code"`
	Profile        string       `param:"profile" default:"hourly" enum:"flat,hourly" fork:"yes" doc:"flat: departures at an even rate; hourly: shaped by the local solar hour at the origin, with the same daily total"`
	Airports       []Airport    `param:"airports" table:"yes" default:"data/us-air/airports.csv" doc:"airports with their coordinates"`
	Flights        []Pair       `param:"flights" table:"yes" default:"data/us-air/flights-airport.csv" doc:"flights per year for each airport pair"`
	YearDays       float64      `param:"year_days" default:"366" above:"0" max:"366" fork:"yes" doc:"number of days covered by the flights table; 2008 had 366"`
	Speed          float64      `param:"speed" default:"230 m/s" unit:"m/s" min:"1 m/s" max:"1000 m/s" fork:"no" doc:"ground speed of every aircraft"`
	RadarRange     float64      `param:"radar_range" default:"250 km" unit:"m" above:"0 m" max:"5000 km" needs:"radars" fork:"yes" doc:"ground range of a radar; altitude is ignored"`
	RadarPeriod    sim.Duration `param:"radar_period" default:"12 s" min:"100 ms" needs:"radars" doc:"time between two scans of a radar"`
	LookPeriod     sim.Duration `param:"look_period" default:"10 s" min:"100 ms" doc:"time between an aircraft's separation checks"`
	Separation     float64      `param:"separation" default:"5 NM" unit:"m" above:"0 m" max:"1000 km" fork:"yes" doc:"two aircraft closer than this, and closer than vertical_separation, have lost separation"`
	Vertical       float64      `param:"vertical_separation" default:"1000 ft" unit:"m" min:"0 m" max:"20 km" fork:"yes" doc:"minimum altitude difference that separates two aircraft at any distance"`
	TerminalRadius float64      `param:"terminal_radius" default:"40 NM" unit:"m" min:"0 m" max:"1000 km" doc:"within this distance of its origin or destination an aircraft is separated by approach control and is not checked"`
	Lookahead      sim.Duration `param:"lookahead" default:"10 s" min:"0 s" max:"1 h" doc:"delay after departure until an aircraft is visible to others; also how far one region may run ahead of another"`
	Start          string       `param:"start" default:"steady" enum:"steady,empty" doc:"steady: begin with the aircraft that departed before time 0 and are still airborne; empty: begin with none"`
	UTCStart       sim.Duration `param:"utc_start" time:"of-day" default:"5 h" min:"0 s" max:"24 h" needs:"profile=hourly" doc:"time of day, UTC, at simulated time 0; 5 h is midnight in the east of the US"`
	RecordHits     bool         `param:"record_detections" default:"false" needs:"radars" doc:"write a row for every detection: 10 million rows per day at the defaults"`
}

// Model returns the model.
func Model() sim.Model {
	return sim.Define(sim.Model{
		Name:    "airspace",
		Summary: "air traffic between airports: flights, radars, losses of separation",
		Doc: "Departures for each airport pair are a Poisson process whose rate comes from the flights table, optionally shaped by an hourly profile. " +
			"Aircraft fly great circles at a flight level chosen by direction. Radars at the busiest airports scan periodically; " +
			"aircraft check for others within the separation minimum.",
		Source: "Flights of 2008 by pair of airports: US Bureau of Transportation Statistics, in vega-datasets 3.2.1. " +
			"Levels: semicircular rule of ICAO Annex 2, appendix 3, with RVSM. Separation minima: ICAO Doc 4444. Hourly profile: an assumption.",
		Check: "Flights per day and mean airborne (Little's law) within their confidence intervals; " +
			"detections and conflicts equal a brute-force oracle record for record.",
		Limits:  fmt.Sprintf("At most %d aircraft airborne on average, and %d departures per day.", maxAirborne, maxDepartures),
		Titles:  resultTitles(),
		Version: 1,

		Corrections: compat.Counted("airspace"),
	}, setup)
}

// speedMargin is how far the declared speed is above the aircraft's, for the rounding of positions.
const speedMargin = 1.001

// routeState is the state of a route: the source of its departures.
type routeState struct {
	Route int32
	// Departures counts the departures so far.
	Departures uint32
}

// radarState is the state of a radar.
type radarState struct {
	Airport int32
	// Detections counts the detections so far.
	Detections int64
}

// airspace is what the handlers share: everything in it is fixed by the end of setup.
type airspace struct {
	p     *Params
	net   *network
	prof  profile
	space *spatial.Space
	radar []int32 // airports with a radar, busiest first
	// verticalMM is the vertical separation in millimetres, so that levels are compared as
	// integers.
	verticalMM int64

	routeKind    sim.Kind[routeState]
	aircraftKind sim.Kind[flight]
	radarKind    sim.Kind[radarState]
	public       sim.Public[flight]
	level        sim.PublicField

	depart sim.Event[sim.None]
	look   sim.Event[sim.None]
	arrive sim.Event[sim.None]
	scan   sim.Event[sim.None]

	departures, arrivals, detections sim.Counter
	airborne                         sim.Gauge
	flightTime                       sim.Sample
	flightRows                       sim.Table[FlightRow]
	conflictRows                     sim.Table[ConflictRow]
	detectionRows                    sim.Table[DetectionRow]

	atStart int
}

func setup(b *sim.Builder, p *Params) error {
	_, err := newAirspace(b, p)
	return err
}

func newAirspace(b *sim.Builder, p *Params) (*airspace, error) {
	m := &airspace{p: p, prof: newProfile(p.Profile == "hourly"), verticalMM: int64(math.Round(p.Vertical * 1000))}
	airports, err := newAirportSet(p)
	if err != nil {
		return nil, err
	}
	b.SetEnd(sim.Time(sim.Day))
	b.SetSpace(sim.Space{Kind: sim.Earth, Dims: 3, Bounds: airports.bounds()})
	if b.Space().Kind != sim.Earth {
		return nil, sim.BadParam("space.kind", "the airspace model flies on the earth: omit space, or set kind to earth")
	}
	if m.space, err = spatial.New(b.Space()); err != nil {
		return nil, err
	}
	if m.net, err = newNetwork(m.space, airports, p, m.prof.peak); err != nil {
		return nil, err
	}
	if m.radar, err = airports.busiest(p.Radars); err != nil {
		return nil, err
	}
	b.AllowSpeculation()
	b.SetLimits(sim.Limits{
		Lookahead: p.Lookahead,
		Range:     math.Max(p.RadarRange, p.Separation),
		Speed:     p.Speed * speedMargin,
		// Entities send nothing to one another. They only see what is in range.
		LocalSends: true,
	})
	m.declare(b)
	m.populate(b)
	m.draw(b)
	m.fitView(b)
	return m, nil
}

func (m *airspace) declare(b *sim.Builder) {
	m.depart = sim.DefineEvent[sim.None](b, "depart", sim.Planned)
	m.look = sim.DefineEvent[sim.None](b, "look", sim.State)
	m.arrive = sim.DefineEvent[sim.None](b, "arrive", sim.Planned)
	m.scan = sim.DefineEvent[sim.None](b, "scan", sim.State)
	m.public = sim.DefinePublic[flight](b)
	m.level = m.public.Field(b, "Level")

	m.routeKind = sim.DefineKind[routeState](b, "route", "an airport pair that generates departures")
	m.aircraftKind = sim.DefineKind[flight](b, "aircraft", "a flight in the air")
	m.radarKind = sim.DefineKind[radarState](b, "radar", "a radar at an airport")
	sim.OnStart(m.routeKind, func(c *sim.Context, s *routeState) { m.scheduleDeparture(c, s) })
	sim.OnFork(m.routeKind, func(c *sim.Context, s *routeState) {
		m.depart.Withdraw(c)
		m.scheduleDeparture(c, s)
	})
	sim.Handle(m.routeKind, m.depart, m.handleDepart)
	sim.OnStart(m.aircraftKind, m.takeOff)
	sim.Handle(m.aircraftKind, m.look, m.handleLook)
	sim.Handle(m.aircraftKind, m.arrive, m.handleArrive)
	sim.Handle(m.radarKind, m.scan, m.handleScan)
	m.aircraftKind.SetWatching(m.look)
	m.radarKind.SetWatching(m.scan)

	m.departures = sim.DefineCounter(b, "departures", "flights", "flights that departed")
	m.arrivals = sim.DefineCounter(b, "arrivals", "flights", "flights that arrived")
	m.detections = sim.DefineCounter(b, "detected", "detections", "aircraft seen by radars, counted once per scan and radar")
	m.flightTime = sim.DefineSample(b, "flight_time", "s", "time in the air of the flights that departed")
	m.flightRows = sim.DefineTable[FlightRow](b, "flights", "flights, written at departure or at time 0")
	m.conflictRows = sim.DefineTable[ConflictRow](b, "conflicts", "losses of separation, written when first seen by the aircraft with the smaller id")
	if m.p.RecordHits {
		m.detectionRows = sim.DefineTable[DetectionRow](b, "detections", "detections, written at each scan by the radar")
	}
	b.SetFinalKinds(m.radarKind.Set())
	b.Results(m.results)
	b.Pictures(m.pictures)
}

// populate adds routes, radars and the aircraft that are in the air at time 0.
func (m *airspace) populate(b *sim.Builder) {
	routeShare := 1.0
	if m.p.Start == "steady" {
		routeShare = steadyRouteShare
	}
	for i := range m.net.routes {
		r := &m.net.routes[i]
		id := sim.Add(m.routeKind, m.net.place(r.origin), routeState{Route: int32(i)})
		b.SetWeight(id, routeShare*r.perSecond*r.flightTime.Seconds())
	}
	for i, a := range m.radar {
		id := sim.Add(m.radarKind, m.net.place(a), radarState{Airport: a})
		b.SetWeight(id, radarWeight)
		m.scan.Init(b, id, sim.Time(m.p.RadarPeriod.Mul(int64(i))/sim.Duration(len(m.radar))), sim.None{})
	}
	if m.p.Start == "steady" {
		for i := range m.net.routes {
			m.addFlying(b, int32(i))
		}
	}
	m.airborne = sim.DefineGauge(b, "airborne", "aircraft", "aircraft in the air", float64(m.atStart))
}

// These are the weights for the initial partition into regions, in which an airborne aircraft
// weighs 1.
const (
	// A radar's scan sees a hundred aircraft, where an aircraft's look sees one or two.
	radarWeight = 8
	// A route weighs its mean number of airborne aircraft, but lies at its airport. If the run starts
	// with aircraft in the air, those show better where the work is, and a route keeps only this share.
	steadyRouteShare = 0.1
)

// addFlying adds the aircraft of route i that departed before time 0 and have not arrived. They
// come from the same Poisson process, started one flight time earlier.
func (m *airspace) addFlying(b *sim.Builder, i int32) {
	r := &m.net.routes[i]
	rng := b.Stream("airborne " + m.net.name(r))
	t := sim.Time(-r.flightTime)
	for {
		if t = m.nextDeparture(r, t, rng); t >= 0 {
			return
		}
		f := flight{Depart: t, Route: i}
		sim.Add(m.aircraftKind, m.space.Position(m.motion(f), 0), f)
		m.atStart++
	}
}

// nextDeparture draws the first departure of r after t: a Poisson process at the rate of the
// profile's peak, thinned to the profile (P. Lewis, G. Shedler, "Simulation of nonhomogeneous
// Poisson processes by thinning", 1979).
func (m *airspace) nextDeparture(r *route, t sim.Time, rng *sim.Rand) sim.Time {
	for {
		t = t.Add(rng.ExpDuration(r.peakGap))
		if t == sim.Never || rng.Bernoulli(m.prof.share(m.localSeconds(r, t))) {
			return t
		}
	}
}

// localSeconds returns the local solar time at the origin of r, in seconds, not reduced to one day.
func (m *airspace) localSeconds(r *route, t sim.Time) float64 {
	return t.Seconds() + m.solarOffset(r)
}

// solarOffset is the local solar time at the origin of r at simulated time 0: four minutes a
// degree.
func (m *airspace) solarOffset(r *route) float64 {
	return m.p.UTCStart.Seconds() + fp.Unfused(m.net.place(r.origin).X*240)
}
