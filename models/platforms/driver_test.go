package platforms_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
)

// block is a square of 1 km whose south side is one-way to the east and limited to 5 m/s. A road
// apart from it lies in the far north.
const block = `{"type": "FeatureCollection", "features": [
{"type": "Feature", "properties": {"oneway": "yes", "maxspeed": "18"}, "geometry": {"type": "LineString", "coordinates": [[0,0],[1000,0]]}},
{"type": "Feature", "geometry": {"type": "LineString", "coordinates": [[1000,0],[1000,1000],[0,1000],[0,0]]}},
{"type": "Feature", "geometry": {"type": "LineString", "coordinates": [[0,9000],[1000,9000]]}}]}`

func roadTrip(t *testing.T, settings, from, to, rules string) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), `
end: 1 h
places: {goal: `+to+`, back: [100 m, 0 m]}
templates:
  van:
    parts: {move: {is: driver, roads: block.geojson, speed: 20 m/s`+settings+`}}
    rules:
      - {on: start, do: move.go(goal)}
      - {on: move.arrived, if: move.idle, do: "observe(arrival, now); observe(miss, distance(it.position))"}
      `+rules+`
platforms: [{template: van, at: `+from+`}]
`, "block.geojson", block)
}

func TestADriverKeepsToRoadsAndTheirRules(t *testing.T) {
	for name, c := range map[string]struct {
		settings, from, to, rules string
		seconds                   float64
	}{
		"the fastest way goes round":    {"", "[0 m, 0 m]", "[1 km, 0 m]", "", 150},
		"the shortest way is slower":    {", path: shortest", "[0 m, 0 m]", "[1 km, 0 m]", "", 200},
		"within an edge":                {"", "[100 m, 0 m]", "[300 m, 0 m]", "", 40},
		"against a one-way road":        {"", "[300 m, 0 m]", "[100 m, 0 m]", "", 140 + 150 + 20},
		"from and to beside the roads":  {"", "[-40 m, 500 m]", "[500 m, 1060 m]", "", 2 + 50 + 3},
		"to where it is":                {"", "[0 m, 500 m]", "[0 m, 500 m]", "", 0},
		"no turning on a one-way road":  {"", "[100 m, 0 m]", "[900 m, 0 m]", "- {at: 40 s, do: move.go(back)}", 40 + 310},
		"it waits while it has failed":  {"", "[100 m, 0 m]", "[300 m, 0 m]", "- {at: 10 s, do: move.fail()}\n      - {at: 70 s, do: move.repair()}", 100},
		"it stays where it was stopped": {"", "[100 m, 0 m]", "[300 m, 0 m]", "- {at: 10 s, do: move.stop()}\n      - {at: 90 s, do: move.go(goal)}", 120},
	} {
		t.Run(name, func(t *testing.T) {
			r := roadTrip(t, c.settings, c.from, c.to, c.rules).Run()
			r.Expect("arrival.count", 1, 0)
			r.Expect("arrival.max", c.seconds, 1e-7)
			r.Expect("miss.max", 0, 0)
		})
	}
}

func TestADriverWithoutAWaySaysSo(t *testing.T) {
	c := roadTrip(t, "", "[0 m, 0 m]", "[0 m, 9 km]", "")
	got := strings.Join(c.Load().Warnings, "\n")
	if !strings.Contains(got, "there is no route from {x: 0 m, y: 0 m} to {x: 0 m, y: 9000 m}") {
		t.Errorf("warnings: %s", got)
	}
	if _, err := c.Try(node.Options{Regions: 1, Workers: 1}); err == nil || !strings.Contains(err.Error(), `add a rule "on: move.no_way"`) {
		t.Error(err)
	}
	roadTrip(t, "", "[0 m, 0 m]", "[0 m, 9 km]", `- {on: move.no_way, do: "observe(lost, it.position.y)"}`).Run().Expect("lost.max", 9000, 0)
}

// The lengths are unrelated to the distances, so some edges are driven faster on the map.
func TestTripsOnTablesOfRoadsEqualBruteForce(t *testing.T) {
	const n = 12
	r := rand.New(rand.NewPCG(7, 8))
	nodes, edges, vans := "name,lat,lon\n", "from,to,length (m),one_way,maxspeed (m/s)\n", "lat,lon,goal\n"
	var places, at []string
	var seconds [n][n]float64
	for i := range n {
		lat, lon := 47+r.Float64()/50, math.Remainder(179.99+r.Float64()/50, 360)
		at = append(at, fmt.Sprint(lat, ",", lon))
		nodes, places = nodes+fmt.Sprintf("n%d,%s\n", i, at[i]), append(places, fmt.Sprintf("n%d: {lat: %v deg, lon: %v deg}", i, lat, lon))
		for k := range n {
			seconds[i][k] = 1e9 * float64(min((i-k)*(i-k), 1))
		}
	}
	for e := range 3 * n {
		from, length, limit, oneWay := e%n, 500+r.IntN(2000), 5+r.IntN(30), r.IntN(2) == 0
		to := (from + 1 + min(e/n, 1)*r.IntN(n-1)) % n
		edges += fmt.Sprintf("n%d,n%d,%d,%t,%d\n", from, to, length, oneWay, limit)
		d := float64(length) / float64(min(limit, 20))
		if seconds[from][to] = min(seconds[from][to], d); !oneWay {
			seconds[to][from] = min(seconds[to][from], d)
		}
	}
	sum := 0.0
	for step := range n * n * n {
		via, i, k := step/n/n, step/n%n, step%n
		if seconds[i][k] = min(seconds[i][k], seconds[i][via]+seconds[via][k]); via == n-1 {
			sum, vans = sum+seconds[i][k], vans+fmt.Sprintf("%s,n%d\n", at[i], k)
		}
	}
	result := platformtest.New(t, platforms.Model(), `
end: 1 h
space: {kind: earth}
places: {`+strings.Join(places, ", ")+`}
templates:
  van:
    vars: {goal: n0}
    parts: {move: {is: driver, roads: edges.csv, nodes: nodes.csv, speed: 20 m/s}}
    rules: [{on: start, do: move.go(goal)}, {on: move.arrived, do: "observe(arrival, now)"}]
platforms: [{template: van, table: vans.csv}]
`, "nodes.csv", nodes, "edges.csv", edges, "vans.csv", vans).Run(4)
	result.Expect("arrival.count", n*n, 0)
	result.Expect("arrival.mean", sum/(n*n), 1e-6)
}

func TestRoadsLieOnTheTerrain(t *testing.T) {
	for space, file := range map[string][5]string{
		"":                     {"[[0,0],[1000,0],[2000,0]]", "1000", "[0 m, 0 m]", "[1 km, 0 m]", "z"},
		"space: {kind: earth}": {"[[0,0],[0.01,0],[0.02,0]]", "0.01", "{lat: 0 deg, lon: 0.001 deg}", "{lat: 0 deg, lon: 0.01 deg}", "alt"},
	} {
		platformtest.New(t, platforms.Model(), "end: 1 h\n"+space+`
services: {ground: {is: grid, file: ridge.asc}}
places: {top: `+file[3]+`}
templates:
  van:
    parts: {move: {is: driver, roads: road.json, speed: 20 m/s}}
    rules: [{on: start, do: move.go(top)}, {on: move.arrived, do: "observe(height, position.`+file[4]+`)"}]
platforms: [{template: van, at: `+file[2]+`}]
`, "ridge.asc", strings.Replace(ridge, "1000", file[1], 1), "road.json", `{"type": "LineString", "coordinates": `+file[0]+`}`).Run().Expect("height.max", 100, 1e-9)
	}
}

func streetTrip(t *testing.T, nodes, links, rules string) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), `
end: 2 h
templates:
  van:
    parts: {move: {is: driver, roads: links.csv, nodes: nodes.csv, speed: 20 m/s}}
    rules:
      - {on: start, do: "move.go(point(9 km, 0 km))"}
      - {on: move.arrived, do: "observe(driven, move.travelled); observe(arrival, now)"}
      `+rules+`
platforms: [{template: van, at: [10 km, 0 km]}]
`, "nodes.csv", nodes, "links.csv", links)
}

const streetEnds = "osmid,x (m),y (m)\na,0,0\nb,10000,0\nm,5000,0\n"

func TestADriverUsesEitherSideOfAStreetOfOneWayLinks(t *testing.T) {
	for _, rows := range []string{"a,b,true\nb,a,true", "b,a,true\na,b,true", "a,b,true\nb,m,true\nm,a,true", "a,b,false\nb,a,false"} {
		links := "from,to,one_way\n" + rows
		streetTrip(t, streetEnds, links, "").Run().Expect("driven.max", 1000, 1e-6)
		streetTrip(t, streetEnds, links, `- {at: 100 s, do: "move.go(point(9.5 km, 0 km))"}`).Run().Expect("driven.max", 1500, 1e-6)
	}
}

func TestMaxspeedInATableIsThatOfOpenStreetMap(t *testing.T) {
	c := streetTrip(t, streetEnds, "u,v,oneway,maxspeed\nm,b,False,36\na,m,False,\"['30', '40']\"", "")
	c.Run().Expect("arrival.max", 100, 1e-6)
	if got := strings.Join(c.Load().Warnings, "\n"); !strings.Contains(got, "is not a single speed limit") {
		t.Errorf("warnings: %s", got)
	}
}

func TestFlawsOfRoadTablesAreNamed(t *testing.T) {
	streetTrip(t, streetEnds, "u,v\na,b\na,north\neast,b", "").Refused(`the node file has no junction "north"`)
	streetTrip(t, "name,lat,lon\na,60.1,24.9", "u,v\na,a", "").Refused("the table has degrees", "the table has degrees")
	streetTrip(t, "name,x,y\na,24.94,60.17\nb,24.95,60.17", "u,v\na,b", "").Refused("look like degrees")
	streetTrip(t, streetEnds, "u,v,length\na,b,0.09", "").Refused("if the lengths are in degrees")
	short := streetTrip(t, streetEnds, "u,v,length\na,b,0.09\na,m,5000\nm,b,5000", "")
	if got := strings.Join(short.Load().Warnings, "\n"); !strings.Contains(got, "are the lengths in degrees") {
		t.Errorf("got %s, want a warning about the lengths", got)
	}
}
