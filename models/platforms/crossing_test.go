package platforms_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/spatial"
)

func TestARuleOnTheNearestContactFindsEachClosePass(t *testing.T) {
	r := caseOf(t, `
end: 105 h
templates:
  rig:
    parts: {eye: {is: sensor, range: 20 km, sees: [ship]}}
    rules:
      - {when: eye.nearest.distance < 1 km, do: count(alarms)}
      - {when: eye.nearest.distance < 500.001 m, do: count(brief)}
      - {when: eye.nearest.distance < 500 m, do: count(grazed)}
  lane: {rules: [{every: 5 h, do: "spawn(ship, at=point(-uniform(22 km, 30 km), 500 m))"}]}
  ship:
    parts: {move: {is: mover, speed: 20 km/h}}
    process: wait(move.go(point(uniform(22 km, 30 km), 500 m))); remove()
platforms: [{template: rig}, {template: lane}]
`).Run(2)
	r.Expect("alarms", 20, 0)
	r.Expect("brief", 20, 0)
	r.Expect("grazed", 0, 0)
}

// passing is a ship that sails north at 20 km/h, past a buoy that is 10 km ahead and 2 km to the east.
const passing = `
end: 2 h
templates:
  ship:
    parts:
      move: {is: mover, speed: 20 km/h}
      eye: {is: sensor, range: 5 km, sees: [buoy]}
      scan: {is: sensor, range: 5 km, sees: [buoy], every: 7 min}
      log: {is: tracker, sensors: [scan], timeout: 1 h}
      filter: {is: kalman, sensors: [scan], confirm: 1, timeout: 1 h, max_speed: 1 m/s}
    rules:
      - {on: start, do: move.head(0 deg)}
      - {when: "%s", do: "observe(passed, now)"}
  buoy: {}
platforms: [{template: ship}, {template: buoy, name: Buoy, at: [2 km, 10 km]}]
`

func TestARuleOnABearingFiresAtItsTime(t *testing.T) {
	for _, when := range []string{"eye.count > 0 and eye.nearest.bearing > 45 deg", "scan.nearest.bearing > 45 deg",
		"log.nearest.bearing > 45 deg", "log.track(Buoy).bearing > 45 deg", "filter.nearest.bearing > 45 deg",
		"bearing(Buoy) > 45 deg", "Buoy.bearing > 45 deg", "abs(eye.nearest.bearing - 90 deg) < 45 deg"} {
		r := caseOf(t, passing, when).Run()
		r.Expect("passed.count", 1, 0)
		r.Expect("passed.mean", 24*60, 1e-6)
	}
}

func TestTheStepsOfTheNearestContactReachFunctionsAndRates(t *testing.T) {
	r := caseOf(t, `
end: 2000 s
functions:
  weight(x): "if x > 1: return x\nreturn 0"
templates:
  ship:
    parts: {move: {is: mover, speed: 1 m/s}, eye: {is: sensor, range: 90 km, sees: [buoy]}}
    rules:
      - {on: start, do: move.head(90 deg)}
      - {when: weight(eye.nearest.strength) > 1, do: "observe(passed, now)"}
  counter:
    extends: ship
    rules: [{rate: (eye.nearest.strength - 1) / s if eye.count > 0 else 0, do: count(calls)}]
  buoy: {}
  large: {extends: buoy, strength: 2}
platforms: [{template: ship}, {template: counter}, {template: buoy, count: 99}, {template: large, at: [2 km, 0 km]}]
`).Run()
	r.Expect("passed.mean", 1000, 1e-6)
	r.Expect("calls", 1000, 120)
}

func TestAFieldWhoseCourseIsNotKnownIsRefused(t *testing.T) {
	caseOf(t, passing, "filter.nearest.position_error > 1 km").Refused(`"every" and "if"`)
	caseOf(t, passing, "eye.nearest.bearing == 45 deg").Refused("rather than ==")
}

func TestARuleOnATableFiresInItsLowestRow(t *testing.T) {
	caseOf(t, `
end: 2 h
tables:
  volts: {between: linear, rows: {0: 20, 0.2: 22, 0.8: 25, 1: 27}}
templates:
  buoy:
    parts: {battery: {is: store, capacity: 1 kWh, drain: 1 kW}}
    rules: [{when: volts(battery.share) < 21, do: "observe(cut_off, now)"}]
platforms: [{template: buoy}]
`).Run().Expect("cut_off.mean", 54*60, 1e-6)
}

func TestARuleFiresAtAParallelAndAtTheDateLine(t *testing.T) {
	const degree = spatial.EarthRadius * math.Pi / 180 / 10 // in seconds
	for _, c := range []struct {
		when, course, lat string
		degrees           float64
	}{
		{"position.lat > 60 deg", "0 deg", "59 deg", 1},
		{"position.lon < 0 deg", "90 deg", "0 deg", 1},
		{"position.lon > -179 deg and position.lon < 0 deg", "90 deg", "0 deg", 2},
		{"position.lat > 89.999 deg", "0 deg", "88 deg", 1.999},
	} {
		r := caseOf(t, `
end: 12 h
space: {kind: earth}
templates:
  ship:
    parts: {move: {is: mover, speed: 10 m/s}}
    rules: [{on: start, do: move.head(%s)}, {when: %s, once: true, do: "observe(crossed, now)"}]
platforms: [{template: ship, at: {lat: %s, lon: 179 deg}}]
`, c.course, c.when, c.lat).Run()
		r.Expect("crossed.mean", c.degrees*degree, 1e-4)
	}
}

func TestAConditionFollowsThePlatformInAVariable(t *testing.T) {
	r := caseOf(t, `
end: 1000 s
templates:
  ship:
    vars: {leaves: 0 s}
    parts: {move: {is: mover, speed: 1 m/s}}
    rules: [{on: start, after: leaves, do: move.head(90 deg)}]
  post:
    vars: {foe: A}
    rules: [{at: 200 s, do: foe = B}, {when: foe.position.x > 150 m, do: "observe(passed, now)"}]
platforms: [{template: ship, name: A}, {template: ship, name: B, vars: {leaves: 300 s}}, {template: post}]
`).Run(2)
	r.Expect("passed.min", 150, 1e-6)
	r.Expect("passed.max", 450, 1e-6)
}

func TestDueNorthIsZeroAtAnyLongitude(t *testing.T) {
	r := caseOf(t, `
end: 1 min
space: {kind: earth}
templates:
  ship:
    vars: {goal: "ahead(position, 0 deg, 300 m)"}
    parts: {move: {is: mover, speed: 1 m/s}}
    rules:
      - {on: start, do: move.go(goal)}
      - {when: course > 1 deg or bearing(goal) > 1 deg, do: count(astray)}
platforms: [{template: ship, count: 50, at: "point(uniform(-70 deg, 70 deg), uniform(-180 deg, 180 deg))"}]
`).Run()
	r.Expect("astray", 0, 0)
}

func TestAllFieldsOfAMissingContactAreUnknown(t *testing.T) {
	const scenario = `
end: 1 min
space: {kind: earth}
templates:
  ship:
    vars: {kept: 0 deg}
    parts:
      move: {is: mover, speed: 15 kt}
      eye: {is: sensor, range: 1 km}
      scan: {is: sensor, range: 1 km, every: 10 s}
      log: {is: tracker}
      filter: {is: kalman, sensors: [scan], max_speed: 1 m/s}
    rules: [{on: start, do: move.head(90 deg)}, {at: 30 s, do: %q}]
platforms: [{template: ship, at: {lat: 10 deg, lon: -30 deg}}]
`
	var script strings.Builder
	for _, record := range []string{"eye.nearest", "scan.nearest", "log.nearest", "log.track(self)", "filter.nearest"} {
		fields := []string{"", ".distance", ".position", ".position.lat", ".time", ".bearing", ".speed", ".course"}
		if record != "filter.nearest" {
			fields = append(fields, ".id", ".range_rate", ".elevation", ".aspect", ".strength", ".signature")
		}
		for _, field := range fields {
			fmt.Fprintf(&script, "if known(%s%s): count(wrong)\n", record, field)
		}
		fmt.Fprintf(&script, "off = abs(%s.bearing - 5 deg)\nif off >= 0 deg: count(wrong)\n", record)
		fmt.Fprintf(&script, "if %s.distance == inf: count(far)\n", record)
	}
	r := caseOf(t, scenario, script.String()).Run()
	r.Expect("wrong", 0, 0)
	r.Expect("far", 5, 0)
}

// Each condition lives in a platform of its own, since conditions are also tested after each event.
func TestConditionsOnContactsAgreeWithPolling(t *testing.T) {
	const scenario = `
end: 40 s
%s
templates:
  ship:
    parts: {move: {is: mover, speed: "uniform(50 m/s, 200 m/s)"}}
    rules: [{on: start, do: "move.head(uniform(0 deg, 360 deg))"}]
  observer:
    parts:
      move: {is: mover, speed: 90 m/s}
      eye: {is: sensor, range: 3 km, sees: [ship]}
      scan: {is: sensor, range: 3 km, sees: [ship], every: 7 s}
      log: {is: tracker, sensors: [scan]}
      filter: {is: kalman, sensors: [scan], max_speed: 200 m/s}
  exact:
    extends: observer
    parts: {meter: {is: store, capacity: 99 s, level: 0 s, drain: "-1 if %[2]s else 0"}}
    rules: [{on: start, do: move.head(80 deg)}, {at: 39.995 s, do: "observe(exact_time, meter.level)"}]
  polling:
    extends: observer
    vars: {held: 0 s}
    rules:
      - {on: start, do: move.head(80 deg)}
      - {every: 10 ms, if: "%[2]s", do: held += 10 ms}
      - {at: 39.995 s, do: "observe(polled_time, held)"}
platforms:
  - {template: ship, name: Boss, at: "ahead(%[3]s, 70 deg, 1 km)"}
  - {template: ship, count: 5, at: "ahead(%[3]s, uniform(0 deg, 360 deg), uniform(0 km, 2 km))"}
  - {template: exact, at: "%[3]s"}
  - {template: polling, at: "%[3]s"}
seed: %[4]d
`
	spaces := [][2]string{{"", "point(0 m, 0 m)"}, {"space: {kind: earth}", "point(70 deg, 179.99 deg)"},
		{"space: {kind: torus, size: [7 km, 7 km]}", "point(6 km, 1 km)"}}
	records := []string{"eye.nearest", "scan.nearest", "log.nearest", "filter.nearest", "Boss"}
	fields := []string{"distance / 2 km", "bearing / 360 deg", "course / 360 deg", "speed / (200 m/s)",
		"aspect / 180 deg", "range_rate / (100 m/s)"}
	for seed := range tier.Pick(30, 900) {
		r := rand.New(rand.NewPCG(uint64(seed), 3))
		space, record, field := spaces[r.IntN(3)], records[seed%5], fields[seed/5%6]
		if record == "filter.nearest" {
			field = fields[seed/5%4]
		}
		condition := fmt.Sprintf("%s.%s > %.3f", record, field, 0.1+0.7*r.Float64())
		t.Run(condition, func(t *testing.T) {
			result := caseOf(t, scenario, space[0], condition, space[1], seed+1).Run()
			result.Expect("exact_time.mean", result.Number("polled_time.mean"), 0.06)
		})
	}
}

func TestAConditionFollowsAProductWithInf(t *testing.T) {
	const tank = `{vars: {far: inf}, parts: {tank: {is: store, capacity: 10, level: 0, drain: -1/s}},
  rules: [{when: far * tank.level > 1, do: "observe(rose, now)"}, {when: far * (5 - tank.level) < -1, do: "observe(fell, now)"}]}`
	r := single(t, tank, "").Run()
	r.Expect("rose.min", 0, 1e-6)
	r.Expect("fell.min", 5, 1e-6)
}

func TestASettingReadsATrackerWhoseSensorIsListedLater(t *testing.T) {
	single(t, `{rules: [{on: start, do: "observe(x, meter.drain)"}], parts: {
  meter: {is: store, capacity: 9, drain: log.count / (1 s)}, log: tracker, eye: {is: sensor, range: 1 km}}}`, "").
		Run().Expect("x.mean", 1, 0)
}
