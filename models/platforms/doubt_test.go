package platforms_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
)

// single returns a scenario with one template, and a platform of it unless more has some.
func single(t *testing.T, template, more string, files ...string) *platformtest.Case {
	if !strings.Contains(more, "platforms:") {
		more += "\nplatforms: [{template: a}]"
	}
	return platformtest.New(t, platforms.Model(), "end: 1 d\ntemplates: {a: "+template+", b: {}}\n"+
		strings.Replace(more, "platforms: [", "platforms: [{template: b, name: other}, ", 1), files...)
}

func TestWhatWouldSilentlyDoNothingGetsAWarning(t *testing.T) {
	for _, c := range [][3]string{
		{`{parts: {ammo: {is: store, capacity: 2}}}`, "", "no part or rule of a depends on this store"},
	} {
		warnings := single(t, c[0], c[1], "t.csv", "Latitude;Longitude\n8,5;47,5\n").Load().Warnings
		if len(warnings) != 1 || !strings.Contains(warnings[0], c[2]) {
			t.Errorf("%s: %q", c[0], warnings)
		}
	}
}

func TestWhatCanOnlyGiveAWrongNumberIsRefused(t *testing.T) {
	const earth = "space: {kind: earth}\n"
	const idles = `{vars: {state: busy}, rules: [{at: 1 h, do: state = "idle"}, {when: state == "%s", do: count(x)}]}`
	const lowAntenna = `{parts: {eye: {is: sensor, range: 1 km, horizon: true}}}`
	const mover = `{parts: {move: {is: mover, speed: 1 kt}}}`
	for _, c := range []struct{ template, more, want string }{
		{fmt.Sprintf(idles, "idel"), "", `the text "idel"; did you mean "idle"?`},
		{fmt.Sprintf(idles, "free"), "", `the text "free"`},
		{fmt.Sprintf(idles, "Idle"), "platforms: [{template: a, table: t.csv}]", `did you mean "idle"?`},
		{fmt.Sprintf(idles, "free"), "platforms: [{template: a, table: t.csv}]", ""},
		{fmt.Sprintf(idles, "free"), "params: {first: busy}\nplatforms: [{template: a, vars: {state: params.first}}]", ""},
		{`{status: free, rules: [{when: status == "fre", do: count(x)}]}`, "", `did you mean "free"?`},
		{`{rules: [{when: params.order == "lifo", do: count(x)}]}`, "params: {order: fifo}", ""},
		{`{vars: {order: fifo}, rules: [{when: order == "lifo", do: count(x)}]}`, "", ""},
		{`{status: busy, rules: [{when: params.order == "fifo" and status == "bust", do: count(x)}]}`,
			"params: {order: fifo}", `did you mean "busy"?`},
		{`{rules: [{on: start, do: 'count(x, label="urgent")'}]}`, "results: {y: x.of(urgnet)}", `did you mean "urgent"?`},
		{`{parts: {eye: {is: sensor, range: 1 km, sees: hostile}}}`, "sides: [blue, red]", "no side is hostile"},
		{`{parts: {eye: {is: sensor, range: 1 km, sees: [hostile, neutral]}}}`, "sides: {blue: {hostile: [red]}, red: {}}", ""},
		{lowAntenna, "", "sees nothing on the ground"},
		{lowAntenna, "platforms: [{template: a}, {template: b, at: [0 m, 0 m, 500 m]}]", ""},
		{`{vars: {district: north}, rules: [{on: start, do: count(district)}]}`, "", "a single series called district"},
		{`{rules: [{on: start, do: "observe(x, distance(parent))"}]}`, "platforms: [{template: a, name: parent}]", "a script uses parent"},
		{`{}`, "platforms: [{template: a, name: parent}]", ""},
		{`{rules: [{every: exponential(1 h + now), do: count(x)}]}`, "", "rate: min(1 / MEAN, HIGHEST)"},
		{`{rules: [{rate: "min(1 / (1 h + now), 1/h)", do: count(x)}]}`, "", ""},
		{mover, earth, "does not say where on the earth it starts"},
		{mover, earth + "platforms: [{template: a, at: {lat: 0 deg, lon: 0 deg}}]", ""},
		{mover, "", ""},
	} {
		t.Run(c.template+c.more, func(t *testing.T) {
			s := single(t, c.template, c.more, "t.csv", "state\nbusy\n")
			if c.want == "" {
				s.Load()
				return
			}
			s.Refused(c.want)
			s.Rules = ruleset.Spared
			s.Load()
		})
	}
}

func TestHabitsAreAnsweredWithWhatToWrite(t *testing.T) {
	for rule, want := range map[string]string{
		"{on: start, do: move.speed = 3 m/s}":             "call set_speed(...) instead",
		"{on: start, do: self.n += 1}":                    "write n without self",
		"{on: start, if: gap > 0 m, do: pass}":            "write params.gap",
		"{every: params.gap, do: pass}":                   "expected a duration, not a length; m means metres here",
		"{at: 5 m, do: pass}":                             "expected a duration, not a length; m means metres here",
		"{at: 1 s, do: move.set_speed(n * 1 kt); n += 1}": "must be known before the run",
	} {
		single(t, "{vars: {n: 0}, parts: {move: {is: mover, speed: 1 kt}}, rules: ["+rule+"]}", "params: {gap: 5 m}").Refused(want)
	}
	single(t, `{parts: {move: {is: mover, speed: "normal(5 kt, 1 kt)"}}}`, "").Refused("the maximum value must be known")
}

func TestAMissingContactIsNotAtTheOrigin(t *testing.T) {
	const parts = "{parts: {move: {is: mover, speed: 1 kt}, eye: {is: sensor, range: 1 km, sees: a}}, "
	single(t, parts+"rules: [{at: 0 s, if: eye.nearest.distance == inf, do: count(x)}]}", "").Run().Expect("x", 1, 0)
	_, err := single(t, parts+"rules: [{at: 0 s, do: move.go(eye.nearest)}]}", "").Try(node.Options{Regions: 1, Workers: 1})
	if err == nil || !strings.Contains(err.Error(), "there is no such contact") {
		t.Error(err)
	}
}

func TestReachIncludesAltitudeAndAUseMayTakeTimeByDistance(t *testing.T) {
	for altitude, want := range map[string]float64{"0 m": 0, "900 m": 1, "20 km": math.NaN()} {
		r := single(t, `{parts: {gun: {is: effector, reach: 1 km, takes: 1 s + (position.alt - it.position.alt) / 900 m/s}},
  rules: [{at: 1 s, do: gun.use(other)}, {on: gun.done, do: "observe(flight, now - 2 s)"}]}`,
			"space: {kind: earth}\nplatforms: [{template: a, at: {lat: 0 deg, lon: 0 deg, alt: "+altitude+"}}]").Run()
		if math.IsNaN(want) {
			r.Expect("flight.count", 0, 0)
		} else {
			r.Expect("flight.sum", want, 0)
		}
	}
}

func TestPlatformsCanBeSpawnedAnywhere(t *testing.T) {
	tier.Full(t)
	for _, space := range []string{"{kind: earth}", "{kind: torus, size: [9 km, 9 km]}", "{kind: plane, max: [9 km, 9 km]}"} {
		r := platformtest.New(t, platforms.Model(), `
end: 200 s
space: `+space+`
templates:
  source: {rules: [{every: 1 s, do: "spawn(raid, at=anywhere(everywhere))"}]}
  raid:
    parts: {move: {is: mover, speed: 20 m/s}, eye: {is: sensor, range: 500 m}}
    rules: [{on: start, do: "move.head(90 deg); observe(born, now)"}, {on: eye.found, do: count(met)}]
platforms: [{template: source, count: 2, in: everywhere}]
results: {raids: platforms.raid, middle: born.p50}
`).Run(4, 16)
		r.Expect("raids", 398, 0)
		r.Expect("middle", 100, 0)
	}
}

func TestADriverStandsWhileItsBatteryIsEmpty(t *testing.T) {
	r := single(t, `{parts: {move: {is: driver, roads: block.geojson, speed: 20 m/s, consumption: 1 kWh/km}, battery: {is: store, capacity: 2 kWh}},
  rules: [{on: start, do: "move.go(point(1 km, 0 m))"}, {on: battery.empty, do: "observe(stranded, move.travelled)"},
    {at: 1000 s, do: battery.fill()}, {on: move.arrived, do: "observe(arrival, now); observe(way, move.travelled)"}]}`, "", "block.geojson", block).Run()
	r.Expect("stranded.sum", 2000, 1e-6)
	r.Expect("arrival.sum", 1050, 1e-6)
	r.Expect("way.sum", 3000, 1e-6)
}

func TestAMisspeltPartHidesOnlyTheGapThatItMayFill(t *testing.T) {
	single(t, "{parts: {plot: tracker, eye: {is: sensr}}}", "").Refused(`unknown part "sensr"`)
	single(t, "{parts: {plot: tracker, vhf: {is: raido}}}", "").Refused("a.plot needs a sensor", `unknown part "raido"`)
}
