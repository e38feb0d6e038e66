package platform_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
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

func TestPlatformsThatReplaceEachOthersLevelAreRefused(t *testing.T) {
	const idle, sets = "{on: start, do: pass}", `{every: 2 s, do: "gauge(wip, n)"}`
	const before, after, never = "before the run", "after the run", ""
	rule := func(keys string) string { return "{every: 2 s, " + keys + "}" }
	for _, c := range []struct{ machine, other, job, when, help string }{
		{sets, idle, idle, before, "label=self"},
		{rule(`do: "gauge(wip, 2 kW)"`), idle, idle, before, "label=self"},
		{rule(`do: report(n)`), idle, idle, before, "label=self"},
		{rule(`if: n < 6, do: "gauge(wip, n)"`), idle, idle, after, "label=self"},
		{`{when: n > 6, do: "gauge(wip, 2 kW)"}`, idle, idle, after, "label=nobody"},
		{rule(`do: "gauge(wip, n, label=1)"`), idle, idle, before, "by="},
		{idle, rule("do: spawn(job)"), sets, before, "by="},
		{idle, rule("do: spawn(job)"), `{at: 9 s, do: "gauge(wip, n); remove()"}`, before, "by="},
		{idle, "{on: start, do: spawn(job); spawn(job)}", sets, after, "by="},
		{rule(`if: side == red, do: "gauge(wip, n)"`), idle, idle, after, "label=self"},
		{rule(`if: self == saw, do: "gauge(wip, n)"`), sets, idle, after, "saw and other 5"},
		{rule(`do: "gauge(wip, n, label=side)"`), idle, idle, after, "by="},
		{rule(`do: "gauge(wip, n, label=rank); remove()"`), idle, idle, before, "by="},
		{rule(`do: "gauge(wip, n, label=n)"`), idle, idle, after, "by="},
		{rule(`do: "gauge(wip, n, label=self); remove()"`), idle, idle, never, ""},
		{rule(`if: rank == 0, do: "gauge(wip, n, label=n); remove()"`), idle, idle, never, ""},
		{idle, rule(`do: "gauge(wip, n, label=n); remove()"`), idle, never, ""},
		{idle, sets, idle, never, ""},
		{rule(`do: "gauge(wip, n, label=nobody)"`), idle, idle, never, ""},
		{`{at: 1 s, if: self == saw, do: n = 100}, {when: n > 99, do: "gauge(wip, n)"}`, idle, idle, never, ""},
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
			if c.when == before {
				s.Refused(c.help)
				return
			}
			_, err := s.Try(node.Options{Regions: 2})
			if (err == nil) != (c.when == never) || (err != nil && !strings.Contains(err.Error(), c.help)) {
				t.Errorf("got %v, want %q", err, c.help)
			}
		})
	}
}

func TestWatchingWhoSetsAGaugeKeepsTheDigest(t *testing.T) {
	digest := func(call string) uint64 {
		const idle = "{on: start, do: pass}"
		rule := `{on: start, if: self == saw, do: "` + call + `"}`
		return scenarioOf(t, fmt.Sprintf(machines, rule, idle, idle)).Run().Digest
	}
	if watched, plain := digest("gauge(wip, n)"), digest("gauge(wip, by=n)"); watched != plain {
		t.Errorf("got the digest %x, want %x", watched, plain)
	}
}

func TestValidationKnowsOfTooManyLabels(t *testing.T) {
	const text = `
end: 10 s
templates: {a: {rules: [{%s, do: "count(x, label=self)"}]}}
platforms: [{template: a, name: ann}, {template: a, count: %d}]
`
	scenarioOf(t, fmt.Sprintf(text, "on: start", 1000)).Refused("at most 1000 labels, but 1001 platforms give x their own")
	scenarioOf(t, fmt.Sprintf(text, "on: start", 999)).Run()
	scenarioOf(t, fmt.Sprintf(text, "on: start, if: self == ann", 1000)).Run()
}
