package platforms_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/node"
)

// randomLimits draws the settings of a mover, with any of its limits.
func randomLimits(r *rand.Rand, hasAltitudes bool) string {
	spread := func(low, high float64) float64 { return low * math.Pow(high/low, r.Float64()) }
	settings := fmt.Sprintf("speed: %.3g m/s", spread(3, 200))
	for _, limit := range []struct {
		format    string
		low, high float64
	}{
		{"acceleration: %.3g m/s2", 0.2, 20},
		{"acceleration: %.3g m/s2", 0.2, 20},
		{"deceleration: %.3g m/s2", 0.2, 20},
		{"turn_rate: %.3g deg/s", 2, 90},
		{"bank: %.3g deg", 15, 60},
		{"turn_radius: %.3g m", 2, 500},
		{"climb: %.3g m/s", 0.5, 20},
		{"climb: %.3g m/s", 0.5, 20},
		{"altitude: %.3g m", 10, 900},
	} {
		name, _, _ := strings.Cut(limit.format, ":")
		isVertical := name == "climb" || name == "altitude"
		if r.IntN(3) == 0 && !strings.Contains(settings, " "+name) && (hasAltitudes || !isVertical) {
			settings += ", " + fmt.Sprintf(limit.format, spread(limit.low, limit.high))
		}
	}
	return settings
}

// Whatever its limits, a mover needs few events, and a trip ends exactly at its destination.
func TestAMoverWithRandomLimitsEndsItsTripsInFewEvents(t *testing.T) {
	for seed := range uint64(tier.Pick(150, 3000)) {
		r := rand.New(rand.NewPCG(seed, 1))
		s := moverSpaces()[[]int{0, 0, 1, 2, 3, 3, 3}[r.IntN(7)]]
		hasAltitudes := s.name == "plane" || s.name == "earth"
		place := func() string {
			at := fmt.Sprintf("ahead(home, %d deg, %.3g m)", r.IntN(360), float64(r.IntN(8))*math.Pow10(r.IntN(4)))
			altitude := max(r.IntN(1200)-400, 0)
			switch {
			case s.name == "earth":
				return fmt.Sprintf(`"point(%[1]s.lat, %[1]s.lon, %d m)"`, at, altitude)
			case hasAltitudes:
				return fmt.Sprintf(`"point(%[1]s.x, %[1]s.y, %d m)"`, at, altitude)
			}
			return `"` + at + `"`
		}
		command := []string{"go(b)", "go(b)", "follow(line)", "follow(line, pause=5 s)", "pursue(hare)",
			"intercept(hare, within=20 m)", "orbit(b, 300 m)", "square(b, 200 m, radius=400 m)", "head(30 deg)"}[r.IntN(9)]
		settings := randomLimits(r, hasAltitudes)
		text := fmt.Sprintf(`
  a: %s
  b: %s
  c: %s
end: 6 h
routes: {line: [c, a, b]}
templates:
  hare: {parts: {move: {is: mover, speed: %d m/s}}, rules: [{on: start, do: move.go(c)}]}
  hound:
    parts: {move: {is: mover, %s}}
    rules:
      - {on: start, do: "move.%s"}
      - {at: %d s, do: move.go(c)}
      - {at: 359 min, do: "observe(ended, 1 if move.idle and position == move.destination else 0)"}
platforms: [{template: hound, at: a}, {template: hare, name: hare, at: b}]
`, place(), place(), place(), 1+r.IntN(9), settings, command, 1+r.IntN(400))
		result, err := s.scenario(t, text).Try(node.Options{Regions: 1})
		switch {
		case err != nil:
			t.Errorf("seed %d: %v, on the %s with%s", seed, err, s.name, text)
		case result.Final.Events > 30_000:
			t.Errorf("seed %d: %d events, on the %s with%s", seed, result.Final.Events, s.name, text)
		case result.Number("ended.max") != 1:
			t.Errorf("seed %d: it has not ended at its destination, on the %s with%s", seed, s.name, text)
		}
	}
}

func TestAMoverTurnsRightToAGoalRightBehindIt(t *testing.T) {
	for course := 7; course < 360; course += 31 {
		moverSpaces()[0].trip(t, fmt.Sprintf("speed: 10 m/s, turn_rate: 1 deg/s, start_course: %d deg", course),
			moverStart(fmt.Sprintf("move.go(ahead(home, %d deg, 5 km))", course+180)),
			moverAt("20 s", fmt.Sprintf("observe(turned, (course - %d deg) %% (360 deg))", course)),
		).Run().Expect("turned.max", 20, 3)
	}
}
