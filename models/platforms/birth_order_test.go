package platforms_test

import (
	"fmt"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// births spawns jobs that are numbered in the order of their birth. They are served from 10 min on,
// and each notes in disorder how far that is from its turn.
const births = `
end: 1 h
lookahead: 0
messages: {call: {number: number}}
templates:
  shop:
    parts: {place: %s}
    process: |
      for i in range(%d): spawn(job, number=i)%s
      %s
  job:
    vars: {number: 0}
    parts: {x: %s}
    process: |
      %s
      remove()
platforms: [{template: shop}]
`

func TestSpawnedPlatformsThatTieAreServedInTheOrderOfTheirBirth(t *testing.T) {
	const (
		ticket    = "{is: ticket, for: place}"
		porter    = "{is: porter, for: place}"
		responder = "{is: responder, task: call}"
		closed    = "{is: resource, capacity: 0}"
		opens     = "wait(now >= 10 min); place.resize(1)"
		served    = "observe(disorder, abs(now - 10 min - number * 1 s))"
		holds     = "wait(x.request()); " + served + "; wait(1 s)"
		dispatch  = "wait(now >= 10 min)\n      while true: place.add(call(number=0)); wait(1 s)"
	)
	for _, c := range []struct{ name, place, shop, part, job string }{
		{"at the start", closed, opens, ticket, holds},
		{"after timers", "resource", "pass", ticket, "wait(10 min - now); " + holds},
		{"after a condition", "resource", "pass", ticket, "wait(now >= 10 min); " + holds},
		{"with a priority", "resource", "pass", ticket,
			"wait(10 min - now); wait(x.request(priority=1)); " + served + "; wait(1 s)"},
		{"after a cancelled timer", "resource", "pass", ticket, "wait(now >= 10 min, 10 min - now); " + holds},
		{"at a buffer", "buffer, y: " + porter, "wait(now >= 10 min)\n      while true: wait(y.put()); wait(1 s)",
			porter, "wait(5 min - now); wait(x.get()); " + served},
		{"as responders", "{is: dispatcher, task: call}", dispatch, responder,
			"x.switch_off(); wait(5 min - now); x.switch_on(); wait(x.assigned); " + served + "; wait(1 h)"},
	} {
		// 300 are beyond the sizes from which queues keep an index.
		for _, jobs := range []int{10, 300} {
			for _, pause := range []string{"", "; wait(1 ms)"} {
				t.Run(fmt.Sprint(c.name, " ", jobs, pause), func(t *testing.T) {
					r := caseOf(t, births, c.place, jobs, pause, c.shop, c.part, c.job).Run()
					r.Expect("disorder.max", 0, 0)
					r.Expect("disorder.count", float64(jobs), 0)
				})
			}
		}
	}
}

const shortestJobFirst = `
end: 100 h
lookahead: 0
templates:
  shop:
    parts: {press: resource}
    process: |
      for i in range(%d): spawn(job, work=(i + 1) * 10 min)
  job:
    vars: {work: 0 min}
    parts: {turn: {is: ticket, for: press}}
    process: |
      observe(draws, work / 1 min * floor(uniform(0, 1000))); wait(%s)
      wait(turn.request(hold=work))
      observe(flow, now / 1 min); remove()
platforms: [{template: shop}]
`

func TestTheOrderOfBirthLetsTheShortestJobGoFirst(t *testing.T) {
	caseOf(t, shortestJobFirst, 10, "0 s").Run().Expect("flow.mean", 220, 0)
}

// So many events tie that time slices end within their instant.
func TestTheOrderOfBirthHoldsInALongInstant(t *testing.T) {
	const jobs = 30_000
	r := caseOf(t, births, "resource", jobs, "", "pass", "{is: ticket, for: place}",
		"wait(10 min); wait(x.request()); observe(disorder, abs(now - 10 min - number * 1 ms)); wait(1 ms)").Run()
	r.Expect("disorder.max", 0, 1e-9)
	r.Expect("disorder.count", jobs, 0)
}

// The callers have two parents, and are gone when their messages arrive.
func TestMessagesOfSpawnedPlatformsArriveInTheOrderOfTheirBirth(t *testing.T) {
	r := caseOf(t, `
end: 1 min
lookahead: 0
space: {kind: plane, max: [1 km, 1 km]}
messages: {call: {number: number}}
templates:
  desk:
    vars: {heard: 0}
    parts: {phone: {is: radio, range: 2 km, delay: 0 s}}
    rules: [{on: phone.call, do: "observe(disorder, abs(it.number - heard)); heard += 1"}]
  street:
    vars: {first: 0}
    process: "for i in range(10): spawn(caller, number=first + i)"
  caller:
    vars: {number: 0}
    parts: {phone: {is: radio, range: 2 km, delay: 0 s}}
    process: "wait(1 s); phone.send(call(number=number)); remove()"
platforms: [{template: desk}, {template: street}, {template: street, vars: {first: 10}}]
`).Run()
	r.Expect("disorder.max", 0, 0)
	r.Expect("disorder.count", 20, 0)
}

func TestTheOrderOfBirthSurvivesAResumeAndAFork(t *testing.T) {
	c := caseOf(t, shortestJobFirst, 10, "1 h")
	image := watchedUntil(t, c.Load().Program, sim.Time(30*sim.Minute))
	want := answerIn(t, c.Load().Program, node.Options{})
	if got := answerIn(t, c.Load().Program, node.Options{Restore: image.Restore()}); got.summary != want.summary {
		t.Errorf("a resume ends with %s, want %s", got.summary, want.summary)
	}
	fork, err := c.Try(node.Options{Restore: image.Fork()})
	if err != nil {
		t.Fatal(err)
	}
	fork.Expect("flow.mean", 60+220, 0)
}
