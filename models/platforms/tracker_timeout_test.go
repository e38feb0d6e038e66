package platforms_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

const oneShipInSight = `
end: 1 d
templates:
  site:
    vars: {period: 5 s}
    parts: {eye: {is: sensor, range: 50 km, range_error: 1 m, every: "%s"}, chart: {is: %s}}
    rules:
      - {on: chart.confirmed, do: count(ships)}
      - {on: chart.dropped, do: count(dropped)}
      - {at: 1 min, do: period = 20 min}
  ship: {rules: [{at: 12 h, do: remove()}]}
platforms: [{template: site}, {template: ship, at: [5 km, 0 km]}]
`

func TestAShipThatEveryScanSeesHasOneTrack(t *testing.T) {
	periods := []string{"2 min", "period", "exponential(3 min)", "uniform(1 min, 9 min)"}
	random := rand.New(rand.NewPCG(1, 3))
	for range tier.Pick(4, 40) {
		periods = append(periods, fmt.Sprint(10+random.Float64()*3000, " s"))
	}
	for _, period := range periods {
		for _, part := range []string{"tracker", "tracker, confirm: 3", "kalman, max_speed: 1 m/s, gate: 0.9999999"} {
			r := sensing(t, fmt.Sprintf(oneShipInSight, period, part)).Run()
			if r.Number("ships") != 1 || r.Number("dropped") != 1 {
				t.Errorf("%s, every %s: %v", part, period, r.Results)
			}
		}
	}
}

func TestATimeoutThatHoldsNoTrackIsRefused(t *testing.T) {
	for _, part := range []string{"tracker", "kalman, max_speed: 1 m/s"} {
		sensing(t, fmt.Sprintf(oneShipInSight, "2 min", part+", timeout: 119 s")).Refused("every track is dropped")
		sensing(t, fmt.Sprintf(oneShipInSight, "2 min", part+", timeout: 2 min")).Run().Expect("ships", 1, 0)
	}
}

func TestAShipThatIsReportedRarelyHasOneTrack(t *testing.T) {
	const send = "radio.send(plot(Ship, point(5 km, 0 km)))"
	for _, c := range [][3]string{
		{"2 min", "1 s", `rules: [{on: eye.detected, do: "` + send + `"}]`},
		{"1 s", "1 s", `rules: [{every: 6 min, do: "` + send + `"}]`},
		{"1 s", "3 min", `rules: [{every: 20 s, do: "` + send + `"}]`},
		{"1 s", "1 s", `process: "while true: wait(4 min); ` + send + `"`},
		{"7 min", "1 s", `rules: [{on: eye.detected, do: radio.send(hint())}]`},
	} {
		sensing(t, fmt.Sprintf(`
end: 2 h
messages: {plot: {target: platform, at: position}, hint: {}}
templates:
  site:
    parts: {eye: {is: sensor, range: 50 km, sees: ship, every: %s}, radio: {is: radio, delay: %s}}
    %s
  relay: {parts: {radio: radio}, rules: [{on: radio.hint, do: "%s"}]}
  centre:
    parts: {radio: radio, chart: {is: tracker, reports: [plot]}}
    rules: [{on: chart.confirmed, do: count(ships)}]
  ship: {}
platforms: [{template: site}, {template: relay}, {template: centre}, {template: ship, name: Ship, at: [5 km, 0 km]}]
`, c[0], c[1], c[2], send)).Run().Expect("ships", 1, 0)
	}
}
