package geodata

import (
	"math"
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

func TestSpeedLimitsAreReadInTheirUnits(t *testing.T) {
	for text, want := range map[string]float64{"90": 25, "90.0 km/h": 25, "30 mph": 13.4112, "18 knots": 9.26, "none": 0, "0": 0} {
		if got, ok := SpeedLimit(text); !ok || math.Abs(got-want) > 1e-12 {
			t.Errorf("%q: got %v, %v", text, got, ok)
		}
	}
}
