package platforms_test

import (
	"fmt"
	"math"
	"testing"
)

func TestALargeRangeErrorLeavesTheBearingAlone(t *testing.T) {
	const east = "[40 km, 0 m]"
	const eastOnEarth = "{lat: 0 deg, lon: 0.36 deg}"
	for name, c := range map[string]struct{ space, at, sensor string }{
		"plane":   {"", east, "range: 50 km, range_error: 100 km"},
		"passive": {"", east, "passive: true, sensitivity: -90 dBm, range_error: 100 km"},
		"torus":   {"space: {kind: torus, size: [200 km, 200 km]}", east, "range: 50 km, range_error: 100 km"},
		"earth":   {"space: {kind: earth}", eastOnEarth, "range: 50 km, range_error: 20000 km"},
		"slant":   {"space: {kind: earth}\nranges: slant", eastOnEarth, "range: 50 km, range_error: 100 km"},
	} {
		t.Run(name, func(t *testing.T) {
			ship := ""
			if name == "passive" {
				ship = "parts: {noise: {is: jammer, power: 200 W, frequency: 3 GHz, bandwidth: 1 MHz}}"
			}
			r := sensing(t, fmt.Sprintf(`
end: 1000.5 s
%s
templates:
  site:
    parts: {eye: {is: sensor, every: 1 s, bearing_error: 1 deg, %s}}
    rules: [{on: eye.detected, do: "observe(off, abs(it.bearing - 90 deg))"}]
  ship: {%s}
platforms: [{template: site}, {template: ship, at: %s}]`, c.space, c.sensor, ship, c.at)).Run()
			r.Expect("off.count", 1000, 0)
			r.Expect("off.mean", math.Sqrt(2/math.Pi), 0.07)
			r.Expect("off.max", 0, 5)
		})
	}
}
