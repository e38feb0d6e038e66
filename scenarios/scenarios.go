// Package scenarios embeds the example scenarios, with their tables and patterns.
package scenarios

import (
	"embed"
	"io/fs"
	"slices"
)

//go:embed *.yaml data
var files embed.FS

// Files returns the files of all examples, under the names that the scenarios use.
func Files() fs.FS { return files }

// Example describes an embedded scenario.
type Example struct {
	Name, Model, Summary string
	// Data lists the scenario's data files. The scenario itself is Name.yaml.
	Data []string
}

// All returns the examples in order of name.
func All() []Example {
	return []Example{
		{"airspace-us", "airspace", "a day of US air traffic, from real tables of airports and flights",
			[]string{"data/us-air/airports.csv", "data/us-air/flights-airport.csv", "data/us-air/README.md"}},
		{"boids", "boids", "400 birds that form flocks, step by step", nil},
		{"cartpole", "cartpole", "a pole on a cart, for an external controller to keep upright", nil},
		{"city", "platforms", "morning congestion in central Helsinki, from OpenStreetMap data, without Go",
			[]string{"data/city/helsinki.osm.pbf", "data/city/zones.csv", "data/city/trips.csv",
				"data/city/signals.csv", "data/city/README.md"}},
		{"crowd", "crowd", "groups of people who drift across a square: uneven load that moves", nil},
		{"dispatch", "platforms", "ambulances that are dispatched to calls and wait at a hospital, without Go", nil},
		{"emergency", "platforms", "an emergency department with shifts, priorities and patients who leave, without Go", nil},
		{"epidemic-town", "epidemic", "one case in a town of 50, who infects nobody in a third of the runs", nil},
		{"epidemic-world", "epidemic", "an epidemic that travels between the world's 500 largest cities",
			[]string{"data/world-cities/cities.csv", "data/world-cities/README.md"}},
		{"exercise", "platforms", "a coastal radar and two sides, for other simulators to join by HLA or DIS", nil},
		{"grid-chain", "platforms", "the fault chain of grid-fault, assembled from parts and rules without Go", nil},
		{"grid-fault", "grid", "a line fault that opens a breaker, splits a power grid and sheds load",
			[]string{"data/grid-fault/units.csv", "data/grid-fault/buses.csv", "data/grid-fault/lines.csv", "data/grid-fault/faults.csv"}},
		{"grid-rbts2", "grid", "a century of the distribution network RBTS Bus 2, with a SAIDI of 3.61 h on average",
			[]string{"data/rbts2/buses.csv", "data/rbts2/lines.csv", "data/rbts2/plans.csv",
				"data/rbts2/network.xlsx", "data/rbts2/workbook.yaml", "data/rbts2/README.md"}},
		{"grid-rts79", "grid", "a year of the IEEE Reliability Test System, short of power for 9.394 h on average",
			[]string{"data/rts79/units.csv", "data/rts79/load.csv", "data/rts79/README.md"}},
		{"harbour", "platforms", "shore radars that track recorded vessels and report to a traffic centre, without Go",
			[]string{"data/harbour/ais.csv", "data/harbour/README.md"}},
		{"harbour-live", "platforms", "vessels that follow live reports, and continue by dead reckoning for a forecast, without Go",
			nil},
		{"harbour-surge", "platforms", "a live exercise that stretches its scans to hold its pace through a surge of boats, without Go",
			nil},
		{"ising", "ising", "spins that flip one at a time, with a magnetisation of 0.9113", nil},
		{"job-shop", "platforms", "jobs that queue at five groups of machines, each written as a process, without Go", nil},
		{"lanchester", "platforms", "two forces that meet and fight, as aggregates or as single units", nil},
		{"life-r-pentomino", "life", "the r-pentomino in the Game of Life, until it settles", []string{"data/r-pentomino.rle"}},
		{"phold", "phold", "the standard benchmark of parallel discrete-event simulation", nil},
		{"pursuit", "platforms", "a pursuer and an evader, for external controllers to steer, without Go", nil},
		{"queue-mm1", "queue", "one server at load 0.8, with 4 customers in the system on average", nil},
		{"queue-network", "queue", "a repair shop as a network of four queueing stations",
			[]string{"data/queue-network/stations.csv", "data/queue-network/routes.csv"}},
		{"radar", "platforms", "a radar, a tracker and a passive receiver against a raid with a jammer, without Go", nil},
		{"rescue", "platforms", "a lifeboat and its drones that search the sea for rafts, without Go", nil},
		{"schelling", "schelling", "a town whose two groups of people move apart", nil},
		{"survey", "platforms", "drones that survey a valley and relay their reports over a ridge, without Go",
			[]string{"data/survey/ridge.asc", "data/survey/README.md"}},
		{"traffic", "traffic", "cars on a ring road, with a flow of 0.25 vehicles per second", nil},
		{"traffic-town", "traffic", "cars that take the fastest routes through a small town",
			[]string{"data/traffic-town/junctions.csv", "data/traffic-town/roads.csv"}},
		{"vicsek", "vicsek", "a swarm of 10,000 birds that align with their neighbours", nil},
		{"wildfire", "wildfire", "a fire that crosses a forest, as a stencil on a field", nil},
		{"wolf-sheep", "wolf-sheep", "wolves, sheep and grass on a grid", nil},
	}
}

// Find returns the example of that name.
func Find(name string) (Example, bool) {
	all := All()
	if i := slices.IndexFunc(all, func(e Example) bool { return e.Name == name }); i >= 0 {
		return all[i], true
	}
	return Example{}, false
}
