package platform_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const machines = `
end: 10 s
sides: [red, blue]
functions: {report(x): "gauge(wip, x)"}
templates:
  machine: {vars: {n: 4, rank: 1}, side: red, rules: [{every: 1 s, do: n += 1}, %s]}
  other: {vars: {n: 4}, rules: [%s]}
  job: {vars: {n: 4}, rules: [%s]}
platforms: [{template: machine, name: saw, side: blue, vars: {rank: 0}}, {template: machine, count: 3},
  {template: other}]
`

func TestPlatformsThatReplaceEachOthersLevelAreNamed(t *testing.T) {
	const idle, sets = "{on: start, do: pass}", `{every: 2 s, do: "gauge(wip, n)"}`
	const before, after, never = "before the run", "after the run", ""
	rule := func(keys string) string { return "{every: 2 s, " + keys + "}" }
	for _, c := range []struct{ machine, other, job, when, help string }{
		{sets, idle, idle, before, "label=self"},
		{rule(`do: "gauge(wip, 2 kW)"`), idle, idle, before, "label=self"},
		{rule(`do: report(n)`), idle, idle, before, "label=self"},
		{rule(`if: n < 6, do: "gauge(wip, n)"`), idle, idle, before, "label=self"},
		{rule(`do: "gauge(wip, n, label=1)"`), idle, idle, before, "by="},
		{idle, rule("do: spawn(job)"), sets, before, "by="},
		{idle, "{on: start, do: spawn(job); spawn(job)}", sets, after, "by="},
		{rule(`if: side == red, do: "gauge(wip, n)"`), idle, idle, after, "label=self"},
		{rule(`if: self == saw, do: "gauge(wip, n)"`), sets, idle, after, "saw and other 5"},
		{rule(`do: "gauge(wip, n, label=side)"`), idle, idle, after, "by="},
		{idle, sets, idle, never, ""},
		{idle, "{on: start, do: spawn(job)}", sets, never, ""},
		{rule(`do: "gauge(wip, n, label=self)"`), idle, idle, never, ""},
		{rule(`do: "gauge(wip, by=n)"`), sets, idle, never, ""},
		{rule(`do: "gauge(wip, now)"`), idle, idle, never, ""},
		{rule(`if: side == blue, do: "gauge(wip, n)"`), idle, idle, never, ""},
		{rule(`if: self == saw and n > 5, do: "gauge(wip, n)"`), idle, idle, never, ""},
		{rule(`if: false, do: "gauge(wip, n)"`), idle, idle, never, ""},
		{rule(`do: "if rank == 0: gauge(wip, n)"`), idle, idle, never, ""},
		{rule(`do: "if rank > 0: return\ngauge(wip, n)"`), idle, idle, never, ""},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			s := scenarioOf(t, fmt.Sprintf(machines, c.machine, c.other, c.job))
			for when, warnings := range map[string][]string{
				before: s.Load().Warnings,
				after:  s.Run().Final.Warnings(),
			} {
				isOther := func(w string) bool { return !strings.Contains(w, "each replaces") }
				got := slices.DeleteFunc(warnings, isOther)
				var want []string
				if when == c.when {
					want = []string{c.help}
				}
				if !slices.EqualFunc(got, want, strings.Contains) {
					t.Errorf("%s: got %q, want %q", when, got, want)
				}
			}
		})
	}
}

func TestValidationKnowsOfTooManyLabels(t *testing.T) {
	const text = `
end: 10 s
templates: {a: {rules: [{%s, do: "count(x, label=self)"}]}}
platforms: [{template: a, name: ann}, {template: a, count: %d}]
`
	const problem = "at most 1000 labels, but 1001 platforms can give x their own"
	scenarioOf(t, fmt.Sprintf(text, "on: start", 1000)).Refused(problem)
	for _, c := range []struct {
		trigger string
		count   int
		want    []string
	}{
		{"every: 1 s", 1000, []string{problem}},
		{"on: start", 999, nil},
		{"on: start, if: self == ann", 1000, nil},
	} {
		got := scenarioOf(t, fmt.Sprintf(text, c.trigger, c.count)).Load().Warnings
		if !slices.EqualFunc(got, c.want, strings.Contains) {
			t.Errorf("%s: got %q, want %q", c.trigger, got, c.want)
		}
	}
}
