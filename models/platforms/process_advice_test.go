package platforms_test

import (
	"bytes"
	"testing"
)

// This file runs the forms that the manual recommends in place of a script that looks right, runs
// without a warning, and does something else than its author means.

// recommended returns a form, after checking that a page of the manual shows it.
func recommended(t *testing.T, page, form string) string {
	t.Helper()
	if !bytes.Contains(readFile(t, "../../docs/"+page), []byte(form)) {
		t.Errorf("%s does not show %s", page, form)
	}
	return form
}

// The machine is down from 60 to 90 min, and a job of 10 min arrives at 70 or at 55 min.
func TestAJobWaitsForARepairThatBeganBeforeOrDuringIt(t *testing.T) {
	work := recommended(t, "reference/processes.md", "while not wait(left, wear.down):")
	repair := recommended(t, "reference/processes.md", "wait(not wear.down); began = now")
	for arrives, ends := range map[int]float64{70: 100, 55: 95} {
		caseOf(t, `
end: 2 h
templates:
  machine:
    parts: {wear: {is: failure, after: 1 h, repair: 30 min}}
    process: |
      wait(%d min)
      left = 10 min; began = now
      %s
        left -= now - began
        %s
      observe(made, now)
platforms: [{template: machine}]
`, arrives, work, repair).Run().Expect("made.max", ends*60, 0)
	}
}

func TestALookoutSeesATargetThatWasFoundBeforeItsWait(t *testing.T) {
	caseOf(t, `
end: 1 h
templates:
  patrol:
    vars: {target: nobody}
    parts: {eye: {is: sensor, range: 5 km, sees: [boat]}}
    process: |
      wait(10 min)
      %s
      if target == dinghy: observe(seen, now)
  boat: {}
platforms: [{template: patrol}, {template: boat, name: dinghy, at: [1 km, 0 km]}]
`, recommended(t, "guides/queues.md", "if wait(eye.count > 0, 30 min): target = eye.nearest.id"),
	).Run().Expect("seen.max", 10*60, 0)
}

func TestAServiceTimeCanBeComputedWhenTheServiceBegins(t *testing.T) {
	caseOf(t, `
end: 2 h
lookahead: 0
tables: {service: {rows: {0 h: 10 min, 30 min: 2 min}}}
templates:
  shop: {parts: {till: resource}}
  customer:
    parts: {turn: {is: ticket, for: till}}
    process: %s; observe(done, now)
platforms: [{template: shop}, {template: customer, count: 10}]
`, recommended(t, "guides/queues.md", "wait(turn.request()); wait(service(now)); turn.release()"),
	).Run().Expect("done.max", (3*10+7*2)*60, 0)
}

func TestACountedSignalWakesEveryListenerEachTime(t *testing.T) {
	caseOf(t, `
end: 100 min
templates:
  school:
    vars: {rings: 0}
    process:
      - "while true: %[1]s; count(heard)"
      - "while true: wait(45 min); %[2]s"
      - "while true: %[1]s; count(heard)"
platforms: [{template: school}]
`, recommended(t, "guides/queues.md", "seen = rings; wait(rings > seen)"),
		recommended(t, "guides/queues.md", "rings += 1"),
	).Run().Expect("heard", 2*2, 0)
}

func TestARadioWithoutDelayAddsNothingToAJoin(t *testing.T) {
	r := caseOf(t, `
end: 1 s
lookahead: 0
messages: {done: {}}
templates:
  query:
    parts: {link: radio}
    process: |
      for i in range(3): spawn(shard)
      for i in range(3): wait(link.done)
      observe(latency, now)
  shard:
    parts: {link: radio}
    process: wait(5 ms); link.send(done(), to=parent); remove()
platforms: [{template: query}]
`).Run()
	r.Expect("latency.max", 0.005, 0)
	expectWarningOn(t, r.Final.Warnings(), "", "")
}
