package platforms_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// The bell of workerWith sends ping(n) at n = 10 s, 20 s and so on.
func TestAWaitTakesWhatCameDuringAnEarlierOne(t *testing.T) {
	const stamp, ping = "; observe(x, now)", "; observe(x, it.n * 1 s)"
	const pieces = "{at: 1 s, do: saw.work(1 s)}, {at: 3 s, do: saw.work(1 s)}, {at: 11 s, do: saw.work(1 s)}"
	expectTimes(t, []timedScript{
		{"a message", "", "wait(15 s); wait(link.ping)" + stamp, 15},
		{"the oldest first", "", "wait(35 s); wait(link.ping); wait(link.ping)" + ping, 20},
		{"each only once", "", "wait(15 s); wait(link.ping); wait(link.ping)" + stamp, 20},
		{"after a timeout", "", "wait(link.ping, 1 s); wait(14 s); wait(link.ping)" + ping, 10},
		{"as an interruption", "", "wait(15 s); wait(1 s, link.ping); wait(1 s, link.ping)" + stamp, 16},
		{"dropping old ones", "", "wait(35 s)\nwhile wait(link.ping, 0 s): pass\nwait(link.ping)" + ping, 40},
		{"one that a rule hears too", "{on: link.ping, do: n += 1}", "wait(15 s); wait(link.ping)" + stamp, 15},
		{"the order of two events", pieces, "wait(15 s)\nwhile not wait(link.ping, saw.done): n += 1\nobserve(x, n * 1 s)", 2},
		{"the work of a rule", pieces, "wait(5 s)\nfor i in range(3): wait(saw.done)\nobserve(x, now)", 12},
		{"the piece under way", pieces, "wait(11.5 s)\nif saw.loaded: wait(saw.done)\nobserve(x, now)", 12},
		{"not for its own work", pieces, "wait(5 s); saw.work(2 s); wait(saw.done)" + stamp, 7},
		{"not its own work again", pieces, "wait(5 s); wait(saw.work(2 s)); wait(saw.done)" + stamp, 12},
		{"a grant that holds", "{at: 1 s, do: turn.request()}", "wait(5 s); wait(turn.granted)" + stamp, 5},
		{"a grant that is over", "{every: 6 s, do: turn.request(hold=1 s)}", "wait(8 s); wait(turn.granted)" + stamp, 12},
		{"a refusal", "", "hand.get(patience=1 s); wait(4 s)\nif wait(hand.refused, hand.got): observe(x, now)", 4},
		{"a refusal that it knows", "", "if not wait(hand.get(patience=1 s)): wait(hand.refused, 3 s)" + stamp, 4},
		{"the refusal of a withdrawal", "", "wait(hand.get(), 1 s); wait(hand.refused, 3 s)" + stamp, 4},
		{"a repair", "", "wait(wear.down); wait(9 s); wait(wear.up)" + stamp, 29},
		{"a repair before the next breakdown", "", "wait(46 s); wait(wear.up)" + stamp, 50},
		{"a repair before its own breakdown", "", "wait(26 s); wear.cause(); wait(wear.up)" + stamp, 31},
		{"a part that is repaired", "", "wait(26 s); wait(saw.repaired)" + stamp, 26},
	})
}

func TestAWaitFindsTheArrivalOfAnotherScriptsMove(t *testing.T) {
	const first, stamp = "{on: start, do: move.go(near)}", "; observe(x, now)"
	for _, c := range []timedScript{
		{"one that has come", first, "wait(60 s); wait(move.arrived)" + stamp, 60},
		{"one before a new command", first + ", {at: 55 s, do: move.go(site)}", "wait(60 s); wait(move.arrived)" + stamp, 105},
		{"one before a command that the process triggers", first + ", {on: tank.failed, do: move.go(site)}",
			"wait(60 s); tank.fail(); wait(move.arrived)" + stamp, 110},
		{"one after its own move was replaced", "{at: 10 s, do: move.go(near)}",
			"move.go(site); wait(60 s)\nif not wait(move.arrived): wait(move.arrived)" + stamp, 60},
		{"not its own again", "{at: 60 s, do: move.go(site)}", "wait(move.go(near)); wait(move.arrived)" + stamp, 110},
	} {
		for _, mover := range []string{generalMover, roadDriver} {
			t.Run(c.name+", "+mover, func(t *testing.T) {
				r := patrolWith(t, mover, c.rules, c.script).Run()
				r.Expect("x.count", 1, 0)
				r.Expect("x.mean", c.want, 0.1)
			})
		}
	}
}

func TestAWaitFindsEffectsStatesAndTasksThatCameEarlier(t *testing.T) {
	for script, want := range map[string]float64{
		"wait(9 s); wait(poked); wait(poked)":              9,
		"wait(9 s); wait(crew.assigned)":                   9,
		"wait(9 s); crew.finish(); wait(crew.assigned)":    20,
		"wait(9 s); wait(mode.busy)":                       9,
		"wait(9 s); mode.go(idle); wait(mode.busy, 5 s)":   14,
		"wait(9 s); wait(mode.busy); wait(mode.busy, 5 s)": 14,
	} {
		caseOf(t, `
end: 1 min
lookahead: 1 ms
messages: {job: {}}
templates:
  boss:
    parts: {desk: {is: dispatcher, task: job}, stick: {is: effector, reach: 1 km, effect: poked}}
    rules: [{every: 2 s, do: stick.use(ben)}, {at: 1 s, every: 19 s, do: desk.add(job())}]
  worker:
    parts: {crew: {is: responder, task: job}, mode: {is: machine, states: [idle, busy]}}
    rules: [{at: 3 s, do: mode.go(busy)}]
    process: %s; observe(x, now)
platforms: [{template: boss}, {template: worker, name: ben}]
`, script).Run().Expect("x.mean", want, 0.01)
	}
}

const beacon = `
end: 12000 s
messages: {ping: {}}
templates:
  beacon: {parts: {link: radio}, rules: [{every: 1 s, do: link.send(ping())}]}
  listener:
    parts: {link: radio}
    process: %s
platforms: [{template: beacon}, {template: listener}]
`

func TestAFullInboxEndsTheRunOnlyIfItsEventsCanStillBeTaken(t *testing.T) {
	_, err := caseOf(t, beacon, `"while true: wait(link.ping); wait(1 h)"`).Try(node.Options{})
	if err == nil || !strings.Contains(err.Error(), "10000 events link.ping have come") {
		t.Errorf("a process that falls behind gives %v", err)
	}
	for _, script := range []string{
		`"wait(link.ping); count(heard)"`,
		`"for i in range(1): wait(link.ping)\ncount(heard)\nwhile true: wait(1 h)"`,
		`"wait(11000 s); wait(link.ping); wait(link.ping)\nif it.sent == 2 s: count(heard)"`,
		`"wait(5000 s)\nfor i in range(4000): wait(link.ping)\nif now == 5000 s: count(heard)"`,
	} {
		caseOf(t, beacon, script).Run().Expect("heard", 1, 0)
	}
}

func shownAt(t *testing.T, s *node.Stepper, at sim.Duration, id sim.EntityID) string {
	answer, err := s.Look(node.Question{At: sim.Time(at), Entity: id})
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("%+v", *answer.Entity)
}

func TestAnInboxIsShownAndOutlastsAFork(t *testing.T) {
	const at = 25 * sim.Second
	c := workerWith(t, "", "wait(params.pause); wait(link.ping); wait(link.ping); observe(x, now + it.n * 1 s)")
	s := stepperAt(t, c, at)
	if shown := shownAt(t, s, at, 2); !strings.Contains(shown, "Name:inbox Value:2 link.ping") {
		t.Errorf("the inbox is missing from %s", shown)
	}
	forkWith(t, c, s, "params.pause=27 s").Expect("x.mean", 27+20, 0)
}

// forkWith goes on from where a stepper is, with one value changed.
func forkWith(t *testing.T, c *platformtest.Case, s *node.Stepper, set string) *platformtest.Result {
	image, err := s.Image()
	if err != nil {
		t.Fatal(err)
	}
	original := c.Load().Program
	c.Set = []string{set}
	p := c.Load().Program
	plan, err := p.Fork.Planner.Plan(original.Fork.Planner, image.At)
	if err != nil {
		t.Fatal(err)
	}
	p.Fork.Adapters = plan.Adapters
	r, err := c.TryProgram(p, node.Options{Restore: image.Fork()})
	if err != nil {
		t.Fatal(err)
	}
	return r
}
