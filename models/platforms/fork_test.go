package platforms_test

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func TestAForkCanChangeRanges(t *testing.T) {
	c := platformtest.New(t, platforms.Model(), `
end: 1 min
params: {range: 2 km}
messages: {ping: {}}
templates:
  post:
    vars: {far: params.range}
    parts:
      radar: {is: sensor, range: params.range, every: 1 s}
      law: {is: sensor, law: definite-range, sweep_width: 2 * params.range, every: 1 s}
      vhf: {is: radio, range: far}
      bell: {is: effector, reach: far, targets: buoy, every: 1 s}
    rules:
      - {at: 50 s, do: "count(scanned, radar.count); count(by_law, law.count); vhf.send(ping())"}
  buoy:
    parts: {vhf: {is: radio, range: 1 m}}
    rules: [{on: vhf.ping, do: count(heard)}]
platforms:
  - {template: post}
  - {template: buoy, at: [500 m, 0 m]}
  - {template: buoy, at: [1500 m, 0 m]}
  - {template: buoy, at: [2500 m, 0 m]}
`)
	_, image, err := node.RunUntil(t.Context(), c.Load().Program, node.Until{Every: 10 * sim.Second, Reached: func() bool { return true }})
	if err != nil {
		t.Fatal(err)
	}
	for to, want := range map[string]float64{"1 km": 1, "2 km": 2, "3 km": 3} {
		c.Set = []string{"params.range=" + to}
		r, err := c.Try(node.Options{Regions: 2, Restore: image.Fork()})
		if err != nil {
			t.Fatal(to, err)
		}
		for _, name := range []string{"scanned", "by_law", "heard"} {
			r.Expect(name, want, 0)
		}
	}
}
