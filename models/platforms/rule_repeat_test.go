package platforms_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
)

const repeatingDock = `
end: 10 s
messages: {job: {left: number}}
functions: {ship(k): n -= k}
templates:
  dock:
    vars:
      n: 25
      m: 0
      open: false
      q: {list: number, max: 9, values: [1, 2, 3]}
      order: {message: job}
    parts:
      tank: {is: store, capacity: 50 L}
      move: {is: mover, speed: 1 m/s, consumption: 1 L/km}
    rules: [{on: start, do: "count(runs, 0)"}, %s]
platforms: [{template: dock}]
`

func TestARuleRunsAgainIfItHasChangedWhatItsConditionReads(t *testing.T) {
	for _, c := range []struct {
		when, keys, do string
		runs           float64
	}{
		{"n >= 10", "", "n -= 10", 2},
		{"n >= 10", "", "ship(10)", 2},
		{"n > -4975", "", "n -= 1", 5000},
		{"len(q) > 0", "", "q.pop(0)", 3},
		{"q[0] < 5", "", "q[0] += 1", 4},
		{"q[0] < 3", "", "q.append(q.pop(0))", 2},
		{"tank.level >= 15 L", "", "tank.take(10 L)", 4},
		{"strength < 4", "", "strength += 1", 3},
		{"order.left < 3", "", "order = job(order.left + 1)", 3},
		{"n >= 10", "if: n > 20,", "n -= 1", 5},
		{"n >= 10", "after: 3 s,", "n -= 1", 3},
		{"n >= 10", "after: 0 s,", "n -= 10", 2},
		{"n >= 10", "", "n = n", 1},
		{"n >= 10", "", "n -= 10 if open else 0", 1},
		{"tank.level >= 0 L", "", "tank.add(1 L)", 1},
		{"n >= 10", "once: true,", "n += 1", 1},
		{"n >= 10", "", "n = 0", 1},
		{"n >= 10", "", "m += n", 1},
		{"not open", "after: 1 s,", "open = true", 1},
		{"len(q) > 0", "", "m = q.index(2)", 1},
		{"tank.share > 0.5", "", "move.go(point(1 km, 0 m))", 1},
		{"tank.share > 0.5", "", "tank.set_drain(1 L/s)", 1},
		{"move.travelled > 1 m or n > 0", "", "move.head(90 deg)", 1},
	} {
		rule := fmt.Sprintf(`{when: "%s", %s do: "%s; count(runs)"}`, c.when, c.keys, c.do)
		t.Run(rule, func(t *testing.T) {
			s := caseOf(t, repeatingDock, rule)
			s.Run(2).Expect("runs", c.runs, 0)
		})
	}
}

func TestOtherRulesRunBetweenTheRepeats(t *testing.T) {
	r := caseOf(t, repeatingDock, `{when: n < 20, do: open = true},
      {when: n > 0 and not open, do: "n -= 1; count(runs)"}`).Run()
	r.Expect("runs", 6, 0)
}

func TestARunawayRuleIsNamed(t *testing.T) {
	_, err := caseOf(t, repeatingDock, "{when: n > 5, do: n += 1}").Try(node.Options{})
	for _, want := range []string{"s.yaml:16:", "it changes n and leaves its condition true", "once: true"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestADelayedRuleKeepsAStockOrdered(t *testing.T) {
	caseOf(t, `
end: 730 d
templates:
  chemist:
    parts: {shelf: {is: store, capacity: 500, level: 100}}
    rules:
      - {rate: 10/d, do: "observe(met, 1 if shelf.level >= 1 else 0); shelf.take(1)"}
      - {when: shelf.level <= 50, after: %s, do: shelf.add(40)}
platforms: [{template: chemist}]
`, "3 d").Run().Expect("met.mean", 1, 0.01)
}

func TestARuleRunsAgainOnceItsCommandHasChangedAQueue(t *testing.T) {
	const yard = `
end: 9.5 h
lookahead: %s
messages: {job: {}}
templates:
  yard:
    vars: {n: 0}
    parts:
      stock: buffer
      crane: {is: porter, for: stock}
      lorry: {is: porter, for: stock}
      gates: resource
      desk: {is: dispatcher, task: job}
      crew: {is: responder, task: job, enabled: false}
    rules:
      - {every: 1 h, do: crane.put(amount=25)}
      - {at: 1 h, do: "for i in range(12): spawn(van)"}
      - %s
  van:
    parts: {gate: {is: ticket, for: gates}}
    process: wait(gate.request())
platforms: [{template: yard}]
`
	for _, c := range []struct {
		when, keys, do string
		runs           float64
	}{
		{"stock.level >= 10", "", "lorry.get(amount=10)", 22},
		{"stock.level >= 10", "after: 1 min,", "lorry.get(amount=10)", 22},
		{"stock.level >= 10 and n < 5", "", "lorry.get(amount=10); n += 1", 5},
		{"stock.level >= 10", "", "lorry.get(amount=1000, patience=1 min)", 1},
		{"n < 3", "", "lorry.put(); n += 1", 3},
		{"gates.waiting >= 5", "", "gates.resize(gates.capacity + 1)", 7},
		{"gates.waiting >= 5", "after: 5 min,", "gates.resize(gates.capacity + 1)", 7},
		{"gates.waiting >= 5 and gates.capacity < 20", "", "gates.resize(gates.capacity + 1)", 7},
		{"gates.waiting >= 5", "", "gates.resize(2)", 1},
		{"desk.waiting < 3", "", "desk.add(job())", 3},
	} {
		for _, lookahead := range []string{"0", "1 s"} {
			rule := fmt.Sprintf(`{when: "%s", %s do: "%s; count(runs)"}`, c.when, c.keys, c.do)
			t.Run(lookahead+" "+rule, func(t *testing.T) {
				caseOf(t, yard, lookahead, rule).Run().Expect("runs", c.runs, 0)
			})
		}
	}
}
