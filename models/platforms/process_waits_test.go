package platforms_test

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
)

// timedScript is for workerWith. The script observes one time as x, which must be want seconds.
type timedScript struct {
	name, rules, script string
	want                float64
}

func expectTimes(t *testing.T, cases []timedScript) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			r := workerWith(t, c.rules, c.script).Run()
			r.Expect("x.count", 1, 0)
			r.Expect("x.mean", c.want, 1e-6)
		})
	}
}

func TestAPendingCommandIsWithdrawnWhenItsWaitEnds(t *testing.T) {
	const (
		taken = "other.request(hold=30 s); "
		// The till is free at 30 s, unless the withdrawn request gets it.
		again = "; wait(other.released); wait(other.request(hold=1 s)); observe(x, now)"
		late  = "{at: 25 s, do: helper.put()}"
		kept  = "; wait(stock.level == 1); observe(x, now)"
	)
	expectTimes(t, []timedScript{
		{"a request by a duration", "", taken + "wait(turn.request(), 2 s)" + again, 31},
		{"a request by an event", "", taken + "wait(wear.down, turn.request())" + again, 31},
		{"a request by a condition", "", taken + "wait(turn.request(), now >= 3 s)" + again, 31},
		{"a request by a true condition", "", taken + "wait(turn.request(), n == 0)" + again, 31},
		{"a request by another command", "", taken + "ok = wait(saw.work(2 s), turn.request()); count(y, 1 if ok else 0)" + again, 31},
		{"a request with a hold", "", taken + "wait(turn.request(hold=9 s), wear.down)" + again, 31},
		{"a request in a statement of its own", "", taken + "turn.request(); wait(turn.granted, 2 s)" + again, 31},
		{"a grant that is on its way", "", "wait(hand.put(), turn.request(), 1 s); wait(now >= 2 s); observe(x, 0 s if turn.holds else now)", 2},
		{"a request that the next wait keeps", "", taken + "pass\nif not wait(turn.request(), 2 s): wait(turn.granted)\nobserve(x, now)", 30},
		{"a request that a condition keeps", "", taken + "pass\nif not wait(turn.request(), 2 s): wait(turn.holds)\nobserve(x, now)", 30},
		{"a request that a loop keeps", "", taken + "turn.request()\nwhile not wait(turn.granted, 7 s): pass\nobserve(x, now)", 30},
		{"a request whose loop is left", "", taken + "turn.request()\nwhile not wait(turn.granted, 7 s): break\npass" + again, 31},
		{"a request in the branch that gives up", "", taken + "wait(turn.request(), 2 s)\nif n > 0: wait(turn.granted)\npass" + again, 31},
		{"a get that the next wait keeps", late, "if not wait(hand.get(), 2 s): wait(hand.got)\nobserve(x, now)", 25},
		{"a get in the branch that gives up", late, "wait(hand.get(), 2 s)\nif n > 0: wait(hand.got)\npass" + kept, 25},
		{"a hold under way goes on", "", "wait(turn.request(hold=25 s), wear.down); wait(turn.released); observe(x, now)", 25},
		{"a get", late, "wait(hand.get(), 2 s)" + kept, 25},
		{"a get by a true condition", "", "wait(helper.put()); wait(hand.get(), n == 0); wait(1 s)" + kept, 1},
		{"a get in a loop", late, "while not wait(hand.get(), 2 s): pass\nobserve(x, now)", 25},
		{"a put", "{at: 25 s, do: helper.get()}", "wait(hand.put(amount=2)); wait(hand.put(), 2 s)" + kept, 25},
		{"the record of the first cause", "", "if wait(link.ping, hand.get()): observe(x, it.n * 1 s)", 10},
	})
}

// With a lookahead, the buffer can hand out an item while the withdrawal is on its way.
func TestNoItemIsLostOrDoubledByAWithdrawal(t *testing.T) {
	for _, lookahead := range []string{"0", "1 s"} {
		r := caseOf(t, `
end: 2 h
lookahead: %s
templates:
  shelf: {parts: {stock: {is: buffer, capacity: 1}}}
  user: {parts: {hand: {is: porter, for: stock}}}
  maker:
    extends: user
    process: |
      for i in range(300):
        wait(randint(0, 6) * 1 s)
        if wait(hand.put(), randint(0, 3) * 1 s): count(given)
        else: count(kept)
  taker:
    extends: user
    process: |
      while true:
        wait(randint(0, 6) * 1 s)
        if wait(hand.get(), randint(0, 3) * 1 s): count(taken)
platforms: [{template: shelf}, {template: maker, count: 2}, {template: taker, count: 2}]
`, lookahead).Run()
		r.Expect("taken", r.Number("given"), 0)
		if r.Number("kept") < 50 || r.Number("given") < 50 {
			t.Errorf("%g items were given and %g kept", r.Number("given"), r.Number("kept"))
		}
	}
}

func TestAWaitThatAWithdrawalWouldSpoilEndsTheRun(t *testing.T) {
	for script, want := range map[string]string{
		"wait(hand.get(), 2 s); wait(1 s); wait(hand.got)":                              "name hand.got in each wait",
		"other.request(); turn.request()\nwhile not wait(turn.granted, 1 s): wait(1 s)": "turn.granted will not come",
		"wait(hand.put(amount=2))\nif wait(hand.get(), helper.get()): pass":             "have been served at once",
		"saw.work(9 s); saw.cancel(); wait(saw.done)":                                   `write "if not wait(saw.done):"`,
		"other.request(); turn.request(patience=1 s); wait(turn.granted)":               `write "if not wait(turn.granted):"`,
	} {
		if _, err := workerWith(t, "", script).Try(node.Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: expected an error with %q, got %v", script, want, err)
		}
	}
}

func TestAWaitForTheEventOfACommandEndsWithThatCommand(t *testing.T) {
	expectTimes(t, []timedScript{
		{"work that is done", "", "saw.work(1 s); wait(2 s); wait(saw.done); observe(x, now)", 2},
		{"work under way", "", "saw.work(3 s); wait(2 s); wait(saw.done); observe(x, now)", 3},
		{"the record of a grant", "", "other.request(hold=3 s); turn.request(); wait(9 s); wait(turn.granted); observe(x, it.waited)", 3},
		{"both ends of a hold", "", "turn.request(hold=3 s); wait(5 s); wait(turn.granted); wait(turn.released); observe(x, now)", 5},
		{"a hold that is cut short", "{at: 2 s, do: turn.release()}", "turn.request(hold=3 s)\nif not wait(turn.released): observe(x, now)", 2},
		{"a refusal", "", "hand.get(patience=1 s); wait(4 s)\nif not wait(hand.got): observe(x, now + it.waited)", 5},
		{"a refusal by its name", "", "hand.get(patience=1 s)\nif wait(hand.refused, hand.got): observe(x, now)", 1},
		{"a place that is kept", "", "other.request(hold=5 s); turn.request()\nwhile not wait(turn.holds, 2 s): pass\nobserve(x, now)", 5},
	})
}

// The tank is full at the start and empty from 50 s, and the saw is broken from 20 s to 25 s.
func TestAWaitFindsAStateThatBeganBeforeIt(t *testing.T) {
	const stamp = "; observe(x, now)"
	expectTimes(t, []timedScript{
		{"a breakdown interrupts", "", "wait(22 s); wait(1 s, wear.down)" + stamp, 22},
		{"it interrupts again", "", "wait(wear.down); wait(1 s); wait(1 s, wear.down)" + stamp, 21},
		{"a part that has failed", "", "wait(22 s); wait(1 s, saw.failed)" + stamp, 22},
		{"each breakdown once", "", "wait(22 s); wait(wear.down); wait(wear.down)" + stamp, 45},
		{"a second breakdown", "", "wait(wear.down); wait(26 s); wait(wear.down)" + stamp, 46},
		{"a breakdown that is over", "", "wait(26 s); wait(wear.down)" + stamp, 45},
		{"filling a full store", "", "for i in range(3): tank.set_drain(-1 L/s); wait(tank.full); wait(1 s)\nobserve(x, now)", 3},
		{"draining an empty store", "", "wait(tank.empty); wait(1 s); tank.take(1 L); wait(tank.empty)" + stamp, 51},
		{"a store that has become full", "", "wait(1 s); tank.set_drain(-1 L/s); wait(9 s); wait(tank.full)" + stamp, 10},
		{"a full store that drains", "{at: 7 s, do: tank.fill()}", "wait(tank.full)" + stamp, 7},
		{"no event is left over", "", "tank.set_drain(-1 L/s); wait(tank.full); tank.set_drain(10 L/s); wait(1 h, tank.full, tank.empty)" + stamp, 10},
		{"a rule hears it", "{on: start, do: tank.set_drain(-1 L/s)}, {on: tank.full, do: n = 1}", "wait(n == 1); observe(x, now + 1 s)", 1},
		{"a rule does not trigger itself", "{on: tank.empty, do: n += 1; tank.set_drain(1 L/s)}", "wait(55 s); observe(x, n * 1 s)", 1},
	})
}

func TestAnUntestedWaitThatMayLackItsGrantIsRefused(t *testing.T) {
	const work = "; wait(5 s); turn.release()"
	for _, script := range []string{
		"wait(turn.request(), 5 s)",
		"turn.request(); other.request(); wait(turn.granted, other.granted)",
	} {
		workerWith(t, "", script+work).Refused("can end without a grant for turn")
	}
	workerWith(t, "", "wait(turn.request(), 5 s); turn.release(); wait(5 s)").Load()
	workerWith(t, "", "if wait(turn.request(), 5 s): count(served)"+work).Load()
	workerWith(t, "", "wait(turn.request(), 5 s); observe(x, 1 if turn.holds else 0)"+work).Load()
}
