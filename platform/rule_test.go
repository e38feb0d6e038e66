package platform_test

import (
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
)

func TestTimersFireAtTheirTimes(t *testing.T) {
	r := scenarioOf(t, `
start: 2024-03-01 06:00
end: 1 h
templates:
  clock:
    vars: {alarm: 90 s, ticks: 0}
    rules:
      - {at: "6:30 am", do: "observe(by_clock, now)"}
      - {at: alarm * 2, do: "observe(by_variable, now)"}
      - {every: 10 min, do: "ticks += 1; observe(every, now)"}
      - {at: 1 min, every: 20 min, do: "observe(both, now)"}
      - {every: 1 min, if: ticks == 2, once: true, after: 5 s, do: "observe(once, now)"}
      - {when: ticks >= 3, do: "observe(third, now)"}
      - {when: now > 2 * alarm + ticks * 1 s, do: "observe(passed, now)"}
platforms: [{template: clock}]
`).Run()
	for name, want := range map[string]float64{"by_clock.sum": 1800, "by_variable.sum": 180, "every.count": 5, "every.min": 600,
		"both.sum": 60 + 1260 + 2460, "once.sum": 1205, "third.sum": 1800, "passed.sum": 180.000000001} {
		r.Expect(name, want, 0)
	}
}

func TestAConditionFiresAtTheTickOfEachCrossing(t *testing.T) {
	r := scenarioOf(t, `
end: 1 h
places: {buoy: [1000 m, 30 m]}
areas: {box: {west: 2 km, east: 3 km, south: -1 km, north: 1 km}}
templates:
  walker:
    parts: {legs: {is: legs, speed: 10 m/s}}
    rules:
      - {on: start, do: legs.head(90 deg)}
      - {when: distance(buoy) <= 50 m, do: "observe(near, now)"}
      - {when: inside(box), do: "observe(entered, now)"}
      - {when: not inside(box), do: "observe(outside, now)"}
      - {when: position.x / 2 > 2 km, do: "observe(east, now)"}
      - {when: distance(other) < 100 m, do: "observe(met, now)"}
  turner:
    parts: {legs: {is: legs, speed: 10 m/s}}
    rules: [{at: 500 s, do: legs.head(270 deg)}]
platforms:
  - {template: walker}
  - {template: turner, name: other, at: [6100 m, 0 m]}
`).Run(2, 4)
	for name, want := range map[string]float64{"near.sum": 96, "entered.sum": 200, "outside.min": 0, "outside.max": 300, "east.sum": 400, "met.sum": 550} {
		r.Expect(name, want, 2e-9)
	}
}

func TestMessagesCarryTheirFieldsAndSurviveADelay(t *testing.T) {
	r := scenarioOf(t, `
end: 1 min
messages: {order: {fuel: kg, to: position, urgent: bool, word: text}}
templates:
  post:
    parts: {voice: voice}
    rules:
      - {at: 1 s, if: self == alpha, do: 'voice.say(order(2 t, position, word="go", urgent=true), bravo)'}
      - on: voice.order
        after: 2 s
        do: |
          if it.urgent and it.word == "go" and it.sender == alpha:
            observe(fuel, it.fuel); observe(away, distance(it)); observe(age, now - it.sent)
platforms:
  - {template: post, name: alpha, at: [3 km, 0 m]}
  - {template: post, name: bravo, at: [0 m, 4 km]}
`).Run(2)
	r.Expect("fuel.sum", 2000, 0)
	r.Expect("away.sum", 5000, 0)
	r.Expect("age.sum", 2.05, 1e-12)
}

func TestACarrierLaunchesOnlyWhatIsAboard(t *testing.T) {
	r := scenarioOf(t, `
end: 1 min
sides: [blue]
templates:
  ship:
    side: blue
    carries: {boat: 2}
    rules:
      - at: 1 s
        do: |
          for i in range(3): launch(boat, stay=(i + 1) * 10 s)
      - {on: recovered, do: "observe(back, now); gauge(boats, aboard(boat))"}
  boat:
    vars: {stay: 1 h}
    parts: {legs: {is: legs, speed: 1 m/s}}
    rules: [{on: start, if: side == blue, after: stay, do: legs.board(parent)}]
platforms: [{template: ship}]
`).Run(2)
	r.Expect("back.sum", 11.1+21.1, 1e-9)
	r.Expect("boats.last", 2, 0)
	r.Expect("platforms.boat", 0, 0)
}

func TestAChangedRelationReachesTheWholeSideALookaheadLater(t *testing.T) {
	r := scenarioOf(t, `
end: 1 min
sides: {blue: {neutral: red}, red: {}}
templates:
  post:
    parts: {eye: {is: eye, range: 1 km, sees: hostile}}
    rules:
      - {at: 10 s, if: self == chief, do: "set_relation(red, hostile)"}
      - {at: 20 s, if: self == chief, do: "set_relation(red, friendly)"}
      - {on: eye.found, do: "observe(found, now)"}
      - {on: eye.lost, do: "observe(lost, now)"}
      - {when: side == red and relation(blue) == neutral, do: count(mutual)}
      - {on: relation_changed, if: it.toward == side, do: count(told)}
platforms:
  - {template: post, side: blue, name: chief}
  - {template: post, side: blue, count: 4, in: {centre: [0 m, 0 m], radius: 100 m}}
  - {template: post, side: red, at: [500 m, 0 m]}
`).Run(3)
	r.Expect("found.count", 5, 0)
	r.Expect("found.max", 10.1, 0)
	r.Expect("lost.min", 20.1, 0)
	r.Expect("mutual", 1, 0)
	r.Expect("told", 2, 0)
}

func TestTemplatesInheritFromLibraries(t *testing.T) {
	r := scenarioOf(t, `
end: 100 s
include: [lib/fleet.yaml]
params: {pace: 3 m/s, n: 2}
templates:
  runner:
    extends: [walker, counted]
    parts: {legs: {speed: params.pace}, eye: none}
    rules: [{at: 10 s, do: "observe(x, position.x); observe(load, load)"}]
platforms:
  - {template: runner, count: params.n * 2, vars: {load: 2 kg}}
  - {template: runner, table: more.csv}
results: {mean_speed: x.mean / 10 s, never: 1 / (started - 6)}
`, "lib/fleet.yaml", `
include: [base.yaml]
templates:
  walker:
    vars: {load: 1 kg}
    parts: {legs: {is: legs, speed: 1 m/s}, eye: {is: eye, range: 1 m}}
    rules: [{on: start, do: legs.head(90 deg)}]
`, "lib/base.yaml", "templates: {counted: {rules: [{on: start, do: count(started)}]}}",
		"more.csv", "name;y (km);load (g)\na;1;500\nb;2;\n").Run(2)
	r.Expect("started", 6, 0)
	r.Expect("mean_speed", 3, 1e-12)
	r.Expect("load.sum", 4*2+0.5+1, 0)
	if r.Results["never"] != nil {
		t.Errorf("a division by zero gives %v", r.Results["never"])
	}
}

func TestRecordsAreThinnedToChangesAboveATolerance(t *testing.T) {
	r := scenarioOf(t, `
end: 100 s
templates:
  walker:
    parts: {legs: {is: legs, speed: 1 m/s}}
    rules:
      - {on: start, do: legs.head(0 deg)}
      - {at: 50500 ms, do: status = "late"}
      - {every: 1 s, record: trail, columns: {at: position, status: status, t: now}, tolerance: {at: 9.5 m}}
platforms: [{template: walker}]
`).Run()
	// At 1, 11, 21, 31, 41 and 51 s, and every 10 s from then on.
	if got := r.Final.Measured.Stats(0).Count; got != 10 {
		t.Errorf("%d rows", got)
	}
}

func TestRulesThatNeverEndFailTheRun(t *testing.T) {
	for rules, want := range map[string]string{
		"[{when: x == 0, do: x = 1}, {when: x == 1, do: x = 2}, {when: x == 2, do: x = 0}]": "trigger each other",
		`[{on: start, do: "for i in range(1e9): x += 1"}]`:                                  "s.yaml:3:56: the loops in one event",
		`[{on: start, do: "spawn(t); spawn(t)"}]`:                                           "each of which spawns more",
		"[{at: 1 s, do: x = 1 / x}]":                                                        "s.yaml:3:59: division by zero",
		"[{every: (x - 1) * 1 s, do: pass}]":                                                "-1 s is out of range",
	} {
		_, err := scenarioOf(t, "end: 1 min\ntemplates: {t: {vars: {x: 0}, rules: "+rules+"}}\nplatforms: [{template: t}]").Try(node.Options{Regions: 1, Workers: 1})
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), ".go:") {
			t.Errorf("%s: %v", rules, err)
		}
	}
}

// Pairs on a torus that move in random directions meet at the rate 8 r v / (π L²).
func TestAWatchFindsEveryContactOnATorus(t *testing.T) {
	r := scenarioOf(t, `
end: 2 min
space: {kind: torus, size: [2 km, 2 km]}
templates:
  walker:
    parts: {legs: {is: legs, speed: 10 m/s}, eye: {is: eye, range: 50 m}}
    rules:
      - {at: 0 s, every: exponential(30 s), do: "legs.head(uniform(0 deg, 360 deg))"}
      - {on: eye.found, if: now > 1 s, do: count(contacts)}
      - {every: 700 ms, if: len(eye.held) != eye.near(), do: count(wrong)}
platforms: [{template: walker, count: 100, in: everywhere}]
`).Run(5)
	want := 8 * 50 * 10 / (math.Pi * 2000 * 2000) * 119 * 100 * 99
	r.Expect("contacts", want, 4*math.Sqrt(2*want))
	r.Expect("wrong", 0, 0)
}
