package platforms_test

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

func TestAWaitFindsTheFirstStateOfAMachine(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 1 min
templates:
  guard:
    parts: {mode: {is: machine, states: [patrol, chase]}}
    rules: [{at: 10 s, do: mode.go(chase)}, {at: 30 s, do: mode.go(patrol)}]
    process: "while true: wait(mode.patrol); observe(patrols, now)"
platforms: [{template: guard}]
`).Run()
	r.Expect("patrols.count", 2, 0)
	r.Expect("patrols.min", 0, 0)
	r.Expect("patrols.max", 30, 0)
}

func TestAProcessThatAdjustsTheDrainOfAFullStoreTellsNoRule(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 1 min
templates:
  plant:
    parts: {vat: {is: store, capacity: 10 kg, level: 0 kg, drain: -1 kg/s}}
    rules: [{on: vat.full, do: count(fillings)}]
    process: wait(vat.full); wait(5 s); vat.set_drain(-2 kg/s); wait(vat.full); observe(went_on, now)
platforms: [{template: plant}]
`).Run()
	r.Expect("fillings", 1, 0)
	r.Expect("went_on.mean", 15, 0)
}

func TestAConditionCanWaitForOneTickOfTheClock(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 400 d
templates:
  clock:
    rules:
      - {when: now == 399.5 d, do: "observe(late, now / 1 d)"}
      - {when: 8 h == time_of_day, do: count(mornings)}
platforms: [{template: clock}]
`).Run()
	r.Expect("late.sum", 399.5, 0)
	r.Expect("mornings", 400, 0)
}

// The boss turns back at 20 s, and is within 100 m again from 30 s on.
func TestADormantPlatformHearsOfTheTurnsOfAnother(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 1 min
templates:
  soldier: {}
  squad:
    parts: {units: {is: aggregate, members: soldier}}
    rules:
      - {at: 1 s, do: units.split()}
      - {when: distance(boss) < 100 m, do: "observe(near, now)"}
      - {when: boss.course > 90 deg, do: "observe(turned, now)"}
  leader:
    parts: {move: {is: mover, speed: 10 m/s}}
    rules: [{on: start, do: move.head(0 deg)}, {at: 20 s, do: move.head(180 deg)}]
platforms: [{template: squad}, {template: leader, name: boss}]
`).Run(3)
	r.Expect("near.max", 30, 1e-6)
	r.Expect("turned.max", 20.1, 1e-6)
}

func TestAConditionWaitsForTheWholeFirstLook(t *testing.T) {
	const guard, ships = "{template: guard}", "{template: ship, count: 2}, {template: ship, name: boss}"
	for _, lookahead := range []string{"0", "100 ms"} {
		for _, listed := range []string{guard + ", " + ships, ships + ", " + guard} {
			r := platformtest.New(t, platforms.Model(), `
end: 1 min
lookahead: `+lookahead+`
templates:
  ship: {parts: {move: {is: mover, speed: 1 m/s}}}
  guard:
    parts: {eye: {is: sensor, range: 1 km, sees: [ship]}, ear: {is: sensor, range: 2 km, sees: [ship]}}
    rules:
      - {when: not eye.holds(boss), do: count(wrong)}
      - {when: eye.count < 3, do: count(wrong)}
      - {when: eye.count != ear.count, do: count(wrong)}
      - {when: "eye.contacts[0].speed > 2 m/s", do: count(wrong)}
      - {when: eye.count == 3, do: count(right)}
platforms: [`+listed+`]
`).Run()
			r.Expect("wrong", 0, 0)
			r.Expect("right", 1, 0)
		}
	}
}

func TestEqualTimesCancel(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 31 d
templates:
  late:
    parts: {mode: {is: machine, states: [idle, busy]}}
    process: |
      wait(30 d); mode.go(busy)
      while true:
        wait(uniform(1 min, 2 min))
        if (now - 30 d - mode.elapsed) % 7 s > 0 s: count(wrong)
platforms: [{template: late}]
`).Run()
	r.Expect("wrong", 0, 0)
}
