package platforms_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// inSystem returns the coordinates of a longitude and a latitude in the system of an EPSG code.
func inSystem(t *testing.T, code int, lon, lat float64) (x, y float64) {
	c, f := crs.Coded(code).Into(true, 5e5, 2e6)
	if code == 4326 {
		return lon, lat
	} else if f != nil {
		t.Fatal(f)
	}
	return c.Inverse(lon, lat)
}

// slope is a terrain of 3 by 3 cells whose middle is 259 m high, and which rises by 100 m a cell.
func slope(x, y, side float64) string {
	return fmt.Sprintf("ncols 3 nrows 3 xllcenter %v yllcenter %v cellsize %v\n", x-side, y-side, side) +
		strings.Repeat("159 259 359\n", 3)
}

func geoJSON(code int, geometry string) string {
	return fmt.Sprintf(`{"type": "Feature", "crs": {"type": "name", "properties": {"name": "EPSG:%d"}},
"properties": {}, "geometry": %s}`, code, geometry)
}

// groundDistance is the length of a short line on the ellipsoid of WGS 84.
func groundDistance(lon, lat, lon2, lat2 float64) float64 {
	const radius, squaredEccentricity, degree = 6378137, 0.00669438, math.Pi / 180
	sin, cos := math.Sincos((lat + lat2) / 2 * degree)
	w2 := 1 - squaredEccentricity*sin*sin
	return radius * degree / math.Sqrt(w2) * math.Hypot((lon2-lon)*cos, (lat2-lat)*(1-squaredEccentricity)/w2)
}

// One world is written with its terrain, its hut and its positions each in a random system. The
// places lie around 12° east, where two zones of UTM meet.
func TestAWorldIsTheSameInTheCoordinatesOfAnyOfItsMaps(t *testing.T) {
	distorting := []int{3034, 3857, 3395}
	systems := append([]int{3035, 32632, 32633, 4326}, distorting...)
	for seed := range uint64(tier.Pick(25, 80)) {
		r := rand.New(rand.NewPCG(seed, 139))
		lon, lat := 11.9+0.2*r.Float64(), 48+6*r.Float64()
		hutLon, hutLat := lon+0.1*r.Float64()-0.05, lat+0.01+0.03*r.Float64()
		ofTerrain, ofHut := systems[r.IntN(len(systems))], systems[r.IntN(len(systems))]
		written, at := ofTerrain, lon
		if r.IntN(2) == 0 {
			written, at = ofHut, hutLon
		}
		// Positions may also be in the zone of UTM that their map is converted to.
		if written == 4326 || (slices.Contains(distorting, written) && r.IntN(3) == 0) {
			written = 32632 + int(at/12)
		}
		x, y := inSystem(t, ofTerrain, lon, lat)
		terrain := slope(x, y, map[bool]float64{true: 0.01, false: 1000}[ofTerrain == 4326])
		x, y = inSystem(t, ofHut, hutLon, hutLat)
		hut := geoJSON(ofHut, fmt.Sprintf(`{"type": "Point", "coordinates": [%v, %v]}`, x, y))
		x, y = inSystem(t, written, lon, lat)
		hutX, hutY := inSystem(t, written, hutLon, hutLat)
		c := platformtest.New(t, platforms.Model(), strings.NewReplacer(
			"$x", fmt.Sprintf("%f m", x), "$y", fmt.Sprintf("%f m", y), "$half", fmt.Sprintf("%f m", (y+hutY)/2),
		).Replace(`
end: 1 h
services: {ground: {is: grid, file: dem.asc}}
places: {hut: hut.geojson}
areas: {yard: {west: $x - 9 m, east: $x + 9 m, south: $y - 9 m, north: $y + 9 m}}
templates:
  walker:
    parts: {move: {is: mover, speed: 10 m/s}}
    rules:
      - on: start
        do: |
          observe(height, ground.height(position))
          observe(height, ground.height(point($x + 0 * position.x, position.y)))
          observe(in_yard, 1 if inside(yard) else 0)
          move.go(hut)
      - {when: position.y >= $half, do: "observe(halfway, now); observe(north, position.y)"}
      - {on: move.arrived, do: "observe(walk, now); observe(east, position.x)"}
platforms: [{template: walker, at: [$x, $y]}, {template: walker, table: walkers.csv}]
`), "dem.asc", terrain, "dem.prj", fmt.Sprint("EPSG:", ofTerrain), "hut.geojson", hut,
			"walkers.csv", fmt.Sprintf("x (m),y (m)\n%f,%f\n", x, y))
		if warnings := c.Load().Warnings; len(warnings) > 0 {
			t.Errorf("got the warnings %q", warnings)
		}
		result, walk := c.Run(), groundDistance(lon, lat, hutLon, hutLat)/10
		for _, end := range []string{".min", ".max"} {
			result.Expect("height"+end, 259, 0.01)
			result.Expect("in_yard"+end, 1, 0)
			result.Expect("walk"+end, walk, walk/500)
			result.Expect("halfway"+end, walk/2, walk/200)
			result.Expect("north"+end, (y+hutY)/2, 0.01)
			result.Expect("east"+end, hutX, 0.01)
		}
		if t.Failed() {
			t.Fatalf("seed %d: the terrain is in %d, the hut in %d, and the positions in %d", seed, ofTerrain, ofHut, written)
		}
	}
}

// post is a scenario on a terrain in Europe's Lambert map, whose middle is at 4000900, 2700900.
func post(t *testing.T, rest string, files ...string) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), `
end: 1 s
services: {ground: {is: grid, file: dem.asc}}
templates: {post: {rules: [{on: start, do: "observe(height, ground.height(position))"}]}}
`+rest, append(files, "dem.asc", slope(4000900, 2700900, 500), "dem.prj", "EPSG:3034")...)
}

func TestPositionsThatFitNoSingleMapAreRefused(t *testing.T) {
	const own = "platforms: [{template: post, at: [4000900 m, 2700900 m]}]\n"
	post(t, own+"places: {a: [570900 m, 5659000 m]}").Refused("could be in UTM zone 32N (EPSG:32632), as for dem.asc, or in the coordinates of dem.asc")
	bounded := post(t, own+"space: {kind: plane, min: [4000 km, 2700 km], max: [4002 km, 2702 km]}")
	bounded.Refused("the space cannot have bounds")
	bounded.Rules = ruleset.Spared
	bounded.Run().Expect("height.min", 259, 0.01)
	post(t, own+"places: {a: a.geojson}", "a.geojson", geoJSON(4326, `{"type": "Point", "coordinates": [40, 30]}`)).
		Refused("a.geojson: the file is too far from the other maps")
}

func TestATerrainWithNothingOnItIsRefusedUntilItsMiddleIsAPlace(t *testing.T) {
	for _, platforms := range []string{"[{template: post, at: [9000 km, 9000 km]}, {template: post}]", "[{template: post}]"} {
		c := post(t, "platforms: "+platforms)
		c.Refused("places: {terrain_middle: [570")
		c.Rules = ruleset.Spared
		c.Run().Expect("height.max", 0, 0)
	}
	post(t, "platforms: [{template: post, at: [4004 km, 2700 km]}]").Refused("places: {terrain_middle: [4000900 m, 2700900 m]}")
	post(t, "platforms: [{template: post, at: [4004 km, 2700 km]}]\nplaces: {terrain_middle: [4000900 m, 2700900 m]}").Load()
}

// Setup starts again for this scenario, and must not lose what the first has found in the table.
func TestATableInConvertedCoordinatesKeepsItsWarnings(t *testing.T) {
	c := post(t, "platforms: [{template: post, table: posts.csv}]", "posts.csv", "x (m),y (m),colour\n4000900,2700900,red\n")
	if got := c.Load().Warnings; len(got) != 1 || !strings.Contains(got[0], "colour") {
		t.Errorf("got the warnings %q, want one about the column colour", got)
	}
}

func TestTripsInWebMercatorTakeTheTrueLengthOfTheirStreet(t *testing.T) {
	street := geoJSON(3857, `{"type": "LineString", "coordinates": [[1200000, 8399738], [1202000, 8399738]]}`)
	c := platformtest.New(t, platforms.Model(), "services: {town: {is: roads, file: street.geojson, trips: trips.csv}}",
		"street.geojson", street,
		"trips.csv", "depart,from_x (m),from_y (m),to_x (m),to_y (m)\n0 s,1200000,8399738,1202000,8399738\n")
	c.Run().Expect("town.distance", 1002, 1)
	if got := strings.Join(c.Load().Warnings, "\n"); strings.Contains(got, "doubtful-geography") {
		t.Errorf("got the warnings %s", got)
	}
}

func TestAVoidOpensNoGapInARidge(t *testing.T) {
	const valleys = "1500 1500 %[1]d %[1]d 1500 1500\n"
	for _, mark := range []int{-9999, -32768} {
		platformtest.New(t, platforms.Model(), `
end: 1 s
services: {ground: {is: grid, file: ridge.asc}}
templates: {post: {rules: [{on: start, do: "observe(sees, 1 if ground.clear(position, point(550 m, 150 m, 1530 m)) else 0)"}]}}
platforms: [{template: post, at: [50 m, 150 m, 1530 m]}]
`, "ridge.asc", "ncols 6 nrows 3 xllcorner 0 yllcorner 0 cellsize 100\n"+
			fmt.Sprintf(valleys, 2400)+fmt.Sprintf(valleys, mark)+fmt.Sprintf(valleys, 2400)).Run().Expect("sees.max", 0, 0)
	}
}
