package platforms_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

func TestAStalledRoverGoesOnAsSoonAsItsPanelsGivePower(t *testing.T) {
	platformtest.New(t, platforms.Model(), `
end: 5 d
tables: {sun: {repeat: 1 d, rows: {"0:00": 0 W, "8:00": 300 W, "17:00": 0 W}}}
templates:
  rover:
    parts:
      move: {is: mover, speed: 1 km/h, drain: 100 W}
      battery: {is: store, capacity: 4 kWh, level: 0.5 kWh, drain: -sun(now)}
    rules:
      - {on: start, do: "move.go(point(40 km, 0 km))"}
      - {on: move.arrived, do: "observe(arrival, now)"}
platforms: [{template: rover}]
`).Run().Expect("arrival.mean", 43*3600, 1e-6)
}

func TestAStoreThatStartsAtABoundTellsOfItOnceItIsPushedThere(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 10 h
templates:
  van:
    parts:
      move: {is: mover, speed: 60 km/h, consumption: 0.1 L/km}
      tank: {is: store, capacity: 5 L, level: 0 L}
    rules:
      - {at: 1 h, do: "move.go(point(120 km, 0 km))"}
      - {at: 70 min, do: "move.go(point(120 km, 0 km))"}
      - {on: tank.empty, after: 30 min, do: "tank.fill(); observe(fills, now)"}
      - {on: move.arrived, do: count(arrived)}
  yard:
    parts:
      cistern: {is: store, capacity: 5 L, drain: -1 L/h}
      sieve: {is: store, capacity: 5 L, level: 0 L, drain: 1 L/h}
      still: {is: store, capacity: 5 L}
      turned: {is: store, capacity: 5 L, drain: -1 L/h}
    rules:
      - {on: start, do: turned.set_drain(1 L/h)}
      - {on: [cistern.full, sieve.empty], do: count(pushed)}
      - {on: [still.full, turned.full], do: count(wrong)}
    process: |
      while true:
        wait(cistern.full); count(awaited)
platforms: [{template: van}, {template: yard}]
`).Run()
	for name, want := range map[string]float64{
		"fills.count": 3, "fills.min": 5400, "arrived": 1, "pushed": 2, "wrong": 0, "awaited": 1,
	} {
		r.Expect(name, want, 0)
	}
}

// The oracle steps through the time, and moves in each step as far as the charge allows.
func TestAMoverGoesAsFarAsItsSupplyAllows(t *testing.T) {
	for seed := range uint64(tier.Pick(40, 1000)) {
		r := rand.New(rand.NewPCG(seed, 2))
		var inflows [6]float64
		rows := ""
		for i := range inflows {
			inflows[i] = float64(max(r.IntN(8)-2, 0) * 50)
			rows += fmt.Sprintf("%d s: %g W, ", 100*i, inflows[i])
		}
		drain, consumption := float64(r.IntN(3)*50), float64(1+r.IntN(20))
		level, gift, giftAt := float64(r.IntN(3)*2000), float64(r.IntN(3000)), r.IntN(600)
		part := []string{"is: mover", "is: driver, roads: road.json"}[seed%2]
		result := platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 601 s
tables: {sun: {rows: {%s}}}
templates:
  rover:
    parts:
      move: {%s, speed: 10 m/s, drain: %g W, consumption: %g J/m}
      battery: {is: store, capacity: 5 kJ, level: %g J, drain: -sun(now)}
    rules:
      - {on: start, do: "move.go(point(10 km, 0 km))"}
      - {at: %d s, do: battery.add(%g J)}
      - {at: 600 s, do: "observe(way, move.travelled); observe(left, battery.level)"}
platforms: [{template: rover, at: [0 m, 0 m]}]
`, rows, part, drain, consumption, level, giftAt, gift),
			"road.json", `{"type": "LineString", "coordinates": [[0, 0], [1500, 0], [10000, 0]]}`).Run()
		way, need := 0.0, drain+10*consumption
		for second := range 600 {
			if second == giftAt {
				level = min(level+gift, 5000)
			}
			level += inflows[second/100]
			share := min(level/need, 1)
			way += 10 * share
			level = min(level-share*need, 5000)
		}
		result.Expect("way.max", way, 1e-5)
		result.Expect("left.max", level, 1e-4)
		if t.Failed() || result.Final.Events > 60 {
			t.Fatalf("seed %d, with %d events", seed, result.Final.Events)
		}
	}
}

func TestASettingThatChangesCannotAlsoBeSetByACommand(t *testing.T) {
	robot := func(drain, plug, unplug string) *platformtest.Case {
		return platformtest.New(t, platforms.Model(), `
end: 10 d
tables: {heating: {repeat: 1 d, rows: {"0:00": 3 kW, "6:00": 2 kW, "12:00": 1 kW, "18:00": 2 kW}}}
templates:
  robot:
    vars: {manual: false, wanted: -8 kW}
    parts: {battery: {is: store, capacity: 40 kWh, drain: `+drain+`}}
    process: |
      while true:
        wait(battery.share <= 0.2); `+plug+`
        wait(battery.full); count(charges); `+unplug+`
platforms: [{template: robot}]
`)
	}
	robot("heating(now)", "battery.set_drain(-8 kW)", "battery.set_drain(heating(now))").
		Refused(`wanted if manual else heating(now)`)
	robot("3 kW if time_of_day < 6 h else 2 kW", "battery.set_drain(-8 kW)", "battery.set_drain(2 kW)").Refused("undo")
	robot("-wanted", "battery.set_drain(-8 kW); wanted /= 2", "battery.set_drain( - wanted)").Refused("undo")
	robot("wanted if manual else heating(now)", "manual = true", "manual = false").Run().Expect("charges", 11, 0)
}
