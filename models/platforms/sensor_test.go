package platforms_test

import (
	"testing"

	"github.com/simnode/simnode/internal/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/platform"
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
