package platforms_test

import (
	"fmt"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// The mill takes 10 min for a piece.
const millWithStock = `
end: 20 d
warm_up: 2 d
lookahead: 0
seed: %d
templates:
  office: {parts: {hand: {is: porter, for: stock}}, vars: {left: 0}, rules: [%s]}
  order:
    parts: {hand: {is: porter, for: stock}}
    rules: [{on: start, do: "%s"}, {on: [hand.got, hand.delivered, hand.refused], do: remove()}]
  mill:
    parts: {stock: {is: buffer, %s}, hand: {is: porter, for: stock}, tool: tool}
    rules: [{on: [start, tool.done], do: "%s"}, {on: [hand.got, hand.delivered], do: tool.work(10 min)}]
platforms: [{template: office}, {template: mill}]
`

func TestARunWarnsOfWhatPilesUpAtABuffer(t *testing.T) {
	orders := func(rate float64) string { return fmt.Sprintf("{rate: %g/h, do: spawn(order)}", rate) }
	const put, get = "hand.put()", "hand.get()"
	const deliveries = `{at: 0 s, every: 117 h, do: left = 700; hand.put()},
    {on: hand.delivered, if: left > 1, do: left -= 1; hand.put()}`
	for _, c := range []struct{ name, office, order, stock, mill, want string }{
		{"items", orders(7), put, "level: 0", get, "items are still in the buffer"},
		{"a capacity that is never reached", orders(7), put, "capacity: 1e6", get, "items are still"},
		{"suppliers", orders(7), put, "capacity: 3", get, "suppliers are still waiting"},
		{"consumers", orders(7), get, "level: 0", put, "consumers are still waiting"},
		{"stable", orders(5.4), put, "level: 0", get, ""},
		{"full", orders(7), "hand.put(patience=0 s)", "capacity: 200", get, ""},
		{"impatient", orders(9), "hand.put(patience=30 h)", "capacity: 3", get, ""},
		{"finished goods", orders(7), put, "level: 0", "pass", ""},
		{"initial stock", orders(5.4), put, "level: 5000", get, ""},
		{"large deliveries", deliveries, put, "level: 0", get, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			for seed := range tier.Sizes(1, 2, 50) {
				r := caseOf(t, millWithStock, seed, c.office, c.order, c.stock, c.mill).Run()
				expectWarningOn(t, r.Final.Warnings(), "mill.stock", c.want)
			}
		})
	}
}

func TestOneGrowingQueueAmongManyIsNamed(t *testing.T) {
	for hold, want := range map[string]string{"100 s": "of north: ", "50 s": ""} {
		r := caseOf(t, `
end: 10 h
lookahead: 0
messages: {job: {}}
templates:
  depot:
    vars: {takes: 50 s}
    parts: {desk: {is: dispatcher, task: job}, crew: {is: responder, task: job}}
    rules:
      - {on: start, do: crew.join(self)}
      - {every: 1 min, do: desk.add(job())}
      - {on: crew.assigned, after: takes, do: crew.finish()}
platforms: [{template: depot, name: north, vars: {takes: %s}}, {template: depot, count: 29}]
`, hold).Run()
		expectWarningOn(t, r.Final.Warnings(), "depot.desk", want)
	}
}
