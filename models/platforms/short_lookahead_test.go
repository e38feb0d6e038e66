package platforms_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// expectSameWithShortLookahead compares the results of a scenario with lookahead 0 and with 1 ms. The
// first result must not be 0.
func expectSameWithShortLookahead(t *testing.T, text string, tolerance float64, results ...string) {
	t.Helper()
	exact := caseOf(t, "lookahead: 0\n%s", text).Run()
	short := caseOf(t, "lookahead: 1 ms\n%s", text).Run(3)
	if exact.Number(results[0]) == 0 {
		t.Errorf("%s is 0", results[0])
	}
	for _, name := range results {
		short.Expect(name, exact.Number(name), tolerance)
	}
	if t.Failed() {
		t.Fatal(text)
	}
}

func TestABatchIsServedInTheOrderOfItsBirth(t *testing.T) {
	caseOf(t, `
lookahead: 1 ms
end: 5 d
templates:
  shop:
    parts: {lathe: resource}
    rules: [{every: 1 d, do: "for i in range(8): spawn(job, work=(i + 1) * (i + 1) * 3 min)"}]
  job:
    vars: {work: 1 min}
    parts: {turn: {is: ticket, for: lathe}}
    process: wait(turn.request(hold=work)); remove()
platforms: [{template: shop}]
results: {mean_wait: shop.lathe.wait.mean in min}
`).Run(2).Expect("mean_wait", 126, 0.01)
}

// In each of these, a job has a number from its ancestors, and its time at the queue is weighted with
// that number. So any other order gives another sum.
func TestAShortLookaheadKeepsTheOrderOfTies(t *testing.T) {
	const frame = `
end: 30 d
messages: {task: {n: number}}
templates:
  shop:
    parts: {%s}
    rules: [%s]
  source:
    vars: {n: 0}
    rules:
      - {at: 1 h, do: "for i in range(%d): spawn(%s, n=n * 5 + i)"}
      - {at: 1 h, do: "spawn(%[4]s, n=n * 5 + 4)"}
  depot:
    vars: {n: 0}
    rules: [{at: 2 h, do: "for i in range(3): spawn(%s, n=n * 3 + i)"}]
  crew:
    vars: {n: 0}
    rules: [{at: 3 h, do: "spawn(job, n=n * 2); spawn(job, n=n * 2 + 1)"}]
  job:
    vars: {n: 0}
    parts: {%s}
    process: %q
platforms:
  - {template: shop, name: shop}
  - {template: source, vars: {n: 1}, at: {x: 900 km, y: 0 m}}
  - {template: source, vars: {n: 2}, at: {x: -900 km, y: 0 m}}
  - {template: depot, count: 0}
  - {template: crew, count: 0}
`
	const note = "observe(score, n * round(now / (1 min)))"
	queues := [][4]string{
		{"lathe: resource", "", "turn: {is: ticket, for: lathe}", "wait(turn.request(hold=1 min)); " + note},
		{"lathe: {is: resource, queue: 3}", "", "turn: {is: ticket, for: lathe}",
			"if wait(turn.request(hold=1 min, priority=n % 2)): " + note},
		{"stock: {is: buffer, level: 2}, feed: {is: porter, for: stock}", "{at: 4 h, every: 1 h, do: feed.put()}",
			"hand: {is: porter, for: stock}", "wait(hand.get()); " + note},
		{"stock: {is: buffer, capacity: 1, item: task}, feed: {is: porter, for: stock}",
			"{at: 4 h, every: 1 h, do: feed.get(patience=1 s)}, {on: feed.got, do: 'n = feed.item.n; " + note + "'}",
			"hand: {is: porter, for: stock}", "wait(hand.put(task(n)))"},
		{"desk: {is: dispatcher, task: task}", "{at: 4 h, every: 1 h, do: desk.add(task(0))}",
			"van: {is: responder, task: task}", "wait(van.busy); " + note},
		{"desk: {is: dispatcher, task: task}, van: {is: responder, task: task}, link: radio",
			"{on: link.task, do: desk.add(task(it.n))}, {on: van.assigned, after: 1 min, do: 'n = it.n; van.finish(); " + note + "'}",
			"link: radio", "link.send(task(n), to=shop); remove()"},
	}
	for seed := range tier.Pick(18, 180) {
		r := rand.New(rand.NewPCG(uint64(seed), 1))
		q := queues[seed%len(queues)]
		line := [][2]string{{"job", "job"}, {"depot", "job"}, {"depot", "crew"}}[seed/len(queues)%3]
		text := fmt.Sprintf(frame, q[0], q[1], 1+r.IntN(4), line[0], line[1], q[2], q[3])
		expectSameWithShortLookahead(t, fmt.Sprint("seed: ", seed, text), 0, "score.sum", "score.count")
	}
}

func TestEffectorsWorkWithoutALookahead(t *testing.T) {
	for seed := range tier.Pick(24, 300) {
		r := rand.New(rand.NewPCG(uint64(seed), 2))
		action := []string{"removes: true", "damage: 1", "damage: 1, exclusive: true", "gives: 3 L, store: tank"}[seed%4]
		var platforms strings.Builder
		for range 1 + r.IntN(3) {
			platforms.WriteString("  - {template: boat}\n")
		}
		for range 2 + r.IntN(6) {
			fmt.Fprintf(&platforms, "  - {template: raft, at: {x: %d m, y: 0 m}}\n", 10+r.IntN(900))
		}
		expectSameWithShortLookahead(t, fmt.Sprintf(`
end: 1000 s
templates:
  boat:
    parts:
      tank: {is: store, capacity: 20 L}
      hook: {is: effector, reach: 1 km, targets: raft, every: 70 s, takes: %d s, %s}
    rules:
      - {on: hook.done, do: "count(done); observe(at, round(now / (1 s)))"}
      - {on: hook.missed, do: count(missed)}
      - {at: %d s, do: hook.stop()}
  raft: {strength: 3, parts: {can: {is: store, capacity: 50 L, level: 0 L}}}
platforms:
%s`, []int{1, 20, 100}[r.IntN(3)], action, 211+10*r.IntN(30), &platforms), 0, "done", "missed", "at.sum")
	}
}

func TestAggregatesWorkWithoutALookahead(t *testing.T) {
	for _, keep := range []bool{false, true} {
		for _, members := range []string{"soldier", "squad"} {
			expectSameWithShortLookahead(t, fmt.Sprintf(`
end: 3 h
templates:
  company:
    strength: 12
    parts: {unit: {is: aggregate, members: %s, split_within: 1 km, split_for: gun, merge_after: 5 min, keep: %t}}
    rules:
      - {on: unit.split, do: "observe(split_at, now)"}
      - {on: unit.merged, do: "observe(merged_at, now); observe(left, strength)"}
  squad:
    strength: 4
    parts: {unit: {is: aggregate, members: soldier, split_within: 800 m, split_for: gun, merge_after: 1 min, keep: %[2]t}}
  soldier: {rules: [{on: start, do: count(made)}]}
  gun:
    parts:
      move: {is: mover, speed: 2 m/s}
      fire: {is: effector, reach: 400 m, targets: soldier, every: 130 s, removes: true}
    rules: [{on: start, do: "move.go(point(3 km, 0 m))"}, {at: 1 h, do: "move.go(point(-3 km, 0 m))"}]
platforms: [{template: company}, {template: gun, at: {x: -3 km, y: 0 m}}, {template: squad, count: 0}]
`, members, keep), 0.05, "left.sum", "left.count", "split_at.sum", "merged_at.sum", "made")
		}
	}
}
