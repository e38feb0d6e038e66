package platform_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
)

// cityCase has a street of 100 m, drawn eastwards, for the properties of each line. links describes
// the streets once the case has been loaded.
func cityCase(t *testing.T, mapping string, lines ...string) (_ *platformtest.Case, links func() string) {
	var features []string
	for i, properties := range lines {
		features = append(features, fmt.Sprintf(`{"type": "Feature", "properties": {%s},
			"geometry": {"type": "LineString", "coordinates": [[%d, 0], [%d, 0]]}}`, properties, 100*i, 100*i+100))
	}
	var network *geo.Streets
	reader := platform.DefinePart(platform.About{Name: "reader"}, func(s *platform.Slot, set *struct{ File scenario.Node }) {
		network, _ = s.World().ReadStreets(set.File, scenario.Node{}, "cars")
	})
	text := "end: 1 s\ntemplates: {t: {parts: {a: {is: reader, file: city.geojson}}}}\nplatforms: [{template: t}]\n"
	if mapping != "" {
		text += "mappings: {city.geojson: " + mapping + "}\n"
	}
	file := `{"type": "FeatureCollection", "features": [` + strings.Join(features, ",") + "]}"
	return platformtest.New(t, dataModel(reader), text, "city.geojson", file), func() string {
		var list []string
		for _, l := range network.Links {
			list = append(list, fmt.Sprintf("%g>%g %gx%.0f%s", l.Shape[0].X, l.Shape[len(l.Shape)-1].X, l.Lanes, 3.6*l.Length/l.FreeTime, l.Name))
		}
		slices.Sort(list)
		return strings.Join(list, ", ")
	}
}

func TestAMappingTranslatesThePropertiesOfRoads(t *testing.T) {
	c, links := cityCase(t, `{headings: {Dir: oneway, Speed: maxspeed (mph), NLanes: lanes, Class: highway, St: name},
		values: {dir: {FT: yes, TF: -1, B: no}, maxspeed: {0: ""}, Class: {1: primary, 2: residential, 9: no}}}`,
		`"Dir": "TF", "Speed": 25, "NLanes": 3, "Class": 1.0, "St": "A"`,
		`"Dir": "B", "Speed": 0, "NLanes": 4, "Class": 2, "St": "B"`,
		`"Dir": "FT", "Speed": null, "St": "C"`,
		`"Class": 9`)
	const want = "100>0 3x40A, 100>200 2x30B, 200>100 2x30B, 200>300 1x50C"
	if s := c.Load(); links() != want || len(s.Warnings) > 0 {
		t.Errorf("got %s and %q, want %s", links(), s.Warnings, want)
	}
}

func TestPropertiesOfRoadsAreNotLostOrMisread(t *testing.T) {
	for _, c := range []struct{ mapping, first, second, want string }{
		{"", `"Direction": -1`, `"Direction": 0`, `city.geojson: {headings: {direction: oneway}}`},
		{"", `"ONE_WAY": 1`, `"ONE_WAY": 2`, `{headings: {one_way: oneway}, values: {oneway: {1: "?", 2: "?"}}}`},
		{"", `"oneway": "T"`, `"oneway": ""`, `{values: {oneway: {T: "?"}}}`},
		{"", `"bus": "FT"`, `"bus": "TF"`, `"bus" seems to give which streets are one-way`},
		{"", `"kind": "Local"`, `"kind": "Trail"`, `{headings: {kind: highway}, values: {highway: {Local: "?", Trail: "?"}}}`},
		{`{join_within: "?"}`, ``, ``, `expected a length`},
		{`{join_within: 1 km}`, ``, ``, `expected 0 m to 100 m`},
		{"", `"SpeedLimit": 25`, `"SpeedLimit": 0`, `{headings: {speedlimit: maxspeed (UNIT)}, values: {maxspeed: {0: "?"}}}`},
		{"", `"num_lanes": 2`, `"num_lanes": 4`, `{headings: {num_lanes: lanes}}`},
		{"{headings: {v: maxspeed (UNIT)}}", `"v": 25`, `"v": 30`, `have no unit`},
		{"{headings: {d: oneway}}", `"d": "T"`, `"d": "F"`, `{F: "?", T: "?"}`},
		{`{headings: {d: oneway}, values: {d: {T: "?"}}}`, `"d": "T"`, ``, `has values such as "T"`},
		{"{headings: {c: highway}}", `"c": "LOCAL"`, ``, `{highway: {LOCAL: "?"}}`},
		{"{headings: {dirr: oneway}}", `"d": 1`, ``, `no line has the property "dirr" (they have: d)`},
		{"{headings: {d: one_way}}", `"d": 1`, ``, `roads have no tag "one_way"`},
	} {
		city, _ := cityCase(t, c.mapping, c.first, c.second)
		city.Refused(c.want)
	}
}

func TestOtherPropertiesOfRoadsAreNoDirections(t *testing.T) {
	for _, c := range []struct{ mapping, first, second string }{
		{"", `"pre_dir": "N"`, `"pre_dir": "SW"`},
		{"", `"direction": 90`, `"direction": 270`},
		{"", `"one_way": "no"`, `"one_way": null`},
		{"{ignore: [Direction]}", `"Direction": 1`, `"Direction": -1`},
		{"{ignore: [kind], join_within: 0 m}", `"kind": "steps"`, `"kind": "primary"`},
	} {
		city, links := cityCase(t, c.mapping, c.first, c.second)
		if city.Load(); links() != "0>200 1x50, 200>0 1x50" {
			t.Errorf("%s: %s", c.first, links())
		}
	}
}
