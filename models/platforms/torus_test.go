package platforms_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestTheWholeOfATorusIsInSight(t *testing.T) {
	for _, space := range []string{"[10 km, 10 km]", "[10 km, 1 km]", "[10 km, 10 km, 100 m]"} {
		r := sensing(t, `
end: 1 min
space: {kind: torus, size: `+space+`}
messages: {hello: {}}
templates:
  watcher:
    parts: {radio: {is: radio}}
    rules:
      - {at: 10 s, if: exists(Leader) and distance(Leader) < 7.1 km, do: count(near)}
      - {on: radio.hello, do: count(heard)}
  leader:
    parts:
      move: {is: mover, speed: 1 m/s}
      radio: {is: radio, range: 7.1 km}
      scan: {is: sensor, range: 7.1 km, every: 5 s}
      eye: {is: sensor, range: 7.1 km}
    rules:
      - {on: start, do: move.head(0 deg)}
      - {at: 11 s, do: "radio.send(hello()); count(scanned, scan.count); count(followed, eye.count)"}
platforms:
  - {template: leader, name: Leader, at: [5 km, 500 m]}
  - {template: watcher, count: 100, in: everywhere}
`).Run(4)
		for _, result := range []string{"near", "heard", "scanned", "followed"} {
			r.Expect(result, 100, 0)
		}
	}
}

// The oracle polls the distance, in a template of its own.
func TestAnyDistanceOnATorusIsWatchedExactly(t *testing.T) {
	for seed := range uint64(tier.Pick(8, 100)) {
		random := rand.New(rand.NewPCG(seed, 1))
		r := sensing(t, fmt.Sprintf(`
end: 10 min
space: {kind: torus, size: [1 km, %d m]}
templates:
  runner:
    parts: {move: {is: mover, speed: 5 m/s}}
    rules: [{on: start, do: move.head(%d deg)}]
  watcher:
    parts: {eye: {is: sensor, range: %[3]d m, sees: runner}}
    rules:
      - {when: distance(Runner) < %[3]d m, do: "gauge(by_rule, 1)"}
      - {when: distance(Runner) >= %[3]d m, do: "gauge(by_rule, 0)"}
      - {on: eye.found, do: "gauge(by_sensor, 1)"}
      - {on: eye.lost, do: "gauge(by_sensor, 0)"}
  poller:
    rules: [{every: 0.1 s, do: "observe(polled, 1 if distance(Runner) < %[3]d m else 0)"}]
platforms:
  - {template: runner, name: Runner, in: everywhere}
  - {template: watcher, at: [10 m, 10 m]}
  - {template: poller, at: [10 m, 10 m]}
`, 200+random.IntN(1000), random.IntN(360), 400+random.IntN(250))).Run(3)
		r.Expect("by_rule.mean", r.Number("polled.mean"), 0.003)
		r.Expect("by_sensor.mean", r.Number("polled.mean"), 0.003)
	}
}
