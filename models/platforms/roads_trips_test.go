package platforms_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/sim"
)

func expectWarning(t *testing.T, warnings []string, want string) {
	t.Helper()
	if !strings.Contains(strings.Join(warnings, "\n"), want) {
		t.Errorf("the warnings are %q, want one with %q", warnings, want)
	}
}

// expectFates checks how many trips have arrived, are under way, have no route and have not
// started.
func expectFates(t *testing.T, r *platformtest.Result, want [4]float64) {
	t.Helper()
	var got [4]float64
	for i, name := range []string{"arrived", "under_way", "without_route", "not_started"} {
		got[i] = r.Number("city." + name)
	}
	if trips := r.Number("city.trips"); got != want || trips != got[0]+got[1]+got[2]+got[3] {
		t.Errorf("the fates of %g trips are %v, want %v", trips, got, want)
	}
}

// Vehicles come every 3.6 s and leave every 36 s, so vehicle n waits n × 32.4 s.
func TestRunWithoutAnEndWaitsForItsTraffic(t *testing.T) {
	const ticking = "templates: {clock: {rules: [{every: 10 min, do: count(ticks)}]}}\n" +
		"platforms: [{template: clock}]"
	for _, interval := range tier.Pick([]string{"7 min"}, []string{"15 min", "7 min", "2 d"}) {
		c := town(t, "s,t,600,10,100", "trips: t.csv, interval: "+interval, ticking,
			"t.csv", tripsHeader+steadyTrips("s", 1000, 3.6))
		r := c.Run(2)
		expectFates(t, r, [4]float64{1000, 0, 0, 0})
		r.Expect("city.trip_time", 60+32.4*999/2, 1e-3)
		r.Expect("city.trip_time_median", 60+32.4*999/2, 1e-3)
		r.Expect("city.trip_time_p90", 60+32.4*999*0.9, 1e-3)
		r.Expect("city.trip_time_p95", 60+32.4*999*0.95, 1e-3)
		expectNear(t, "the end", r.Final.End.Seconds(), 60+36*999+40, 40)
		rows := columnWhere(tablesOf(t, c)("city_links"), "vehicles")
		expectNear(t, "the vehicles of all rows", meanOf(rows)*float64(len(rows)), 1000, 1e-6)
		if warnings := r.Final.Warnings(); len(warnings) > 0 {
			t.Errorf("got the warnings %q, want none", warnings)
		}
	}
}

func TestRunEndsAsPlannedIfAllHaveArrived(t *testing.T) {
	for _, settings := range []string{"interval: 1 d, iterations: 1", "interval: 7 min, iterations: 2, period: 1 h"} {
		c := town(t, "s,t,600,10,1800", "trips: t.csv, "+settings, "",
			"t.csv", tripsHeader+"58 min,s,t\n")
		f := c.Run(2).Final
		if want := sim.Time(2 * sim.Hour); f.End != want || f.Program.Horizon(f.End) != want {
			t.Errorf("the run ends at %v of %v, want %v", f.End, f.Program.Horizon(f.End), want)
		}
		tables := tablesOf(t, c)
		links, bins := len(tables("city_links")), len(tables("timeline"))
		if links != 1 || bins != 288 {
			t.Errorf("got %d rows of links and %d of the timeline, want 1 and 288", links, bins)
		}
	}
}

func TestRunWaitsForTheSlowestOfTwoServices(t *testing.T) {
	const other = "  other: {is: roads, file: slow.csv, nodes: nodes.csv, trips: t.csv}\n"
	r := town(t, "s,t,600,10,1800", "trips: t.csv", other,
		"t.csv", tripsHeader+steadyTrips("s", 5, 1), "slow.csv", "from,to,capacity (1/h)\ns,t,1\n").Run(2)
	r.Expect("other.arrived", 5, 0)
}

func TestRunGivesUpOnAJamThatLastsForDays(t *testing.T) {
	r := town(t, "s,t,600,10,1", "trips: t.csv, iterations: 1", "",
		"t.csv", tripsHeader+steadyTrips("s", 100, 1)).Run(2)
	expectFates(t, r, [4]float64{74, 26, 0, 0})
	expectWarning(t, r.Final.Warnings(), "26 of 100 trips are still under way")
	expectWarning(t, r.Final.Warnings(), "waits only until")
}

// The trips without a route come first, so the sample before the run meets one of them.
func TestAFewTripsWithoutARouteAreCountedButGetNoWarning(t *testing.T) {
	for _, c := range []struct {
		stranded       int
		before, atLast string
	}{{2, "", ""}, {3, "", "3 of 1003"}, {50, "from junction t to s", "50 of 1050"}} {
		trips := tripsHeader + strings.Repeat("0 s,t,s\n", c.stranded) + steadyTrips("s", 1000, 3)
		study := town(t, "s,t,600,10,1800", "trips: t.csv", "", "t.csv", trips)
		expectWarningOn(t, study.Load().Warnings, "no route leads", c.before)
		r := study.Run()
		r.Expect("city.without_route", float64(c.stranded), 0)
		expectWarningOn(t, r.Final.Warnings(), "have no route", c.atLast)
	}
}

func TestEveryTripHasOneFate(t *testing.T) {
	const trips = tripsHeader + "0 s,s,t\n1 s,t,s\n29 min,s,t\n30 min,t,s\n40 min,s,t\n"
	for _, c := range []struct {
		settings, end string
		want          [4]float64
	}{
		{"", "", [4]float64{3, 0, 2, 0}},
		{", iterations: 3", "", [4]float64{3, 0, 2, 0}},
		{", delays: functions", "", [4]float64{3, 0, 2, 0}},
		{"", "end: 30 min", [4]float64{1, 1, 1, 2}},
		{", iterations: 3", "end: 270 min", [4]float64{1, 1, 1, 2}},
		{", delays: functions", "end: 30 min", [4]float64{1, 1, 1, 2}},
	} {
		r := town(t, "s,t,6000,10,1800", "trips: t.csv"+c.settings, c.end, "t.csv", trips).Run(2)
		expectFates(t, r, c.want)
		expectWarning(t, r.Final.Warnings(), fmt.Sprintf("%g of 5 trips have no route", c.want[2]))
		if c.end != "" {
			expectWarning(t, r.Final.Warnings(), "1 of 5 trips are still under way")
			expectWarning(t, r.Final.Warnings(), "2 of 5 trips have not started")
		}
	}
}

func TestMorningPeakHasTheFlowOfItsHour(t *testing.T) {
	r := town(t, "s,t,3600,10,100", "matrix: m.csv, profile: [0, 0, 0, 1], delays: functions", "",
		"m.csv", "from,to,trips\ns,t,200\n").Run()
	r.Expect("city.trip_time", 1224, 1e-6)
}

func TestTableOfTripsHasIDsDistancesAndZones(t *testing.T) {
	const zones = "name,x (m),y (m),radius (m)\nwest,0,0,10\nthe zone far out in the east,120,0,10\n"
	const uuid = "123e4567-e89b-12d3-a456-426614174000"
	for _, id := range []string{"7", uuid, strings.Repeat("é", 100)} {
		table := "id,depart,from,to,to_x (m),to_y (m)\nfirst,0 s,west,west,,\n" +
			id + ",0 s,west,,119,0\nlast,1 h,west,,60,1\n"
		c := town(t, "s,a,600.25,10,1800 a,t,50.25,10,1800", "trips: t.csv, zones: z.csv", "",
			"t.csv", table, "z.csv", zones)
		var got []string
		for _, row := range tablesOf(t, c)("city_trips") {
			got = append(got, row["trip"], row["id"], row["distance_m"])
			got = append(got, row["from_zone"], row["to_zone"])
		}
		want := []string{
			"2", id, "650.5", "west", "the zone far out in the east",
			"3", "last", "600.3", "west", "",
		}
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	c := town(t, "s,t,600,10,1800", "trips: t.csv", "",
		"t.csv", "id,depart,from,to\n"+strings.Repeat("x", 300)+",0 s,s,t\n")
	expectWarning(t, c.Load().Warnings, "truncates IDs")
}

// riverside has a village, of nodes 5 and 6, whose bridge is closed. A motorway runs in a tunnel
// from node 1 to node 3 by way of node 7, where it narrows.
const riverside = `<osm version="0.6">
<node id="1" lon="10.000" lat="0"/><node id="2" lon="10.009" lat="0"/>
<node id="3" lon="10.018" lat="0"/><node id="4" lon="10.009" lat="0.007"/>
<node id="5" lon="10.000" lat="-0.005"/><node id="6" lon="10.002" lat="-0.005"/>
<node id="7" lon="10.010" lat="0.006"/>
<way id="1"><nd ref="1"/><nd ref="2"/><nd ref="3"/><tag k="highway" v="primary"/></way>
<way id="2"><nd ref="2"/><nd ref="4"/><tag k="highway" v="residential"/></way>
<way id="3"><nd ref="1"/><nd ref="5"/><tag k="highway" v="primary"/><tag k="access" v="no"/></way>
<way id="4"><nd ref="5"/><nd ref="6"/><tag k="highway" v="residential"/></way>
<way id="5"><nd ref="1"/><nd ref="7"/><tag k="highway" v="motorway"/><tag k="tunnel" v="yes"/></way>
<way id="6"><nd ref="7"/><nd ref="3"/><tag k="highway" v="motorway"/><tag k="lanes" v="1"/></way>
</osm>`

func TestPlacesBelongToTheirOwnStreets(t *testing.T) {
	const zones = "name,lat,lon,radius (m)\nvillage,-0.005,10.001,200\nworks,0,10.018,200\n" +
		"both banks,-0.003,10,500\n"
	with := func(settings, table string) *platformtest.Case {
		return platformtest.New(t, platforms.Model(),
			"space: {kind: earth}\nservices: {city: {is: roads, file: map.osm, "+settings+"}}",
			"map.osm", riverside, "z.csv", zones, "t.csv", table)
	}
	c := with("zones: z.csv, matrix: t.csv",
		"from,to,trips\nvillage,works,10\nvillage,village,3\nboth banks,works,5\n")
	expectFates(t, c.Run(2), [4]float64{8, 0, 10, 0})
	expectWarning(t, c.Load().Warnings, `zone "village" is cut off`)
	expectWarning(t, c.Load().Warnings, `2 of the 3 junctions of zone "both banks" are cut off`)

	c = with("trips: t.csv",
		"depart,from_lat,from_lon,to\n0 s,-0.005,10.001,3\n0 s,0.006,10.01,2\n")
	expectFates(t, c.Run(), [4]float64{1, 0, 1, 0})
	if from := tablesOf(t, c)("city_trips")[0]["from"]; from != "4" {
		t.Errorf("the trip from above the motorway starts at junction %s, want 4", from)
	}

	c = with("trips: 200", "")
	expectFates(t, c.Run(), [4]float64{200, 0, 0, 0})
	if trips := tablesOf(t, c)("city_trips"); len(columnWhere(trips, "trip", "from", "7")) > 0 {
		t.Error("a random trip starts on the motorway")
	}
}
