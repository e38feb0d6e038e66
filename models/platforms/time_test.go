package platforms_test

import (
	"fmt"
	"math"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// stepping has platforms with parts and rules. Its table k is 1 for 100 s, 0 for 100 s, and then 2.
func stepping(t *testing.T, count int, parts, rules string, own ...platform.Part) *platformtest.Case {
	return platformtest.New(t, platforms.Model(own...), fmt.Sprintf(`
end: 1000 s
lookahead: 100 ms
tables:
  k: {between: step, rows: {0 s: 1, 100 s: 0, 200 s: 2}}
  life: {between: step, rows: {0 s: 1000 s, 100 s: 25 s, 150 s: 1e9 s}}
  ramp: {between: linear, rows: {0 s: 1, 100 s: 2}}
templates:
  unit:
    vars: {gain: 1, first: ramp(now)}
    parts: {%s}
    rules: [%s]
  mark: {}
platforms: [{template: unit, count: %d, at: [0 m, 0 m]}, {template: mark, at: [0 m, 150 m]}]`,
		parts, rules, count), "a.csv", "from,to,length (m)\na,b,5000\n", "m.csv", "name,x (m),y (m)\na,0,0\nb,0,5000\n")
}

func TestPartsFollowStepTables(t *testing.T) {
	const trip = `{on: start, do: "x.go(point(0 m, 5 km))"}, {on: x.arrived, do: "observe(got, now)"}`
	const north = `{at: 300 s, do: "observe(got, position.y)"}`
	const empty = `{on: tank.empty, do: "observe(got, now)"}`
	const tank = "tank: {is: store, capacity: 500 L}, "
	const head = "{on: start, do: x.head(0 deg)}, "
	for _, c := range []struct {
		parts, rules string
		want         float64
	}{
		{"x: {is: mover, speed: k(now) * 10 m/s}", trip, 400},
		{"x: {is: mover, speed: 20 m/s if now < 50 s else 10 m/s}", trip, 450},
		{"x: {is: mover, speed: k(now) * 10 m/s, acceleration: 1 m/s2}", trip, 420},
		{"x: {is: driver, roads: a.csv, nodes: m.csv, speed: (1 + k(now)) * 10 m/s}", trip, 200 + 2000.0/30},
		{"x: {is: mover, speed: 1 m/s, altitude: k(now) * 90 m}", `{at: 230 s, do: "observe(got, position.z)"}`, 30},
		{tank + "x: {is: mover, speed: 1 m/s, drain: k(now) * 1 L/s}", head + empty, 400},
		{tank + "x: {is: mover, speed: 2 m/s, consumption: k(now) * 1 L/m}", head + empty, 275},
		{"x: {is: drifter, current: k(now) * 1 m/s, toward: 60 deg}", north, 150},
		{"x: {is: drifter, current: k(now) * 1 m/s, toward: k(now) * 60 deg}", north, 50 - 100},
		{"tank: {is: store, capacity: 500 L, drain: k(now) * 1 L/s}", empty, 400},
		{"tank: {is: store, capacity: (1 + 3 * k(now)) * 150 L, drain: 1 L/s}", empty, 250},
		{"tank: {is: store, capacity: (1 + k(now)) * 100 L, level: 0 L, drain: -1 L/s}",
			`{when: tank.level >= 300 L, do: "observe(got, now)"}`, 400},
		{"x: {is: sensor, range: k(now) * 100 m}", `{on: x.found, do: "observe(got, now)"}`, 200},
		{"x: {is: sensor, range: k(now) * 100 m, every: 7 s}", `{on: x.found, do: "observe(got, now)"}`, 203},
		{"x: {is: sensor, range: 1 km, sector: 9 deg, direction: k(now) * 90 deg}",
			`{on: [x.found, x.lost], do: "observe(got, now)"}`, 150},
	} {
		t.Run(c.parts, func(t *testing.T) {
			stepping(t, 1, c.parts, c.rules).Run(2).Expect("got.mean", c.want, 1e-3)
		})
	}
}

func TestARateOfFailureOrRepairFollowsItsTable(t *testing.T) {
	const count = 4000
	// The cumulative hazard is 100 s / 1000 s + 50 s / 25 s.
	share := 1 - math.Exp(-2.1)
	for settings, signal := range map[string]string{
		"after: exponential(life(now))":              "down",
		"after: life(now) * exponential(1)":          "down",
		"after: 0 s, repair: exponential(life(now))": "up",
	} {
		r := stepping(t, count, "x: {is: failure, "+settings+"}",
			"{on: x."+signal+", once: true, do: count(ended)}").Run()
		r.Expect("ended", count*share, 4*math.Sqrt(count*share*(1-share)))
	}
}

func TestAWaitWithAMemoryKeepsItsLength(t *testing.T) {
	stepping(t, 1, "x: {is: failure, after: life(now) / 2}", `{on: x.down, do: "observe(got, now)"}`).
		Run().Expect("got.max", 500, 0)
}

func TestPartsFollowWhatTheirSettingsRead(t *testing.T) {
	const trip = `{on: start, do: "x.go(point(0 m, 1 km))"}, {on: x.arrived, do: "observe(got, now)"}`
	const empty = `{on: x.empty, do: "observe(got, now)"}`
	const double = "{at: 100 s, do: gain = 2}, "
	// The tank comes after the part that reads it.
	const tank = ", tank: {is: store, capacity: 200 L, drain: 1 L/s}"
	for _, c := range []struct {
		parts, rules string
		want         float64
	}{
		{`x: {is: mover, speed: "min(gain, 2) * 2 m/s"}`, double + trip, 300},
		{`x: {is: mover, speed: "clamp(gain, 0, 2) * k(now) * 2 m/s"}`, `{at: 50 s, do: gain = 2}, ` + trip, 287.5},
		{`x: {is: mover, speed: 2 m/s if now < gain * 150 s else 1 m/s}`, double + trip, 700},
		{"x: {is: mover, speed: 2 m/s if position.y < 200 m else 4 m/s}", trip, 300},
		{"x: {is: mover, speed: 2 m/s if tank.share > 0.5 else 4 m/s}" + tank, trip, 300},
		{"x: {is: mover, speed: 2 m/s if tank.working else 4 m/s}" + tank, "{at: 100 s, do: tank.fail()}, " + trip, 300},
		{`x: {is: mover, speed: 4 m/s if status == "late" else 2 m/s}`, `{at: 100 s, do: 'status = "late"'}, ` + trip, 300},
		{"x: {is: store, capacity: 500 L, drain: gain * 1 L/s}", double + empty, 300},
		{"x: {is: store, capacity: 500 L, drain: strength * 1 L/s}", "{at: 100 s, do: strength = 2}, " + empty, 300},
		{"x: {is: store, capacity: 500 L, drain: tank.drain}" + tank, "{at: 100 s, do: tank.set_drain(2 L/s)}, " +
			`{at: 900 s, do: "observe(got, x.level / (1 L))"}`, 300},
		{"x: {is: store, capacity: 500 L / gain, drain: 1 L/s}", double + empty, 350},
		{"x: {is: store, capacity: 500 L, level: tank.level, drain: 1 L/s}" + tank, empty, 200},
		{`x: {is: store, capacity: 500 L, drain: "randint(gain, gain) * 1 L/s"}`, double + empty, 300},
		// A command lasts until the setting changes.
		{"x: {is: store, capacity: 500 L, drain: gain * 1 L/s}", "{at: 50 s, do: x.set_drain(0 L/s)}, " +
			"{at: 70 s, do: gain = 1}, " + double + empty, 325},
		{`x: {is: sensor, range: "min(gain, 2) * 100 m"}`, double + `{on: x.found, do: "observe(got, now)"}`, 100},
		{"x: {is: failure, after: exponential(1e9 s if gain == 1 else 1 us)}",
			double + `{on: x.down, do: "observe(got, now)"}`, 100},
		{"x: {is: failure, after: exponential(1e9 s if tank.share > 0.5 else 1 us)}" + tank,
			`{on: x.down, do: "observe(got, now)"}`, 100},
		// The mean cannot be computed at first, when nothing needs it.
		{"x: {is: failure, after: 200 s, repair: exponential((gain - 1) * 1 us)}",
			double + `{on: x.up, once: true, do: "observe(got, now)"}`, 200},
		{"x: {is: tool, open: gain - 1}", double + `{on: start, do: x.work(5 s)}, {on: x.done, do: "observe(got, now)"}`, 105},
		{"x: {is: resource, capacity: gain}, turn: {is: ticket, for: x}",
			double + `{on: start, do: turn.request(amount=2)}, {on: turn.granted, do: "observe(got, floor(now / (1 s)))"}`, 100},
		// The remedies of a refusal.
		{"x: {is: store, capacity: 500 L, drain: 1 L/s}", `{every: 100 s, do: "x.set_drain(ramp(now) * 1 L/s)"}, ` + empty, 300},
		{"x: {is: store, capacity: 500 L, drain: gain * 1 L/s}", "{every: 100 s, do: gain = ramp(now)}, " + empty, 300},
		{"x: {is: store, capacity: 500 L, drain: first * 1 L/s}", empty, 500},
	} {
		t.Run(c.parts, func(t *testing.T) { stepping(t, 1, c.parts, c.rules).Run(2).Expect("got.mean", c.want, 1e-3) })
	}
}

func TestASettingFollowsTheWeatherALaunchAndAList(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 1000 s
services: {sky: {is: steady, wind: 1 m/s, changes: [{at: 100 s, wind: 2 m/s}]}}
templates:
  ship:
    aboard: {boat: 1}
    vars: {lamps: {list: number, max: 9, values: [1]}}
    parts:
      sail: {is: store, capacity: 500 m, drain: sky.wind}
      oil: {is: store, capacity: 500 L, drain: len(lamps) * 1 L/s}
    rules:
      - {at: 100 s, do: "lamps.append(1); launch(boat, use=2)"}
      - {on: [sail.empty, oil.empty], do: "observe(got, now)"}
  boat:
    vars: {use: 1}
    parts: {fuel: {is: store, capacity: 500 L, drain: use * 1 L/s}}
    rules: [{on: fuel.empty, do: "observe(got, now)"}]
platforms: [{template: ship}]`).Run(2)
	r.Expect("got.count", 3, 0)
	r.Expect("got.min", 300, 0.3)
	r.Expect("got.max", 300, 0.3)
}

func TestARuleThatAddsStaffRunsAgainOnlyWhenTheQueueHasBeenServed(t *testing.T) {
	platformtest.New(t, platforms.Model(), `
end: 1 h
templates:
  shop:
    vars: {staff: 1}
    parts: {till: {is: resource, capacity: staff}}
    process: "for i in range(6): spawn(customer)"
    rules: [{when: now > 1 min and till.waiting > 2 and staff < 10, do: staff += 1}]
  customer:
    parts: {turn: {is: ticket, for: till}}
    process: wait(turn.request(hold=10 min)); remove()
platforms: [{template: shop}]`).Run().Expect("shop.till.capacity.max", 4, 0)
}

func TestAPartOfAUserFollowsAVariable(t *testing.T) {
	type dialSettings struct {
		Value platform.Number `read:"steps"`
	}
	dial := platform.DefinePart(platform.About{Name: "dial"}, func(s *platform.Slot, set *dialSettings) {
		turned := platform.DefineSignal[sim.None](s, "turned", "")
		s.Follow("value", set.Value, func(p *platform.Platform) { turned.Raise(p, sim.None{}) })
	})
	r := stepping(t, 1, `x: {is: dial, value: "uniform(0, 1) * gain"}`,
		`{every: 1 s, do: "gain = 1 if now < 100 s else 2"}, {on: x.turned, do: "observe(got, now)"}`, dial).Run(2)
	r.Expect("got.count", 1, 0)
	r.Expect("got.max", 100, 0)
}

func TestASettingWhoseChangesWouldBeMissedIsRefused(t *testing.T) {
	type gaugeSettings struct {
		Plain platform.Number `optional:"yes"`
		Once  platform.Number `optional:"yes" read:"start"`
	}
	gauge := platform.DefinePart(platform.About{Name: "gauge"}, func(*platform.Slot, *gaugeSettings) {})
	const tank = "tank: {is: store, capacity: 1 L, drain: 1 L/h}, "
	const change = "{at: 9 s, do: gain = 2}"
	for _, c := range [][3]string{
		{"x: {is: mover, speed: ramp(now) * 1 m/s}", "", "speed cannot follow now"},
		{"x: {is: mover, speed: ramp(now) * 1 m/s}", "", `do: "x.set_speed(ramp(now) * 1 m/s)"`},
		{`x: {is: mover, speed: "uniform(0, ramp(now)) * 1 m/s"}`, "", "gradually"},
		{tank + `x: {is: mover, speed: "min(tank.share, 1) * 1 m/s"}`, "", "cannot follow tank.share"},
		{"m: {is: mover, speed: 1 m/s}, x: {is: store, capacity: 1 m + position.x}", "", "cannot follow the position"},
		{"x: {is: store, capacity: parent.distance}", "", `do: "VARIABLE = parent.distance"`},
		{"x: {is: failure, after: exponential(ramp(now) * 1 h)}", "", "cannot follow its mean"},
		{"x: {is: gauge, once: k(now)}", "", "read only when the platform starts"},
		{"x: {is: gauge, once: gain}", change, "cannot follow the variable gain"},
		{"x: {is: gauge, plain: gain * ramp(now), once: first}", change, ""},
		{"x: {is: gauge, once: gain}", `{at: 9 s, once: true, if: parent == nobody, do: "spawn(unit, gain=2)"}`, ""},
		{"x: {is: store, capacity: 9 L, level: gain * ramp(now) * 1 L}", change, ""},
		{"x: {is: store, capacity: 1 m + position.x}", "", ""},
		{"x: {is: store, capacity: 1 if self.template == unit else 2}", "", ""},
		{"x: {is: failure, after: ramp(now) * 1 h}", "", ""},
	} {
		t.Run(c[0], func(t *testing.T) {
			if scenario := stepping(t, 1, c[0], c[1], gauge); c[2] == "" {
				scenario.Load()
			} else {
				scenario.Refused(c[2])
			}
		})
	}
}

func TestAHoldIsComputedAtTheRequestAndAWaitAtTheGrant(t *testing.T) {
	for service, minutes := range map[string]float64{
		"wait(turn.request(hold=service(now)))":                    100,
		"wait(turn.request()); wait(service(now)); turn.release()": 44,
	} {
		platformtest.New(t, platforms.Model(), `
end: 2 h
lookahead: 0
tables: {service: {rows: {0 h: 10 min, 30 min: 2 min}}}
templates:
  shop: {parts: {till: resource}, process: "for i in range(10): spawn(customer)"}
  customer:
    parts: {turn: {is: ticket, for: till}}
    process: "`+service+`; observe(done, now); remove()"
platforms: [{template: shop}]`).Run().Expect("done.max", minutes*60, 0)
	}
}

func TestAFixedSettingSaysThatItCannotDependOnTime(t *testing.T) {
	stepping(t, 1, "x: {is: sensor, range: 1 km, sector: ramp(now) * 9 deg}", "").
		Refused("fixed before the run")
}
