package scenario

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/simnode/simnode/sim"
)

// harbour loads a scenario whose model has boats, a hidden clerk and cells.
func harbour(t *testing.T, text string) (*Scenario, []string) {
	t.Chdir(writeFiles(t, map[string]string{"s.yaml": "model: harbour\nend: 1 h\n" + text}))
	m := sim.Define(sim.Model{Name: "harbour"}, func(b *sim.Builder, _ *struct{}) error {
		boats, clerks, cells := sim.DefineKind[int](b, "boat", ""), sim.DefineKind[int](b, "clerk", ""), sim.DefineKind[int](b, "cell", "")
		sim.Draw(boats, sim.Style[int]{Label: func(_ sim.EntityID, n *int) string { return []string{"Ada"}[*n] }})
		sim.Draw(clerks, sim.Style[int]{Hidden: true})
		sim.Draw(cells, sim.Style[int]{Side: 1})
		sim.Add(clerks, sim.Vec{}, 0)
		sim.Add(boats, sim.Vec{X: 3}, 0)
		sim.Add(boats, sim.Vec{X: 4}, 1)
		return nil
	})
	s, err := Load("s.yaml", Options{Models: []sim.Model{m}})
	if err != nil {
		return nil, strings.Split(err.Error(), "\n")
	}
	return s, s.Warnings
}

const (
	smallPlane = "space: {kind: plane, max: [200 m, 100 m]}\n"
	wholeEarth = "space: {kind: earth}\n"
)

func TestSettingsOfTracks(t *testing.T) {
	compiler := jsonschema.NewCompiler()
	data, err := json.Marshal(recordSchema())
	if err != nil || compiler.AddResource("record.json", asJSON(t, string(data))) != nil {
		t.Fatal("the schema is no JSON:", err)
	}
	schema := compiler.MustCompile("record.json")
	for text, want := range map[string]string{
		smallPlane + "record: {tracks: [kml, czml]}":                                                                                         "[kml czml] [true false false] 0.2 2000-01-01 00:00:00 +0000 UTC {0 0 0}",
		wholeEarth + "start: 2024-01-31 06:00-05:00\nrecord: {tracks: [geojson]}":                                                            "[geojson] [true false false] 10 2024-01-31 11:00:00 +0000 UTC {0 0 0}",
		smallPlane + "record: {tracks: [kml], track_kinds: [cell, clerk], track_tolerance: 1 km, track_origin: {lat: 40 deg, lon: -74 deg}}": "[kml] [false true true] 1000 2000-01-01 00:00:00 +0000 UTC {-74 40 0}",
	} {
		s, lines := harbour(t, text)
		if len(lines) > 0 {
			t.Fatalf("%s: %q", text, lines)
		}
		k := s.Program.Tracks
		if got := fmt.Sprint(k.Formats, k.Kinds, k.Tolerance, k.Start, k.Origin); got != want {
			t.Errorf("%s:\n got %s\nwant %s", text, got, want)
		}
		if err := schema.Validate(asJSON(t, text).(map[string]any)["record"]); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
	plain, _ := harbour(t, smallPlane)
	s, _ := harbour(t, smallPlane+"record: {tracks: [kml]}")
	if s.Hash != plain.Hash || plain.Program.Tracks != nil {
		t.Error("tracks change the hash, or are on by default")
	}
	added := s.Program.Tracks.Added
	if !slices.Equal(added[:1], []sim.AddedEntity{{ID: 2, Pos: sim.Vec{X: 3}, Label: "Ada"}}) || !strings.Contains(added[1].Label, "panicked") {
		t.Errorf("added: %+v", added)
	}
}

func TestMistakesInTracksHaveAPlaceAndARemedy(t *testing.T) {
	for text, want := range map[string]string{
		"record: {tracks: [kml]}":                                                       `s.yaml:3:\d+.*record.tracks: model harbour has no space`,
		wholeEarth + "record: {tracks: kml}":                                            `expected a list.*in brackets`,
		wholeEarth + "record: {tracks: [gojson]}":                                       `tracks\[0\].*did you mean "geojson"`,
		wholeEarth + "record: {tracks: [kml, kml]}":                                     `tracks\[1\]: kml is given twice`,
		wholeEarth + "record: {tracks: [kml], track_kinds: [boats]}":                    `s.yaml:4:\d+.*unknown kind "boats".*did you mean "boat"`,
		wholeEarth + "record: {tracks: [kml], track_kinds: []}":                         `the list is empty`,
		wholeEarth + "record: {tracks: [kml], track_tolerance: 0 m}":                    `track_tolerance.*0.001 m`,
		smallPlane + "record: {tracks: [kml], track_origin: [1, 2]}":                    `track_origin.*such as \{lat`,
		smallPlane + "record: {tracks: [kml], track_origin: {lat: 1 deg}}":              `track_origin.lon: missing`,
		smallPlane + "record: {tracks: [kml], track_origin: {lat: 91 deg, lon: 0 deg}}": `track_origin.lat.*90`,
		wholeEarth + "record: {tracks: [kml], track_origin: {lat: 1 deg, lon: 0 deg}}":  `not used, because the space is the earth`,
		wholeEarth + "record: {track_tolerance: 1 m}":                                   `not used, because no tracks are recorded`,
		wholeEarth + "start: 1944-06-06\nrecord: {tracks: [geojson]}":                   `s.yaml:4:\d+.*kepler.gl reads only`,
	} {
		_, lines := harbour(t, text)
		wantLines(t, text, lines, want)
	}
}
