package platform_test

import (
	"math"
	"regexp"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// onStart is a scenario of one platform, whose one rule has a script.
func onStart(script, results string) string {
	return "end: 1 s\nsides: [red, blue]\ntemplates:\n  a:\n    side: red\n    rules:\n      - on: start\n        do: |\n          " +
		strings.ReplaceAll(script, "\n", "\n          ") + "\nplatforms: [{template: a, name: ann}]\nresults: {" + results + "}\n"
}

func TestSampleHasEveryQuantile(t *testing.T) {
	r := scenarioOf(t, onStart("for i in range(101):\n  observe(x, (i + 1) * 1 m)\nfor i in range(100001):\n  observe(y, i + 1, label=i % 2 == 0)",
		"a: x.p90, b: x.p999, c: x.p07, d: x.quantile(1/8), e: x.quantile(0), f: x.quantile(1), g: x.sd, h: y.p975, i: y.of(true).p37")).Run()
	for name, want := range map[string]float64{"a": 91, "b": 100.9, "c": 8, "d": 13.5, "e": 1, "f": 101, "g": math.Sqrt(101 * 102 / 12.0)} {
		r.Expect(name, want, 1e-9)
	}
	r.Expect("h", 97501, 97.501)
	r.Expect("i", 37001, 37.001)
}

func TestSeriesHaveTheirTotalAndEachLabel(t *testing.T) {
	r := scenarioOf(t, `
end: 4 h
sides: [red, blue]
templates:
  a:
    vars: {size: 1}
    rules:
      - at: 30 min
        every: 1 h
        do: |
          count(visits, label=floor(now / (2 h)) - 1)
          observe(wait, size * now, label=side)
          gauge(busy, size, label=self)
          gauge(seen, by=1, label="late" if now > 3 h else status)
platforms:
  - {template: a, name: ann, side: red, at: [0, 0]}
  - {template: a, side: blue, vars: {size: 3}, at: [9 km, 0]}
results:
  all: visits + visits.total
  first: visits.of(-1)
  never: visits.of(7)
  none: wait.of(red).count
  median: wait.of(blue).p50 in h
  share: busy.of(ann).mean / busy.mean in %
  late: seen.of("late").mean
`).Run(2, 5)
	for name, want := range map[string]float64{"all": 16, "first": 4, "never": 0, "none": 4, "median": 6, "share": 25, "late": 0.25,
		"visits.total": 8, "visits.of.0": 4, "wait.count": 8, "wait.of.red.mean": 7200, "wait.of.blue.max": 3 * 3.5 * 3600,
		"busy.last": 4, "busy.of.2.mean": 3 * 3.5 / 4, "busy.of.ann.min": 0, "seen.of.(none).last": 6} {
		r.Expect(name, want, 1e-9)
	}
}

func TestMistakesInLabelsQuantilesAndUnitsAreNamed(t *testing.T) {
	for _, c := range [][3]string{
		{"count(x, label=now)", "", "a duration cannot be a label"},
		{"count(x, label=1.5)", "", "not a whole number"},
		{"count(x, label=1); count(x)", "", "x is labelled differently"},
		{"count(x); count(x, label=side)", "", "x is labelled differently"},
		{"observe(x, 1, label=side)", "q: x.of(3).mean", "expected a side"},
		{"observe(x, 1, label=1)", "q: x.of(x.count).mean", "known before the run"},
		{"observe(x, 1)", "q: x.of(1).mean", `x has no "of"`},
		{"observe(x, 1)", "q: x.p100", `x has no "p100"`},
		{"observe(x, 1)", "q: x.p5", `x has no "p5"`},
		{"observe(x, 1)", "q: x.quantile(90)", "from 0 to 1"},
		{"gauge(x, 1)", "q: x.p90", `x has no "p90"`},
		{"observe(x, now)", "q: x.mean in NM", "expected a length, not a duration"},
		{"observe(x, now)", "q: x.mean in %", "expected a plain number"},
		{"observe(x, now)", "q: x.mean in minn", `"in min"`},
	} {
		scenarioOf(t, onStart(c[0], c[1])).Refused(c[2])
	}
	scenarioOf(t, onStart(`count(x, label="high")`, `p: x.of("high"), q: x.of("hihg")`)).Refused("hihg")
	scenarioOf(t, onStart("for i in range(2000):\n  count(x, label=i % 1000)", "")).Run().Expect("x.of.999", 2, 0)
	_, err := scenarioOf(t, onStart("for i in range(1001):\n  count(x, label=i)", "")).Try(node.Options{})
	if err == nil || !strings.Contains(err.Error(), `label "1000" exceeds the limit`) {
		t.Errorf("got error %v, want label \"1000\" refused as one too many", err)
	}
}

func TestSeriesOfAPartAreAmongTheResults(t *testing.T) {
	desk := platform.DefinePart(platform.About{Name: "desk"}, func(s *platform.Slot, _ *struct{}) {
		wait := platform.DefineSeries[int](s, sim.SampleSeries, "wait", "s", "")
		busy := platform.DefineSeries[sim.EntityID](s, sim.GaugeSeries, "busy", "", "")
		served := platform.DefineSeries[sim.None](s, sim.CounterSeries, "served", "", "")
		s.OnStart(func(p *platform.Platform) {
			wait.Set(p.Context(), -2, 120)
			busy.Add(p.Context(), p.ID(), 1)
			served.Add(p.Context(), sim.None{}, 3)
		})
	})
	const text = "end: 1 s\ntemplates: {post: {parts: {d: {is: desk}}}}\nplatforms: [{template: post, name: ann}, {template: post}]\n"
	m := platform.NewModel(sim.Model{Name: "platforms"}, desk)
	r := platformtest.New(t, m, text+"results: {q: post.d.wait.of(-2).p90 in min}").Run()
	for name, want := range map[string]float64{"q": 2, "post.d.wait.of.-2.count": 2, "post.d.busy.mean": 2, "post.d.busy.of.ann.mean": 1, "post.d.served": 6} {
		r.Expect(name, want, 1e-12)
	}
	platformtest.New(t, m, text+"results: {post: 1}").Refused("already a result")
}

func TestSpawnedPlatformsHaveDistinctNames(t *testing.T) {
	const text = `
end: 1 s
templates:
  call: {rules: [{on: start, do: "count(calls, label=self)"}]}
  town: {rules: [{on: start, do: "for i in range(1000): spawn(call)"}]}
platforms: [{template: town}]
`
	names := scenarioOf(t, text).Run().Results["calls"].(map[string]any)["of"].(map[string]any)
	if len(names) != 1000 {
		t.Errorf("1000 platforms have %d names, want 1000", len(names))
	}
	pattern := regexp.MustCompile(`^[b-z][b-z0-9]{8}[b-z]$`)
	for name := range names {
		if !pattern.MatchString(name) || strings.ContainsAny(name, "eiouy") {
			t.Errorf("a spreadsheet might change %q", name)
		}
	}
	_, err := scenarioOf(t, strings.Replace(text, "label=self", "now / (1 s) + 0.5", 1)).Try(node.Options{})
	if name := regexp.MustCompile(`\((\w+)\) of kind call`).FindStringSubmatch(err.Error()); name == nil || names[name[1]] == nil {
		t.Errorf("the error does not name the platform: %v", err)
	}
}

func TestALabelNeedsNoQuotesAndASampleHasAMedian(t *testing.T) {
	scenarioOf(t, computing("results: {m: x.of(major).median}", "for i in range(3): observe(x, i * i, label=word)")).Run().Expect("m", 1, 0)
}

func TestHabitsGetTheirRemedy(t *testing.T) {
	for _, m := range [][3]string{
		{"results: {m: x.p5}", "observe(x, 1)", "write p05"},
		{"results: {m: x.mean}", "observe(x, onee)", `did you mean "one"?`},
		{"", "observe(x, 1 m/s^2)", "m/s2"},
		{"", "observe(x, 5 mrad)", "5e-3 rad"},
	} {
		scenarioOf(t, computing(m[0], m[1])).Refused(m[2])
	}
	scenarioOf(t, "end: 1 s\nmessages: {job: {grade: number}}\nplatforms: [{template: a}]\n"+
		"templates: {a: {vars: {q: {list: job, max: 9, by: grade}}}}").Refused("write it.grade")
}
