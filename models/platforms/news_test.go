package platforms_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestAProcessWaitsForTheShelfOfAnotherPlatform(t *testing.T) {
	for _, lookahead := range []string{"0", "1 s"} {
		// The supplier starts first, when the shop has posted nothing.
		r := caseOf(t, `
end: 10 h
lookahead: %s
templates:
  supplier:
    parts: {hand: {is: porter, for: shelf}}
    process: |
      while true:
        wait(corner.shelf.level < 5)
        observe(low, now); wait(25 min); wait(hand.put(amount=20))
  shop:
    parts: {shelf: {is: buffer, level: 20}, hand: {is: porter, for: shelf}}
    rules: [{every: 10 min, do: hand.get()}]
platforms: [{template: supplier}, {template: shop, name: corner}]
`, lookahead).Run()
		r.Expect("low.count", 3, 0)
		r.Expect("low.min", 160*60, 2)
	}
}

func TestACostFollowsOtherPlatforms(t *testing.T) {
	for _, test := range []string{
		"general.beds.free > 0",
		"it.task.to.beds.free > 0",
		"probe.shortest().beds.free > 0",
		"probe.shortest() == general",
		`general.status == \"open\"`,
		`it.task.to.status == \"open\"`,
		"not exists(first)",
		"distance(guide, it.position) > 0.001 m",
	} {
		for _, lookahead := range []string{"0", "1 ms"} {
			t.Run(test+" "+lookahead, func(t *testing.T) {
				caseOf(t, `
end: 10 h
lookahead: %s
messages: {transfer: {to: platform}}
templates:
  hospital:
    parts: {beds: resource}
    rules: [{on: beds.released, do: status = "open"}]
  patient:
    parts: {bed: {is: ticket, for: beds}}
    process: wait(bed.request(at=general if self == first else other, hold=1 h if self == first else inf)); remove()
  centre:
    parts:
      probe: {is: ticket, for: beds}
      desk: {is: dispatcher, task: transfer, cost: "0 if %s else inf"}
    rules: [{at: 1 min, do: desk.add(transfer(general))}]
  van:
    parts: {crew: {is: responder, task: transfer}}
    rules: [{on: crew.assigned, do: "observe(left, now)"}]
  guide:
    parts: {move: {is: mover, speed: 1 m/s}}
    rules: [{at: 1 h, do: move.head(0 deg)}]
platforms:
  - {template: hospital, name: other}
  - {template: hospital, name: general}
  - {template: patient, name: first}
  - {template: patient}
  - {template: centre}
  - {template: van}
  - {template: guide, name: guide, at: {x: 0 m, y: 0 m}}
`, lookahead, test).Run().Expect("left.max", 3600, 0.01)
			})
		}
	}
}

func TestAPlaceThatIsGrantedAgainAtOnceWakesNobody(t *testing.T) {
	caseOf(t, `
end: 10 h
templates:
  watcher: {process: "wait(1 min); wait(general.beds.free > 0); observe(woken, now)"}
  hospital: {parts: {beds: resource}}
  patient:
    parts: {bed: {is: ticket, for: beds}}
    process: wait(bed.request(hold=1 h, priority=1))
platforms: [{template: watcher}, {template: hospital, name: general}, {template: patient, count: 3}]
`).Run().Expect("woken.max", 3*3600, 0)
}

func TestReadersTakeTheirTurnsInTheOrderOfTheirBirth(t *testing.T) {
	r := caseOf(t, `
end: 10 h
templates:
  hospital:
    parts: {beds: resource}
    rules: [{at: 1 min, do: "for i in range(6): spawn(patient, n=i)"}]
  patient:
    vars: {n: 0}
    parts: {bed: {is: ticket, for: beds}}
    process: wait(parent.beds.free > 0); observe(late, now - 1 min - n * 1 h); wait(bed.request(hold=1 h)); remove()
platforms: [{template: hospital}]
`).Run()
	r.Expect("late.count", 6, 0)
	r.Expect("late.min", 0, 0)
	r.Expect("late.max", 0, 0)
}

// Levels change only at whole minutes, so a look in the middle of each minute sees every change.
func TestConditionsAndSettingsOnPostingsAgreeWithPolling(t *testing.T) {
	for seed := range tier.Pick(24, 400) {
		r := rand.New(rand.NewPCG(uint64(seed), 3))
		value := []string{"north.shelf.level", "shop.shelf.level", "north.shelf.level + south.shelf.level - 5",
			"shop.tills.waiting * 3"}[r.IntN(4)]
		condition := fmt.Sprint(value, []string{" < ", " >= ", " == "}[r.IntN(3)], 3+r.IntN(2)*3)
		lookahead := []string{"0", "1 ms", "5 s"}[seed%3]
		text := fmt.Sprintf(`
seed: %d
end: 5 h
lookahead: %s
templates:
  reader:
    vars: {shop: nobody, was: false, waited: false}
    parts: {meter: {is: store, capacity: 1e6, level: 0, drain: "-1 / (1 min) if %[3]s else 0 / (1 s)"}}
    rules:
      - {when: "%[3]s", do: "observe(fired, now // (1 min))"}
      - at: 30 s
        every: 1 min
        do: |
          holds = %[3]s
          if holds and not was: observe(polled, now // (1 min))
          if holds: count(minutes)
          was = holds
      - {at: 299.99 min, do: "observe(metered, meter.level)"}
    process: |
      while true:
        wait(%[3]s); observe(woken, now // (1 min))
        wait(not (%[3]s))
  store:
    parts: {shelf: {is: buffer, level: 5, capacity: 9}, tills: resource, hand: {is: porter, for: shelf}}
    rules:
      - every: 1 min
        do: |
          if uniform(0, 1) < 0.5: hand.put(patience=1 s)
          else: hand.get(patience=1 s)
          if uniform(0, 1) < 0.4: spawn(customer)
      - {on: start, do: "spawn(reader, shop=self)"}
      - {on: hand.refused, do: count(refusals)}
  customer:
    parts: {till: {is: ticket, for: tills}}
    process: wait(till.request(at=parent, hold=2 min)); remove()
platforms:
  - {template: reader, vars: {shop: south}, at: {x: 500 km, y: 0 m}}
  - {template: store, name: north, at: {x: 0 m, y: 900 km}}
  - {template: store, name: south, at: {x: 0 m, y: -900 km}}
`, seed, lookahead, condition)
		var regions []int
		if lookahead != "0" {
			regions = []int{3}
		}
		run := caseOf(t, "%s", text).Run(regions...)
		for _, name := range []string{"fired", "woken"} {
			run.Expect(name+".count", run.Number("polled.count"), 0)
			run.Expect(name+".sum", run.Number("polled.sum"), 0)
		}
		run.Expect("metered.sum", run.Number("minutes"), 1)
		if t.Failed() {
			t.Fatal(text)
		}
	}
}

func TestNoConditionIsTestedBeforeItsPlatformHasStarted(t *testing.T) {
	r := caseOf(t, `
end: 1 min
lookahead: 0
templates:
  ship:
    parts: {move: {is: mover, speed: 10 m/s}}
    rules: [{on: start, do: move.head(90 deg)}]
  post:
    vars: {foe: boss, limit: 100 m}
    rules: [{when: foe.position.x > limit, do: "observe(left, now)"}]
platforms: [{template: ship, name: boss}, {template: post}]
`).Run()
	r.Expect("left.count", 1, 0)
	r.Expect("left.min", 10, 1e-6)
}
