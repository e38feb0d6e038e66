package platform_test

import (
	"encoding/csv"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

func dataModel(parts ...platform.Part) sim.Model {
	return platform.NewModel(sim.Model{Name: "platforms"}, parts...)
}

// expectWarnings checks that a scenario has one warning for each text, which contains it.
func expectWarnings(t *testing.T, c *platformtest.Case, texts ...string) {
	t.Helper()
	got := c.Load().Warnings
	all := strings.Join(got, "\n")
	isMissing := func(text string) bool { return !strings.Contains(all, text) }
	if len(got) != len(texts) || slices.ContainsFunc(texts, isMissing) {
		t.Errorf("expected warnings with %q, got:\n%s", texts, all)
	}
}

func TestARecordedPlatformLivesFromItsFirstReportToItsLast(t *testing.T) {
	c := platformtest.New(t, dataModel(), `
end: 1 h
areas: {strip: {west: 250 m, east: 1 km, south: -1 m, north: 1 m}}
templates:
  ship:
    vars: {load: 0 kg}
    rules:
      - {on: start, do: "observe(began, now); observe(pace, speed); observe(first_load, load)"}
      - {when: position.x > 250 m, do: "observe(passed, now)"}
      - {on: position_reported, do: "observe(loads, load)"}
      - {on: removed, do: "observe(ended, now); observe(last, position.x)"}
  post:
    rules:
      - {at: 0 s, do: "if exists(Anna): observe(seen, now)"}
      - {at: 99 s, every: 100 s, do: "if exists(Anna): observe(seen, now)"}
platforms:
  - {template: post}
  - {template: ship, tracks: t.csv, max_gap: 200 s, columns: {id: boat, load: "cargo (t)"}}
`, "t.csv", `boat,name,time (s),x (m),y (m),cargo
7,Anna,100,0,0,1
7,,200,500,0,2
7,Anna,700,600,0,3
7,Anna,800,700,0,4
`)
	expectWarnings(t, c, `t.csv:4:1: platforms[1].tracks.time: "7" has no report for 8m20s`)
	r := c.Run(3)
	for path, want := range map[string]float64{"began.count": 1, "began.max": 100, "pace.max": 5, "first_load.max": 1000, "passed.max": 150,
		"loads.mean": 2500, "ended.max": 800, "last.max": 700, "seen.count": 2, "seen.min": 199, "seen.max": 799} {
		r.Expect(path, want, 2e-9)
	}
}

func TestAnADSBExportReadsAsItIs(t *testing.T) {
	c := platformtest.New(t, dataModel(), `
start: 2020-06-30T00:00:00Z
end: 25 s
space: {kind: earth}
templates:
  plane:
    rules:
      - {on: start, do: "observe(lat, position.lat)"}
      - {at: 15 s, if: 'name == "SWR1 (b2)"', do: "observe(height, position.alt)"}
platforms: [{template: plane, tracks: t.csv}]
`, "t.csv", `time,icao24,lat,lon,callsign,baroaltitude (ft)
1593475190,a1,47.00,8,SWR1    ,
1593475210,a1,47.02,8,SWR1    ,1000
1593475200,b2,47.01,8,SWR1,1000
1593475205,b2,,,SWR1,
1593475210,b2,47.02,8,SWR1,
1593475212,b2,12,8,SWR1,
1593475220,b2,47.03,8,SWR1,2000
1593475230,b2,47.04,8,SWR1,2000
1593475240,b2,47.05,8,SWR1,2000
`)
	expectWarnings(t, c, `t.csv:2:1: platforms[0].tracks.time: this report of "a1" has no altitude`, "t.csv:5:1: platforms[0].tracks.lon: this row has no ID or no position", `t.csv:7:1: platforms[0].tracks.time: "b2" would need`,
		`t.csv:10:1: platforms[0].tracks.time: this report of "b2" is after the end`)
	r := c.Run(2)
	r.Expect("lat.min", r.Number("lat.max"), 1e-12)
	r.Expect("height.max", 457.2, 1e-9)
}

const twoWalks = `<?xml version="1.0"?><gpx>
<wpt lat="47.5" lon="8"><name>hut</name></wpt>
<trk><name>Anna</name><trkseg>
<trkpt lat="47" lon="8"><ele>400</ele><time>2024-03-01T06:00:00Z</time></trkpt>
<trkpt lat="47.005" lon="8"/></trkseg><trkseg>
<trkpt lat="47.01" lon="8"><ele>500</ele><time>2024-03-01T06:20:00Z</time></trkpt></trkseg></trk>
<trk><name>Bo</name><trkseg><trkpt lat="46" lon="8"><time>2024-03-01T06:05:00Z</time></trkpt></trkseg></trk>
</gpx>`

func TestGPXTracksBecomePlatforms(t *testing.T) {
	c := platformtest.New(t, dataModel(), `
end: 7 h
space: {kind: earth}
templates:
  walker:
    rules:
      - {on: start, do: "observe(began, now)"}
      - {at: 370 min, do: "observe(height, position.alt)"}
platforms: [{template: walker, tracks: w.gpx}]
`, "w.gpx", twoWalks)
	expectWarnings(t, c, `w.gpx:2: feature 1 ("hut"): it is not a GPX track`, "since 2024-03-01 00:00:00", "1 of its points have no time", `"Bo" has no altitude`,
		`"Bo" has only this report`)
	r := c.Run(2)
	r.Expect("began.count", 2, 0)
	r.Expect("began.min", 6*3600, 0)
	r.Expect("height.mean", 450, 1e-9)
}

func TestMistakesWithTracksHaveARemedy(t *testing.T) {
	mover := platform.DefinePart(platform.About{Name: "oars", Role: platform.MoverRole}, func(*platform.Slot, *sim.None) {})
	const table = "id,time,lat,lon\na,0,1,2\nb,0,1,2\n"
	for _, c := range []struct{ entry, table, want string }{
		{"template: boat, tracks: t.csv", table, `has "parts: {move: none}"`},
		{"template: ship, tracks: t.csv, count: 2", table, "both tracks and count"},
		{"template: ship, tracks: t.csv, name: x", table, "2 tracks, which cannot share one name"},
		{"template: ship, tracks: t.csv, max_gap: 0 s", table, "more than 0 s"},
		{"template: ship, max_gap: 1 s", table, "only an entry with tracks"},
		{"template: ship, tracks: t.csv, columns: {lta: y}", table, `did you mean "lat"`},
		{"template: ship, tracks: t.csv, columns: {alt: up}", table, `no column "up"`},
		{"template: ship, tracks: t.csv", "boat,time,lat,lon\na,0,1,2", "may also be called mmsi"},
		{"template: ship, tracks: t.csv", "id,time,lon\na,0,2", `no column "lat"`},
		{"template: ship, tracks: t.csv", "id,time,lat,lon\na,0,-122,37", "t.csv:2:1: platforms[0].tracks.lon: -122 is not a latitude"},
		{"template: ship, tracks: t.csv", "id,time,lat,lon\na,7200 s,1,2", "no track has a position between the start and the end"},
		{"template: ship, tracks: t.geojson", table, "not GeoJSON, GPX"},
	} {
		platformtest.New(t, dataModel(mover), "end: 1 h\nspace: {kind: earth}\ntemplates: {ship: {}, boat: {parts: {move: oars}}}\nplatforms: [{"+c.entry+"}]",
			"t.csv", c.table, "t.geojson", c.table).Refused(c.want)
	}
}

// harbourReports reads an AIS export by itself, and returns the positions by time and vessel.
func harbourReports(t *testing.T, path string) map[sim.Time]map[string]sim.Vec {
	data, err := os.ReadFile(path)
	if err != nil {
		t.Skip(err)
	}
	rows, err := csv.NewReader(strings.NewReader(string(data))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	reports, seen := map[sim.Time]map[string]sim.Vec{}, map[string]bool{}
	for _, row := range rows[1:] {
		date, _ := time.Parse("2006-01-02T15:04:05", row[0])
		at := sim.Time(date.Sub(time.Date(2020, 6, 30, 0, 0, 0, 0, time.UTC)))
		lon, _ := strconv.ParseFloat(row[1], 64)
		lat, _ := strconv.ParseFloat(row[2], 64)
		if reports[at] == nil {
			reports[at] = map[string]sim.Vec{}
		}
		if _, repeated := reports[at][row[3]]; seen[row[3]] && !repeated { // Others see a first report a lookahead late.
			reports[at][row[3]] = sim.Vec{X: lon, Y: lat}
		}
		seen[row[3]] = true
	}
	return reports
}

func TestRealVesselsAreSeenWhereTheyReported(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes a second")
	}
	path, _ := filepath.Abs("../../shared/data/ny-harbor/ais-2020-06-30.csv")
	reports := harbourReports(t, path)
	var right atomic.Int64
	witness := platform.DefinePart(platform.About{Name: "witness"}, func(s *platform.Slot, _ *sim.None) {
		s.Looks(math.Inf(1))
		look := platform.DefineEvent(s, "look", sim.Planned, func(p *platform.Platform, _ sim.None) {
			for _, seen := range p.Near(1e6, platform.Selection{}) {
				want, ok := reports[p.Now()][p.World().String(p.Contact(&seen).Name)]
				if ok && p.World().Space().Distance(want, seen.Position) < 1e-6 {
					right.Add(1)
				}
			}
			p.Context().Again(sim.Second)
		})
		s.OnStart(func(p *platform.Platform) { look.Schedule(p.Context(), 0, sim.None{}) })
	})
	r := platformtest.New(t, dataModel(witness), fmt.Sprintf(`
start: 2020-06-30T00:00:00Z
end: 1 h
space: {kind: earth}
templates:
  ship: {rules: [{on: start, do: "observe(began, now)"}]}
  tower: {parts: {eye: witness}}
platforms:
  - {template: tower, at: {lat: 40.6 deg, lon: -74 deg}}
  - {template: ship, tracks: %q, max_gap: 1 h, columns: {name: none}}
`, path)).Run(4)
	r.Expect("began.count", 295, 0)
	want := 0
	for _, vessels := range reports {
		want += 2 * len(vessels)
	}
	if int(right.Load()) != want {
		t.Errorf("%d of %d positions are those of the reports", right.Load(), want)
	}
}

func TestTheHarbourDataHasNoFlaws(t *testing.T) {
	path, _ := filepath.Abs("../scenarios/data/harbour/ais.csv")
	c := platformtest.New(t, dataModel(), fmt.Sprintf(`
start: 2024-06-01T08:00:00Z
end: 1 h
space: {kind: earth}
templates: {ship: {rules: [{on: start, do: "observe(began, now)"}]}}
platforms: [{template: ship, tracks: %q}]
`, path))
	if warnings := c.Load().Warnings; len(warnings) > 0 {
		t.Error(warnings)
	}
	c.Run().Expect("began.count", 36, 0)
}
