package platforms_test

import (
	"math"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// With the rates λ and μ, a part that starts up is available for the share
// μ/(λ+μ) + λ/((λ+μ)² T) of a long time T, with the variance 2λμ/((λ+μ)³ T).
func TestAvailabilityIsThatOfTheClosedForm(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 5001 h
lookahead: 10 h
templates:
  pump:
    parts:
      meter: {is: store, capacity: 1e4 h, level: 0 h, drain: -1}
      wear: {is: failure, after: exponential(100 h), repair: exponential(25 h)}
    rules:
      - at: 5000 h
        do: observe(up, wear.availability); observe(gap, abs(meter.level + wear.downtime - now)); observe(failures, wear.failures)
platforms: [{template: pump, count: 200, in: {centre: [0 m, 0 m], radius: 1 km}}]
`).Run(3)
	const fail, repair, hours, n = 0.01, 0.04, 5000, 200
	up := repair/(fail+repair) + fail/(fail+repair)/(fail+repair)/hours
	r.Expect("up.mean", up, 4*math.Sqrt(2*fail*repair/math.Pow(fail+repair, 3)/hours/n))
	r.Expect("failures.mean", up*hours*fail, 4*math.Sqrt(up*hours*fail/n))
	r.Expect("gap.max", 0, 1e-6)
}

func TestAPartIsRepairedWhenNoFailureOfItIsDown(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 29 s
templates:
  van:
    parts:
      tank: {is: store, capacity: 1}
      lamp: {is: store, capacity: 1}
      leak: {is: failure, after: 10 s, repair: 10 s, parts: tank}
      all: {is: failure, after: 15 s, repair: 10 s}
    rules:
      - {on: tank.failed, do: "observe(tank_failed, now)"}
      - {on: tank.repaired, do: "observe(tank_repaired, now)"}
      - {on: lamp.failed, do: "observe(lamp_failed, now)"}
      - {on: leak.up, do: "observe(leak_up, now)"}
platforms: [{template: van}]
`).Run()
	for name, want := range map[string]float64{"tank_failed.sum": 10, "lamp_failed.sum": 15, "leak_up.sum": 20, "tank_repaired.sum": 25} {
		r.Expect(name, want, 0)
	}
}

func TestNothingWearsWhileAFailureIsSwitchedOff(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 100 s
templates:
  van:
    parts: {wear: {is: failure, after: 10 s, enabled: false}}
    rules:
      - {at: 5 s, do: wear.switch_on()}
      - {at: 8 s, do: wear.switch_off()}
      - {at: 20 s, do: wear.switch_on()}
      - {at: 30 s, do: wear.switch_off(); wear.switch_on()}
      - {when: wear.downtime >= 13 s, do: wear.mend()}
      - {at: 45 s, do: wear.cause()}
      - {on: wear.down, do: "observe(down, now)"}
      - {on: wear.up, do: "observe(up, now)"}
platforms: [{template: van}]
`).Run()
	r.Expect("down.sum", 27+45, 0)
	r.Expect("up.sum", 40, 0)
}
