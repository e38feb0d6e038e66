package platforms_test

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

func TestAStoreReachesLevelsAtTheExactTime(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 2 h
params: {drain: 1.2 kW}
templates:
  drone:
    parts:
      battery: {is: store, capacity: 1 kWh, drain: params.drain}
    rules:
      - {when: battery.share < 0.2, do: "observe(low, now)"}
      - on: battery.empty
        do: |
          observe(empty, now)
          battery.set_drain(-2 kW)
      - {on: battery.full, do: "observe(full, now); battery.switch_off(); battery.set_drain(1 W)"}
      - {at: 119 min, do: "observe(left, battery.level)"}
platforms: [{template: drone, count: 3, in: {centre: [0 m, 0 m], radius: 1 km}}]
`).Run(4)
	r.Expect("low.count", 3, 0)
	r.Expect("low.max", 2400, 2e-9)
	r.Expect("empty.max", 3000, 0)
	r.Expect("full.max", 4800, 0)
	r.Expect("left.min", 3.6e6, 0)
}

func TestAStoreHasTheUnitOfItsCapacity(t *testing.T) {
	platformtest.New(t, platforms.Model(), `
end: 1 h
templates:
  van:
    parts:
      tank: {is: store, capacity: 60 L, drain: 5 kg/h, level: 70 L}
    rules: [{on: start, do: tank.add(3 kg)}]
platforms: [{template: van}]
`).Refused("s.yaml:6:48: templates.van.parts.tank.drain: expected a number of m3/s, not a number of kg/s",
		"more than the capacity", "s.yaml:7:38: templates.van.rules[0].do: expected a volume, not a mass")
}
