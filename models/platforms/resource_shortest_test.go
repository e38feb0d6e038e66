package platforms_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
)

// Nobody leaves, so the customers spread in proportion to the capacities of 1, 2 and 0.
func TestCustomersChooseTheShortestQueue(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 20 s
lookahead: 100 ms
templates:
  shop:
    vars: {size: 1}
    parts: {tills: {is: resource, capacity: size}}
    rules: [{at: 15 s, if: size == 2, do: remove()}]
  kiosk: {parts: {tills: {is: resource, capacity: 0}}}
  street:
    rules:
      - {every: 1 s, if: now < 9.5 s, do: spawn(customer)}
      - {at: 12 s, do: "observe(seen, 1000 * east.tills.waiting + 100 * east.tills.busy + 10 * east.tills.capacity + east.tills.free)"}
      - {at: 15.05 s, do: "observe(stale, east.tills.waiting)"}
      - {at: 15.1 s, do: "observe(gone, east.tills.waiting + east.tills.capacity)"}
  customer:
    parts: {till: {is: ticket, for: tills}}
    rules:
      - {on: start, do: "till.request(at=till.shortest()); count(chosen, label=till.owner)"}
platforms:
  - {template: kiosk, at: [0 km, 5 km]}
  - {template: shop, name: west, at: [-900 km, 0 km]}
  - {template: shop, name: east, at: [900 km, 0 km], vars: {size: 2}}
  - {template: street}
results: {to_west: chosen.of(west), to_east: chosen.of(east)}
`).Run(2, 4)
	want := numbers{"to_west": 3, "to_east": 6, "seen.max": 4220, "stale.max": 4, "gone.max": 0}
	for name, value := range want {
		r.Expect(name, value, 0)
	}
}

func TestQueuesThatCannotBeReadAreNamed(t *testing.T) {
	scenario := func(script string) *platformtest.Case {
		return platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 2 s
templates:
  shop: {parts: {tills: resource}}
  street:
    parts: {till: {is: ticket, for: tills}}
    rules: [{on: start, do: spawn(shop)}, {at: 1 s, do: "%s"}]
platforms: [{template: street}]
`, script))
	}
	scenario("till.request(at=till.shortest())").Refused("other platforms cannot read their queues")
	scenario("observe(x, self.tills.wating)").Refused(`did you mean "waiting"`)
	const want = "has no part tills that others can read"
	_, err := scenario("observe(x, self.tills.waiting)").Try(node.Options{})
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got error %v, want %q", err, want)
	}
}
