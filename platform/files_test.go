package platform_test

import (
	"os"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// The lake has 84 m² and an island, and the ponds 16 m² of which 4 lie in the lake.
const waters = `{"type": "FeatureCollection", "features": [
{"type": "Feature", "properties": {"name": "lake"}, "geometry": {"type": "Polygon", "coordinates":
  [[[0,0],[10,0],[10,10],[0,10]], [[2,2],[6,2],[6,6],[2,6]]]}},
{"type": "Feature", "properties": {"name": "ponds"}, "geometry": {"type": "MultiPolygon", "coordinates":
  [[[[8,2],[12,2],[12,4],[8,4]]], [[[90000,0],[90002,0],[90002,4],[90000,4]]]]}},
{"type": "Feature", "properties": {"name": "pier"}, "geometry": {"type": "Point", "coordinates": [3,4]}},
{"type": "Feature", "properties": {"name": "path"}, "geometry": {"type": "MultiLineString", "coordinates": [[[0,0],[1,0]], [[1,0],[1,7]]]}}
]}`

func TestAnAreaFromAFileIsEnteredAndLeftAtTheExactTimes(t *testing.T) {
	c := platformtest.New(t, dataModel(), `
end: 1 min
areas: {water: w.geojson}
templates:
  duck:
    rules:
      - {when: inside(water), do: "observe(entered, now)"}
      - {when: not inside(water), if: now > 0 s, do: "observe(left, now)"}
platforms: [{template: duck, name: Donald, tracks: t.csv}]
`, "w.geojson", waters, "t.csv", "time (s),x (m),y (m)\n0,-1,3\n20,19,3")
	expectWarnings(t, c, `w.geojson:6: feature 3 ("pier"): it is not a polygon, and is not used here (2 in all)`)
	r := c.Run()
	for path, want := range map[string]float64{"entered.count": 2, "entered.min": 1, "entered.max": 7, "left.count": 2, "left.min": 3, "left.max": 13} {
		r.Expect(path, want, 2e-9)
	}
}

func TestPlatformsSpreadEvenlyOverScatteredPolygons(t *testing.T) {
	r := platformtest.New(t, dataModel(), `
end: 1 s
areas: {lake: {file: w.geojson, feature: lake}, ponds: {file: w.geojson, feature: ponds}}
templates:
  duck:
    rules:
      - on: start
        do: |
          observe(far, 1 if position.x > 1 km else 0)
          observe(both, 1 if inside(lake) and inside(ponds) else 0)
          observe(wet, 1 if inside(lake) or inside(ponds) else 0)
platforms: [{template: duck, count: 10000, in: w.geojson}]
`, "w.geojson", waters).Run()
	r.Expect("wet.min", 1, 0)
	r.Expect("far.mean", 8.0/96, 0.01)
	r.Expect("both.mean", 4.0/96, 0.007)
}

func TestPlacesAndRoutesComeFromFiles(t *testing.T) {
	var points []sim.Vec
	guide := platform.DefinePart(platform.About{Name: "guide"}, func(s *platform.Slot, set *struct{ Route platform.Route }) {
		points = s.World().Points(set.Route)
	})
	platformtest.New(t, dataModel(guide), `
end: 1 s
space: {kind: earth}
places: {hut: {file: w.gpx, feature: hut}}
routes: {walk: {file: w.gpx, feature: Anna}}
templates: {walker: {parts: {g: {is: guide, route: walk}}, rules: [{on: start, do: "observe(lat, position.lat / 1 deg)"}]}}
platforms: [{template: walker, at: hut}]
`, "w.gpx", twoWalks).Run().Expect("lat.max", 47.5, 1e-12)
	if len(points) != 3 || points[2] != (sim.Vec{X: 8, Y: 47.01, Z: 500}) {
		t.Errorf("the route is %v", points)
	}
}

func TestMistakesWithFilesOfFeaturesHaveARemedy(t *testing.T) {
	for section, want := range map[string]string{
		"areas: {a: {file: w.geojson, feature: laek}}":       `w.geojson has no polygon called "laek"`,
		"areas: {a: {file: w.geojson, feature: sea}}":        `the names are ["lake" "ponds"]`,
		"areas: {a: {feature: lake}}":                        "specify a file of features",
		"areas: {a: {file: w.geojson, where: {name: laek}}}": `did you mean "lake"`,
		"areas: {a: {file: w.geojson, where: {naem: any}}}":  `did you mean "name"`,
		"areas: {a: {file: w.geojson, where: water}}":        "expected properties with their values",
		"areas: {a: x.geojson}":                              `did you mean "w.geojson"`,
		"areas: {a: w.gpx}":                                  "w.gpx has no polygon",
		"areas: {a: bow.json}":                               "bow.json:1: feature 1: ring 1 of polygon 1",
		"areas: {a: k.kml}":                                  "ogr2ogr",
		"routes: {r: w.gpx}":                                 "choose one with {file: ..., feature: NAME}",
	} {
		platformtest.New(t, dataModel(), "end: 1 s\nspace: {kind: earth}\ntemplates: {t: {}}\nplatforms: [{template: t}]\n"+section,
			"w.geojson", strings.ReplaceAll(waters, "9000", "2"), "w.gpx", twoWalks, "k.kml", "<kml/>",
			"bow.json", `{"type":"Polygon","coordinates":[[[0,0],[1,1],[1,0],[0,1]]]}`).Refused(want)
	}
}

func TestPlatformsSpreadEvenlyOverAnAreaThatReachesAPole(t *testing.T) {
	r := platformtest.New(t, dataModel(), `
end: 1 s
space: {kind: earth}
templates: {post: {rules: [{on: start, do: "observe(lat, position.lat / 1 deg); observe(west, 1 if position.lon < 0 deg else 0)"}]}}
platforms: [{template: post, count: 2000, in: a.geojson}]
`, "a.geojson", `{"type":"Polygon","coordinates":[[[90,-90],[360,-90],[360,-70],[90,-70]]]}`).Run()
	r.Expect("lat.max", -70.05, 0.05)
	r.Expect("west.mean", 2.0/3, 0.04)
}

func TestPropertiesChooseAreasPlacesAndWherePlatformsStart(t *testing.T) {
	c := platformtest.New(t, dataModel(), `
end: 1 s
places: {pier: {file: w.geojson, where: {name: any}, feature: pier}}
areas: {ponds: {file: w.geojson, where: {NAME: [ponds, pools]}}}
templates: {duck: {rules: [{on: start, do: "observe(far, distance(position, pier)); observe(wet, 1 if inside(ponds) else 0)"}]}}
platforms: [{template: duck, count: 2, at: {file: w.geojson, where: {name: [pier, lake]}}}]
`, "w.geojson", waters)
	expectWarnings(t, c, "w.geojson has no polygon with NAME: pools")
	r := c.Run()
	for path, want := range map[string]float64{"far.count": 4, "far.min": 0, "far.max": 2.236068, "wet.max": 0} {
		r.Expect(path, want, 1e-6)
	}
}

func TestAShapefileComesWithItsSideFilesAndItsSystemIsNamed(t *testing.T) {
	load := func(space, cpg string) *platformtest.Case {
		files := []string{"land.cpg", cpg, "hut.gpx", `<gpx><wpt lat="52.365" lon="4.815"/></gpx>`}
		for _, name := range []string{"land.shp", "land.dbf", "land.prj"} {
			data, err := os.ReadFile("../geo/testdata/" + name)
			if err != nil {
				t.Fatal(err)
			}
			files = append(files, name, string(data))
		}
		return platformtest.New(t, dataModel(), space+`
end: 1 s
params: {land: land.shp}
areas: {lake: {file: params.land, where: {natural: water}}}
templates: {duck: {rules: [{on: start, do: "observe(wet, 1 if inside(lake) else 0)"}]}}
platforms: [{template: duck, at: hut.gpx}]`, files...)
	}
	const earth = "space: {kind: earth}"
	c := load(earth, "1252")
	expectWarnings(t, c)
	c.Run().Expect("wet.min", 1, 0)
	if s := c.Load(); !strings.Contains(strings.Join(s.Notes, ""), `land.shp: converted from "RD_New" to WGS 84`) || s.Hash == load(earth, "1251").Load().Hash {
		t.Errorf("a side file does not count in the hash, or a note is missing: %q", s.Notes)
	}
	onPlane := load("", "1252")
	expectWarnings(t, onPlane)
	onPlane.Run().Expect("wet.min", 1, 0)
}

func TestOnlyStoredFeaturesAreReadInAGuessedEncoding(t *testing.T) {
	c := platformtest.New(t, dataModel(), `
end: 1 s
areas: {town: {file: t.geojson, feature: Köln}}
templates: {duck: {rules: [{on: start, do: "observe(within, 1 if inside(town) else 0)"}]}}
platforms: [{template: duck}]
`, "t.geojson", `{"type": "Feature", "properties": {"name": "K`+"\xf6"+`ln"},
"geometry": {"type": "Polygon", "coordinates": [[[-500,-500],[500,-500],[500,500],[-500,500],[-500,-500]]]}}`)
	_, err := scenario.Load(c.Path, scenario.Options{Models: []sim.Model{c.Model}})
	if !scenario.RefusesOnlyNewWork(err) || !strings.Contains(err.Error(), "t.geojson: line 1: byte 0xf6") {
		t.Errorf("a new run gets %v", err)
	}
	c.Rules = ruleset.Spared
	c.Run().Expect("within.min", 1, 0)
}

func TestABrokenPolygonAmongThoseOfAPropertyIsLeftOut(t *testing.T) {
	broken := strings.Replace(waters, "[[8,2],[12,2],[12,4],[8,4]]", "[[8,2],[12,4],[12,2],[8,4]]", 1)
	for _, space := range []string{"", "space: {kind: earth}"} {
		c := platformtest.New(t, dataModel(), space+`
end: 1 s
templates: {duck: {rules: [{on: start, do: "observe(far, 1)"}]}}
platforms: [{template: duck, count: 100, in: {file: w.geojson, where: {name: any}}}]
`, "w.geojson", strings.ReplaceAll(broken, "9000", "2"))
		expectWarnings(t, c, `("ponds"): ring 1 of polygon 1 crosses itself or has no area, so the polygon is not used`)
		c.Run().Expect("far.count", 100, 0)
	}
}
