package platforms_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
)

func aboardCase(t *testing.T, format string, args ...any) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), fmt.Sprintf(format, args...))
}

func TestAPassengerKeepsItsStateAndIsRefuelledAndRepaired(t *testing.T) {
	r := aboardCase(t, `
end: 1 h
templates:
  ship:
    aboard: {drone: 1}
    parts:
      move: {is: mover, speed: 5 m/s}
      tank: {is: store, capacity: 100 L}
      hose: {is: effector, effect: serviced, gives: 50 L, reach: 1 m, takes: 1 min}
    rules:
      - {on: start, do: move.head(90 deg)}
      - {at: 100 s, do: "launch(drone, leg=1 km)"}
      - {on: departed, do: "observe(left_aboard, aboard(drone))"}
      - {on: recovered, do: hose.use(it)}
      - {on: hose.done, do: "observe(given, it.amount); observe(stock, tank.level); launch(drone, which=it.target)"}
  drone:
    vars: {leg: 0 m, sorties: 0, since: 0 m}
    parts:
      move: {is: mover, speed: 20 m/s, altitude: 100 m, consumption: 1 L/km}
      tank: {is: store, capacity: 10 L}
    rules:
      - {on: start, if: aboard and carrier == parent, do: count(starts)}
      - {at: 99 s, do: "observe(idle_fuel, tank.level); observe(idle_way, move.travelled); observe(idle_x, position.x)"}
      - on: launched
        do: |
          sorties += 1
          observe(off, distance(it.carrier))
          observe(flown, sorties)
          if sorties < 3: move.go(ahead(position, 0 deg, leg))
      - {on: move.arrived, if: it.target == nobody, do: "strength -= 0.25; move.dock(parent)"}
      - {on: boarded, do: "observe(hurt, strength); observe(used, tank.capacity - tank.level); since = move.travelled"}
      - {on: serviced, do: "strength += 0.125; observe(ridden, move.travelled - since)"}
platforms: [{template: ship}]
`).Run(4)
	r.Expect("starts", 1, 0)
	r.Expect("idle_fuel.sum", 0.01, 0)
	r.Expect("idle_way.sum", 0, 0)
	r.Expect("idle_x.sum", 495, 1e-9)
	r.Expect("off.max", 0, 1e-9)
	r.Expect("flown.max", 3, 0)
	r.Expect("left_aboard.count", 3, 0)
	r.Expect("left_aboard.max", 0, 0)
	r.Expect("hurt.min", 0.625, 0)
	r.Expect("ridden.max", 0, 0)
	r.Expect("given.sum", r.Number("used.sum"), 1e-15)
	r.Expect("stock.min", 0.1-r.Number("given.sum"), 1e-15)
	if r.Number("given.min") < 0.002 {
		t.Errorf("got results %v, want given.min of at least 0.002", r.Results)
	}
}

// The ship is the fastest platform, and turns at random, often several times in a lookahead.
func TestPassengersAtAnyDepthAreWhereTheirCarrierIs(t *testing.T) {
	for _, space := range []string{"", "space: {kind: torus, size: [900 m, 900 m]}", "space: {kind: earth}"} {
		for _, turns := range []string{"exponential(70 ms)", "3 s"} {
			c := aboardCase(t, `%s
end: 25 s
templates:
  ship:
    aboard: {boat: 1}
    parts: {move: {is: mover, speed: 50 m/s}}
    rules:
      - {on: start, do: move.head(10 deg)}
      - {every: %s, if: now < 20 s, do: "move.head(uniform(0 deg, 360 deg))"}
  passenger:
    rules:
      - {every: 130 ms, if: aboard, do: "observe(gap, distance(liner)); signature += 1"}
      - {at: 23 s, do: "observe(settled, distance(liner))"}
  boat: {extends: passenger, aboard: {drone: 2}, rules: [{at: 24 s, do: launch(drone)}]}
  drone: {extends: passenger, rules: [{on: launched, do: "observe(leaves, distance(liner)); spawn(buoy)"}]}
  buoy: {}
platforms: [{template: ship, name: liner, at: "point(0, 0)"}]
`, space, turns)
			r := c.Run(5)
			r.Expect("gap.max", 0, 6*50*0.1)
			r.Expect("settled.count", 3, 0)
			r.Expect("settled.max", 0, 1e-6)
			r.Expect("leaves.sum", 0, 1e-6)
			if out, err := node.Run(t.Context(), c.Load().Program, node.Options{}); err != nil || len(out.Warnings) > 0 {
				t.Errorf("got error %v and warnings %v, want neither", err, out.Warnings)
			}
		}
	}
}

func TestOthersNeitherSeeNorHitAPassengerButReachItByRadio(t *testing.T) {
	r := aboardCase(t, `
end: 1 min
messages: {hello: {}}
templates:
  carrier:
    aboard: {drone: 1}
    parts: {own: {is: sensor, range: 1 km, sees: drone}}
    rules: [{at: 20 s, do: launch(drone)}, {on: own.found, do: "observe(seen_by_carrier, now)"}]
  drone:
    parts: {vhf: {is: radio, range: 1 km}}
    rules:
      - {on: vhf.hello, if: aboard, do: count(heard)}
      - {on: hit, do: "observe(hit_at, now)"}
      - {at: 30 s, do: board(parent)}
  post:
    parts:
      eye: {is: sensor, range: 1 km, sees: drone}
      radar: {is: sensor, range: 1 km, every: 1 s}
      vhf: {is: radio, range: 1 km}
      gun: {is: effector, effect: hit, reach: 1 km, every: 1 s, targets: drone}
    rules:
      - {at: 5 s, do: vhf.send(hello())}
      - {on: eye.found, do: "observe(found, now)"}
      - {on: eye.lost, do: "observe(lost, now)"}
      - {on: radar.detected, if: it.template == drone, do: "observe(scanned, now)"}
platforms: [{template: carrier}, {template: post, at: [100 m, 0 m]}]
`).Run(3)
	r.Expect("heard", 1, 0)
	r.Expect("found.sum", 20.2, 1e-9)
	r.Expect("seen_by_carrier.sum", 20.2, 1e-9)
	r.Expect("lost.sum", 30.3, 1e-9)
	r.Expect("scanned.count", 10, 0)
	r.Expect("hit_at.count", 10, 0)
}

func TestACarrierChoosesWhomToLaunchAndRefusesWhenFull(t *testing.T) {
	r := aboardCase(t, `
end: 1 min
templates:
  bus:
    room: {rider: 3}
    rules:
      - {at: 10 s, if: self == first, do: "launch(rider, which=Cy); launch(rider, which=Di)"}
      - at: 20 s
        do: |
          for r in passengers:
            if r.status == "ready": launch(rider, which=r)
      - {at: 30 s, if: self == first, do: launch(rider)}
  rider:
    vars: {turn: 0}
    rules:
      - {on: start, after: turn * 1 s, do: board(first)}
      - {on: refused, do: "observe(turned_away, turn); board(second)"}
      - {at: 15 s, if: self == Bo, do: 'status = "ready"'}
      - {at: 40 s, do: disembark()}
      - {on: launched, do: "observe(order, turn * floor(now / (10 s)))"}
platforms:
  - {template: bus, name: first}
  - {template: bus, name: second, at: [30 m, 0 m]}
  - {template: rider, name: Al, vars: {turn: 1}}
  - {template: rider, name: Bo, vars: {turn: 2}}
  - {template: rider, name: Cy, vars: {turn: 3}}
  - {template: rider, name: Di, vars: {turn: 4}}
`).Run(2)
	r.Expect("turned_away.sum", 4, 0)
	r.Expect("order.count", 4, 0)
	r.Expect("order.sum", 3*1+2*2+1*3+4*4, 0)
}

func TestRacesWithTheLossOfACarrierLeaveNobodyBehind(t *testing.T) {
	for offset := -250; offset <= 250; offset += 50 {
		r := aboardCase(t, `
end: 20 s
templates:
  ship:
    aboard: {boat: 2, raft: 1}
    room: {guest: 1}
    rules:
      - {at: %d ms, do: launch(boat)}
      - {at: 10 s, do: remove()}
      - {on: removed, do: launch(raft)}
  boat: {aboard: {drone: 1}}
  drone: {rules: [{on: removed, if: aboard, do: "observe(sunk, now)"}]}
  raft: {}
  guest:
    rules:
      - {at: %[1]d ms, do: board(liner)}
      - {on: refused, if: not aboard and carrier == nobody, do: count(refusals)}
platforms: [{template: ship, name: liner}, {template: guest}]
`, 10_000+offset).Run()
		launched, late := 0.0, 0.0
		if offset <= 0 {
			launched = 1
		}
		if offset > -100 {
			late = 1
		}
		r.Expect("platforms.boat", launched, 0)
		r.Expect("platforms.drone", launched, 0)
		r.Expect("sunk.count", 2-launched, 0)
		r.Expect("sunk.max", 10.2, 1e-9)
		r.Expect("platforms.raft", 1, 0)
		r.Expect("platforms.guest", late, 0)
		r.Expect("refusals", late, 0)
	}
}

func TestCarriersAndPassengersAgreeAfterRandomTraffic(t *testing.T) {
	c := aboardCase(t, `
end: 25 s
templates:
  mortal:
    rules: [{every: 50 ms * ceil(exponential(500)), if: now < 20 s, do: remove()}]
  ferry:
    extends: mortal
    aboard: {car: 2}
    room: {car: 3}
    parts: {move: {is: mover, speed: 30 m/s}}
    rules:
      - {every: "50 ms * randint(1, 9)", if: now < 20 s, do: "launch(car); move.go(ahead(point(0 m, 0 m), uniform(0 deg, 360 deg), 9 m))"}
      - {on: recovered, do: "observe(load, len(passengers))"}
      - {at: 24 s, do: "count(listed, aboard(car))"}
  car:
    extends: mortal
    rules:
      - {every: "50 ms * randint(1, 4)", if: now < 20 s, do: "board(choice(a, b, c, self, nobody))"}
      - {every: "50 ms * randint(1, 40)", if: now < 20 s, do: disembark()}
      - {at: 24 s, if: aboard, do: "count(riding); observe(gap, distance(carrier))"}
platforms: [{template: ferry, name: a}, {template: ferry, name: b}, {template: ferry, name: c}, {template: car, count: 20}]
`)
	riding := 0.0
	for seed := range 8 {
		c.Set = []string{fmt.Sprint("seed=", seed)}
		r := c.Run()
		r.Expect("riding", r.Number("listed"), 0)
		r.Expect("load.max", 3, 0)
		riding += r.Number("riding")
		if r.Number("riding") > 0 {
			r.Expect("gap.max", 0, 1e-6)
		}
	}
	c.Run(7)
	if riding == 0 {
		t.Error("nobody is aboard at the end of any run")
	}
}

func TestNamesForBoardingYieldToThoseOfTheScenario(t *testing.T) {
	r := aboardCase(t, `
end: 1 s
messages: {board: {}}
templates:
  ship:
    aboard: {drone: 1}
    vars: {passengers: 7}
    parts: {wire: radio}
    rules: [{on: start, do: "count(seats, passengers)"}, {on: wire.board, do: count(heard)}]
  drone:
    parts: {wire: radio}
    rules: [{on: start, if: carrier != parent, do: wire.send(board())}]
platforms: [{template: ship}, {template: drone, name: carrier}]
`).Run()
	r.Expect("seats", 7, 0)
	r.Expect("heard", 2, 0)
}

func TestMistakesWithPassengersAreNamed(t *testing.T) {
	scenario := func(ship, drone string) *platformtest.Case {
		return aboardCase(t, "end: 1 s\ntemplates: {ship: {%s}, drone: {%s}}\nplatforms: [{template: ship}]", ship, drone)
	}
	scenario("aboard: {dorne: 1}", "").Refused(`did you mean "drone"`)
	scenario("aboard: {drone: 3}, room: {drone: 2}", "").Refused("starts with 3 aboard")
	scenario("aboard: {drone: 1.5}", "").Refused("not a whole number")
	scenario("aboard: {drone: 1}, carries: {drone: 1}", "").Refused("also has drone under carries")
	scenario("carries: {drone: 1}", "rules: [{on: start, do: board(parent)}]").Refused("needs the key aboard or room")
	scenario(`aboard: {drone: 1}, rules: [{on: start, do: "launch(drone, fuel=1)"}]`, "").Refused(`no variable "fuel"`)
	scenario("aboard: {ship: 1}", "").Refused("every ship would start with another ship aboard")
	scenario("aboard: {drone: 1}", "extends: ship").Refused("every drone would start with another drone aboard")
	scenario("aboard: {drone: 1}", "aboard: {ship: 1}").Refused("every drone would start with another drone aboard")
	scenario("aboard: {drone: 1}", "extends: ship, aboard: {drone: 0}").Run()
	scenario("aboard: {drone: 1}", "room: {ship: 1}").Run()
	const steered = "end: 1 s\nspace: {kind: earth}\ntemplates: {ship: {room: {drone: 1}}, drone: {%s}}\nplatforms: [{template: ship}, {template: drone, %s}]"
	aboardCase(t, steered, "parts: {o: orbiter}", "walker: {satellites: 1, planes: 1, altitude: 500 km, inclination: 50 deg}").Refused("cannot be carried")
	platformtest.New(t, platforms.Model(), fmt.Sprintf(steered, "", "tracks: t.csv"), "t.csv", "id,time,lat,lon\na,0,1,1\n").Refused("cannot be carried")
	for want, action := range map[string]string{
		"with Tanker, whose template tanker does not": "move.dock(Tanker)",
		"the position is unknown":                     "move.go(log.nearest.position)",
	} {
		_, err := aboardCase(t, `
end: 1 s
templates:
  ship: {aboard: {drone: 1}, rules: [{on: start, do: launch(drone)}]}
  tanker: {}
  drone:
    parts: {move: {is: mover, speed: 1 m/s}, eye: {is: sensor, range: 1 km, every: 1 s}, log: {is: kalman, max_speed: 1 m/s}}
    rules: [{on: launched, do: %s}]
platforms: [{template: ship}, {template: tanker, name: Tanker}]
`, action).Try(node.Options{})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestAMoverWithLimitsDoesNotBrakeAboard(t *testing.T) {
	r := aboardCase(t, `
end: 10 min
templates:
  ship: {aboard: {jet: 1}, parts: {move: {is: mover, speed: 10 m/s}}, rules: [{on: start, do: "move.head(0 deg); launch(jet)"}]}
  jet:
    vars: {flown: 0 m}
    parts: {move: {is: mover, speed: 100 m/s, acceleration: 2 m/s2, bank: 45 deg}}
    rules:
      - {on: launched, do: move.head(90 deg)}
      - {at: 1 min, do: move.dock(parent)}
      - {on: boarded, do: flown = move.travelled}
      - {at: 9 min, if: aboard, do: "observe(rolled, move.travelled - flown); observe(gap, distance(carrier))"}
platforms: [{template: ship}]
`).Run()
	r.Expect("rolled.sum", 0, 0)
	r.Expect("gap.max", 0, 1e-6)
}

func TestADriverGoesOnFromWhereAFerryHasTakenIt(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 1 h
templates:
  ferry:
    room: {van: 1}
    parts: {move: {is: mover, speed: 10 m/s}}
    rules: [{on: recovered, do: "move.go(point(0 m, 9 km))"}, {on: move.arrived, do: launch(van)}]
  van:
    parts: {move: {is: driver, roads: block.geojson, speed: 20 m/s}}
    rules:
      - {on: start, do: "move.go(point(100 m, 0 m))"}
      - {on: move.arrived, once: true, do: board(Swan)}
      - {on: launched, do: "move.go(point(1 km, 9 km))"}
      - {at: 59 min, do: "observe(driven, move.travelled); observe(off, distance(point(1 km, 9 km)))"}
platforms: [{template: ferry, name: Swan, at: [100 m, 0 m]}, {template: van}]
`, "block.geojson", block).Run(3)
	r.Expect("driven.sum", 1100, 1e-3)
	r.Expect("off.sum", 0, 1e-3)
}

func TestTheHeightAboveADeckClosesAtABoundedSpeed(t *testing.T) {
	for _, c := range [][3]string{{"", "z", "[600 m, 0 m, 3 km]"}, {"space: {kind: earth}", "alt", "{lat: 0.005 deg, lon: 0 deg, alt: 3 km}"},
		{"space: {kind: earth}", "alt", "{lat: 0 deg, lon: 0 deg, alt: 3 km}"}} {
		for _, speed := range []string{"0 m/s", "8 m/s"} {
			r := aboardCase(t, `%s
end: 90 s
templates:
  ship:
    room: {helo: 1}
    parts: {move: {is: mover, speed: %s}}
    rules: [{on: start, do: move.head(90 deg)}, {on: recovered, after: 1 s, do: launch(helo)}]
  helo:
    vars: {since: 0 s}
    parts: {move: {is: mover, speed: 60 m/s, altitude: 3 km, climb: 5 m/s}}
    rules:
      - {on: start, do: move.dock(Ship)}
      - {on: boarded, do: since = now}
      - {on: boarded, after: 25 s, do: "observe(midway, position.%s)"}
      - {on: launched, do: "observe(took, now - since); observe(leaves, position.%[3]s + distance(Ship))"}
platforms: [{template: ship, name: Ship, at: "point(0, 0)"}, {template: helo, at: %s}]
`, c[0], speed, c[1], c[2]).Run(2)
			r.Expect("midway.sum", 1510, 15)
			r.Expect("took.sum", 50.5, 0.6)
			r.Expect("leaves.sum", 0, 1e-3)
		}
	}
}

func TestAPassengerAndItsCarrierNeitherJamNorDetectEachOther(t *testing.T) {
	r := aboardCase(t, `
end: 30 s
templates:
  warrior:
    parts:
      radar: {is: sensor, power: 1 MW, gain: 35 dBi, frequency: 3 GHz, pulse_width: 1 us, threshold: 13 dB, every: 1 s}
      jam: {is: jammer, power: 10 W, frequency: 3 GHz, bandwidth: 200 MHz}
    rules: [{on: radar.detected, if: it.template == jet, do: count(plots)}]
  ship: {extends: warrior, aboard: {helo: 1}, rules: [{at: 10.5 s, do: launch(helo)}]}
  helo:
    extends: warrior
    parts: {eye: {is: sensor, range: 1 km}}
    rules:
      - {at: 20.5 s, do: board(parent)}
      - {on: radar.detected, if: aboard and it.template == ship, do: count(own)}
      - {on: eye.found, do: "observe(found, now)"}
      - {on: eye.lost, do: "observe(lost, now)"}
  jet: {}
platforms: [{template: ship}, {template: jet, at: [5 km, 0 km]}]
`).Run(2)
	r.Expect("plots", 2*(10+9), 0)
	r.Expect("own", 0, 0)
	r.Expect("found.sum", 10.6, 1e-9)
	r.Expect("lost.sum", 20.7, 1e-9)
}
