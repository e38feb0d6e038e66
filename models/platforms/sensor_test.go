package platforms_test

import (
	"math"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// rails is a mover that does exactly what a test says.
func rails() platform.Part {
	type settings struct {
		Speed float64 `unit:"m/s"`
	}
	type order struct {
		Course float64 `param:"course" unit:"deg"`
		Climb  float64 `param:"climb" unit:"m/s" optional:"yes"`
	}
	return platform.DefinePart(platform.About{Name: "rails", Role: platform.MoverRole}, func(s *platform.Slot, set *settings) {
		s.Moves(2 * set.Speed)
		platform.Command(s, "head", "", func(p *platform.Platform, a order) {
			m := p.World().Heading(p.Position(), a.Course, set.Speed, p.Now())
			m.Vel.Z = a.Climb
			p.Move(m)
		})
	})
}

func sensing(t testing.TB, text string, own ...platform.Part) *platformtest.Case {
	return platformtest.New(t, platforms.Model(append(own, rails())...), text)
}

func TestASensorFindsAndLosesAPasserBy(t *testing.T) {
	for settings, want := range map[string][3]float64{
		"range: 500 m":                                          {60, 140, 1},
		"law: definite-range, sweep_width: 1 km":                {60, 140, 1},
		"range: 500 m, sector: 90 deg":                          {70, 130, 1},
		"range: 500 m, sector: 90 deg, direction: 45 deg":       {100, 140, 1},
		"range: 500 m, sector: 270 deg, direction: -90 deg":     {60, 130, 1},
		"range: 500 m, every: 25 s":                             {75, 150, 3},
		"range: 500 m, every: 25 s, first: 12 s, lose_after: 2": {62, 187, 4},
		"range: 500 m, every: 25 s, sector: 20 deg":             {100, 125, 1},
	} {
		t.Run(settings, func(t *testing.T) {
			r := sensing(t, `
end: 5 min
templates:
  post:
    parts: {eye: {is: sensor, `+settings+`}}
    rules:
      - {on: eye.found, if: eye.holds(it) and eye.nearest.id == car, do: "observe(found, now)"}
      - {on: eye.detected, do: "observe(detected, it.position.y)"}
      - {on: eye.lost, if: it.id == car and eye.nearest.id == nobody, do: "observe(lost, now)"}
      - {when: eye.count == 1, do: "observe(held, len(eye.contacts))"}
  mobile:
    parts: {move: {is: rails, speed: 10 m/s}}
    rules: [{on: start, do: move.head(90 deg)}]
platforms: [{template: post}, {template: mobile, name: car, at: [-1 km, 300 m]}]
`).Run(2)
			r.Expect("found.sum", want[0], 1e-6)
			r.Expect("lost.sum", want[1], 1e-6)
			r.Expect("detected.count", want[2], 0)
			r.Expect("held.sum", 1, 0)
		})
	}
}

// wall stands along x = 500 m and is 100 m high, with a plateau of 300 m beyond y = 1 km.
type wall struct{}

func (wall) Height(at sim.Vec) float64 {
	if at.Y > 1000 {
		return 300
	}
	return 0
}

func (wall) Clear(from, to sim.Vec) bool {
	share := (500 - from.X) / (to.X - from.X)
	return !(share > 0 && share < 1) || from.Z+share*(to.Z-from.Z) > 100
}

// fog lifts after a minute.
type fog struct{}

func (fog) Strongest() (wind, current float64) { return 0, 0 }

func (fog) At(_ sim.Vec, when sim.Time) platform.Conditions {
	if lifts := sim.Time(sim.Minute); when < lifts {
		return platform.Conditions{Visibility: 450, Until: lifts}
	}
	return platform.Conditions{Visibility: math.Inf(1), Until: sim.Never}
}

func surroundings() []platform.Part {
	return []platform.Part{
		platform.DefineService(platform.About{Name: "wall", Role: platform.TerrainRole}, func(s *platform.Slot, _ *struct{}) { s.Provide(wall{}) }),
		platform.DefineService(platform.About{Name: "fog", Role: platform.WeatherRole}, func(s *platform.Slot, _ *struct{}) { s.Provide(fog{}) })}
}

func TestTerrainAndFogHideTargets(t *testing.T) {
	// The signatures add up to tell which are found.
	for settings, want := range map[string][2]float64{
		"height: 0 m":          {1 + 4 + 8, 30},
		"height: 201 m":        {1 + 2 + 4 + 8, 40},
		"target_height: 201 m": {1 + 2 + 4 + 8, 40},
		"terrain: false":       {1 + 2 + 4 + 8, 40},
		"visibility: true":     {1 + 4 + 8, 10 + 60 + 60},
	} {
		r := sensing(t, `
end: 2 min
services: {ground: wall, air: fog}
templates:
  post:
    parts: {eye: {is: sensor, range: 5 km, every: 10 s, `+settings+`}}
    rules: [{on: eye.found, do: "observe(which, it.signature); observe(time, now)"}]
  thing: {}
platforms:
  - {template: post}
  - {template: thing, signature: 1, at: [400 m, 0 m]}
  - {template: thing, signature: 2, at: [1 km, 0 m]}
  - {template: thing, signature: 4, at: [1 km, 0 m, 250 m]}
  - {template: thing, signature: 8, at: [1 km, 2 km]}
`, surroundings()...).Run()
		r.Expect("which.sum", want[0], 0)
		r.Expect("time.sum", want[1], 0)
	}
}

func TestScansHaveTheStatedProbabilitiesAndErrors(t *testing.T) {
	r := sensing(t, `
end: 4000.5 s
space: {kind: earth}
places: {origin: {lat: 60 deg, lon: 179.99 deg}}
templates:
  post:
    parts:
      radar: {is: sensor, range: 5 km, every: 1 s, range_error: 20 m, bearing_error: 2 deg}
      ear: {is: sensor, range: 5 km, every: 1 s, probability: it.signature * exp(-it.distance / 2 km)}
      eye: {is: sensor, law: inverse-cube, sweep_width: 10 km, sweep_speed: 2 km/s, every: 1 s, probability: 0.5}
    rules:
      - on: radar.detected
        do: |
          observe(along, (it.distance - 2 km) / (1 m)); observe(across, (it.bearing - 90 deg) / (1 deg))
          observe(along2, ((it.distance - 2 km) / (1 m)) * ((distance(it.position) - 2 km) / (1 m)))
          observe(across2, ((it.bearing - 90 deg) / (1 deg)) * ((it.bearing - 90 deg) / (1 deg)))
      - {on: ear.detected, do: count(heard)}
      - {on: ear.lost, do: "observe(silence, now - it.time)"}
      - {on: eye.detected, do: count(seen)}
  thing: {signature: 0.8}
platforms: [{template: post, at: origin}, {template: thing, at: "ahead(origin, 90 deg, 2 km)"}]
`).Run()
	const n = 4000
	for name, p := range map[string]float64{"heard": 0.8 / math.E, "seen": (1 - math.Exp(-1e8*2000/(8*math.Pi*8e9))) / 2} {
		r.Expect(name, n*p, 4*math.Sqrt(n*p*(1-p)))
	}
	for name, sd := range map[string]float64{"along": 20, "across": 2} {
		r.Expect(name+".mean", 0, 4*sd/math.Sqrt(n))
		r.Expect(name+"2.mean", sd*sd, 4*sd*sd*math.Sqrt(2.0/n))
	}
	r.Expect("silence.min", 3, 0)
	r.Expect("silence.max", 3, 0)
}

func TestASensorCanBePointedAndSwitched(t *testing.T) {
	for scans, want := range map[string][2]float64{"": {10 + 30, 20 + 40}, ", every: 3 s": {12 + 33, 20 + 42}} {
		r := sensing(t, `
end: 1 min
templates:
  post:
    parts: {eye: {is: sensor, range: 1 km, sector: 10 deg`+scans+`}}
    rules:
      - {at: 10 s, do: eye.point(bearing(mast))}
      - {at: 20 s, do: eye.fail()}
      - {at: 30 s, do: eye.repair()}
      - {at: 40 s, do: eye.point(eye.direction + 180 deg)}
      - {on: eye.found, do: "observe(found, now)"}
      - {on: eye.lost, if: it.id == mast and eye.count == 0, do: "observe(lost, now)"}
  thing: {}
platforms: [{template: post}, {template: thing, name: mast, at: [-300 m, 100 m]}]
`).Run()
		r.Expect("found.sum", want[0], 0)
		r.Expect("lost.sum", want[1], 0)
	}
}

func TestASectorKeepsItsDirectionWhenItsPlatformStops(t *testing.T) {
	r := sensing(t, `
end: 1 min
templates:
  car:
    parts: {move: {is: mover, speed: 10 m/s}, eye: {is: sensor, range: 500 m, sector: 20 deg}}
    rules:
      - {on: start, do: "move.go(point(200 m, 0 m))"}
      - {on: eye.found, do: "observe(found, now)"}
      - {on: eye.lost, do: count(lost)}
  thing: {}
platforms: [{template: car}, {template: thing, at: [600 m, 0 m]}, {template: thing, at: [200 m, 300 m]}]
`).Run()
	r.Expect("found.sum", 10, 1e-6)
	r.Expect("lost", 0, 0)
}

func TestWhatMovesAlongTheEdgeOfASectorIsFoundOnce(t *testing.T) {
	for _, space := range []string{"", "space: {kind: earth}"} {
		r := sensing(t, `
end: 1 h
`+space+`
templates:
  post:
    parts: {eye: {is: sensor, range: 50 km, sector: 74 deg}}
    rules: [{on: eye.found, do: count(found)}, {on: eye.lost, do: count(lost)}]
  mobile:
    parts: {move: {is: rails, speed: 7 m/s}}
    rules: [{on: start, do: move.head(37 deg)}]
platforms: [{template: post}, {template: mobile, at: "point(0, 0)"}]
`).Run()
		r.Expect("found", 1, 0)
		r.Expect("lost", 0, 0)
	}
}

func TestASensorRefusesWhatItCannotDo(t *testing.T) {
	for _, c := range [][3]string{
		{"", "sees: [post]", "post.eye needs a range"},
		{"", "range: exponential(1 km)", "must be known before the run"},
		{"", "range: 1 km, probability: 0.5", "probability: with this setting, the times of entry and exit cannot be exact"},
		{"", "law: inverse-cube, sweep_width: 1 km", "law: with this setting, the times"},
		{"services: {air: fog}", "range: 1 km, visibility: true", "visibility: with this setting, the times"},
		{"services: {ground: wall}", "range: 1 km", "with terrain, the times"},
		{"", "range: 1 km, every: 1 s, terrain: true", "post.eye needs a terrain"},
		{"", "range: 1 km, every: 1 s, visibility: true", "post.eye needs a weather"},
		{"", "law: inverse-cube, every: 1 s", "a law needs a sweep_width"},
		{"", "law: inverse-square, sweep_width: 1 km, every: 1 s", "inverse-square"},
		{"", "sweep_width: 1 km", "a sweep_width needs a law"},
		{"", "law: definite-range, sweep_width: 1 km, range: 1 km", "determines the range"},
		{"", "range: 1 km, every: 0 s, probability: 0.5", "more than 0 s"},
		{"", "range: 1 km, sector: 400 deg", "at most 360 deg"},
		{"", "range: 1 km, every: 1 s, probability: 2", "at most 1"},
		{"space: {kind: torus, size: [1 km, 1 km]}", "range: 1 km, every: 1 s, range_error: 1 m", "more than half of the torus"},
	} {
		sensing(t, `
end: 1 min
`+c[0]+`
templates:
  post:
    parts: {eye: {is: sensor, `+c[1]+`}}
    rules: [{on: [eye.found, eye.lost], if: eye.holds(it), do: "observe(n, eye.count + len(eye.contacts))"}]
platforms: [{template: post}]
`, surroundings()...).Refused(c[2])
	}
}
