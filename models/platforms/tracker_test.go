package platforms_test

import (
	"fmt"
	"math"
	"testing"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// wire is a radio that brings a message to one platform of its own template, after any delay.
type wire struct{ inbox *platform.Inbox }

func (w wire) Send(*platform.Platform, platform.Message) {}
func (w wire) Inbox() *platform.Inbox                    { return w.inbox }

func wirePart() platform.Part {
	type call struct {
		Message platform.Message `param:"message"`
		To      sim.EntityID     `param:"to"`
		After   sim.Duration     `param:"after" default:"1 s"`
	}
	return platform.DefinePart(platform.About{Name: "wire", Role: platform.RadioRole}, func(s *platform.Slot, _ *struct{}) {
		w := wire{s.Inbox()}
		s.Provide(w)
		arrive := platform.DefineEvent(s, "arrive", sim.Interaction, w.inbox.Deliver)
		platform.Command(s, "say", "", func(p *platform.Platform, a call) { arrive.Send(p.Context(), a.To, a.After, a.Message) })
	})
}

const trackedCar = `
end: 5 min
space: %s
templates:
  post:
    parts: {log: {is: tracker, confirm: 3, timeout: 30 s}, %s}
    rules:
      - {on: log.confirmed, do: "observe(confirmed, now)"}
      - {on: log.dropped, do: "observe(dropped, now); observe(left, log.count)"}
      - at: 155 s
        if: log.holds(car) and log.nearest.id == car and log.track(car).template == mobile
        do: |
          for k in log.tracks:
            observe(off, distance(k.position, car)); observe(speed, k.speed); observe(course, k.course)
      - {at: 100 s, do: "%s"}
      - {at: 110 s, do: log.switch_on()}
  mobile:
    parts: {move: {is: rails, speed: 10 m/s}}
    rules: [{on: start, do: move.head(90 deg)}]
platforms: [{template: post, at: %s}, {template: mobile, name: car, at: %s}]
`

func TestATrackerTakesAnySensorAndPredictsAfterTheLastHit(t *testing.T) {
	const scans, exact = "a: {is: sensor, range: 499 m, every: 10 s}", "b: {is: sensor, range: 500 m}"
	for name, space := range map[string][3]string{
		"plane": {"{kind: plane, min: [-1 km, -1 km], max: [1 km, 1 km]}", "[0 m, 0 m]", "[-1 km, 300 m]"},
		"torus": {"{kind: torus, size: [5 km, 5 km]}", "[0 m, 0 m]", "[4 km, 300 m]"},
		"earth": {"{kind: earth}", "{lat: 0.002697961 deg, lon: -180 deg}", "{lat: 0 deg, lon: 179.991006796 deg}"},
	} {
		for _, c := range []struct {
			parts, pause       string
			confirmed, dropped float64
		}{
			{scans, "pass", 90, 160},
			{exact, "pass", 60, 170},
			{scans + ", " + exact, "pass", 60, 170},
			{scans + ", c: {is: sensor, range: 499 m, every: 10 s, first: 1 s}", "pass", 71, 161},
			{exact, "log.switch_off()", 60 + 110, 100 + 170},
		} {
			t.Run(name, func(t *testing.T) {
				r := sensing(t, fmt.Sprintf(trackedCar, space[0], c.parts, c.pause, space[1], space[2])).Run(2)
				r.Expect("confirmed.sum", c.confirmed, 1e-3)
				r.Expect("dropped.sum", c.dropped, 1e-3)
				r.Expect("left.max", 0, 0)
				r.Expect("off.sum", 0, 1e-3)
				r.Expect("speed.sum", 10, 1e-6)
				r.Expect("course.sum", 90, 1e-6)
			})
		}
	}
}

func TestATrackIsTheWeightedLeastSquaresLineThroughReportsInAnyOrder(t *testing.T) {
	// Each has a time, a position and a delay. The last is too old when it arrives.
	reports := [][3]float64{{1, 10, 1}, {4, 52, 20}, {9, 85, 1}, {9, 99, 2}, {20, 190, 1}, {15, 161, 12}, {2, 900, 45}}
	var rules string
	var w, wt, wx, wtt, wtx float64
	for i, r := range reports {
		rules += fmt.Sprintf("      - {at: %g s, if: self == scout, do: 'line.say(sighting(car, point(%g m, 0 m), red), post, %g s)'}\n", r[0], r[1], r[2])
		if weight := math.Exp(r[0] / 10); i < len(reports)-1 {
			w, wt, wx, wtt, wtx = w+weight, wt+weight*r[0], wx+weight*r[1], wtt+weight*r[0]*r[0], wtx+weight*r[0]*r[1]
		}
	}
	speed := (w*wtx - wt*wx) / (w*wtt - wt*wt)
	r := sensing(t, `
end: 2 min
sides: [red]
messages: {sighting: {who: platform, where: position, side: side}, here: {at: position, time: time}}
templates:
  thing: {}
  station:
    parts: {line: wire, log: {is: tracker, reports: [sighting, here], memory: 10 s, timeout: 40 s, confirm: 2}}
    rules:
      - {at: 50 s, if: log.track(car).side == red, do: "k = log.track(car); observe(x, k.position.x); observe(v, k.speed); observe(hits, k.hits)"}
      - {on: log.updated, do: "observe(updated, now)"}
      - {on: log.dropped, do: "observe(dropped, now)"}
      - {at: 70 s, every: 1 h, if: self == scout, do: "line.say(here(position, 65 s), post); line.say(here(position, now), post); line.say(here(position, now), self)"}
      - {on: log.confirmed, if: it.id == scout, do: "observe(began, it.began)"}
`+rules+`
platforms: [{template: station, name: post}, {template: station, name: scout}, {template: thing, name: car}]
`, wirePart()).Run()
	r.Expect("v.sum", speed, 1e-9)
	r.Expect("x.sum", wx/w+speed*(50-wt/w), 1e-6)
	r.Expect("hits.sum", 6, 0)
	r.Expect("updated.count", 4, 0)
	r.Expect("dropped.sum", 60+110, 0)
	r.Expect("began.sum", 65, 0)
}

func TestATrackerNamesWhatItLacks(t *testing.T) {
	const eye = ", eye: {is: sensor, range: 1 km}"
	for parts, problem := range map[string]string{
		"log: tracker":                                           "post.log needs a sensor",
		"log: {is: tracker, sensors: []}" + eye:                  "post.log has no source",
		"log: {is: tracker, sensors: [ey]}" + eye:                `"ey" is not among the sensors`,
		"log: {is: tracker, reports: [good]}":                    "post.log needs a radio",
		"log: {is: tracker, reports: [god]}, line: wire":         `there is no message "god"`,
		"log: {is: tracker, reports: [good, good]}, line: wire":  "listed twice",
		"log: {is: tracker, reports: [placeless]}, line: wire":   "no position to report",
		"log: {is: tracker, reports: [two_places]}, line: wire":  "has 2 positions",
		"log: {is: tracker, reports: [two_targets]}, line: wire": "has 2 platform fields",
		"log: {is: tracker, confirm: 0}" + eye:                   "at least 1",
	} {
		sensing(t, `
end: 1 min
messages:
  good: {id: platform, by: platform, at: position, from_here: position}
  placeless: {id: platform}
  two_places: {a: position, b: position}
  two_targets: {a: platform, b: platform, at: position}
templates:
  post:
    parts: {`+parts+`}
    rules: [{on: log.confirmed, do: "observe(n, log.count + it.hits)"}]
platforms: [{template: post}]
`, wirePart()).Refused(problem)
	}
}
