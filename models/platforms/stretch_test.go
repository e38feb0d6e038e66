package platforms_test

import (
	"fmt"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/internal/run/compare"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// stretchedBy returns a scenario that runs at a steady stretch.
func stretchedBy(t *testing.T, factor int, text string) *platformtest.Case {
	c := platformtest.New(t, platforms.Model(), text)
	c.Inputs = []sim.Input{journal.Stretch(0, factor)}
	return c
}

// withRule returns a scenario of 100 s in which a boat has one rule.
func withRule(t *testing.T, rule string) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), `
end: 100 s
params: {most: 4}
functions: {"burn(rate)": "fuel -= rate * elapsed / (1 s)"}
templates:
  boat:
    vars: {fuel: 0, last: 0 s}
    parts: {tank: {is: store, capacity: 9 L}}
    rules: [`+rule+`]
  raft: {}
platforms: [{template: boat}, {template: raft}]`)
}

func TestAScenarioThatNeverStretchesHasTheSameResultsWithTheKey(t *testing.T) {
	const text = `
end: 2 min
params: {period: 2 s}
templates:
  boat:
    parts:
      move: {is: mover, speed: 30 m/s}
      eye: {is: sensor, law: inverse-cube, sweep_width: 200 m, every: "uniform(1 s, 3 s)", false_alarms: 1, stretch: 4}
      ear: {is: sensor, range: 500 m, probability: 0.5, every: exponential(2 s), stretch: 4}
      nose: {is: sensor, range: 300 m, every: params.period, stretch: 4}
    rules:
      - {on: start, do: "move.go(point(uniform(0 m, 900 m), 0 m))"}
      - {on: [eye.found, eye.lost, eye.false_alarm, ear.found, ear.lost, nose.detected], do: "observe(seen, now)"}
      - {every: exponential(4 s), do: "eye.switch_off(); ear.switch_off()"}
      - {every: exponential(2 s), do: "eye.switch_on(); ear.switch_on()", stretch: 9}
      - {at: 5 s, every: params.period, after: exponential(3 s), do: "observe(late, now + elapsed)", stretch: 2}
      - {at: 50 s + params.period, every: 9 s, do: "observe(moved, now)", stretch: 2}
      - {every: 1 s, if: eye.count > 3, once: true, do: "observe(crowded, now)", stretch: 3}
      - {every: 30 s if now < 50 s else inf, do: "observe(rare, now)", stretch: 3}
      - {at: 100 s, do: spawn(child)}
  child:
    extends: boat
platforms: [{template: boat, count: 8, in: {centre: [0 m, 0 m], radius: 500 m}}]`
	answers := func(text string) (all []map[string]any) {
		c := platformtest.New(t, platforms.Model(), strings.Replace(text, "at: 100 s,", "at: 100 s, if: parent == nobody,", 1))
		_, image, err := node.RunUntil(t.Context(), c.Load().Program, node.Until{Every: 21 * sim.Second, Reached: func() bool { return true }})
		if err != nil {
			t.Fatal(err)
		}
		fork, err := c.Try(node.Options{Restore: image.Fork()})
		if err != nil {
			t.Fatal(err)
		}
		return []map[string]any{c.Run(3).Results, fork.Results}
	}
	with, without := answers(text), answers(regexp.MustCompile(`, stretch: \d`).ReplaceAllString(text, ""))
	if !reflect.DeepEqual(with, without) {
		t.Errorf("with the key, a run and a fork give\n%v\nand without it\n%v", with, without)
	}
}

func TestElapsedAddsUpToTheTimeUnderAnyStretch(t *testing.T) {
	for _, keys := range []string{
		"every: 1 s", "every: 1 s, stretch: 7", "every: exponential(1 s), stretch: params.most",
		"at: 3 s, every: 2 s, stretch: 1000", "every: 1 s, stretch: 5, after: 2500 ms",
	} {
		delay := map[bool]string{false: "0 s", true: "2500 ms"}[strings.Contains(keys, "after")]
		c := withRule(t, fmt.Sprintf(
			`{%s, do: "burn(1); observe(gap, elapsed); observe(error, abs(now - %s + fuel * 1 s))"}`, keys, delay))
		plain := c.Run()
		c.Inputs = compare.RandomStretches(1, sim.Time(100*sim.Second), 8)
		r := c.Run(2)
		r.Expect("error.max", 0, 1e-9)
		if isFewer := r.Number("gap.count") < plain.Number("gap.count"); isFewer != strings.Contains(keys, "stretch") {
			t.Errorf("with %s, there are %g turns for %g", keys, r.Number("gap.count"), plain.Number("gap.count"))
		}
	}
}

func TestATurnCountsEvenIfItsConditionIsFalse(t *testing.T) {
	r := withRule(t, `{every: 10 s, if: now > 45 s and elapsed > 0 s, after: elapsed, do: "observe(gap, elapsed); observe(at, now)"}`).Run()
	r.Expect("gap.max", 10, 0)
	r.Expect("at.min", 60, 0)
}

func TestAScenarioKeepsItsOwnMeaningOfElapsed(t *testing.T) {
	const local = `{every: 1 s, after: 1 s, do: "NAME = now; observe(x, NAME)"}`
	own := withRule(t, strings.ReplaceAll(local, "NAME", "elapsed")).Run()
	if other := withRule(t, strings.ReplaceAll(local, "NAME", "other")).Run(); own.Digest != other.Digest {
		t.Error("a local called elapsed changes the digest")
	}
	platformtest.New(t, platforms.Model(), `
end: 10 s
templates: {boat: {vars: {elapsed: 7}, rules: [{every: 1 s, stretch: 2, do: "observe(x, elapsed)"}]}}
platforms: [{template: boat}]`).Run().Expect("x.mean", 7, 0)
}

func TestMistakesWithStretchAreExplained(t *testing.T) {
	for keys, want := range map[string]string{
		"at: 1 s, stretch: 2":       "no period that could stretch",
		"on: start, stretch: 2":     "trigger the rule with every",
		"every: 1 s, stretch: 8 s":  "how many times as long",
		"every: 1 s, stretch: 1.5":  "1.5 is not a whole number from 1 to 1000",
		"every: 1 s, stretch: 0":    "0 is not a whole number from 1 to 1000",
		"every: 1 s, stretch: 1001": "1001 is not a whole number from 1 to 1000",
		"every: 1 s, stretch: true": "expected a factor",
		"every: 1 s, stretch: ":     "has no value",
		"every: elapsed":            "only in a rule with every, under if",
		"rate: 1/s, after: elapsed": "only in a rule with every",
	} {
		withRule(t, "{"+keys+", do: fuel = 1}").Refused(want)
	}
	for settings, want := range map[string]string{
		"stretch: 2":               "no period that could stretch",
		"every: 1 s, stretch: 8 s": "how many times as long",
	} {
		platformtest.New(t, platforms.Model(), `
end: 1 s
templates: {boat: {parts: {eye: {is: sensor, range: 1 km, `+settings+`}}}}
platforms: [{template: boat}]`).Refused(want)
	}
}

func TestAStretchedSumIsRefused(t *testing.T) {
	for rest, want := range map[string]int{
		`stretch: 4, do: fuel -= 2`:                                        1,
		`stretch: 4, do: fuel = fuel + 2`:                                  1,
		`stretch: 4, do: "if speed > 0 kt: fuel *= 0.9"`:                   1,
		`stretch: 4, do: "tank.take(1 L); count(n); gauge(g, by=1)"`:       3,
		`stretch: 4, do: spawn(raft)`:                                      1,
		`stretch: 4, do: "last += elapsed; fuel -= 2"`:                     1,
		`stretch: 4, do: "fuel = 0; fuel += 2"`:                            0,
		`stretch: 4, do: "tank.add(tank.capacity - tank.level)"`:           0,
		`stretch: 4, if: fuel < 5, do: fuel += 10`:                         0,
		`stretch: 4, do: "for i in range(elapsed // (1 s)): count(n)"`:     0,
		`stretch: 4, do: fuel %= 360`:                                      0,
		`do: fuel -= 2`:                                                    0,
		`stretch: 1, do: fuel -= 2`:                                        0,
		`stretch: 4, once: true, do: fuel -= 2`:                            0,
		`stretch: 4, do: "fuel = 2; gauge(g, fuel); observe(x, fuel)"`:     0,
		`stretch: 4, do: "burn(2); tank.take(1 L/h * elapsed)"`:            0,
		`stretch: 4, do: "t = now - last; last = now; fuel -= t / (1 s)"`:  0,
		`stretch: 4, do: ["last += elapsed", "if last > 9 s: count(due)"]`: 0,
	} {
		withRule(t, "{every: 1 s, "+rest+"}").Refused(slices.Repeat([]string{"adds up once in each turn"}, want)...)
	}
}

// watchers returns a scenario in which 2,000 posts with a sensor watch one buoy.
func watchers(sensor, rules, buoyRules string) string {
	return `
end: 41500 ms
ranges: slant
templates:
  post:
    parts: {eye: {is: sensor, every: 1 s, stretch: 8, sees: buoy, ` + sensor + `}}
    rules: [` + rules + `]
  buoy: {rules: [` + buoyRules + `]}
space: {kind: earth}
platforms:
  - {template: post, count: 2000, at: {lat: 0 deg, lon: 0 deg}}
  - {template: buoy, at: {lat: 0 deg, lon: 0.01 deg}}`
}

func TestAStretchedSensorFindsAsManyTargets(t *testing.T) {
	for _, sensor := range []string{
		"range: 2 km, probability: 0.02",
		"law: inverse-cube, sweep_width: 2 km, sweep_speed: 200 m/s",
		"power: 0.02 W, gain: 20 dBi, frequency: 3 GHz, bandwidth: 1 MHz, swerling: 1, pfa: 0.01",
	} {
		// A last scan without a stretch covers the same time in both runs.
		found := func(factor int) float64 {
			c := stretchedBy(t, factor, watchers(sensor+", lose_after: never", "{on: eye.found, do: count(found)}", ""))
			c.Inputs = append(c.Inputs, journal.Stretch(sim.Time(40*sim.Second), 1))
			return c.Run().Number("found")
		}
		plain, stretched := found(1), found(8)
		if plain < 400 || plain > 1800 || math.Abs(plain-stretched) > 120 { // about 4 standard errors
			t.Errorf("with %s, %g posts find the buoy when stretched, and otherwise %g", sensor, stretched, plain)
		}
	}
}

func TestAStretchedSensorHoldsAContactAboutAsLong(t *testing.T) {
	text := watchers("range: 2 km, lose_after: 10", `{on: eye.lost, do: "observe(lost, now)"}`, "{at: 20500 ms, do: remove()}")
	stretchedBy(t, 1, text).Run().Expect("lost.mean", 30, 0)
	r := stretchedBy(t, 4, text).Run()
	r.Expect("lost.count", 2000, 0)
	r.Expect("lost.min", 30, 3)
	r.Expect("lost.max", 30, 3)
}

func TestAStretchedScanDoesNotStandForAPause(t *testing.T) {
	r := stretchedBy(t, 8, watchers("range: 2 km, probability: 0.1",
		`{at: 1500 ms, do: eye.switch_off()}, {at: 6500 ms, do: eye.switch_on()},
		 {on: eye.scanned, if: now > 2 s, once: true, do: "observe(first, now); count(held, eye.count)"}`, "")).Run()
	r.Expect("first.min", 7.5, 0)
	r.Expect("first.max", 7.5, 0)
	r.Expect("held", 200, 55)
}

func TestATrackerWarnsOfATimeoutWithinAStretchedPeriod(t *testing.T) {
	for _, tracker := range []string{"is: tracker", "is: kalman, max_speed: 9 m/s"} {
		for timeout, want := range map[string]int{"7 s": 1, "8 s": 0} {
			warnings := platformtest.New(t, platforms.Model(), `
end: 1 s
templates:
  post:
    parts: {eye: {is: sensor, range: 1 km, every: 1 s, stretch: 8}, plot: {`+tracker+`, timeout: `+timeout+`}}
    rules: [{on: plot.dropped, do: count(dropped)}]
platforms: [{template: post, count: 2}]`).Load().Warnings
			if strings.Count(strings.Join(warnings, "\n"), "may stretch to 8s") != want {
				t.Errorf("%s with a timeout of %s gives %q", tracker, timeout, warnings)
			}
		}
	}
}

func TestTheScenarioWithStretchOfTheManualRuns(t *testing.T) {
	if runWithoutWarnings(t, yamlBlocks(t, "reference/stretch.md")[0]).Number("contacts") == 0 {
		t.Error("no boat is found")
	}
}

func TestAStretchedSurgeTakesFewerTurnsButKeepsItsSums(t *testing.T) {
	c := example(t, "harbour-surge")
	plain := c.Run()
	c.Inputs = []sim.Input{journal.Stretch(0, 8)}
	r := c.Run(4)
	r.Expect("close_quarters.sum", plain.Number("close_quarters.sum"), 0.2*plain.Number("close_quarters.sum"))
	if got, all := r.Number("close_quarters.count"), plain.Number("close_quarters.count"); got > all/4 {
		t.Errorf("the lookouts take %g turns when stretched, and otherwise %g", got, all)
	}
}
