package sweep

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/simnode/simnode/scenario"
)

// shop observes one wait. Its text ends within the list of its rules.
const shop = `
model: platforms
end: 1 s
platforms: [{template: shop}]
templates:
  shop:
    rules:
      - {on: start, do: "observe(wait, 2 min); count(sold, label='tea')"}
`

func writeScenario(t *testing.T, text string, files ...string) string {
	dir := t.TempDir()
	files = append(files, "s.yaml", text)
	for i := 0; i < len(files); i += 2 {
		check(t, os.WriteFile(filepath.Join(dir, files[i]), []byte(files[i+1]), 0o600))
	}
	return filepath.Join(dir, "s.yaml")
}

// wantWarning checks that there is no warning if pattern is empty, and otherwise one that matches.
func wantWarning(t *testing.T, input any, warnings []string, pattern string) {
	t.Helper()
	isRight := len(warnings) == 0
	if pattern != "" {
		isRight = len(warnings) == 1 && regexp.MustCompile(pattern).MatchString(warnings[0])
	}
	if !isRight {
		t.Errorf("%q: got %q, want %q", input, warnings, pattern)
	}
}

// warningsOf returns the warnings of a sweep and of the setups of its points.
func warningsOf(t *testing.T, spec Spec) []string {
	t.Helper()
	s, err := Load(t.Context(), spec, testModels())
	check(t, err)
	warnings := slices.Clone(s.Template.Warnings)
	for point := range s.Template.Points {
		v, err := s.Template.At(point)
		check(t, err)
		_, more, err := v.ProgramAndWarnings(1, false)
		check(t, err)
		warnings = append(warnings, more...)
	}
	slices.Sort(warnings)
	return slices.Compact(warnings)
}

func warningsOfRun(t *testing.T, file string, set ...string) []string {
	t.Helper()
	s, err := scenario.Load(file, scenario.Options{Models: testModels(), Set: set})
	check(t, err)
	return s.Warnings
}

func TestTheOptionsOfASweepAreNoMisspellings(t *testing.T) {
	const options = shop + `      - {on: start, if: params.plan == "extra", do: count(a)}
      - {on: start, if: params.plan == "scanner", do: "count(b, label=params.plan)"}
params: {plan: today}
results: {today: b.of("today")}
sweep: {vary: {params.plan: [today, extra, scanner]}}`
	file := writeScenario(t, options)
	wantWarning(t, "the sweep", warningsOf(t, Spec{Name: file}), "")
	wantWarning(t, "other options", warningsOf(t, Spec{Name: file, Vary: []string{"params.plan=extra,other"}}), "")
	wantWarning(t, "a run", warningsOfRun(t, file), "")
	wantWarning(t, "an option", warningsOfRun(t, file, "params.plan=extra"), "")

	wantRefusal := func(what string, err error) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), `"scaner"`) || !strings.Contains(err.Error(), `"scanner"`) {
			t.Errorf("%s gives %v", what, err)
		}
	}
	for _, c := range []struct{ from, to, vary string }{
		{from: `"scanner"`, to: `"scaner"`},
		{from: "scanner]", to: "scaner]"},
		{vary: "params.plan=today,extra,scaner"},
	} {
		misspelt := writeScenario(t, strings.Replace(options, c.from, c.to, 1))
		_, err := Load(t.Context(), Spec{Name: misspelt, Vary: strings.Fields(c.vary)}, testModels())
		wantRefusal(c.to+c.vary, err)
	}
	_, err := scenario.Load(file, scenario.Options{Models: testModels(), Set: []string{"params.plan=scaner"}})
	wantRefusal("a misspelt override", err)
}

func TestAPercentageThatHasLostItsSignIsRefused(t *testing.T) {
	const lost = `"10" has no percent sign, and is read as 1000%; write 10% or 1000%`
	wantLost := func(input string, err error) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), lost) {
			t.Errorf("%s: got %v, want %s", input, err, lost)
		}
	}
	wantRunLost := func(file, set string) {
		t.Helper()
		_, err := scenario.Load(file, scenario.Options{Models: testModels(), Set: []string{set}})
		wantLost(set, err)
	}
	file := writeScenario(t, "model: dice\nparams: {mean: 0.05}")
	wantWarning(t, "plain", warningsOfRun(t, file, "params.mean=10"), "")
	wantWarning(t, "plain", warningsOfRun(t, file, "params.mean=10%"), "write 0.1 if you mean that")
	wantRunLost(writeScenario(t, "model: dice\nparams: {mean: 5%}"), "params.mean=10")

	file = writeScenario(t, shop+"    vars: {v: 5%}\nparams: {mean: 5%}\nresults: {x: params.mean}",
		"t.csv", "mean\n150%\n20%")
	for _, set := range []string{"params.mean=10%", "params.mean=0.1", "templates.shop.vars.v=0.1"} {
		wantWarning(t, set, warningsOfRun(t, file, set), "")
	}
	wantRunLost(file, "params.mean=10")
	wantRunLost(file, "templates.shop.vars.v=10")
	for set, isLost := range map[string]bool{
		"{vary: {params.mean: [5%, 10%, 0.2]}}":                    false,
		"{vary: {params.mean: [5%, 10]}}":                          true,
		"{vary: {params.mean: {from: 150%, to: 300%, step: 50%}}}": false,
		"{vary: {params.mean: {from: 0, to: 10, count: 3}}}":       true,
		"{table: t.csv}": false,
	} {
		spec := Spec{Name: file, Set: []string{"sweep=" + set}}
		if !isLost {
			wantWarning(t, set, warningsOf(t, spec), "")
			continue
		}
		_, err := Load(t.Context(), spec, testModels())
		wantLost(set, err)
	}
}

func TestASweepCanListInfinity(t *testing.T) {
	file := writeScenario(t, shop+"params: {most: 2}\nresults: {x: 1 / params.most}\n"+
		"sweep: {replications: 2, vary: {params.most: [2, inf]}}")
	s, err := Load(t.Context(), Spec{Name: file}, testModels())
	check(t, err)
	result, _ := ran(t, s, Options{Workers: 1})
	if p := result.Points; p[0].Outputs["x"].Mean != 0.5 || p[1].Outputs["x"].Mean != 0 {
		t.Errorf("got %v", p)
	}
	_, err = Load(t.Context(), Spec{Name: file, Vary: []string{"params.most=1:inf:1"}}, testModels())
	if err == nil || !strings.Contains(err.Error(), "expected a finite number") {
		t.Errorf("a range up to inf gives %v", err)
	}
}

func TestAResultKeepsItsColumnOrTheClashIsNamed(t *testing.T) {
	file := writeScenario(t, shop+"sweep: {replications: 2}\n"+
		"results: {wait_mean: wait.mean in min, seed: 7, seed_: 8}")
	s, err := Load(t.Context(), Spec{Name: file}, testModels())
	check(t, err)
	out := t.TempDir()
	result, _ := ran(t, s, Options{Workers: 1, Out: out})
	wantWarning(t, "seed", result.Warnings, "seed is in the column seed__, because the column seed holds")
	type row struct {
		Result    float64 `parquet:"wait_mean,optional"`
		Statistic float64 `parquet:"wait_mean_,optional"`
		Seed      float64 `parquet:"seed__,optional"`
		Other     float64 `parquet:"seed_,optional"`
	}
	rows, err := parquet.ReadFile[row](filepath.Join(out, runsFile))
	check(t, err)
	if rows[0] != (row{2, 120, 7, 8}) {
		t.Errorf("got %+v", rows[0])
	}
}

func TestNamesOfResultsAreCheckedBeforeAnyRun(t *testing.T) {
	const all = "wait.mean, sold.total, sold.of.tea, sold.of.milk, platforms.shop, series.wait.last"
	for text, want := range map[string]string{
		shop + "sweep: {outputs: [" + all + "], over_time: [wait]}":                             "",
		shop + "sweep: {outputs: [wait.maen]}":                                                  `did you mean "wait.mean"`,
		shop + "sweep: {outputs: [sold]}":                                                       `did you mean "sold.total"`,
		shop + "sweep: {until: {output: wiat.max, relative: 0.1}}":                              `did you mean "wait.max"`,
		shop + "sweep: {outputs: [wait.p90]}":                                                   `add "p90: wait.p90" under results, and name the output "p90"`,
		shop + "sweep: {outputs: [series.wait.median]}":                                         `add "median: wait.median" under results`,
		shop + "results: {p90: wait.p90, median: wait.median}\nsweep: {outputs: [p90, median]}": "",
		"model: dice\nsweep: {outputs: [series.drawn.p90]}":                                     `allowed: .*series.drawn.max`,
		shop + "sweep: {over_time: [wiat]}":                                                     `did you mean "wait"`,
		shop + "sweep: {keep_tables: [log]}":                                                    `there is no table "log"`,
		"model: dice\nsweep: {outputs: [x, series.drawn.max]}":                                  "",
		"model: dice\nsweep: {outputs: [series.dranw.max]}":                                     `s.yaml:2:.*did you mean "series.drawn.max"`,
	} {
		var problems []string
		if _, err := Load(t.Context(), Spec{Name: writeScenario(t, text)}, testModels()); err != nil {
			problems = append(problems, err.Error())
		}
		wantWarning(t, text, problems, want)
	}
	for text, want := range map[string]string{
		shop + "titles: {wait: A, sold.of(milk): B, platforms.*: C}": "",
		shop + "titles: {wiat.mean: A}":                              `s.yaml:9:10: .*did you mean "wait.mean"`,
		shop + "titles: {wait: {unit: min}}":                         `"min" is ignored`,
		"model: dice\ntitles: {x: A, series.dranw: B}":               `did you mean "series.drawn"`,
	} {
		wantWarning(t, text, warningsOfRun(t, writeScenario(t, text)), want)
	}
}
