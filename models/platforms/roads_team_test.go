package platforms_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// writeGridCity writes a scenario that is large enough for several tasks in each step, and returns
// its path. Its positions lack units and one trip lacks a route, so that there are warnings.
func writeGridCity(t *testing.T) string {
	const side = 30
	nodes := []string{"name,x (m),y (m)", "trap,-200,0"}
	links := []string{"from,to,speed_limit (km/h),one_way", "0,trap,30,true"}
	trips := []string{"depart (s),from,to", "0,trap,5", "0,7,7"}
	for j := range side * side {
		nodes = append(nodes, fmt.Sprintf("%d,%d,%d", j, j%side*200, j/side*200))
		if j%side > 0 {
			links = append(links, fmt.Sprintf("%d,%d,50,false", j-1, j))
		}
		if j >= side {
			links = append(links, fmt.Sprintf("%d,%d,30,false", j-side, j))
		}
		trips = append(trips, fmt.Sprintf("%d,%d,465", j%60, j), fmt.Sprintf("%d,%d,%d", j%50, j, j/2))
	}
	dir := t.TempDir()
	for name, lines := range map[string][]string{
		"nodes.csv": nodes, "links.csv": links, "trips.csv": trips,
		"city.yaml": {
			"model: platforms",
			"end: 200 s",
			"services: {city: {is: roads, file: links.csv, nodes: nodes.csv, trips: trips.csv, interval: 1 min}}",
			"templates: {post: {parts: {move: {is: mover, speed: 1 m/s}}}}",
			"platforms: [{template: post, count: 700, at: {x: 1 m, y: 1 m}}]",
		},
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(strings.Join(lines, "\n")), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return filepath.Join(dir, "city.yaml")
}

// outputWith sets a scenario up and writes its results with a team. It returns the output by name.
func outputWith(t *testing.T, path string, team sim.Team) map[string][]byte {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	s, err := scenario.Load(path, scenario.Options{Models: []sim.Model{platforms.Model()}, Team: team})
	check(err)
	run := summary.Run{Scenario: s, Dir: t.TempDir(), Level: record.Statistical, Regions: 1, Workers: 1, Team: team}
	run.Recorder, err = record.New(s.Program, record.Options{Level: run.Level, CSV: true, Places: true, Dir: run.Dir})
	check(err)
	defer run.Recorder.Close()
	run.Outcome, err = node.Run(t.Context(), s.Program, node.Options{Regions: 1, Places: true, Sink: run.Recorder})
	check(err)
	check(run.Recorder.Complete(run.Outcome.Final(run.Recorder)))
	result, err := run.Write()
	check(err)
	output := map[string][]byte{
		"the summary": fmt.Appendln(nil, result.Digest, string(result.Results), result.Warnings, s.Notes, s.Hash),
	}
	for _, name := range []string{"city_links.geojson", "city_links.csv", "city_trips.csv", "city-roads.svg"} {
		output[name] = readFile(t, filepath.Join(run.Dir, name))
	}
	return output
}

// The members of a team set up the roads and write the results concurrently.
//
//simnode:race
func TestSetupAndResultsDoNotDependOnTheTeam(t *testing.T) {
	path := writeGridCity(t)
	want := outputWith(t, path, sim.Team{})
	var links struct {
		Features []struct{ Properties struct{ Link int } }
	}
	if err := json.Unmarshal(want["city_links.geojson"], &links); err != nil || len(links.Features) != 4*30*29+1 {
		t.Fatalf("got %d links in the GeoJSON and error %v, want %d links",
			len(links.Features), err, 4*30*29+1)
	}
	for i, f := range links.Features {
		if f.Properties.Link != i+1 {
			t.Fatalf("feature %d is link %d, want %d", i, f.Properties.Link, i+1)
		}
	}
	for _, team := range []sim.Team{{Workers: 3}, {Ledger: parallel.NewLedger(64)}} {
		for name, got := range outputWith(t, path, team) {
			if !bytes.Equal(got, want[name]) {
				t.Errorf("%s differs for a team of %d", name, team.Size())
			}
		}
	}
}

func TestPlannersCanOutnumberTheDefaultAndTheTrips(t *testing.T) {
	tier.Full(t)
	const links = "s,a,100,10,900 a,t,100,10,900 s,b,150,10,900 b,t,150,10,900"
	for _, planners := range []int{40, 128} {
		c := town(t, links, fmt.Sprint("trips: t.csv, iterations: 3, planners: ", planners), "",
			"t.csv", tripsHeader+steadyTrips("s", 100, 1))
		p := c.Load().Program
		others := func(kind uint16) bool { return p.Kinds[kind].Name != "city.planner" }
		if got := len(slices.DeleteFunc(p.EntityKind, others)); got != planners {
			t.Errorf("got %d planners, want %d", got, planners)
		}
		result := c.Run(1, 3)
		result.Expect("city.arrived", 100, 0)
		if result.Number("city.trip_time") >= result.Number("city.first_trip_time") {
			t.Errorf("%d planners have found no faster routes", planners)
		}
	}
}

func TestOnlyTrafficWithoutPlannersAndDriversExpectsNearbySends(t *testing.T) {
	const driver = "templates: {van: {parts: {drive: {is: driver, roads: city, speed: 9 m/s}}}}\n" +
		"platforms: [{template: van, at: {x: 0 m, y: 0 m}}]\n"
	for _, c := range []struct {
		settings, more string
		isNearby       bool
	}{
		{"trips: 5, iterations: 1", "", true},
		{"trips: 5, iterations: 2", "", false},
		{"trips: 5, until_gap: 0.1", "", false},
		{"trips: 5", driver, false},
	} {
		d := town(t, "s,t,120,10,1800 t,s,120,10,1800", c.settings, c.more).Load().Program.Declared()
		if got := d.NearbySends != nil; got != c.isNearby || d.Hub == nil {
			t.Errorf("%s %s: got nearby sends %t and the hub %v; want %t and a hub", c.settings, c.more, got, d.Hub, c.isNearby)
		}
	}
}
