package worldmap

import (
	"fmt"
	"io/fs"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/scenarios"
	"github.com/simnode/simnode/sim"
)

func places(lonLat ...float64) (list []sim.Vec) {
	for i := 0; i < len(lonLat); i += 2 {
		list = append(list, sim.Vec{X: lonLat[i], Y: lonLat[i+1]})
	}
	return list
}

func world() []sim.Vec { return places(0, 51, -118, 34, 151, -34, -58, -35, 77, 28) }

// corners reads the parts of a path back.
func corners(path string) (parts [][]sim.Vec) {
	for _, part := range strings.Split(strings.NewReplacer("-", " -", "l", " ", "z", "").Replace(path), "M")[1:] {
		var numbers []float64
		var at [2]float64
		for i, word := range strings.Fields(part) {
			step, _ := strconv.ParseFloat(word, 64)
			at[i%2] += step
			numbers = append(numbers, at[i%2])
		}
		parts = append(parts, places(numbers...))
	}
	return parts
}

func filled(parts [][]sim.Vec, x, y float64) (inside bool) {
	for _, ring := range parts {
		for i, a := range ring {
			if b := ring[(i+1)%len(ring)]; (a.X > x) != (b.X > x) && y < a.Y+(x-a.X)*(b.Y-a.Y)/(b.X-a.X) {
				inside = !inside
			}
		}
	}
	return inside
}

func TestAnyPlacesAreShownWithTrueAreas(t *testing.T) {
	place := rapid.Custom(func(t *rapid.T) sim.Vec {
		return sim.Vec{X: float64(rapid.IntRange(-180, 180).Draw(t, "lon")), Y: float64(rapid.IntRange(-90, 90).Draw(t, "lat"))}
	})
	rapid.Check(t, func(t *rapid.T) {
		list := rapid.SliceOfN(place, 1, 6).Draw(t, "places")
		m := Fit(list)
		for _, p := range list {
			if !m.Shows(p) || m.Height < Width/3 || m.Height > Width {
				t.Fatalf("%+v does not show %v well", m, p)
			}
		}
		const d = 0.001
		p := sim.Vec{X: m.centre.X + 20, Y: m.centre.Y/2 + 30}
		o := m.project(p)
		a := m.project(sim.Vec{X: p.X + d, Y: p.Y})
		b := m.project(sim.Vec{X: p.X, Y: p.Y + d})
		got, side := (b.X-o.X)*(a.Y-o.Y)-(a.X-o.X)*(b.Y-o.Y), d*degree*m.Radius
		if want := side * side * math.Cos(p.Y*degree); math.Abs(got/want-1) > 1e-3 {
			t.Fatalf("area at %v: %v, want %v", p, got, want)
		}
	})
}

func TestLandIsLandAndSeaIsSea(t *testing.T) {
	e, err := readEarth()
	if err != nil {
		t.Fatal(err)
	}
	land := places(-64, -33, 100, 45, -100, 40, 135, -25, 10, 20, -42, 75, 90, -80, 178, -17.8, -178, 67.5)
	sea := places(-150, 10, -30, 30, 80, -30, 0, 88, -170, -70, 179, -22, -50, -45)
	for name, list := range map[string][]sim.Vec{
		"the Pacific, opposite Africa": places(140, 36, -118, 34, 151, -34),
		"inland, opposite China":       places(-64, -33),
		"at sea, opposite Africa":      places(-150, 10),
		"Fiji":                         places(177, -17, -179, -22),
		"the Arctic":                   places(0, 65, 120, 65, -120, 65),
		"the Antarctic":                places(0, -65, 120, -65, -120, -65),
		"the world":                    world(),
	} {
		m, checked := Fit(list), 0
		path := m.drawAll(e.Land, m.Area)
		parts := corners(path)
		for i, p := range append(land, sea...) {
			if x, y := m.Project(p); m.Shows(p) {
				checked++
				if filled(parts, x, y) != (i < len(land)) {
					t.Errorf("%s: %v has the wrong colour", name, p)
				}
			}
		}
		if checked == 0 || len(path) > 100_000 || m.global != (name == "the world") {
			t.Errorf("%s: %d places checked, %d bytes, %+v", name, checked, len(path), m)
		}
	}
}

func TestTheStationOfTheExampleRescueStandsOnLand(t *testing.T) {
	e, err := readEarth()
	if err != nil {
		t.Fatal(err)
	}
	text, err := fs.ReadFile(scenarios.Files(), "rescue.yaml")
	if err != nil {
		t.Fatal(err)
	}
	_, place, _ := strings.Cut(string(text), "station: ")
	var station sim.Vec
	if _, err := fmt.Sscanf(place, "{lat: %g deg, lon: %g deg}", &station.Y, &station.X); err != nil {
		t.Fatal(err)
	}
	m := FitClosely([]sim.Vec{station}, 0.1)
	if x, y := m.Project(station); !filled(corners(m.drawAll(e.Land, m.Area)), x, y) {
		t.Errorf("%v is at sea", station)
	}
}

func TestALineLeavesTheWorldAtOneEdgeAndReturnsAtTheOther(t *testing.T) {
	parts := corners(Fit(world()).Line(places(160, 0, 175, 0, -170, 0, -155, 0, -140, 0)))
	if len(parts) != 2 {
		t.Fatalf("%d parts", len(parts))
	}
	for _, part := range parts {
		if length := part[len(part)-1].X - part[0].X; length <= 0 || length > Width/6 {
			t.Errorf("a part is %v", part)
		}
	}
}

func TestBoundsGoTheShortWayRound(t *testing.T) {
	var everywhere []sim.Vec
	for lon := -170.0; lon < 180; lon += 20 {
		everywhere = append(everywhere, sim.Vec{X: lon})
	}
	for want, list := range map[[4]float64][]sim.Vec{
		{176, -23, -178, -16}: places(177, -17, -179, -22),
		{-6, 49, 6, 90}:       places(5, 90, -5, 50),
		{179, -1, -179, 1}:    places(180, 0),
		{-180, -1, 180, 1}:    everywhere,
	} {
		if b := Bounds(list, 1); [4]float64{b.Min.X, b.Min.Y, b.Max.X, b.Max.Y} != want {
			t.Errorf("%v, want %v", b, want)
		}
	}
}

func TestOnlyCoastsThatAreOffTheMapAreThinned(t *testing.T) {
	e, err := readEarth()
	if err != nil {
		t.Fatal(err)
	}
	isOff := func(m *Map) func(sim.Vec) bool { return func(p sim.Vec) bool { return !m.Shows(p) } }
	for _, corners := range [][]sim.Vec{places(-6, 35.7, -5, 36.3), places(-90, 20, -70, 35), places(170, -45, -175, -35)} {
		m := Fit(corners)
		var all, kept []sim.Vec
		for _, l := range e.Land {
			all = append(all, l.places()...)
			kept = append(kept, m.withoutFarDetail(l.places())...)
		}
		if len(kept) > len(all)/2 {
			t.Errorf("the map of %v keeps %d of %d points", corners, len(kept), len(all))
		}
		if !slices.Equal(slices.DeleteFunc(kept, isOff(m)), slices.DeleteFunc(all, isOff(m))) {
			t.Errorf("the map of %v lacks a point of its coasts", corners)
		}
	}
}
