package platforms_test

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
)

func oneRegion() node.Options { return node.Options{Regions: 1} }

// randomTown is an uneven grid of streets with gaps, so it may have islands and one-way dead ends.
type randomTown struct {
	t       *testing.T
	r       *rand.Rand
	nodes   [][2]float64 // longitude and latitude
	streets []randomStreet
	// used lists the nodes at which a street ends.
	used []int
}

type randomStreet struct {
	from, to, speed, lanes int
	oneWay                 bool
}

func newRandomTown(t *testing.T, seed uint64) *randomTown {
	r := rand.New(rand.NewPCG(seed, 60))
	town := &randomTown{t: t, r: r}
	side := 3 + r.IntN(3)
	jitter := func(cell int) float64 { return float64(cell*2000+r.IntN(900)) / 1e6 }
	for i := range side * side {
		town.nodes = append(town.nodes, [2]float64{10 + jitter(i%side), 50 + jitter(i/side)})
	}
	add := func(from, to int) {
		first := len(town.streets) == 0
		if !first && r.IntN(5) == 0 {
			return
		}
		if r.IntN(2) == 0 {
			from, to = to, from
		}
		town.streets = append(town.streets, randomStreet{from, to, 20 + 10*r.IntN(5), 1 + r.IntN(2), !first && r.IntN(4) == 0})
		town.used = append(town.used, from, to)
	}
	for i := range town.nodes {
		if i%side+1 < side {
			add(i, i+1)
		}
		if i+side < len(town.nodes) {
			add(i, i+side)
		}
	}
	return town
}

// tags returns the keys and values of street i in OpenStreetMap.
func (town *randomTown) tags(i int) [][2]string {
	s := town.streets[i]
	oneWay, lanes := "no", 2*s.lanes
	if s.oneWay {
		oneWay, lanes = "yes", s.lanes
	}
	return [][2]string{
		{"highway", "primary"}, {"name", fmt.Sprint("Street ", i)}, {"maxspeed", fmt.Sprint(s.speed)},
		{"oneway", oneWay}, {"lanes", fmt.Sprint(lanes)},
	}
}

// osm returns the town as OpenStreetMap. With extras, it also has lights, streets for residents,
// and turn restrictions via nodes and ways.
func (town *randomTown) osm(extras bool) string {
	text := `<osm version="0.6">`
	for i, at := range town.nodes {
		text += fmt.Sprintf(`<node id="%d" lon="%.6f" lat="%.6f">`, i+1, at[0], at[1])
		if extras && town.r.IntN(5) == 0 {
			text += `<tag k="highway" v="traffic_signals"/>`
		}
		text += "</node>\n"
	}
	for i, s := range town.streets {
		text += fmt.Sprintf(`<way id="%d"><nd ref="%d"/><nd ref="%d"/>`, i+1, s.from+1, s.to+1)
		for _, tag := range town.tags(i) {
			text += fmt.Sprintf(`<tag k=%q v=%q/>`, tag[0], tag[1])
		}
		if extras && town.r.IntN(8) == 0 {
			text += `<tag k="access" v="destination"/>`
		}
		text += "</way>\n"
	}
	if extras {
		text += town.restrictions()
	}
	return text + "</osm>"
}

func (town *randomTown) restrictions() (text string) {
	const relation = `<relation id="%d"><member type="way" ref="%d" role="from"/><member type="%s" ref="%d" role="via"/>` +
		`<member type="way" ref="%d" role="to"/><tag k="type" v="restriction"/><tag k="restriction" v="no_left_turn"/></relation>` + "\n"
	count := 0
	for i, from := range town.streets {
		for j, via := range town.streets {
			if from.to != via.from {
				continue
			}
			if town.r.IntN(8) == 0 {
				count++
				text += fmt.Sprintf(relation, count, i+1, "node", from.to+1, j+1)
			}
			for k, to := range town.streets {
				if via.to == to.from && town.r.IntN(8) == 0 {
					count++
					text += fmt.Sprintf(relation, count, i+1, "way", j+1, k+1)
				}
			}
		}
	}
	return text
}

func (town *randomTown) geoJSON() string {
	var features []string
	for i, s := range town.streets {
		var properties []string
		for _, tag := range town.tags(i) {
			properties = append(properties, fmt.Sprintf("%q: %q", tag[0], tag[1]))
		}
		from, to := town.nodes[s.from], town.nodes[s.to]
		features = append(features, fmt.Sprintf(
			`{"type": "Feature", "properties": {%s}, "geometry": {"type": "LineString", "coordinates": [[%.6f, %.6f], [%.6f, %.6f]]}}`,
			strings.Join(properties, ", "), from[0], from[1], to[0], to[1]))
	}
	return `{"type": "FeatureCollection", "features": [` + strings.Join(features, ",\n") + "]}"
}

func (town *randomTown) tables() (links, nodes string) {
	links, nodes = "from,to,name,speed_limit (km/h),lanes,one_way\n", "name,lon,lat\n"
	for i, s := range town.streets {
		links += fmt.Sprintf("%d,%d,Street %d,%d,%d,%t\n", s.from+1, s.to+1, i, s.speed, s.lanes, s.oneWay)
	}
	for i, at := range town.nodes {
		nodes += fmt.Sprintf("%d,%.6f,%.6f\n", i+1, at[0], at[1])
	}
	return links, nodes
}

// randomTrip leads between two nodes.
type randomTrip struct {
	depart   float64
	from, to int
}

func (town *randomTown) trips(count int, every float64) (trips []randomTrip) {
	for len(trips) < count {
		from, to := town.used[town.r.IntN(len(town.used))], town.used[town.r.IntN(len(town.used))]
		if from != to {
			trips = append(trips, randomTrip{(float64(len(trips)) + town.r.Float64()/4) * every, from, to})
		}
	}
	return trips
}

// table returns trips by their positions, so that the table fits each format of the town.
func (town *randomTown) table(trips []randomTrip, shift float64) string {
	text := "depart (s),from_lon,from_lat,to_lon,to_lat\n"
	for _, trip := range trips {
		from, to := town.nodes[trip.from], town.nodes[trip.to]
		text += fmt.Sprintf("%.4f,%.6f,%.6f,%.6f,%.6f\n", trip.depart+shift, from[0], from[1], to[0], to[1])
	}
	return text
}

// changes returns a setting with some changes. They last for at most a number of seconds, or for ever.
func (town *randomTown) changes(seconds int, what ...string) string {
	var list []string
	for range 1 + town.r.IntN(4) {
		change := fmt.Sprintf("{name: Street %d, %s", town.r.IntN(len(town.streets)), what[town.r.IntN(len(what))])
		if seconds > 0 && town.r.IntN(3) > 0 {
			change += fmt.Sprintf(", from: %d s, for: %d s", town.r.IntN(seconds), town.r.IntN(seconds))
		}
		list = append(list, change+"}")
	}
	return ", changes: [" + strings.Join(list, ", ") + "]"
}

// study returns a scenario on a file of roads, whose name tells its format.
func (town *randomTown) study(file, roads, trips, settings, more string) *platformtest.Case {
	_, nodes := town.tables()
	text := fmt.Sprintf("space: {kind: earth}\nservices:\n  city: {is: roads, file: %s, trips: trips.csv%s}\n%s\n", file, settings, more)
	return platformtest.New(town.t, platforms.Model(), text, file, roads, "trips.csv", trips, "nodes.csv", nodes)
}

// tripTimes returns the time of each trip that has arrived, by its number.
func tripTimes(t *testing.T, c *platformtest.Case) map[float64]float64 {
	rows := tablesOf(t, c)("city_trips")
	times := map[float64]float64{}
	seconds := columnWhere(rows, "travel_time_s")
	for i, number := range columnWhere(rows, "trip") {
		times[number] = seconds[i]
	}
	return times
}

func expectSameTimes(t *testing.T, what string, got, want map[float64]float64, tolerance float64) {
	t.Helper()
	if len(got) != len(want) {
		t.Errorf("%s: %d trips arrive, not %d", what, len(got), len(want))
	}
	for trip, seconds := range want {
		if math.Abs(got[trip]-seconds) > tolerance {
			t.Errorf("%s: trip %g takes %g s, not %g s", what, trip, got[trip], seconds)
			return
		}
	}
}

// forRandomTowns runs a test on a number of towns in the slow tier, on a third of them in the full
// tier, and on one otherwise.
func forRandomTowns(t *testing.T, seeds uint64, test func(t *testing.T, town *randomTown)) {
	if !tier.IsSlow() {
		seeds /= 3
	}
	for seed, end := tier.Seeds(tier.Pick(1, seeds)); seed < end; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { test(t, newRandomTown(t, seed)) })
	}
}

func TestRandomRoadsAccountForEveryTrip(t *testing.T) {
	forRandomTowns(t, 45, func(t *testing.T, town *randomTown) {
		const trips = 300
		settings := []string{", spacing: 40 m", ", spacing: 40 m, iterations: 3, period: 20 min", ", delays: functions"}[town.r.IntN(3)]
		seconds, end := 600, ""
		if strings.Contains(settings, "functions") {
			seconds = 0
		}
		if !strings.Contains(settings, "iterations") && town.r.IntN(2) == 0 {
			end = "end: 140 s"
		}
		settings += town.changes(seconds, "closed: true", "closed: true", "lanes: 1", "lanes: 3", "capacity: 200/h", "speed: 9 km/h", "speed: 90 km/h")
		c := town.study("town.osm", town.osm(true), town.table(town.trips(trips, 0.5), 0), settings, end)
		r := c.Run(3)
		r.Expect("city.trips", trips, 0)
		r.Expect("city.under_way", trips-r.Number("city.arrived")-r.Number("city.without_route")-r.Number("city.not_started"), 0)
		if end == "" {
			r.Expect("city.under_way", 0, 0)
			driven := columnWhere(tablesOf(t, c)("city_trips"), "distance_m")
			r.Expect("city.arrived", float64(len(driven)), 0)
			r.Expect("city.distance", meanOf(driven)*float64(len(driven)), 0.2*trips)
		}
	})
}

func TestRandomRoadsShortenNoFreeTripByAClosure(t *testing.T) {
	tier.Full(t)
	forRandomTowns(t, 45, func(t *testing.T, town *randomTown) {
		roads := strings.ReplaceAll(town.osm(true), `v="destination"`, `v="yes"`)
		trips := town.table(town.trips(30, 1500), 0)
		open := tripTimes(t, town.study("town.osm", roads, trips, ", signals: none", ""))
		closed := tripTimes(t, town.study("town.osm", roads, trips, ", signals: none"+town.changes(20_000, "closed: true"), ""))
		for trip, seconds := range closed {
			if before, arrived := open[trip]; !arrived || seconds < before-0.02 {
				t.Errorf("trip %g takes %g s with closures, and %g s without", trip, seconds, before)
			}
		}
	})
}

func TestRandomRoadsDoNotKnowTheHour(t *testing.T) {
	tier.Full(t)
	forRandomTowns(t, 30, func(t *testing.T, town *randomTown) {
		roads, trips := town.osm(true), town.trips(300, 0.5)
		settings := []string{", signals: none, spacing: 40 m", ", delays: functions"}[town.r.IntN(2)]
		shift := float64(1+town.r.IntN(30)) * 3600
		want := tripTimes(t, town.study("town.osm", roads, town.table(trips, 0), settings, ""))
		got := tripTimes(t, town.study("town.osm", roads, town.table(trips, shift), settings, ""))
		expectSameTimes(t, fmt.Sprintf("%g s later", shift), got, want, 1e-6)
	})
}

func TestRandomRoadsAreTheSameInEachFormat(t *testing.T) {
	forRandomTowns(t, 30, func(t *testing.T, town *randomTown) {
		trips := town.table(town.trips(200, 1), 0)
		changes := town.changes(200, "closed: true", "capacity: 200/h")
		links, _ := town.tables()
		want := tripTimes(t, town.study("town.osm", town.osm(false), trips, changes, ""))
		expectSameTimes(t, "GeoJSON", tripTimes(t, town.study("town.geojson", town.geoJSON(), trips, changes, "")), want, 1e-4)
		expectSameTimes(t, "a table", tripTimes(t, town.study("town.csv", links, trips, changes+", nodes: nodes.csv", "")), want, 1e-4)
	})
}

func TestRandomRoadsReadBackFromTheirLinks(t *testing.T) {
	tier.Full(t)
	forRandomTowns(t, 30, func(t *testing.T, town *randomTown) {
		trips := town.table(town.trips(30, 100), 0)
		first := town.study("town.osm", town.osm(true), trips, "", "")
		written := fileOf(t, first, "city_links.geojson")
		second := town.study("links.geojson", written, trips, "", "")
		want, got := linksOf(t, written), linksOf(t, fileOf(t, second, "city_links.geojson"))
		if len(got) != len(want) {
			t.Fatalf("%d links are read back as %d", len(want), len(got))
		}
		for i := range want {
			if got[i] != want[i] {
				t.Fatalf("the link\n%s is read back as\n%s", want[i], got[i])
			}
		}
		expectSameTimes(t, "read back", tripTimes(t, second), tripTimes(t, first), 0.05)
	})
}

// linksOf returns a text for each link of a run's GeoJSON, without the link's times in traffic.
func linksOf(t *testing.T, text string) (links []string) {
	var file struct {
		Features []struct {
			Geometry   any
			Properties map[string]any
		}
	}
	if err := json.Unmarshal([]byte(text), &file); err != nil {
		t.Fatal(err)
	}
	for _, f := range file.Features {
		delete(f.Properties, "travel_time_s")
		delete(f.Properties, "travel_time_s_by_interval")
		links = append(links, fmt.Sprint(f))
	}
	return links
}
