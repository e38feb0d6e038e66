package mapdraw

import (
	"regexp"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestTheMapOfAScenarioNamesItsFigures(t *testing.T) {
	mapOf := func(figures ...sim.Figure) string {
		setup := func(b *sim.Builder, _ *struct{}) error {
			b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 100}}})
			b.SetLimits(sim.Limits{Lookahead: sim.Second})
			sim.Add(sim.DefineKind[int](b, "buoy", ""), sim.Vec{}, 0)
			b.Draw(figures...)
			return nil
		}
		p, err := sim.NewProgram(sim.Define(sim.Model{Name: "m"}, setup), &struct{}{}, sim.Space{}, 1, 1)
		if err != nil {
			t.Fatal(err)
		}
		m, err := Scene(p)
		if err != nil {
			t.Fatal(err)
		}
		return string(m.SVG)
	}
	place := sim.Figure{Shape: sim.PointFigure, Layer: "places", Name: "pier", Points: []sim.Vec{{X: 5}}}
	if got := mapOf() + mapOf(place, place); got != "" {
		t.Errorf("nothing and one place have the map %s, want none", got)
	}
	bay := sim.Figure{Shape: sim.AreaFigure, Layer: "areas", Name: "<bay>", Points: []sim.Vec{{}, {X: 90}, {Y: 90}}}
	if got := mapOf(place, bay); !strings.Contains(got, ">pier<") || !strings.Contains(got, ">&lt;bay&gt;<") {
		t.Errorf("the map lacks a name: %s", got)
	}
	heights := regexp.MustCompile(`y="(\d+)"[^>]*>&lt;bay`).FindAllStringSubmatch(mapOf(bay, bay), -1)
	const screens = 2 // the names are written for a wide screen, and then for a narrow one
	if len(heights) != 2*screens || heights[0][1] == heights[1][1] || heights[2][1] == heights[3][1] {
		t.Errorf("the names of two areas in one place stand at %q", heights)
	}
}
