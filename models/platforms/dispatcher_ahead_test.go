package platforms_test

import (
	"fmt"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// waitingCall has a call that waits at the origin from 10 s on. The van is 5 km to the west and
// 300 m to the north, and its battery goes from empty to full in 1000 s.
func waitingCall(t *testing.T, lookahead, cost, rating, rules string) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 3 d
lookahead: %s
messages: {call: {at: position, needs: number}}
areas: {zone: {centre: [0 m, 0 m], radius: 500 m}}
tables: {penalty: {rows: {0 m: 1, 500 m: inf}}}
functions:
  near(d): |
    limit = 500 m
    return d <= limit
templates:
  centre:
    vars: {open: false}
    parts: {desk: {is: dispatcher, task: call, cost: %q}}
    rules:
      - {at: 10 s, do: "desk.add(call(point(0 m, 0 m), 0.9))"}
      - {at: 700 s, do: open = true}
      - {on: desk.assigned, do: "observe(sent, now)"}
  van:
    vars: {skill: 0}
    parts:
      crew: {is: responder, task: call, rating: %q}
      move: {is: mover, speed: 10 m/s}
      battery: {is: store, capacity: 1000 J, level: 0 J, drain: -1 W}
    rules: [%s]
platforms: [{template: centre, at: [9 km, 0 m]}, {template: van, at: [-5 km, 300 m]}]
`, lookahead, cost, rating, rules))
}

func TestAWaitingTaskIsAssignedAsSoonAsAResponderCanTakeIt(t *testing.T) {
	const rated = "it.distance if it.rating >= it.task.needs else inf"
	const inRange = "it.distance if it.distance <= 500 m else inf"
	const passes = `{on: start, do: "move.go(point(50 km, 300 m))"}`
	const never = -1
	for _, c := range []struct {
		cost, rating, rules string
		want                float64
	}{
		{rated, "battery.share", "", 900},
		{rated, "battery.share", "{at: 500 s, do: battery.set_drain(-4 W)}", 600},
		{rated, "battery.share", "{at: 500 s, do: battery.add(100 J)}", 800},
		{rated, "battery.share", "{at: 500 s, do: battery.set_drain(1 W)}", never},
		{rated, "battery.share / 2", "", never},
		{rated, "battery.share if skill > 0 else 0", "{at: 500 s, do: skill = 1}", 900},
		{rated, "1 if battery.share > 0.5 else 0", "", 500},
		{rated, "skill", "{at: 500 s, do: skill = 1}", 500},
		{"0 if it.rating == 1 else inf", "battery.share", "", 1000},
		{inRange, "0", passes, 460},
		{inRange, "0", "{on: start, do: move.head(90 deg)}", 460},
		{inRange, "0", `{on: start, do: "move.go(point(-1 km, 300 m))"}`, never},
		{"0 if it.distance <= 300.006666593 m else inf", "0", passes, 499.8},
		{"0 if it.distance < 299 m else inf", "0", passes, never},
		{"penalty(it.distance)", "0", passes, 460},
		{"0 if near(it.distance) else inf", "0", passes, 460},
		{"0 if inside(zone, it.position) else inf", "0", passes, 460},
		{"0 if it.distance <= 500 m and it.rating >= 0.53 else inf", "battery.share", passes, 530},
		{"0 if it.distance <= 500 m and it.rating >= 0.55 else inf", "battery.share", passes, never},
		{"0 if it.rating * 500 m / 0.46 >= it.distance else inf", "battery.share", passes, 460},
		{"0 if it.idle >= 1 d else inf", "0", "", 86400},
		{"0 if time_of_day >= it.task.needs * 10 h and now > 1 d else inf", "0", "", 33 * 3600},
		{"it.distance if open else inf", "0", "", 700},
		{"0 if distance(it.position) < 1 km else inf", "0", passes, 1304.606},
		{"uniform(0, 1) if open else inf", "0", "", 700},
	} {
		for _, layout := range []struct {
			lookahead string
			late      float64
			regions   []int
		}{{"0", 1e-3, nil}, {"100 ms", 0.201, []int{2, 3}}} {
			t.Run(c.cost+" "+c.rating+" "+c.rules, func(t *testing.T) {
				r := waitingCall(t, layout.lookahead, c.cost, c.rating, c.rules).Run(layout.regions...)
				if c.want == never {
					r.Expect("sent.count", 0, 0)
					return
				}
				r.Expect("sent.max", c.want, layout.late)
			})
		}
	}
}

func TestARatingThatChangesUnsteadilyIsRefused(t *testing.T) {
	waitingCall(t, "0", "it.rating", "sqrt(battery.share)", "").Refused("rating cannot follow battery.share")
}

func TestADispatcherKeepsARatingThatChangesBackWithinAnEvent(t *testing.T) {
	r := waitingCall(t, "0", "0 if it.rating >= 1 and open else inf", "skill",
		`{at: 50 s, do: "crew.switch_off(); skill = 1; crew.switch_on(); skill = 0"}`).Run()
	r.Expect("sent.count", 0, 0)
}

// A rule that touches the dispatcher every 10 ms makes it review its tasks, as a plain loop would.
func TestCruisingVansAreSentWhenPollingWouldSendThem(t *testing.T) {
	run := func(poll string) *platformtest.Result {
		return platformtest.New(t, platforms.Model(), `
end: 10 min
lookahead: 0
messages: {call: {at: position}}
areas: {town: {centre: [0 m, 0 m], radius: 1 km}}
templates:
  centre:
    vars: {reach: 100 m}
    parts: {desk: {is: dispatcher, task: call, cost: it.distance if it.distance < reach else inf}}
    rules:
      - {every: 20 s, do: "desk.add(call(anywhere(town)), patience=3 min)"}
      - {every: 70 s, do: reach = 250 m - reach}
      - {on: desk.assigned, do: "observe(waited, it.elapsed)"}
      - {every: 10 ms, if: `+poll+`, do: "desk.switch_off(); desk.switch_on()"}
  van:
    parts: {crew: {is: responder, task: call}, move: {is: mover, speed: 20 m/s}}
    rules:
      - {on: start, do: move.wander(town)}
      - {on: crew.assigned, after: 5 s, do: crew.finish()}
platforms: [{template: centre}, {template: van, count: 4, in: town}]`).Run()
	}
	polled := run("true")
	if polled.Number("waited.count") < 10 {
		t.Fatalf("only %v calls were served", polled.Number("waited.count"))
	}
	exact := run("false")
	exact.Expect("waited.count", polled.Number("waited.count"), 0)
	exact.Expect("waited.mean", polled.Number("waited.mean"), 0.01)
}
