package platforms_test

import (
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// coverOf returns the figures of the one sensor of a scenario, after its start.
func coverOf(t *testing.T, text string, files ...string) []sim.Figure {
	return figuredOf(t, text, files...).Figures
}

func figuredOf(t *testing.T, text string, files ...string) node.Figured {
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
	a, err := s.Look(node.Question{Frame: &node.FrameQuestion{Kinds: sim.AnyKind, Limit: 9, Figures: true, Heights: true}})
	if err != nil {
		t.Fatal(err)
	}
	return a.Frame.Figures.Entities[0]
}

func TestTheCoverIsDrawnAgainstTheHeightOfEachTarget(t *testing.T) {
	figures := coverOf(t, `
end: 2 s
space: {kind: earth}
templates: {site: {parts: {radar: {is: sensor, range: 150 km, horizon: true, height: 30 m, every: 9 s}}}, jet: {}, ship: {}}
platforms: [{template: site}, {template: jet, at: {lat: 9 deg, lon: 0 deg, alt: 9 km}}, {template: ship}]`)
	if len(figures) != 2 || figures[0].Radius != 150e3 || math.Abs(figures[1].Radius-22576) > 1 {
		t.Errorf("got figures %+v, want the radii 150000 and 22576", figures)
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
		t.Errorf("the sensor sees from %v to %v, want from x <= -4950 to x in [1000, 2000]",
			west, east)
	}
}

func TestAVolumeEndsAtTheRangeTheElevationsAndTheHighestTarget(t *testing.T) {
	v := figuredOf(t, `
end: 2 s
templates:
  site: {parts: {eye: {is: sensor, range: 5 km, min_elevation: 10 deg, max_elevation: 60 deg, sector: 90 deg, direction: 30 deg, every: 9 s}}}
  drone: {}
platforms: [{template: site}, {template: drone, at: [0 m, 0 m, 4 km]}]`).Volumes[0]
	if far := float64(v.Distances[len(v.Distances)-1]); math.Abs(far-5000*math.Cos(math.Pi/18)) > 1 || v.Angle != 90 || v.Bearing != 30 {
		t.Errorf("got volume %+v, want reach 4924, angle 90 and bearing 30", v)
	}
	for i, ground := range v.Distances {
		d := float64(ground)
		floor := d * math.Tan(math.Pi/18)
		ceiling := min(4000, d*math.Tan(math.Pi/3), math.Sqrt(5000*5000-d*d))
		if math.Abs(float64(v.Floors[0][i])-floor) > 1 || math.Abs(float64(v.Ceilings[i])-ceiling) > 1 {
			t.Errorf("at %v m: from %v to %v m, want %v to %v", d, v.Floors[0][i], v.Ceilings[i], floor, ceiling)
		}
	}
}

func TestTheFloorOfAVolumeFollowsTheRadarHorizon(t *testing.T) {
	v := figuredOf(t, `
end: 2 s
space: {kind: earth}
templates: {site: {parts: {radar: {is: sensor, range: 300 km, horizon: true, every: 9 s}}}, jet: {}}
platforms: [{template: site}, {template: jet, at: {lat: 9 deg, lon: 0 deg, alt: 9 km}}]`).Volumes[0]
	for i, d := range v.Distances {
		if want := float64(d*d) / (2 * 4.0 / 3 * 6371008.8); math.Abs(float64(v.Floors[0][i])-want) > 1 || v.Ceilings[i] < 8999 {
			t.Errorf("at %v m: from %v to %v m, want %v to 9000", d, v.Floors[0][i], v.Ceilings[i], want)
		}
	}
}

func TestTheFloorOfAVolumeRisesBehindARidge(t *testing.T) {
	const row = "0 0 0 0 0 0 200 0 0\n"
	v := figuredOf(t, `
end: 2 s
services: {ground: {is: grid, file: ridge.asc}}
templates: {site: {parts: {eye: {is: sensor, range: 4 km, every: 9 s}}}, drone: {}}
platforms: [{template: site}, {template: drone, at: [0 m, 0 m, 900 m]}]`,
		"ridge.asc", "ncols 9\nnrows 3\nxllcenter -4000\nyllcenter -1000\ncellsize 1000\n"+row+row+row).Volumes[0]
	const ring = 11
	west := v.Floors[len(v.Floors)/4][ring]
	east := v.Floors[3*len(v.Floors)/4][ring]
	if want := v.Distances[ring] / 10; west > 1 || east < want-1 || east > want+10 {
		t.Errorf("the floor is at %v m in the west and %v m in the east, want 0 and %v", west, east, want)
	}
}

func TestRingsNameTheirTemplatesAndSayThatTheyLeaveOutJamming(t *testing.T) {
	for frequency, want := range map[string]string{
		"9 GHz": "dish: tanker, liner|dish: jet",
		"3 GHz": "dish: tanker, liner (without jamming)|dish: jet (without jamming)",
	} {
		var names []string
		for _, f := range coverOf(t, `
end: 2 s
templates:
  post:
    parts:
      dish: {is: sensor, power: 50 kW, gain: 30 dBi, frequency: 3 GHz, bandwidth: 1 MHz, every: 9 s,
             sees: [tanker, liner, jet]}
  tanker: {cross_section: 20 m2}
  liner: {cross_section: 20 m2}
  jet: {cross_section: 1 m2}
  escort: {parts: {noise: {is: jammer, power: 1 W, frequency: `+frequency+`, bandwidth: 1 MHz}}}
platforms: [{template: post}, {template: tanker}, {template: liner}, {template: jet}, {template: escort}]`) {
			names = append(names, f.Name)
		}
		if got := strings.Join(names, "|"); got != want {
			t.Errorf("with a jammer at %s, got the rings %q, want %q", frequency, got, want)
		}
	}
}
