package platforms_test

import (
	"fmt"
	"testing"
)

// cutHold has a piece that needs a lathe for an hour.
const cutHold = `
end: 5 h
lookahead: %s
templates:
  shop:
    parts: {lathe: {is: resource, on_failure: resume}}
    rules: [%s]
  piece:
    parts: {turn: {is: ticket, for: lathe}}
    %s
    process: |
      if wait(turn.request(hold=1 h)): count(goods)
      elif it.reason == "gone": count(orphans)
      elif it.reason == "cancelled": count(scraps)
platforms: [{template: shop}, {template: piece}]
`

const (
	breakdown = "{at: 10 min, do: lathe.fail()}, {at: 2 h, do: lathe.repair()}"
	scrapping = "rules: [{on: turn.interrupted, do: turn.release()}]"
)

func TestAWaitForAHoldIsFalseIfTheHoldIsCutShort(t *testing.T) {
	for _, c := range []struct{ name, shop, piece, outcome string }{
		{"undisturbed", "", "", "goods"},
		{"resumed", breakdown, "", "goods"},
		{"scrapped", breakdown, scrapping, "scraps"},
		{"released early", "", "rules: [{at: 10 min, do: turn.release()}]", "scraps"},
		{"released at its end", "", "rules: [{on: turn.granted, after: 1 h, do: turn.release()}]", "goods"},
		{"the owner leaves", "{at: 10 min, do: remove()}", "", "orphans"},
		{"the owner leaves during a pause", breakdown + ", {at: 1 h, do: remove()}", "", "orphans"},
		{"the owner leaves at its end", "{on: lathe.granted, after: 1 h, do: remove()}", "", "goods"},
	} {
		for _, lookahead := range []string{"0", "1 s"} {
			t.Run(fmt.Sprint(c.name, " ", lookahead), func(t *testing.T) {
				caseOf(t, cutHold, lookahead, c.shop, c.piece).Run().Expect(c.outcome, 1, 0)
			})
		}
	}
}
