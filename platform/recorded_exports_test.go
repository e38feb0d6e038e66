package platform_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
)

const (
	cadastreHeader = "MMSI,BaseDateTime,LAT,LON,SOG,COG,Heading,VesselName\n"
	openSkyHeader  = "time,icao24,lat,lon,velocity,vertrate,baroaltitude,geoaltitude,lastposupdate\n"
	trafficHeader  = "timestamp,icao24,latitude,longitude,groundspeed,altitude,geoaltitude,lastcontact\n"
)

// exportCase starts at 10:00 UTC on 1 May 2024, the Unix time 1714557600, in another time zone. It
// observes the variable v, which reads a heading.
func exportCase(t *testing.T, variable, entry, more, table string) *platformtest.Case {
	name, _, _ := strings.Cut(variable, ":")
	return platformtest.New(t, dataModel(), fmt.Sprintf(`
start: 2024-05-01T12:00:00+02:00
end: 1 h
space: {kind: earth}
templates:
  craft:
    vars: {%s}
    rules:
      - {on: position_reported, do: "observe(height, position.alt); observe(t, now); observe(v, %s)"}
platforms: [{template: craft, tracks: t.csv%s}]
%s`, variable, name, entry, more), "t.csv", table)
}

func TestKnownExportsAreReadAsTheirPublishersMeanThem(t *testing.T) {
	cadastre := cadastreHeader + "7,2024-05-01T10:01:00,55,11,12.0,-139.6,270,A\n" +
		"7,2024-05-01T10:02:00,55,11,-0.1,-49.6,511,A\n7,2024-05-01T10:03:00,55,11,-50.4,360.0,511,A\n"
	danish := "# Timestamp,Type of mobile,MMSI,Latitude,Longitude,SOG,IMO\n" +
		"01/05/2024 10:01:00,Class A,7,55,11,10,Unknown\n01/05/2024 10:02:00,Class A,7,55,11,10,9\n"
	openSky := openSkyHeader + "1714557670,a,55,11,200,0,9000,9100,1714557660.5\n" +
		"1714557680,a,55,11,200,0,9000,9100,1714557660.5\n1714557730,a,55.1,11,200,0,8000,,1714557720\n"
	traffic := trafficHeader + "1714557660,a,55,11,400,35000,36000,1\n1714557720,a,55.111,11,400,NaN,36000,1\n"
	type want map[string]float64
	for name, c := range map[string]struct {
		variable, entry, more, table string
		want                         want
	}{
		"speeds of MarineCadastre": {"sog: 1 kt", "", "", cadastre,
			want{"v.min": 12 * knot, "v.max": 52 * knot, "t.min": 60}},
		"courses of MarineCadastre":       {"cog: 1 deg", "", "", cadastre, want{"v.min": 270, "v.max": 270}},
		"a variable of a plain number":    {"sog: 1", "", "", cadastre, want{"v.min": 12, "v.max": 52}},
		"a variable with its own heading": {"pace: 1 kt", ", columns: {pace: SOG}", "", cadastre, want{"v.min": 12 * knot}},
		"a unit of the user's": {"sog: 1 kt", "", "mappings: {t.csv: {headings: {SOG: sog (m/s)}}}", cadastre,
			want{"v.min": 12}},
		"a value of the user's": {"sog: 1 kt", "", "mappings: {t.csv: {values: {SOG: {-0.1: 2}}}}", cadastre,
			want{"v.min": 2 * knot}},
		"decimal commas": {"cog: 1 deg", "", "", strings.NewReplacer(",", ";", ".", ",").Replace(cadastre),
			want{"v.min": 270, "v.max": 270}},
		"the second form of MarineCadastre": {"sog: 1 kt", "", "",
			"mmsi,base_date_time,longitude,latitude,sog,cog\n7,2024-05-01 10:01:00,11,55,3,0\n7,2024-05-01 10:02:00,11,55,3,0\n",
			want{"v.max": 3 * knot, "t.min": 60}},
		"Danish dates":   {"sog: 1 kt", "", "", danish, want{"v.max": 10 * knot, "t.min": 60, "t.max": 120}},
		"Danish unknown": {"imo: 1", "", "", danish, want{"v.min": 1, "v.max": 9}},
		"an order of the user's": {"sog: 1 kt", "", "mappings: {t.csv: {dates: month first}}",
			strings.ReplaceAll(danish, "01/05", "05/01"), want{"t.min": 60}},
		"OpenSky": {"geoaltitude: 1 m", "", "", openSky,
			want{"t.count": 2, "t.min": 60.5, "t.max": 120, "height.min": 8000, "height.max": 9100, "v.min": 9100}},
		"columns of the user's": {"velocity: 1 m/s", ", columns: {time: time, alt: baroaltitude}", "", openSky,
			want{"t.count": 3, "t.min": 70, "height.max": 9000}},
		"an ignored heading": {"velocity: 1 m/s", "", "mappings: {t.csv: {ignore: [geoaltitude]}}", openSky,
			want{"height.max": 9000}},
		"OpenSky's REST API": {"velocity: 1 m/s", "", "",
			"icao24,time_position,last_contact,longitude,latitude,baro_altitude,velocity,geo_altitude\n" +
				"a,1714557660,1714557669,11,55,900,70,\na,1714557720,1714557729,11,55,900,70,950\n",
			want{"t.min": 60, "height.min": 900, "height.max": 950, "v.min": 70}},
		"traffic": {"groundspeed: 1 kt", "", "", traffic,
			want{"height.min": 35000 * foot, "height.max": 36000 * foot, "v.min": 400 * knot}},
		"flights of one aircraft": {"groundspeed: 1 kt", "", "",
			strings.NewReplacer("lastcontact", "flight_id", "NaN,36000,1", "NaN,36000,2").Replace(traffic), want{"t.count": 2}},
		"a unit in a heading": {"groundspeed: 1 kt", "", "", strings.NewReplacer(",altitude", ",altitude (m)", "NaN", "9").Replace(
			strings.ReplaceAll(traffic, "35000", "900")), want{"height.max": 900}},
		"readsb": {"baro_rate: 1 m/s", "", "",
			"now,hex,t,alt_baro,alt_geom,baro_rate,lat,lon,seen_pos\n" +
				"1714557662,a,B738,1000,,600,55,11,2.0\n1714557720,a,B738,1000,1100,600,55,11,0\n",
			want{"t.min": 60, "t.max": 120, "height.min": 1000 * foot, "height.max": 1100 * foot, "v.min": 10 * foot}},
	} {
		t.Run(name, func(t *testing.T) {
			export := exportCase(t, c.variable, c.entry, c.more, c.table)
			expectWarnings(t, export)
			if formats := export.Load().Formats; len(formats) != 1 || !strings.HasPrefix(formats[0], "t.csv: ") {
				t.Errorf("the formats are %q", formats)
			}
			r := export.Run()
			for path, x := range c.want {
				r.Expect(path, x, 1e-9)
			}
		})
	}
}
