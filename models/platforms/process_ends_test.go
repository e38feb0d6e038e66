package platforms_test

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/node"
)

// tenderWith returns a scenario whose winch reaches north but not far, and takes 10 s.
func tenderWith(t *testing.T, lookahead, rules, script string) *platformtest.Case {
	return caseOf(t, `
end: 2 min
lookahead: %s
messages: {job: {takes: time}}
templates:
  buoy: {}
  fitter:
    parts: {crew: {is: responder, task: job}}
    process: "while true: wait(crew.busy); wait(crew.task.takes); crew.finish()"
  tender:
    parts:
      winch: {is: effector, reach: 1 km, takes: 10 s}
      dud: {is: effector, reach: 1 km, takes: 10 s, probability: 0}
      desk: {is: dispatcher, task: job}
    rules: [%s]
    process: |
      wait(1 s)
      %s
platforms:
  - {template: tender}
  - {template: fitter}
  - {template: buoy, name: north}
  - {template: buoy, name: far, at: [9 km, 0 km]}
`, lookahead, rules, strings.ReplaceAll(script, "\n", "\n      "))
}

func TestAWaitForAUseOrATaskEndsWithThatCall(t *testing.T) {
	const stamp = "; observe(x, now)"
	for _, c := range []timedScript{
		{"a use", "", "wait(winch.use(north))\nif it.target == north: observe(x, now)", 11},
		{"a miss", "", failsWith("dud.use(north)", "chance"), 11},
		{"a target out of reach", "", failsWith("winch.use(far)", "out_of_reach"), 1},
		{"no target", "", failsWith("winch.use(nobody)", "unfit"), 1},
		{"a stop", "{at: 5 s, do: winch.stop()}", failsWith("winch.use(north)", "stopped"), 5},
		{"a busy winch", "{at: 0.5 s, do: winch.use(north)}", failsWith("winch.use(north)", "busy"), 1},
		{"a rule that finds it busy", "{at: 5 s, do: winch.use(north)}", "wait(winch.use(north))" + stamp, 11},
		{"the miss of an earlier use", "", "winch.use(far); wait(winch.use(north))" + stamp, 11},
		{"its event", "", "winch.use(north); wait(20 s); wait(winch.done)" + stamp, 21},
		{"its event after a miss", "", "dud.use(north)\n" + failsWith("dud.done", "chance"), 11},
		{"a miss by its name", "", "dud.use(north); wait(20 s)\nif wait(dud.missed, dud.done): observe(x, now)", 21},
		{"the use of a rule", "{at: 2 s, do: winch.use(north)}", "wait(20 s); wait(winch.done)" + stamp, 21},
		{"a task", "{on: start, do: desk.add(job(5 s))}", "wait(desk.add(job(3 s)))" + stamp, 8},
		{"a refused task", "{on: start, do: desk.add(job(5 s))}", failsWith("desk.add(job(3 s), patience=2 s)", "patience"), 3},
		{"an earlier task", "", "wait(desk.add(job(5 s)), 1 s); wait(desk.add(job(3 s)))" + stamp, 9},
	} {
		for _, lookahead := range []string{"0", "1 ms"} {
			t.Run(c.name+", lookahead "+lookahead, func(t *testing.T) {
				r := tenderWith(t, lookahead, c.rules, c.script).Run()
				r.Expect("x.count", 1, 0)
				r.Expect("x.mean", c.want, 0.01)
			})
		}
	}
	_, err := tenderWith(t, "1 ms", "", "dud.use(north); wait(dud.done)").Try(node.Options{})
	expectFailure(t, err, `write "if not wait(dud.done):"`)
}

func expectFailure(t *testing.T, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
		t.Errorf("expected the failure %q, got %v", want, err)
	}
}

func TestAProcessWaitsForAnAggregateToSplitAndToMerge(t *testing.T) {
	r := caseOf(t, `
end: 1 min
lookahead: 1 s
templates:
  soldier: {}
  squad:
    strength: 3
    parts: {unit: {is: aggregate, members: soldier}}
    process: |
      wait(unit.merge()); wait(unit.split())
      if not wait(unit.split()): count(declined)
      wait(10 s); wait(unit.merge())
      if unit.whole and now > 10 s: count(whole)
platforms: [{template: squad}]
`).Run()
	r.Expect("declined", 1, 0)
	r.Expect("whole", 1, 0)
}

func TestACommandWithoutAWaitEndsTheRunOnlyIfItIsSkipped(t *testing.T) {
	const busy, late = "{on: start, do: other.request(hold=3 s)}", "{at: 3 s, do: helper.put()}"
	const full = "{on: start, do: helper.put(amount=2)}"
	for _, c := range [][3]string{
		{busy, "turn.request(); wait(5 s); turn.release()", "till was not free for this request"},
		{busy, "turn.request(); wait(1 s); turn.release()", "write wait(turn.request(...))"},
		{busy, "turn.request(patience=1 s); wait(5 s)", "till was not free"},
		{busy + ", {on: turn.granted, do: count(served)}", "turn.request(); wait(5 s); turn.release()", "till was not free"},
		{"", "turn.request(); wait(5 s); turn.release()", ""},
		{busy, "turn.request()", ""},
		{busy, "turn.request(); wait(5 s); wait(turn.granted); turn.release()", ""},
		{busy, "turn.request(); wait(1 s)\nif turn.holds: count(served)\nturn.release()", ""},
		{busy + ", {on: turn.granted, do: n = 1}", "turn.request(); wait(n == 1); turn.release()", ""},
		{busy, "turn.request(hold=9 s); wait(1 s)", ""},
		{"", "turn.request(hold=9 s); remove()", "remove() has cut this command short"},
		{busy, "turn.request(hold=5 s); wait(5 s); remove()", "without turn.release()"},
		{"", "turn.request(hold=5 s); wait(5 s); remove()", ""},
		{"", "turn.request(hold=5 s); wait(1 s); turn.release(); remove()", ""},
		{late, "hand.get(); wait(5 s); count(made)", "stock had nothing for this get"},
		{"", "hand.get(); wait(5 s); count(made)", "stock had nothing for this get"},
		{full, "hand.get(); wait(5 s); count(made)", ""},
		{"", "while true: hand.get(patience=0 s); wait(5 s)", ""},
		{full, "hand.put(); wait(5 s)", ""},
		{"", "saw.work(5 s); count(made); remove()", "without saw.cancel()"},
		{"", "wait(17 s); saw.work(5 s); wait(5 s); remove()", "write wait(saw.work(...))"},
		{"", "saw.work(5 s); wait(5 s); remove()", ""},
		{"", "saw.work(5 s); wait(1 s); saw.cancel(); remove()", ""},
	} {
		t.Run(c[1], func(t *testing.T) {
			_, err := workerWith(t, c[0], "wait(1 ms)\n"+c[1]).Try(node.Options{})
			expectFailure(t, err, c[2])
		})
	}
}

func TestAnItemThatLeavesWithItsPlatformEndsTheRun(t *testing.T) {
	for _, lookahead := range []string{"0", "1 s"} {
		for capacity, want := range map[int]string{1: "without hand.cancel()", 2: ""} {
			_, err := caseOf(t, `
end: 1 min
lookahead: %s
templates:
  shelf: {parts: {stock: {is: buffer, capacity: %d}}}
  maker: {parts: {hand: {is: porter, for: stock}}, process: "wait(5 s); hand.put(); remove()"}
platforms: [{template: shelf}, {template: maker, count: 2}]
`, lookahead, capacity).Try(node.Options{})
			expectFailure(t, err, want)
		}
	}
}

func TestAWaitForAnAltitudeEndsWithThatClimb(t *testing.T) {
	const stamp = "; observe(x, now)"
	for _, c := range []timedScript{
		{"a climb", "", "wait(move.set_altitude(100 m))" + stamp, 50},
		{"none", "", "wait(1 s); wait(move.set_altitude(0 m))" + stamp, 1},
		{"its own earlier one", "", "wait(move.set_altitude(100 m), 10 s); wait(move.set_altitude(0 m))" + stamp, 20},
		{"a rule's", "{at: 9 s, do: move.set_altitude(5 m)}", failsWith("move.set_altitude(100 m)", "replaced"), 9},
		{"beside a move", "", "move.go(site); wait(move.set_altitude(100 m)); wait(move.arrived)" + stamp, 100},
		{"with a move", "", "if wait(move.set_altitude(100 m), move.go(site)): observe(x, now)", 50},
		{"no fuel", "{at: 9 s, do: tank.take(3 L)}", "move.go(site)\n" + failsWith("move.set_altitude(100 m)", "empty"), 9},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := patrolWith(t, generalMover+", climb: 2 m/s", c.rules, c.script).Run()
			r.Expect("x.count", 1, 0)
			r.Expect("x.mean", c.want, 0.1)
		})
	}
}
