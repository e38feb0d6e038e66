package platforms_test

import (
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/sim"
)

func TestAScenarioWithQueuesHasLookaheadZeroUnlessItStatesAnother(t *testing.T) {
	for text, want := range map[string]sim.Duration{
		"{}":                     100 * sim.Millisecond,
		"{parts: {x: resource}}": 0,
		"{parts: {x: buffer}}":   0,
		"{parts: {x: resource, link: {is: radio, delay: 1 ms}}}":                   0,
		"{parts: {x: {is: dispatcher, task: job}, y: {is: responder, task: job}}}": 0,
		"{parts: {x: resource}}\nlookahead: 2 s":                                   2 * sim.Second,
	} {
		c := caseOf(t, "end: 1 s\nmessages: {job: {}}\nplatforms: [{template: a}]\ntemplates:\n  a: %s", text)
		if got := c.Load().Program.Limits.Lookahead; got != want {
			t.Errorf("%s: got the lookahead %v, want %v", text, got, want)
		}
	}
}

func TestAServiceTakesNoLongerThanItsUserNeeds(t *testing.T) {
	r := caseOf(t, `
end: 100.5 s
templates:
  web: {parts: {cpu: resource}, rules: [{every: 1 s, do: spawn(call)}]}
  call:
    parts: {turn: {is: ticket, for: cpu}}
    process: |
      came = now
      wait(turn.request()); wait(250 ms); turn.release()
      observe(stay, now - came); remove()
platforms: [{template: web}]
`).Run()
	r.Expect("stay.max", 0.25, 1e-9)
	r.Expect("web.cpu.busy.mean", 25/100.5, 1e-9)
}

// Such a run is computed again, unless its journal has rolled over.
func TestARunOfAnEarlierReleaseCanGoOnWithoutItsLookahead(t *testing.T) {
	const text = `
end: 101 s
templates:
  web: {parts: {cpu: resource}, rules: [{every: 1 s, do: spawn(%s)}]}
  call:
    parts: {turn: {is: ticket, for: cpu}}
    process: |
      wait(turn.request()); wait(250 ms); turn.release(); remove()
  idle: {}
platforms: [{template: web}, {template: call, count: 0}, {template: idle, count: 0}]
`
	// Like those releases, a scenario that spawns no calls has no states to order their requests.
	stored := schema.Of(caseOf(t, text+"lookahead: 100 ms", "idle").Load().Program)
	p := caseOf(t, text, "call").Load().Program
	if _, err := schema.Compare(stored, schema.Of(p)); err == nil {
		t.Error("a run of this release may change its lookahead")
	}
	p.Rules = ruleset.Spared
	if _, err := schema.Compare(stored, schema.Of(p)); err != nil {
		t.Error(err)
	}
}

func TestAnEffectorBesideQueuesNeedsNoLookahead(t *testing.T) {
	const text = `
end: 1 min
templates:
  crane:
    parts: {berths: resource, hook: {is: effector, reach: 1 km, every: 9 s, targets: crate, removes: true}}
  crate: {rules: [{on: removed, do: count(lifted)}]}
platforms: [{template: crane}, {template: crate}]
`
	caseOf(t, text).Run().Expect("lifted", 1, 0)
	caseOf(t, text+"lookahead: 1 ms").Run(2).Expect("lifted", 1, 0)
}

func TestARadioWithoutADelayIsNoSlowerThanTheLookahead(t *testing.T) {
	for top, want := range map[string]float64{
		"": 0.1, "lookahead: 0": 0, "lookahead: 1 ms": 0.001, "lookahead: 1 s": 0.1,
	} {
		for _, radio := range []string{"radio", "{is: radio, range: 1 km, relay: true}"} {
			caseOf(t, `
end: 1 min
%s
messages: {hello: {}}
templates:
  boat:
    parts: {link: %s}
    rules: [{at: 9 s, do: link.send(hello())}, {on: link.hello, do: "observe(delay, now - 9 s)"}]
platforms: [{template: boat, count: 2}]
`, top, radio).Run().Expect("delay.max", want, 1e-9)
		}
	}
}

func TestShortJobsGetTheResponseTimeOfMM1OrAWarning(t *testing.T) {
	tier.Full(t)
	for lookahead, want := range map[string]string{
		"0": "", "50 us": "", "150 us": "shorten the key lookahead", "100 ms": "shorten the key lookahead",
	} {
		r := caseOf(t, `
end: 10 min
lookahead: %s
templates:
  server: {parts: {cpu: resource}, rules: [{rate: 25/s, do: spawn(job)}]}
  job:
    vars: {came: now}
    parts: {turn: {is: ticket, for: cpu}}
    rules:
      - {on: start, do: turn.request(hold=exponential(20 ms))}
      - {on: turn.released, do: "observe(stay, now - came); remove()"}
platforms: [{template: server}]
`, lookahead).Run()
		expectWarningOn(t, r.Final.Warnings(), "server.cpu:", want)
		if want == "" {
			r.Expect("stay.mean", 0.04, 0.003)
		}
	}
}

func TestWithoutALookaheadSimultaneousCustomersSeeEachOther(t *testing.T) {
	caseOf(t, `
end: 1 h
lookahead: 0
templates:
  bus: {rules: [{every: 10 min, do: spawn(customer); spawn(customer); spawn(customer)}]}
  shop: {parts: {tills: resource}}
  customer:
    parts: {till: {is: ticket, for: tills}}
    rules: [{on: start, do: "till.request(at=till.shortest(), hold=1 min)"}]
platforms: [{template: bus}, {template: shop, count: 3}]
`).Run().Expect("shop.tills.wait.max", 0, 0)
}

func TestWithoutALookaheadAGaugeKeepsTheLevelThatWasSetLast(t *testing.T) {
	caseOf(t, `
end: 1 h
lookahead: 0
templates:
  shop: {parts: {lathe: resource}}
  worker:
    parts: {turn: {is: ticket, for: lathe}}
    rules:
      - {on: start, do: turn.request()}
      - {on: turn.granted, do: "gauge(active, 1)"}
      - {on: turn.granted, after: 1 min, do: "gauge(active, 0); turn.release(); turn.request()"}
platforms: [{template: worker}, {template: shop}]
`).Run().Expect("active.mean", 1, 0)
}

func TestWithoutALookaheadPlatformsHearAndSeeThoseThatStartAfterThem(t *testing.T) {
	r := caseOf(t, `
end: 1 h
lookahead: 0
messages: {hello: {}}
templates:
  boat:
    parts: {vhf: {is: radio, range: 9 km, delay: 1 s}, eye: {is: sensor, range: 1 km}, move: {is: mover, speed: 1 m/s}}
    rules:
      - {on: start, do: vhf.send(hello()); move.go(west.position if self == east else east.position)}
      - {on: vhf.hello, do: "observe(heard, now)"}
      - {on: eye.found, do: "observe(found, now)"}
platforms: [{template: boat, name: west}, {template: boat, name: east, at: [3 km, 0 km]}]
`).Run()
	r.Expect("heard.sum", 2, 0)
	r.Expect("found.sum", 2000, 1e-6)
}

func TestWithoutALookaheadTheSamePatientsTakeFewerEvents(t *testing.T) {
	without := example(t, "emergency", "end=14 d").Run()
	with := example(t, "emergency", "end=14 d", "lookahead=1 ns").Run(2)
	for _, name := range []string{"stay.mean", "left_unseen", "department.nurses.wait.mean"} {
		without.Expect(name, with.Number(name), 1e-6)
	}
	if 3*without.Final.Events > 2*with.Final.Events {
		t.Errorf("got %d events, and %d with a lookahead", without.Final.Events, with.Final.Events)
	}
}

// A platform that is removed raises released only if it knows of its grant.
func TestWithoutALookaheadAPlatformThatCanWakeKnowsOfItsGrant(t *testing.T) {
	for _, rule := range []string{
		"{at: 1 s, do: remove()}",
		"{on: start, after: 1 s, do: remove()}",
		"{on: bed.granted, do: remove()}",
		"{on: start, do: cot.request(hold=1 s)}, {on: cot.released, do: remove()}",
	} {
		caseOf(t, `
end: 1 min
lookahead: 0
templates:
  ward: {parts: {beds: {is: resource, capacity: 2}}}
  guest:
    parts: {bed: {is: ticket, for: beds}, cot: {is: ticket, for: beds}}
    rules: [{on: start, do: bed.request(hold=1 h)}, {on: bed.released, do: count(left)}, %s]
platforms: [{template: ward}, {template: guest}]
`, rule).Run().Expect("left", 1, 0)
	}
}
