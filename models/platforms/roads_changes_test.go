package platforms_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// bridgeOrDetour leads from s to t over the bridge a>t in 120 s, and by way of b in 300 s.
const bridgeOrDetour = "s,a,600,10,3600 a,t,600,10,3600 s,b,1500,10,3600 b,t,1500,10,3600"

// fileOf returns one of the files that the model of a finished run writes.
func fileOf(t *testing.T, c *platformtest.Case, name string) string {
	t.Helper()
	p := c.Load().Program
	r, err := c.TryProgram(p, oneRegion())
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, f := range p.OutputFiles() {
		if f.Name == name {
			err = f.Write(r.Final, &text)
		}
	}
	if err != nil || text.Len() == 0 {
		t.Fatalf("%s has %d bytes, and the error %v", name, text.Len(), err)
	}
	return text.String()
}

func TestTripsWaitForAClosedBridgeOrAvoidIt(t *testing.T) {
	tier.Full(t)
	for _, window := range []string{"from: 30 min, for: params.closure", "from: '0:30', until: 1:30 am"} {
		for _, iterations := range []int{1, 2} {
			settings := fmt.Sprintf("trips: trips.csv, iterations: %d, changes: [{link: a>t, closed: true, %s}]", iterations, window)
			c := town(t, bridgeOrDetour, settings, "params: {closure: 1 h}\nresults: {closure: params.closure}", "trips.csv", tripsHeader+steadyTrips("s", 36, 200))
			c.Run(2, 3).Expect("city.arrived", 36, 0)
			trips := tablesOf(t, c)("city_trips")
			for i, depart := range columnWhere(trips, "depart_s") {
				want := 120.0
				if atBridge := depart + 60; atBridge >= 1800 && atBridge < 5400 {
					want = min(120+5400-atBridge, 300)
				}
				tolerance := 1e-6
				if iterations > 1 && depart > 4000 { // the learned wait may send a trip on the detour
					tolerance = 180
				}
				expectNear(t, fmt.Sprintf("with %s, the trip at %g s", settings, depart), columnWhere(trips, "travel_time_s")[i], want, tolerance)
			}
		}
	}
}

// All trips choose the bridge, but a bottleneck holds half of them up until the bridge is closed.
func TestVehiclesThatMeetAClosureTakeADetour(t *testing.T) {
	const approach = "s,a,6000,100,360 a,t,600,10,3600 s,b,1500,10,3600 b,t,1500,10,3600"
	for _, c := range []struct {
		links          string
		detour, latest float64
	}{
		{approach + " a,b,700,10,3600", 6000 + 700 + 1500, 1300},
		{approach + " a,s,600,10,3600", 6000 + 600 + 3000, 1500}, // by a U-turn
		{approach, 6600, 7800}, // there is none
	} {
		study := town(t, c.links, "trips: trips.csv, changes: [{link: a>t, closed: true, from: 555 s, for: 100 min}]", "",
			"trips.csv", tripsHeader+steadyTrips("s", 100, 0))
		r := study.Run(2, 3)
		r.Expect("city.arrived", 100, 0)
		r.Expect("city.gridlocks", 0, 0)
		r.Expect("city.distance", 50*6600+50*c.detour, 1e-6)
		trips := tablesOf(t, study)("city_trips")
		expectNear(t, "the trips' distance", 100*meanOf(columnWhere(trips, "distance_m")), 50*6600+50*c.detour, 1)
		if last := columnWhere(trips, "travel_time_s")[99]; last > c.latest || last < c.latest-800 {
			t.Errorf("on %s, the last trip takes %g s; want somewhat less than %g s", c.links, last, c.latest)
		}
	}
}

func TestLastingChangesEqualAnEditedFile(t *testing.T) {
	tier.Full(t)
	const detour = " s,b,1500,10,3600 b,t,1500,10,3600"
	for _, delays := range []string{"queues", "functions"} {
		for change, edited := range map[string]string{
			"link: a>t, closed: true":                            "s,a,600,10,3600" + detour,
			"link: a>t, capacity: 0/h":                           "s,a,600,10,3600" + detour,
			"link: a>t, lanes: 0":                                "s,a,600,10,3600" + detour,
			"link: a>t, lanes: 1":                                "s,a,600,10,3600 a,t,600,10,1800" + detour,
			"link: [s>a, a>t], speed: 72 km/h":                   "s,a,600,20,3600 a,t,600,20,3600" + detour,
			"link: a>t, speed_limit: 5 m/s":                      "s,a,600,10,3600 a,t,600,5,3600" + detour,
			"link: a>t, speed_limit: 50 m/s":                     bridgeOrDetour,
			"link: a>t, closed: true, enabled: false":            bridgeOrDetour,
			"link: a>t, closed: true, for: 0 s":                  bridgeOrDetour,
			"link: a>t, closed: true, heading: 90 deg":           "s,a,600,10,3600" + detour,
			"at: [90 m, 2 m], closed: true":                      "s,a,600,10,3600" + detour,
			"area: {centre: [90 m, 2 m], radius: 5 m}, lanes: 0": "s,a,600,10,3600" + detour,
		} {
			trips := []string{"trips.csv", tripsHeader + steadyTrips("s", 200, 1.5)}
			settings := "trips: trips.csv, delays: " + delays
			want := town(t, edited, settings, "", trips...).Run().Number("city.trip_time")
			got := town(t, bridgeOrDetour, settings+", changes: [{"+change+"}]", "", trips...).Run().Number("city.trip_time")
			expectNear(t, "the trip time with "+change+" and "+delays, got, want, 1e-6)
		}
	}
}

func TestChangesForATimeEndWithIt(t *testing.T) {
	flows := ", interval: 10 min, flows: {before: {link: s>t, for: 10 min}, during: {link: s>t, from: 10 min, for: 10 min}, after: {link: s>t, from: 20 min, for: 10 min}}"
	for change, want := range map[string]float64{"capacity: 360/h": 60, "lanes: 1": 300, "capacity: 0.1/h": 1} {
		r := town(t, "s,t,10,10,3600", "trips: trips.csv, changes: {link: s>t, from: 10 min, for: 10 min, "+change+"}"+flows, "",
			"trips.csv", tripsHeader+steadyTrips("s", 1800, 0.5)).Run(2)
		r.Expect("city.flows.before", 600, 1)
		r.Expect("city.flows.during", want, 1)
		r.Expect("city.flows.after", 600, 2)
	}
	c := town(t, "s,t,600,10,3600", "trips: trips.csv, changes: {link: s>t, from: 15 min, for: 15 min, speed: 6 m/s}", "",
		"trips.csv", tripsHeader+steadyTrips("s", 9, 300))
	c.Run().Expect("city.trip_time", (6*60+3*100)/9.0, 1e-6)
	expectNear(t, "the link's time", columnWhere(tablesOf(t, c)("city_links"), "travel_time_s", "start_s", "900")[0], 100, 1e-6)
}

// highStreet has two ways of a street from west to east, and a side street between them.
const highStreet = `<osm version="0.6">
<node id="1" lon="10.000" lat="0"/><node id="2" lon="10.003" lat="0"/><node id="3" lon="10.004" lat="0"/><node id="4" lon="10.003" lat="0.002"/>
<way id="11"><nd ref="1"/><nd ref="2"/><tag k="highway" v="primary"/><tag k="name" v="Höhenweg"/></way>
<way id="12"><nd ref="2"/><nd ref="3"/><tag k="highway" v="primary"/><tag k="name" v="Höhenweg"/></way>
<way id="13"><nd ref="2"/><nd ref="4"/><tag k="highway" v="residential"/><tag k="name" v="=Lane"/></way>
</osm>`

func onHighStreet(t *testing.T, settings string, files ...string) *platformtest.Case {
	return platformtest.New(t, platforms.Model(),
		"space: {kind: earth}\nservices:\n  city: {is: roads, file: map.osm, matrix: od.csv, "+settings+"}\n",
		append(files, "map.osm", highStreet, "od.csv", "from,to,trips\n1,3,100\n1,4,40\n3,1,20\n")...)
}

func TestFlowsOfNamedLinks(t *testing.T) {
	for choice, want := range map[string]float64{
		"{name: Höhenweg}":                         140 + 20,
		"{name: HO\u0308HENWEG, heading: 270 deg}": 20,
		"{way: 11}":                                160,
		"{way: [11, 12], heading: 80 deg}":         140,
		"{link: [2>3, 2>4]}":                       140,
		"[{way: 12}, {way: 13}]":                   160,
		"{at: {lat: 0.0001 deg, lon: 10.001 deg}}": 160,
	} {
		r := onHighStreet(t, "flows: {here: "+choice+"}").Run()
		expectNear(t, "the flow of "+choice, r.Number("city.flows.here"), want, 1e-6)
	}
}

func TestCountsGiveGEH(t *testing.T) {
	const counts = "name,link,way,lat,lon,heading,count,start,end\n" +
		"=Lane,,,,,,40,,\n" +
		"west,1>2,,,,,260,,\n" +
		",,12,,,270,20,,\n" +
		"camera,,,0.0001,10.001,90,0,1 h,2 h\n" +
		"elsewhere,,,1,11,,7,,\n"
	c := onHighStreet(t, "counts: counts.csv", "counts.csv", counts)
	if warnings := fmt.Sprint(c.Load().Warnings); !strings.Contains(warnings, "1 of 5 counts") {
		t.Errorf("the warnings are %s, want one about the count that is left out", warnings)
	}
	file := fileOf(t, c, "city_counts.csv")
	for _, row := range []string{"\n1,'=Lane,2>4 4>2,0,1,40,40,0\n", "\n2,west,1>2,0,1,260,140,8.485\n", "\n3,\"\",3>2,0,1,20,20,0\n"} {
		if !strings.Contains(file, row) {
			t.Errorf("city_counts.csv lacks %q:\n%s", row, file)
		}
	}
	r := onHighStreet(t, "counts: counts.csv", "counts.csv", "from,to,count\n1,2,260\n2,4,40\n").Run()
	r.Expect("city.geh", math.Sqrt(2*120*120/400.0)/2, 1e-9)
	r.Expect("city.geh_below_5", 0.5, 0)
}

func TestChangesAndCountsRefuseWhatMakesNoSense(t *testing.T) {
	for settings, want := range map[string]string{
		"changes: [{name: Hohenweg, closed: true}]":                       `did you mean "Höhenweg"?`,
		"changes: [{way: 14, closed: true}]":                              `no road matches the way "14"`,
		"changes: [{link: 1>3, closed: true}]":                            `no road matches the link "1>3"`,
		"changes: [{closed: true}]":                                       "no links are selected",
		"changes: [{way: 13, name: Höhenweg, closed: true}]":              "no link matches",
		"changes: [{at: {lat: 1 deg, lon: 10 deg}, closed: true}]":        "within 100 m",
		"changes: [{way: 11}]":                                            "this changes nothing",
		"changes: [{way: 11, closed: true, lane: 1}]":                     `did you mean "lanes"?`,
		"changes: [Höhenweg]":                                             "expected a mapping",
		"changes: [{way: 11, lanes: -1}]":                                 "at least 0",
		"changes: [{way: 11, closed: true, from: 1 h}]":                   "needs an end",
		"changes: [{way: 11, closed: true, from: 1 h, until: 9 min}]":     `earlier than "from"`,
		"changes: [{way: 11, closed: true, for: 1 h, until: 9 min}]":      `"until" already sets the end`,
		"changes: [{way: 11, closed: true, for: 1 h}], delays: functions": "do not depend on time",
		"flows: {early: {way: 11, for: 10 min}}":                          "none ends at",
		"counts: counts.csv":                                              "the count has no location",
	} {
		onHighStreet(t, settings, "counts.csv", "count\n5\n").Refused(want)
	}
}

func TestADriverHeedsChanges(t *testing.T) {
	const van = `
templates:
  van:
    parts: {move: {is: driver, roads: city, speed: 50 m/s}}
    rules: [{on: start, do: "move.go(point(120 m, 0 m))"}, {on: move.arrived, do: "observe(arrival, now)"}]
platforms: [{template: van, at: [0 m, 0 m]}]`
	for change, want := range map[string]float64{
		"closed: false":              120,
		"closed: true":               300,
		"closed: true, for: 1 h":     300,
		"closed: true, for: 100 s":   160,
		"speed: 5 m/s":               180,
		"speed: 5 m/s, for: 1 h":     180,
		"speed: 5 m/s, from: 10 min": 120,
	} {
		r := town(t, bridgeOrDetour, "changes: {link: a>t, "+change+"}", van).Run(2)
		expectNear(t, "the arrival with "+change, r.Number("arrival.max"), want, 0.5)
	}
}

// Trips to t can only wait. Those to b pass the closure's junction, and must not be held up.
func TestTripsWithoutADetourWaitAtTheirOrigins(t *testing.T) {
	tier.Full(t)
	trips := tripsHeader + steadyTrips("s", 100, 10) + "500 s,s,b\n"
	for _, iterations := range []string{"1", "2", "2, period: 30 min"} {
		c := town(t, "s,a,600,10,3600 a,t,600,10,3600 a,b,600,10,3600",
			"trips: trips.csv, changes: {link: a>t, closed: true, for: 1 h}, iterations: "+iterations, "", "trips.csv", trips)
		r := c.Run(2)
		r.Expect("city.postponed", 100, 0)
		r.Expect("city.arrived", 101, 0)
		expectNear(t, "the trip to b", columnWhere(tablesOf(t, c)("city_trips"), "travel_time_s", "to", "b")[0], 120, 1e-6)
		if warnings := fmt.Sprint(r.Final.Warnings()); !strings.Contains(warnings, "100 of 101 trips have no faster option") {
			t.Errorf("the warnings are %s, want one about the postponed trips", warnings)
		}
	}
}
