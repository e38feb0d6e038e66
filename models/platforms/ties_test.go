package platforms_test

import (
	"slices"
	"strings"
	"testing"
)

// ties has three templates, each with one platform.
const ties = `
end: 1 min
lookahead: 0
templates:
  owner: {parts: {place: %s}, rules: [{at: 5 s, do: "%s"}]}
  a:
    parts: {x: {is: %s, for: place}}
    rules: [%s, {on: x.%s, do: "observe(served_a, now)"}, {on: x.refused, do: "count(lost)"}]
  b:
    parts: {x: {is: %[3]s, for: place}}
    rules: [%[6]s, {on: x.%[7]s, do: "observe(served_b, now)"}, {on: x.refused, do: "count(lost)"}]
platforms: [%[8]s]
`

func everyOrder() (lists []string) {
	for _, order := range []string{"owner a b", "owner b a", "a owner b", "b owner a", "a b owner", "b a owner"} {
		lists = append(lists, "{template: "+strings.ReplaceAll(order, " ", "}, {template: ")+"}")
	}
	return lists
}

func TestTiesDoNotDependOnTheOrderOfPlatforms(t *testing.T) {
	const never = -1
	for _, c := range []struct {
		name, place, owner, a, b string
		servedA, servedB, lost   float64
	}{
		{"an urgent request comes first", "resource", "pass",
			`{at: 5 s, do: "x.request(priority=2, hold=3 s)"}`,
			`{at: 5 s, do: "x.request(priority=1, hold=3 s)"}`, 8, 5, 0},
		{"a release makes room in a full queue", "{is: resource, queue: 0}", "pass",
			`{at: 1 s, do: x.request()}, {at: 5 s, do: x.release()}`,
			`{at: 5 s, do: x.request()}`, 1, 5, 0},
		{"a release comes before the end of patience", "resource", "pass",
			`{at: 1 s, do: x.request()}, {at: 5 s, do: x.release()}`,
			`{at: 2 s, do: "x.request(priority=1, patience=3 s)"}`, 1, 5, 0},
		{"an urgent request takes the place of one out of patience", "{is: resource, capacity: 0}", "place.resize(1)",
			`{at: 2 s, do: "x.request(priority=2, patience=3 s)"}`,
			`{at: 5 s, do: "x.request(priority=1)"}`, never, 5, 1},
		{"a resource closes", "resource", "place.switch_off()",
			`{at: 5 s, do: "x.request(patience=0 s)"}`,
			`{at: 5 s, do: x.request()}`, never, never, 1},
		{"a put comes before the end of patience", "buffer", "pass",
			`{at: 5 s, do: "x.put(amount=2)"}`,
			`{at: 5 s, do: "x.get(amount=2, patience=0 s)"}`, 5, 5, 0},
		{"a buffer opens", "{is: buffer, capacity: 0, enabled: false}",
			"place.switch_off(); place.switch_on()",
			`{at: 2 s, do: "x.put(patience=3 s)"}`,
			`{at: 5 s, do: "x.get(patience=0 s)"}`, 5, 5, 0},
		{"a buffer closes", "{is: buffer, level: 1}", "place.switch_off()",
			`{at: 5 s, do: "x.put(patience=0 s)"}`,
			`{at: 5 s, do: x.get()}`, never, never, 1},
	} {
		part, eventA, eventB := "ticket", "granted", "granted"
		if strings.Contains(c.place, "buffer") {
			part, eventA, eventB = "porter", "delivered", "got"
		}
		for _, list := range everyOrder() {
			t.Run(c.name, func(t *testing.T) {
				t.Log(list)
				r := caseOf(t, ties, c.place, c.owner, part, c.a, eventA, c.b, eventB, list).Run()
				r.Expect("lost", c.lost, 0)
				for series, at := range map[string]float64{"served_a": c.servedA, "served_b": c.servedB} {
					if at == never {
						r.Expect(series+".count", 0, 0)
					} else {
						r.Expect(series+".max", at, 0)
					}
				}
			})
		}
	}
}

// The benchmark ARGESIM C22: services end first, then customers give up, and the arrival comes last.
func TestAnArrivalDoesNotCountThoseWhoGiveUpInItsInstant(t *testing.T) {
	list := []string{"{template: door}", "{template: desk, count: 4}"}
	for range 2 {
		r := caseOf(t, `
end: 200 s
lookahead: 0
templates:
  door: {vars: {n: 0}, rules: [{every: 1 s, if: n < 100, do: "n += 1; spawn(customer, number=n)"}]}
  desk: {parts: {till: resource}}
  customer:
    vars: {number: 0}
    parts: {turn: {is: ticket, for: till}}
    rules:
      - {on: start, do: "turn.request(at=turn.shortest(), patience=9 s, hold=4.5 s)"}
      - {on: turn.refused, do: "observe(left, number); remove()"}
      - {on: turn.released, do: remove()}
platforms: [%s]
`, strings.Join(list, ", ")).Run()
		r.Expect("desk.till.wait.mean", 5.7396, 0.0001)
		r.Expect("left.sum", 68+77+86+95, 0)
		slices.Reverse(list)
	}
}

// A tow ends at 5 s and frees a berth. The ship that gets the berth also gets the tug, although
// another has waited for the tug since 2 s.
func TestAPlaceFreedInAnInstantLetsItsNextUserCompeteForAnother(t *testing.T) {
	for _, order := range []string{"port harbour", "harbour port"} {
		r := caseOf(t, `
end: 1 min
lookahead: 0
templates:
  port: {parts: {berths: resource}}
  harbour: {parts: {tugs: resource}}
  leaving:
    parts: {berth: {is: ticket, for: berths}, tug: {is: ticket, for: tugs}}
    rules: [{on: start, do: "berth.request(); tug.request(hold=5 s)"}, {on: tug.released, do: berth.release()}]
  loaded: {parts: {tug: {is: ticket, for: tugs}}, rules: [{at: 2 s, do: "tug.request(priority=1, hold=5 s)"}]}
  coming:
    parts: {berth: {is: ticket, for: berths}, tug: {is: ticket, for: tugs}}
    rules:
      - {at: 1 s, do: berth.request()}
      - {on: berth.granted, do: tug.request(hold=5 s)}
      - {on: tug.granted, do: "observe(towed, now)"}
platforms: [{template: %s}, {template: leaving}, {template: loaded}, {template: coming}]
`, strings.ReplaceAll(order, " ", "}, {template: ")).Run()
		r.Expect("towed.max", 5, 0)
	}
}
