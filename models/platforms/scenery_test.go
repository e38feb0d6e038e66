package platforms_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/record/mapdraw"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// sailings returns the tracks of ships of which one sails every hour, and is at sea for 90 min.
func sailings(ships int) string {
	var b strings.Builder
	b.WriteString("id,time (min),x (km),y (km)\n")
	for i := range ships {
		for minute := 0; minute <= 90; minute += 10 {
			fmt.Fprintf(&b, "s%d,%d,%d,%d\n", i, 60*i+minute, minute/5, i%3)
		}
	}
	return b.String()
}

func TestAPlatformIsNotThereBeforeItsTrackBegins(t *testing.T) {
	c := platformtest.New(t, platforms.Model(), `
end: 25 h
lookahead: 100 ms
sides: [blue]
templates:
  ship: {side: blue}
  centre: {rules: [{at: 190 min, do: stop()}]}
platforms: [{template: centre}, {template: ship, tracks: ais.csv}]
`, "ais.csv", sailings(24))
	r := c.Run(1, 3)
	r.Expect("platforms.ship", 2, 0)
	r.Expect("strength.blue", 2, 0)

	p := c.Load().Program
	q, err := participant.Describe(p).Question([]string{"ship"}, []string{"x"})
	if err != nil {
		t.Fatal(err)
	}
	s, err := node.NewStepper(t.Context(), p, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []int{1, 2} {
		at := sim.Time(i) * sim.Time(130*sim.Minute)
		read := readAttributes(t, s, at, q)
		if len(read.IDs) != want {
			t.Fatalf("at %v, a participant reads %d ships, want %d", at, len(read.IDs), want)
		}
		a, err := s.Look(node.Question{Frame: &node.FrameQuestion{Kinds: q.Kinds, Limit: 99}})
		if err != nil {
			t.Fatal(err)
		}
		if counted := a.Frame.Kinds[read.Kinds[0]]; len(a.Frame.Dots) != want || counted != want {
			t.Errorf("at %v, the view draws %d ships and counts %d, want %d", at, len(a.Frame.Dots), counted, want)
		}
	}
}

func sceneOf(t *testing.T, p *sim.Program) report.Map {
	t.Helper()
	m, err := mapdraw.Scene(p)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestTheSceneryHasWhatSetupKnows(t *testing.T) {
	p := platformtest.New(t, platforms.Model(), `
end: 2 h
templates:
  ship: {}
  desk: {}
  radar:
    vars: {far: 2 km, facing: 90 deg}
    parts: {beam: {is: sensor, range: far, sector: 60 deg, direction: facing, every: 1 min}}
  lucky:
    vars: {far: "uniform(1 km, 2 km)"}
    parts: {beam: {is: sensor, range: far, every: 1 min}}
  boat: {extends: radar, parts: {move: {is: mover, speed: 1 m/s}}}
platforms:
  - {template: desk, name: nowhere}
  - {template: desk, name: "<hq>", at: [1 km, 1 km]}
  - {template: radar, name: North, at: [0 km, 5 km], vars: {far: 3 km}}
  - {template: radar, at: [9 km, 0 km]}
  - {template: lucky, name: Lucky, at: [4 km, 4 km]}
  - {template: boat, name: Mary, at: [2 km, 2 km]}
  - {template: ship, tracks: t.csv, max_gap: 5 min}
`, "t.csv", "id,time (min),x (m),y (m)\na,1,0,0\na,2,9,0\na,30,50,0\na,31,60,0\na,32,70,0\n").Load().Program
	figures, omitted := p.Scenery()()
	var got []string
	for _, f := range figures {
		got = append(got, fmt.Sprintf("%s %q %d %g %g", f.Shape, f.Name, len(f.Points), f.Radius, f.Bearing))
	}
	want := []string{
		`point "<hq>" 1 0 0`,
		`point "North" 1 0 0`, `sector "" 1 3000 90`,
		`point "" 1 0 0`, `sector "" 1 2000 90`,
		`point "Lucky" 1 0 0`,
		`line "" 2 0 0`, `line "" 3 0 0`,
	}
	if !slices.Equal(got, want) || omitted != nil {
		t.Errorf("got %q without %q, want %q", got, omitted, want)
	}
	m := sceneOf(t, p)
	if svg := string(m.SVG); m.Bare || len(m.Legend) != 3 || !strings.Contains(svg, ">&lt;hq&gt;<") {
		t.Errorf("the map is bare, lacks a key among %v, or lacks a name: %s", m.Legend, svg)
	}
}

func TestAQueueWithoutPositionsHasNoMap(t *testing.T) {
	p := platformtest.New(t, platforms.Model(), `
end: 1 h
templates: {desk: {parts: {clerk: {is: resource, capacity: 1}}}}
platforms: [{template: desk, name: front}, {template: desk, name: back}]
`).Load().Program
	if m := sceneOf(t, p); m.SVG != nil {
		t.Errorf("got the map %s", m.SVG)
	}
}

func TestTheMapOfManyPlatformsIsBounded(t *testing.T) {
	p := platformtest.New(t, platforms.Model(), `
end: 1000 h
templates:
  ship: {}
  buoy: {parts: {eye: {is: sensor, range: 1 km, every: 1 h}}}
platforms:
  - {template: buoy, count: 5000, in: {centre: [0 m, 0 m], radius: 9 km}}
  - {template: buoy, name: Last, at: [1 km, 1 km]}
  - {template: ship, tracks: ais.csv}
`, "ais.csv", sailings(900)).Load().Program
	figures, _ := p.Scenery()()
	m := sceneOf(t, p)
	if len(figures) != 2+400 || len(m.SVG) > 200_000 ||
		!strings.Contains(m.Caption, "too many fixed platforms and recorded tracks") {
		t.Errorf("%d figures take %d bytes, with the caption %q", len(figures), len(m.SVG), m.Caption)
	}
}

func TestTheMapOfAStraitHasCoastsAndNames(t *testing.T) {
	p := platformtest.New(t, platforms.Model(), `
end: 1 h
space: {kind: earth}
places: {base: {lat: 36.01 deg, lon: -5.60 deg}}
templates: {radar: {parts: {beam: {is: sensor, range: 12 NM, every: 1 min}}}}
platforms: [{template: radar, name: Tarifa, at: base}]
`).Load().Program
	at := func(lon float64) mapdraw.Spot { return mapdraw.Spot{At: sim.Vec{X: lon, Y: 36}, Value: 1} }
	series := func(name string, isAside bool) mapdraw.Observed {
		return mapdraw.Observed{
			SeriesInfo: &sim.SeriesInfo{Name: name, Kind: sim.CounterSeries},
			Title:      name,
			Stats:      sim.Stats{Count: 2, Sum: 2},
			Spots:      []mapdraw.Spot{at(-5.7), at(-5.5)},
			IsAside:    isAside,
		}
	}
	maps, err := mapdraw.Observations(p, []mapdraw.Observed{series("plots", true), series("ships", false)})
	if err != nil || len(maps) != 2 {
		t.Fatalf("got %d maps (%v), want one for the series that counts, and one for the rest", len(maps), err)
	}
	for _, want := range []string{">ships<", ">Tarifa<", ">base<", "Natural Earth"} {
		if !strings.Contains(string(maps[0].SVG), want) {
			t.Errorf("the first map lacks %s", want)
		}
	}
}
