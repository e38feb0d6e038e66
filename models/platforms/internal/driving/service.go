package driving

import (
	"io"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/models/platforms/internal/roads"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

type roadsSettings struct {
	File  scenario.Node `doc:"the roads: an OpenStreetMap file, a Shapefile or GeoJSON file of lines, a TNTP file, or a table of links"`
	Nodes scenario.Node `optional:"yes" doc:"the junctions, for a table of links or a TNTP file"`
	For   string        `default:"cars" enum:"cars,bicycles,walking" doc:"the mode of travel, which determines the usable ways of a map and their rules"`
	tntpSettings
	demandSettings
	Changes    scenario.Node `optional:"yes" doc:"a list of changes to links; each selects links by name, way, link, area or at, sets closed, lanes, capacity, speed or speed_limit, and can be limited in time with \"from\", \"until\", \"for\" or \"during\"; with \"known: false\", it surprises the drivers"`
	Flows      scenario.Node `optional:"yes" doc:"links whose vehicle counts are reported as results, by result name; links are selected as in changes"`
	Counts     scenario.Node `optional:"yes" doc:"a table of observed vehicle counts and their links, to compare with the simulated traffic"`
	Signals    scenario.Node `optional:"yes" doc:"a table of signal plans with the columns junction, from, cycle, green and start; or none, to ignore the map's traffic lights"`
	Cycle      sim.Duration  `default:"1 min" min:"10 s" max:"1 h" doc:"the cycle time of traffic lights that have no plan in that table"`
	Spacing    float64       `default:"7.5 m" unit:"m" min:"0.1 m" doc:"the length of lane that a vehicle occupies in a jam"`
	Patience   sim.Duration  `default:"10 s" min:"1 s" doc:"how long the first vehicle on a link waits for room before the run checks for a gridlock there"`
	Iterations int           `optional:"yes" min:"1" max:"200" doc:"how many times the demand is simulated, with routes based on the previous iteration's travel times; 1 keeps the routes of empty roads. With until_gap, the limit, which is then 50 by default"`
	UntilGap   float64       `param:"until_gap" optional:"yes" min:"0" max:"1" doc:"iterate until trips could save at most this fraction of their time by other routes; by default 0.02 if iterations is not set, and the scenario has no end, warm_up, templates or other services but terrain"`
	Statistics string        `optional:"yes" enum:"all,last" doc:"the iterations that the statistics of platforms cover; by default last with until_gap, and otherwise all"`
	Planners   int           `optional:"yes" min:"1" max:"512" doc:"with iterations, the number of entities that choose routes, and so of cores used for this; by default one per 2,000 trips, up to 32"`
	Period     sim.Duration  `optional:"yes" min:"1 min" max:"100 d" doc:"the duration of an iteration; by default the duration of the demand in whole hours, plus one hour"`
	Interval   sim.Duration  `default:"15 min" min:"1 s" max:"100 d" doc:"the interval over which the traffic on a link is counted"`
	Delays     string        `default:"queues" enum:"queues,functions" doc:"the source of delays: queues, or the links' travel-time functions at equilibrium"`
	Gap        float64       `default:"1e-8" min:"0" max:"1" doc:"with \"delays: functions\", the relative gap at which the equilibrium counts as reached"`
	TollCost   sim.Duration  `param:"toll_cost" default:"0 s" min:"0 s" doc:"with \"delays: functions\", the time equivalent of one unit of toll"`
	LengthCost float64       `param:"length_cost" default:"0 s/m" unit:"s/m" min:"0 s/m" doc:"with \"delays: functions\", the cost per unit of length, in addition to the travel time"`
	Terrain    string        `optional:"yes" doc:"the terrain on which the roads lie, if there are several"`
}

func RoadsService() platform.Part {
	return platform.DefineService(platform.About{
		Name: "roads", Author: builtin.Author, Version: 1,
		Summary: "a road network with queueing traffic",
		Doc: "A vehicle needs the free-flow time to cross a link. A link lets vehicles leave at the rate of its capacity, " +
			"and holds as many vehicles as fit in its lanes. Jams spill back, and links that compete for room share it in " +
			"proportion to their capacities. A driver part that uses this service as its roads queues with the traffic.\n\n" +
			"The service's results are trips, arrived, under_way, without_route, not_started, postponed, trip_time, " +
			"trip_time_median, trip_time_p90, trip_time_p95, distance, gridlocks, gap and last_gap. " +
			"Iterations add first_trip_time and abandoned, until_gap adds iterations, " +
			"each entry under flows adds a result, and the counts setting adds geh and " +
			"geh_below_5.",
		Example: "{is: roads, file: town.osm.pbf, trips: 20000}",
	}, installRoads)
}

func installRoads(slot *platform.Slot, set *roadsSettings) {
	w := slot.World()
	maps := platform.Shared[roadMaps](slot)
	if maps.services == nil {
		maps.services = map[string]*roadMap{}
	}
	// Register the service first, so that an error below does not cause further errors about an
	// unknown name or a scenario without platforms.
	maps.services[slot.Name()] = nil
	var add func()
	slot.Populate(func() { add() })
	if w.Space().Spec().Kind == sim.Torus {
		slot.Errorf("use a plane or the earth", "roads do not wrap around a torus")
		return
	}
	if !set.File.Exists() || set.Interval == 0 || set.Sample == 0 {
		return
	}
	if set.Delays == "functions" && !w.UseDelayFunctions(set.File) {
		return
	}
	net, ok := w.ReadStreetsIn(set.units(), set.File, set.Nodes, set.For)
	if !ok {
		return
	}
	net = streets.Whole(net)
	terrain, _ := platform.Find[platform.Terrain](slot, platform.TerrainRole, "terrain")
	freeTime := func(link int) float64 { return net.Links[link].FreeTime }
	m := newStreetMap(slot, set.File, net, freeTime, terrain)
	if m == nil {
		return
	}
	reader := newDemandReader(slot, m, &set.demandSettings)
	links := newLinkChooser(w, m)
	changes := readChanges(slot, set, links)
	survey := readSurvey(slot, set, links)
	set.Interval = survey.fitInterval(set.Interval)
	traffic := newTraffic(slot, set, reader, changes)
	if traffic == nil {
		return
	}
	for e, link := range m.streets.linkOf {
		m.limits[e] = max(net.Links[link].Length, atNode) / traffic.DrivingTime(int(link))
	}
	m.streets.traffic = traffic
	m.streets.Streets = traffic.Network // with the scenario's changes
	maps.services[slot.Name()] = m
	slot.Delays(roads.Reaction)
	if traffic.Iterations == 1 {
		slot.SendsWithin(traffic.Reach(w.Space()))
	} else {
		slot.SendsAnywhere() // planners send to all junctions
	}
	results := traffic.Results()
	counts := roads.Counts{Traffic: traffic, List: survey.simulated(&reader.demand, set.Interval)}
	if set.Counts.Exists() {
		results = append(results, counts.Results()...)
	}
	for _, r := range results {
		slot.Result(r.Name, r.Unit, r.Of)
	}
	slot.Titles(roadTitles()...)
	// A trip is observed at its arrival, so only short trips would be early, and only long ones late.
	slot.LeaveUnplotted("trip_time")
	flows := addFlows(slot, set, links, traffic)
	slot.Margins(func(f *sim.Final) map[string]sim.Margin { return traffic.Margins(f, flows, &counts) })
	add = func() {
		traffic.Add(slot.Builder(), w.Lookahead())
		traffic.Draw(m.net, m.streets.linkOf)
		traffic.MapFlows(m.net, changes)
		if set.Counts.Exists() {
			slot.Builder().File(traffic.FileName("_counts.csv"), func(f *sim.Final, w io.Writer) error {
				return writeCounts(w, &counts, f)
			})
		}
	}
}

// newTraffic returns the traffic of a service, or nil if it has reported an error.
func newTraffic(
	slot *platform.Slot, set *roadsSettings, reader *demandReader, changes []roads.Change,
) *roads.Traffic {
	net, timed := roads.Apply(reader.roads.streets.Streets, changes)
	o := roads.Options{
		Name:     slot.Name(),
		Network:  net,
		Changes:  timed,
		Spacing:  set.Spacing,
		Patience: set.Patience,
		Interval: set.Interval,
		Planners: set.Planners,
		Team:     slot.World().Team(),
	}
	demand := reader.read()
	if demand == nil {
		return nil
	}
	o.Labels = reader.labels
	o = o.Sampled(set.Sample)
	var assigned *roads.Assignment
	lastTrip := sim.Hour
	if set.Delays == "functions" {
		assigned = assign(slot, set, o.Network, demand)
		if assigned == nil {
			return nil
		}
		lastTrip = sim.Hour.Mul(int64(min(assigned.Longest/3600, 2400)) + 1)
	} else {
		warnOfUnused(slot, "delays come from queues", "gap", "toll_cost", "length_cost")
		o.Signals = readSignals(slot, set, reader)
	}
	o.Period = set.Period
	if o.Period == 0 {
		o.Period = sim.Hour.Mul(int64(demand.Hours())).Add(lastTrip)
	}
	set.planIterations(slot, &o, demand.Trips)
	if assigned != nil {
		o.Iterations = 1
	}
	if !fitToRun(slot, &o, demand) {
		return nil
	}
	if len(demand.Trips) > 0 {
		checkWarmUp(slot, &o)
	}
	warnOfLateChanges(slot, timed, o.Period)
	if o.Iterations == 1 {
		warnOfUnused(slot, "there is only one iteration", "planners")
	}
	traffic := roads.New(o, demand.Trips, assigned)
	if trip, found := traffic.WithoutRoute(); found {
		at, help := set.File, "connect them, or check the directions of the links"
		if slices.ContainsFunc(net.Links, func(l streets.Link) bool { return l.Closed }) {
			at, help = set.Changes.Key(), "the only route may use the closed links"
		}
		at.Warn(warning.Unreachable,
			help, "no route leads from junction %s to %s, so such trips do not start",
			net.Junctions[trip.From].Name, net.Junctions[trip.To].Name)
	}
	return traffic
}

func assign(
	slot *platform.Slot, set *roadsSettings, net *geo.Streets, demand *roads.Demand,
) *roads.Assignment {
	warnOfUnused(slot, "delays come from functions", "signals", "cycle", "spacing", "patience",
		"iterations", "until_gap")
	assigned, err := roads.Assign(net, demand, func(l *streets.Link) float64 {
		if l.Closed {
			return math.Inf(1)
		}
		return fp.Unfused(l.Toll*set.TollCost.Seconds()) + fp.Unfused(l.Length*set.LengthCost)
	}, set.Gap)
	if err != nil {
		slot.Setting("delays").Errorf("start the trips at fewer junctions, or use queues",
			"the equilibrium would take too long: %v", err)
		return nil
	}
	slot.Note("the equilibrium has a gap of %.2g after %d rounds", assigned.Gap, assigned.Rounds)
	if assigned.Unmet {
		slot.Setting("delays").Warn(warning.NoEquilibrium, "allow a larger gap",
			"the equilibrium still has a gap of %.2g after %d rounds", assigned.Gap, assigned.Rounds)
	}
	return assigned
}
