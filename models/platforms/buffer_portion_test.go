package platforms_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"

	"github.com/simnode/simnode/sim"
)

// The users a, b and c run their errands at 1 s, 2 s and 3 s.
const threeErrands = `
end: 1 min
lookahead: 0
templates:
  shed: {parts: {tank: {is: buffer, capacity: 10, level: 5}}, rules: [{at: 30 s, do: "observe(left, tank.level)"}]}
  user:
    parts: {hose: {is: porter, for: tank}}
    rules:
      - {at: 1 s, if: self == a, do: "hose.%s"}
      - {at: 2 s, if: self == b, do: "hose.%s"}
      - {at: 3 s, if: self == c, do: "hose.%s"}
      - {on: [hose.got, hose.delivered], do: "observe(served, now)"}
      - {on: hose.refused, do: "observe(refused, now, label=it.reason)"}
platforms: [{template: shed}, {template: user, name: a}, {template: user, name: b}, {template: user, name: c}]
`

func TestAmountsAreServedInOrderAndAllAtOnce(t *testing.T) {
	for _, c := range []struct {
		a, b, c                   string
		served, first, last, left float64
	}{
		{"get(amount=8)", "get()", "put(amount=4)", 3, 3, 3, 0},
		{"get(amount=8)", "get()", "put(amount=2)", 1, 3, 3, 7},
		{"put(amount=8)", "put()", "get(amount=4)", 3, 3, 3, 10},
		{"get(amount=8, patience=6 s)", "get()", "get(amount=2)", 2, 7, 7, 2},
		{"get(amount=6)", "put(amount=6)", "put()", 0, 0, 0, 5},
		{"put(amount=6)", "get(amount=11)", "get()", 2, 3, 3, 10},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			r := caseOf(t, threeErrands, c.a, c.b, c.c).Run()
			r.Expect("served.count", c.served, 0)
			r.Expect("left.max", c.left, 0)
			if c.served > 0 {
				r.Expect("served.min", c.first, 0)
				r.Expect("served.max", c.last, 0)
			}
		})
	}
}

func TestAnAmountAboveTheCapacityIsRefusedAtOnce(t *testing.T) {
	r := caseOf(t, threeErrands, "put(amount=11)", "get(amount=11)", "get(amount=5)").Run()
	r.Expect("refused.of.amount.count", 2, 0)
	r.Expect("refused.of.amount.max", 2, 0)
	r.Expect("left.max", 0, 0)
}

func TestMistakesWithAmountsAreNamed(t *testing.T) {
	for _, c := range [][3]string{
		{"hand.get(amount=1.5)", "level: 3", "not a whole number"},
		{"hand.get(amount=now / 1 s)", "level: 3", "amount"},
		{"hand.get(amount=2)", "level: 3, item: piece", "can carry only one piece"},
	} {
		_, err := caseOf(t, oneErrand, c[0], c[1], "pass").Try(node.Options{})
		if err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q: got %v", c, err)
		}
	}
}

// The supplier puts 1, 2, 3 and so on, and is blocked with the first item that has no room.
func TestNewestIsTheLastItemThatHasEntered(t *testing.T) {
	for capacity, want := range []float64{1, 1, 2, 3} {
		r := caseOf(t, `
end: 1 min
lookahead: 0
messages: {piece: {n: number}}
templates:
  shed:
    vars: {made: 0}
    parts: {stock: {is: buffer, item: piece, capacity: %d}, left: {is: porter, for: stock}, right: {is: porter, for: stock}}
    rules:
      - {on: [start, left.delivered], do: made += 1; left.put(piece(made))}
      - {at: 1 s, do: right.get(newest=true)}
      - {on: right.got, do: "observe(taken, right.item.n)"}
      - {at: 2 s, do: "observe(level, stock.level)"}
platforms: [{template: shed}]
`, capacity).Run()
		r.Expect("taken.max", want, 0)
		r.Expect("level.max", float64(capacity), 0)
	}
}

func TestAnInputHasAnAmountOnlyIfTheScenarioNamesIt(t *testing.T) {
	const text = `
end: 1 min
templates:
  yard:
    accepts: {hand.get: {%s}}
    parts: {stock: {is: buffer, level: 9}, hand: {is: porter, for: stock}}
platforms: [{template: yard, name: north}]
`
	plain := caseOf(t, text, "")
	if _, err := plain.Resolve(sim.Second, "north", "hand.get", map[string]any{"amount": 3}); err == nil {
		t.Error("the input takes an amount")
	}
	plain.Send(sim.Second, "north", "hand.get", nil)
	plain.Run().Expect("yard.stock.level.last", 8, 0)

	named := caseOf(t, text, "amount: {max: 5}")
	named.Send(sim.Second, "north", "hand.get", map[string]any{"amount": 3})
	named.Run().Expect("yard.stock.level.last", 6, 0)
}
