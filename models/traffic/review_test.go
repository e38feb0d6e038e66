package traffic

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

const triangle = "u,v,oneway,length\na,b,False,150\nb,c,False,150\nc,a,False,150\n"

// messages returns the warnings and notes, or the error, of a scenario.
func messages(set ...string) string {
	s, err := scenario.Load("traffic", scenario.Options{Models: []sim.Model{Model()}, Set: set})
	if err != nil {
		return err.Error()
	}
	return strings.Join(slices.Concat(s.Warnings, s.Program.Warnings, s.Notes), "\n")
}

func TestAnExportedMapGivesTheResultOfACleanOne(t *testing.T) {
	want, _ := run(t, 100, modeltest.Table(t, "roads", triangle))
	for rows, warning := range map[string]string{
		"b,a,False,150.001\nc,b,False,150\na,c,False,150":     "adds no lanes (3 rows)",
		"a,north,True,150\nb,east,True,150\neast,far,True,75": "is one-way to a dead end, and is not used (and 2 more like it)",
	} {
		roads := modeltest.Table(t, "roads", triangle+rows)
		if got, _ := run(t, 100, roads); !maps.Equal(got, want) || got["cells"] != int64(120) {
			t.Errorf("%s: got %v, want %v", rows, got, want)
		}
		if got := messages(roads); !strings.Contains(got, warning) {
			t.Errorf("got %s, want %s", got, warning)
		}
	}
}

func TestAMapGivesTheResultOfItsTable(t *testing.T) {
	const lines = `{"type": "MultiLineString", "coordinates": [[[0,0],[90,0],[90,120]], [[90,120],[500,120]], [[90,120],[90,270]]]}`
	fromMap := modeltest.Table(t, "map", `{"type": "Feature", "properties": {"maxspeed": 54}, "geometry": `+lines+`}`)
	want, _ := run(t, 100, modeltest.Table(t, "roads", "from,to,length (m),limit (km/h)\n1,2,210,54\n2,3,410,54\n2,4,150,54"))
	if got, _ := run(t, 100, fromMap); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	const helsinki = "params.map=../../scenarios/data/city/helsinki.osm.pbf"
	if got, _ := run(t, 100, helsinki, "params.density=0.1"); got["trips"].(int64) == 0 || fmt.Sprint(got["unreachable"]) != "0" {
		t.Errorf("got %v, want some trips and none unreachable", got)
	}
	for want, set := range map[string][]string{
		"kept 6 links":                       {fromMap, "params.patience=5s"},
		"params.map is set":                  {fromMap, "params.cells=77"},
		"use only one":                       {fromMap, modeltest.Table(t, "roads", triangle)},
		"not in a known road network format": {modeltest.Table(t, "map", triangle)},
		"params.map is not s":                {"params.patience=5s"},
	} {
		if got := messages(set...); !strings.Contains(got, want) || want == "kept 6 links" && strings.Contains(got, "patience") {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestAMapHasOneWayStreetsForCars(t *testing.T) {
	const line = `{"type": "Feature", "properties": {"oneway:motor_vehicle": "yes"},
		"geometry": {"type": "LineString", "coordinates": [[0,0],[300,0]]}}
		{"type": "LineString", "coordinates": [[300,0],[300,300],[0,0]]}`
	if got := messages(modeltest.Table(t, "map", line)); !strings.Contains(got, "kept 3 links") {
		t.Errorf("got %s, want one direction of the first street", got)
	}
}

func TestAMapThatWouldBeMisreadIsRefused(t *testing.T) {
	const line = `{"type": "Feature", "properties": {"class": "Walkway"},
		"geometry": {"type": "LineString", "coordinates": [[0,0],[300,0]]}}`
	if got := messages(modeltest.Table(t, "map", line)); !strings.Contains(got, "not for cars") {
		t.Errorf("got %s, want a refusal", got)
	}
	_, err := scenario.Load("traffic", scenario.Options{Models: []sim.Model{Model()},
		Set: []string{modeltest.Table(t, "roads", "from,to,length (m)\na,b,0.002")}})
	if !strings.Contains(fmt.Sprint(err), "seem to be degrees") {
		t.Errorf("got %v, want a refusal of lengths in degrees", err)
	}
}

func TestParallelRoadsAreKept(t *testing.T) {
	for _, row := range []string{"a,b,False,150", "b,a,False,300", "b,a,True,150"} {
		if got, _ := run(t, 1, modeltest.Table(t, "roads", triangle+row)); got["cells"].(int64) <= 120 {
			t.Errorf("%s: got %v, want more than 120 cells", row, got)
		}
	}
}

func TestDegreesAreConvertedOrNamed(t *testing.T) {
	const nodes = "osmid,y,x\na,60,24.94\nb,60,24.95\n" // 556 m apart
	roads := modeltest.Table(t, "roads", "u,v\na,b")
	if got, _ := run(t, 1, roads, modeltest.Table(t, "earth_junctions", nodes)); got["cells"] != int64(2*74) {
		t.Errorf("got %v, want 148 cells", got)
	}
	got := messages(roads, modeltest.Table(t, "junctions", nodes))
	if !strings.Contains(got, "look like degrees") || !strings.Contains(got, "lat and lon") {
		t.Errorf("got %q, want a hint at degrees, lat and lon", got)
	}
}

func TestFlawsOfANetworkAreCounted(t *testing.T) {
	junctions := modeltest.Table(t, "junctions", "name,x (m),y (m)\na,0,0\nb,99,0\nc,0,99\nd,0,0\ne,99,99")
	for table, want := range map[string]string{
		triangle + "a,north,True,150\neast,b,True,150": `unknown junction "north" (and 1 more like it)`,
		triangle + "a,d,False,\nd,a,True,":             "has no length (and 1 more like it)",
		triangle + "a,d,True,150\nd,e,False,150":       `from "a" to "d" is one-way, and no route leads back`,
		triangle + "d,e,False,150":                     `from "d" to "e" is cut off from`,
		"u,v,oneway\na,b,True\nb,c,True":               "all roads are one-way and lead to dead ends",
	} {
		if got := messages(junctions, modeltest.Table(t, "roads", table)); !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// A stored run may have begun with lanes that are now unused.
func TestLanesAreFoundBehindUnusedOnes(t *testing.T) {
	x := &traffic{roads: &roads{lanes: []lane{{unused: true}, {}}}}
	s := &junction{Exits: []exit{{Lane: 0}, {Lane: 1}}, Approaches: []approach{{Lane: 0}, {Lane: 1}}}
	if got := fmt.Sprint(x.exitOf(s, 0).Lane, x.exitOf(s, 1).Lane, x.approachOf(s, 1).Lane); got != "0 1 1" {
		t.Errorf("got lanes %s, want 0 1 1", got)
	}
}

func TestATableThatWouldBeMisreadIsRefused(t *testing.T) {
	const rows = "a,b,150,1\nb,a,150,1\nb,c,150,1\nc,b,150,1\nc,a,150,1\n"
	junctions := modeltest.Table(t, "junctions", "name,x (m),y (m)\na,0,0\nb,45,0\nc,22,39")
	for _, c := range []struct{ header, want string }{
		{"from,to,length (ft),_note\n", "4 of 5 rows are listed again in reverse"},
		{"from,to,length (ft),directed\n", "{headings: {directed: one_way}"},
		{"from,to,length (m),one_way\n", "as if ft were read as m"},
	} {
		if got := messages(modeltest.Table(t, "roads", c.header+rows), junctions); !strings.Contains(got, c.want) {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}
