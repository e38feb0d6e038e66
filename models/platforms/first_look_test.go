package platforms_test

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
)

const guardScenario = `
end: 1 h
%s
templates:
  guard:
    parts: {eye: {is: sensor, range: 2 km%s}}
    %s
  boat: {parts: {move: {is: mover, speed: 1 m/s}}, rules: [{on: start, do: move.head(90 deg)}]}
platforms: [{template: guard}, {template: boat, at: [%s, 0 km]}]
`

func TestAConditionWaitsForTheFirstLookOfItsSensor(t *testing.T) {
	for _, script := range []string{
		`rules: [{when: eye.count == 0, do: "observe(alone, now)"}]`,
		`rules: [{when: not eye.count > 0 and now < 1 h, do: "observe(alone, now)"}]`,
		`process: wait(eye.count < 1); observe(alone, now)`,
	} {
		for lookahead, regions := range map[string][]int{"": {2}, "lookahead: 0": nil} {
			for start, alone := range map[string]float64{"1 km": 1000, "3 km": 0} {
				c := caseOf(t, guardScenario, lookahead, "", script, start)
				r := c.Run(regions...)
				r.Expect("alone.count", 1, 0)
				r.Expect("alone.mean", alone, 0.11)
			}
		}
	}
}

func TestAConditionThatNeedsAContactIsNotCorrected(t *testing.T) {
	c := caseOf(t, guardScenario, "", "", `rules: [{when: eye.count > 0, do: "observe(met, now)"}]`, "1 km")
	c.Run().Expect("met.mean", 0.1, 0)
}

func TestASensorThatIsReadOnlyAtTheStartIsRefused(t *testing.T) {
	withRules := func(settings, rules string) *platformtest.Case {
		return caseOf(t, guardScenario, "", settings, "rules: ["+rules+"]", "1 km")
	}
	const count = `do: "observe(near, eye.count)"}`
	withRules("", "{on: start, do: spawn(boat)}, {on: start, "+count).Refused(`add "after: 200ms"`)
	withRules("", "{on: start, after: 200ms, "+count).Run().Expect("near.mean", 1, 0)
	withRules(", every: 5 s", "{on: start, "+count).Refused(`"on: eye.scanned, once: true"`)
	withRules(", every: 5 s", "{on: eye.scanned, once: true, "+count).Run().Expect("near.mean", 1, 0)
	withRules("", "{on: start, "+count+", {on: eye.found, "+count).Run().Expect("near.count", 2, 0)
}

func TestListedPlatformsCountBeforeTheFirstLook(t *testing.T) {
	const scenario = `
end: 1 s
%s
templates:
  guard:
    parts: {eye: {is: sensor, range: 2 km, sees: [boat]}, log: {is: tracker}}
    rules:
      - {when: log.count == 0, do: count(alone)}
      - {on: eye.found, do: count(found)}
      - on: start
        do: |
          observe(early, eye.count); observe(early, len(eye.contacts)); observe(early, log.count)
          if eye.count > 0: observe(way, log.nearest.distance - distance(eye.nearest.id))
      - {at: 1 s - 1 ms, do: "observe(late, eye.count)"}
  boat: {}
platforms: [{template: guard, count: 20, in: everywhere}, {template: boat, count: 300, in: everywhere}]
`
	for _, space := range []string{"space: {kind: plane, max: [9 km, 9 km]}", "space: {kind: torus, size: [9 km, 9 km]}",
		"space: {kind: earth, west: 0 deg, east: 0.1 deg, south: 50 deg, north: 50.1 deg}"} {
		r := caseOf(t, scenario, space).Run(3)
		r.Expect("alone", 0, 0)
		r.Expect("early.mean", r.Number("late.mean"), 1e-9)
		r.Expect("found", 20*r.Number("late.mean"), 1e-9)
		r.Expect("way.max", 0, 1e-6)
	}
}

func TestAChildSeesItsParentFromTheStart(t *testing.T) {
	const scenario = `
end: 1 min
templates:
  depot: {rules: [{on: start, do: "spawn(van, at=point(1 km, 0 km))"}]}
  van:
    rules:
      - {on: start, do: "observe(way, distance(parent)); observe(home, parent.position.x)"}
      - {when: distance(parent) > 5 km, do: count(strayed)}
platforms: [{template: depot, %s at: [4 km, 0 km]}]
`
	for _, keys := range []string{"count: 2,", "name: yard,"} {
		c := caseOf(t, scenario, keys)
		r := c.Run(2)
		r.Expect("way.mean", 3000, 0)
		r.Expect("home.mean", 4000, 0)
		r.Expect("strayed", 0, 0)
	}
}

func TestAGaugeThatOnlyCopiesTheFirstValueOfALevelIsRefused(t *testing.T) {
	const scenario = `
end: 10 h
templates:
  van:
    parts: {tank: {is: store, capacity: 10, drain: 1/h}}
    rules: [{%s, do: "gauge(fuel, tank.%s)"}]
platforms: [{template: van}]
`
	caseOf(t, scenario, "on: start", "level").Refused("{at: 0 s, every: 1 min")
	caseOf(t, scenario, "at: 0 s, every: 1 min", "level").Run().Expect("fuel.mean", 5, 0.01)
	caseOf(t, scenario, "on: start", "capacity").Run().Expect("fuel.mean", 10, 0)
}

func TestAStateMachineFollowsAFailureUnlessItIsListed(t *testing.T) {
	const scenario = `
end: 10 h
templates:
  press:
    parts: {mode: {is: machine, states: [up, broken]}, wear: {is: failure, after: 1 h, repair: 1 h%s}}
    rules: [{on: wear.down, do: mode.go(broken)}, {on: wear.up, do: mode.go(up)}]
platforms: [{template: press}]
results: {out: press.mode.broken.mean}
`
	for parts, share := range map[string]float64{"": 0.5, ", parts: [mode]": 0} {
		c := caseOf(t, scenario, parts)
		c.Run().Expect("out", share, 1e-9)
	}
}

func TestTheSpeedOfATrackWithOneHitIsRefused(t *testing.T) {
	const scenario = `
end: 1 min
templates:
  site:
    parts: {eye: {is: sensor, range: 5 km%s}, log: {is: tracker%s}}
    rules: [{on: log.confirmed, do: "observe(pace, it.speed)"}]
  boat: {parts: {move: {is: mover, speed: 20 m/s}}, rules: [{on: start, do: move.head(0 deg)}]}
platforms: [{template: site}, {template: boat}]
`
	caseOf(t, scenario, ", every: 5 s", "").Refused(`"confirm: 2"`)
	caseOf(t, scenario, ", every: 5 s", ", confirm: 2").Run().Expect("pace.mean", 20, 1e-6)
	caseOf(t, scenario, "", "").Run().Expect("pace.mean", 20, 1e-6)
}
