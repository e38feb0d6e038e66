package platforms_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// erlangA returns the chances of waiting and of giving up, from the balance of births and deaths.
// The patience is in mean services.
func erlangA(servers int, load, patience float64) (waits, givesUp float64) {
	total, queue, weight := 0.0, 0.0, 1.0
	for n := range 500 {
		total += weight
		if n >= servers {
			waits += weight
			queue += weight * float64(n-servers)
		}
		weight *= load / (float64(min(n+1, servers)) + float64(max(n+1-servers, 0))/patience)
	}
	return waits / total, queue / total / patience / load
}

func TestImpatientCallersGiveErlangA(t *testing.T) {
	tier.Full(t)
	if waits, _ := erlangA(5, 4, 2); fmt.Sprintf("%.3f", waits) != "0.415" {
		t.Fatalf("the formula gives %g, want 0.415", waits)
	}
	const byPatience = `{on: start, do: "line.request(hold=exponential(1 h), patience=bears)"}`
	const byRule = `{on: start, do: line.request(hold=exponential(1 h))},
      {on: start, after: bears, do: "if line.waits: remove()"}`
	for _, c := range []struct {
		servers        int
		load, patience float64
		rules          string
	}{{5, 4, 2, byPatience}, {2, 3, 0.5, byPatience}, {3, 2, 1, byRule}} {
		r := platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: %g h
templates:
  centre:
    parts: {agents: {is: resource, capacity: %d}}
    rules: [{rate: %g/h, do: count(calls); spawn(caller)}]
  caller:
    vars: {bears: exponential(%g h)}
    parts: {line: {is: ticket, for: agents}}
    rules: [%s, {on: [line.released, line.refused], do: remove()}]
platforms: [{template: centre}]
results:
  gave_up: centre.agents.refused / calls
  missing: calls - centre.agents.wait.count - centre.agents.refused - centre.agents.waiting.last
`, 40000/c.load, c.servers, c.load, c.patience, c.rules)).Run()
		waits, givesUp := erlangA(c.servers, c.load, c.patience)
		r.Expect("centre.agents.delayed.mean", waits, 0.02)
		r.Expect("gave_up", givesUp, 0.01)
		r.Expect("missing", 0, 0)
	}
}

// Twenty guests come, one every 10 s, to a resource of 2.
func TestARunWarnsWhereTheStatisticsOfAResourceMislead(t *testing.T) {
	for _, c := range []struct {
		name, top, owner, request string
		served                    float64
		want                      []string
	}{
		{"timed", "lookahead: 100 ms", "pass", "hold=5 s", 20,
			[]string{"3.85 % of the time from request to release"}},
		{"no lookahead", "", "pass", "", 20, nil},
		{"untimed", "lookahead: 100 ms", "pass", "", 20, []string{`two lookaheads (200ms)`}},
		{"untimed with amounts", "lookahead: 100 ms", "pass", "amount=2", 20, []string{`up to 3.85 %`}},
		{"short lookahead", "lookahead: 1 ms", "pass", "", 20, nil},
		{"closed", "", "gates.switch_off()", "hold=5 s", 0, []string{"20 of 20 are still waiting"}},
		{"given up", "", "gates.switch_off()", "hold=5 s, patience=1 s", 0, []string{"20 of 20 gave up"}},
		{"given up and shown", "results: {gone: hall.gates.refused}", "gates.switch_off()",
			"hold=5 s, patience=1 s", 0, nil},
		{"too large", "", "pass", "hold=5 s, amount=3 if now == 10 s else 1", 19,
			[]string{"1 of 20 gave up or were refused"}},
		{"too large so far", "", "gates.resize(2)", "hold=5 s, amount=3 if now == 10 s else 1", 0,
			[]string{"still wait", "a request for 3 has waited since 10s and blocks the queue"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 209 s
%s
templates:
  hall:
    parts: {gates: {is: resource, capacity: 2}}
    rules: [{on: start, do: %s}, {every: 10 s, do: spawn(guest)}]
  guest:
    parts: {gate: {is: ticket, for: gates}}
    rules:
      - {on: start, do: "gate.request(%s)"}
      - {on: gate.granted, after: 5 s, do: remove()}
platforms: [{template: hall}]
`, c.top, c.owner, c.request)).Run()
			r.Expect("hall.gates.wait.count", c.served, 0)
			if got := r.Final.Warnings(); !slices.EqualFunc(got, c.want, strings.Contains) {
				t.Errorf("got the warnings %q, want %q", got, c.want)
			}
		})
	}
}

// One guest in two finds the only gate taken, and has no queue to join.
func TestOnlyAStudyThatAsksForTimesIsWarnedOfTheRefused(t *testing.T) {
	const share = "results: {share: served / came}\n"
	for asks, warns := range map[string]bool{
		"":                                      true,
		share:                                   false,
		"results: {load: hall.gates.busy.mean}": false,
		"results: {spent: bill.mean}":           false,
		"results: {w: hall.gates.wait.mean}":    true,
		"results: {w: hall.gates.delayed.mean}": true,
		"results: {w: stay.mean}":               true,
		"results: {w: quick.mean}":              true,
		"results: {w: stay.mean, gone: hall.gates.refused}":                false,
		share + "titles: {hall.gates.wait.mean: {rank: 1}}":                true,
		share + "sweep: {replications: 2, outputs: [share]}":               false,
		share + "sweep: {replications: 2, outputs: [stay.mean]}":           true,
		share + "sweep: {replications: 2, outputs: [hall.gates.wait.max]}": true,
	} {
		r := platformtest.New(t, platforms.Model(), `
end: 1 h
lookahead: 0
templates:
  hall:
    parts: {gates: {is: resource, capacity: 1, queue: 0}}
    rules: [{every: 10 s, do: spawn(guest)}]
  guest:
    vars: {since: 0 s}
    parts: {gate: {is: ticket, for: gates}}
    rules:
      - {on: start, do: "since = now; count(came); gate.request(hold=15 s)"}
      - on: gate.granted
        do: "count(served); observe(bill, 3); observe(stay, now - since); observe(quick, 1 if now - since < 1 s else 0)"
platforms: [{template: hall}]
`+asks).Run()
		got := r.Final.Warnings()
		if strings.Contains(fmt.Sprint(got), "[unserved: hall.gates]") != warns {
			t.Errorf("with %q, got the warnings %q", asks, got)
		}
	}
}

func TestADispatcherCountsItsRespondersFromTheStartAndWarnsOfShortTasks(t *testing.T) {
	for task, want := range map[string][]string{"10 min": nil, "2 s": {"two lookaheads"}} {
		r := platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 10 h
lookahead: 100 ms
messages: {job: {}}
templates:
  control:
    parts: {desk: {is: dispatcher, task: job}}
    rules: [{every: 1 h, do: desk.add(job())}]
  van:
    parts: {crew: {is: responder, task: job}}
    rules: [{on: start, do: crew.join(east)}, {on: crew.assigned, after: %s, do: crew.finish()}]
platforms: [{template: control, name: east}, {template: control}, {template: van, count: 3}]
results: {fewest: control.desk.capacity.of(east).min}
`, task)).Run(2)
		r.Expect("fewest", 3, 0)
		r.Expect("control.desk.capacity.min", 3, 0)
		want = append([]string{"9 of 18 are still waiting"}, want...)
		if got := r.Final.Warnings(); !slices.EqualFunc(got, want, strings.Contains) {
			t.Errorf("tasks of %s: got the warnings %q, want %q", task, got, want)
		}
	}
}

func TestWorkThatCannotPauseIsRefusedWithoutAHandler(t *testing.T) {
	const (
		untimed = "{on: start, do: bed.request(priority=2)}"
		urgent  = ", {at: 1 s, do: other.request(priority=1, hold=1 s)}"
		fails   = "{at: 1 s, do: beds.fail()}"
	)
	for _, c := range []struct{ settings, ward, guest, want string }{
		{"preemption: restart", "", untimed + urgent, "for a more urgent one"},
		{"preemption: restart", "", untimed, ""},
		{"preemption: restart", "", "{on: start, do: bed.request(priority=0)}" + urgent, ""},
		{"preemption: restart", "", "{on: start, do: bed.request(priority=2, hold=1 s)}" + urgent, ""},
		{"preemption: restart", "", untimed + urgent + ", {on: bed.interrupted, do: bed.release()}", ""},
		{"preemption: restart", "", untimed + urgent + ", {when: bed.waits, do: count(pauses)}", ""},
		{"capacity: 1", fails, untimed, `"on_failure: finish" for beds`},
		{"on_failure: finish", fails, untimed, ""},
		{"on_failure: resume", "", untimed, ""},
		{"shift_end: resume", "{at: 1 s, do: beds.resize(0)}", untimed, "when its capacity falls"},
	} {
		quote := strings.NewReplacer("do: ", `do: "`, ")}", `)"}`).Replace
		ward := caseOf(t, `
end: 1 s
templates:
  ward: {parts: {beds: {is: resource, %s}}, rules: [%s]}
  guest: {parts: {bed: {is: ticket, for: beds}, other: {is: ticket, for: beds}}, rules: [%s]}
platforms: [{template: ward}, {template: guest}]
`, c.settings, c.ward, quote(c.guest))
		if c.want == "" {
			ward.Load()
		} else {
			ward.Refused(c.want)
		}
	}
}

func TestALongRunWarnsOfASlightOverload(t *testing.T) {
	for hold, want := range map[string][]string{"1.04 s": {"are still waiting at the end"}, "0.99 s": nil} {
		r := platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 4000 s
lookahead: 0
templates:
  hall:
    parts: {gates: resource}
    rules: [{every: 1 s, do: spawn(guest)}]
  guest:
    parts: {gate: {is: ticket, for: gates}}
    rules: [{on: start, do: gate.request(hold=%s)}, {on: gate.released, do: remove()}]
platforms: [{template: hall}]
`, hold)).Run()
		if got := r.Final.Warnings(); !slices.EqualFunc(got, want, strings.Contains) {
			t.Errorf("holds of %s: got the warnings %q, want %q", hold, got, want)
		}
	}
}
