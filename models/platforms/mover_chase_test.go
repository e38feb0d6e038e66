package platforms_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/node"
)

// hunt has a hound at home, and a hare 1 km to the east of it.
func (s moverSpace) hunt(t *testing.T, settings, command, hare string, hareRules ...string) *platformtest.Case {
	return s.scenario(t, `
end: 10 min
templates:
  hound:
    parts:
      move: {is: mover, `+settings+`}
    rules:
      - `+moverStart(command)+`
      - {on: move.arrived, if: it.target == prey, do: "observe(caught, now); observe(gap, distance(prey))"}
      - {on: move.lost, if: it.target == prey, do: "observe(lost, now); observe(lost_at, distance(home))"}
  hare:
    parts:
      move: {is: mover, `+hare+`}
    rules: [`+strings.Join(hareRules, ", ")+`]
platforms: [{template: hound, at: home}, {template: hare, name: prey, at: far}]
`)
}

func TestPurePursuitTakesTheTimeOfTheTextbook(t *testing.T) {
	inEachMoverSpace(t, func(t *testing.T, s moverSpace) {
		r := s.hunt(t, "speed: 20 m/s", "move.pursue(prey)", "speed: 10 m/s", moverStart("move.head(bearing(home) + 90 deg)")).Run(4)
		r.Expect("caught.max", 200.0/3, 0.0005)
		r.Expect("gap.max", 0, 0.002)
	})
}

// The course of the hare is measured from the line of sight, which points east.
func TestChasesMatchTheirClosedForms(t *testing.T) {
	if testing.Short() {
		t.Skip("many runs")
	}
	inEachMoverSpace(t, func(t *testing.T, s moverSpace) {
		for _, c := range [][2]float64{{0, 0}, {5, 30}, {10, 0}, {10, 180}, {15, 120}, {18, 90}, {19, 150}, {20, 135}, {30, 160}} {
			const d, v = 1000.0, 20.0
			u, angle := c[0], c[1]*math.Pi/180
			caught := func(command string) *platformtest.Result {
				return s.hunt(t, "speed: 20 m/s", command, fmt.Sprint("speed: ", u, " m/s"),
					moverStart(fmt.Sprintf("move.head(bearing(home) + %g deg)", 180+c[1]))).Run()
			}
			// For the first lookahead, the hound sees the hare at rest.
			across := u * math.Sin(angle)
			x, y := d+0.1*(u*math.Cos(angle)-v), 0.1*across
			along := (x*u*math.Cos(angle) + y*across) / math.Hypot(x, y)
			caught("move.intercept(prey)").Expect("caught.max", 0.1+math.Hypot(x, y)/(math.Sqrt(v*v-u*u+along*along)-along), 1e-4)
			if want := d * (v + u*math.Cos(angle)) / (v*v - u*u); u < v {
				caught("move.pursue(prey)").Expect("caught.max", want, want/10000)
			}
		}
	})
}

// Four mice at the corners of a square, each of which pursues the next, meet after one side.
func TestPursuersOfEachOtherMeet(t *testing.T) {
	r := moverSpaces()[0].scenario(t, `
end: 200 s
templates:
  mouse:
    vars: {next: nobody}
    parts: {move: {is: mover, speed: 10 m/s}}
    rules:
      - {on: start, do: move.pursue(next)}
      - {on: move.arrived, do: "observe(met, now)"}
platforms:
  - {template: mouse, name: a, at: [0 km, 0 km], vars: {next: b}}
  - {template: mouse, name: b, at: [1 km, 0 km], vars: {next: c}}
  - {template: mouse, name: c, at: [1 km, 1 km], vars: {next: d}}
  - {template: mouse, name: d, at: [0 km, 1 km], vars: {next: a}}
`).Run(4)
	r.Expect("met.count", 4, 0)
	r.Expect("met.max", 100, 1)
}

func TestAChaseEndsAsItsTargetAllows(t *testing.T) {
	if testing.Short() {
		t.Skip("many runs")
	}
	type results map[string]float64
	away, gone := moverStart("move.head(bearing(home) + 180 deg)"), moverAt("15 s", "remove()")
	for _, c := range []struct {
		name, settings, command, hare string
		want                          results
	}{
		{"within", "", "move.pursue(prey, within=100 m)", away, results{"caught.max": 90, "gap.max": 100}},
		{"removed", ", review: 1 s", "move.intercept(prey)", gone, results{"lost.max": 15.1, "caught.count": 0}},
		{"out of sight", ", sight: 200 m", "move.intercept(prey)", away, results{"lost.max": 0.1, "lost_at.max": 0}},
		{"not where it was", ", sight: 200 m", "move.intercept(prey, far)", away, results{"lost.max": 50, "lost_at.max": 1000}},
		{"sighted on the way", ", sight: 600 m", "move.intercept(prey, far)", away, results{"caught.max": 100, "lost.count": 0}},
		{"failure", "", "move.intercept(prey); move.fail()", away, results{"caught.count": 0, "lost.count": 0}},
		{"no speed", "", "move.set_speed(0 m/s); move.pursue(prey)", away, results{"caught.count": 0, "lost.count": 0}},
		{"too fast", "", "move.intercept(prey)", away + ", " + moverStart("move.set_speed(21 m/s)"), results{"caught.count": 0, "lost.count": 0}},
		{"turning", "", "move.intercept(prey)", moverStart("move.orbit(far, 100 m)"), results{"caught.count": 1}},
	} {
		t.Run(c.name, func(t *testing.T) {
			inEachMoverSpace(t, func(t *testing.T, s moverSpace) {
				r := s.hunt(t, "speed: 20 m/s"+c.settings, c.command, "speed: 10 m/s", c.hare).Run(4)
				for path, want := range c.want {
					r.Expect(path, want, 0.002)
				}
			})
		})
	}
}

func TestAChaseClimbsToItsTargetUnlessItHoldsAnAltitude(t *testing.T) {
	climb := moverStart("move.set_altitude(750 m)")
	for settings, gap := range map[string]float64{"": 0, ", climb: 5 m/s": 0, ", altitude: 50 m": 700} {
		r := moverSpaces()[0].hunt(t, "speed: 20 m/s"+settings, "move.intercept(prey)", "speed: 100 m/s", climb).Run(2)
		r.Expect("gap.max", gap, 0.002)
	}
}

func TestAMoverDocksWithItsCarrier(t *testing.T) {
	text := `
end: 10 min
templates:
  buoy: {}
  drone:
    parts:
      move: {is: mover, speed: 20 m/s}
    rules:
      - {on: start, do: "move.go(far)"}
      - {on: move.arrived, if: it.target == nobody, do: "move.dock(parent)"}
  ship:
    carries: {drone: 1}
    parts:
      move: {is: mover, speed: 5 m/s}
    rules:
      - {on: start, do: "launch(drone); move.head(270 deg)"}
      - {on: recovered, do: "observe(back, now); observe(on_deck, aboard(drone))"}
platforms: [{template: ship, at: home}, {template: buoy, name: mark, at: home}]
`
	inEachMoverSpace(t, func(t *testing.T, s moverSpace) {
		r := s.scenario(t, text).Run(4)
		r.Expect("back.max", 50+1250.0/15+0.1, 1e-3)
		r.Expect("on_deck.max", 1, 0)
	})
	_, err := moverSpaces()[0].scenario(t, strings.Replace(text, "dock(parent)", "dock(mark)", 1)).Try(node.Options{})
	if err == nil || !strings.Contains(err.Error(), "does not carry it") {
		t.Errorf("got %v", err)
	}
}
