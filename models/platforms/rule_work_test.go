package platforms_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/node"
)

const workingDock = `
end: 100 h
lookahead: %s
messages: {order: {}, loaded: {}}
templates:
  dock:
    vars: {pallets: 0, go: false, moved: 0}
    parts:
      fork: tool
      hook: {is: effector, reach: 1 km, takes: 5 min}
      link: radio
      move: {is: mover, speed: 1 m/s}
      stock: buffer
      crane: {is: porter, for: stock}
      hand: {is: porter, for: stock}
      bay: resource
      turn: {is: ticket, for: bay}
      desk: {is: dispatcher, task: order}
    rules:
      - {on: link.loaded, do: pallets -= 10}
%s
  haulier:
    parts: {link: radio, hand: {is: porter, for: stock}, crew: {is: responder, task: order}}
    %s
  lorry:
    vars: {n: 0}
    parts: {link: radio, hand: {is: porter, for: stock}}
    %s
platforms: [{template: dock, name: quay}, {template: haulier, name: firm}, {template: lorry, count: 0}]
`

// workRoute is a way by which the action of a rule has ten pallets taken away within ten minutes.
type workRoute struct {
	amount, do     string
	rules          []string
	process        string
	haulier, lorry string
}

func workRoutes() []workRoute {
	const onOrder = `rules: [{on: link.order, after: 5 min, do: %s}]`
	const answer = `"link.send(loaded(), to=quay)"`
	return []workRoute{
		{amount: "pallets", do: "fork.work(10 min)", rules: []string{"{on: fork.done, do: pallets -= 10}"}},
		{amount: "pallets", do: "fork.work(1 min)", rules: []string{"{on: fork.done, after: 5 min, do: pallets -= 10}"}},
		{amount: "pallets", do: "fork.work(1 min); moved = 0",
			rules: []string{`{on: fork.done, do: "pallets -= 1; moved += 1\nif moved < 10: fork.work(1 min)"}`}},
		{amount: "pallets", do: "fork.work(10 min)", process: "while true: wait(fork.done); pallets -= 10"},
		{amount: "pallets", do: "go = true", rules: []string{`{when: go, after: 10 min, do: "go = false; pallets -= 10"}`}},
		{amount: "pallets", do: "go = true",
			process: `while true:\n  wait(go); go = false\n  for i in range(10): wait(1 min); pallets -= 1`},
		{amount: "pallets", do: "hook.use(firm)", rules: []string{"{on: hook.done, do: pallets -= 10}"}},
		{amount: "pallets", do: "turn.request(hold=10 min)", rules: []string{"{on: turn.granted, do: pallets -= 10}"}},
		{amount: "pallets", do: "move.go(ahead(position, 0 deg, 60 m))", rules: []string{"{on: move.arrived, do: pallets -= 10}"}},
		{amount: "pallets", do: "link.send(order())", haulier: fmt.Sprintf(onOrder, answer)},
		{amount: "pallets", do: "link.send(order())",
			haulier: `process: "while true: wait(link.order); wait(5 min); link.send(loaded(), to=quay)"`},
		{amount: "pallets", do: "desk.add(order())", rules: []string{"{on: desk.finished, do: pallets -= 10}"},
			haulier: "rules: [{on: crew.assigned, after: 5 min, do: crew.finish()}]"},
		{amount: "pallets", do: "spawn(lorry)", lorry: "process: wait(10 min); link.send(loaded(), to=parent); remove()"},
		{amount: "stock.level", do: "fork.work(10 min)", rules: []string{"{on: fork.done, do: hand.get(amount=10)}"}},
		{amount: "stock.level", do: "link.send(order())", haulier: fmt.Sprintf(onOrder, "hand.get(amount=10)")},
		{amount: "stock.level", do: "spawn(lorry)", lorry: "process: wait(10 min); wait(hand.get(amount=10)); wait(200 h); remove()"},
		{amount: "stock.level", do: "spawn(lorry)", lorry: `process: "for i in range(10): wait(1 min); wait(hand.get())"`},
		{amount: "stock.level", do: "spawn(lorry)",
			lorry: `rules: [{on: start, do: hand.get()}, {on: hand.got, after: 1 min, do: "n += 1\nif n < 10: hand.get()"}]`},
		{amount: "quay.stock.level", do: "hand.get(amount=10)"},
		{amount: "quay.stock.level", do: "spawn(lorry)", lorry: "process: wait(10 min); wait(hand.get(amount=10))"},
		{amount: "quay.stock.level", do: "link.send(order())", haulier: fmt.Sprintf(onOrder, "hand.get(amount=10)")},
	}
}

func (r workRoute) text(lookahead string, arrivals ...string) string {
	rules := append(arrivals, fmt.Sprintf(`{when: %s >= 10, do: "%s; count(runs)"}`, r.amount, r.do))
	text := "      - " + strings.Join(append(rules, r.rules...), "\n      - ")
	if r.process != "" {
		text += "\n    process: \"" + r.process + "\""
	}
	text = fmt.Sprintf(workingDock, lookahead, text, r.haulier, r.lorry)
	if !strings.Contains(r.haulier+r.lorry, "loaded") {
		text = strings.Replace(text, "      - {on: link.loaded, do: pallets -= 10}\n", "", 1)
	}
	return text
}

// However the pallets arrive, a lorry leaves for every ten of them.
func TestARuleWorksOffABacklogByAnyRoute(t *testing.T) {
	all := workRoutes()
	for seed := range tier.Pick(2, 30) * len(all) {
		r := rand.New(rand.NewPCG(uint64(seed), 4))
		arrivals, total, minute := []string{}, 0, 0
		for i := range 1 + r.IntN(5) {
			n := 35
			if i > 0 {
				n = 1 + r.IntN(40)
			}
			total += n
			// An arrival that makes the condition true anew must find the tool free.
			minute += []int{3, 300}[min(i/2, 1)]
			arrivals = append(arrivals, fmt.Sprintf(`{at: %d min, do: "pallets += %d; crane.put(amount=%[2]d)"}`, minute, n))
		}
		text := all[seed%len(all)].text([]string{"0", "1 ms"}[seed/len(all)%2], arrivals...)
		if caseOf(t, "%s", text).Run().Expect("runs", float64(total/10), 0); t.Failed() {
			t.Fatal(text)
		}
	}
}

func TestARuleIgnoresChangesThatAreNotItsWork(t *testing.T) {
	for _, r := range []workRoute{
		{do: "count(alarms)", rules: []string{"{every: 5 h, do: pallets -= 1}"}},
		{do: "fork.work(1 min)", rules: []string{"{on: fork.done, do: moved += 1}", "{every: 5 h, do: pallets -= 1}"}},
		{do: "fork.work(1 min)", rules: []string{"{on: fork.done, do: pallets += 1}"}},
		{do: "fork.work(1 min)", rules: []string{"{on: fork.done, do: pallets = 20}"}},
		{do: "go = true", rules: []string{"{when: go and pallets > 0, after: 1 min, do: pallets -= 1}"}},
		{do: "link.send(loaded())", haulier: `rules: [{on: link.loaded, do: "link.send(loaded(), to=quay)"}]`},
		{amount: "stock.level", do: "spawn(lorry)", lorry: `process: "while true: wait(1 min); wait(hand.get())"`},
		{amount: "stock.level", do: "spawn(lorry)", lorry: "process: wait(hand.put())"},
	} {
		if r.amount == "" {
			r.amount = "pallets"
		}
		text := r.text("0", `{at: 1 min, do: "pallets += 35; crane.put(amount=35)"}`)
		if caseOf(t, "%s", text).Run().Expect("runs", 1, 0); t.Failed() {
			t.Fatal(text)
		}
	}
}

func TestARuleFillsTheFreePlacesOfAResource(t *testing.T) {
	for _, owner := range []string{"", "ward."} {
		for _, lookahead := range []string{"0", "1 ms"} {
			caseOf(t, `
end: 90 min
lookahead: %s
templates:
  ward:
    parts: {beds: {is: resource, capacity: 3}}
    rules: [{when: %sbeds.free > 0, do: "spawn(patient); count(admitted)"}]
  patient:
    parts: {bed: {is: ticket, for: beds}}
    process: wait(bed.request(hold=1 h, priority=1)); remove()
platforms: [{template: ward, name: ward}]
`, lookahead, owner).Run().Expect("admitted", 6, 0)
		}
	}
}

func TestARuleWhoseWorkCannotBeFollowedNamesWhile(t *testing.T) {
	const answer = "link.send(loaded(), to=quay)"
	for want, haulier := range map[string]string{
		"may make several changes": `process: "wait(link.order)\nfor i in range(2): wait(1 min); ` + answer + `"`,
		"other scripts send":       `rules: [{on: link.order, do: "` + answer + `"}, {at: 9 h, do: "` + answer + `"}]`,
	} {
		r := workRoute{amount: "pallets", do: "link.send(order())", haulier: haulier}
		_, err := caseOf(t, "%s", r.text("0", "{at: 1 min, do: pallets += 35}")).Try(node.Options{})
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "while true") {
			t.Errorf("got %v, want %q", err, want)
		}
		caseOf(t, "%s", r.text("0", "{at: 1 min, do: pallets += 15}")).Run().Expect("runs", 1, 0)
	}
}

func TestARuleFollowsGiftsAndLaunches(t *testing.T) {
	const yard = `
end: 10 h
messages: {order: {}}
templates:
  tanker:
    %s: {boat: 3}
    parts:
      link: radio
      tank: {is: store, capacity: 35 L}
      hose: {is: effector, reach: 1 km, takes: 1 min, gives: 10 L}
    rules: [{on: link.order, do: hose.use(it.sender)}, %s]
  van:
    parts: {link: radio, can: {is: store, capacity: 90 L, level: 0 L}}
    rules: [{at: 1 s, do: "count(runs, 0)"}, %s]
  boat: {}
platforms: [{template: tanker}, {template: van, name: van}]
`
	const idle = `{at: 1 h, do: "link.send(order(), to=self)"}`
	caseOf(t, yard, "aboard", `{when: now > 1 s and tank.level >= 10 L, do: "hose.use(van); count(runs)"}`, idle).
		Run().Expect("runs", 3, 0)
	caseOf(t, yard, "aboard", idle, `{when: now > 1 s and can.level < 25 L, do: "link.send(order()); count(runs)"}`).
		Run().Expect("runs", 3, 0)
	for _, key := range []string{"aboard", "room: {boat: 5}\n    aboard"} {
		caseOf(t, yard, key, `{when: now > 1 s and aboard(boat) > 0, do: "launch(boat); count(runs)"}`, idle).
			Run().Expect("runs", 3, 0)
	}
}

func TestARuleIgnoresWhatTheSameRuleOfAnotherPlatformDoes(t *testing.T) {
	caseOf(t, `
end: 1 h
templates:
  station:
    vars: {next: nobody}
    parts: {stock: {is: buffer, level: 10}, hand: {is: porter, for: stock}}
    rules: [{when: stock.level >= 10, do: "hand.put(at=next); count(runs)"}]
platforms: [{template: station, name: a, vars: {next: b}}, {template: station, name: b, vars: {next: a}}]
`).Run().Expect("runs", 2, 0)
}
