package platform_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/node"
)

// pythonList does to a slice what Python does to a list of (rank, tag), and writes the same as a
// script. With sorted, it sorts by rank after each append, stably like Python.
type pythonList struct {
	items  [][2]int
	sorted bool
	script []string
	// trace is a hash of all the values that were read.
	trace int
}

func (l *pythonList) read(expression string, value int) {
	l.script = append(l.script, "trace = (trace * 31 + "+expression+") % 1000003")
	l.trace = (l.trace*31 + value) % 1000003
}

func (l *pythonList) step(t *rapid.T, value func([2]int) string, number func(string) string) {
	item := [2]int{rapid.IntRange(0, 3).Draw(t, "rank"), rapid.IntRange(0, 2).Draw(t, "tag")}
	n := len(l.items)
	found := slices.Index(l.items, item)
	code := func(x [2]int) int { return 10*x[0] + x[1] }
	i := rapid.IntRange(-n, max(n-1, 0)).Draw(t, "index")
	do := func(format string, args ...any) { l.script = append(l.script, fmt.Sprintf(format, args...)) }
	switch op := rapid.IntRange(0, 12).Draw(t, "operation"); {
	case op == 5:
		l.read("(1 if "+value(item)+" in q else 0) + (2 if "+value(item)+" not in q else 0)", 2-min(found+1, 1))
	case op < 5 || n == 0:
		do("q.append(%s)", value(item))
		l.items = append(l.items, item)
		if l.sorted {
			slices.SortStableFunc(l.items, func(a, b [2]int) int { return cmp.Compare(a[0], b[0]) })
		}
	case op == 6:
		l.read(number(fmt.Sprintf("q[%d]", i)), code(l.items[(i+n)%n]))
	case op == 7:
		l.read(number(fmt.Sprintf("q.pop(%d)", i)), code(l.items[(i+n)%n]))
		l.items = slices.Delete(l.items, (i+n)%n, (i+n)%n+1)
	case op == 8:
		l.read(number("q.pop()"), code(l.items[n-1]))
		l.items = l.items[:n-1]
	case op == 9 && found >= 0:
		l.read("q.index("+value(item)+")", found)
		do("q.remove(%s)", value(item))
		l.items = slices.Delete(l.items, found, found+1)
	case op == 10 && !l.sorted:
		do("q[%d] = %s", i, value(item))
		l.items[(i+n)%n] = item
	case op == 11:
		do("other = q; other = other; q.clear()\nfor x in other:\n  if %s < %d: q.append(x)", number("x"), code(item))
		l.items = slices.DeleteFunc(l.items, func(x [2]int) bool { return code(x) >= code(item) })
	default:
		do("q.pop(0)")
		l.items = l.items[1:]
	}
}

func TestListsDoWhatPythonsDo(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		l := pythonList{sorted: rapid.Bool().Draw(r, "sorted")}
		kind := rapid.SampledFrom([][4]string{
			{"number", "it // 10", "%d%d", "%s"},
			{"position", "it.x", "point(%d m, %d m)", "code(%s)"},
			{"job", "it.rank", "job(%d, %d)", "rank_and_tag(%s)"},
		}).Draw(r, "kind")
		value := func(x [2]int) string { return fmt.Sprintf(kind[2], x[0], x[1]) }
		number := func(x string) string { return fmt.Sprintf(kind[3], x) }
		for range rapid.IntRange(1, 30).Draw(r, "steps") {
			l.step(r, value, number)
		}
		l.read("len(q)", len(l.items))
		l.script = append(l.script, "for y in q: trace = (trace * 31 + "+number("y")+") % 1000003", "observe(trace, trace)")
		for _, x := range l.items {
			l.trace = (l.trace*31 + 10*x[0] + x[1]) % 1000003
		}
		text := computing("messages: {job: {rank: number, tag: number}}\nfunctions:\n  code(p): (10 * p.x + p.y) / 1 m\n  rank_and_tag(j): 10 * j.rank + j.tag",
			strings.Join(l.script, "\n"))
		order := map[bool]string{true: ", by: " + kind[1]}[l.sorted]
		text = strings.Replace(text, "one: 1", fmt.Sprintf("trace: 0, q: {list: %s, max: 30%s}, other: {list: %[1]s, max: 30}", kind[0], order), 1)
		if got := scenarioOf(t, text).Run().Number("trace.sum"); got != float64(l.trace) {
			r.Fatalf("the trace is %v, not %d, in\n%s", got, l.trace, text)
		}
	})
}

// Cobham's formula gives the waits of two priorities at one server: 0.4 / (1 - 0.4) and that over
// 1 - 0.8, in service times.
func TestAQueueByPriorityHasTheWaitsOfItsFormula(t *testing.T) {
	tier.Full(t)
	r := scenarioOf(t, `
end: 60000 s
messages: {call: {urgency: number}}
templates:
  desk:
    vars: {calls: {list: call, max: 5000, by: -it.urgency}, job: {message: call}, busy: false}
    rules:
      - {rate: 0.8/s, do: "calls.append(call(randint(0, 1)))"}
      - when: len(calls) > 0 and not busy
        do: |
          job = calls.pop(0); busy = true
          if job.urgency == 1:
            observe(urgent, now - job.sent)
          else:
            observe(routine, now - job.sent)
      - {when: busy and now >= job.sent, after: 1 s, do: busy = false}
platforms: [{template: desk, count: 2}]
`).Run(2)
	r.Expect("urgent.mean", 0.4/0.6, 0.02)
	r.Expect("routine.mean", 0.4/0.6/0.2, 0.3)
}

func TestListsStartWithTheirValues(t *testing.T) {
	r := scenarioOf(t, `
end: 1 s
places: {port: [3 m, 4 m]}
templates:
  bus:
    vars:
      stops: {list: position, max: 3, values: [port, [0 m, 1 m]], by: [it.x, -it.y]}
      words: {list: text, max: 2, values: [go, halt]}
      mates: {list: platform, max: 2, values: [first]}
      flags: {list: bool, max: 2, values: [true, false]}
      bins: {list: number, max: 2, values: [0, 0]}
    rules:
      - on: start
        do: |
          observe(far, distance(stops[0]))
          if "halt" in words and first in mates and flags.index(false) == 1: count(found)
          for i in range(99): bins[randint(0, 1)] += 1
          observe(binned, bins[0] + bins[1])
platforms:
  - {template: bus, name: first}
  - {template: bus, count: 2, vars: {stops: [[0 m, 10 m], port, [0 m, 20 m]], words: []}}
  - {template: bus, table: more.csv}
`, "more.csv", "x (m)\n0\n").Run(2)
	for name, want := range map[string]float64{"far.sum": 42, "found": 2, "binned.min": 99, "binned.max": 99} {
		r.Expect(name, want, 0)
	}
}

func withList(declaration, rule string) string {
	return fmt.Sprintf("end: 1 s\nmessages: {call: {n: number}}\nplatforms: [{template: a}]\ntemplates:\n  a:\n    vars: {one: 1, q: %s}\n    rules: [{on: start, %s}]", declaration, rule)
}

func TestMistakesWithListsAreNamed(t *testing.T) {
	const plain = "{list: length, max: 2}"
	for _, m := range [][3]string{
		{"{list: number}", "do: q.append(1)", "a list needs a maximum length"},
		{"{list: cal, max: 2}", "do: q.append(1)", `did you mean "call"?`},
		{"{list: number, max: 1e9}", "do: pass", "at most 100000"},
		{"{list: number, max: 2, bye: it}", "do: pass", `did you mean "by"?`},
		{"{list: call, max: 2, by: it.sender}", "do: q.append(call(1))", "expected a number, not a platform"},
		{"{list: call, max: 2, by: one}", "do: pass", `unknown name "one"`},
		{"{list: length, max: 2, values: [1 s]}", "do: q.clear()", "expected a length"},
		{"{list: number, max: 2, by: it}", `do: "q[0] = 1"`, "the list is sorted"},
		{"{message: number}", "do: pass", "is not a message"},
		{"[1, 2]", "do: pass", "write a list as"},
		{plain, "do: q.append(1 s)", "expected a length, not a duration"},
		{plain, "do: q.apend(1 m)", `did you mean "append"?`},
		{plain, "if: q.pop() > 0, do: pass", "pop has a side effect"},
		{plain, "if: q, do: pass", "not a list, each a length"},
		{plain, "if: 1 in one, do: pass", "expected a list"},
		{plain, `do: "one = one[0]"`, "expected a list"},
		{plain, `do: "q = []"`, "empty it with clear()"},
		{plain, `do: "spawn(a, q=q)"`, "q is a list, which cannot be passed on"},
		{plain, "record: t, columns: {q: q}", "a column cannot contain a list"},
	} {
		scenarioOf(t, withList(m[0], m[1])).Refused(m[2])
	}
	for script, want := range map[string]string{
		"for i in range(3): q.append(1 m)": "s.yaml:8:49: the list q is full, with 2 elements: increase its max, or test len(q) first",
		"q.pop(0)":                         "the list q has 0 elements, so index 0 does not exist: test its len first",
		"q.append(0); q[0.5] = 0":          "index 0.5 does not exist",
		"q.append(0); one = q[-2] / 1 m":   "index -2 does not exist",
		"q.remove(1 m)":                    `the value is not in the list q: test it with "in q" first`,
	} {
		if _, err := scenarioOf(t, withList(plain, fmt.Sprintf("do: %q", script))).Try(node.Options{}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got error %v, want %q", script, err, want)
		}
	}
}
