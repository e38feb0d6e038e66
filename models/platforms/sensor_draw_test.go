package platforms_test

import (
	"math"
	"testing"

	"github.com/simnode/simnode/internal/rules/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
)

// coverOf returns the figures of the one sensor of a scenario, after its start.
func coverOf(t *testing.T, text string, files ...string) []sim.Figure {
	p := platformtest.New(t, platforms.Model(), text, files...).Load().Program
	recorder, err := record.New(p, record.Options{})
	if err != nil {
		t.Fatal(err)
	}
	s, err := node.NewStepper(t.Context(), p, nil, recorder)
	if err != nil {
		t.Fatal(err)
	}
	for now, _ := s.Now(); now < sim.Time(sim.Second); now, _ = s.Now() {
		if _, err := s.Run(sim.Time(sim.Second), nil); err != nil {
			t.Fatal(err)
		}
	}
	a, err := s.Look(node.Question{Frame: &node.FrameQuestion{Kinds: sim.AnyKind, Limit: 9, Figures: true}})
	if err != nil {
		t.Fatal(err)
	}
	return a.Frame.Figures.Entities[0].Figures
}

func TestTheCoverIsDrawnAgainstTheHeightOfEachTarget(t *testing.T) {
	figures := coverOf(t, `
end: 2 s
space: {kind: earth}
templates: {site: {parts: {radar: {is: sensor, range: 150 km, horizon: true, height: 30 m, every: 9 s}}}, jet: {}, ship: {}}
platforms: [{template: site}, {template: jet, at: {lat: 9 deg, lon: 0 deg, alt: 9 km}}, {template: ship}]`)
	if len(figures) != 2 || figures[0].Radius != 150e3 || math.Abs(figures[1].Radius-22576) > 1 {
		t.Errorf("%+v", figures)
	}
}

func TestARidgeCutsItsShadowOutOfTheCover(t *testing.T) {
	const row = "0 0 0 0 0 0 900 0 0\n"
	figures := coverOf(t, `
end: 2 s
services: {ground: {is: grid, file: ridge.asc}}
templates: {site: {parts: {eye: {is: sensor, range: 5 km, height: 10 m, every: 9 s}}}, drone: {}}
platforms: [{template: site}, {template: drone, at: [0 m, 0 m, 90 m]}]`,
		"ridge.asc", "ncols 9\nnrows 3\nxllcenter -4000\nyllcenter -1000\ncellsize 1000\n"+row+row+row)
	if west, east := figures[0].Points[18], figures[0].Points[54]; west.X > -4950 || east.X < 1000 || east.X > 2000 {
		t.Errorf("it sees from %v to %v", west, east)
	}
}
