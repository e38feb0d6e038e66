package platforms_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// tuesday starts at 06:00. From 07:00 to 08:00, 600 vehicles drive east on High Street.
func tuesday(t *testing.T, settings, counts string) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), "start: 2026-03-03 06:00\nservices:\n"+
		"  city: {is: roads, file: l.csv, nodes: n.csv, matrix: od.csv, profile: [0, 1], "+settings+"}\n",
		"l.csv", "from,to,name\na,b,High Street\n", "n.csv", "name,x (m),y (m)\na,0,0\nb,10,0\n",
		"od.csv", "from,to,trips\na,b,600\nb,a,120\n", "c.csv", counts)
}

func TestTypedCountsFitLikeCleanOnes(t *testing.T) {
	const ignored = "1 of 2 counts"
	for i, c := range []struct{ settings, table, warning string }{
		{"", "heading,start,end,count|90,1 h,2 h,600", ""},
		{"", "heading,start,end,count (veh)|E,7 AM,8\u00a0AM,600|westbound,7am,8am,120", ""},
		{"", "Direction,Time,Count (veh/h)|EB,07:00–07:30,600|both,7:30-8 am,720", ""},
		{"", "from,to,count_vph|07:00,07:05,720", ""},
		{"", "time,count|0700_0730,360|0730_0800,360", ""},
		{"", "hour,count|1,5|8,720|24,5", "2 of 3 counts"},
		{"", "period,count|AM peak,720", "is unclear"},
		{"", "time,count|07:05,60|07:10,60", ""},
		{"", "time,count|07:00-07:14,180|07:15-07:29,180", ""},
		{"", "time,count (veh/5 min)|2026-03-03 07:05,60", ""},
		{", times: clock", "start,end,count|07:00,08:00,720", ""},
		{", times: clock", "start,count|07:15,180|07:30,180", ""},
		{", sample: 0.5", "count (veh/h)|720", ""},
		{"", "start,end,count|1 h,2 h,720", ""},
		{"", "date,time,count|2019-05-05,7-8,720", "days of the counts are not used"},
		{"", "direction,count|N,720", "no link there runs"},
		{", interval: 15 min", "time,count|7-8,720|07:05-07:10,5", "do not fill intervals"},
		{"", "day,time,count|Mon-Fri,7-8,720|Sat,7-8,5", ignored},
		{"", "date,time,count|2026-03-03,7-8,720|2026-03-02,7-8,5", ignored},
		{"", "start,end,count|7 am,8 am,720|4 pm,5 pm,5", ignored},
		{"", "start,end,count|7 am,8 am,720|5 am,6 am,5", ignored},
		{"", "start,end,count|7 am,8 am,720|6 am,9 am,2000", ignored},
		{"", "start,end,count|2026-03-03 07:00,2026-03-03 08:00,720|2026-03-01,2026-03-02,5", ignored},
	} {
		if !tier.IsFull() && i%4 != 1 {
			continue
		}
		t.Run(c.table, func(t *testing.T) {
			table := "name," + strings.ReplaceAll(c.table, "|", "\nHigh\u00a0Street,")
			study := tuesday(t, "counts: c.csv"+c.settings, table)
			study.Run().Expect("city.geh", 0, 0.5)
			got := study.Load().Warnings
			if !strings.Contains(fmt.Sprint(got), c.warning) || c.warning == "" && len(got) > 0 {
				t.Errorf("the warnings are %v, want %q", got, c.warning)
			}
		})
	}
	tuesday(t, "counts: c.csv", "name,direction,count\nHigh Street,inbound,5").Refused("is not understood")
	tuesday(t, "counts: c.csv", "name,start,end,count\nHigh Street,01:00,02:00,720").Refused("times: clock", "times: clock")
	tuesday(t, "counts: c.csv", "name,period,count\nHigh Street,AM,5\nHigh Street,PM,5").Refused(`"AM" is unclear`)
	tuesday(t, "counts: c.csv", "name,time,count\nHigh Street,07:00,5\nHigh Street,16:00,5").Refused("has no end")
	tuesday(t, "counts: c.csv", "name,count (km)\nHigh Street,5").Refused(`unknown unit "km"`)
}

func TestCountsByDirectionNeedCoordinates(t *testing.T) {
	study := platformtest.New(t, platforms.Model(),
		"services: {city: {is: roads, file: l.csv, matrix: od.csv, counts: c.csv}}\n",
		"l.csv", "from,to,name,length (m)\na,b,High Street,100\n",
		"od.csv", "from,to,trips\na,b,60\n", "c.csv", "name,direction,count\nHigh Street,E,60\n")
	study.Refused("no coordinates")
}

func TestChangesAndFlowsTakeTimesOfDay(t *testing.T) {
	for _, window := range []string{
		`during: "07:00-07:30"}`,
		`during: "22:00 – 07:30"}`,
		`from: 7 AM, until: 7.30 am}`,
		`from: "07:00", until: "07:30"}, times: clock`,
		`from: "05:30", for: 2 h}, times: clock`,
		`from: "07:00", until: "07:30"}`,
		`from: "01:00", until: 2 * 45 min}, times: elapsed`,
	} {
		const east = "{name: High Street, heading: E, "
		tuesday(t, "changes: "+east+"closed: true, "+window, "").Run().Expect("city.postponed", 300, 1)
		flow := "flows: {x: " + east + strings.Replace(window, "}", "}}", 1)
		tuesday(t, flow, "").Run().Expect("city.flows.x", 300, 1)
	}
	c := town(t, "s,t,600,10,3600", "trips: trips.csv, times: clock", "start: 2026-03-03 06:00",
		"trips.csv", tripsHeader+"07:00,s,t\n")
	expectNear(t, "the departure", columnWhere(tablesOf(t, c)("city_trips"), "depart_s")[0], 3600, 0)
}

// Twice the capacity arrives for an hour, so the mean wait is half an hour.
func TestASampleJamsLikeTheWholeDemand(t *testing.T) {
	for _, sample := range []string{"1", "0.1"} {
		for _, change := range []string{"capacity: 1000/h", "capacity: 1000/h, for: 3 h"} {
			r := town(t, "s,a,600,10,3600 a,t,600,10,3600", "matrix: od.csv, sample: "+sample+
				", changes: {link: a>t, "+change+"}, flows: {x: {link: s>a, for: 1 h}}", "",
				"od.csv", "from,to,trips\ns,t,2000\n").Run()
			r.Expect("city.trip_time", 120+1800, 15)
			r.Expect("city.flows.x", 1000*(3600-120)/3600.0+2*600/7.5, 15) // with those in the jam
		}
	}
}

// dualCarriageway has a road of some class that enters from the west, and a lane near its end.
const dualCarriageway = `<osm version="0.6">
<node id="1" lat="0.0001" lon="10.002"/><node id="2" lat="-0.0001" lon="10"/><node id="3" lat="0" lon="10.05"/>
<node id="4" lat="0" lon="10.06"/><node id="5" lat="0.001" lon="10"/><node id="6" lat="0" lon="10.07"/>
<way id="1"><nd ref="2"/><nd ref="3"/><nd ref="1"/><tag k="highway" v="%s"/><tag k="oneway" v="yes"/>
  <tag k="ref" v="B9"/></way>
<way id="2"><nd ref="3"/><nd ref="4"/><nd ref="6"/><tag k="highway" v="primary"/>
  <tag k="name" v="Bridge Street; Ring"/><tag k="ref" v="B 9;E60"/><tag k="bridge:name" v="Old Bridge"/></way>
<way id="3"><nd ref="4"/><nd ref="5"/><tag k="highway" v="residential"/></way>
</osm>`

func onDualCarriageway(t *testing.T, class, settings string, files ...string) *platformtest.Result {
	return platformtest.New(t, platforms.Model(),
		"space: {kind: earth}\nservices:\n  city: {is: roads, file: map.osm, "+settings+"}\n",
		append(files, "map.osm", fmt.Sprintf(dualCarriageway, class))...).Run()
}

func TestTripsAtTheBorderUseTheRightCarriageway(t *testing.T) {
	for _, class := range []string{"trunk", "motorway"} {
		// The zone holds the ends of both carriageways, of either, or of none.
		for _, zone := range []string{"10.001,120", "10,30", "10.002,30", "10,0"} {
			r := onDualCarriageway(t, class, "zones: z.csv, matrix: od.csv, flows: {x: {way: 1}}",
				"z.csv", "name,lat,lon,radius (m)\ntown,0,10.07,9\ngate,0,"+zone,
				"od.csv", "from,to,trips\ngate,town,20\ntown,gate,30\n")
			expectNear(t, "the flow on a "+class+" from "+zone, r.Number("city.flows.x"), 50, 0)
		}
	}
	onDualCarriageway(t, "trunk", "trips: t.csv", "t.csv",
		"depart,from_lat,from_lon,to_lat,to_lon\n0,0,10,0,10.07\n0,0,10.07,0,10\n").Expect("city.arrived", 2, 0)
}

func TestARoadIsClosedByAnyOfItsNamesAndNumbers(t *testing.T) {
	for _, name := range []string{"B9", "b 9", "E 60", "Ring", "Bridge Street", "Old Bridge"} {
		r := onDualCarriageway(t, "trunk", "matrix: od.csv, changes: {closed: true, name: "+name+"}",
			"od.csv", "from,to,trips\n4,6,7\n4,5,3\n")
		expectNear(t, "the trips that need "+name, r.Number("city.without_route"), 7, 0)
	}
}

func TestTheLastCornerOfASquareIsNoTotal(t *testing.T) {
	c := platformtest.New(t, platforms.Model(), "services: {city: {is: roads, file: l.csv, nodes: n.csv, trips: 5}}",
		"l.csv", "from,to\na,b\na,c\nb,d\nc,d\n", "n.csv", "name,x (m),y (m)\na,0,0\nb,90,0\nc,0,90\nd,90,90\n")
	if warnings := c.Load().Warnings; len(warnings) > 0 {
		t.Errorf("got %v, want no warning", warnings)
	}
}

func TestACountWithAPointForThousandsIsNamed(t *testing.T) {
	for other, want := range map[string]string{"720": "as 1.8 vehicles", "720.5": "", "1720": ""} {
		study := tuesday(t, "counts: c.csv", "name,count\nHigh Street,1.800\nHigh Street,"+other)
		expectWarningOn(t, []string{fmt.Sprint(study.Load().Warnings)}, "is read as", want)
	}
}
