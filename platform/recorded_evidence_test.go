package platform_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
)

// northward returns a table with a row for each of 8 minutes. In the row, TIME stands for the Unix
// time, and LAT for the latitude of something that goes north at a speed in m/s.
func northward(header, row string, speed float64) string {
	table := header + "\n"
	for i := range 8 {
		lat := 47 + speed*60*float64(i)/metresPerDegree
		table += strings.NewReplacer("TIME", fmt.Sprint(tenOClock+60*i), "LAT", fmt.Sprintf("%.5f", lat)).Replace(row) + "\n"
	}
	return table
}

const libraryHeader = "timestamp,icao24,latitude,longitude,altitude,geoaltitude,groundspeed"

func TestTheSpeedsTellPyOpenSkyFromTraffic(t *testing.T) {
	for speed, c := range map[float64]struct {
		format string
		height float64
	}{230: {"pyopensky", 9000}, 230 * knot: {"traffic", 9000 * foot}} {
		export := exportCase(t, "groundspeed: 1 kt", "", "", northward(libraryHeader, "TIME,a,LAT,8,,9000,230", speed))
		expectWarnings(t, export)
		if formats := export.Load().Formats; len(formats) != 1 || !strings.Contains(formats[0], c.format) {
			t.Errorf("the formats are %q", formats)
		}
		r := export.Run()
		r.Expect("height.mean", c.height, 1e-9)
		r.Expect("v.mean", speed, 1e-9)
	}
}

func TestAnOpenUnitIsRefusedWithTheLineThatSettlesIt(t *testing.T) {
	const plain = "id,time,lat,lon,"
	const altitudes = `t.csv: {headings: {altitude: "altitude (UNIT)", geoaltitude: "geoaltitude (UNIT)"}}`
	for name, c := range map[string]struct {
		variable, entry, more, table string
		// line is what the refusal proposes, and filled is the scenario's end that it leads to.
		line, filled string
		path         string
		want         float64
	}{
		"nothing moves": {"spare: 1", "", "", northward(libraryHeader, "TIME,a,LAT,8,,9000,0", 0),
			altitudes, "m", "height.mean", 9000},
		"one snapshot": {"spare: 1", "", "", libraryHeader + "\n1714557600,a,47,8,900,,230\n1714557600,b,48,8,,700,230\n",
			altitudes, "m", "height.mean", 800},
		"a converted export": {"spare: 1", "", "", northward("now,hex,lat,lon,alt_baro,gs", "TIME,a,LAT,8,9000,720", 200),
			`t.csv: {headings: {alt_baro: "alt_baro (UNIT)", gs: "gs (km/h)"}}`, "m", "height.mean", 9000},
		"an unread heading": {"spare: 1", "", "", northward(plain+"speed (m/s)", "a,TIME,LAT,8,20", 20*knot),
			`t.csv: {headings: {"speed (m/s)": "speed (kt)"}}`, "", "t.count", 8},
		"the words of a heading": {"sog: 1 kt", "", "", northward(plain+"sog_kt", "a,TIME,LAT,8,20", 20),
			`t.csv: {headings: {sog_kt: "sog (m/s)"}}`, "", "v.mean", 20},
		"a mapping": {"pace: 1 kt", "", "mappings: {t.csv: {headings: {Speed: pace (kt)}}}",
			northward(plain+"Speed", "a,TIME,LAT,8,50", 50*0.44704), `t.csv: {headings: {Speed: "pace (mph)"}}`, "", "v.mean", 50 * 0.44704},
		"a height": {"spare: 1", "", "", northward(plain+"HEIGHT", "a,TIME,LAT,8,100", 20),
			`t.csv: {headings: {HEIGHT: "alt (UNIT)"}}`, "ft", "height.mean", 100 * foot},
		"an order of coordinates": {"spare: 1", "", "", northward("id,time,Position", `a,TIME,"LAT,8.5"`, 20),
			`t.csv: {headings: {Position: "<lat,lon or lon,lat>"}}`, "", "t.count", 8},
		"positions under any heading": {"spare: 1", "", "", northward("id,time,Ort", `a,TIME,POINT Z (8 LAT 70)`, 20),
			`t.csv: {headings: {Ort: "lon,lat,alt (UNIT)"}}`, "m", "height.mean", 70},
	} {
		t.Run(name, func(t *testing.T) {
			exportCase(t, c.variable, c.entry, c.more, c.table).Refused(c.line)
			if strings.Contains(c.line, "UNIT") {
				exportCase(t, c.variable, c.entry, "mappings:\n  "+c.line, c.table).Refused("a blank for the unit")
			}
			line := strings.NewReplacer("UNIT", c.filled, "<lat,lon or lon,lat>", "lat,lon").Replace(c.line)
			settled := exportCase(t, c.variable, c.entry, "mappings:\n  "+line, c.table)
			if warnings := strings.Join(settled.Load().Warnings, "\n"); strings.Contains(warnings, "is not used") {
				t.Error(warnings)
			}
			settled.Run().Expect(c.path, c.want, 1e-9)
		})
	}
}

func TestAContradictedUnitIsCorrectedWhereItIsWritten(t *testing.T) {
	table := northward("id,time,lat,lon,speed", "a,TIME,LAT,8,36", 10)
	exportCase(t, "pace: 1 kt", ", columns: {pace: speed (kt)}", "", table).Refused(`pace: "speed (km/h)"`)
	table = strings.Replace(table, "speed", "sog (kt)", 1)
	exportCase(t, "sog: 1 kt", "", "", table).Refused(`as in "sog (km/h)"`)
	exportCase(t, "sog: 1 kt", "", "mappings: {t.csv: {speeds: unchecked}}", table).Run().Expect("v.mean", 36*knot, 1e-9)
}

func TestOtherSpeedsAreNotCompared(t *testing.T) {
	table := northward("now,hex,lat,lon,alt_baro,gs,ias,WindSpeed (kt),u (kt)", "TIME,a,LAT,8,39000,466,240,240,240", 240)
	exportCase(t, "ias: 1 kt", "", "", table).Run().Expect("v.mean", 240*knot, 1e-9)
}

func TestWithoutTerrainTheGroundIsAtSeaLevel(t *testing.T) {
	const table = "now,hex,lat,lon,alt_baro,alt_geom,on_ground\n1714557600,a,52,4,2500,,0\n1714557660,a,52.01,4,1000,,1\n" +
		"1714557720,a,52.02,4,ground,150,0\n"
	r := exportCase(t, "alt_baro: 1 m", "", "", table).Run()
	r.Expect("height.mean", 3500*foot/3, 1e-9)
	r.Expect("v.min", 0, 0)
}

func TestFlightradar24HasOneFlightWhoseCallsignMayComeLate(t *testing.T) {
	table := northward("Timestamp,UTC,Callsign,Position,Altitude,Speed,Direction", `TIME,,AB1,"LAT,9.5",1000,250,0`, 250*knot)
	export := exportCase(t, "direction: 1 deg", "", "", strings.Replace(table, "AB1", "", 2))
	expectWarnings(t, export)
	r := export.Run()
	r.Expect("height.count", 8, 0)
	r.Expect("height.mean", 1000*foot, 1e-9)
}

func TestTheAgeAppliesUnlessOtherTimesAreChosen(t *testing.T) {
	for entry, c := range map[string]struct {
		heading string
		first   float64
	}{"": {"now", 55}, ", columns: {time: logged}": {"logged", 55}, ", columns: {time: corrected}": {"now", 50}} {
		table := "id," + c.heading + ",corrected,lat,lon,seen_pos\na,1714557660,1714557650,47,8,5\n"
		exportCase(t, "spare: 1", entry, "", table).Run().Expect("t.min", c.first, 0)
	}
}

func TestEachTrackHasItsOwnPace(t *testing.T) {
	table, gpx := "id,time,lat,lon\n", "<gpx>"
	for _, track := range []struct {
		id string
		// step is in minutes, and no report is made from 2:00 until silentUntil.
		step, silentUntil int
	}{{"boat", 60, 0}, {"ferry", 5, 180}} {
		gpx += "<trk><name>" + track.id + "</name><trkseg>"
		for minute := 0; minute <= 300; minute += track.step {
			if at := fmt.Sprintf("2024-05-01T%02d:%02d:00Z", minute/60, minute%60); minute <= 120 || minute >= track.silentUntil {
				table += track.id + "," + at + ",57,7\n"
				gpx += `<trkpt lat="57" lon="7"><time>` + at + "</time></trkpt>"
			}
		}
		gpx += "</trkseg></trk>"
	}
	for name, content := range map[string]string{"t.csv": table, "t.gpx": gpx + "</gpx>"} {
		c := platformtest.New(t, dataModel(), `
start: 2024-05-01T00:00:00Z
end: 6 h
space: {kind: earth}
templates:
  craft: {}
  post:
    rules:
      - {at: 150 min, if: exists(boat), do: count(boat_seen)}
      - {at: 150 min, if: not exists(ferry), do: count(ferry_hidden)}
platforms: [{template: craft, tracks: `+name+`}, {template: post, at: {lat: 57 deg, lon: 7 deg}}]
`, name, content)
		expectWarnings(t, c, `"ferry" has no report for 1h`)
		r := c.Run()
		r.Expect("boat_seen", 1, 0)
		r.Expect("ferry_hidden", 1, 0)
	}
}

func TestASatelliteKeepsItsReportsAndTwoShipsWithOneIDAreRefused(t *testing.T) {
	satellite := exportCase(t, "spare: 1", "", "", northward("id,time,lat,lon", "a,TIME,LAT,8", 7000))
	expectWarnings(t, satellite)
	satellite.Run().Expect("t.count", 8, 0)

	table := "id,time (s),lat,lon\n"
	for i := range 10 {
		table += fmt.Sprintf("a,%d,%d,8\n", 60*i, 47+i%2*5)
	}
	exportCase(t, "spare: 1", "", "", table).Refused("max_speed: <speed>")
	exportCase(t, "spare: 1", ", max_speed: 60 kt", "", table).Run().Expect("t.count", 5, 0)
}

func TestPositionsInOneColumnOnAPlaneNeedAUnit(t *testing.T) {
	const text = "end: 1 h\ntemplates: {craft: {rules: [{on: start, do: \"observe(north, position.y)\"}]}}\n" +
		"platforms: [{template: craft, tracks: t.csv}]\n"
	const table = "id,time (s),geometry\na,0,POINT (3 4)\na,60,POINT (3 5)\n"
	platformtest.New(t, dataModel(), text, "t.csv", table).Refused(`t.csv: {headings: {geometry: "x,y (UNIT)"}}`)
	platformtest.New(t, dataModel(), text+`mappings: {t.csv: {headings: {geometry: "x,y (km)"}}}`, "t.csv", table).
		Run().Expect("north.mean", 4000, 0)
}

func TestLettersGiveTheHemispheres(t *testing.T) {
	c := platformtest.New(t, dataModel(), `
end: 1 h
space: {kind: earth}
templates: {craft: {rules: [{on: position_reported, do: "observe(lat, position.lat); observe(lon, position.lon)"}]}}
platforms: [{template: craft, tracks: t.csv, columns: {alt: none}}]
`, "t.csv", "id,time (s),LATITUDE,N/S,LONGITUDE,E/W\na,0,0.02,N,70,W\na,60,0.01,S,-70,W\n")
	expectWarnings(t, c)
	r := c.Run()
	r.Expect("lat.mean", 0.005, 1e-9)
	r.Expect("lon.max", -70, 1e-9)
}
