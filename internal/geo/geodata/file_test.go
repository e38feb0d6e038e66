package geodata

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/textfile"
)

const harbour = `{"type": "FeatureCollection", "crs": {"type": "name", "properties": {"name": "urn:ogc:def:crs:OGC:1.3:CRS84"}},
"features": [
{"type": "Feature", "properties": {"Name": "Süd", "depth": 12.50, "open": true, "note": null}, "geometry": {"type": "MultiPolygon", "coordinates": [
  [[[0,0],[4,0],[4,0],[4,4],[0,4],[0,0]], [[1,1],[2,1],[2,2],[1,1]]], [], [[[5,5],[6,5],[6,6]]]]}},
{"type": "Feature", "id": 7, "properties": [], "geometry": {"type": "GeometryCollection", "geometries": [
  {"type": "Point", "coordinates": [1,2,30]}, {"type": "MultiPoint", "coordinates": [[3,4]]},
  {"type": "GeometryCollection", "geometries": [{"type": "MultiLineString", "coordinates": [[[0,0,1,99],[1,1,2,99]]]}]}]}},
{"type": "Feature", "properties": null, "geometry": null}
]}
`

const walk = `<?xml version="1.0" encoding="ISO-8859-1"?>
<gpx version="1.1" xmlns="http://www.topografix.com/GPX/1/1">
<metadata><name>no feature</name></metadata>
<wpt lat="47.5" lon="8.25"><ele>400</ele><name>Hütte</name></wpt>
<rte><name> up </name><rtept lat="1" lon="2"><name>a</name></rtept><rtept lat="3" lon="4"/></rte>
<trk><name>Anna &amp; Bo</name><extensions><name>other</name></extensions><trkseg>
<trkpt lat="1" lon="2"><time>2024-03-01T06:00:00Z</time></trkpt>
<trkpt lat="1.5" lon="2"><ele>7</ele><time>2024-03-01T07:00:01.5+01:00</time></trkpt>
<trkpt lat="2" lon="2"/>
</trkseg><trkseg/><trkseg><trkpt lat="5" lon="6"><time>2024-03-01T06:00:03</time></trkpt></trkseg></trk>
</gpx>
`

func mustRead(t testing.TB, text string, earth bool) *File {
	t.Helper()
	f, err := Read([]byte(text), earth)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestGeoJSONGivesEveryKindOfGeometry(t *testing.T) {
	f := mustRead(t, harbour, true)
	want := []Feature{
		{Number: 1, Line: 3, Name: "Süd", Properties: map[string]string{"name": "Süd", "depth": "12.50", "open": "true"}, Polygons: []Polygon{
			{{{}, {X: 4}, {X: 4, Y: 4}, {Y: 4}}, {{X: 1, Y: 1}, {X: 2, Y: 1}, {X: 2, Y: 2}}}, {{{X: 5, Y: 5}, {X: 6, Y: 5}, {X: 6, Y: 6}}}}},
		{Number: 2, Line: 5, Name: "7", Properties: map[string]string{}, HasAltitude: true,
			Points: []sim.Vec{{X: 1, Y: 2, Z: 30}, {X: 3, Y: 4}}, Lines: [][]sim.Vec{{{Z: 1}, {X: 1, Y: 1, Z: 2}}}},
	}
	if !reflect.DeepEqual(f.Features, want) {
		t.Errorf("got %+v", f.Features)
	}
	if got := fmt.Sprint(f.Warnings); got != "[line 8: feature 3: it has no positions and is not used; remove it]" {
		t.Errorf("warnings: %s", got)
	}
}

func TestBareGeometriesAndSequencesAreFeatures(t *testing.T) {
	f := mustRead(t, "\x1e"+point("1,2")+"\n\n\x1e"+`{"type":"Feature","geometry":`+point("3,4")+"}\n", true)
	if len(f.Features) != 2 || f.Features[1].Line != 3 || f.Features[1].Points[0] != (sim.Vec{X: 3, Y: 4}) {
		t.Errorf("got %+v", f.Features)
	}
}

func TestGPXGivesWaypointsRoutesAndTracks(t *testing.T) {
	at := func(seconds float64) time.Time {
		return time.Date(2024, 3, 1, 6, 0, 0, int(seconds*1e9), time.UTC)
	}
	want := []Feature{
		{Number: 1, Line: 4, Name: "Hütte", Points: []sim.Vec{{X: 8.25, Y: 47.5, Z: 400}}, HasAltitude: true},
		{Number: 2, Line: 5, Name: "up", Lines: [][]sim.Vec{{{X: 2, Y: 1}, {X: 4, Y: 3}}}},
		{Number: 3, Line: 6, Name: "Anna & Bo", HasAltitude: true,
			Lines: [][]sim.Vec{{{X: 2, Y: 1, Z: 7}, {X: 2, Y: 1.5, Z: 7}, {X: 2, Y: 2, Z: 7}}, {{X: 6, Y: 5, Z: 7}}},
			Times: [][]time.Time{{at(0), at(1.5), {}}, {at(3)}}},
	}
	if f := mustRead(t, walk, true); !reflect.DeepEqual(f.Features, want) {
		t.Errorf("got %+v", f.Features)
	}
}

// saved returns a text as different programs save it.
func saved(text string) map[string][]byte {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	w.Write([]byte(text))
	w.Close()
	little, big := []byte{0xff, 0xfe}, []byte{0xfe, 0xff}
	for _, u := range utf16.Encode([]rune(text)) {
		little, big = append(little, byte(u), byte(u>>8)), append(big, byte(u>>8), byte(u))
	}
	return map[string][]byte{
		"byte order mark": []byte("\ufeff" + text),
		"CRLF":            []byte(strings.ReplaceAll(text, "\n", "\r\n")),
		"CR":              []byte(strings.ReplaceAll(text, "\n", "\r")),
		"UTF-16LE":        little,
		"UTF-16BE":        big,
		"gzip":            packed.Bytes(),
	}
}

func TestFilesAsPeopleSaveThemReadTheSame(t *testing.T) {
	for _, text := range []string{harbour, walk} {
		want := mustRead(t, text, true)
		for name, data := range saved(text) {
			if got, err := Read(data, true); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%s: got %+v, %v", name, got, err)
			}
		}
	}
	if got := mustRead(t, strings.ReplaceAll(walk, "ü", "\xfc"), true); !reflect.DeepEqual(got, mustRead(t, walk, true)) {
		t.Errorf("in the code page that the file states: got %+v", got)
	}
	want := mustGrid(t, hill, false)
	for name, data := range saved(hill) {
		if got, err := ReadGrid("", data, nil, false); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("grid, %s: got %+v, %v", name, got, err)
		}
	}
	if _, err := textfile.Decode([]byte(walk)); err == nil {
		t.Error("textfile accepts XML, so decode need not hide the declaration")
	}
}

func point(coordinates string) string { return `{"type":"Point","coordinates":[` + coordinates + `]}` }

func collection(features ...string) string {
	return `{"type":"FeatureCollection","features":[` + "\n" + strings.Join(features, ",\n") + "\n]}"
}

func feature(properties, geometry string) string {
	return `{"type":"Feature","properties":{` + properties + `},"geometry":` + geometry + `}`
}

func refusals() map[string]string {
	good := feature("", point("1,2"))
	return map[string]string{
		"":                                 "the file is empty",
		"lat,lon\n1,2":                     "not GeoJSON, GPX",
		"PK\x03\x04":                       "a damaged zip archive",
		collection():                       "no points, lines or polygons",
		collection(good, good+" "+good):    "line 3: this is not JSON",
		good + "\n\n\n{\n]":                "line 5: this is not JSON",
		collection(good, good)[:150]:       "line 3: the file ends in the middle",
		collection(good, "5"):              "line 3: feature 2: a feature cannot be a JSON number",
		`{"type":"Topology","objects":{}}`: "TopoJSON",
		`{"type":"polygon"}`:               `"polygon" is not a valid geometry type`,
		point("40.7,-122.4"):               "look swapped",
		point("583960,4507523"):            "583960, 4507523 is not a longitude and a latitude: the coordinates look projected",
		point("1,null"):                    "a coordinate is null",
		point("1"):                         "too few or too many",
		point("1,2,1e300"):                 "out of range",

		collection(good, good, feature(`"name":"x"`, point(`"1","2"`))):                                           `line 4: feature 3 ("x"): the coordinates do not form a Point`,
		`{"type":"Polygon","coordinates":[[0,0],[1,0],[1,1]]}`:                                                    "as in [[[8.5, 47.4]]]",
		`{"type":"Polygon","coordinates":[[[0,0],[1,0],[0,0]]]}`:                                                  "ring 1 of polygon 1 has 2 different positions",
		`{"type":"LineString","coordinates":[[0,0]]}`:                                                             "only one position",
		`{"type":"LineString","coordinates":[[0,0],[1,1,1]]}`:                                                     "too few or too many",
		strings.Replace(harbour, "OGC:1.3:CRS84", "EPSG::999999", 1):                                              `999999" is unknown; convert it, for example with: ogr2ogr`,
		strings.Repeat(`{"type":"GeometryCollection","geometries":[`, 9) + point("1,2") + strings.Repeat("]}", 9): "more than 8 deep",

		`<?xml version="1.0"?><kml/>`:                     `with root element "kml", not GPX`,
		walk[:strings.Index(walk, "<trkpt")]:              "line 7: this is not XML",
		strings.Replace(walk, `"47.5"`, `"47,5"`, 1):      `line 4: the point is at lat="47,5"`,
		strings.Replace(walk, `"47.5"`, `"NaN"`, 1):       "line 4: the position",
		strings.Replace(walk, ">400<", ">400 m<", 1):      `line 4: "400 m" is not a valid elevation`,
		strings.ReplaceAll(walk, "2024-03-01T", "1/3/24"): "line 7: \"1/3/2406:00:00Z\" is not a valid time",
	}
}

func TestBadFilesAreRefusedWithTheirPlace(t *testing.T) {
	for text, want := range refusals() {
		if _, err := Read([]byte(text), true); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.60q: got %v, want %q", text, err, want)
		}
	}
	if _, err := Read(make([]byte, maxFile+1), true); err == nil || !strings.Contains(err.Error(), "larger than 64 MiB") {
		t.Errorf("a large file: %v", err)
	}
}

func TestCoordinatesMustFitTheSpace(t *testing.T) {
	for _, text := range []string{harbour, walk} {
		if got := fmt.Sprint(mustRead(t, text, false).Warnings); !strings.Contains(got, "to metres of UTM zone") {
			t.Errorf("degrees on a plane: %v", got)
		}
	}
	for _, c := range []struct {
		coordinates string
		earth       bool
		want        string
	}{
		{"40.6,-74.05", true, "Antarctic"},
		{"-74.05,40.6", true, "[]"},
		{"-74.051,40.6", false, "look like degrees"},
		{"100,50.25", false, "[]"},
		{"583960.123,4507523", false, "[]"},
	} {
		if got := fmt.Sprint(mustRead(t, point(c.coordinates), c.earth).Warnings); !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(harbour), true)
	f.Add([]byte(walk), true)
	f.Add([]byte(streets()), false)
	for text := range refusals() {
		f.Add([]byte(text), true)
	}
	f.Fuzz(func(t *testing.T, data []byte, earth bool) {
		file, err := Read(data, earth)
		if err != nil {
			if p, ok := errors.AsType[*Problem](err); !ok || p.Text == "" {
				t.Fatalf("%T: %v", err, err)
			}
			return
		}
		for _, feature := range file.Features {
			for p := range feature.positions {
				if text, _ := Misplaced(p, earth); text != "" {
					t.Fatal(text)
				}
			}
			if feature.Times != nil && len(feature.Times) != len(feature.Lines) {
				t.Fatalf("%d lists of times for %d lines", len(feature.Times), len(feature.Lines))
			}
		}
	})
}
