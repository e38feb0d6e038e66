package platform_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
)

const village = `<osm>
<node id="1" lon="8" lat="47"><tag k="amenity" v="clinic"/></node><node id="2" lon="8.001" lat="47"/><node id="3" lon="8.001" lat="47.001"/>
<way id="1"><nd ref="1"/><nd ref="2"/><nd ref="3"/><nd ref="1"/><tag k="highway" v="primary"/><tag k="oneway" v="yes"/></way>
<way id="2"><nd ref="1"/><nd ref="2"/><nd ref="3"/><nd ref="1"/><tag k="leisure" v="park"/></way>
</osm>`

// streetsCase returns a scenario in which two parts read the same roads, and what they have read.
func streetsCase(t testing.TB, settings string, files ...string) (*platformtest.Case, *[]*geo.Streets) {
	var read []*geo.Streets
	reader := platform.DefinePart(platform.About{Name: "reader"}, func(s *platform.Slot, set *struct {
		File  scenario.Node
		Nodes scenario.Node `optional:"yes"`
	}) {
		n, _ := s.World().ReadStreets(set.File, set.Nodes, "cars")
		read = append(read, n)
	})
	return platformtest.New(t, dataModel(reader), fmt.Sprintf(`
end: 1 s
params: {map: roads}

templates: {t: {parts: {a: {is: reader, %s}, b: {is: reader, %[1]s}}}}
platforms: [{template: t}]
`, settings), files...), &read
}

func TestATableOfLinksKeepsItsValuesAndGetsTheRest(t *testing.T) {
	const roads = `from,to,length (km),one_way,speed_limit (km/h),lanes,capacity (1/h),free_time (s),signal,name,b
a,b,1,yes,36,2,,,yes,High Street,
b,c,,yes,,,3600,0,,,1
c,d,,no,,,,,,,
d,e,2,no,,,,,,,
e,d,2,no,72,,,,,,
`
	c, read := streetsCase(t, "file: params.map, nodes: n.csv", "roads", roads, "n.csv", "name,x (m),y (m)\na,0,0\nb,30,40\nc,30,90\nd,30,590\ne,0,0")
	s := c.Load()
	n := (*read)[0]
	var got []string
	for _, l := range n.Links {
		got = append(got, fmt.Sprintf("%d%d %g %.0f %g %g %v %s %g %v", l.From, l.To, l.Length, l.FreeTime, l.Lanes, l.Capacity, l.Signal, l.Name, l.B, l.Next))
	}
	const want = `01 1000 100 2 1 true High Street 0.15 [1]
12 50 0 2 1 false  1 [2]
23 500 36 1 0.5 false  0.15 [4]
32 500 36 1 0.5 false  0.15 [2]
34 2000 144 1 0.5 false  0.15 [5]
43 2000 100 1 0.5 false  0.15 [3]`
	if strings.Join(got, "\n") != want || len(s.Warnings) > 0 || n != (*read)[1] {
		t.Errorf("got\n%s\n%v\nwant no warnings, one shared network and\n%s",
			strings.Join(got, "\n"), s.Warnings, want)
	}
	if notes := fmt.Sprint(s.Notes); strings.Count(notes, "roads: kept 6 links") != 1 || !strings.Contains(notes, "no route to or from 2 links") {
		t.Errorf("got notes %s, want one about 6 kept links and 2 unreachable links", notes)
	}
}

func TestMistakesInTablesOfLinksAreFoundAtTheirRows(t *testing.T) {
	c, _ := streetsCase(t, "file: r.csv, nodes: n.csv", "r.csv", "from,to\na,b\n\nb,c", "n.csv", "name,x (m),y (m)\na,0,0\nb,3,4")
	c.Refused(`r.csv:4:1: templates.t.parts.a.file.from: the node file has no junction "c"`)
	c, _ = streetsCase(t, "file: r.csv", "r.csv", "from,to,length (m)\na,b,5\nb,c,")
	c.Refused(`r.csv:3:1: templates.t.parts.a.file.from: the road from "b" to "c" has no length and no time`)
}

func TestOpenStreetMapGivesRoadsAreasAndPlaces(t *testing.T) {
	c, read := streetsCase(t, "file: params.map, nodes: roads", "roads", village)
	expectWarnings(t, c, "metres of UTM zone 32N", "not used, because roads contains the positions", "not used")
	if (*read)[0].Junctions[0].At.Y < 5e6 {
		t.Errorf("%v is not in metres", (*read)[0].Junctions)
	}
	var roads *platform.Roads
	reader := platform.DefinePart(platform.About{Name: "reader"}, func(s *platform.Slot, set *struct{ File scenario.Node }) {
		roads, _ = s.World().ReadRoads(set.File)
	})
	r := platformtest.New(t, dataModel(reader), `
end: 1 s
space: {kind: earth}
places: {clinic: {file: v.osm, where: {amenity: clinic}}}
areas: {park: {file: v.osm, where: {leisure: park}}}
templates: {t: {parts: {a: {is: reader, file: v.osm}}, rules: [{on: start, do: "observe(away, distance(position, clinic) / 1 m)"}]}}
platforms: [{template: t, count: 100, in: park}]
`, "v.osm", village).Run()
	r.Expect("away.max", 115, 20)
	if len(roads.Spec.Edges) != 3 {
		t.Errorf("the roads are %v, want 3 edges", roads.Spec.Edges)
	}
}

func BenchmarkATableOf100000Links(b *testing.B) {
	const side = 159
	roads := []byte("from,to,length (m),one_way,speed_limit (km/h),lanes,capacity (1/h)\n")
	nodes := []byte("name,x (m),y (m)\n")
	for i := range side * side {
		nodes = fmt.Appendf(nodes, "%d,%d,%d\n", i, i%side*200, i/side*200)
		for _, to := range []int{i - side, i + side, i - min(i%side, 1), i + min(side-1-i%side, 1)} {
			if to != i && to >= 0 && to < side*side {
				roads = fmt.Appendf(roads, "%d,%d,200.5,yes,50,1,1800\n", i, to)
			}
		}
	}
	for b.Loop() {
		c, _ := streetsCase(b, "file: r.csv, nodes: n.csv", "r.csv", string(roads), "n.csv", string(nodes))
		c.Load()
	}
}

func TestReadRoadsCutsLinesIntoEdges(t *testing.T) {
	var roads *platform.Roads
	reader := platform.DefinePart(platform.About{Name: "reader"},
		func(s *platform.Slot, set *struct{ File scenario.Node }) { roads, _ = s.World().ReadRoads(set.File) })
	platformtest.New(t, dataModel(reader), `
end: 1 s
templates: {t: {parts: {a: {is: reader, file: r.json}}}}
platforms: [{template: t}]
`, "r.json", `{"type": "FeatureCollection", "features": [
{"type": "Feature", "geometry": {"type": "LineString", "coordinates": [[0,0],[100,0],[100,0],[200,0]]}},
{"type": "Feature", "properties": {"oneway": "-1", "maxspeed": "36"},
 "geometry": {"type": "LineString", "coordinates": [[200.0001,0],[200,100]]}}]}`).Load()
	var got []string
	for i, e := range roads.Spec.Edges {
		got = append(got, fmt.Sprintf("%s-%s %t %.0f", e.From, e.To, e.OneWay, roads.Limits[i]))
	}
	if want := "[1-2 false 0 2-3 false 0 4-3 true 10]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}
