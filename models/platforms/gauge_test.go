package platforms_test

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// Three units go down at 5 h, and at 7 h three others take their place.
func TestExtremesOfGaugesAreLevelsThatLasted(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 10 h
templates:
  unit:
    parts: {m: {is: machine, states: [ready, down]}}
    vars: {shift: 0}
    rules:
      - {on: start, do: "gauge(debt, by=-2)"}
      - {at: 5 h, if: shift == 2, do: m.go(down)}
      - {at: 7 h, if: shift == 1, do: m.go(down)}
      - {at: 7 h, if: shift == 2, do: m.go(ready)}
platforms: [{template: unit, count: 4}, {template: unit, count: 3, vars: {shift: 1}}, {template: unit, count: 3, vars: {shift: 2}}]
results: {fewest: unit.m.ready.min, most: unit.m.ready.max, most_down: unit.m.down.max}
`).Run(2)
	for name, want := range map[string]float64{"fewest": 7, "most": 10, "most_down": 3, "debt.min": -20, "debt.max": -20} {
		r.Expect(name, want, 0)
	}
}
