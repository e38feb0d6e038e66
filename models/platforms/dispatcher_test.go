package platforms_test

import (
	"fmt"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// With two classes of equal load, Cobham's waits are (4/9)/3 / ((1 - σ₁)(1 - σ₂)) hours.
func TestThreeCrewsAtALoadOfTwoGiveErlangC(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 20000 h
messages: {call: {urgent: bool}}
templates:
  centre:
    parts: {desk: {is: dispatcher, task: call}}
    rules:
      - {every: exponential(1 h), do: "desk.add(call(true), priority=1)"}
      - {every: exponential(1 h), do: "desk.add(call(false), priority=2)"}
      - {on: desk.assigned, if: it.task.urgent, do: "observe(urgent, it.elapsed / (1 h))"}
      - {on: desk.assigned, if: not it.task.urgent, do: "observe(routine, it.elapsed / (1 h))"}
  ambulance:
    parts: {crew: {is: responder, task: call}}
    rules: [{on: crew.assigned, after: exponential(1 h), do: crew.finish()}]
platforms: [{template: centre}, {template: ambulance, count: 3}]
`).Run()
	r.Expect("centre.desk.delayed.mean", 4.0/9, 0.02)
	r.Expect("centre.desk.busy.mean", 2, 0.05)
	r.Expect("urgent.mean", 2.0/9, 0.025)
	r.Expect("routine.mean", 2.0/3, 0.1)
}

func TestATaskGoesToTheBestFreeResponder(t *testing.T) {
	for cost, want := range map[string]numbers{
		"it.distance": {"first.max": 3, "second.max": 2}, // 3 has come near by then
		"-it.rating":  {"first.max": 3, "second.max": 2},
		"it.rating":   {"first.max": 1, "second.max": 2},
		"0 if it.rating == it.task.needs else inf":   {"first.count": 0, "second.max": 1, "centre.desk.waiting.last": 1},
		"0 if it.speed > 0 and it.idle > 0 else inf": {"first.max": 3, "second.count": 0},
	} {
		r := platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 200 s
lookahead: 100 ms
messages: {call: {needs: number, at: position}}
templates:
  centre:
    parts: {desk: {is: dispatcher, task: call, cost: %s}}
    rules: [{at: 90 s, do: "desk.add(call(1, point(0 m, 0 m)), priority=5); desk.add(call(9, point(0 m, 0 m)))"}]
  car:
    vars: {n: 0}
    parts: {crew: {is: responder, task: call, rating: n}, move: {is: mover, speed: 100 m/s}}
    rules:
      - {at: 1 s, if: n == 3, do: "move.go(point(0 m, 0 m))"}
      - {on: crew.assigned, if: it.needs == 9, do: "observe(first, n)"}
      - {on: crew.assigned, if: crew.task.needs == 1, do: "observe(second, n)"}
platforms:
  - {template: centre, at: [50 km, 0 m]}
  - {template: car, at: [5 km, 0 m], vars: {n: 1}}
  - {template: car, at: [0 m, 2 km], vars: {n: 2}}
  - {template: car, at: [-10 km, 0 m], vars: {n: 3}}
`, cost)).Run(3)
		for name, value := range want {
			r.Expect(name, value, 0)
		}
	}
}

// Responders leave, fail, change their dispatcher and vanish while orders are on their way.
func TestEachTaskIsFinishedOnce(t *testing.T) {
	for seed := range 2 {
		r := platformtest.New(t, platforms.Model(), fmt.Sprintf(`
seed: %d
end: 400 s
lookahead: 100 ms
messages: {call: {n: number}}
templates:
  centre:
    vars: {made: 0}
    parts: {desk: {is: dispatcher, task: call}}
    rules:
      - {every: exponential(150 ms), if: made < 300, do: "made += 1; desk.add(call(made), priority=randint(0, 2))"}
      - {every: 2 s, if: now < 120 s, do: spawn(car)}
      - {on: desk.finished, do: "observe(told, it.task.n)"}
      - {on: desk.returned, do: count(returns)}
  car:
    parts: {crew: {is: responder, task: call}}
    rules:
      - {on: start, do: "crew.join(choice(east, west))"}
      - {every: exponential(500 ms), do: "crew.join(choice(east, west, nobody))"}
      - {every: exponential(1 s), do: crew.switch_off()}
      - {every: exponential(300 ms), do: crew.switch_on()}
      - {every: exponential(2 s), do: crew.give_back()}
      - {every: exponential(4 s), if: now < 100 s, do: remove()}
      - {every: exponential(200 ms), if: crew.busy, do: "observe(done, crew.task.n); observe(squares, crew.task.n * crew.task.n); crew.finish()"}
platforms: [{template: centre, name: east}, {template: centre, name: west, at: [1 km, 0 m]}]
results: {some: "min(returns, 20)"}
`, seed)).Run(2)
		r.Expect("done.count", 600, 0)
		r.Expect("done.sum", 300*301, 0)
		r.Expect("squares.sum", 300*301*601/3, 0)
		r.Expect("told.sum", 300*301, 0)
		r.Expect("some", 20, 0)
		r.Expect("centre.desk.wait.count", 600, 0)
		r.Expect("centre.desk.busy.last", 0, 0)
	}
}

func TestFaultsOfDispatchersAreNamed(t *testing.T) {
	for _, c := range []struct {
		desk, crew, call string
		centres          int
		want             []string
	}{
		{"call", "call", "call()", 2, []string{"no unique platform that dispatches the task call"}},
		{"call", "other", "call()", 1, []string{"no responder takes the tasks of centre.desk", "no dispatcher for the task other"}},
		{"call", "call", "other()", 1, []string{"have the type call, not other", "no platform receives"}},
		{"call", "cal", "call()", 1, []string{"no responder takes", `did you mean "call"`}},
	} {
		platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 1 s
messages: {call: {}, other: {}}
templates:
  centre: {parts: {desk: {is: dispatcher, task: %s}}, rules: [{on: start, do: desk.add(%s)}]}
  car: {parts: {crew: {is: responder, task: %s}}}
platforms: [{template: centre, count: %d}, {template: car}]
`, c.desk, c.call, c.crew, c.centres)).Refused(c.want...)
	}
}

func TestTheScenariosWithQueuesOfTheManualRun(t *testing.T) {
	blocks := append(yamlBlocks(t, "guides/queues.md"), yamlBlocks(t, "reference/queues.md")...)
	for _, block := range blocks {
		if warnings := runWithoutWarnings(t, block).Final.Warnings(); len(warnings) > 0 {
			t.Errorf("got the warnings %q, want none", warnings)
		}
	}
}

func TestMoreDoctorsAtNightShortenTheStays(t *testing.T) {
	usual := example(t, "emergency", "end=21 d").Run()
	more := example(t, "emergency", "end=21 d", "params.night_doctors=5").Run()
	usual.Expect("department.doctors.capacity.mean", 4.75, 1e-9)
	if warnings := usual.Final.Warnings(); len(warnings) > 0 {
		t.Errorf("got the warnings %q, want none", warnings)
	}
	if was, is := usual.Number("within_four_hours"), more.Number("within_four_hours"); is <= was {
		t.Errorf("got %g %% within four hours with more doctors, want more than %g %%", is, was)
	}
}

func TestMoreAmbulancesAnswerSooner(t *testing.T) {
	few := example(t, "dispatch", "end=7 d").Run()
	many := example(t, "dispatch", "end=7 d", "params.basic=8").Run()
	if many.Number("response_p90") >= few.Number("response_p90") || many.Number("queued") >= few.Number("queued") {
		t.Errorf("got %v with a small fleet and %v with a large one, "+
			"want response_p90 and queued to fall",
			few.Results, many.Results)
	}
}
