package geodata

import (
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func readMap(t *testing.T, objects string) *File {
	t.Helper()
	f, err := Read([]byte("<osm>"+objects+"</osm>"), true)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func expectProblem(t *testing.T, got []*Problem, want string) {
	t.Helper()
	if len(got) != 1 || got[0].Text != want {
		t.Errorf("got %v, want only: %s", got, want)
	}
}

func isWater(f *Feature) bool    { return f.Has("natural", "water") }
func hasPolygon(f *Feature) bool { return len(f.Polygons) > 0 }

func TestTheCentresOfOverpassArePlaces(t *testing.T) {
	const water = `<tag k="natural" v="water"/>`
	f := readMap(t, `<way id="1"><center lat="1" lon="2"/><nd ref="5"/><nd ref="6"/>`+water+`</way>
<way id="2"><bounds minlat="1" minlon="2" maxlat="3" maxlon="4"/>`+water+`</way>
<relation id="3"><center lat="3" lon="4"/><member type="way" ref="9" role="outer"/>
<tag k="type" v="multipolygon"/>`+water+`</relation>
<relation id="4"><center lat="4" lon="5"/><tag k="type" v="site"/>`+water+`</relation>`)
	var got []sim.Vec
	for _, feature := range f.Features {
		got = append(got, feature.Spots()...)
	}
	want := []sim.Vec{{X: 2, Y: 1}, {X: 3, Y: 2}, {X: 4, Y: 3}, {X: 5, Y: 4}}
	if !slices.Equal(got, want) || len(f.Warnings) > 0 {
		t.Errorf("got %v and %v, want %v and no warning", got, f.Warnings, want)
	}
	expectProblem(t, f.LeftOut(isWater, hasPolygon),
		"way/1: the file has only its centre, so it is not used (and 3 more like it)")
}

func TestTheGeometryOfOverpassGivesAreas(t *testing.T) {
	const (
		a = `<nd lat="0" lon="0"/>`
		b = `<nd lat="0" lon="-0.3"/>`
		c = `<nd lat="-0.3" lon="0"/>`
	)
	f := readMap(t, `<way id="1">`+a+b+c+a+`<tag k="natural" v="water"/></way>
<relation id="2"><bounds minlat="-0.3" minlon="-0.3" maxlat="0" maxlon="0"/>
<member type="way" ref="7" role="outer">`+a+b+c+`</member>
<member type="node" ref="7" role="label" lat="0" lon="0"/>
<member type="way" ref="8" role="outer">`+a+c+`</member><tag k="type" v="boundary"/></relation>
<relation id="3"><member type="way" ref="9" role="outer"><nd/>`+a+b+`<nd/></member>
<tag k="type" v="multipolygon"/><tag k="natural" v="water"/></relation>`)
	if len(f.Features) != 2 {
		t.Fatalf("got %d features, want 2", len(f.Features))
	}
	for _, feature := range f.Features {
		if len(feature.Points) > 0 || !hasPolygon(&feature) || len(feature.Polygons[0][0]) != 3 {
			t.Errorf("got %v and %v, want only a triangle", feature.Points, feature.Polygons)
		}
	}
	expectProblem(t, f.Warnings, "relation/3: part of it is missing from the file, so it is not used")
}

func TestOnlyChosenObjectsWithoutAShapeGetAWarning(t *testing.T) {
	f := readMap(t, `<node id="1" lat="0" lon="0"><tag k="a" v="b"/></node>
<node id="2" lat="0" lon="0.01"/>
<way id="1"><nd ref="7"/><nd ref="8"/><nd ref="9"/><nd ref="7"/><tag k="building" v="yes"/></way>
<way id="2"><nd ref="1"/><nd ref="2"/></way>
<relation id="1"><member type="way" ref="2"/><member type="way" ref="3"/>
<tag k="type" v="multipolygon"/><tag k="natural" v="water"/></relation>
<relation id="2"><member type="way" ref="2"/>
<tag k="type" v="multipolygon"/><tag k="leisure" v="park"/></relation>
<relation id="3"><tag k="type" v="site"/><tag k="amenity" v="school"/></relation>`)
	expectProblem(t, f.Warnings,
		"way/1: part of it is missing from the file, so it is not used (and 2 more like it)")
	if got := f.WarningsOf([]*Feature{&f.Features[0]}); len(got) > 0 {
		t.Errorf("the node gets %v", got)
	}
	for key, want := range map[string]string{
		"building": "way/1: part of it is missing from the file",
		"natural":  "relation/1: part of it is missing from the file",
		"leisure":  "relation/2: it has too few positions, or its rings do not close",
		"amenity":  `relation/3: a relation of type "site" has no geometry`,
	} {
		chosen := func(f *Feature) bool { return f.Has(key) }
		expectProblem(t, f.LeftOut(chosen, hasPolygon), want+", so it is not used")
	}
}

func TestTheJSONOfOverpassIsRefusedByName(t *testing.T) {
	_, err := Read([]byte(`{"version": 0.6, "elements": []}`), true)
	if err == nil || !strings.Contains(err.Error(), "[out:xml]") {
		t.Errorf("got %v, want the advice to ask for XML", err)
	}
}
