package platforms_test

import (
	"encoding/csv"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
)

// town returns a scenario of one-way links between the junctions s, a, b and t, each with from, to,
// length, speed and capacity. The service has further settings, and the scenario further lines.
func town(t *testing.T, links, settings, more string, files ...string) *platformtest.Case {
	table := "from,to,length (m),speed_limit (m/s),capacity (1/h),one_way\n"
	for _, link := range strings.Fields(links) {
		table += link + ",true\n"
	}
	nodes := "name,x (m),y (m)\n"
	for _, row := range []string{"s,0,0", "a,60,0", "b,60,60", "t,120,0"} {
		if strings.Contains(links, row[:2]) {
			nodes += row + "\n"
		}
	}
	return platformtest.New(t, platforms.Model(), "services:\n  city: {is: roads, file: links.csv, nodes: nodes.csv, "+settings+"}\n"+more,
		append(files, "links.csv", table, "nodes.csv", nodes)...)
}

// steadyTrips returns the rows of n trips to t, one every so many seconds.
func steadyTrips(from string, n int, every float64) (rows string) {
	for i := range n {
		rows += fmt.Sprintf("%g s,%s,t\n", float64(i)*every, from)
	}
	return rows
}

const tripsHeader = "depart,from,to\n"

// tablesOf runs a case, and returns a function that reads one of its tables by column.
func tablesOf(t *testing.T, c *platformtest.Case) func(table string) []map[string]string {
	t.Helper()
	p := c.Load().Program
	dir := t.TempDir()
	recorder, err := record.New(p, record.Options{Level: record.Statistical, CSV: true, Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	defer recorder.Close()
	out, err := node.Run(t.Context(), p, node.Options{Regions: 1, Sink: recorder})
	if err == nil {
		err = recorder.Complete(out.Final(recorder))
	}
	if err != nil {
		t.Fatal(err)
	}
	return func(table string) (rows []map[string]string) {
		lines, err := csv.NewReader(strings.NewReader(string(readFile(t, filepath.Join(dir, table+".csv"))))).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		for _, line := range lines[1:] {
			row := map[string]string{}
			for i, heading := range lines[0] {
				row[heading] = line[i]
			}
			rows = append(rows, row)
		}
		return rows
	}
}

// columnWhere returns a column of the rows whose other columns have some texts, given in pairs.
func columnWhere(rows []map[string]string, column string, where ...string) (values []float64) {
next:
	for _, row := range rows {
		for i := 0; i < len(where); i += 2 {
			if row[where[i]] != where[i+1] {
				continue next
			}
		}
		x, _ := strconv.ParseFloat(row[column], 64)
		values = append(values, x)
	}
	return values
}

func meanOf(values []float64) (mean float64) {
	for _, x := range values {
		mean += x / float64(len(values))
	}
	return mean
}

func expectNear(t *testing.T, what string, got, want, tolerance float64) {
	t.Helper()
	if !(math.Abs(got-want) <= tolerance) {
		t.Errorf("%s is %.9g, not %.9g ± %g", what, got, want, tolerance)
	}
}

// Vehicles come every 2 s and leave every 3 s, so vehicle n waits n seconds.
func TestBottleneckHasTheQueueOfItsFormula(t *testing.T) {
	c := town(t, "s,a,1000,10,3600 a,t,6000,20,1200", "trips: trips.csv, interval: 10 min", "", "trips.csv", tripsHeader+steadyTrips("s", 1200, 2))
	r := c.Run(2, 3)
	r.Expect("city.arrived", 1200, 0)
	r.Expect("city.trip_time", 100+300+1199.0/2, 1e-6)
	r.Expect("city.distance", 1200*7000, 1e-6)
	r.Expect("city.gridlocks", 0, 0)
	links := tablesOf(t, c)("city_links")
	expectNear(t, "the flow", columnWhere(links, "vehicles", "to", "t", "start_s", "1200")[0], 200, 0)
	expectNear(t, "the longest queue", columnWhere(links, "queue", "to", "t", "start_s", "2400")[0], 1200.0/3, 1)
}

// The second link has room for 100. It is full t seconds after the first has entered, where
// t/2 - (t - 76)/6 is 100.
func TestJamSpillsBack(t *testing.T) {
	c := town(t, "s,a,7500,25,3600 a,t,750,10,600", "trips: trips.csv, interval: 1 s", "end: 48 min", "trips.csv", tripsHeader+steadyTrips("s", 400, 2))
	var jammed float64
	for _, row := range tablesOf(t, c)("city_links") {
		if queue, _ := strconv.Atoi(row["queue"]); row["to"] == "t" && queue > 100 {
			t.Fatalf("%d wait on a link with room for 100", queue)
		} else if row["to"] == "a" && queue > 0 && jammed == 0 {
			jammed, _ = strconv.ParseFloat(row["start_s"], 64)
		}
	}
	expectNear(t, "the time at which the jam reaches the first link", jammed, 300+(100-76.0/6)*3, 6)
	c.Run(3).Expect("city.trip_time", 375+4*399.0/2, 1e-6) // the same as without a limit of room

	// Waiting long for room is no gridlock.
	town(t, "s,a,100,10,3600 a,t,15,10,6", "matrix: m.csv", "end: 6 h", "m.csv", "from,to,trips\ns,t,30\n").Run().Expect("city.gridlocks", 0, 0)
}

func TestSignalHasTheDelayOfWebstersUniformTerm(t *testing.T) {
	tier.Full(t)
	const (
		cycle      = 90.0
		green      = 40.0
		saturation = 10.0
		flow       = 1 / 0.33
	)
	plan := "junction,from,cycle,green,start\nt,s,90 s,40 s,7 s\n"
	red := cycle - green
	r := town(t, "s,t,30000,100,36000", "trips: trips.csv, signals: lights.csv", "",
		"trips.csv", tripsHeader+steadyTrips("s", 9000, 0.33), "lights.csv", plan).Run(2)
	r.Expect("city.trip_time", 300+red*red/(2*cycle*(1-flow/saturation)), 0.2)

	// With more demand than it can serve, it lets its share of the capacity pass.
	links := tablesOf(t, town(t, "s,t,6000,20,700", "trips: trips.csv, signals: lights.csv, interval: 1 h", "end: 2 h",
		"trips.csv", tripsHeader+steadyTrips("s", 1000, 1), "lights.csv", plan))("city_links")
	expectNear(t, "the flow", columnWhere(links, "vehicles", "start_s", "3600")[0], 700*green/cycle, 1)
}

func TestMergingLinksShareRoomByCapacity(t *testing.T) {
	tier.Full(t)
	trips := tripsHeader + steadyTrips("s", 3000, 1) + steadyTrips("b", 3000, 1)
	links := tablesOf(t, town(t, "s,a,500,10,3600 b,a,500,10,1200 a,t,100,10,1000", "trips: trips.csv, interval: 1 h", "end: 2 h", "trips.csv", trips))("city_links")
	expectNear(t, "the flow of the wide link", columnWhere(links, "vehicles", "from", "s", "start_s", "3600")[0], 750, 1)
	expectNear(t, "the flow of the narrow link", columnWhere(links, "vehicles", "from", "b", "start_s", "3600")[0], 250, 1)
}

func TestGridlockIsReportedAndResolved(t *testing.T) {
	const ring = "s,a,60,10,1800 a,t,60,10,1800 t,b,85,10,1800 b,s,85,10,1800"
	c := town(t, ring, "matrix: m.csv, profile: [1], patience: 30 s", "end: 12 h", "m.csv", "from,to,trips\ns,b,900\na,s,900\nt,a,900\nb,t,900\n")
	r := c.Run(4)
	r.Expect("city.arrived", 3600, 0)
	r.Expect("city.under_way", 0, 0)
	expectWarning(t, r.Final.Warnings(), "the results include gridlocks")
	rows := tablesOf(t, c)("city_gridlocks")
	r.Expect("city.gridlocks", float64(len(rows)), 0)
	if len(rows) == 0 {
		t.Fatal("got no gridlock, want at least one")
	}
	for _, waited := range columnWhere(rows, "waited_s") {
		if waited < 30 {
			t.Fatalf("a vehicle was in a gridlock after %g s, want at least 30 s", waited)
		}
	}
}

// Two narrow links of 60 s and two wide ones of 240 s carry 3,000 vehicles an hour in 300 s. With a
// shortcut, both narrow ones have queues of 170 s, at which the wide ones are as fast.
func TestIterationsFindBraesssParadox(t *testing.T) {
	tier.Full(t)
	const without = "s,a,3000,50,1800 a,t,4800,20,9000 s,b,4800,20,9000 b,t,3000,50,1800"
	for links, want := range map[string]float64{without: 300, without + " a,b,200,20,9000": 470} {
		c := town(t, links, "matrix: m.csv, iterations: 100, interval: 2 min, period: 90 min", "", "m.csv", "from,to,trips\ns,t,3000\n")
		var late []float64
		for _, row := range tablesOf(t, c)("city_trips") {
			if depart := columnWhere([]map[string]string{row}, "depart_s")[0]; depart > 1800 {
				late = append(late, columnWhere([]map[string]string{row}, "travel_time_s")...)
			}
		}
		expectNear(t, "the time of a trip", meanOf(late), want, 0.05*want)
	}
}

// Braess's own network: each of 6 drivers takes 83 minutes without the shortcut, and 92 with it.
func TestFunctionsGiveBraesssTimes(t *testing.T) {
	const links = "1 3 1 100 0.00000001 1000000000 1 0 0 1;\n1 4 1 100 50 0.02 1 0 0 1;\n3 2 1 100 50 0.02 1 0 0 1;\n4 2 1 100 0.00000001 1000000000 1 0 0 1;\n"
	for net, want := range map[string]float64{links: 83, links + "3 4 1 100 10 0.1 1 0 0 1;\n": 92} {
		header := fmt.Sprintf("<NUMBER OF ZONES> 2\n<NUMBER OF NODES> 4\n<FIRST THRU NODE> 1\n<NUMBER OF LINKS> %d\n<END OF METADATA>\n", strings.Count(net, ";"))
		r := platformtest.New(t, platforms.Model(), "services: {city: {is: roads, file: b_net.tntp, matrix: b_trips.tntp, delays: functions}}",
			"b_net.tntp", header+net, "b_trips.tntp", "<NUMBER OF ZONES> 2\n<TOTAL OD FLOW> 6.0\n<END OF METADATA>\nOrigin 1\n1 : 0.0; 2 : 6.0;\n").Run(2)
		r.Expect("city.arrived", 6, 0)
		r.Expect("city.trip_time", want*60, 0.01)
	}
}

// SIMNODE_TNTP names a copy of the collection Transportation Networks for Research.
func TestSiouxFallsHasThePublishedFlows(t *testing.T) {
	if os.Getenv("SIMNODE_TNTP") == "" {
		t.Skip("needs SIMNODE_TNTP")
	}
	files := filepath.Join(os.Getenv("SIMNODE_TNTP"), "SiouxFalls", "SiouxFalls_")
	text := func(name string) string { return string(readFile(t, files+name+".tntp")) }
	c := platformtest.New(t, platforms.Model(), "services: {city: {is: roads, file: s_net.tntp, matrix: s_trips.tntp, delays: functions, interval: 1 d}}",
		"s_net.tntp", text("net"), "s_trips.tntp", text("trips"))
	links := tablesOf(t, c)("city_links")
	compared := 0
	for line := range strings.Lines(text("flow")) {
		if cells := strings.Fields(line); len(cells) > 2 && cells[0] != "From" {
			want, _ := strconv.ParseFloat(cells[2], 64)
			expectNear(t, "the flow from "+cells[0]+" to "+cells[1], meanOf(columnWhere(links, "vehicles", "from", cells[0], "to", cells[1])), want, want/1000)
			compared++
		}
	}
	if compared != 76 {
		t.Errorf("%d links were compared, want 76", compared)
	}
}

func TestDriversThatOverfillALinkAllArrive(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 1 h
places: {beyond: [1000 m, 500 m]}
services: {town: {is: roads, file: block.geojson}}
templates:
  van:
    parts: {move: {is: driver, roads: town, speed: 20 m/s}}
    rules: [{on: start, do: move.go(beyond)}, {on: move.arrived, do: count(arrived)}]
  car:
    parts: {move: {is: driver, roads: town, speed: 20 m/s}}
    rules:
      - {on: start, after: "uniform(0 s, 5 min)", do: "move.go(ahead(position, 90 deg, uniform(10 m, 990 m)))"}
      - {on: move.arrived, do: count(parked)}
platforms: [{template: van, count: 400}, {template: car, count: 400}]`, "block.geojson", block).Run(3)
	r.Expect("arrived", 400, 0)
	r.Expect("parked", 400, 0)
}

func TestDriversFeelTheJams(t *testing.T) {
	tier.Full(t)
	const van = `end: 2 h
templates:
  van:
    parts: {move: {is: driver, roads: city, speed: 30 m/s}}
    rules:
      - {at: 1201 s, do: "move.go(point(120 m, 0 m))"}
      - {on: move.arrived, do: "observe(took, now - 1201 s)"}
platforms: [{template: van}]
`
	const links = "s,a,6000,20,1200 a,t,1000,10,3600"
	town(t, links, "trips: 0", van).Run(2).Expect("took.mean", 400, 1e-6)
	// 601 vehicles are ahead of it, which leave every 3 s.
	town(t, links, "trips: trips.csv", van, "trips.csv", tripsHeader+steadyTrips("s", 1200, 2)).Run(2, 3).Expect("took.mean", 400+601*3-1201, 0.2)

	// Sent to the same place again and again, it keeps its place in the queue, and counts once.
	again := strings.Replace(van, "    rules:\n", "    rules:\n      - {every: 7.03 s, if: not move.idle, do: \"move.go(point(120 m, 0 m))\"}\n", 1)
	r := town(t, links, "trips: trips.csv", again, "trips.csv", tripsHeader+steadyTrips("s", 1200, 2)).Run(2)
	r.Expect("took.mean", 400+601*3-1201, 0.2)
	r.Expect("city.distance", 1200*7000+6000, 1e-6)

	// Its destination lies in the jam, with room for 80 beyond it. 586 vehicles have come before it.
	within := strings.Replace(van, "120 m, 0 m", "54 m, 0 m", 1)
	town(t, links, "trips: trips.csv", within, "trips.csv", tripsHeader+steadyTrips("s", 1200, 2)).Run(2).Expect("took.mean", 300+(586-81)*3-1201, 0.2)

	// Stopped in the queue, it leaves that.
	stopped := strings.Replace(van, "    rules:\n", "    rules:\n      - {at: 1600 s, do: move.stop()}\n", 1)
	town(t, links, "trips: trips.csv", stopped, "trips.csv", tripsHeader+steadyTrips("s", 1200, 2)).Run(2).Expect("city.trip_time", 400+1199.0/2, 1e-6)
}

func TestDemandHasOneMeaningInAllItsForms(t *testing.T) {
	const links, zones = "s,a,600,10,1800 a,t,600,10,1800 a,b,600,10,1800", "name,x (m),y (m),radius (m)\nwest,5,5,10\neast,200,0,0\nnorth,60,70,15\n"
	square := func(name string, x, y int) string {
		return fmt.Sprintf(`{"type": "Feature", "properties": {"name": %q}, "geometry": {"type": "Polygon", "coordinates": [[[%d,%d],[%d,%[3]d],[%[4]d,%d],[%[2]d,%[5]d]]]}}`,
			name, x-9, y-9, x+9, y+9)
	}
	polygons := `{"type": "FeatureCollection", "features": [` + square("west", 0, 0) + "," + square("east", 200, 0) + "," + square("north", 60, 60) + "]}"
	var first string
	for _, form := range [][2]string{
		{"", "from,to,trips\ns,t,300\ns,b,100.5\n"},
		{", scale: 2", "origin;destination;demand\r\ns;t;150\r\ns;b;50,25\r\n"},
		{", zones: zones.csv", "from,to,trips\nwest,east,300\nwest,north,100.5\n"},
		{", zones: zones.geojson", "\ufeff;west;east;north\r\nwest;7;300;100,5\r\neast;;;\r\n"},
		{", zones: zones.geojson, zone_name: NAME, scale: 0.25", "Trips by car;;;;\n\nfrom;west;east;north;Total\nwest;0,5;1.200;402;1.602\nTotal;0,5;1.200;402;1.602\n"},
	} {
		trips := tablesOf(t, town(t, links, "matrix: m.csv, profile: [1, 0, 3]"+form[0], "", "m.csv", form[1], "zones.csv", zones, "zones.geojson", polygons))("city_trips")
		if first == "" {
			first = fmt.Sprint(columnWhere(trips, "depart_s"))
		}
		hours := [3]int{}
		for _, depart := range columnWhere(trips, "depart_s", "to", "t") {
			hours[int(depart/3600)]++
		}
		if len(trips) != 400 && len(trips) != 401 || hours != [3]int{75, 0, 225} || fmt.Sprint(columnWhere(trips, "depart_s")) != first {
			t.Errorf("%q gives %d trips, of which these go east in each hour: %v; "+
				"want 400 or 401, [75 0 225] and the same departures for all forms",
				form, len(trips), hours)
		}
	}
	byPosition := "depart,from_x (m),from_y (m),to_x (m),to_y (m)\n1 min,-20,3,110,-4\n"
	town(t, links, "trips: t.csv", "", "t.csv", byPosition).Run().Expect("city.trip_time", 120, 0)
}

func TestRoadsRefuseWhatMakesNoSense(t *testing.T) {
	const links = "s,a,600,10,1800 a,t,600,10,1800"
	for _, c := range []struct{ settings, file, want string }{
		{"trips: f.csv", tripsHeader + "1 s,s,nowhere\n", `f.csv:2:1: services.city.trips.to: there is no junction called "nowhere"`},
		{"trips: f.csv", tripsHeader + "1 s,s,\n", "the trip has no origin or no destination"},
		{"trips: f.csv, iterations: 2, period: 1 h", tripsHeader + "1 h,s,t\n", "after its iteration has ended"},
		{"trips: 1e9", "", "more than 16777216 trips"},
		{"trips: 5, profile: [0, 0]", "", "no hour has a weight"},
		{"trips: 5, interval: 1 s", "", "more than 3000 intervals"},
		{"matrix: f.csv", ",s,t\ns,0,many\n", `"many" is not a valid number of trips`},
		{"matrix: m.csv, zones: f.csv", "name,x (m),y (m)\nS,0,0\n", `there is no zone called "s"; did you mean "S"?`},
		{"matrix: m.csv, zones: z.geojson", "", "it has no name; specify which property contains the names; it has taz"},
		{"matrix: f.tntp", "", "the trips add up to 6, but the header says 60"},
		{"matrix: f.csv", ";s;t\ns;0;1.234\n", "ambiguous"},
		{"signals: f.csv", "junction,cycle,green\nt,60 s,70 s\n", "longer than the cycle"},
		{"signals: f.csv", "junction,from,cycle,green\nt,s,60 s,30 s\n", `no link leads from "s" to "t"`},
	} {
		town(t, links, c.settings, "", "f.csv", c.file, "m.csv", "from,to,trips\ns,t,1\n",
			"f.tntp", "<TOTAL OD FLOW> 60.0\n<END OF METADATA>\nOrigin 1\n2 : 6.0;\n", "z.geojson",
			`{"type": "Feature", "properties": {"TAZ": 7}, "geometry": {"type": "Polygon", "coordinates": [[[0,0],[9,0],[9,9],[0,0]]]}}`).Refused(c.want)
	}
	town(t, links, "matrix: f.csv", "", "f.csv", "1,2,3\n2,3,1\n3,1,2\n").Refused(`no column "from"`, `no column "to"`, `no column "trips"`)
	town(t, "s,t,600,10,0", "trips: 1", "").Refused("out of range")
	c := town(t, links, "trips: f.csv", "", "f.csv", tripsHeader+"1 s,t,s\n")
	if warnings := fmt.Sprint(c.Load().Warnings); !strings.Contains(warnings, "no route leads from junction t to s") {
		t.Errorf("the warnings are %s, want one about no route from t to s", warnings)
	}
	c.Run().Expect("city.without_route", 1, 0)
}
