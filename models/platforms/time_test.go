package platforms_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/rules/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/platform"
)

// stepping has platforms with parts and rules. Its table k is 1 for 100 s, 0 for 100 s, and then 2.
func stepping(t *testing.T, count int, parts, rules string, own ...platform.Part) *platformtest.Case {
	return platformtest.New(t, platforms.Model(own...), fmt.Sprintf(`
end: 1000 s
tables:
  k: {between: step, rows: {0 s: 1, 100 s: 0, 200 s: 2}}
  life: {between: step, rows: {0 s: 1000 s, 100 s: 25 s, 150 s: 1e9 s}}
  ramp: {between: linear, rows: {0 s: 1, 100 s: 2}}
templates:
  unit:
    vars: {gain: 1, first: ramp(now)}
    parts: {%s}
    rules: [%s]
  mark: {}
platforms: [{template: unit, count: %d, at: [0 m, 0 m]}, {template: mark, at: [0 m, 150 m]}]`,
		parts, rules, count), "a.csv", "from,to,length (m)\na,b,5000\n", "m.csv", "name,x (m),y (m)\na,0,0\nb,0,5000\n")
}

func TestPartsFollowStepTables(t *testing.T) {
	const trip = `{on: start, do: "x.go(point(0 m, 5 km))"}, {on: x.arrived, do: "observe(got, now)"}`
	const north = `{at: 300 s, do: "observe(got, position.y)"}`
	const empty = `{on: tank.empty, do: "observe(got, now)"}`
	const tank = "tank: {is: store, capacity: 500 L}, "
	const head = "{on: start, do: x.head(0 deg)}, "
	for _, c := range []struct {
		parts, rules string
		want         float64
	}{
		{"x: {is: mover, speed: k(now) * 10 m/s}", trip, 400},
		{"x: {is: mover, speed: 20 m/s if now < 50 s else 10 m/s}", trip, 450},
		{"x: {is: mover, speed: k(now) * 10 m/s, acceleration: 1 m/s2}", trip, 420},
		{"x: {is: driver, roads: a.csv, nodes: m.csv, speed: (1 + k(now)) * 10 m/s}", trip, 200 + 2000.0/30},
		{"x: {is: mover, speed: 1 m/s, altitude: k(now) * 90 m}", `{at: 230 s, do: "observe(got, position.z)"}`, 30},
		{tank + "x: {is: mover, speed: 1 m/s, drain: k(now) * 1 L/s}", head + empty, 400},
		{tank + "x: {is: mover, speed: 2 m/s, consumption: k(now) * 1 L/m}", head + empty, 275},
		{"x: {is: drifter, current: k(now) * 1 m/s, toward: 60 deg}", north, 150},
		{"x: {is: drifter, current: k(now) * 1 m/s, toward: k(now) * 60 deg}", north, 50 - 100},
		{"tank: {is: store, capacity: 500 L, drain: k(now) * 1 L/s}", empty, 400},
		{"tank: {is: store, capacity: (1 + 3 * k(now)) * 150 L, drain: 1 L/s}", empty, 250},
		{"tank: {is: store, capacity: (1 + k(now)) * 100 L, level: 0 L, drain: -1 L/s}",
			`{when: tank.level >= 300 L, do: "observe(got, now)"}`, 400},
		{"x: {is: sensor, range: k(now) * 100 m}", `{on: x.found, do: "observe(got, now)"}`, 200},
		{"x: {is: sensor, range: k(now) * 100 m, every: 7 s}", `{on: x.found, do: "observe(got, now)"}`, 203},
		{"x: {is: sensor, range: 1 km, sector: 9 deg, direction: k(now) * 90 deg}",
			`{on: [x.found, x.lost], do: "observe(got, now)"}`, 150},
	} {
		t.Run(c.parts, func(t *testing.T) {
			scenario := stepping(t, 1, c.parts, c.rules)
			if warnings := fmt.Sprint(scenario.Load().Warnings); strings.Contains(warnings, " is read ") {
				t.Errorf("got %s, want no warning of when a setting is read", warnings)
			}
			scenario.Run(2).Expect("got.mean", c.want, 1e-3)
		})
	}
}

func TestARateOfFailureOrRepairFollowsItsTable(t *testing.T) {
	const count = 4000
	// The cumulative hazard is 100 s / 1000 s + 50 s / 25 s.
	share := 1 - math.Exp(-2.1)
	for settings, signal := range map[string]string{
		"after: exponential(life(now))":              "down",
		"after: life(now) * exponential(1)":          "down",
		"after: 0 s, repair: exponential(life(now))": "up",
	} {
		r := stepping(t, count, "x: {is: failure, "+settings+"}",
			"{on: x."+signal+", once: true, do: count(ended)}").Run()
		r.Expect("ended", count*share, 4*math.Sqrt(count*share*(1-share)))
	}
}

func TestAWaitWithAMemoryKeepsItsLength(t *testing.T) {
	stepping(t, 1, "x: {is: failure, after: life(now) / 2}", `{on: x.down, do: "observe(got, now)"}`).
		Run().Expect("got.max", 500, 0)
}

func TestASettingWhoseChangesWouldBeMissedIsNamed(t *testing.T) {
	type gaugeSettings struct {
		Plain platform.Number `optional:"yes"`
		Used  platform.Number `optional:"yes" read:"use"`
	}
	gauge := platform.DefinePart(platform.About{Name: "gauge"}, func(*platform.Slot, *gaugeSettings) {})
	const tank = "tank: {is: store, capacity: 1 L, drain: 1 L/h}, "
	const change = "{at: 9 s, do: gain = 2}"
	for _, c := range [][3]string{
		{"x: {is: mover, speed: ramp(now) * 1 m/s}", "", "does not follow a value that changes gradually"},
		{"x: {is: mover, speed: ramp(now) * 1 m/s}", "", "or call x.set_speed in a rule"},
		{`x: {is: mover, speed: "uniform(0, ramp(now)) * 1 m/s"}`, "", "changes gradually"},
		{"x: {is: mover, speed: 1 m/s if position.x < 9 m else 2 m/s}", "", "does not follow the position"},
		{tank + "x: {is: mover, speed: 1 m/s if tank.share > 0.5 else 2 m/s}", "", "does not follow tank.share"},
		{"x: {is: store, capacity: gain * 1 L}", change, "does not follow the variable gain"},
		{"x: {is: store, capacity: 9 L, level: k(now) * 1 L}", "", "read only when the platform starts"},
		{"x: {is: failure, after: exponential(ramp(now) * 1 h)}", "", "changes in its mean with the time are missed"},
		{"x: {is: gauge, plain: k(now)}", "", "a gauge does not declare when it reads"},
		{"x: {is: gauge, plain: exponential(1), used: gain * ramp(now)}", change, ""},
		{"x: {is: store, capacity: first * k(now + 200 s) * 1 L}", change, ""},
		{"x: {is: store, capacity: gain * 1 L}", `{at: 9 s, once: true, if: parent == nobody, do: "spawn(unit, gain=2)"}`, ""},
		{"x: {is: failure, after: ramp(now) * 1 h, repair: exponential(gain * 1 h)}", change, ""},
	} {
		got := fmt.Sprint(stepping(t, 1, c[0], c[1], gauge).Load().Warnings)
		if !strings.Contains(got, c[2]) || c[2] == "" && strings.Contains(got, " read") {
			t.Errorf("%s %s: got the warnings %s, want %q", c[0], c[1], got, c[2])
		}
	}
}

func TestAFixedSettingSaysThatItCannotDependOnTime(t *testing.T) {
	stepping(t, 1, "x: {is: sensor, range: 1 km, sector: ramp(now) * 9 deg}", "").
		Refused("fixed before the run")
}
