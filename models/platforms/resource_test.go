package platforms_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
)

// Three berths at a load of 2: Erlang C is 4/9 with a queue, and Erlang B is 4/19 without.
func TestBerthsGiveErlangsFormulas(t *testing.T) {
	tier.Full(t)
	const port = `
end: 15000 h
templates:
  harbour:
    parts: {berths: {is: resource, capacity: 3, queue: %s}}
    rules: [{every: exponential(30 min), do: count(calls); spawn(ship)}]
  ship:
    parts: {berth: {is: ticket, for: berths}}
    rules:
      - {on: start, do: berth.request(hold=exponential(1 h))}
      - {on: [berth.released, berth.refused], do: remove()}
platforms: [{template: harbour}]
results: {lost: harbour.berths.refused / calls}
`
	r := platformtest.New(t, platforms.Model(), fmt.Sprintf(port, "unlimited")).Run()
	r.Expect("harbour.berths.delayed.mean", 4.0/9, 0.025)
	r.Expect("harbour.berths.wait.mean", 3600*4.0/9, 250)
	r.Expect("harbour.berths.waiting.mean", 8.0/9, 0.15)
	r.Expect("harbour.berths.busy.mean", 2, 0.06)
	r = platformtest.New(t, platforms.Model(), fmt.Sprintf(port, "0")).Run()
	r.Expect("lost", 4.0/19, 0.012)
	r.Expect("harbour.berths.waiting.max", 0, 0)
}

type numbers = map[string]float64

type visit struct{ at, priority, amount, hold, patience, waited int }

// serveBySeconds finds how long each visit waits, or -1, by looking at every second.
func serveBySeconds(visits []visit, capacity, room int) {
	var line, holders []*visit
	for now := range 400 {
		holders = slices.DeleteFunc(holders, func(v *visit) bool { return v.at+v.waited+v.hold == now })
		for i := range visits {
			if visits[i].at == now {
				visits[i].waited = -1
			}
			if visits[i].at == now && visits[i].amount <= capacity {
				line = append(line, &visits[i])
			}
		}
		serve := func() {
			for len(line) > 0 {
				next := slices.MinFunc(line, func(a, b *visit) int { return a.priority - b.priority })
				busy := 0
				for _, v := range holders {
					busy += v.amount
				}
				if busy+next.amount > capacity {
					break
				}
				next.waited = now - next.at
				holders = append(holders, next)
				line = slices.DeleteFunc(line, func(v *visit) bool { return v == next })
			}
			line = line[:min(len(line), room)]
		}
		serve()
		for {
			i := slices.IndexFunc(line, func(v *visit) bool { return v.at+v.patience == now })
			if i < 0 {
				break
			}
			line = slices.Delete(line, i, i+1)
			serve()
		}
	}
}

func TestAResourceServesAsBruteForceDoes(t *testing.T) {
	for seed := range uint64(12) {
		r := rand.New(rand.NewPCG(seed, 1))
		visits := make([]visit, 40)
		capacity := 2 + r.IntN(4)
		room := 1 + r.IntN(12)
		for i := range visits {
			visits[i] = visit{at: r.IntN(60), priority: r.IntN(3), amount: 1 + r.IntN(3), hold: 1 + r.IntN(6), patience: r.IntN(25)}
		}
		serveBySeconds(visits, capacity, room)
		table := "x (m),y (m),comes (s),rank,size,stay (s),bears (s),expected (s)\n"
		for i, v := range visits {
			table += fmt.Sprintf("%d,0,%d,%d,%d,%d,%d,%d\n", 100*i, v.at, v.priority, v.amount, v.hold, v.patience, v.waited)
		}
		result := platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 400 s
lookahead: 100 ms
templates:
  ward: {parts: {beds: {is: resource, capacity: %d, queue: %d}}}
  guest:
    vars: {comes: 0 s, rank: 0, size: 1, stay: 0 s, bears: 0 s, expected: 0 s}
    parts: {bed: {is: ticket, for: beds}}
    rules:
      - {on: start, after: comes, do: "bed.request(priority=rank, amount=size, hold=stay, patience=bears)"}
      - {on: bed.granted, do: "observe(error, abs(it.waited - expected))"}
      - {on: bed.refused, do: "observe(error, abs(expected + 1 s))"}
      - {on: bed.released, do: "observe(overstay, abs(it.held - stay))"}
platforms: [{template: ward}, {template: guest, table: guests.csv}]
`, capacity, room), "guests.csv", table).Run(3)
		result.Expect("error.count", 40, 0)
		result.Expect("error.max", 0, 0)
		result.Expect("overstay.max", 0, 0)
		result.Expect("ward.beds.busy.last", 0, 0)
	}
}

func TestEveryRequestEnds(t *testing.T) {
	for _, c := range []struct {
		name, owner, user string
		want              numbers
	}{
		{"the user is removed", "pass", "remove()", numbers{"grants": 2, "waits.max": 9.1 - 1.1 + 1}},
		{"the user releases", "pass", "berth.release()", numbers{"grants": 2, "releases": 1, "numbers.max": 1}},
		{"the owner is removed", "remove()", "pass", numbers{"grants": 1, "releases": 1, "gone": 2, "dock.berths.capacity.last": 0}},
		{"more capacity", "berths.resize(3)", "pass", numbers{"grants": 3, "numbers.max": 3, "dock.berths.busy.last": 3}},
		{"switched off", "berths.switch_off()", "berth.release()", numbers{"grants": 1, "dock.berths.waiting.last": 2}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 20 s
lookahead: 100 ms
templates:
  dock:
    parts: {berths: resource}
    rules: [{at: 10 s, do: %s}]
  ship:
    vars: {comes: 0 s}
    parts: {berth: {is: ticket, for: berths}}
    rules:
      - {on: start, after: comes, do: berth.request(at=north)}
      - {at: 10 s, if: berth.holds, do: %s}
      - {on: berth.granted, do: "count(grants); observe(waits, it.waited); observe(numbers, berth.number)"}
      - {on: berth.released, do: count(releases)}
      - {on: berth.refused, if: it.reason == "gone" and not berth.waits, do: count(gone)}
platforms:
  - {template: dock, name: north}
  - {template: ship}
  - {template: ship, at: [1 km, 0 m], vars: {comes: 1 s}}
  - {template: ship, at: [2 km, 0 m], vars: {comes: 9.95 s}}
`, c.owner, c.user)).Run(2)
			for name, want := range c.want {
				r.Expect(name, want, 1e-9)
			}
		})
	}
}

func TestFaultsOfResourcesAreNamed(t *testing.T) {
	scenario := func(name, call string, docks int) *platformtest.Case {
		return platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 1 s
templates:
  dock: {parts: {berths: resource}}
  ship: {parts: {berth: {is: ticket, for: %s}}, rules: [{on: start, do: "%s"}]}
platforms: [{template: dock, count: %d}, {template: ship}]
`, name, call, docks))
	}
	scenario("berth", "berth.request()", 1).Refused(`did you mean "berths"`)
	scenario("berths", "berth.request()", 2).Refused("the resource berths has no unique owner")
	platformtest.New(t, platforms.Model(), "end: 1 s\ntemplates: {dock: {parts: {berths: {is: resource, capacity: 2.5}}}}\nplatforms: [{template: dock}]").
		Refused("2.5 is not a whole number")
	for call, want := range map[string]string{"berth.request(); berth.request()": "release it first", "berth.request(amount=1.5)": "not a whole number"} {
		if _, err := scenario("berths", call, 1).Try(node.Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got error %v, want %q", call, err, want)
		}
	}
}
