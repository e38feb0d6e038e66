package geodata

import (
	"fmt"
	"math"
	"strings"
	"testing"
)

func line(coordinates string) string {
	return `{"type":"LineString","coordinates":[` + coordinates + `]}`
}

func streets() string {
	return collection(
		feature(`"maxspeed":"36"`, line("[0,0],[100,0],[100,0],[200,0]")),
		feature(`"oneway":"-1","maxspeed":"10 m/s"`, line("[100.0001,0,5],[100,100,5]")),
		feature(`"other_tags":"\"lanes\"=>\"2\",\"oneway\"=>\"yes\",\"maxspeed\"=>\"72\""`, line("[50,-50],[50,50]")),
		feature(`"tags":{"junction":"roundabout","maxspeed":"DE:urban"}`, line("[200,0],[100,100]")),
		feature(`"highway":"motorway","oneway":"reversible"`, line("[0,0],[50,50]")),
		feature(`"highway":"crossing"`, point("1,1")),
	)
}

func TestLinesJoinOnlyAtSharedVertices(t *testing.T) {
	roads, err := mustRead(t, streets(), false).Roads()
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for i, e := range roads.Spec.Edges {
		got = append(got, fmt.Sprint(e.From, "-", e.To, " ", e.OneWay, " ", roads.Limits[i]))
	}
	if want := "1-2 false 10, 2-3 false 10, 4-2 true 10, 5-6 true 20, 3-4 true 0, 1-6 false 0"; strings.Join(got, ", ") != want {
		t.Errorf("got %q", got)
	}
	for _, want := range []string{"line 7: feature 6: it is not a line", `line 6: feature 5: oneway is "reversible"`, `line 5: feature 4: maxspeed is "DE:urban"`} {
		if !strings.Contains(fmt.Sprint(roads.Warnings), want) {
			t.Errorf("%v lacks %q", roads.Warnings, want)
		}
	}
	if _, err := mustRead(t, point("1,2"), true).Roads(); err == nil {
		t.Error("a point is a road")
	}
}

func TestRoadsJoinAcrossTheAntimeridian(t *testing.T) {
	roads, err := mustRead(t, collection(line("[179,1],[180,1]"), line("[-180,1],[-179,1]"), line("[181,1],[182,1]")), true).Roads()
	if err != nil || len(roads.Spec.Nodes) != 4 || roads.Spec.Positions[3].X != -178 {
		t.Errorf("got %+v, %v", roads, err)
	}
}

func TestSpeedLimitsAreReadInTheirUnits(t *testing.T) {
	for text, want := range map[string]float64{"90": 25, "90.0 km/h": 25, "30 mph": 13.4112, "18 knots": 9.26, "none": 0, "0": 0} {
		if got, ok := SpeedLimit(text); !ok || math.Abs(got-want) > 1e-12 {
			t.Errorf("%q: got %v, %v", text, got, ok)
		}
	}
}
