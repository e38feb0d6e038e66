package platforms_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// jobWith returns a scenario in which an urgent request takes the lathe from 10 s to 15 s.
func jobWith(t *testing.T, preemption, rules, script string) *platformtest.Case {
	return caseOf(t, `
end: 1 min
lookahead: 0
params: {work: 20 s}
templates:
  shop:
    vars: {rank: 1}
    parts: {lathe: {is: resource, preemption: %s}, crane: resource, urgent: {is: ticket, for: lathe}}
    rules: [{at: 10 s, do: "urgent.request(priority=rank, hold=5 s); rank += 1"}]
  job:
    vars: {rank: 2, n: 0}
    parts: {turn: {is: ticket, for: lathe}, hook: {is: ticket, for: crane}, other: {is: ticket, for: crane}, saw: tool}
    rules: [%s]
    process: |
      wait(turn.request(priority=rank)); rank += 1
      %s
      observe(x, now); turn.release()
platforms: [{template: shop}, {template: job}]
`, preemption, rules, strings.ReplaceAll(script, "\n", "\n      "))
}

func TestADurationPausesWhileItsProcessHasLostTheResource(t *testing.T) {
	for _, c := range []timedScript{
		{"work", "", "wait(20 s)", 25},
		{"work that ends at that instant", "", "wait(10 s)", 10},
		{"the next piece of work", "", "wait(10 s); wait(2 s)", 17},
		{"work after a queue", "", "other.request(hold=12 s); wait(hook.request()); wait(2 s); hook.release()", 17},
		{"a rule that counts", "{on: turn.interrupted, do: count(lost)}", "wait(20 s)", 25},
		{"a rule that keeps a tally", "{on: turn.interrupted, do: n += 1}", "n = 0; wait(20 s); observe(tally, n)", 25},
		{"a rule that polls", `{every: 3 s, do: "if turn.holds: n += 1"}`, "wait(20 s)", 25},
		{"a rule that shows it", `{on: turn.interrupted, do: status = "out"}`, `status = "in"; wait(20 s)`, 25},
		{"a rule that sees to it", "{on: turn.interrupted, do: n = 1}", "wait(20 s); wait(n * 7 s)", 27},
		{"two rules that do", "{on: turn.interrupted, do: n = 1}, {when: n > 0, do: rank = 7}", "wait(20 s); wait(rank * 1 s)", 27},
		{"a release meanwhile", "{at: 12 s, do: turn.release()}", "wait(20 s)", 22},
		{"a wait that names it", "", "wait(20 s, turn.interrupted); wait(1 s)", 11},
		{"a condition", "", "wait(20 s, not turn.holds); wait(1 s)", 11},
		{"a process that polls", "", "while turn.holds: wait(3 s)", 12},
	} {
		t.Run(c.name, func(t *testing.T) {
			jobWith(t, "resume", c.rules, c.script).Run().Expect("x.mean", c.want, 0)
		})
	}
	jobWith(t, "restart", "", "wait(20 s)").Run().Expect("x.mean", 35, 0)
}

func TestWorkThatCannotPauseEndsTheRun(t *testing.T) {
	for _, script := range []string{
		"wait(saw.work(20 s))",
		"wait(10 s); wait(saw.work(2 s))",
		"wait(20 s, n > 0)",
		"wait(20 s)\nif turn.holds: count(made)",
	} {
		_, err := jobWith(t, "resume", "", script).Try(node.Options{})
		expectFailure(t, err, "job.turn has been interrupted")
	}
	_, err := jobWith(t, "resume", "{on: turn.interrupted, do: n += 1}", "wait(saw.work(20 s))").Try(node.Options{})
	expectFailure(t, err, "job.turn has been interrupted")
	_, err = jobWith(t, "resume", "{on: turn.interrupted, do: remove()}", "wait(saw.work(20 s))").Try(node.Options{})
	expectFailure(t, err, "")
	_, err = caseOf(t, `
end: 1 h
templates:
  shop: {parts: {lathe: {is: resource, preemption: resume}}, rules: [{every: 1 min, do: "spawn(job, rank=-now / 1 s)"}]}
  job:
    vars: {rank: 0}
    parts: {turn: {is: ticket, for: lathe}}
    rules: [{on: start, do: turn.request(priority=rank)}, {on: turn.granted, after: 5 min, do: remove()}]
platforms: [{template: shop}]
`).Try(node.Options{})
	expectFailure(t, err, "lathe has interrupted job.turn")
}

func TestAPauseIsShownAndOutlastsAFork(t *testing.T) {
	const at = 12 * sim.Second
	for preemption, want := range map[string]float64{"resume": 35, "restart": 45} {
		for _, at := range []sim.Duration{5 * sim.Second, at} {
			c := jobWith(t, preemption, "", "wait(params.work)")
			forkWith(t, c, stepperAt(t, c, at), "params.work=30 s").Expect("x.mean", want, 0)
		}
	}
	s := stepperAt(t, jobWith(t, "resume", "", "wait(20 s)"), at)
	if shown := shownAt(t, s, at, 2); !strings.Contains(shown, "Name:paused Value:10s left") {
		t.Errorf("the pause is missing from %s", shown)
	}
}

// The resource times a hold by itself, so it is an oracle for the work that a process times.
func TestWorkAfterARequestTakesAsLongAsAHold(t *testing.T) {
	for seed, end := tier.Seeds(tier.Sizes[uint64](12, 60, 600)); seed < end; seed++ {
		r := rand.New(rand.NewPCG(seed, 0))
		manner := func() string { return []string{"resume", "restart"}[r.IntN(2)] }
		text := fmt.Sprintf(`
end: 300 h
lookahead: 0
tables: {crew: {rows: {0 h: 3, 100.3 h: 1, 111.7 h: 2}}}
templates:
  shop:
    parts:
      lathes: {is: resource, capacity: crew(now), preemption: %s, on_failure: %s, shift_end: %s}
      wear: {is: failure, after: %d s, repair: 1777 s, parts: [lathes]}
  source: {rules: [{rate: 1/h, do: "spawn(job, rank=randint(1, 4), work=uniform(10 min, 90 min))"}]}
  job:
    vars: {rank: 1, work: 1 h}
    parts: {turn: {is: ticket, for: lathes}}
    process: came = now; WORK; observe(stay, now - came); remove()
platforms: [{template: shop}, {template: source}]
`, manner(), manner(), manner(), 20_000+r.IntN(50_000))
		timed := strings.Replace(text, "WORK", "wait(turn.request(priority=rank)); wait(work)", 1)
		held := caseOf(t, "%s", strings.Replace(text, "WORK", "wait(turn.request(priority=rank, hold=work))", 1)).Run()
		got := caseOf(t, "%s", timed).Run()
		got.Expect("stay.count", held.Number("stay.count"), 0)
		got.Expect("stay.mean", held.Number("stay.mean"), 1e-6)
		if seed == 0 {
			compareLayouts(t, r, caseOf(t, "%s", strings.Replace(timed, "lookahead: 0", "lookahead: 1 s", 1)))
		}
		if t.Failed() {
			t.Fatalf("seed %d:%s", seed, timed)
		}
	}
}
