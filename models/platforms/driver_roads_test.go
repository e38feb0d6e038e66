package platforms_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// roadLines returns GeoJSON with a line for each pair of properties and coordinates.
func roadLines(pairs ...string) string {
	var features []string
	for i := 0; i < len(pairs); i += 2 {
		features = append(features, fmt.Sprintf(`{"type": "Feature", "properties": {%s}, `+
			`"geometry": {"type": "LineString", "coordinates": [%s]}}`, pairs[i], pairs[i+1]))
	}
	return `{"type": "FeatureCollection", "features": [` + strings.Join(features, ",") + "]}"
}

// expectDrive checks the seconds of a trip at 20 m/s from the origin, after commands at the start.
func expectDrive(t *testing.T, seconds float64, settings, commands string, files ...string) {
	t.Helper()
	r := platformtest.New(t, platforms.Model(), `
end: 100 h
templates:
  van:
    parts: {move: {is: driver, speed: 20 m/s, `+settings+`}}
    rules: [{on: start, do: "`+commands+`"}, {on: move.arrived, do: "observe(arrival, now)"}]
platforms: [{template: van, at: [0 m, 0 m]}]
`, files...).Run()
	r.Expect("arrival.max", seconds, 1e-6)
}

const goEast = "move.go(point(1 km, 0 m))"

func TestADriverKeepsOffStepsWhetherOrNotItsDefaultIsWritten(t *testing.T) {
	lines := roadLines(`"highway": "steps"`, "[0,0],[1000,0]",
		`"highway": "residential", "maxspeed": "36"`, "[0,0],[0,1000],[1000,1000],[1000,0]")
	expectDrive(t, 300, "roads: r.json", goEast, "r.json", lines)
	expectDrive(t, 300, "roads: r.json, for: cars", goEast, "r.json", lines)
	expectDrive(t, 720, "roads: r.json, for: walking", goEast, "r.json", lines)
}

func TestADriverHasItsOwnSpeedWhereTheFileGivesNone(t *testing.T) {
	lines := roadLines("", "[0,0],[500,0]", `"maxspeed": "50"`, "[500,0],[1000,0]")
	nodes := "name,x (m),y (m)\na,0,0\nb,500,0\nc,1000,0\n"
	table := "from,to,speed_limit (km/h),lanes\na,b,,0\nb,c,50,two\n"
	for _, profile := range []string{"", ", for: cars"} {
		expectDrive(t, 25+36, "roads: r.json"+profile, goEast, "r.json", lines)
		expectDrive(t, 25+36, "roads: r.csv, nodes: n.csv"+profile, goEast, "r.csv", table, "n.csv", nodes)
	}
}

func TestADriverTakesAMotorwayThatNothingLeadsBackFrom(t *testing.T) {
	lines := roadLines(`"highway": "motorway"`, "[0,0],[1000,0]")
	expectDrive(t, 50, "roads: r.json", goEast, "r.json", lines)
}

func TestADriverGoesAlongASlope(t *testing.T) {
	lines := roadLines("", "[0,0,0],[400,0,300],[800,0,0],[1000,0,0]")
	expectDrive(t, 60, "roads: r.json", goEast, "r.json", lines)
}

func TestADriverMayChangeItsMindAtTheStartOfAOneWayRoad(t *testing.T) {
	lines := roadLines(`"oneway": "yes"`, "[0,0],[0,1000]", "", "[0,0],[1000,0]")
	expectDrive(t, 50, "roads: r.json", "move.go(point(0 m, 1 km)); "+goEast, "r.json", lines)
}

func TestTheShortestWayIsFoundAmongVeryLongRoads(t *testing.T) {
	nodes := "name,x (m),y (m)\na,0,0\nb,100,0\nc,900,0\nd,1000,0\nm,500,500\n"
	table := "from,to,length (km)\na,b,0.1\nb,c,3000\nb,m,700\nm,c,700\nc,d,0.1\n"
	expectDrive(t, 70010, "roads: r.csv, nodes: n.csv, path: shortest", goEast,
		"r.csv", table, "n.csv", nodes)
}

func TestADriverReachesAHouseFromItsStreetRatherThanFromATunnel(t *testing.T) {
	lines := roadLines(`"tunnel": "yes", "name": "Tunnel"`, "[0,0],[2000,0]",
		"", "[0,0],[0,100],[2000,100]")
	expectDrive(t, 5+50+4, "roads: r.json", "move.go(point(1 km, 20 m))", "r.json", lines)
	expectDrive(t, 50, "roads: r.json", goEast, "r.json", lines)
}

func TestADriverDoesNotJoinAnIsland(t *testing.T) {
	const street = `"highway": "primary", "maxspeed": "72"`
	lines := roadLines(street, "[0,100],[2000,100]", street, "[0,10],[100,10]")
	expectDrive(t, 5+50+5, "roads: r.json", goEast, "r.json", lines)
	platformtest.New(t, platforms.Model(), `
end: 1 h
services: {city: {is: roads, file: r.json, trips: 0}}
templates:
  van:
    parts: {move: {is: driver, roads: city, speed: 20 m/s}}
    rules: [{on: start, do: "`+goEast+`"}, {on: move.arrived, do: "observe(way, move.travelled)"}]
platforms: [{template: van, at: [0 m, 0 m]}]
`, "r.json", lines).Run().Expect("way.max", 1200, 1e-6)
}

func TestAFerryCarriesADriverAtItsOwnSpeed(t *testing.T) {
	lines := roadLines(`"route": "ferry", "duration": "0:00:20"`, "[0,0],[1000,0]", "", "[0,0],[0,100],[1000,100],[1000,0]")
	expectDrive(t, 20, "roads: r.json", goEast, "r.json", lines)
	expectDrive(t, 20, "roads: r.json, for: walking", goEast, "r.json", lines)
	expectDrive(t, 60, "roads: r.json", goEast, "r.json", strings.Replace(lines, "0:00:20", "0:02", 1))
}

func TestADriverReadsClassesAndDirectionsByTheirValues(t *testing.T) {
	const direct, round = "[0,0],[1000,0]", "[0,0],[0,1000],[1000,1000],[1000,0]"
	expectDrive(t, 360, "roads: r.json", goEast, "r.json",
		roadLines(`"osm_id": 1, "type": "steps"`, direct, `"osm_id": 2, "type": "residential"`, round))
	expectDrive(t, 150, "roads: r.json", goEast, "r.json", roadLines(`"ONEWAY": "TF"`, direct, `"ONEWAY": "FT"`, round))
}
