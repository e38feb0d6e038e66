package platforms_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
)

func TestTheErrorsOfAFilterMatchItsCovariance(t *testing.T) {
	tier.Full(t)
	text := strings.Replace(string(readFile(t, "testdata/answers/kalman-consistency.yaml")), "model: platforms\n", "", 1)
	const sites = "{west: -179 deg, east: 179 deg, south: -80 deg, north: 89.9 deg}"
	const second = "      ir: {is: sensor, range: 60 km, every: 7 s, sees: [plane], range_error: 500 m, bearing_error: 0.05 deg}\n      log:"
	const radar = "every: 5 s, power: 1 MW, gain: 40 dBi, frequency: 3 GHz, pulse_width: 1 us, threshold: 0 dB"
	high := []string{"mover, speed: 150 m/s", "mover, speed: 150 m/s, altitude: 45 km, climb: 1e5 m/s", "2 * params.away", "80 km", "range_error: 30 m", "range_error: 200 m"}
	for name, changes := range map[string][]string{
		"earth":         nil,
		"plane":         {"space: {kind: earth}", "", sites, "{centre: [0 m, 0 m], radius: 20000 km}"},
		"high":          append(high, "space: {kind: earth}", "space: {kind: earth}\nranges: slant"),
		"high, a plane": append(high, "space: {kind: earth}", "", sites, "{centre: [0 m, 0 m], radius: 20000 km}", "every: 5 s", radar),
		"two sensors":   {"      log:", second},
		"a curved plot": {"away: 30 km", "away: 100 km", "range_error: 30 m", "range_error: 20 m", "bearing_error: 0.3", "bearing_error: 1"},
	} {
		c := platformtest.New(t, platforms.Model(), strings.NewReplacer(changes...).Replace(text))
		c.Set = []string{"params.pairs=150"}
		r := c.Run()
		n := r.Number("nees.count")
		t.Logf("%s: the mean NEES of %g tracks is %.3f, and the squared ratio of errors %.3f", name, n, r.Number("nees.mean"), r.Number("error_ratio.mean"))
		r.Expect("nees.count", 160, 12) // a few radars see a neighbour's target too
		r.Expect("nees.mean", 4, 3*math.Sqrt(8/n))
		r.Expect("error_ratio.mean", 1, 3*math.Sqrt(2/n))
	}
}

func TestATrackKeepsItsVelocityPastThePoleAndRoundATorus(t *testing.T) {
	for _, c := range [][4]string{
		{"{kind: earth}", "{lat: 89.9 deg, lon: 70 deg}", "{lat: 89.95 deg, lon: 0 deg}", "{lat: 89.8 deg, lon: 179 deg}"},
		{"{kind: torus, size: [100 km, 100 km]}", "[1 km, 1 km]", "[95 km, 96 km]", "[20 km, 9 km]"},
	} {
		r := sensing(t, fmt.Sprintf(`
end: 2 min
space: %s
places: {goal: %[4]s}
templates:
  site:
    parts: {radar: {is: sensor, range: 40 km, every: 5 s}, log: {is: kalman, max_speed: 300 m/s, process_noise: 1e-6 m2/s3}}
    rules:
      - {on: log.confirmed, do: count(tracks)}
      - {at: 22 s, every: 5 s, do: "k = log.nearest; observe(off, distance(k.position, jet)); observe(turned, abs(k.course - jet.course))"}
  plane: {parts: {move: {is: mover, speed: 200 m/s}}, rules: [{on: start, do: move.go(goal)}]}
platforms: [{template: site, at: %[2]s}, {template: plane, name: jet, at: %[3]s}]
`, c[0], c[1], c[2], c[3])).Run(3)
		r.Expect("tracks", 1, 0)
		r.Expect("off.max", 0, 0.01)
		r.Expect("turned.max", 0, 0.01)
	}
}

func TestCrossingTargetsAreSometimesConfused(t *testing.T) {
	const crossing = `
end: 200 s
areas: {sites: {centre: [0 m, 0 m], radius: 9000 km}}
templates:
  site:
    vars: {first: nobody}
    parts:
      radar: {is: sensor, range: 30 km, every: 5 s, sees: [plane], range_error: %[1]s, bearing_error: %[2]s}
      log: {is: kalman, max_speed: 200 m/s, process_noise: 10 m2/s3}
    rules:
      - {on: start, do: "middle = ahead(position, 0 deg, 15 km); spawn(plane, at=ahead(middle, 268 deg, 10 km), way=88 deg); spawn(plane, at=ahead(middle, 272 deg, 10 km), way=92 deg)"}
      - {at: 31 s, do: first = log.track(1).truth}
      - {at: 199 s, if: log.track(1).number == 1, do: "observe(swapped, 0 if log.track(1).truth == first else 1)"}
  plane: {vars: {way: 0 deg}, parts: {move: {is: mover, speed: 100 m/s}}, rules: [{on: start, do: move.head(way)}]}
platforms: [{template: site, count: 60, in: sites}]
`
	r := sensing(t, fmt.Sprintf(crossing, "100 m", "0.3 deg")).Run(4)
	t.Logf("%.2f of %g tracks end on the other target", r.Number("swapped.mean"), r.Number("swapped.count"))
	r.Expect("swapped.mean", 0.45, 0.3)
	sensing(t, fmt.Sprintf(crossing, "1 m", "0.003 deg")).Run().Expect("swapped.mean", 0, 0)
}

func TestFalseAlarmsArePoissonAndUniformOverTheSector(t *testing.T) {
	r := sensing(t, `
end: 2000 s
space: {kind: earth}
templates:
  site:
    vars: {n: 0}
    parts:
      radar: {is: sensor, range: 50 km, every: 1 s, sector: 60 deg, direction: 90 deg, false_alarms: 3, horizon: true, height: 5 m}
      log: {is: kalman, max_speed: 300 m/s, confirm: 2, out_of: 2}
      old: tracker
    rules:
      - {on: radar.false_alarm, do: "n += 1; observe(area, pow(distance(it) / 50 km, 2)); observe(way, bearing(it))"}
      - {on: radar.scanned, do: "observe(alarms, n); observe(squares, pow(n - 3, 2)); n = 0; observe(held, radar.count + old.count)"}
      - {on: log.confirmed, do: "observe(real, 1 if known(it.truth) or known(it.true_error) else 0)"}
platforms: [{template: site}]
`).Run()
	r.Expect("alarms.mean", 3, 3*math.Sqrt(3.0/2000))
	r.Expect("squares.mean", 3, 3*math.Sqrt(21.0/2000))
	r.Expect("area.mean", 0.5, 3*math.Sqrt(1.0/12/6000))
	r.Expect("way.min", 60.05, 0.05)
	r.Expect("way.max", 119.95, 0.05)
	r.Expect("held.max", 0, 0)
	r.Expect("real.max", 0, 0)
	// Each alarm has a gate with the variance (150 m)², in which the next scan may have another.
	pairs := 6000 * 3 * -2 * math.Log(0.001) * 150 * 150 / (50e3 * 50e3 / 6)
	r.Expect("real.count", pairs, 3*math.Sqrt(pairs))
}

func TestTracksAreConfirmedByMOfNAndDroppedByMissesOrTime(t *testing.T) {
	// The radar sees the buoy in the listed seconds. The other sensor never covers it.
	for _, c := range []struct {
		settings, seen, more string
		confirmed, dropped   float64
	}{
		{"", "1, 2, 3", "pass", 3, 7},
		{"", "1, 3, 4, 7", "pass", 4, 11},
		{"", "1, 4, 5, 7", "pass", 7, 11},
		{", out_of: 5, lose_after: 1", "1, 4, 5, 7", "pass", 5, 6},
		{", confirm: 1, timeout: 2.5 s", "1, 3", "pass", 1, 5.5},
		{", lose_after: 30", "1, 2, 3", "log.drop(0); log.drop(2)", 3, 33},
		{", lose_after: 30", "1, 2, 3", "log.drop(1)", 3, 9.5},
		{", lose_after: 30", "1, 2, 3, 10, 11, 12", "log.switch_off()", 3, 9.5},
		{", lose_after: 30", "1, 2, 3", "radar.switch_off()", 3, 63},
	} {
		r := sensing(t, fmt.Sprintf(`
end: 2 min
templates:
  site:
    parts:
      radar: {is: sensor, range: 2 km, every: 1 s, probability: "1 if now / (1 s) in [%s] else 0"}
      near: {is: sensor, range: 500 m, every: 0.3 s}
      log: {is: kalman, max_speed: 10 m/s%s}
    rules:
      - {on: log.confirmed, do: "observe(confirmed, now)"}
      - {on: log.dropped, do: "observe(dropped, now); observe(left, log.count)"}
      - {at: 9.5 s, do: "%s"}
  buoy: {}
platforms: [{template: site}, {template: buoy, at: [1 km, 0 m]}]
`, c.seen, c.settings, c.more)).Run()
		r.Expect("confirmed.sum", c.confirmed, 0)
		r.Expect("dropped.sum", c.dropped, 0)
		r.Expect("left.max", 0, 0)
	}
}

const unknownCar = `
end: 25 s
sides: {blue: {hostile: [red]}, red: {}}
templates:
  site:
    side: blue
    vars: {known: known}
    parts: {radar: {is: sensor, range: 2 km, every: 10 s}, log: {is: %s, confirm: 1}}
    rules:
      - on: [log.confirmed, log.updated]
        do: "observe(knows, 1 if known(it.speed) else 0); %s"
        record: seen
        columns: {speed: it.speed, side: it.side, regard: it.relation}
  car: {side: red, parts: {move: {is: rails, speed: 10 m/s}}, rules: [{on: start, do: move.head(0 deg)}]}
platforms: [{template: site}, {template: car, at: [1 km, 0 m]}]
`

func TestWhatATrackDoesNotKnowIsUnknown(t *testing.T) {
	const filter = "kalman, max_speed: 1e5 m/s"
	for _, c := range [][4]string{
		{filter, "log.identify(it.number, red)", ",1,,\"\",unknown\n", ",red,hostile\n"},
		{"tracker, unknowns: true", "observe(known_strength, it.strength)", ",1,,red,hostile\n", ",1,10,red,hostile\n"},
	} {
		scenario := sensing(t, fmt.Sprintf(unknownCar, c[0], c[1]))
		scenario.Run().Expect("knows.mean", 0.5, 0)
		if files := answerIn(t, scenario.Load().Program, node.Options{}).files; !strings.Contains(files, c[2]) || !strings.Contains(files, c[3]) {
			t.Errorf("expected %q in\n%s", c[2:], files)
		}
	}
	for _, script := range []string{"observe(v, it.speed)", "observe(d, distance(log.track(7)))"} {
		if _, err := sensing(t, fmt.Sprintf(unknownCar, filter, script)).Try(node.Options{}); err == nil || !strings.Contains(err.Error(), "known(") {
			t.Errorf("%s ends with %v, want an error that suggests known(...)", script, err)
		}
	}
}

func TestATrackerSaysWhatReportsHaveNotToldOnlyIfAsked(t *testing.T) {
	for unknowns, want := range map[bool]float64{false: 1, true: 0} {
		r := sensing(t, fmt.Sprintf(`
end: 5 s
space: {kind: earth}
messages: {here: {at: position}}
templates:
  station:
    parts: {line: wire, log: {is: tracker, reports: [here], unknowns: %v}}
    rules:
      - {on: start, do: "line.say(here(position), post)"}
      - on: log.confirmed
        do: |
          none = log.track(self)
          observe(told, 1 if known(it.speed) or known(it.course) or known(it.strength) or known(it.signature) or known(none.course) else 0)
          observe(far, it.distance)
platforms: [{template: station, name: post}, {template: station}]
`, unknowns), wirePart()).Run()
		r.Expect("told.sum", want, 0)
		r.Expect("far.sum", 0, 0)
	}
}

func TestAnUnknownPositionEndsTheRunWithAnError(t *testing.T) {
	_, err := sensing(t, `
end: 5 s
templates:
  car:
    parts: {move: {is: mover, speed: 1 m/s}, eye: {is: sensor, range: 1 km, every: 1 s}, log: {is: kalman, max_speed: 1 m/s}}
    rules: [{at: 1 s, do: move.go(log.nearest.position)}]
platforms: [{template: car}]
`).Try(node.Options{})
	t.Log(err)
	if err == nil {
		t.Error("the car goes to an unknown position")
	}
}

func TestTheScenarioOfTheManualTracksPlanesAmongFalseAlarms(t *testing.T) {
	r := runWithoutWarnings(t, yamlBlocks(t, "guides/sensors.md")[2])
	t.Log(r.Results)
	if r.Number("real.sum") < 8 || r.Number("off_by.mean") > 2*r.Number("claimed.mean") {
		t.Errorf("got %g tracks that are off by %g, want at least 8 within twice the claimed %g",
			r.Number("real.sum"), r.Number("off_by.mean"), r.Number("claimed.mean"))
	}
}

func TestAKalmanTrackerNamesWhatItLacks(t *testing.T) {
	const (
		log   = "log: {is: kalman, max_speed: 9 m/s"
		eye   = "eye: {is: sensor, range: 1 km"
		radar = "radar: {is: sensor, range: 1 km, every: 1 s}, "
	)
	for parts, problem := range map[string]string{
		log:                   "post.log needs a sensor",
		eye + "}, " + log:     "needs sensors that scan",
		log + ", sensors: []": "needs sensors that scan",
		radar + eye + "}, " + log + ", sensors: [eye, radar]": "needs sensors that scan",
		radar + log + ", sensors: [rader]":                    "not among the sensors",
		radar + log + ", out_of: 2":                           "2 scans cannot produce 3 plots",
		radar + log + ", gate: 1":                             "out of range",
		eye + ", false_alarms: 1":                             "false alarms require scans",
	} {
		sensing(t, "end: 1 min\ntemplates: {post: {parts: {"+parts+"}}}}\nplatforms: [{template: post}]").Refused(problem)
	}
}

// The site is on the seam of the torus, where near plots differ most in Y.
func TestSkippingFarPlotsChangesNoTrack(t *testing.T) {
	var got []string
	for _, space := range []string{"", "space: {kind: torus, size: [400 km, 400 km]}"} {
		r := sensing(t, space+`
end: 40 s
templates:
  site:
    parts:
      radar: {is: sensor, range: 50 km, every: 4 s, range_error: 30 m, bearing_error: 1 deg, false_alarms: 100}
      log: {is: kalman, max_speed: 350 m/s}
    rules: [{on: [log.confirmed, log.updated], do: "observe(hits, it.hits * it.number)"}]
platforms: [{template: site, at: [200 km, 0 km]}]
`).Run()
		got = append(got, fmt.Sprint(r.Number("hits.count"), r.Number("hits.sum")))
	}
	if got[0] != got[1] || got[0] == "0 0" {
		t.Errorf("the counts and sums are %q, want them equal and not 0", got)
	}
}
