package platforms_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// workerWith returns a scenario whose worker has a process. The script starts on line 25. The bell
// sends a ping every 10 s, and the worker's saw fails from 20 s to 25 s.
func workerWith(t *testing.T, rules, script string) *platformtest.Case {
	return caseOf(t, `
end: 1 min
lookahead: 0
messages: {ping: {n: number, urgent: bool}}
functions: {late(due): now >= due, nap(): wait(1 s)}
params: {pause: 30 s}
templates:
  bell:
    parts: {link: radio, till: resource}
    rules: [{every: 10 s, do: "link.send(ping(now / 1 s, true))"}, {on: link.ping, do: pass}]
  worker:
    vars: {n: 0, jobs: {list: number, max: 3}}
    parts:
      link: radio
      turn: {is: ticket, for: till}
      other: {is: ticket, for: till}
      saw: {is: tool, on_failure: resume}
      wear: {is: failure, after: 20 s, repair: 5 s, parts: [saw]}
      tank: {is: store, capacity: 100 L, drain: 2 L/s}
      stock: {is: buffer, capacity: 2}
      hand: {is: porter, for: stock}
      helper: {is: porter, for: stock}
    rules: [%s]
    process: |
      %s
platforms: [{template: bell}, {template: worker}]
`, rules, strings.ReplaceAll(script, "\n", "\n      "))
}

func TestAProcessGoesOnAtTheRightTime(t *testing.T) {
	for _, c := range []struct {
		name, rules, script string
		// want is the sum of what the script observes as x, in seconds.
		want float64
	}{
		{"durations", "", "wait(2 s); wait(0 s); wait(3 s); observe(x, now)", 5},
		{"a name that Starlark reserves", "", "load = 0\nwhile load < 3: wait(1 s); load += 1\nobserve(x, now)", 3},
		{"a true condition", "", "wait(n == 0); observe(x, now + 1 s)", 1},
		{"a condition that a rule fulfils", "{at: 7 s, do: n = 1}", "wait(n > 0); observe(x, now)", 7},
		{"a level", "", "low = 40 L; wait(tank.level <= low); observe(x, now)", 30},
		{"a function of the time", "", "due = 4 s; wait(late(due)); observe(x, now)", 4},
		{"an event", "", "wait(wear.down); wait(wear.up); wait(wear.down); observe(x, now)", 45},
		{"work that a failure delays", "", "wait(saw.work(22 s)); observe(x, now)", 27},
		{"an interrupt", "", "if not wait(saw.work(22 s), wear.down): observe(x, now)", 20},
		{"an outcome in a variable", "", "done = wait(3 s, wear.down); wait(1 s)\nif done: observe(x, now)", 4},
		{"a wait as the test of while", "", "while not wait(wear.down, 8 s): observe(x, now)", 8 + 16},
		{"a timer of a wait that is over", "", "wait(wear.down, 21 s); wait(9 s); observe(x, now)", 29},
		{"a hold", "", "wait(other.request(hold=3 s)); observe(x, now)", 3},
		{"the record of a grant", "", "other.request(hold=3 s); wait(turn.request()); observe(x, it.waited)", 3},
		{"the record of a refusal", "",
			"other.request(hold=1 h)\nif not wait(turn.request(patience=4 s, hold=1 s)): observe(x, it.waited)", 4},
		{"a grant at the deadline", "", "other.request(hold=3 s)\nif wait(turn.request(), 3 s): observe(x, now)", 3},
		{"a grant without delay", "", "if wait(turn.request(), 0 s): observe(x, 1 s)", 1},
		{"the end of an earlier request", "",
			"wait(turn.request()); turn.release(); wait(turn.request(hold=6 s)); observe(x, now)", 6},
		{"a request that a rule withdraws", "{at: 2 s, do: turn.release()}",
			"other.request()\nif not wait(turn.request()): observe(x, now)", 2},
		{"work that a rule cancels", "{at: 2 s, do: saw.cancel()}", "if not wait(saw.work(9 s)): observe(x, now)", 2},
		{"errands at its own buffer", "", "while wait(hand.put(patience=1 s)): wait(2 s)\nobserve(x, now)", 5},
		{"a message that it keeps", "",
			"wait(link.ping); first = it; wait(link.ping); observe(x, (first.n + it.n) * 1 s)", 10 + 20},
		{"a message or a timer", "",
			"while now < 11 s:\n  if not wait(link.ping, 7 s): continue\n  observe(x, it.n * 1 s)", 10},
		{"a loop's count", "", "n = 3\nfor i in range(n): n = 9; wait(i * 1 s); i = 7\nobserve(x, now)", 0 + 1 + 2},
		{"rules first", "{on: wear.down, do: n = 2}", "wait(wear.down); observe(x, n * 1 s)", 2},
		{"its own removal", "", "observe(x, 1 s)\nif n == 0: remove()\nobserve(x, 1 s)", 1},
		{"a removal by a rule", "{on: wear.down, do: remove()}", "observe(x, 1 s); wait(wear.down); observe(x, 1 s)", 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := workerWith(t, c.rules, c.script).Run()
			if got := r.Number("x.mean") * r.Number("x.count"); got < c.want-1e-6 || got > c.want+1e-6 {
				t.Errorf("the sum is %v s, not %v s", got, c.want)
			}
		})
	}
}

func TestMistakesInAProcessAreRefused(t *testing.T) {
	for script, want := range map[string]string{
		"wait(5)":                                    "give it a unit",
		"wait(-1 s)":                                 "s.yaml:25:12: templates.worker.process: the duration of the wait",
		"ready = false; wait(1 s, ready)":            "reads only the process's own locals",
		"wait(saw.done | wear.down)":                 "write wait(a, b)",
		"yield env.timeout(5)":                       "in place of yield",
		"n = env.now":                                "write now for the time",
		"with turn.request() as r: pass":             "neither with nor try",
		"r = turn.request(); wait(r)":                "put the command itself into the wait",
		"wait()":                                     "wait takes one or more things",
		"wait(timeout=1 s)":                          "wait takes one or more things",
		"wait(1 s, 2 s)":                             "at most one duration",
		"wait(self)":                                 "cannot wait for a platform",
		"wait(turn.request)":                         "call it with brackets",
		"wait(turn.grantd)":                          `did you mean "turn.granted"`,
		"wait(tank.fill())":                          "has no end that a process could wait for",
		"wait(count(x))":                             "has no end that a process could wait for",
		"wait(chance(0.5))":                          "draws random numbers",
		"wait(sin(now / 1 s * 1 deg) == 0)":          "cannot be found",
		"if wait(1 s) and n > 0: pass":               "a wait must stand alone",
		"wait(wait(1 s))":                            "a wait must stand alone",
		"nap()":                                      "only a template's process can wait",
		"for j in jobs: wait(j * 1 s)":               "for i in range(len(LIST))",
		"remove(); count(x)":                         "put it before remove()",
		"if n > 0: k = 1\nwait(k * 1 s)":             "k may have no value here",
		"wait(link.ping, 1 s); n = it.n":             `there is no "it" here`,
		"wait(link.ping); wait(it.n > n)":            `there is no "it" here`,
		"wait(link.ping)\nwhile n < it.n: wait(1 s)": `there is no "it" here`,
		"wait(turn.request(hold=1 s)); observe(x, it.waited)":    `there is no "it" here`,
		"wait(link.ping)\nif n > 0: wait(1 s)\nobserve(x, it.n)": `there is no "it" here`,
	} {
		t.Run(script, func(t *testing.T) { workerWith(t, "", script).Refused(want) })
	}
	workerWith(t, `{on: start, do: "while n < 3: n += 1"}`, "pass").Refused("only a process can have while")
	const template = "end: 1 s\ntemplates:\n  a:\n    process: %s\nplatforms: [{template: a}]"
	caseOf(t, template, "[wait(1 s), remove()]").Refused("a process of its own", "a process of its own")
	caseOf(t, template, "\n      - if true: wait(1 s)").Refused("as the end of a key")
	caseOf(t, template, "").Refused("has no value")
}

func TestAProcessThatCannotGoOnEndsTheRunAtItsLine(t *testing.T) {
	for script, want := range map[string]string{
		"while true: n += 1":                                "without waiting",
		"while true: wait(n == 0)":                          "without waiting",
		"while true: wait(0 s)":                             "without waiting",
		"while true: wait(saw.work(0 s))":                   "without any time passing",
		"while true: wait(hand.put()); wait(hand.get())":    "without any time passing",
		"wait((n - 1) * 1 s)":                               "the duration of the wait",
		"other.request(); wait(turn.request(patience=1 s))": `write "if not wait(turn.request(patience=1 s)):"`,
	} {
		_, err := workerWith(t, "", "wait(1 s)\n"+script).Try(node.Options{})
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "s.yaml:26:") {
			t.Errorf("%s: expected an error on line 26 with %q, got %v", script, want, err)
		}
	}
}

func TestAnUntestedWaitForSeveralCommandsIsRefused(t *testing.T) {
	workerWith(t, "", "wait(turn.request(), saw.work(1 s))").Refused(
		"write wait(turn.request()); wait(saw.work(1 s)); for both at once, " +
			"write turn.request(); saw.work(1 s); wait(turn.holds and not saw.loaded); " +
			`for the first of them, write "if wait(turn.request(), saw.work(1 s)):"`)
	workerWith(t, "", "wait(turn.request(hold=1 s), hand.put())").Refused("wait(turn.owner == nobody and not hand.waits)")
	for script, want := range map[string]float64{
		"turn.request(hold=4 s); hand.put(); wait(turn.owner == nobody and not hand.waits); observe(x, now)": 4,
		"if wait(saw.work(2 s), hand.get()): observe(x, now)":                                                2,
		"wait(hand.get(), saw.work(3 s))\nif not saw.loaded: observe(x, now)":                                3,
		"wait(hand.get(), wear.down); observe(x, now)":                                                       20,
	} {
		workerWith(t, "", script).Run().Expect("x.mean", want, 0)
	}
}

func TestARunIsRefusedIfEndedProcessesKeepAllThatOthersWant(t *testing.T) {
	for _, c := range []struct {
		tills  int
		script string
		// want is "refused", "warned" or "".
		want string
	}{
		{2, "wait(turn.request()); wait(1 s)", "refused"},
		{2, "turn.request(); wait(turn.granted); wait(1 s)", "refused"},
		{2, "turn.request(); wait(turn.granted)", "warned"},
		{2, "wait(1 s); wait(turn.request()); count(parked)", "warned"},
		{2, "if wait(turn.request(patience=5 s)): wait(1 s)", "refused"},
		{3, "wait(turn.request()); wait(1 s)", "warned"},
		{2, "wait(turn.request()); wait(1 s); turn.release()", ""},
		{2, "wait(turn.request()); wait(1 s); remove()", ""},
		{2, "wait(turn.request()); wait(1 h)", ""},
		{2, "turn.request(hold=inf); wait(turn.granted)", ""},
	} {
		r, err := caseOf(t, `
end: 1 min
templates:
  shop: {parts: {tills: {is: resource, capacity: %d}}}
  customer: {parts: {turn: {is: ticket, for: tills}}, process: "%s"}
platforms: [{template: shop}, {template: customer, count: 3}]
`, c.tills, c.script).Try(node.Options{})
		const forEver = "customer.turn holds tills for ever"
		got := ""
		switch {
		case err != nil && strings.Contains(err.Error(), forEver):
			got = "refused"
		case err != nil:
			t.Fatal(err)
		case strings.Contains(fmt.Sprint(r.Final.Warnings()), forEver):
			got = "warned"
		}
		if got != c.want {
			t.Errorf("%s at %d tills: got %q, want %q", c.script, c.tills, got, c.want)
		}
	}
}

func TestAFlagThatIsSetBackAtOnceIsRefused(t *testing.T) {
	const school = "end: 1 h\ntemplates: {a: {vars: {bell: false}, process: '%s'}}\nplatforms: [{template: a}]"
	caseOf(t, school, "bell = true; bell = false").Refused("rings += 1")
	caseOf(t, school, "bell = true; wait(1 s); bell = false").Load()
}

func TestATimeLimitOnAHoldGetsAWarning(t *testing.T) {
	s := workerWith(t, "", "wait(turn.request(hold=5 s), 2 s)").Load()
	if !strings.Contains(fmt.Sprint(s.Warnings), "give the command a patience") {
		t.Errorf("the warnings are %v", s.Warnings)
	}
	workerWith(t, "", "if wait(turn.request(hold=5 s), 2 s): count(served)").Refused("give the command a patience")
}

func TestADeadlockOfProcessesNamesTheirLines(t *testing.T) {
	r := caseOf(t, `
end: 1 d
lookahead: 0
templates:
  yard: {parts: {cranes: resource, bays: resource}}
  truck: {parts: {crane: {is: ticket, for: cranes}, bay: {is: ticket, for: bays}}}
  loader: {extends: truck, process: "wait(crane.request()); wait(1 h); wait(bay.request())"}
  unloader: {extends: truck, process: "wait(bay.request()); wait(2 h); wait(crane.request())"}
platforms: [{template: yard}, {template: loader}, {template: unloader, name: ben}]
`).Run()
	expectWarningOn(t, r.Final.Warnings(), "deadlock", "s.yaml:7:72, has waited since 1h for yard.bays")
	expectWarningOn(t, r.Final.Warnings(), "deadlock", "s.yaml:8:72, has waited since 2h for yard.cranes")
}

func stepperAt(t *testing.T, c *platformtest.Case, at sim.Duration) *node.Stepper {
	s, err := node.NewStepper(t.Context(), c.Load().Program, nil, nil)
	if err == nil {
		_, err = s.Run(sim.Time(at), nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestInspectShowsWhereAProcessWaits(t *testing.T) {
	s := stepperAt(t, workerWith(t, "", "wait(1 s); came = now\nwait(wear.down,  8 s); observe(x, came)"), 2*sim.Second)
	answer, err := s.Look(node.Question{At: sim.Time(2 * sim.Second), Entity: 2})
	if err != nil {
		t.Fatal(err)
	}
	shown := fmt.Sprintf("%+v", *answer.Entity)
	for _, want := range []string{"wait(wear.down, 8 s)", "s.yaml:26:7", "Name:until Value:9s", "Name:came Value:1"} {
		if !strings.Contains(shown, want) {
			t.Errorf("%q is missing from %s", want, shown)
		}
	}
}

func TestAForkChangesTheParamsOfAProcessButNotItsText(t *testing.T) {
	const script = "wait(params.pause); observe(x, now)"
	c := workerWith(t, "", script)
	image, err := stepperAt(t, c, 5*sim.Second).Image()
	if err != nil {
		t.Fatal(err)
	}
	original := c.Load().Program
	fork := func(set string) (*platformtest.Result, error) {
		c.Set = []string{set}
		p := c.Load().Program
		plan, err := p.Fork.Planner.Plan(original.Fork.Planner, image.At)
		if err != nil {
			return nil, err
		}
		p.Fork.Adapters = plan.Adapters
		return c.TryProgram(p, node.Options{Restore: image.Fork()})
	}
	r, err := fork("params.pause=12 s")
	if err != nil {
		t.Fatal(err)
	}
	r.Expect("x.mean", 12, 0)
	_, err = fork("templates.worker.process=wait(1 s); " + script)
	if err == nil || !strings.Contains(err.Error(), "wait at the lines of the old process") {
		t.Errorf("a changed text gives %v", err)
	}
}
