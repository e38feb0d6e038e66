package platforms_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
)

const tramping = `
end: 10 d
tables:
  trade: {rows: {north: 2, south: 1}}
  anchorages: {rows: {bay: 1, sound: 3}}
  grounds: {rows: {bank: 1, deep: 1}}
  typos: {rows: {north: 1, soth: 1}}
places: {bay: [50 km, 0 km], sound: [0 km, 70 km]}
areas: {bank: {centre: bay, radius: 1 km}, deep: {centre: sound, radius: 1 km}}
functions:
  pick(): choice(trade)
  far(port): distance(port) > 100 km
templates:
  port: {parts: {berths: resource}}
  ship:
    vars: {next: '"north"', last: nobody}
    parts: {move: {is: mover, speed: 20 km/h}, berth: {is: ticket, for: berths}}
    process: |
      %s
      while true:
        %s
        wait(1 h)
        count(rounds)
platforms:
  - {template: port, name: north, at: [0 km, 200 km]}
  - {template: port, name: south, at: [0 km, 0 km]}
  - {template: ship, count: 3}
`

// The oracle sets the local to an item first, so that choice draws items and no texts.
func TestADrawnNameStandsForItsItem(t *testing.T) {
	const sail = "wait(move.go(goal)); observe(x, position.y)"
	for _, c := range [][2]string{
		{"north", "goal = choice(trade); wait(move.go(goal.position)); wait(berth.request(at=goal, hold=10 h)); observe(x, now)"},
		{"north", "goal = choice(trade); " + sail},
		{"north", "goal = pick(); " + sail},
		{"north", "goal = choice(trade); observe(x, 1 if far(goal) else 0)"},
		{"north", "goal = choice(trade); observe(x, goal.berths.capacity + goal.position.y / (1 km))"},
		{"north", "goal = choice(trade); observe(x, 1 if goal == north else 2 if south == goal else 9)"},
		{"north", "goal = choice(trade); observe(x, 1 if goal != last and last != goal else 0); last = goal"},
		{"north", "goal = choice(trade); next = goal.name; wait(move.go(next)); observe(x, position.y)"},
		{"north", "goal = choice(trade); goal = south if goal in [north] else goal; " + sail},
		{"bay", "goal = choice(anchorages); " + sail},
		{"bay", "goal = choice(anchorages); observe(x, goal.x + distance(goal))"},
		{"bank", "goal = choice(grounds); observe(x, 1 if inside(goal, bay) else 0)"},
	} {
		t.Run(c[1], func(t *testing.T) {
			drawn := sensing(t, fmt.Sprintf(tramping, "pass", c[1])).Run()
			items := sensing(t, fmt.Sprintf(tramping, "goal = "+c[0], c[1])).Run()
			drawn.Expect("rounds", items.Number("rounds"), 0)
			drawn.Expect("x.mean", items.Number("x.mean"), 0)
		})
	}
}

func TestADrawnNameCanBeSentAndWaitedFor(t *testing.T) {
	sensing(t, `
end: 1 d
tables: {trade: {rows: {north: 2, south: 0}}}
messages: {order: {port: platform, again: text}}
templates:
  port: {}
  agent: {parts: {radio: radio}, rules: [{at: 1 s, do: "goal = choice(trade); radio.send(order(goal, goal))"}]}
  ship:
    parts: {radio: radio, move: {is: mover, speed: 20 km/h}}
    process: |
      wait(radio.order)
      goal = it.again
      move.go(it.port)
      wait(distance(goal) <= 100 km)
      observe(halfway, now)
platforms:
  - {template: port, name: north, at: [0 km, 200 km]}
  - {template: port, name: south}
  - {template: agent}
  - {template: ship}
`).Run(2).Expect("halfway.mean", 5*3600+1.1, 1e-6)
}

func TestADrawnNameOfNothingFailsTheRun(t *testing.T) {
	_, err := sensing(t, fmt.Sprintf(tramping, "pass", "goal = choice(typos); move.go(goal)")).Try(node.Options{Regions: 1, Workers: 1})
	if err == nil || !strings.Contains(err.Error(), `there is none named "soth"`) {
		t.Error(err)
	}
}

func TestAMisspeltOptionIsRefused(t *testing.T) {
	for _, template := range []string{
		`{rules: [{on: start, do: 'count(x, 1 if params.policy == "priority" else 2)'}]}`,
		`{rules: [{on: start, if: 'params.policy in ["priority", "fifo"]', do: 'count(x, label="priority")'}]}`,
		`{vars: {policy: params.policy}, rules: [{on: start, if: 'policy != "priority"', do: count(x)}]}`,
	} {
		for value, isRefused := range map[string]bool{
			"priorty": true, "Priority": true, "priorety": true, "prioirty": true, "priorityy": true,
			"priority": false, "fifo": false, "lifo": false, "none": false, "priority2": false,
		} {
			for _, written := range []string{"fifo", "priority"} {
				s := single(t, template, "params: {policy: "+written+"}")
				s.Set = []string{"params.policy=" + value}
				if isRefused {
					s.Refused(fmt.Sprintf("a param is %q", value))
				} else {
					s.Load()
				}
			}
		}
	}
}

func TestAMisspeltKeyIsRefused(t *testing.T) {
	const template = `{rules: [{on: start, do: "count(x, rank(params.policy))"}]}`
	const table = "tables: {rank: {rows: {fifo: 1, priority: 2}, otherwise: 3}}\n"
	single(t, template, table+"params: {policy: priorty}").Refused(`a param is "priorty"`)
	single(t, template, table+"params: {policy: lifo}").Run().Expect("x", 3, 0)
}
